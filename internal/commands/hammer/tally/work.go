package tally

import (
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file says what a try did to the work.

// workIn returns the outcome for the work with its numbers, and the time in which jobs were late.
func (c *analyser) workIn(f *fault, end time.Duration) (Tries, period) {
	isLast := end == c.end()
	untested := func(why Reason) Tries { return Tries{Try: Try{Work: Untested, Reason: why}} }
	switch {
	case !f.tookEffect():
		t := untested(NoEffect)
		t.Detail = f.flaw().Fault.Proof
		return t, period{}
	case isLast && c.CutShort && !c.hasWorked(c.band(f).To+c.ttl(), end):
		return untested(Interrupted), period{}
	case f.failedEnd() != nil:
		return untested(NoRepair), period{}
	}
	struck := f.strike().Start.T
	o := c.meter.Since(period{From: f.start().T, To: end})
	t := Tries{Longest: o.Lost}
	switch {
	case c.hasStuckFence(struck, end):
		t.Work, t.StuckFence = Stuck, true
	case isLast && (c.ending.isStuck || c.ending.kept != nil):
		t.Work = Stuck
	case c.costsOnlyALease(f, end):
		t.Work = Held
	case c.isDown(f, o):
		t.Work, t.ShutOut = Down, c.hasShutOut(f)
		t.Saw, t.Hung = c.meter.Saw(c.repairOf(f.strike())), c.hasHungCall(f)
	case !c.hasWorked(struck, end):
		return untested(NoRival), o.Period
	case t.Longest >= tolerance.LeastOutage(c.ttl()):
		t.Work, t.Unanswered = Back, c.unanswered(period{From: struck, To: end})
	default:
		t.Work = Held
	}
	return t, o.Period
}

// costsOnlyALease reports whether a holder that did not release has stopped the work for at most its lease and a second.
// No lock with a lease does better.
func (c *analyser) costsOnlyALease(f *fault, end time.Duration) bool {
	most, struck := c.ttl()+outage.Grace, f.strike().Start.T
	hasResumed := len(c.meter.HoldsIn(period{From: struck, To: struck + most})) > 0
	return (f.kind == plan.HolderCrash || f.kind == plan.LateCommand) && hasResumed && c.meter.Within(period{From: struck, To: end}).Lost <= most
}

// isDown reports whether a worker was still late when we repaired a fault, or never came back from a failover.
func (c *analyser) isDown(f *fault, o outage.Outage) bool {
	if f.kind.Moves {
		return c.hasStrandedWorker()
	}
	if f.kind.OfHolder && f.broke { // a rival had the lock before the repair
		return false
	}
	return f.kind.Repaired && slices.ContainsFunc(f.leadingParts(), func(p *facts.Fault) bool {
		repair := c.repairOf(p)
		return o.IsDownAt(repair) && (p == f.strike() || repair <= f.strike().Start.T) // a later job has met the strike
	})
}

func (c *analyser) repairOf(p *facts.Fault) time.Duration {
	if p.Heal != nil {
		return p.Heal.T
	}
	return c.r.TimeOf(p.Until(c.r))
}

func (c *analyser) hasShutOut(f *fault) bool {
	served := map[string]bool{}
	for _, h := range c.meter.HoldsIn(period{From: f.strike().Start.T, To: c.repairOf(f.strike())}) {
		served[h.Grant.Host] = true
	}
	return len(served) < c.meter.Workers
}

// hasHungCall reports whether a call of a worker on the large side had waited for most of a fault when we repaired it.
func (c *analyser) hasHungCall(f *fault) bool {
	struck, repair := f.strike().Start.T, c.repairOf(f.strike())
	return slices.ContainsFunc(c.r.Ops, func(o *facts.Op) bool {
		return o.Call.T < (struck+repair)/2 && c.r.ReturnTime(o) >= repair && !slices.Contains(f.strike().SmallSide(c.r), o.Call.Host)
	})
}

func (c *analyser) hasStrandedWorker() bool {
	return slices.ContainsFunc(c.away, func(a Absence) bool { return a.Never })
}

// unanswered returns the longest time of a window in which the servers gave a worker no proper answer.
func (c *analyser) unanswered(window period) (longest time.Duration) {
	for _, a := range c.away {
		longest = max(longest, period{From: a.From, To: a.From + a.Length}.Within(window).Length())
	}
	return longest
}

func (c *analyser) hasStuckFence(from, to time.Duration) bool {
	return slices.ContainsFunc(c.stuckFences, func(e *history.Event) bool { return from <= e.T && e.T <= to })
}

// hasWorked reports whether an accepted hold both began and ended in a period.
func (c *analyser) hasWorked(from, to time.Duration) bool {
	return slices.ContainsFunc(c.meter.HoldsIn(period{From: from, To: to}), func(h outage.Hold) bool { return h.To <= to })
}

func (c *analyser) lastWork() (last time.Duration) {
	for _, h := range c.meter.Holds {
		last = max(last, h.To)
	}
	return last
}
