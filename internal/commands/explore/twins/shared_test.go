package twins

import (
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

// sortedSemaphore keeps the deadline of each holder in a sorted set, which ends with the last of them.
var sortedSemaphore = design{
	name: "sorted-set", can: history.Abilities{Permits: 2, TTL: true},
	take:    dropExpired + "if call('ZCARD', key) >= 2 then return 0 end " + addDeadline,
	extend:  dropExpired + "if not call('ZSCORE', key, me) then return 0 end " + addDeadline,
	release: "return call('ZREM', key, me)",
}

// counterSemaphore counts its holders in one key, and keeps their deadlines in another.
var counterSemaphore = design{
	name: "counter", can: history.Abilities{Permits: 2},
	take:    reclaimExpired + "if used >= 2 then return 0 end call('INCR', key .. ':n') call('ZADD', key, now + ttl, me) return 1",
	extend:  reclaimExpired + "if not call('ZSCORE', key, me) then return 0 end call('ZADD', key, now + ttl, me) return 1",
	release: "if call('ZREM', key, me) == 0 then return 0 end call('DECR', key .. ':n') return 1",
}

// timedReaders lets its key end with the latest deadline of a holder.
var timedReaders = design{
	name: "timed-readers", can: history.Abilities{Read: true},
	take: dropExpired + "if call('ZCARD', key) > 0 and call('GET', key .. ':mode') .. mode ~= 'readread' then return 0 end " +
		"call('SET', key .. ':mode', mode) " + addDeadline,
	extend: sortedSemaphore.extend,
	release: dropExpired + "local gone, last = call('ZREM', key, me), call('ZRANGE', key, -1, -1, 'WITHSCORES') " +
		"if last[2] then call('PEXPIREAT', key, last[2]) end return gone",
}

const (
	dropExpired    = clock + "call('ZREMRANGEBYSCORE', key, 0, now - 1) "
	addDeadline    = "call('ZADD', key, now + ttl, me) " + renew
	reclaimExpired = clock + "local used = call('DECRBY', key .. ':n', call('ZREMRANGEBYSCORE', key, 0, now - 1)) "
)

// The next operation of any host would repair these mistakes. They show only after a quiet time.
func TestMistakesBeforeSilenceAreFound(t *testing.T) {
	const shorten, piled = "return call('PEXPIRE', key, ttl)", "(call('ZSCORE', key, me) or now) + ttl"
	for _, m := range []struct {
		name string
		design
		scripts, right, wrong, want string
	}{
		{"an extend shortens the key", sortedSemaphore, "extend", renew, shorten, checker.DoubleGrant},
		{"a release shortens the key", sortedSemaphore, "release", "return", "call('PEXPIRE', key, ttl) return", checker.DoubleGrant},
		{"a release takes the earliest deadline", timedReaders, "release", "-1, -1", "0, 0", checker.DoubleGrant},
		{"the deadlines expire before the counter", counterSemaphore, "take extend", "me) return 1", "me) return call('PEXPIRE', key, 2 * ttl)", checker.Wedge},
		{"only one permit comes back", counterSemaphore, "take", "call('ZREMRANGEBYSCORE', key, 0, now - 1)", "math.min(1, call('ZREMRANGEBYSCORE', key, 0, now - 1))", checker.Lockout},
		{"an expired permit is not returned", counterSemaphore, "release", "if call", clock + "if tonumber(call('ZSCORE', key, me) or now) < now then return call('ZREM', key, me) end if call", checker.Lockout},
		{"extends of a permit pile up", counterSemaphore, "extend", "now + ttl", piled, checker.Lockout},
		{"extends of a reader pile up", timedReaders, "extend", addDeadline, "local to = mode == 'read' and " + piled + " or now + ttl call('ZADD', key, to, me) return call('PEXPIREAT', key, to)", checker.Lockout},
	} {
		for name := range strings.FieldsSeq(m.scripts) {
			script := map[string]*string{"take": &m.take, "extend": &m.extend, "release": &m.release}[name]
			*script = strings.Replace(*script, m.right, m.wrong, 1)
		}
		t.Run(m.name, func(t *testing.T) { expectFault(t, m.system(), m.want) })
	}
}

func TestExtendThatHidesAnErrorIsFound(t *testing.T) {
	testtier.In(t, testtier.CI)
	for mode, d := range map[string]design{"write": sortedSemaphore, "read": timedReaders} {
		d.hidesErrors = mode
		t.Run(d.name, func(t *testing.T) { expectFault(t, d.system(), checker.DoubleGrant) })
	}
}

func TestSharedLocksPass(t *testing.T) {
	testtier.In(t, testtier.Long)
	for _, d := range []design{sortedSemaphore, counterSemaphore, timedReaders} {
		t.Run(d.name, func(t *testing.T) { expectFault(t, d.system(), "") })
	}
}
