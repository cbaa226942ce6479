package checker

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// no-grant: A worker reported that it had the lock, but no server had granted it. Either your code continued after a
// failed acquire, or the client reported success by mistake.
func (d *detector) noGrants(l *facts.Lock) {
	for _, g := range l.Grants {
		if g.Held() || d.r.CutOff(g) {
			continue
		}
		f := clue{ID: NoGrant, Grants: ids(g), Events: seqs(g.Call(), g.Ret()), At: g.Got()}
		if len(g.Tenures) > 0 || d.r.FromRefusedAcquire(g) { // the client accepted too few votes, or mixed up two answers
			f.why = miscounted
		} else if reusedLease(d.r, g) != nil {
			f.why = leaseReused
		}
		d.add(f, func(j *judge) string { return j.tellNoGrant(g) })
	}
}

// reusedLease returns an earlier lock of the same client that a server lost before the end of its
// lease, or nil. Some clients keep the lease after a release and use it again, without a command to
// the server.
func reusedLease(r *facts.Run, g *facts.Grant) *facts.Tenure {
	for _, t := range r.TenuresOf(g.Ret().Owner) {
		if t.Lock == g.Lock && t.Host == g.Host && t.Owner != "" && t.End != nil && t.LeaseEnd() > g.Got() {
			if cause := lostBy(r, t); cause == CauseEarlyExpiry || cause == CauseStateLoss {
				return t
			}
		}
	}
	return nil
}

// false-lease: A client believed that its lease was longer than it really was on the servers. For example, the
// client ignored a failed renewal, or started its timer only when a late reply arrived.
// [`explore`](adapters.md) also reports a renewal that returns success when the new lease is already over. The finding
// is reported only once for each grant.
//
// With the discipline checks-lease, a check that succeeds after the end of the lease also counts. A host that was
// paused before it could act on the reply does not count. Neither does a library with `silent_loss`, if a fault kept
// its renewals away.
func (d *detector) falseLeases(l *facts.Lock) {
	late := d.r.Stalls.Worst(facts.Period{To: Forever}, min(d.r.History.Header.TTL, tolerance.LateWindow)).Total
	for _, g := range l.Grants {
		if g.Won != 0 && !g.Claimed {
			d.falseLease(g, late)
		}
	}
}

func (d *detector) falseLease(g *facts.Grant, late time.Duration) {
	var f clue
	for _, o := range g.Answers() {
		released := len(g.Releases) > 0 && o.Ret.Seq > g.Releases[0].Call.Seq
		if released || d.trespassed(o) { // such cases have their own findings, and all later answers are wrong because of them
			break
		}
		if len(g.Nested) > 0 && forgotten(d.r, g, facts.Pos(o.Ret)) {
			break // a server forgot the count of the entries, so an inner release may have freed the lock
		}
		if o.Call.Do == history.Check && o.Ret.Validity == 0 && d.r.History.Header.Discipline != history.ChecksLease {
			continue // a host that does not check its lease may ignore the remaining time
		}
		if o.Call.Do != history.Check && meetsJump(d.r, "", facts.Pos(o.Call), facts.Pos(o.Ret)) {
			break
		}
		said, end := assumedLease(d.r, g, o), d.r.LeaseAt(g, facts.Pos(o.Ret))
		if !overclaims(d.r, o, said, end, late) || d.r.UntoldLoss(g, o) {
			continue
		}
		if f.ID == "" {
			f = clue{ID: FalseLease, Grants: ids(g), Events: seqs(g.Ret(), o.Ret), At: o.Ret.T}
			f.tell = func(j *judge) string { return j.tellFalseLease(g, o, said, end-o.Ret.T) }
		}
		f.until = o.Ret.T + cmp.Or(o.Ret.Validity, d.r.History.Header.TTL)
	}
	if f.ID != "" {
		d.add(f, f.tell)
	}
}

