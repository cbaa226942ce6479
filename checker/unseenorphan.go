package checker

import (
	"slices"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// orphan: On PostgreSQL, `explore` reports an acquire that fails after a lost reply, but leaves the lock taken.
//
// The reply to an acquire is lost or late, and the acquire fails. Other acquires are then refused, although each
// earlier holder has released the lock.
func (d *detector) unseenOrphans(l *facts.Lock) {
	isExclusive := d.r.Permits() <= 1 && !d.r.Can.Read && d.r.Quorum() == 1
	if !d.r.History.Header.Stepped || !d.r.ByClaims() || !isExclusive || len(d.r.Faults) != 1 {
		return
	}
	failed := d.r.ByOp[d.r.Faults[0].Op]
	if failed == nil || failed.Call.Do != history.Acquire || failed.Ret == nil || !couldHaveCleanedUp(d.r, failed, d.r.Faults[0]) {
		return
	}
	later := grantsAfter(l, facts.Pos(failed.Call))
	mayStillHold := func(g *facts.Grant) bool { return !g.Released() || g.Releases[0].Ret.Seq > failed.Call.Seq }
	if len(later) == 0 || slices.ContainsFunc(l.Grants[:len(l.Grants)-len(later)], mayStillHold) {
		return
	}
	next := later[0]
	refused := refusedIn(l, facts.Pos(failed.Ret), next.Called())
	hasErrors := slices.ContainsFunc(l.Acquires, func(o *facts.Op) bool {
		return o != failed && facts.Pos(o.Call) < next.Called() && o.Result() != history.Refused && o.Result() != history.OK
	})
	if len(refused) == 0 || hasErrors {
		return
	}
	last, lasted := refused[len(refused)-1], next.Got()-failed.Ret.T
	isBrief := last.Call.T-failed.Ret.T <= d.r.Tolerance.Unreleased // a thread may clean up, or the lock may keep a minimum time
	isLockout := last.Ret.T-refused[0].Call.T > d.r.Tolerance.Lockout
	if isBrief || isLockout {
		return
	}
	f := clue{ID: Orphan, At: failed.Ret.T, Lasted: lasted, Count: len(refused), Events: seqs(failed.Ret, refused[0].Ret, last.Ret)}
	d.add(f, func(j *judge) string {
		return j.tellOrphan(l, f, "the acquire of "+failed.Call.Host+" had failed after a lost or late reply")
	})
}

// couldHaveCleanedUp reports whether a failed acquire had no excuse for a lock that it has left: it reported a refusal
// after a broken connection, or gave up after a late reply on a sound link, while much of its lease was left.
func couldHaveCleanedUp(r *facts.Run, o *facts.Op, f *facts.Fault) bool {
	if f.Does(history.BreaksConnections) {
		return o.Result() == history.Refused
	}
	isLinkSound := f.Heal != nil && f.Heal.Fault.How == history.OnlyReply
	return o.Result() != history.OK && isLinkSound && r.History.Header.TTL-o.Took() >= r.Tolerance.CleanUp
}
