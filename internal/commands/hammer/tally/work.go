package tally

import (
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file says what a try did to the work.

// leaveOutStagedWork ends a job where a fault stops its holder, or begins to stretch its hold. A holder with its usual
// work waits for the proof of the fault. That wait is no outage if the servers then take its release.
func (c *analyser) leaveOutStagedWork() {
	for _, f := range c.faults {
		if f.strike().Start == nil {
			continue
		}
		g := f.holder(c.lock.Grants)
		i := slices.IndexFunc(c.meter.Jobs, func(job outage.Job) bool { return job.Grant == g })
		switch {
		case i < 0:
		case f.hold() != Usual:
			c.meter.Jobs[i].To = min(c.meter.Jobs[i].To, f.strike().Start.T)
		case isServed(g, f.strike()):
			c.meter.Jobs[i].To = g.Releases[0].Call.T
		}
	}
}

// isServed reports whether the servers took a release at once. The lease may have ended during a long proof.
func isServed(g *facts.Grant, strike *facts.Fault) bool {
	if len(g.Releases) == 0 || g.Releases[0].Ret == nil || g.Releases[0].Took() >= outage.Prompt {
		return false
	}
	return g.Released() || g.Releases[0].Result() == history.Gone && !strike.Does(history.EndsNode)
}

// workIn returns the outcome for the work with its numbers, and the longest standstill.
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
	window := period{From: f.start().T, To: c.recovered(f, end)}
	longest := slices.MaxFunc(c.meter.Standstills(window), outage.Longer)
	switch {
	case c.hasStuckFence(struck, end):
		return Tries{Try: Try{Work: Stuck, StuckFence: true}, Longest: longest.Length()}, longest
	case isLast && c.ending.isStuck:
		return Tries{Try: Try{Work: Stuck}, Longest: end - c.lastWork()}, period{From: c.lastWork(), To: end}
	}
	x := outage.Lasting{Longest: longest}
	// A late holder may come back as soon as a rival has the lock, so that rival has had no time to write.
	if f.kind.Repaired && !(f.kind.OfHolder && f.broke) {
		x = c.untilRepair(f, longest)
	}
	if f.kind.Lasts() {
		window = c.lifeOf(f.strike())
	}
	t := Tries{Longest: x.Longest.Length(), WorkersDown: x.WorkersDown, Slower: x.Slower}
	c.addAbsences(&t, f, window)
	switch {
	case x.IsTotal:
		t.Work = Down
	case t.Slower > 0:
		t.Work = Slow
	case t.WorkersDown > 0:
		t.Work = PartlyDown
	case !c.hasWorked(struck, end):
		return untested(NoRival), x.Longest
	case t.Longest >= tolerance.LeastOutage(c.ttl()):
		t.Work = Back
	default:
		t.Work = Held
	}
	return t, x.Longest
}

// lifeOf returns the time from the start of a fault to its repair.
func (c *analyser) lifeOf(p *facts.Fault) period {
	if p.Heal != nil {
		return period{From: p.Start.T, To: p.Heal.T}
	}
	return period{From: p.Start.T, To: c.r.TimeOf(p.Until(c.r))}
}

// untilRepair measures a fault that we repair. longest is the longest standstill until the work had resumed. It counts
// only for a fault that is too short to show more.
func (c *analyser) untilRepair(f *fault, longest period) (x outage.Lasting) {
	for _, p := range f.leadingParts() {
		if x = c.meter.During(c.lifeOf(p)); x.IsTotal {
			return x
		}
	}
	if f.kind.Lasts() {
		return x
	}
	return outage.Lasting{Longest: longest}
}

// addAbsences makes the outage of a try last until the last worker had service again. The workers of a lock with votes
// all wait for the same servers, and their failed tries are mostly split votes.
func (c *analyser) addAbsences(t *Tries, f *fault, window period) {
	if f.kind.OfHolder || c.r.Quorum() > 1 {
		return
	}
	isPrompt := c.isPrompt()
	for _, a := range c.away {
		length := min(a.From+a.Length, window.To) - max(a.From, window.From)
		switch {
		case a.Never && f.kind.Moves:
			t.WorkersDown++
		case isPrompt && t.WorkersDown == 0:
			t.Unanswered = max(t.Unanswered, length)
		}
	}
	t.Longest = max(t.Longest, t.Unanswered)
}

// hasPromptClient reports whether an acquire usually returns at once. With any other client, a long call may only be a
// wait for a lock that others have.
func (c *analyser) hasPromptClient() bool {
	var took []time.Duration
	for _, o := range c.lock.Acquires {
		if o.Ret != nil && c.isUsual(o) {
			took = append(took, c.took(o))
		}
	}
	slices.Sort(took)
	return len(took) > 0 && checker.Quantile(took, 95) < outage.Prompt/10
}

func (c *analyser) hasStuckFence(from, to time.Duration) bool {
	return slices.ContainsFunc(c.stuckFences, func(e *history.Event) bool { return from <= e.T && e.T <= to })
}

// hasWorked reports whether a job both began and ended in a period.
func (c *analyser) hasWorked(from, to time.Duration) bool {
	return slices.ContainsFunc(c.meter.JobsIn(period{From: from, To: to}), func(job outage.Job) bool { return job.To <= to })
}

func (c *analyser) lastWork() (last time.Duration) {
	for _, job := range c.meter.Jobs {
		last = max(last, job.To)
	}
	return last
}

// recovered returns when the first job began after a fault and the hold that it met. After a failover behind one
// address, each worker must be back, too. It is at most end.
func (c *analyser) recovered(f *fault, end time.Duration) time.Duration {
	if f.kind.Moves {
		return end
	}
	over := c.band(f).To
	if g := f.holder(c.lock.Grants); g != nil {
		over = max(over, c.holds[g.Index].EndT)
	}
	if next := c.meter.JobsIn(period{From: over, To: end}); len(next) > 0 {
		return next[0].From
	}
	return end
}
