package trial

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file says what a trial did to the work.

// workIn returns the outcome for the work, with its numbers.
func (j *Judge) workIn(f *fault, o outage.Outage, end time.Duration) Scripted {
	isLast := end == j.end()
	untested := func(why Reason) Scripted { return Scripted{Work: Untested, Reason: why} }
	switch {
	case !f.tookEffect():
		return untested(NoEffect)
	case isLast && j.endedEarly && !j.hasWorked(j.span(f).To+j.ttl(), end):
		return untested(Interrupted)
	case f.failedEnd() != nil:
		return untested(NoRepair)
	}
	struck, s := f.strike().Start.T, Scripted{Counted: o.Lost}
	isOutage := o.Lost >= tolerance.LeastOutage(j.ttl())
	switch {
	case j.hasStuckFence(struck, end):
		s.Work, s.StuckFence = Stuck, true
	case isLast && (j.ending.isStuck || j.ending.kept != nil):
		s.Work = Stuck
	case j.costsOnlyALease(f, end):
		s.Work, s.WaitedForLease = Held, isOutage
	case j.isDown(f, o):
		s.Work, s.ShutOut = Down, j.hasShutOut(f)
		s.Meanwhile = &Grants{len(j.grantsDuring(f)), j.repairOf(f.strike()) - struck}
		s.Saw, s.Hung = j.meter.Saw(j.repairOf(f.strike())), j.hasHungCall(f)
	case !j.hasWorked(struck, end):
		return untested(NoRival)
	case isOutage:
		s.Work, s.Unanswered = Back, j.unanswered(period{From: struck, To: end})
	default:
		s.Work = Held
	}
	return s
}

// discountOurs removes the part of a stretched trial's outage that chaos itself may have caused. If the hold has kept the
// other workers out, it may also have kept them from meeting the fault. So such a trial cannot show that the work goes on.
func (j *Judge) discountOurs(s *Scripted, f *fault, o outage.Outage) {
	switch s.Work {
	case Down:
		if j.wasRepairedEarly(f, o) {
			*s = Scripted{Work: Untested, OursBy: EarlyRepair}
		}
	case Back:
		s.Counted = max(0, o.Lost-j.meter.Within(j.keptOut(f)).Lost)
		if j.leads(f) { // the workers have waited for the turns that we gave them
			s.Counted = 0
		}
		if s.Counted < tolerance.LeastOutage(j.ttl()) {
			s.Work, s.OursBy, s.Unanswered = Held, Stretch, 0
		}
	}
	if s.Work == Held && !f.broke() {
		*s = Scripted{Work: Untested, OursBy: s.OursBy}
	}
}

// keptOut returns the time in which other workers waited behind the stretched hold. If the fault has let one of them in,
// that time ends with the last refusal before.
func (j *Judge) keptOut(f *fault) period {
	g := j.holder(f)
	if g == nil {
		return period{}
	}
	p := period{From: g.Got(), To: j.holds[g.Index].EndT}
	if len(g.Releases) > 0 {
		p.To = g.Releases[0].Call.T
	}
	_, next := j.grantsAround(&history.Event{Seq: g.Ret().Seq + 1})
	if next == nil || next.Got() > p.To {
		return p
	}
	p.To = next.Got()
	for o := range j.competing(p, g.Host) {
		if o.Result() == history.Refused && o.Ret.T < p.To {
			return period{From: p.From, To: o.Ret.T}
		}
	}
	return period{From: p.From, To: max(p.From, f.strike().Start.T)}
}

// wasRepairedEarly reports whether we ended a fault before each client had had the time to recover. We do so as soon as
// another worker has worked, or when the lease is over and no server can take over.
func (j *Judge) wasRepairedEarly(f *fault, o outage.Outage) bool {
	if f.movesAddress() { // nothing repairs it
		return false
	}
	p, g := j.repairedWhileLate(f, o), j.holder(f)
	lasted := period{From: p.Start.T, To: j.repairOf(p)}
	isRivals := func(h outage.Hold) bool { return (g == nil || h.Grant.Host != g.Host) && h.To <= lasted.To }
	return j.leads(f) || lasted.Length() < j.ttl()+tolerance.ClientTimeout || slices.ContainsFunc(j.meter.HoldsIn(lasted), isRivals)
}

