package facts

import (
	"slices"

	"lockchaos/internal/history"
)

// Working returns the intervals in which the hosts worked as holders of a lock, sorted by start. Each lasts from
// a grant until its last operation reached the resource, even if the guard refused it. Unlike a belief, it does not
// end with the lease: a host that checks its lease and then pauses still writes. A late read does not count,
// because a host that knows of its loss discards it. Both bounds are inner bounds.
func (r *Run) Working(l *Lock) []Interval {
	ends := map[*Grant]int64{}
	for _, e := range r.Effects(l) {
		isBelieved := func(s Interval) bool { return e.After <= s.End }
		if e.Do == history.Write || e.Grant != nil && slices.ContainsFunc(e.Grant.Belief, isBelieved) {
			ends[e.Grant] = max(ends[e.Grant], e.After)
		}
	}
	var all []Interval
	for _, g := range l.Grants {
		if end := ends[g]; end > g.Returned() {
			all = append(all, Interval{
				Call: g.Called(), Start: g.Returned(), End: end, StartT: g.Got(), EndT: r.TimeOf(end), Grant: g.Index, Shared: g.Reader(),
			})
		}
	}
	return all
}

// Holds returns for each grant of the run how long it had a lock: until its valid lease or its work ended, whichever
// was later.
func (r *Run) Holds(l *Lock) []Interval {
	all := make([]Interval, len(r.Grants))
	for i, g := range r.Grants {
		all[i] = Interval{Grant: i, Start: g.Returned(), End: g.Returned(), StartT: g.Got(), EndT: g.Got(), Shared: g.Reader()}
	}
	for _, s := range slices.Concat(r.Working(l), l.Promises) {
		if hold := &all[s.Grant]; s.End > hold.End {
			hold.End, hold.EndT = s.End, s.EndT
		}
	}
	return all
}
