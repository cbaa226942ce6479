package twins

import (
	"slices"
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/simulated"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/testkit/testtier"
)

// writerFirst keeps readers out after a writer was refused, even if this writer dies.
const writerFirst = `then if mode == 'write' then call('SET', key .. ':next', 1) end return 0 end
if mode == 'write' then call('DEL', key .. ':next') elseif call('EXISTS', key .. ':next') == 1 then return 0 end`

// One mistake in a script of a correct lock gives a fault of the library, with at most one deviation.
func TestMistakesAreFound(t *testing.T) {
	testtier.In(t, testtier.Long)
	for _, m := range []struct{ design, script, right, wrong, want string }{
		{"polling", "take", "'PX'", "'EX'", checker.LongLease},
		{"polling", "take", "'PX', ttl", "'PX', ttl * 2", checker.LongLease},
		{"polling", "take", "'PX', ttl", "'PX', ttl - 20", checker.FalseLease},
		{"lease-in-value", "take", ">= now", ">= now + 500", checker.DoubleGrant},
		{"lease-in-value", "take", ">= now", ">= now - 2500", checker.LongLease},
		{"lease-in-value", "release", ifOwner, "", checker.ForeignRelease},
		{"lease-in-field", "extend", ifField, "", checker.DoubleGrant},
		{"semaphore", "take", "held >=", "held >", checker.DoubleGrant},
		{"semaphore", "take", "held >= 2", "held >= 1", checker.Lockout},
		{"semaphore", "take", "< now", "< 0", checker.Wedge},
		{"semaphore", "extend", ifField, "", checker.DoubleGrant},
		{"semaphore", "extend", ifField, "if held >= 2 then " + ifField + " end ", checker.SilentReacquire},
		{"semaphore", "extend", hold, "return 1", checker.EarlyLoss},
		{"semaphore", "release", "'HDEL', key, me", "'DEL', key", checker.EarlyLoss},
		{"semaphore", "release", "'HDEL'", "'HEXISTS'", checker.Lockout},
		{"reentrant", "take", ifField, "return 0", checker.RefusedHolder},
		{"reentrant", "take", "'HINCRBY'", "'HSET'", checker.FalseLease},
		{"reentrant", "release", "> 0", ">= 0", checker.Orphan},
		{"unobserved", "take", "'HINCRBY'", "'HSET'", checker.DoubleGrant},
		{"unobserved", "take", renew, "return call('PEXPIRE', key, 3 * ttl)", checker.Lockout},
		{"unobserved", "release", "> 0", ">= 0", checker.Lockout},
		{"readers", "take", "held .. mode ~= 'readread'", "mode ~= 'read'", checker.DoubleGrant},
		{"readers", "take", renew, "return call('PEXPIRE', key, ttl)", checker.DoubleGrant},
		{"readers", "take", renew, "return held and 1 or call('PEXPIRE', key, ttl)", checker.EarlyLoss},
		{"readers", "take", "held .. mode ~= 'readread'", "true", checker.Lockout},
		{"readers", "take", "then return 0 end", writerFirst, checker.Wedge},
		{"readers", "extend", ifField, "if mode == 'read' and call('HSETNX', key, 'mode', mode) == 1 then call('HSET', key, me, 1) end " + ifField, checker.SilentReacquire},
		{"readers", "release", "> 1", "> 9", checker.DoubleGrant},
	} {
		d := named(m.design)
		script := map[string]*string{"take": &d.take, "extend": &d.extend, "release": &d.release}[m.script]
		*script, d.name = strings.Replace(*script, m.right, m.wrong, 1), "wrong"
		d.can.Wait = false // a waiter would also show most of these mistakes
		t.Run(m.design+"/"+m.script+"/"+m.want, func(t *testing.T) { expectFault(t, d.system(), m.want) })
	}
}

// An expired grant is found if the key lives longer than the TTL, and if the key cannot tell its holders.
func TestExpiredGrantIsFound(t *testing.T) {
	for _, name := range []string{"padded", "semaphore", "readers"} {
		d := named(name)
		d.name, d.unchecked, d.can.Wait = "unchecked", true, false
		t.Run(name, func(t *testing.T) { expectFault(t, d.system(), checker.FalseLease) })
	}
}

// The try that ends a wait gets deviations, even if it is not one of the first two.
func TestExpiredGrantOfWaiterIsFound(t *testing.T) {
	d := named("polling")
	d.name, d.eager = "eager", true
	expectFault(t, d.system(), checker.FalseLease)
}

// expectFault tries the schedules with one deviation. If want is empty, the lock must pass.
func expectFault(t *testing.T, system locks.System, want string) {
	t.Helper()
	subject, err := search.NewSubject(locks.Add(system), stepping.Subject{Options: map[string]any{"max_retries": -1}})
	if err != nil {
		t.Fatal(err)
	}
	runner := simulated.Runner{Subject: subject, Bubble: func(f func()) { vtime.Bubble(t, f) }}
	wanted := func(c search.Case) bool { return strings.Split(c.Finding, "/")[0] == want }
	var r *search.Report
	for _, first := range []bool{true, false} { // the first fault is mostly the right one, and takes less time
		r, err = (search.Search{Subject: subject, Runner: runner, Depth: 1, First: first}).Run(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if want == "" && r.ExitCode() == 0 || slices.ContainsFunc(r.Faults(), wanted) {
			return
		}
	}
	t.Errorf("want %q: %s %s", want, r.Answer(), r.Notes())
	for _, f := range r.Faults() {
		t.Log(story(t, f.History))
	}
}
