package facts

import (
	"slices"
	"time"

	"lockchaos/internal/history"
)

// UntoldLoss reports whether an answer of g is wrong only because its library never tells of a loss: a
// fault has taken the lock, or has kept the renewals away. A library that stops its renewals after a
// brief fault has no such excuse.
func (r *Run) UntoldLoss(g *Grant, o *Op) bool {
	if !r.Can.SilentLoss || o == g.Acquire {
		return false
	}
	return slices.ContainsFunc(r.Faults, func(f *Fault) bool {
		switch {
		case !f.Felt(r, g.Called(), Pos(o.Ret)):
			return f.Does(ClockFaults...) && f.Acted(r, 0, Pos(o.Ret)) // the clock may stay wrong
		case f.Does(history.AddsLatency):
			return false
		case f.Does(StateLoss...), f.Does(ClockFaults...):
			return true
		}
		return f.Hits(func(t string) bool { return t == g.Host || !r.IsHost(t) }) && r.leftNoTime(f, g, o)
	})
}

// leftNoTime reports whether a fault ended too late for a renewal of g. If the record does not show the
// end of the lease, its length decides.
func (r *Run) leftNoTime(f *Fault, g *Grant, o *Op) bool {
	over := f.last.T
	if f.Silent {
		over = r.TimeOf(f.FeltUntil(r))
	}
	if f.FeltUntil(r) > Pos(o.Ret) {
		over = o.Ret.T
	}
	var spare time.Duration
	if g.Claimed {
		spare = r.TTL(g) - (over - f.Start.T)
	} else {
		spare = r.LeaseAt(g, Pos(o.Ret)) - over
	}
	if f.Does(history.RefusesWrites) {
		return spare < r.Tolerance.Retry
	}
	return spare < r.Tolerance.Renewal
}
