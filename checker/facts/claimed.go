package facts

import (
	"cmp"
	"time"

	"lockchaos/internal/history"
)

// collectAbilities reads what the hosts have announced. All hosts run the same lock.
func (r *Run) collectAbilities() {
	for i := range r.History.Events {
		if e := &r.History.Events[i]; e.Kind == history.Announce && e.Can != nil {
			r.Can = *e.Can
		}
	}
}

// Permits returns how many hosts may hold the lock at once, not counting readers.
func (r *Run) Permits() int { return max(r.Can.Permits, 1) }

// Shared reports whether a correct lock may have several holders.
func (r *Run) Shared() bool { return r.Permits() > 1 || r.Can.Read }

// ByClaims reports whether the key of the lock cannot tell who holds it. The promises then come from
// the grants and leases that the hosts report.
func (r *Run) ByClaims() bool { return r.Shared() || r.Can.SeveralKeys || r.History.Header.Unseen }

// Admits returns the rule for the holders of the lock.
func (r *Run) Admits(intervals []Interval) Holders { return Holders{r.Permits(), intervals} }

// TTL returns the lease that the acquire of g asked for.
func (r *Run) TTL(g *Grant) time.Duration { return cmp.Or(g.Call().TTL, r.History.Header.TTL) }

// ClaimedFor returns the least lease that a correct lock has after an acquire or extend of g, counted
// from the call.
func (r *Run) ClaimedFor(g *Grant, o *Op) time.Duration {
	lease, reported := r.TTL(g), o.Took()+o.Ret.Validity
	switch {
	case o.Ret.Validity == 0 && o != g.Acquire:
		lease = min(lease, r.Tolerance.ShortLease)
	case o.Ret.Validity == 0:
	case o.Call.Wait > 0 && !r.Stopped(o): // the lease began at the end of the wait
		lease = max(min(lease, reported), reported-r.Tolerance.LateAnswer)
	case reported < lease-r.Tolerance.Lease: // the client took a shorter lease, and its answer may be old
		lease = o.Ret.Validity
	default:
		lease = min(lease, reported)
	}
	return lease - 2*Rounding
}

// promisedByClaims returns the intervals in which the client of g claimed the lock. In a stepped
// history no answer is old, so an answer beyond the lease still claims its own instant.
func (r *Run) promisedByClaims(g *Grant, cut Edge) []Interval {
	all := r.lease(g, r.confirmations(g, func(o *Op) time.Duration { return r.ClaimedFor(g, o) }), cut)
	if !r.History.Header.Stepped {
		return all
	}
	for _, o := range g.Answers() {
		p := Pos(o.Ret)
		claims := o == g.Acquire && o.Call.Wait == 0 || o.Call.Do == history.Check && r.History.Header.Discipline == history.ChecksLease
		excused := r.Stopped(o) || r.UntoldLoss(g, o)
		if claims && p < cut.Pos && !includes(all, p) && !excused {
			all = append(all, Interval{Call: Pos(o.Call), Start: p, End: p + 1, StartT: o.Ret.T, EndT: o.Ret.T, Grant: g.Index, Shared: g.Reader()})
		}
	}
	sortIntervals(all)
	return all
}
