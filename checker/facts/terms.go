package facts

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/internal/history"
)

// term is a change of a lease on one server.
type term struct {
	Edge
	node       string
	Until      time.Duration
	countsFrom int64 // LeaseAt counts a new lease from its earliest possible position, and a removal from its latest
	copied     bool  // see Grant.isCopy
}

// Terms returns all changes of the lease of g on its servers, in order. A removal by its own
// host ends the promise, unless the command was meant for an earlier lock.
func (g *Grant) Terms() []term {
	all := make([]term, 0, 2*len(g.Tenures))
	for _, t := range g.Tenures {
		for i, e := range t.Terms {
			from := Edge{Pos(e), e.T, nil}
			if i == 0 {
				from.Pos = t.from()
			}
			copied := i == 0 && g.isCopy(t) || e.Change.How == history.ChangeFound
			all = append(all, term{from, t.Node, t.Until(e), min(from.Pos, Earliest(e)), copied})
		}
		if e := t.End; e != nil && Gone(e) && By(e, g.Host) && !Stray(e, t) {
			all = append(all, term{Edge{Earliest(e), e.T, e}, t.Node, 0, Pos(e), false})
		}
	}
	slices.SortStableFunc(all, func(a, b term) int { return cmp.Compare(a.Pos, b.Pos) })
	return all
}

// isCopy reports whether a tenure only repeats a lease that g had before: a replica catches up, or a server comes back
// with its data.
func (g *Grant) isCopy(t *Tenure) bool {
	hadIt := func(earlier *Tenure) bool {
		return earlier.Node != t.Node && Pos(earlier.Set) < Pos(t.Set) && !ByNobody(earlier.Set)
	}
	return t.Set.Change.How == history.ChangeFound || ByNobody(t.Set) && slices.ContainsFunc(g.Tenures, hadIt)
}

// mayHaveRemoved reports whether the client of g may have removed its lock on purpose: in a release,
// or in a call after which it no longer claimed the lock.
func (g *Grant) mayHaveRemoved(e *history.Event) bool {
	p := Pos(e)
	if len(g.Releases) > 0 && g.Releases[0].Call.T <= e.T {
		return true
	}
	return slices.ContainsFunc(slices.Concat([]*Op{g.Acquire}, g.Extends, g.Checks, g.Nested), func(o *Op) bool {
		return Pos(o.Call) < p && (o.Ret == nil || p < Pos(o.Ret)) && (o.Call.Do == history.Leave || o.Result() != history.OK || g.retook(p, o))
	})
}

// retook reports whether the client of g took the lock again between a position and the return
// of an operation.
func (g *Grant) retook(after int64, o *Op) bool {
	return slices.ContainsFunc(g.Tenures, func(t *Tenure) bool { return Pos(t.Set) > after && Pos(t.Set) < Pos(o.Ret) })
}

// Gone reports whether a change removed the lock or gave it to another owner.
func Gone(e *history.Event) bool {
	return e.Change.How == history.ChangeDelete || e.Change.How == history.ChangeSet
}

// Stray reports whether the command that removed a lock was meant for an earlier lock of the
// same host. This is so if the command was sent before the lock was taken, or before the last
// acquire that shares the lock was called. It is also so if the host had no call under way,
// but had released an earlier lock with the same owner value.
func Stray(e *history.Event, t *Tenure) bool {
	if t.isOfFailedTry() {
		return false
	}
	if g := t.Holder(Pos(e)); g != nil && e.Change.How == history.ChangeDelete && !g.mayHaveRemoved(e) {
		before := func(o *Grant) bool {
			return o != g && o.Host == g.Host && len(o.Releases) > 0 && o.Releases[0].Call.T <= e.T
		}
		if t.reused || slices.ContainsFunc(t.Grants, before) {
			return true
		}
	}
	taken := t.Set.Change.Sent
	for _, g := range t.Grants {
		taken = max(taken, g.Acquire.Call.Seq-1)
	}
	return e.Change.Sent > 0 && e.Change.Sent <= taken
}

// isOfFailedTry reports whether the acquire that took t has gone on with another value. The clean-up of t is then no mistake.
func (t *Tenure) isOfFailedTry() bool {
	return slices.ContainsFunc(t.Grants, func(g *Grant) bool {
		return slices.ContainsFunc(g.Tenures, func(o *Tenure) bool {
			return o.Owner != t.Owner && t.Set.Seq < o.Set.Seq && o.Set.Seq < g.Ret().Seq
		})
	})
}

// promisedByServers returns the intervals in which the servers had promised the lock to g: from the
// return of its acquire, for as long as a quorum had given it a lease. A promise counts even if a
// server lost the lock before the end of the lease.
func (r *Run) promisedByServers(g *Grant, cut Edge) []Interval {
	ends := map[string]time.Duration{}
	var intervals []Interval
	update := func(from Edge) {
		stop := earlier(r.instant(quorumEnd(ends, r.Quorum())), cut)
		n := len(intervals)
		switch {
		case n > 0 && from.Pos <= intervals[n-1].End: // the interval continues, or a new lease is shorter
			last := &intervals[n-1]
			if stop.Pos < from.Pos {
				stop = from
			}
			last.End, last.EndT, last.Until = stop.Pos, stop.T, stop.Event
		case from.Pos < stop.Pos:
			intervals = append(intervals, Interval{Call: g.Called(), Start: from.Pos, StartT: from.T, End: stop.Pos, EndT: stop.T, Until: stop.Event, Grant: g.Index})
		}
	}
	begun := false
	for _, t := range g.Terms() {
		if t.Pos > g.Returned() && !begun {
			begun = true
			update(AtEvent(g.Ret()))
		}
		ends[t.node] = t.Until
		if begun {
			update(t.Edge)
		}
	}
	if !begun {
		update(AtEvent(g.Ret()))
	}
	return slices.DeleteFunc(intervals, func(s Interval) bool { return s.Start >= s.End })
}

// LeaseAt returns when the lease of g ends, as far as the servers had set it at position p.
func (r *Run) LeaseAt(g *Grant, p int64) time.Duration {
	ends := map[string]time.Duration{}
	for _, t := range g.Terms() {
		if t.countsFrom <= p {
			ends[t.node] = t.Until
		}
	}
	return quorumEnd(ends, r.Quorum())
}

// RenewedAt returns the first position between from and to at which a server renewed the lease of g. It
// returns 0 if fewer servers than a quorum did.
func (r *Run) RenewedAt(g *Grant, from, to int64) (first int64) {
	if g.Claimed {
		return from
	}
	var nodes []string
	for _, t := range g.Terms() {
		renews := t.Until > 0 && !t.copied
		if renews && from < t.Pos && t.Pos < to && !slices.Contains(nodes, t.node) {
			first, nodes = cmp.Or(first, t.Pos), append(nodes, t.node)
		}
	}
	if len(nodes) < r.Quorum() {
		return 0
	}
	return first
}

// quorumEnd returns the time until which at least a quorum of the leases last.
func quorumEnd(ends map[string]time.Duration, quorum int) time.Duration {
	if len(ends) < quorum {
		return 0
	}
	all := make([]time.Duration, 0, 8)
	for _, end := range ends {
		all = append(all, end)
	}
	slices.Sort(all)
	return all[len(all)-quorum]
}
