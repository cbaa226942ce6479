package bug

import (
	"slices"

	"lockchaos/checker"
	"lockchaos/explore/internal/stepping"
	"lockchaos/history"
)

// This file names the bugs without a wrong command: a step is missing, or an answer is wrong.

// byFinding has the findings that tell their bug by themselves.
var byFinding = map[string]string{
	checker.NoGrant:         nameOf("acquire", claimsTooMuch),
	checker.ForeignRelease:  nameOf("release", ignoresOwner),
	checker.ForeignExtend:   nameOf("extend", ignoresOwner),
	checker.SilentReacquire: nameOf("renewal", retakesLock),
	checker.TokenRegression: nameOf("token", goesBack),
	checker.SharedOwner:     nameOf("owner", isShared),
	checker.LongLease:       nameOf("acquire", setsLongLease),
	checker.RefusedHolder:   nameOf("reenter", refusesHolder),
	checker.SleepingWaiter:  nameOf("wait", missesWakeUp),
	checker.FalseLoss:       nameOf("grant", looksExpired),
	checker.HiddenLoss:      nameOf("release", hidesLoss),
	checker.Overstay:        nameOf("wait", endsLate),
	checker.Crash:           nameOf("process", crashes),
}

func (x *failure) missingStep() string {
	switch {
	case x.is(checker.Orphan, checker.Wedge, checker.Lockout), x.is(checker.SleepingWaiter) && !x.sleptThrough() && x.dead() != "":
		return x.whyBlocked()
	case x.is(checker.SleepingWaiter) && (x.freedByExpiry() || slices.ContainsFunc(x.Hits, isFault)): // an expiry sends no signal, and a fault can lose one
		return nameOf("wait", reliesOnSignal)
	case x.is(checker.NeedlessError):
		return nameOf(string(x.events[x.Events[0]-1].Do), raises)
	case byFinding[x.ID] != "":
		return byFinding[x.ID]
	case x.hitBy(stepping.Takeover):
		return nameOf("acquire", ignoresReplica)
	}
	if grant := x.unrenewed(); grant != nil {
		return x.whyExpired(grant)
	}
	if x.is(checker.FalseLease) {
		return x.whyClaimed()
	}
	if slices.ContainsFunc(x.Grants, x.outlastsLease) {
		return nameOf("success", comesTooLate)
	}
	if slices.ContainsFunc(x.Grants, x.changedNothing) {
		return nameOf("acquire", claimsTooMuch)
	}
	return nameOf("acquire", ignoresHolder)
}

// outlastsLease reports whether an acquire succeeded although it took a whole lease. One that waits may take that
// long, and so may one that reports how much of its lease is left.
func (x *failure) outlastsLease(op int64) bool {
	call, grant := x.calls[op], x.returns[op]
	return grant != nil && call.Wait == 0 && grant.Validity == 0 && grant.T-call.T >= x.leaseOf(grant)
}

// changedNothing reports whether the servers' log shows that a call has left the lock as it was.
func (x *failure) changedNothing(op int64) bool {
	changed := func(s *stepping.Step) bool {
		if s.Op != op {
			return false
		}
		made, _ := x.change(s)
		return made != nil
	}
	return stepping.Observed(x.Can) && !slices.ContainsFunc(x.ran, changed)
}

func isFault(h stepping.Hit) bool { return h.Kind != stepping.Switch }

// freedByExpiry reports whether the lock became free during a wait, and its last holder had not released it.
func (x *failure) freedByExpiry() bool {
	succeeded := func(e *history.Event) bool { return e.Kind == history.Return && e.Result == history.OK }
	grant := x.last(func(e *history.Event) bool { return succeeded(e) && e.Do == history.Acquire && e.T <= x.At })
	if grant == nil || x.events[x.Events[0]-1].T >= x.At {
		return false
	}
	released := slices.ContainsFunc(x.events, func(e history.Event) bool {
		return e.Kind == history.Call && e.Do == history.Release && e.Grant == grant.Op && e.T <= x.At && x.returns[e.Op] != nil && succeeded(x.returns[e.Op])
	})
	return !released
}

func (x *failure) hangs() bool {
	onlyCall := len(x.Events) == 1 && x.events[x.Events[0]-1].Kind == history.Call
	return x.is(checker.Wedge) && (onlyCall || x.Runaway)
}

