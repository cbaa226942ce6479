package checker

import (
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// maxPairs is the maximum number of overlapping pairs of one lock that are examined, as a
// multiple of MaxFindings. Further overlaps are only counted.
const maxPairs = 20

// double-grant: The servers granted the lock to two workers, and both leases were valid at the same time. If the
// record of the servers shows why, the finding names one of the causes below.
func (d *detector) doubleGrants(l *facts.Lock) {
	if d.r.ByClaims() {
		d.claimedTwice(l)
		return
	}
	if !d.r.Kept(l.Name) {
		return // no server has a record of this lock
	}
	pairs, more := facts.Overlapping(l.Promises, d.maxPairs)
	for _, p := range pairs {
		g1, g2 := d.r.Grants[p.A], d.r.Grants[p.B]
		if facts.IsLater(g1, g2) {
			g1, g2 = g2, g1
		}
		from, to, _ := facts.Overlap(g1.Promise, g2.Promise)
		cause, lost := cause(d.r, g1, g2, from.Pos)
		f := clue{
			ID: DoubleGrant, Cause: cause, why: lostThrough(cause), Grants: ids(g1, g2), overtaken: ids(g1),
			Events: seqs(g1.Ret(), g2.Ret()), At: from.T, Lasted: to.T - from.T,
		}
		if f.why == plain && (g1.Claimed || g2.Claimed) {
			f.why = unobserved
		}
		if f.why == plain && grantedUnsynced(d.r, g1) {
			f.why = unsynced
		}
		if lost != nil && slices.Contains(g2.Tenures, lost) {
			f.overtaken = ids(g2)
		}
		d.add(f, func(j *judge) string { return j.tellDoubleGrant(g1, g2, f, lost) })
	}
	d.countMore(more)
}

// countMore adds the overlaps beyond the limit to the last clue. Their causes are not examined.
func (d *detector) countMore(more int) {
	if n := len(d.found); n > 0 {
		d.found[n-1].more = more
	}
}

// stale-holder: A worker kept working after another worker had got the lock, usually because its lease had expired. No
// client can always prevent this, but a guard at the resource makes it harmless. If the client wrongly told the worker
// that it had the lock, the blame is the same as for that mistake (no-grant, false-lease or foreign-extend).
func (d *detector) staleHolders(l *facts.Lock) {
	if d.r.ByClaims() {
		d.believedTwice(l)
		return
	}
	pairs, more := facts.Overlapping(l.Beliefs, d.maxPairs)
	for _, p := range pairs {
		g1, g2 := d.r.Grants[p.A], d.r.Grants[p.B]
		if _, _, both := facts.Overlap(g1.Promise, g2.Promise); both || !g1.Held() && !g2.Held() {
			continue
		}
		if facts.IsLater(g1, g2) || !g2.Held() && g1.Held() {
			g1, g2 = g2, g1
		}
		from, to, _ := facts.Overlap(g1.Belief, g2.Belief)
		f := clue{
			ID: StaleHolder, Grants: ids(g1, g2),
			Events: seqs(g1.Ret(), g2.Ret(), to.Event), At: from.T, Lasted: to.T - from.T,
		}
		switch {
		case len(g1.Nested) > 0 && forgotten(d.r, g1, g2.Returned()):
			f.why = entriesLost
		case removedInCall(g1, g2.Returned()), shortLease(d.r, g1) > 0 && !outlasts(d.r, g1):
			f.why = leaseCut
		case !g1.Held() && reusedLease(d.r, g1) != nil:
			f.why = leaseReused
		case removedByClient(g1, g2.Returned()) != nil:
			f.why = removedUnasked
		}
		d.add(f, func(j *judge) string { return j.tellStaleHolder(g1, g2, from, to) })
	}
	d.countMore(more)
}

// lastPromise returns the last promise to g that began before a position, or an empty interval.
func lastPromise(g *facts.Grant, p int64) facts.Interval {
	for _, s := range slices.Backward(g.Promise) {
		if s.Start < p {
			return s
		}
	}
	return facts.Interval{}
}

// removedByClient returns the event by which the client of g removed its lock before a position,
// although its host had not released it. It returns nil if there is none.
func removedByClient(g *facts.Grant, p int64) *history.Event {
	e := lastPromise(g, p).Until
	if e == nil || e.Kind != history.Record {
		return nil
	}
	if len(g.Releases) > 0 && g.Releases[0].Call.Seq < e.Seq { // an observer that polls cannot tell it from the release
		return nil
	}
	return e
}

// removedInCall reports whether the client of g removed the lock in a call other than the release. At any
// other time, the program of the host may have released the lock by itself.
func removedInCall(g *facts.Grant, p int64) bool {
	e := removedByClient(g, p)
	return e != nil && slices.ContainsFunc(slices.Concat(g.Extends, g.Checks, g.Nested), func(o *facts.Op) bool {
		return facts.Pos(o.Call) < facts.Pos(e) && (o.Ret == nil || facts.Pos(e) < facts.Pos(o.Ret))
	})
}

// shortLease returns the length of the lease of g if its client requested much less than the TTL and
// did not tell the host. Otherwise it returns 0.
func shortLease(r *facts.Run, g *facts.Grant) time.Duration {
	n := len(g.Promise)
	if g.Won == 0 || n > 0 && g.Promise[n-1].Until != nil || g.Ret().Validity > 0 || len(g.Extends) > 0 || g.Acquire.Took() >= r.TTL(g) {
		return 0
	}
	if g.Session() || g.Call().TTL > 0 { // the service or the host chose the end, not the client
		return 0
	}
	lease := r.LeaseAt(g, g.Returned()) - r.TimeOf(g.Won)
	if lease <= 0 || lease > r.Tolerance.ShortLease {
		return 0
	}
	return lease
}

// outlasts reports whether the host of g relied on the lock for longer than the TTL. A lease of the
// full TTL would then not have helped.
func outlasts(r *facts.Run, g *facts.Grant) bool {
	return g.Belief[len(g.Belief)-1].EndT > r.TimeOf(g.Won)+r.History.Header.TTL
}

// margin returns the value of Verdict.Margin.
func margin(r *facts.Run) *time.Duration {
	first, _, gap := r.Closest()
	if first == nil {
		return nil
	}
	return &gap
}
