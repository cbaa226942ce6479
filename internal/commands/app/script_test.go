package app

import (
	"fmt"
	"testing"
	"time"

	"lockchaos/internal/testkit/redistest"
)

// The write of a script counts as refused only if the server is known to have written nothing.
func TestFateOfScripts(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	fillLarge(t, server, 1000)
	talk(t, server.Addr, "RPUSH short 1", "ZADD scores 1 a", "SET text a")
	for _, c := range []struct{ keys, script, want string }{
		{"1 short", "redis.call('lset', KEYS[1], 0, 2)", "accepted"},
		{"1 scores", "redis.call('zadd', KEYS[1], 2, 'a')", "accepted"},
		{"1 scores", "redis.call('zadd', KEYS[1], 2, 'a')", "accepted"},
		{"1 text", "redis.call('set', KEYS[1], 'a')", "accepted"},
		{"1 list", "redis.call('lset', KEYS[1], 500, 'x')", "accepted"},
		{"1 text", "redis.call('set', 'undeclared', 1)", "accepted"},
		{"0", "redis.call('incr', 'undeclared')", "accepted"},
		{"2 list text", "redis.call('lset', KEYS[1], 500, 'y') redis.call('set', KEYS[2], 'b')", "unknown"},
		{"1 list", "redis.call('llen', KEYS[1])", "refused"},
		{"1 text", "redis.call('setnx', KEYS[1], 'c')", "refused"},
	} {
		lab := redisLab(t, server.Addr)
		talk(t, lab.redis[0].addr, fmt.Sprintf("EVAL %q %s", c.script, c.keys))
		writes := lab.current.Load().snapshot().Writes
		if got := []string{"unknown", "accepted", "refused"}[writes[0].value().Fate]; got != c.want {
			t.Errorf("%s on %s: %s, want %s", c.script, c.keys, got, c.want)
		}
	}
}

// With GET, the reply to SET NX is the old value, so null means that the client has the lock.
func TestSetWithGet(t *testing.T) {
	c := sentAt(time.Now(), "SET", "a", "me", "NX", "GET")
	if !c.hadEffect([]byte("$-1\r\n")) || c.hadEffect([]byte("$3\r\nyou\r\n")) {
		t.Error("the reply is misread")
	}
}
