package checker

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker/facts"
	"lockchaos/history"
	"lockchaos/workloads/workload"
)

// staleWrites finds accepted writes of superseded grants.
func (j *judge) staleWrites(l *facts.Lock) {
	var top *facts.Grant // the latest grant whose token the resource has seen
	for _, e := range j.r.Effects(l) {
		if e.OK && e.Grant != nil && shows(j.r, e) && (top == nil || facts.IsLater(e.Grant, top)) {
			top = e.Grant
		}
		if e.Do != history.Write || !e.OK {
			continue
		}
		if g2 := j.r.Superseded(e); g2 != nil {
			f := Finding{
				ID: StaleWrite, Lock: l.Name, Grants: ids(e.Grant, g2), unseen: top == nil || !facts.IsLater(top, e.Grant) || facts.Holds(e) && e.Grant.Token() > g2.Token(),
				Events: seqs(e.Grant.Ret(), g2.Ret(), e.Op.Call, e.Op.Ret), At: e.Op.Call.T,
				Words: j.tellStaleWrite(e, g2),
			}
			if j.r.Form.Relies == workload.Tokens && e.Grant.Token() > g2.Token() { // the guard cannot see that this token is stale
				f.Blame = tokenBlame(j.r, e.Grant, g2)
			}
			j.add(f)
		}
	}
}

// shows reports whether an accepted operation showed its token to the guard. Some fences check only
// writes.
func shows(r *facts.Run, e facts.Effect) bool {
	return e.Do == history.Write || r.Form.Fence.Reads
}

// lostUpdates finds writes that the resource lost. The ledger shows which write overwrote
// another. Without a ledger, only the final value shows a loss.
func (j *judge) lostUpdates(l *facts.Lock) {
	told := func() int { return len(j.found[LostUpdate]) + j.more[LostUpdate] }
	x, n, value := l.Resource, told(), int64(0)
	var above *facts.Entry
	for _, e := range x.Accepted {
		if !x.Follows(value, e) {
			j.overwritten(l, above, e)
		}
		above, value = e, e.Event.Value
	}
	for _, w := range x.Unledgered {
		j.add(Finding{
			ID: LostUpdate, Blame: BlameResource, Lock: l.Name, Grants: []int64{w.Grant()}, Count: max(x.Missing(), 1),
			Events: seqs(w.Call, w.Ret), At: w.Ret.T, Words: j.tellUnledgered(w),
		})
	}
	if missing := x.Missing(); missing > 0 && told() == n {
		j.add(Finding{
			ID: LostUpdate, Lock: l.Name, Count: missing, At: j.r.End().T, Events: seqs(x.Final), Words: j.tellMissing(x, missing),
		})
	}
}

// overwritten adds a finding for the write e, which does not continue from the value of the previous
// write. The parameter above is that previous write, or nil if e is the first.
func (j *judge) overwritten(l *facts.Lock, above, e *facts.Entry) {
	f := Finding{ID: LostUpdate, Lock: l.Name, Count: l.Resource.Missing(), Events: seqs(e.Op.Call, e.Op.Ret, e.Event), At: e.Op.Call.T}
	if above != nil {
		f.Events = seqs(above.Op.Ret, e.Op.Call, e.Op.Ret, above.Event, e.Event)
		f.Grants = append(f.Grants, above.Op.Grant())
	}
	f.Grants = append(f.Grants, e.Op.Grant())
	f.Words = j.tellOverwrite(l.Resource, above, e, f.Count)
	j.add(f)
}

// invariants finds writes that break a rule of the workload.
func (j *judge) invariants(l *facts.Lock) {
	for _, e := range l.Resource.Accepted {
		for _, i := range l.Resource.Rules.Invariants {
			before, _ := i.Broken(e.Event.Before)
			after, words := i.Broken(e.Event.Value)
			if after <= before {
				continue
			}
			j.add(Finding{
				ID: i.ID, Lock: l.Name, Grants: []int64{e.Op.Grant()}, Events: seqs(e.Op.Call, e.Op.Ret, e.Event), At: e.Op.Call.T,
				Words: words + j.tellWriter(e, nil),
			})
		}
	}
}

