package node

import (
	"strings"
	"testing"

	"lockchaos/internal/cluster/sim/node/resp"
	"lockchaos/internal/protocol/rediscmd"
)

// Replies to unusual arguments, as Redis 7.0.15 gives them.
func TestEdges(t *testing.T) {
	n := New(Options{})
	for _, c := range []struct {
		args  []any
		reply any
	}{
		{nil, resp.Error("ERR empty command")},
		{[]any{""}, resp.Error("ERR unknown command '', with args beginning with: ")},
		{[]any{"FOO", "bar", "baz zz"}, resp.Error("ERR unknown command 'FOO', with args beginning with: 'bar' 'baz zz' ")},
		{[]any{"FOO\r\n", "a\nb"}, resp.Error("ERR unknown command 'FOO  ', with args beginning with: 'a b' ")},
		{[]any{"SET", "k"}, resp.Error("ERR wrong number of arguments for 'set' command")},
		{[]any{"SCRIPT"}, resp.Error("ERR wrong number of arguments for 'script' command")},
		{[]any{"SCRIPT", "LOAD"}, resp.Error("ERR wrong number of arguments for 'script|load' command")},
		{[]any{"SCRIPT", "foo"}, resp.Error("ERR unknown subcommand 'foo'. Try SCRIPT HELP.")},
		{[]any{"SET", "k", "v", "EX", 1, "PX", 1}, errSyntax},
		{[]any{"SET", "k", "v", "NX", "XX"}, errSyntax},
		{[]any{"SET", "k", "v", "EX"}, errSyntax},
		{[]any{"SET", "k", "v", "EX", 1, "KEEPTTL"}, errSyntax},
		{[]any{"SET", "k", "v", "PX", 0}, resp.Error("ERR invalid expire time in 'set' command")},
		{[]any{"SET", "k", "v", "PX", "9223372036854775807"}, resp.Error("ERR invalid expire time in 'set' command")},
		{[]any{"INCR", "i"}, int64(1)},
		{[]any{"INCRBY", "i", "9223372036854775807"}, errOverflow},
		{[]any{"DECRBY", "i", "-9223372036854775808"}, errDecrOverflow},
		{[]any{"INCRBY", "i", "+1"}, errNotInteger},
		{[]any{"EXPIRE", "i", "9223372036854775807"}, resp.Error("ERR invalid expire time in 'expire' command")},
		{[]any{"EXPIRE", "i", 100}, int64(1)},
		{[]any{"EXPIRE", "i", -1}, int64(1)},
		{[]any{"EXISTS", "i", "i"}, int64(0)},
		{[]any{"TYPE", "i"}, resp.Status("none")},
		{[]any{"HSET", "h", "f"}, resp.Error("ERR wrong number of arguments for 'hset' command")},
		{[]any{"HSET", "h", "f", 1, "f", 2}, int64(1)},
		{[]any{"HINCRBY", "h", "f", "9223372036854775807"}, errOverflow},
		{[]any{"GET", "h"}, errWrongType},
		{[]any{"SET", "h", "v", "GET"}, errWrongType},
		{[]any{"TYPE", "h"}, resp.Status("hash")},
		{[]any{"HDEL", "h", "f", "f"}, int64(1)},
		{[]any{"EXISTS", "h"}, int64(0)},
		{[]any{"SET", "s", 1, "GET"}, nil},
		{[]any{"SET", "s", 1.5, "NX", "GET"}, "1"},
		{[]any{"GETDEL", "s"}, "1"},
		{[]any{"LRANGE", "l", 0, -1}, []any{}},
		{[]any{"RPUSH", "l", 1, 2, 3}, int64(3)},
		{[]any{"LRANGE", "l", "-100", "100"}, []any{"1", "2", "3"}},
		{[]any{"WAIT", "x", "y"}, errNotInteger},
		{[]any{"WAIT", 1, "y"}, errBadTimeout},
		{[]any{"EVAL", "return 1", "x"}, errNotInteger},
		{[]any{"EVAL", "return 1", 1}, errManyKeys},
		{[]any{"EVAL", "return 1", -1}, errNegKeys},
		{[]any{"EVALSHA", "abc", 0}, errNoScript},
		{[]any{"EVALSHA", strings.ToUpper(rediscmd.Digest("return 1")), 0}, errNoScript},
		{[]any{"EVAL", "return 1", 0}, int64(1)},
		{[]any{"EVALSHA", strings.ToUpper(rediscmd.Digest("return 1")), 0}, int64(1)},
		{[]any{"SCRIPT", "EXISTS", rediscmd.Digest("return 1"), "x"}, []any{int64(1), int64(0)}},
		{[]any{"SCRIPT", "FLUSH", "foo"}, errScriptFlush},
		{[]any{"SCRIPT", "FLUSH", "async"}, ok},
		{[]any{"EVALSHA", rediscmd.Digest("return 1"), 0}, errNoScript},
		{[]any{"EVAL", "return redis.call('GET', 'l')", 0}, resp.Error(
			errWrongType + " script: " + resp.Error(rediscmd.Digest("return redis.call('GET', 'l')")) + ", on @user_script:1.")},
		{[]any{"FLUSHALL", "x"}, errSyntax},
		{[]any{"PING", "a", "b"}, resp.Error("ERR wrong number of arguments for 'ping' command")},
		{[]any{"DBSIZE"}, int64(1)},
		{[]any{"FLUSHDB"}, ok},
		{[]any{"DBSIZE"}, int64(0)},
	} {
		want(t, n, c.reply, c.args...)
	}
}