// meetsJump reports whether the clock of a real server was set between two positions. The record then has the end of a
// lease by one clock, and its start by the other, or it lacks an expiry. If node is "", each server counts.
func meetsJump(r *facts.Run, node string, from, to int64) bool {
	h := r.History.Header
	return h.World != "sim" && !h.Stepped && slices.ContainsFunc(r.Faults, func(f *facts.Fault) bool {
		isJump := f.Does(history.ShiftsClock) && f.Start != nil && f.Start.Fault.By != 0
		isUnderWay := len(f.Steps) == 1 // the history is cut off
		isThere := node == "" || slices.Contains(f.Targets, node)
		return isJump && isThere && (isUnderWay || f.Acted(r, from, to))
	})
}

// overclaims reports whether no delay explains that o assumed the lease said, although it ended at end.
func overclaims(r *facts.Run, o *facts.Op, said, end, late time.Duration) bool {
	if end == facts.Forever { // the differences below would overflow
		return false
	}
	if o.Call.T+said-late-r.Tolerance.Lease > end || resumedAt(r, o)+said-r.Tolerance.Resumed > end {
		return true // even if the host counted from the call, or from the end of a pause
	}
	if o.Call.Do == history.Check && !r.History.Header.Stepped { // it starts no timer, so its claim dates from its call
		return false
	}
	rechecked := r.History.Header.Stepped && o.Ret.Validity > 0 // the next check repeats the claim without a delay
	return !rechecked && o.Ret.T+said-end-r.Stalls.During(o, "") > r.Tolerance.LateAnswer && !r.Stopped(o)
}

// assumedLease returns the remaining lease that a client assumed when it answered. For an extend
// without a validity, it returns only Tolerances.ShortLease: a client that renews its lease by
// itself may answer an extend without a command, when a part of the lease is already over. In
// `explore`, each success claims at least that the lease still runs.
func assumedLease(r *facts.Run, g *facts.Grant, o *facts.Op) time.Duration {
	if o.Ret.Validity == 0 && o.Call.Do == history.Extend && !g.Session() { // a session can end at any time
		said := min(r.TTL(g), r.Tolerance.ShortLease) - o.Took()
		if r.History.Header.Stepped {
			return max(said, 0)
		}
		return said
	}
	return o.Ret.Validity
}

// resumedAt returns when a host resumed during an operation, if a fault had stopped it before the
// call, or had held back a stepped acquire or extend. Otherwise it returns 0.
func resumedAt(r *facts.Run, o *facts.Op) time.Duration {
	for _, f := range r.Faults {
		if endsMeanwhile := f.Heal != nil && o.Call.Seq < f.Heal.Seq && f.Heal.Seq < o.Ret.Seq; !endsMeanwhile {
			continue
		}
		held := r.History.Header.Stepped && o.Call.Do != history.Check && f.Does(history.DelaysMessages) && f.Steps[0].Fault.Op == o.ID
		paused := f.Stops(o.Call.Host) && f.Proved != nil && f.Proved.Seq < o.Call.Seq
		if held || paused {
			return f.Heal.T
		}
	}
	return 0
}

// trespassed reports whether an operation changed the lock of another host.
func (d *detector) trespassed(o *facts.Op) bool {
	return slices.ContainsFunc(d.r.TrespassesIn(o), func(x facts.Trespass) bool { return facts.By(x.Event, o.Call.Host) })
}

// long-lease: A server stored the lock without an expiry, or with an expiry [much longer](#tolerances) than the
// TTL. If the holder dies, the other workers must wait that long. The finding is reported only once for each
// worker.
//
// There is no finding if another host took the lock in time.
func (d *detector) longLeases(l *facts.Lock) {
	var long []*facts.Tenure
	ends := false
	for _, t := range d.r.Tenures {
		if t.Lock != l.Name {
			continue
		}
		ends = ends || t.TakenOver()
		if t.Host != "" && tooLong(d.r, t) != nil && !l.SetByRelease(t) {
			long = append(long, t)
		}
	}
	proved := slices.ContainsFunc(long, func(t *facts.Tenure) bool { return keptWaiting(d.r, l, t) })
	told := map[string]bool{}
	for _, t := range long {
		if told[t.Host] || ends && !proved {
			continue
		}
		told[t.Host] = true
		last := tooLong(d.r, t)
		f := clue{ID: LongLease, Events: seqs(last), At: last.T}
		if g := t.Holder(facts.Pos(last)); g != nil {
			f.Grants = ids(g)
		}
		// A client that sets a shorter expiry afterwards shows that the expiry is its lease.
		if shortened := t.LeaseEnd() < t.Until(last); !proved && !shortened {
			f.why = leaseElsewhere
		}
		d.add(f, func(j *judge) string { return j.tellLongLease(t, last, f.why) })
	}
}

