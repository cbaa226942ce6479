package tally

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/hammer/internal/plan"
	"lockchaos/history"
)

// fault is one fault of the plan, with the faults of the scenario that it consists of.
type fault struct {
	kind  *plan.Kind
	parts []*facts.Fault
}

// faultsOf returns the faults of the plan, in its order.
func faultsOf(r *facts.Run) (all []*fault) {
	parts := slices.Clone(r.Faults)
	slices.SortFunc(parts, func(a, b *facts.Fault) int { return cmp.Or(len(a.ID)-len(b.ID), cmp.Compare(a.ID, b.ID)) })
	var steps []*history.FaultStep
	for _, p := range parts {
		steps = append(steps, p.Steps[0].Fault)
	}
	for len(parts) > 0 {
		kind, n := plan.KindOf(steps)
		if kind != nil {
			all = append(all, &fault{kind, parts[:n]})
		}
		parts, steps = parts[n:], steps[n:]
	}
	return all
}

// start returns the first step of the fault, or nil if it never began.
func (f *fault) start() *history.Event { return f.parts[0].Start }

// strike returns the part that hits the holder or its server.
func (f *fault) strike() *facts.Fault {
	if f.kind.Moves || f.kind == plan.MinorityRestart {
		return f.parts[len(f.parts)-1]
	}
	return f.parts[0]
}

// until returns the last position at which the fault may have acted.
func (f *fault) until(r *facts.Run) (last int64) {
	for _, p := range f.parts {
		if p.Start != nil {
			last = max(last, p.Until(r))
		}
	}
	return last
}

// acted reports whether the fault was active at some time in [from, to].
func (f *fault) acted(r *facts.Run, from, to int64) bool {
	return f.start() != nil && facts.Pos(f.start()) <= to && f.until(r) >= from
}

// actedBetween is like acted for two times.
func (c *counter) actedBetween(f *fault, from, to time.Duration) bool {
	return f.start() != nil && f.start().T <= to && c.r.TimeOf(f.until(c.r)) >= from
}

// flaw returns the step that shows that the fault had no proven effect or did not end, or nil.
func (f *fault) flaw() *history.Event {
	for i, p := range f.parts {
		if len(p.Bad) > 0 {
			return p.Bad[0]
		}
		mayBeIdle := i > 0 && f.kind == plan.LateWrite // the holder may have no connection to reset
		if p.Proved == nil && !mayBeIdle {
			return p.Steps[len(p.Steps)-1]
		}
	}
	return nil
}

// failedAtEnd reports whether the flaw of a fault came after its effect was proved.
func (f *fault) failedAtEnd(flaw *history.Event) bool {
	return slices.ContainsFunc(f.parts, func(p *facts.Fault) bool {
		return p.Proved != nil && p.Heal != nil && flaw.Fault.ID == p.ID && flaw.Seq > p.Heal.Seq
	})
}

// struck reports whether a fault of a holder began during a grant of that holder.
func (f *fault) struck(g *facts.Grant) bool {
	if !f.kind.OfHolder || f.start() == nil || f.start().Seq < g.Ret().Seq {
		return false
	}
	isReleased := len(g.Releases) > 0 && g.Releases[0].Call.Seq < f.start().Seq
	return !isReleased && f.parts[0].Hits(func(host string) bool { return host == g.Host })
}

// isHindered reports whether this machine took a third of the lease from the rivals of a struck holder: a server
// needed that long to restart, or a process waited that long. It does not look at the result.
func (c *counter) isHindered(f *fault) bool {
	if f.kind.OfHolder || f.flaw() != nil {
		return false
	}
	ttl := c.History.Header.TTL
	strike, most := f.strike(), ttl/3
	if f.kind == plan.MinorityRestart { // the cut has taken half of the hold
		most /= 2
	}
	isSlowRestart := strike.Does(history.EndsNode) && strike.Proved.T-strike.Start.T > most
	return isSlowRestart || c.stalled(strike.Start.T, strike.Start.T+most) > most
}

// activeFault returns the latest fault that was active at some time in [from, to], or nil.
func (c *counter) activeFault(from, to int64) *fault {
	for _, f := range slices.Backward(c.faults) {
		if f.acted(c.r, from, to) {
			return f
		}
	}
	return nil
}

// deadServer returns a server whose record ends without any fault, or "".
func (c *counter) deadServer() string {
	blind := map[string]*history.Event{}
	for i := range c.History.Events {
		e := &c.History.Events[i]
		switch {
		case e.Change == nil:
		case e.Change.How == history.ChangeBlind:
			blind[e.Node] = cmp.Or(blind[e.Node], e)
		default:
			delete(blind, e.Node)
		}
	}
	var dead []string
	for node, e := range blind {
		isLong := c.workEnd()-e.T > c.History.Header.TTL // the end of a run also ends its record
		if isLong && !c.isEndedAt(node, facts.Pos(e)) {
			dead = append(dead, node)
		}
	}
	slices.Sort(dead)
	return cmp.Or(dead...)
}

// isEndedAt reports whether a fault had ended a server at a position.
func (c *counter) isEndedAt(node string, p int64) bool {
	return slices.ContainsFunc(c.r.Faults, func(f *facts.Fault) bool {
		return f.Does(history.EndsNode) && slices.Contains(f.Targets, node) && f.Acted(c.r, p, p)
	})
}
