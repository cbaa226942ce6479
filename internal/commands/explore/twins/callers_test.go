package twins

import (
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

// These mistakes need no fault, only a caller that uses the lock in a certain order.
func TestMistakesForSomeCallersAreFound(t *testing.T) {
	testtier.In(t, testtier.Long)
	flag := named("reentrant")
	flag.take = strings.Replace(flag.take, "call('HINCRBY', key, me, 1)", "call('HSET', key, me, 1 + call('EXISTS', key))", 1)

	sticky := named("polling")
	sticky.can = history.Abilities{TTL: true}
	sticky.take = "ttl = math.min(ttl, tonumber(call('GET', key .. me:sub(1, 2)) or ttl)) if not call('SET', key, me, 'NX', 'PX', ttl) then return 0 end return 1"
	sticky.release = ifOwner + "call('SET', key .. me:sub(1, 2), ttl) " + remove

	revived := named("readers")
	revived.can = history.Abilities{Read: true}
	revived.extend = "if mode == 'read' then call('HSETNX', key, 'mode', mode) call('HSET', key, me, 1) end " + revived.extend

	for name, c := range map[string]struct {
		design
		want string
	}{
		"a re-entry is a flag":             {flag, checker.FalseLease},
		"a short lease stays":              {sticky, checker.FalseLease},
		"a reader's extend takes the lock": {revived, checker.DoubleGrant},
	} {
		t.Run(name, func(t *testing.T) { expectFault(t, c.system(), c.want) })
	}
}
