package bug

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/effect"
	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
)

// Rule 7: a free lock is granted.
func freeLockIsGranted(x *Failure) []breach {
	if !x.isBlockage() {
		return nil
	}
	if found := x.stoppedByMinority(); found != nil {
		return found
	}
	switch {
	case x.lastingError() != nil:
		b := breach{fact: failsWhileFree, words: x.Headline() + ". Each attempt ended with an error, the last with " + x.lastingError().Text}
		if x.is(checker.Wedge) && !x.staysFree() {
			b.was = nameOf(string(history.Acquire), leavesLock)
		}
		return []breach{b}
	case !x.is(checker.SleepingWaiter):
		return []breach{{fact: failsWhileFree, words: x.Headline(), vague: !x.staysFree() && !lacksScript(x, breach{})}}
	case x.freedByExpiry():
		return []breach{{fact: reliesOnSignal, words: x.Headline() + ". The last hold had ended without a successful release"}}
	case x.hasFault():
		return []breach{x.asFound(reliesOnSignal)}
	}
	return []breach{x.asFound(missesWakeUp)}
}

// stoppedByMinority reports an acquire that has waited for an unreachable minority, or has failed because of it.
func (x *Failure) stoppedByMinority() []breach {
	listens := func(c *command) bool { return c.Blocked || strings.HasSuffix(c.Name, "SUBSCRIBE") }
	mayMissSignal := x.is(checker.SleepingWaiter) && slices.ContainsFunc(x.commands, listens)
	if mayMissSignal || !onlyMinorityIsDown(x, breach{}) {
		return nil
	}
	b := breach{fact: failsWhileFree, step: x.failedWhileFree(), was: nameOf(string(history.Acquire), dropsGrant)}
	if x.is(checker.SleepingWaiter) {
		b.was = reliesOnSignal.row().name
	}
	b.words = x.Headline() + ". Only a minority of the servers was unreachable, but "
	switch host, took := x.slowestTry(); {
	case took >= x.limits.NearlyOver && !x.is(checker.Orphan):
		b.words += fmt.Sprintf("%s made no progress for %s, with a lease of %s", callWords(history.Acquire, host), duration.Rounded(took), duration.Rounded(x.ttl))
		b.decisive = true // its keys have expired meanwhile
		b.step = lastOf(x.commands, func(c *command) bool { return c.Host == host && c.Kind == effect.Took && c.After < x.end })
	case x.lastingError() != nil:
		return nil
	case b.step != nil:
		b.words += callWords(b.step.Call, b.step.Host) + " " + outcome(b.step.answer)
	case x.is(checker.Lockout):
		b.words += "no acquire succeeded"
	default:
		return nil
	}
	return []breach{b}
}

// lastingError returns the last acquire of a blockage in which all ended with an error, or nil. No lock has refused them.
func (x *Failure) lastingError() (last *history.Event) {
	if !x.is(checker.Wedge, checker.Lockout) {
		return nil
	}
	for _, e := range x.events[:x.end] {
		switch {
		case e.Kind != history.Return || e.Do != history.Acquire || x.calls[e.Op].T < x.At:
		case e.Result == history.Refused || e.Result == history.OK:
			return nil
		default:
			last = e
		}
	}
	return last
}

// freedByExpiry reports whether the lock became free during a wait, and its last holder had not released it.
func (x *Failure) freedByExpiry() bool {
	h := lastOf(x.holds, func(h *hold) bool { return h.grant.T <= x.At })
	if h == nil || x.events[x.Events[0]-1].T >= x.At {
		return false
	}
	released := h.release != nil && h.release.T <= x.At && x.returns[h.release.Op] != nil && isSuccess(x.returns[h.release.Op])
	return !released
}

// sleptThrough reports whether a waiter has not asked again after one lease. A leftover lock is then only a trigger.
func (x *Failure) sleptThrough() bool {
	if !x.is(checker.SleepingWaiter) {
		return false
	}
	waiter := x.events[x.Events[0]-1].Op
	return !slices.ContainsFunc(x.commands, func(c *command) bool {
		asks := c.Op == waiter && c.Writes && !c.Blocked && !c.renews
		return asks && c.SentAt > x.At+x.limits.Slow && c.SentAt < x.At+x.Lasted-x.limits.Slow
	})
}

// staysFree reports whether the records show that the lock was free on all nodes during the whole finding.
func (x *Failure) staysFree() bool {
	isFree := map[string]bool{} // by node
	for _, e := range x.records {
		if e.Seq <= x.end {
			isFree[e.Node] = e.T <= x.At && (e.Owner == "" || e.Change.How == history.ChangeDelete || e.Change.How == history.ChangeExpire)
		}
	}
	return len(isFree) > 0 && !slices.Contains(slices.Collect(maps.Values(isFree)), false)
}
