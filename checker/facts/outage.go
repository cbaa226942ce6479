package facts

import (
	"slices"
	"sort"
	"time"

	"lockchaos/internal/history"
)

// LongestOutage returns the longest time in which hosts kept asking for a lock, and nobody got it or worked with it.
// by is the fault that acted in this time and began closest to its start, or nil.
func (r *Run) LongestOutage() (from, to time.Duration, by *Fault) {
	return r.LongestOutageIn(0, Forever)
}

// LongestOutageIn is like LongestOutage for a period. It leaves out the time before the period, and the outages that
// begin after it.
func (r *Run) LongestOutageIn(first, last time.Duration) (from, to time.Duration, by *Fault) {
	for _, l := range r.Locks {
		tries := l.Acquires
		var holder *Grant
		i := sort.Search(len(l.Grants), func(i int) bool { return l.Grants[i].Got() > first })
		if i > 0 {
			holder = l.Grants[i-1]
			tries = tries[l.answered.firstAfter(holder.Returned()):]
		}
		for ; i <= len(l.Grants) && (holder == nil || holder.Got() <= last); i++ {
			end := r.End()
			if i < len(l.Grants) {
				end = AtEvent(l.Grants[i].Ret())
			}
			if end.T > first && (holder == nil || end.T-holder.Got() > to-from) {
				if a, b := r.longestAsking(tries, max(first, r.lastWork(holder, end.Pos)), end.T); a <= last && b-a > to-from {
					from, to = a, b
				}
			}
			for len(tries) > 0 && (tries[0].Ret == nil || Pos(tries[0].Ret) <= end.Pos) {
				tries = tries[1:]
			}
			if i < len(l.Grants) {
				holder = l.Grants[i]
			}
		}
	}
	return from, to, r.faultNear(from, to)
}

// lastWork returns the time of the last step of a holder before a position, or of its pause. It is 0 for nil.
func (r *Run) lastWork(g *Grant, p int64) time.Duration {
	if g == nil {
		return 0
	}
	last := g.Ret()
	for _, o := range slices.Concat(g.Reads, g.writes, g.Checks, g.Extends, g.Releases) {
		if Pos(o.Call) < p && o.Call.Seq > last.Seq {
			last = o.Call
		}
	}
	for _, f := range r.Faults {
		if f.Stops(g.Host) && f.Start != nil && f.Start.Seq > g.Ret().Seq && f.Start.Seq < last.Seq {
			last = f.Start
		}
	}
	return last.T
}

// longestAsking returns the longest part of a period in which hosts asked for the lock. A lease without any
// acquire ends such a part. tries are in the order of their calls.
func (r *Run) longestAsking(tries []*Op, start, end time.Duration) (from, to time.Duration) {
	var first, last time.Duration
	asking := false
	for _, o := range tries {
		if o.Call.T >= end {
			break
		}
		if o.Ret == nil || o.Ret.T <= start {
			continue
		}
		if !asking || o.Call.T-last > r.History.Header.TTL {
			asking, first = true, max(o.Call.T, start)
		}
		last = max(last, min(o.Ret.T, end))
		if last-first > to-from {
			from, to = first, last
		}
	}
	return from, to
}

func (r *Run) faultNear(from, to time.Duration) (near *Fault) {
	for _, f := range r.Faults {
		if f.Start == nil || f.Name == history.Deadline || f.Start.T > to || r.TimeOf(f.Until(r))+r.Tolerance.Delay < from {
			continue
		}
		if near == nil || (f.Start.T-from).Abs() < (near.Start.T-from).Abs() {
			near = f
		}
	}
	return near
}
