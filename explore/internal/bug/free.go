package bug

import (
	"fmt"
	"maps"
	"slices"

	"lockchaos/checker"
	"lockchaos/history"
)

// Rule 7: a free lock is granted.
func freeLockIsGranted(x *Failure) []breach {
	switch {
	case !x.isBlockage():
		return nil
	case x.lastingError() != nil:
		b := breach{fact: failsWhileFree, words: x.finding() + ". Each try ended with an error, the last with " + x.lastingError().Text}
		if x.is(checker.Wedge) && !x.staysFree() {
			b.was = nameOf(string(history.Acquire), leavesLock)
		}
		return []breach{b}
	case onlyMinorityIsDown(x, breach{}) && x.failedWhileFree() != nil:
		try := x.failedWhileFree()
		words := fmt.Sprintf("%s. Only a minority of the servers was unreachable, but %s %s", x.finding(), callWords(try.Call, try.Host), outcome(try.answer))
		return []breach{{fact: failsWhileFree, step: try, words: words, was: nameOf(string(history.Acquire), dropsGrant)}}
	case !x.is(checker.SleepingWaiter):
		return []breach{{fact: failsWhileFree, words: x.finding(), vague: !x.staysFree()}}
	case x.freedByExpiry():
		return []breach{{fact: reliesOnSignal, words: x.finding() + ". The last hold had ended without a successful release"}}
	case x.hasFault():
		return []breach{x.asFound(reliesOnSignal)}
	}
	return []breach{x.asFound(missesWakeUp)}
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
