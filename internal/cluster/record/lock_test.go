package record

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// Commands as Redis 7.0 sends them to its replicas, and their effects on the lock L.
func TestApply(t *testing.T) {
	l := Lock{Key: "L"}
	for _, c := range []struct {
		now           int64
		command, want string
	}{
		{100, "SET L w1 PXAT 400", "set w1 until 400"},
		{101, "INCR L:token", ""},
		{102, "SET M w2 PXAT 400", ""},
		{150, "PEXPIREAT L 450", "extend w1 until 450"},
		{200, "DEL M", ""},
		{200, "DEL M L", "delete w1"},
		{201, "PEXPIREAT L 500", ""},
		{201, "DEL L", ""},
		{300, "SET L w2 PXAT 600", "set w2 until 600"},
		{300, "SET L w2 PXAT 700", "extend w2 until 700"},
		{300, "SET L w3 KEEPTTL", "set w3 until 700"},
		{701, "DEL L", "expire w3"},
		{800, "SET L w1 PX 50", "set w1 until 850"},
		{800, "PERSIST L", "extend w1"},
		{9000, "UNLINK L", "delete w1"},
		{9000, "SETNX L w1", "set w1"},
		{9000, "FLUSHALL", "delete w1"},
		{9100, "HINCRBY L w4 1", "set w4"},
		{9100, "PEXPIREAT L 9300", "extend w4 until 9300"},
		{9110, "HINCRBY L w4 1", "extend w4 until 9300"},
		{9120, "HDEL L w5", ""},
		{9120, "HDEL L w4", "delete w4"},
		{9130, "HSET L until 5 owner w6 token 7", "set w6"},
		{9130, "HSET L until 6", "extend w6"},
		{9130, "HSET L owner w7 token 8", "set w7"},
		{9130, "HDEL L until", ""},
		{9130, "HDEL L owner", "delete w7"},
		{9140, "ZADD L 9200 w8", "set w8"}, // as symfony/lock does
		{9140, "ZADD L 9200 __write__", ""},
		{9140, "PEXPIREAT L 9200", "extend w8 until 9199"},
		{9150, "ZADD L 9220 w8", "extend w8 until 9199"},
		{9150, "ZREM L __write__", ""},
		{9150, "ZREM L w8", "delete w8"},
		{9160, "ZADD L 9170 w8 9170 __write__", "set w8"},
		{9160, "PEXPIREAT L 9170", "extend w8 until 9169"},
		{9165, "ZREMRANGEBYSCORE L -inf 9165", ""},
		{9170, "ZREMRANGEBYSCORE L -inf 9170", "expire w8"},
		{9180, "ZADD L 1 w8", "set w8"},
		{9180, "ZADD L 2 w9", "blind"}, // a queue, or a lock for several holders
		{9180, "ZADD L 3 w7", ""},
		{9180, "ZREM L w9", ""}, // w7 is still there
		{9180, "ZREM L w7", "found w8"},
		{9180, "ZADD L 4 w9", "blind"},
		{9180, "PEXPIREAT L 9300", ""},
		{9180, "ZREMRANGEBYSCORE L -inf 1", "found w9 until 9299"},
		{9180, "ZADD L 5 w8", "blind"},
		{9180, "ZREMRANGEBYSCORE L -inf 5", "found"},
		{9180, "ZADD L 1 w8", "set w8"},
		{9180, "ZREMRANGEBYSCORE L -inf 5", "delete w8"}, // the score may be the start of the lease
		{9180, "ZADD L 1798105601.5 w8", "set w8"},
		{9180, "ZREMRANGEBYSCORE L -inf (1798105601.5", ""},
		{9180, "ZREMRANGEBYSCORE L -inf 1798105601.6", "delete w8"},
		{9180, "ZADD L 1 w8", "set w8"},
		{9180, "ZADD L 2 w9", "blind"},
		{9190, "DEL L", ""},
		{9190, "ZADD L NX 1 w8", "set w8"},
		{9190, "ZADD L XX CH 2 w8", "extend w8"},
		{9190, "ZADD L xx gt 3 w9 3 w8", "extend w8"}, // XX does not add w9
		{9190, "ZADD L INCR 1 w8", "extend w8"},
		{9190, "ZINCRBY L 1 w8", "extend w8"},
		{9190, "ZREM L w8", "delete w8"},
		{9190, "ZADD L 1 w8", "set w8"},
		{9190, "ZREMRANGEBYRANK L 0 -1", "delete w8"},
		{9190, "ZADD L 1 w8", "set w8"},
		{9190, "ZREMRANGEBYSCORE L -inf +inf", "delete w8"},
		{9200, "PING", ""},
		{9200, "SELECT 0", ""},
		{9200, "SET L", "blind"},
		// Commands of newer servers.
		{9300, "MSETEX 2 M L L w1 NX PXAT 9400", "set w1 until 9400"},
		{9300, "MSETEX 1 M L PXAT 9400", ""},
		{9300, "SET L w1 IFEQ KEEPTTL", "extend w1"},
		{9300, "DELEX L IFEQ w1", "delete w1"},
		{9300, "HSETEX L FNX PXAT 9400 FIELDS 1 owner w2", "set w2 until 9400"},
		{9300, "HPEXPIREAT L 9350 FIELDS 1 count", ""},
		{9300, "PEXPIREAT L 9600", "extend w2 until 9400"},
		{9300, "HPEXPIREAT L 9700 FIELDS 1 owner", "extend w2 until 9600"},
		{9300, "PERSIST L", "extend w2 until 9700"},
		{9300, "HSET L owner w2", "extend w2"},
		{9300, "HPEXPIREAT L 9400 FIELDS 1 owner", "extend w2 until 9400"},
		{9401, "HDEL L owner", "expire w2"},
		{9500, "PUBLISH L free", ""},
		{9500, "LOCK.TAKE 1 L", "blind"},
	} {
		how, owner := l.Apply(strings.Fields(c.command), c.now)
		got := strings.TrimSpace(how + " " + owner)
		if got != "" && l.Until != 0 {
			got += fmt.Sprintf(" until %d", l.Until)
		}
		if got != c.want {
			t.Errorf("%s at %d: got %q, want %q", c.command, c.now, got, c.want)
		}
	}
}

