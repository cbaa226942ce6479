package bug

import (
	"cmp"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/explore/internal/stepping"
	"lockchaos/history"
)

// This file finds commands that should not have had their effect.

// unitFactor is the length, in TTLs, from which a lease counts as given in a wrong unit.
const unitFactor = 200

// wrongStep returns the name of the bug if a command has broken the contract, or "".
func (x *failure) wrongStep(s *stepping.Step) string {
	if x.is(checker.Crash, checker.NeedlessError, checker.FalseLoss, checker.Overstay, checker.HiddenLoss, checker.TokenRegression, checker.SharedOwner) {
		return ""
	}
	if !stepping.Observed(x.Can) {
		return cmp.Or(x.unseenChange(s), x.leftover(s))
	}
	return cmp.Or(x.wrongChange(s), x.leftover(s))
}

// job returns the call of a step. A re-entry sends the commands of an acquire, and its end those of a release.
func job(s *stepping.Step) string {
	switch s.Call {
	case history.Reenter:
		return string(history.Acquire)
	case history.Leave:
		return string(history.Release)
	}
	return cmp.Or(string(s.Call), "background")
}

// subject names a plain command by itself, because several calls may send it.
func subject(s *stepping.Step) string {
	if s.Name != "" {
		return strings.ToLower(s.Name)
	}
	return job(s)
}

// change returns what a step did to the lock at its node, and the change before it. Both may be nil.
func (x *failure) change(s *stepping.Step) (made, before *history.Event) {
	for i := range x.events[:s.UpTo] {
		switch e := &x.events[i]; {
		case e.Kind != history.Record || e.Node != s.Node:
		case e.Seq <= s.After || e.Change.How == history.ChangeExpire:
			before = e
		default:
			made = e
		}
	}
	return made, before
}

// setter returns the step that had taken the lock which a step has met, or nil if the lock was free.
func (x *failure) setter(s *stepping.Step) *stepping.Step {
	_, before := x.change(s)
	taken := before != nil && (before.Change.How == history.ChangeSet || before.Change.How == history.ChangeExtend)
	if !taken || before.Change.Until != 0 && before.Change.Until <= s.RanAt {
		return nil
	}
	for _, o := range slices.Backward(x.ran[:slices.Index(x.ran, s)]) {
		if made, _ := x.change(o); o.Node == s.Node && made != nil && made.Change.How == history.ChangeSet {
			return o
		}
	}
	return nil
}

// wrongChange judges a step by the server's log of the lock.
func (x *failure) wrongChange(s *stepping.Step) string {
	made, _ := x.change(s)
	if made == nil {
		return ""
	}
	setter, removes := x.setter(s), made.Change.How == history.ChangeDelete
	plainRemoval := removes && s.Name != "" && s.Op != 0
	switch {
	case setter != nil && (setter.Client != s.Client || plainRemoval && setter.Host != s.Host):
		return x.blind(s)
	case setter != nil && removes && (x.holdBegan(s) > s.Sent || setter.SentAt > s.SentAt):
		return x.onNextHold(s, made.Owner)
	case removes && s.Call == stepping.SecondRelease && s.Name != "":
		return x.blind(s)
	case removes && x.isReliedOn(s) && !x.precedesGrants(s):
		return x.onOwnLock(s)
	case x.is(checker.SilentReacquire) && slices.Contains(x.Events, made.Seq) && job(s) != string(history.Acquire):
		return nameOf("renewal", retakesLock)
	case !removes && x.harmsLiveness():
		return x.wrongLease(s, made)
	}
	return ""
}