// costsOnlyALease reports whether a holder that did not release has stopped the work for at most its lease and a second.
// No lock with a lease does better.
func (j *Judge) costsOnlyALease(f *fault, end time.Duration) bool {
	most, struck := j.ttl()+tolerance.Grace, f.strike().Start.T
	hasResumed := len(j.meter.HoldsIn(period{From: struck, To: struck + most})) > 0
	return (f.strike().Does(history.EndsHost) || f.delaysCommand()) && hasResumed && j.meter.Within(period{From: struck, To: end}).Lost <= most
}

// isDown reports whether a worker was still late when we repaired a fault, or never came back from a failover.
func (j *Judge) isDown(f *fault, o outage.Outage) bool {
	if f.movesAddress() {
		return j.hasStrandedWorker()
	}
	if f.hitsHolder() && f.broke() { // a rival had the lock before the repair
		return false
	}
	return j.repairedWhileLate(f, o) != nil && !j.wentOnWithoutHolder(f)
}

// wentOnWithoutHolder reports whether a fault only paused a holder, and a rival did a job before it resumed. A job that
// is still late then only queues.
func (j *Judge) wentOnWithoutHolder(f *fault) bool {
	p := f.strike()
	return len(f.parts) == 1 && f.hitsHolder() && p.Does(history.StopsHost) && j.hasWorked(p.Start.T, j.repairOf(p))
}

// repairedWhileLate returns the part of a fault at whose repair a job was still late, or nil. The fault must have taken effect.
func (j *Judge) repairedWhileLate(f *fault, o outage.Outage) *facts.Fault {
	strike := slices.MaxFunc(f.strikes(), func(a, b *facts.Fault) int { return cmp.Compare(j.repairOf(a), j.repairOf(b)) })
	for _, p := range slices.Backward(append(slices.Clip(f.preludes()), strike)) {
		hasMetStrike := p != strike && j.repairOf(p) > strike.Start.T // such a job may be late because of the strike
		if strike.NeedsRepair() && !hasMetStrike && o.IsDownAt(j.repairOf(p)) {
			return p
		}
	}
	return nil
}

func (j *Judge) repairOf(p *facts.Fault) time.Duration {
	if p.Heal != nil {
		return p.Heal.T
	}
	return j.r.TimeOf(p.Until(j.r))
}

func (j *Judge) hasShutOut(f *fault) bool {
	served := map[string]bool{}
	for _, h := range j.meter.HoldsIn(period{From: f.strike().Start.T, To: j.repairOf(f.strike())}) {
		served[h.Grant.Host] = true
	}
	return len(served) < j.meter.Workers
}

// hasHungCall reports whether a call of a worker on the large side had waited for most of a fault when we repaired it.
func (j *Judge) hasHungCall(f *fault) bool {
	struck, repair := f.strike().Start.T, j.repairOf(f.strike())
	return slices.ContainsFunc(j.r.Ops, func(o *facts.Op) bool {
		return o.Call.T < (struck+repair)/2 && j.r.ReturnTime(o) >= repair && !slices.Contains(f.strike().SmallSide(j.r), o.Call.Host)
	})
}

func (j *Judge) hasStrandedWorker() bool {
	return slices.ContainsFunc(j.away, func(a Absence) bool { return a.Never })
}

// unanswered returns the longest time of a window in which the servers gave a worker no proper answer.
func (j *Judge) unanswered(window period) (longest time.Duration) {
	for _, a := range j.away {
		longest = max(longest, period{From: a.From, To: a.From + a.Length}.Within(window).Length())
	}
	return longest
}

func (j *Judge) hasStuckFence(from, to time.Duration) bool {
	return slices.ContainsFunc(j.stuckFences, func(t time.Duration) bool { return from <= t && t <= to })
}

// hasWorked reports whether an accepted hold both began and ended in a period.
func (j *Judge) hasWorked(from, to time.Duration) bool {
	return slices.ContainsFunc(j.meter.HoldsIn(period{From: from, To: to}), func(h outage.Hold) bool { return h.To <= to })
}

func (j *Judge) lastWork() (last time.Duration) {
	for _, h := range j.meter.Holds {
		last = max(last, h.To)
	}
	return last
}