// excessHolders finds hosts that got a slot while all slots were promised to other hosts. The value
// of the resource hides such a host if a slot expired too early.
func (j *judge) excessHolders(l *facts.Lock) {
	for _, i := range j.r.Rules.Invariants {
		if i.Holders == 0 || len(j.found[i.ID]) > 0 { // do not report the same excess twice
			continue
		}
		for s, open := range l.Resource.Slots.Excess {
			var others []string
			var events []*history.Event
			for _, o := range open {
				e := j.r.EventAt(o.Start)
				others, events = append(others, e.Host), append(events, e)
			}
			slices.Sort(others)
			got := j.r.EventAt(s.Start)
			_, words := i.Broken(int64(len(open) + 1))
			j.add(Finding{
				ID: i.ID, Lock: l.Name, Grants: []int64{got.Grant}, Events: seqs(events...), At: got.T,
				Words: fmt.Sprintf("%s: %s got a slot at %s, while %s still held theirs", words, got.Host, j.at(got), strings.Join(others, " and ")),
			})
		}
	}
}

// counts returns the totals of the run.
func counts(r *facts.Run) Counts {
	var n Counts
	for _, o := range r.Ops {
		if o.Result() == history.Unknown {
			n.Unknown++
		}
		if o.Call.Do == history.Acquire && o.Ret != nil {
			n.Acquires++
		}
	}
	n.Grants = len(r.Grants)
	for _, l := range r.Locks {
		for _, e := range r.Effects(l) {
			switch {
			case e.OK && e.Do == history.Write:
				n.Writes++
			case !e.OK:
				n.Refused++
				if r.Superseded(e) != nil {
					n.Stale++
				}
			}
		}
		n.Acked += l.Resource.Acked
		n.Expected += r.Rules.Shown(l.Resource.Expected)
		if l.Resource.Final != nil {
			n.Final += r.Rules.Shown(l.Resource.Final.Value)
		}
	}
	return n
}

// refusedHolders finds operations of a holder that a fence refused although its lease was still
// running. No update is lost, but the holder cannot work. Either the rule of the fence or the token
// is wrong.
func (j *judge) refusedHolders(l *facts.Lock) {
	if j.r.Form.Relies != workload.Tokens {
		return
	}
	var top facts.Effect // the last accepted operation that showed its token
	for _, e := range j.r.Effects(l) {
		if e.OK {
			if shows(j.r, e) {
				top = e
			}
			continue
		}
		if e.Grant == nil || e.Op.Result() != history.Refused || j.r.Superseded(e) != nil || !facts.Holds(e) {
			continue
		}
		if form := j.r.Form; form.HasOwnRule() && form.Fence.Equal == workload.EqualOwn && top.Grant == e.Grant {
			continue // the fence accepts this token, so the workload's own rule refused the operation
		}
		f := Finding{
			ID: RefusedHolder, Lock: l.Name, Grants: ids(e.Grant),
			Events: seqs(e.Grant.Ret(), e.Op.Call, e.Op.Ret), At: e.Op.Ret.T,
		}
		switch top.Grant {
		case nil:
		case e.Grant:
			f.Blame = BlameGuard
		default:
			f.Blame = tokenBlame(j.r, top.Grant, e.Grant)
		}
		f.Words = j.tellRefusedHolder(e, top)
		j.add(f)
	}
}

func (j *judge) tellRefusedHolder(e, top facts.Effect) string {
	s := fmt.Sprintf("the %s of %s at %s was refused although %s held %s. %s got token %d at %s",
		e.Do, e.Grant.Host, j.at(e.Op.Call), e.Grant.Host, j.name(e.Grant.Lock), e.Grant.Host, e.Grant.Token(), j.at(e.Grant.Ret()))
	switch {
	case top.Grant == nil:
		return s
	case top.Grant == e.Grant:
		return s + fmt.Sprintf(", and its %s at %s had already used the same token", top.Do, j.at(top.Op.Call))
	}
	return s + fmt.Sprintf(", but the %s of %s at %s had already used token %d", top.Do, top.Grant.Host, j.at(top.Op.Call), top.Grant.Token())
}