// Observe derives the changes from the states before and after a command.
func TestObserve(t *testing.T) {
	w1, w2 := Lock{Key: "L", Held: true, Owner: "w1", Until: 400}, Lock{Key: "L", Held: true, Owner: "w2", Until: 700}
	free := Lock{Key: "L"}
	for _, c := range []struct {
		what          string
		before, found Lock
		now           int64
		want          []Step
	}{
		{"nothing", free, free, 100, nil},
		{"still held", w1, w1, 100, nil},
		{"taken", free, w1, 100, []Step{{"set", "w1"}}},
		{"prolonged", w1, Lock{Key: "L", Held: true, Owner: "w1", Until: 500}, 100, []Step{{"extend", "w1"}}},
		{"removed", w1, free, 400, []Step{{"delete", "w1"}}},
		{"over", w1, free, 401, []Step{{"expire", "w1"}}},
		{"over, and taken", w1, w2, 401, []Step{{"expire", "w1"}, {"set", "w2"}}},
		{"written over", w1, w2, 400, []Step{{"set", "w2"}}},
	} {
		l := c.before
		if got := l.Observe(c.found, c.now); !slices.Equal(got, c.want) || l != c.found {
			t.Errorf("%s: got %v and %v, want %v", c.what, got, l, c.want)
		}
	}
}

// Valkey passes on a conditional expiry with all its fields, also with those that it did not change.
func TestConditionOfFieldExpiry(t *testing.T) {
	for condition, want := range map[string]int64{"NX": 400, "GT": 400, "XX GT": 400, "XX": 300, "LT": 300, "LT XX": 300} {
		l := Lock{Key: "L"}
		l.Apply(strings.Fields("HSETEX L PXAT 400 FIELDS 1 owner w1"), 100)
		l.Apply(strings.Fields("HPEXPIREAT L 300 "+condition+" FIELDS 2 owner count"), 100)
		if l.Until != want {
			t.Errorf("%s: the lease ends at %d, want %d", condition, l.Until, want)
		}
	}
}
