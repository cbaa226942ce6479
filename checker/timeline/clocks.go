package timeline

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// Clock is an interval in which the clock of a node was wrong. Offset is the error at its
// start, positive if the clock was ahead. Rate is the speed of the clock; 0 means the right
// speed.
type Clock struct {
	Node string `json:"node"`
	Interval
	Offset time.Duration `json:"offset"`
	Rate   float64       `json:"rate,omitempty"`
}

// clocks returns the intervals of the run. Each starts when the change of the
// clock was observed, which is shortly after the change itself.
func clocks(r *facts.Run) []Clock {
	open := map[string]*Clock{}
	var all []*Clock
	for i := range r.History.Events {
		e := &r.History.Events[i]
		if e.Kind != history.Fault || e.Fault.By == 0 && e.Fault.Rate == 0 {
			continue
		}
		for _, n := range e.Fault.Targets {
			if x := open[n].next(n, e); x != nil {
				open[n], all = x, append(all, x)
			}
		}
	}
	var some []Clock
	for _, x := range all {
		x.To = cmp.Or(x.To, r.End().T)
		if x.Offset != 0 || x.Rate != 0 {
			some = append(some, *x)
		}
	}
	slices.SortStableFunc(some, func(a, b Clock) int { return facts.ByNumber(a.Node, b.Node) })
	return some
}

// next ends the interval c at e and returns the interval that follows. It returns nil if e does not
// change the clock. c is nil if the clock was right.
func (c *Clock) next(node string, e *history.Event) *Clock {
	x := &Clock{Node: node, Interval: Interval{From: e.T}}
	if c != nil {
		x.Offset, x.Rate = c.Offset, c.Rate
		x.Offset += time.Duration(float64(e.T-c.From) * (cmp.Or(c.Rate, 1) - 1))
	}
	switch {
	case e.Fault.Step == history.FaultProved:
		x.Offset += e.Fault.By
		x.Rate = cmp.Or(e.Fault.Rate, x.Rate)
	case e.Fault.Step == history.FaultHealed && e.Fault.Rate != 0:
		x.Rate = 0
	default:
		return nil
	}
	if c != nil {
		c.To = e.T
	}
	return x
}