func (x *failure) gaveUpEarly() bool { return x.is(checker.Lockout) && x.Count == 1 && x.Lasted == 0 }

func (x *failure) whyBlocked() string {
	switch {
	case x.Runaway:
		return nameOf("call", floodsServer)
	case x.hangs():
		return nameOf("call", neverReturns)
	case x.gaveUpEarly():
		return nameOf("wait", endsEarly)
	case x.dead() != "":
		return x.dead()
	}
	if x.is(checker.Wedge) && x.renewsReleased(x.At, anyClient) {
		return nameOf("renewal", outlivesRelease)
	}
	e := x.cites(func(e *history.Event) bool { return e.T == x.At && e.Do != "" })
	if e == nil || x.is(checker.Lockout) || x.is(checker.Wedge) && x.staysFree() {
		return nameOf("acquire", failsWhileFree)
	}
	return nameOf(string(e.Do), leavesLock)
}

// staysFree reports whether the lock was free on all nodes during the whole finding. It is false without the servers' log.
func (x *failure) staysFree() bool {
	lastChange := map[string]history.Event{} // by node
	for _, e := range x.events[:x.end] {
		if e.Kind == history.Record {
			lastChange[e.Node] = e
		}
	}
	for _, e := range lastChange {
		isFree := e.Owner == "" || e.Change.How == history.ChangeDelete || e.Change.How == history.ChangeExpire
		if !isFree || e.T > x.At {
			return false
		}
	}
	return stepping.Observed(x.Can) && len(lastChange) > 0
}

// dead names the bug if a host has died while it had or wanted the lock, or returns "".
func (x *failure) dead() string {
	exit := x.last(isExit)
	if exit == nil {
		return ""
	}
	if slices.ContainsFunc(x.Steps, func(s *stepping.Step) bool { return s.Host == exit.Host && s.SentAt > exit.T }) {
		return nameOf("renewal", outlivesProgram)
	}
	tookOver := x.last(func(e *history.Event) bool { return isGrant(e) && e.Seq > exit.Seq && e.T <= x.At }) != nil
	if tookOver && stepping.Observed(x.Can) {
		return ""
	}
	call := x.last(func(e *history.Event) bool {
		return e.Host == exit.Host && e.Kind == history.Call && (e.Do == history.Acquire || e.Do == history.Release)
	})
	switch {
	case call == nil || call.Do == history.Release && x.returns[call.Op] != nil:
		return ""
	case call.Wait > 0 && x.returns[call.Op] == nil:
		return nameOf("dead-waiter", blocksOthers)
	case call.Mode == history.ModeRead:
		return nameOf("dead-reader", blocksOthers)
	}
	return nameOf("dead-holder", blocksOthers)
}

// cameLate reports whether most of a lease has passed between the last write of a call and its answer.
func (x *failure) cameLate(answer *history.Event) bool {
	wrote := func(s *stepping.Step) bool {
		return s.Op == answer.Op && s.Ran && s.Writes && answer.T-s.RanAt > x.ttl/2
	}
	var last *stepping.Step
	for _, s := range x.ran {
		if made, _ := x.change(s); s.Op == answer.Op && (made != nil || last == nil) {
			last = s
		}
	}
	waitedForOthers := x.calls[answer.Op].Wait > 0 && last != nil && last.Replied != 0 && x.events[last.Replied-1].T-last.RanAt < x.ttl/2
	return last != nil && wrote(last) && !waitedForOthers
}

// whyClaimed names a wrong answer of an acquire or an extend.
func (x *failure) whyClaimed() string {
	answer := x.last(func(e *history.Event) bool {
		return e.Kind == history.Return && e.Result == history.OK && slices.Contains(x.Grants, e.Grant) && (e.Do == history.Acquire || e.Do == history.Extend)
	})
	switch {
	case answer == nil:
		return nameOf("acquire", claimsTooMuch)
	case x.cameLate(answer) || answer.Validity == 0 && answer.T-x.calls[answer.Op].T > x.ttl/2:
		return nameOf("success", comesTooLate)
	}
	return nameOf(string(answer.Do), claimsTooMuch)
}
