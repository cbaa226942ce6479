package checker

import (
	"cmp"
	"slices"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// foreign-release: A worker deleted, shortened or replaced the lock of another worker, because it did not check the
// owner first. If the worker became the holder that way, `chaos` instead reports a double-grant with the cause
// "overwrite".
//
// foreign-extend: A worker renewed the lease of another worker. This alone does no harm, but it can lead to the
// findings [stale-holder](#stale-holder), [orphan](#orphan) or [wedge](#wedge).
func (d *detector) foreignChanges(l *facts.Lock) {
	type offence struct {
		host, id string
		victim   *facts.Grant
	}
	told := map[offence]bool{}
	unanswered := slices.DeleteFunc(slices.Clone(d.r.Ops), func(o *facts.Op) bool { return o.Ret != nil })
	for _, x := range d.r.Trespasses {
		if x.Tenure.Lock != l.Name || x.Event.Change.How == history.ChangeExpire || x.Tenure.LeaseEnd() <= x.Event.T {
			continue
		}
		if slices.ContainsFunc(x.Tenure.Grants, func(g *facts.Grant) bool { return facts.By(x.Event, g.Host) }) { // the hosts share the lock
			continue
		}
		if x.Tenure.End == x.Event && lostBy(d.r, x.Tenure) == CauseEarlyExpiry { // the session of the holder was over
			continue
		}
		if x.Event.Change.How == history.ChangeSet && granted(d.r, x.Event, unanswered) { // doubleGrants reports this
			continue
		}
		id := ForeignRelease
		if x.Event.Change.How == history.ChangeExtend && x.Event != x.Tenure.Cut {
			id = ForeignExtend
		}
		o := offence{changedBy(x.Event), id, x.Tenure.Holder(facts.Pos(x.Event))}
		if told[o] {
			continue
		}
		told[o] = true
		f := clue{ID: id, At: x.Event.T}
		if g := lastGrantOf(d.r, l, o.host, facts.Pos(x.Event)); g != nil {
			f.Grants, f.Events = append(f.Grants, g.ID()), seqs(g.Ret())
		}
		if o.victim != nil {
			f.Grants, f.Events = append(f.Grants, o.victim.ID()), merge(f.Events, seqs(o.victim.Ret()))
		}
		f.Events = merge(f.Events, seqs(x.Event))
		d.add(f, func(j *judge) string { return j.tellForeign(x, o.host, id) })
	}
}

// granted reports whether a client reported the lock that a change gave to its host. An acquire
// without an answer counts too, because the history may end before the answer.
func granted(r *facts.Run, e *history.Event, unanswered []*facts.Op) bool {
	holds := func(g *facts.Grant) bool { return len(g.Releases) == 0 || g.Releases[0].Call.Seq > e.Seq }
	i, began := slices.BinarySearchFunc(r.Tenures, e.Seq, func(t *facts.Tenure, seq int64) int { return cmp.Compare(t.Set.Seq, seq) })
	return began && r.Tenures[i].Set == e && slices.ContainsFunc(r.Tenures[i].Grants, holds) ||
		slices.ContainsFunc(unanswered, func(o *facts.Op) bool { return facts.By(e, o.Call.Host) && facts.Pos(o.Call) < facts.Pos(e) })
}

// changedBy returns the host that made a change. If several hosts may have made it, changedBy returns the
// first of them.
func changedBy(e *history.Event) string {
	if e.Host == "" && len(e.Change.Maybe) > 0 {
		return e.Change.Maybe[0]
	}
	return e.Host
}

// lastGrantOf returns the last grant of a host before a position, or nil.
func lastGrantOf(r *facts.Run, l *facts.Lock, host string, p int64) *facts.Grant {
	for _, g := range slices.Backward(l.Grants[:len(l.Grants)-len(grantsAfter(l, p-1))]) {
		if g.Host == host {
			return g
		}
	}
	return nil
}

// early-loss: A server lost the lock before the lease had ended, but no other worker took the lock in that time.
// Redlock counts as lost when a majority of its servers no longer has the key.
func (d *detector) earlyLosses(l *facts.Lock) {
	if d.r.ByClaims() {
		d.claimedLosses(l)
		return
	}
	for _, g := range l.Grants {
		x, lost := quorumLoss(d.r, g)
		if !lost {
			continue
		}
		if x.cause == CauseForeignRelease || x.cause == CauseOverwrite || !g.PromisedAt(facts.Pos(x.t.End)) { // foreignChanges reports these losses
			continue
		}
		f := clue{
			ID: EarlyLoss, Cause: x.cause, Grants: ids(g), Events: seqs(g.Ret(), x.t.End), At: x.t.End.T,
			Lasted: x.t.Remaining(), why: lostThrough(x.cause),
		}
		d.add(f, func(j *judge) string { return j.tellEarlyLoss(g, x, f.Lasted) })
	}
}

// quorumLoss returns the first loss after which too few servers had the lock of g. A server counts
// again once an extend has set the lock there anew.
func quorumLoss(r *facts.Run, g *facts.Grant) (loss, bool) {
	lost := losses(r, g, r.Last())
	slices.SortFunc(lost, func(a, b loss) int { return int(a.t.End.Seq - b.t.End.Seq) })
	for i, x := range lost {
		has := map[string]bool{}
		for _, t := range g.Tenures {
			if facts.Pos(t.Set) < max(facts.Pos(x.t.End), g.Returned()) {
				has[t.Node] = true
				if slices.ContainsFunc(lost[:i+1], func(o loss) bool { return o.t == t }) {
					delete(has, t.Node)
				}
			}
		}
		if len(has) < r.Quorum() {
			return x, true
		}
	}
	return loss{}, false
}

// silent-reacquire: A worker lost the lock, and another worker held it for a while. The client of the first worker
// then took the lock again without telling its program. So the program may continue with data that is out of date.
func (d *detector) reacquires(l *facts.Lock) {
	for _, g := range l.Grants {
		if len(g.Nested) > 0 { // a re-entry may take a free lock anew, as any acquire
			continue
		}
		confirmed := g.Acquire
		for _, e := range facts.ByReturn(slices.Concat(g.Extends, g.Checks)) {
			if e.Result() != history.OK {
				continue
			}
			if d.r.ByClaims() && e.Call.Do == history.Check { // only a record shows a renewal in the background
				continue
			}
			from := facts.Pos(e.Call)
			if e.Call.Do == history.Check {
				from = facts.Pos(confirmed.Ret)
			}
			at := d.r.RenewedAt(g, from, facts.Pos(e.Ret))
			if h := d.heldBetween(l, g, confirmed, e, at); h != nil {
				d.reacquired(g, h, e)
			}
			if at > 0 || e.Call.Do == history.Extend { // a client may answer a check without a command, which renews nothing
				confirmed = e
			}
		}
	}
}

func (d *detector) reacquired(g, h *facts.Grant, e *facts.Op) {
	f := clue{ID: SilentReacquire, Grants: ids(g, h), Events: seqs(g.Ret(), h.Ret(), e.Ret), At: e.Ret.T}
	d.add(f, func(j *judge) string { return j.tellReacquire(g, h, e) })
}

// excludes reports whether the lock had no room for g when h got it.
func (d *detector) excludes(l *facts.Lock, h, g *facts.Grant) bool {
	if d.r.Permits() == 1 {
		return !g.Reader() || !h.Reader()
	}
	holders := 1
	for _, o := range l.Grants[:len(l.Grants)-len(grantsAfter(l, h.Returned()))] {
		if o != g && o != h && o.PromisedAt(h.Returned()) && d.r.LastOf(facts.StateLoss, o.Called(), h.Returned(), "") == nil {
			holders++
		}
	}
	return holders >= d.r.Permits()
}

// heldBetween returns another grant that held the lock between two operations of g: confirmed, which
// last started or renewed the lease of g, and e, which renewed that lease again. The other grant must
// no longer hold the lock when e returns. heldBetween returns nil if there is no such grant, or if the
// host of g knew that it had lost the lock.
func (d *detector) heldBetween(l *facts.Lock, g *facts.Grant, confirmed, e *facts.Op, renewed int64) *facts.Grant {
	if told := g.LossEvent(0); told != nil && told.Seq < e.Ret.Seq {
		return nil
	}
	if slices.ContainsFunc(g.Releases, func(o *facts.Op) bool {
		return facts.Pos(e.Call) < facts.Pos(o.Call) && facts.Pos(o.Call) < facts.Pos(e.Ret)
	}) {
		return nil // the lock was released while e was under way
	}
	for _, h := range grantsAfter(l, facts.Pos(confirmed.Ret)) {
		if h.Returned() > renewed {
			break
		}
		if d.keptOnAnotherMaster(g, h, e) {
			continue
		}
		if h != g && h.Held() && h.Called() > facts.Pos(confirmed.Ret) && !h.PromisedAt(facts.Pos(e.Ret)) && d.excludes(l, h, g) {
			return h
		}
	}
	return nil
}

// keptOnAnotherMaster reports whether e renewed a lock that its master had given to g all the time, while a second
// master gave it to h. The client of g cannot know of h.
func (d *detector) keptOnAnotherMaster(g, h *facts.Grant, e *facts.Op) bool {
	isLater := func(term *history.Event) bool {
		return h.Returned() < facts.Pos(term) && facts.Pos(term) < facts.Pos(e.Ret)
	}
	return d.r.Quorum() == 1 && len(h.Tenures) > 0 && slices.ContainsFunc(g.Tenures, func(t *facts.Tenure) bool {
		isShared := slices.ContainsFunc(h.Tenures, func(other *facts.Tenure) bool { return other.Node == t.Node })
		return !isShared && facts.Pos(t.Set) < h.Called() && slices.ContainsFunc(t.Terms, isLater)
	})
}
