package facts

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"lockchaos/internal/history"
)

// Interval is one element of Grant.Promise, Grant.Belief or Resource.Slots. It is half-open: [Start, End).
type Interval struct {
	Call         int64 // position of the call that started it
	Start, End   int64
	StartT, EndT time.Duration
	Grant        int            // index of the grant in Run.Grants
	Until        *history.Event // the event that ended it; nil if the lease ran out
	Shared       bool           // the grant is a reader
}

func includes(all []Interval, p int64) bool {
	return slices.ContainsFunc(all, func(s Interval) bool { return s.Start <= p && p < s.End })
}

func (s *Interval) covers(from, to int64) bool { return s.Start < from && to < s.End }

// Edge is a boundary of an interval.
type Edge struct {
	Pos   int64
	T     time.Duration
	Event *history.Event
}

// Pos returns the position of an event.
func Pos(e *history.Event) int64 { return 2 * e.Seq }

// EventAt is the inverse of Pos.
func (r *Run) EventAt(p int64) *history.Event { return &r.History.Events[p/2-1] }

// AtEvent returns the boundary at an event.
func AtEvent(e *history.Event) Edge { return Edge{Pos(e), e.T, e} }

func earlier(a, b Edge) Edge {
	if b.Pos < a.Pos {
		return b
	}
	return a
}

// Last is the position just after the last event.
func (r *Run) Last() int64 { return 2*int64(len(r.History.Events)) + 1 }

// End returns the boundary after the last event.
func (r *Run) End() Edge {
	if n := len(r.History.Events); n > 0 {
		return Edge{Pos: r.Last(), T: r.History.Events[n-1].T}
	}
	return Edge{Pos: r.Last()}
}

// instant returns the position of a time without an event: just before the first event at or
// after t.
func (r *Run) instant(t time.Duration) Edge {
	i := sort.Search(len(r.History.Events), func(i int) bool { return r.History.Events[i].T >= t })
	if i == len(r.History.Events) {
		return r.End()
	}
	return Edge{Pos: r.History.Events[i].Seq*2 - 1, T: t}
}

// ReturnPos returns the position at which an operation returned, or the end of the history.
func (r *Run) ReturnPos(o *Op) int64 {
	if o.Ret == nil {
		return r.Last()
	}
	return Pos(o.Ret)
}

// TimeOf returns the time of a position.
func (r *Run) TimeOf(p int64) time.Duration {
	if i := p / 2; i >= 1 && i <= int64(len(r.History.Events)) {
		return r.History.Events[i-1].T
	}
	return r.End().T
}

// Forever is the length of a lease without an end, or of a lease whose end the host ignores.
const Forever = time.Duration(math.MaxInt64)

func later(t, d time.Duration) time.Duration {
	if d > Forever-max(t, 0) {
		return Forever
	}
	return t + d
}

// confirmation is an operation that started or renewed a lease. lasts is the length of the lease,
// counted from the call of the operation.
type confirmation struct {
	op    *Op
	lasts time.Duration
}

// lease merges confirmations, the acquire first, into the intervals in which the lease ran,
// and ends them at cut. A confirmation after the lease had run out starts a new interval:
// nothing was promised in the gap.
func (r *Run) lease(g *Grant, confirmed []confirmation, cut Edge) []Interval {
	slices.SortStableFunc(confirmed, func(a, b confirmation) int { return cmp.Compare(a.op.Ret.Seq, b.op.Ret.Seq) })
	var intervals []Interval
	for _, c := range confirmed {
		stop := earlier(r.instant(later(c.op.Call.T, c.lasts)), cut)
		start := Pos(c.op.Ret)
		if n := len(intervals); n > 0 && start <= intervals[n-1].End {
			if stop.Pos > intervals[n-1].End {
				intervals[n-1].End, intervals[n-1].EndT, intervals[n-1].Until = stop.Pos, stop.T, stop.Event
			}
			continue
		}
		if start < stop.Pos {
			intervals = append(intervals, Interval{
				Call: Pos(c.op.Call), Start: start, StartT: c.op.Ret.T,
				End: stop.Pos, EndT: stop.T, Until: stop.Event, Grant: g.Index, Shared: g.Reader(),
			})
		}
	}
	return intervals
}

func sortIntervals(s []Interval) {
	slices.SortFunc(s, func(a, b Interval) int {
		return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.End, b.End), cmp.Compare(a.Grant, b.Grant))
	})
}

// Overlap returns the first overlap of a and b, if there is one.
func Overlap(a, b []Interval) (from, to Edge, ok bool) {
	for i, j := 0, 0; i < len(a) && j < len(b); {
		x, y := &a[i], &b[j]
		if x.Start < y.End && y.Start < x.End {
			from = Edge{Pos: x.Start, T: x.StartT}
			if y.Start > x.Start {
				from = Edge{Pos: y.Start, T: y.StartT}
			}
			to = earlier(Edge{x.End, x.EndT, x.Until}, Edge{y.End, y.EndT, y.Until})
			return from, to, true
		}
		if x.End < y.End {
			i++
		} else {
			j++
		}
	}
	return Edge{}, Edge{}, false
}
