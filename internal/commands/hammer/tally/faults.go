package tally

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/history"
)

// fault is one try of the plan, with the faults of the scenario that it consists of.
type fault struct {
	kind  *plan.Kind
	try   int
	parts []*facts.Fault
	broke bool // incidents sets it
}

// faultsOf returns the tries of the plan, in its order.
func faultsOf(r *facts.Run) (all []*fault) {
	parts := slices.Clone(r.Faults)
	slices.SortFunc(parts, func(a, b *facts.Fault) int { return byNumber(a.ID, b.ID) })
	for _, p := range parts {
		step := p.Steps[0].Fault
		switch k := plan.Find(step.Row); {
		case k == nil:
		case all != nil && all[len(all)-1].try == step.Try:
			all[len(all)-1].parts = append(all[len(all)-1].parts, p)
		default:
			all = append(all, &fault{kind: k, try: step.Try, parts: []*facts.Fault{p}})
		}
	}
	if all == nil {
		return releasedFaults(parts)
	}
	return all
}

// hold says how long the holder worked whose server the fault has hit.
func (f *fault) hold() Hold {
	switch {
	case f.kind.OfHolder:
		return ""
	case f.parts[0].Steps[0].Fault.Watch:
		return Usual
	}
	return Stretched
}

func (f *fault) seeksTwoHolders() bool {
	return Try{Kind: f.kind.Name, Hold: f.hold()}.SeeksTwoHolders()
}

// moveBareMajorities keeps a row true whose holder should have had all servers. A try that broke with fewer counts in
// the row of a bare majority. One that held with fewer would also have held with all.
func (c *analyser) moveBareMajorities() {
	if c.r.Quorum() == 1 {
		return
	}
	for _, x := range c.conflicts() {
		if x.fault != nil && x.kind.WithBareMajority() != nil && c.hasBareMajority(x.first) {
			x.fault.kind = x.kind.WithBareMajority()
		}
	}
}

// wasTried reports whether the run came as far as the fault. A lock that acquires without a script has none to delay.
func (f *fault) wasTried() bool {
	hasNoScript := f.kind == plan.LateCommand && f.hold() == Stretched && !f.tookEffect() && f.flaw().Fault.Step == history.FaultIdle
	return f.parts[0].Steps[0].Fault.Step != history.FaultMissed && !hasNoScript
}

// holder returns the grant that the fault has met, or nil.
func (f *fault) holder(grants []*facts.Grant) *facts.Grant {
	start := f.strike().Start.Seq
	for i, g := range slices.Backward(grants) {
		if g.Ret().Seq > start || f.kind.OfHolder && !f.struck(g) {
			continue
		}
		isOver := len(g.Releases) > 0 && g.Releases[0].Call.Seq < start
		if f.kind == plan.LateCommand || f.kind.Leads && isOver { // it aims at the next hold
			return cmp.Or(grants[i+1 : min(i+2, len(grants))]...)
		}
		return g
	}
	return nil
}

// start returns the first step of the fault, or nil if it never began.
func (f *fault) start() *history.Event { return f.parts[0].Start }

// strike returns the part that hits the holder or its server.
func (f *fault) strike() *facts.Fault {
	if f.kind.Prepares() && len(f.parts) > 1 {
		return f.parts[1]
	}
	return f.parts[0]
}

// leadingParts returns the parts up to the strike.
func (f *fault) leadingParts() []*facts.Fault { return f.parts[:slices.Index(f.parts, f.strike())+1] }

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
func (c *analyser) actedBetween(f *fault, from, to time.Duration) bool {
	return f.start() != nil && f.start().T <= to && c.r.TimeOf(f.until(c.r)) >= from
}

// flaw returns the step that shows that the fault had no proven effect, or nil. The parts after its strike need
// none: a holder may have no connection to reset, and a stuck lock has no holder for a later part.
func (f *fault) flaw() *history.Event {
	for _, p := range f.leadingParts() {
		if i := slices.IndexFunc(p.Bad, func(e *history.Event) bool { return !isAtEnd(p, e) }); i >= 0 {
			return p.Bad[i]
		}
		if p.Proved == nil {
			isIdle := func(e *history.Event) bool { return e.Fault.Step == history.FaultIdle }
			return p.Steps[max(0, slices.IndexFunc(p.Steps, isIdle))]
		}
	}
	return nil
}

func (f *fault) tookEffect() bool { return f.flaw() == nil }

// failedEnd returns the step that shows that a fault did not end, or nil.
func (f *fault) failedEnd() *history.Event {
	for _, p := range f.parts {
		if i := slices.IndexFunc(p.Bad, func(e *history.Event) bool { return isAtEnd(p, e) }); i >= 0 {
			return p.Bad[i]
		}
	}
	return nil
}

func isAtEnd(p *facts.Fault, step *history.Event) bool { return p.Heal != nil && step.Seq > p.Heal.Seq }

// struck reports whether a fault of a holder began during a grant of that holder.
func (f *fault) struck(g *facts.Grant) bool {
	if !f.kind.OfHolder || f.start() == nil || f.start().Seq < g.Ret().Seq {
		return false
	}
	isReleased := len(g.Releases) > 0 && g.Releases[0].Call.Seq < f.start().Seq
	isDead := g.Exit != nil && g.Exit.Seq < f.start().Seq
	return !isReleased && !isDead && f.parts[0].Hits(func(host string) bool { return host == g.Host })
}

// isHindered reports whether this machine took a third of the lease from the rivals of a struck holder: a server
// needed that long to restart, or a process waited that long. It does not look at the result.
func (c *analyser) isHindered(f *fault) bool {
	if f.kind.OfHolder || f.kind.Leads || !f.tookEffect() {
		return false
	}
	strike, most := f.strike(), c.ttl()/3
	if f.kind == plan.MinorityRestart || f.kind == plan.MinorityClock { // the cut has taken half of the hold
		most /= 2
	}
	isSlowRestart := strike.Does(history.EndsNode) && strike.Proved.T-strike.Start.T > most
	return isSlowRestart || c.r.LongestStall(strike.Start.T, strike.Start.T+most) > most
}

// activeFault returns the latest fault that was active at some time in [from, to], or nil.
func (c *analyser) activeFault(from, to int64) *fault {
	for _, f := range slices.Backward(c.faults) {
		if f.acted(c.r, from, to) {
			return f
		}
	}
	return nil
}

// deadServer returns a server whose record ends without any fault, or "".
func (c *analyser) deadServer() string {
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
		isLong := c.workEnd()-e.T > c.ttl() // the end of a run also ends its record
		if isLong && !c.isEndedAt(node, facts.Pos(e)) {
			dead = append(dead, node)
		}
	}
	slices.Sort(dead)
	return cmp.Or(dead...)
}

// isEndedAt reports whether a fault had ended a server at a position.
func (c *analyser) isEndedAt(node string, p int64) bool {
	return slices.ContainsFunc(c.r.Faults, func(f *facts.Fault) bool {
		return f.Does(history.EndsNode) && slices.Contains(f.Targets, node) && f.Acted(c.r, p, p)
	})
}