// wrongLease judges the lease that a step has set.
func (x *failure) wrongLease(s *stepping.Step, made *history.Event) string {
	lease, endless := made.Change.Until-made.T, made.Change.Until == 0
	removedBefore := func(e history.Event) bool {
		return e.Kind == history.Record && e.Node == s.Node && e.Change.How == history.ChangeDelete && e.T <= x.At
	}
	switch {
	case x.is(checker.Wedge, checker.Lockout) && slices.ContainsFunc(x.events[made.Seq:], removedBefore):
		return ""
	case lease > x.ttl*unitFactor:
		return nameOf(job(s), mixesUnits)
	case endless && x.is(checker.Wedge, checker.LongLease), lease > x.ttl*3/2:
		return nameOf(job(s), setsLongLease)
	}
	return ""
}

// blind names a step that has changed a lock of somebody else.
func (x *failure) blind(s *stepping.Step) string {
	isCheck := func(o *stepping.Step) bool {
		reads := !o.Writes && o.Name != "WATCH" && !strings.HasSuffix(o.Name, "SUBSCRIBE")
		return o.Op == s.Op && o.Op != 0 && o.Sent <= s.Sent && reads
	}
	if slices.ContainsFunc(x.Steps, isCheck) {
		return nameOf(job(s), checksTooEarly)
	}
	return nameOf(subject(s), ignoresOwner)
}

// onNextHold names a late step that has removed a later hold of its own client. A step that does not name the owner of
// that hold would remove any lock.
func (x *failure) onNextHold(s *stepping.Step, owner string) string {
	if s.Name != "" || !strings.Contains(s.Text, owner) {
		return x.blind(s)
	}
	return nameOf(job(s), hitsNextHold)
}

func (x *failure) onOwnLock(s *stepping.Step) string {
	switch {
	case x.isCopy(s), x.changesTwice(s):
		return nameOf(job(s), runsTwice)
	case x.isLate(s):
		return nameOf(job(s), hitsNextHold)
	}
	return nameOf(job(s), removesLock)
}

// holdBegan returns the call of the latest acquire that the client of a step has made before the step ran.
func (x *failure) holdBegan(s *stepping.Step) (call int64) {
	for _, e := range x.events[:s.After] {
		if e.Kind == history.Call && e.Do == history.Acquire && x.client(e.Host) == s.Client {
			call = e.Seq
		}
	}
	return call
}

// isReliedOn reports whether a thread of the client still uses the lock that a step removes, or is about to.
func (x *failure) isReliedOn(s *stepping.Step) bool {
	return slices.ContainsFunc(x.events, func(e history.Event) bool {
		if !isGrant(&e) || x.client(e.Host) != s.Client || x.calls[e.Op].Seq > s.After {
			return false
		}
		retook := func(o *stepping.Step) bool {
			return o.Op == e.Op && o.Node == s.Node && o.RanAt > s.RanAt && o.Ran && o.Writes
		}
		over := func(o history.Event) bool {
			gaveUp := o.Kind == history.Call && o.Do == history.Release || o.Kind == history.Lost || o.Result == history.Gone
			return o.Grant == e.Op && gaveUp
		}
		return !slices.ContainsFunc(x.events[:s.After], over) && !slices.ContainsFunc(x.Steps, retook) && !x.endsHold(s, e.Op)
	})
}

// precedesGrants reports whether a step ran before any holder of the finding asked for the lock. Such a step cannot
// have removed their locks.
func (x *failure) precedesGrants(s *stepping.Step) bool {
	calledBefore := func(op int64) bool { return x.calls[op] == nil || x.calls[op].Seq <= s.After }
	return len(x.Grants) > 0 && !slices.ContainsFunc(x.Grants, calledBefore)
}

// endsHold reports whether the call of a step tells its caller that a grant is over.
func (x *failure) endsHold(s *stepping.Step, grant int64) bool {
	end := x.returns[s.Op]
	return end != nil && end.Grant == grant && end.Result == history.Gone && !x.isCopy(s)
}

// isLate reports whether a step ran after its call had returned.
func (x *failure) isLate(s *stepping.Step) bool {
	end := x.returns[s.Op]
	return end != nil && end.Seq <= s.After
}