// keptWaiting reports whether a host was refused long after the lease of t must have ended.
func keptWaiting(r *facts.Run, l *facts.Lock, t *facts.Tenure) bool {
	renewed, end := t.Terms[len(t.Terms)-1], r.Last()
	if t.End != nil {
		end = facts.Pos(t.End)
	}
	since := renewed.T
	if x, left := r.Leftover(l, t); renewed.Change.Until == 0 { // a living holder may renew its lease in another key
		if !left {
			return false
		}
		since = max(since, x.From.T)
	}
	return r.LastOf(facts.ClockFaults, 0, end, "") == nil && slices.ContainsFunc(refusedIn(l, facts.Pos(renewed), end), func(o *facts.Op) bool {
		return o.Call.T-since > t.Overdue(r.Tolerance.LongLease) && !r.Withheld(o)
	})
}

// tooLong returns the event by which a server gave a lease that is longer than the TTL, or nil.
//
// A client may set the lock and its end with two commands. So if the next command made a lease
// shorter, the longer lease counts only in two cases: it had lasted too long by then, or the client
// had answered in between.
func tooLong(r *facts.Run, t *facts.Tenure) *history.Event {
	for i, e := range t.Terms {
		if e.Change.Session || r.FailsOver() && facts.ByNobody(e) { // a replica copies a time from the clock of its master
			continue
		}
		until := t.Until(e)
		if i+1 < len(t.Terms) && !answered(t, e, t.Terms[i+1]) {
			until = min(until, t.Terms[i+1].T)
		}
		if until-e.T > r.Tolerance.LongLease && (e.Change.Until == 0 || !meetsJump(r, "", facts.Earliest(e), facts.Pos(e))) {
			return e
		}
	}
	return nil
}

// answered reports whether the operation that set a lease was answered before the same host changed
// the lease again.
func answered(t *facts.Tenure, given, next *history.Event) bool {
	return facts.By(next, t.Host) && slices.ContainsFunc(t.Grants, func(g *facts.Grant) bool {
		return slices.ContainsFunc(g.Answers(), func(o *facts.Op) bool {
			return o.Call.Do != history.Check && o.Call.Seq < given.Seq && given.Seq < o.Ret.Seq && o.Ret.Seq < next.Seq
		})
	})
}

// shared-owner: Two workers store the same owner value in the lock, so the server cannot tell them apart. This
// alone does no harm, but one worker can then release the lock of the other.
func (d *detector) sharedOwners(l *facts.Lock) {
	first, told := map[string]*facts.Tenure{}, map[string]bool{}
	for _, t := range d.r.Tenures {
		if t.Lock != l.Name || len(t.Grants) == 0 || t.Grants[0].Host != t.Host || told[t.Owner] {
			continue
		}
		o := first[t.Owner]
		if o == nil {
			first[t.Owner] = t
			continue
		}
		a, b := o.Grants[0], t.Grants[0]
		differ := a.Ret().Owner != "" && b.Ret().Owner != "" && a.Ret().Owner != b.Ret().Owner // according to the clients
		if a.Host != b.Host && !differ {
			told[t.Owner] = true
			f := clue{ID: SharedOwner, Grants: ids(a, b), Events: seqs(a.Ret(), b.Ret()), At: b.Got()}
			if a.Ret().Owner == "" && b.Ret().Owner == "" {
				f.why = ownerElsewhere
			}
			d.add(f, func(j *judge) string { return j.tellSharedOwner(a, b, t.Owner, f.why) })
		}
	}
}