// unseenChange judges a step of a lock whose holders the server's log does not show. Only the test can tell whether
// the step had an effect.
func (x *failure) unseenChange(s *stepping.Step) string {
	undoes := job(s) == string(history.Release) || s.Call == stepping.SecondRelease
	switch {
	case !undoes || s.Idle || !x.is(checker.DoubleGrant, checker.EarlyLoss, checker.RefusedHolder) || x.unrenewed() != nil:
		return ""
	case x.isLate(s) && x.holdBegan(s) > s.Sent:
		return nameOf(job(s), hitsNextHold)
	case x.ranBefore(s) && (x.Can.Permits > 1 || !x.precedesGrants(s)): // a permit that was returned twice can harm later holds
		return nameOf(job(s), runsTwice)
	case s.Call == stepping.SecondRelease, s.Call == history.Leave && x.duringHold(s):
		return nameOf(job(s), removesLock)
	case x.duringHold(s):
		return x.unseenDuringHold(s)
	}
	return ""
}

// unseenDuringHold judges a release that arrived during the hold that has failed.
func (x *failure) unseenDuringHold(s *stepping.Step) string {
	ownHold := x.client(x.returns[x.Grants[0]].Host) == s.Client
	foundGone := x.returns[s.Op] != nil && x.returns[s.Op].Result == history.Gone
	switch {
	case x.Can.Read, !ownHold && (x.Can.Permits <= 1 || foundGone):
		return nameOf(subject(s), ignoresOwner)
	case foundGone:
		return nameOf(job(s), hitsNextHold)
	}
	return ""
}

// duringHold reports whether a step ran after the first grant of the finding.
func (x *failure) duringHold(s *stepping.Step) bool {
	return len(x.Grants) > 0 && x.returns[x.Grants[0]] != nil && x.returns[x.Grants[0]].Seq < s.After
}

// harmsLiveness reports whether the finding is that something on the server keeps others out.
func (x *failure) harmsLiveness() bool {
	return x.is(checker.Orphan, checker.Wedge, checker.Lockout, checker.LongLease, checker.SleepingWaiter) && !x.hangs() && !x.gaveUpEarly()
}

// leftover names a command of an acquire that has taken the lock without its caller's knowledge.
func (x *failure) leftover(s *stepping.Step) string {
	end := x.returns[s.Op]
	if job(s) != string(history.Acquire) || end == nil || !x.harmsLiveness() || x.sleptThrough() {
		return ""
	}
	made, _ := x.change(s)
	unanswered := s.Replied == 0 || s.Replied >= end.Seq
	cancelled := slices.ContainsFunc(x.Hits, func(h stepping.Hit) bool { return h.Kind == stepping.Cancel && h.Op == s.Op })
	switch {
	case made == nil && !unanswered:
		return ""
	case cancelled && end.Result != history.OK:
		return nameOf(job(s), outlivesCancel)
	case unanswered && x.isCopy(s), end.Result == history.OK && x.changesTwice(s):
		return nameOf(job(s), runsTwice)
	case end.Result == history.OK:
		return ""
	case unanswered:
		return nameOf(job(s), outlivesError)
	case x.isCopy(s):
		return ""
	case x.hitBy(stepping.Lag):
		return nameOf(job(s), outlivesLag)
	case x.failedOrSlow(s) && end.Result != history.Refused: // the client had given up before the reply came
		return nameOf(job(s), outlivesError)
	}
	return nameOf(job(s), dropsGrant)
}

// sleptThrough reports whether a waiter has not asked again after one lease. A leftover lock is then only a trigger.
func (x *failure) sleptThrough() bool {
	if !x.is(checker.SleepingWaiter) {
		return false
	}
	waiter := x.events[x.Events[0]-1].Op
	return !slices.ContainsFunc(x.Steps, func(s *stepping.Step) bool {
		return s.Op == waiter && s.Writes && !s.Blocked && !x.isRenewal(s) && s.SentAt > x.At+x.ttl/10 && s.SentAt < x.At+x.Lasted-x.ttl/10
	})
}
