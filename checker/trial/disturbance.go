package trial

import (
	"slices"
	"time"

	"lockchaos/checker/outage"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file applies the rule of facts.Stalls to a scripted trial.

// disturbance says which results of a trial the stalls may have changed. It does not depend on those results.
type disturbance struct {
	stalled time.Duration
	// ofRivals is set if they may have kept a competing worker from asking in time, and ofWork if they may have made an outage.
	ofRivals, ofWork bool
}

// disturbanceOf takes the start of the next trial, or the end of the run.
func (j *Judge) disturbanceOf(f *fault, end time.Duration) (d disturbance) {
	whole := period{From: j.beginOf(f), To: end}
	d.stalled, d.ofWork = j.stallsOfWork(whole)
	if f.hold() == Usual && !f.delaysCommand() && f.tookEffect() { // the stretched trial looks for a second holder
		return d
	}
	stalled := j.r.Stalls.Worst(j.contest(f, whole), j.ttl()).Total
	d.stalled = max(d.stalled, stalled)
	// The stalls lack the waits of a server that is still starting.
	d.ofRivals = stalled > j.slackOfRivals(f) || j.isSlowRestart(f) && stalled > j.r.Tolerance.Delay
	return d
}

// stallsOfWork reports whether some stalls of a period are dense enough to pass for an outage. Scattered ones delay no job
// by that much.
func (j *Judge) stallsOfWork(p period) (stalled time.Duration, isEnough bool) {
	slack := tolerance.LeastOutage(j.ttl())
	stalled = j.r.Stalls.Worst(p, tolerance.Starved*slack).Total
	return stalled, stalled > slack
}

// contest returns the time that decides whether a second holder appears: the lease of the holder, and the rest of a fault
// that keeps it from its work. If the fault has met no holder, it is the whole trial.
func (j *Judge) contest(f *fault, whole period) period {
	g := j.holder(f)
	if g == nil || !f.tookEffect() {
		return whole
	}
	p := period{From: max(g.Call().T, g.Got()-j.ttl()), To: g.Got() + j.ttl()}
	if f.hitsHolder() || f.delaysCommand() {
		p.To = max(p.To, j.repairOf(f.strike()))
	}
	return p
}

func (j *Judge) slackOfRivals(f *fault) time.Duration {
	if f.cutsMinority() { // the cut has taken half of the hold
		return j.r.Tolerance.Rivals / 2
	}
	return j.r.Tolerance.Rivals
}

// isSlowRestart reports whether the server of a holder took the slack of the competing workers to come back.
func (j *Judge) isSlowRestart(f *fault) bool {
	if f.hitsHolder() || !f.tookEffect() || j.leads(f) {
		return false
	}
	strike := f.strike()
	return strike.Does(history.EndsNode) && strike.Proved.T-f.struck().T > j.slackOfRivals(f)
}

// discountStalls removes the results that the stalls may explain. Two holders, a lost lock and a stuck one remain, and so
// does work that went on despite the stalls.
func (j *Judge) discountStalls(s *Scripted, f *fault, o outage.Outage, d disturbance) {
	isWorkInDoubt := d.ofWork && j.mayBeStalls(s, f, o)
	switch {
	case s.Outcome == Broke || s.LockLost:
		if isWorkInDoubt {
			s.Work, s.Counted = Untested, 0
		}
	case isWorkInDoubt, d.ofRivals && (s.Outcome == Held || s.Outcome == Back), (d.ofWork || d.ofRivals) && s.Reason == NoRival:
		s.Reason = SlowMachine
	}
}

// mayBeStalls reports whether the stalls are long enough for the outage of a trial, or for the late job at its repair.
func (j *Judge) mayBeStalls(s *Scripted, f *fault, o outage.Outage) bool {
	if s.Work != Back && s.Work != Down {
		return false
	}
	repair := j.repairOf(f.strike())
	_, isLateByStalls := j.stallsOfWork(period{From: repair - 2*tolerance.Grace, To: repair})
	return o.Lost-j.r.Stalls.In(o.Period) < tolerance.LeastOutage(j.ttl()) || s.Work == Down && !s.ShutOut && isLateByStalls
}

// gapsOfLoad are those that a busy machine can cause.
var gapsOfLoad = []Why{BusyMachine, FailedFault, FailedRepair, GivenUp, NeverServed, SlowRivals}

// excuseGap charges a gap to the disturbed trial in which it arose, so that it does not void the whole run.
func (j *Judge) excuseGap(p *Progress, trials []Trial) {
	if p.Gap == nil || !slices.Contains(gapsOfLoad, p.Gap.Why) || len(p.Causes) > 0 || j.isOnUsersServer() {
		return
	}
	for i, t := range slices.Backward(trials) {
		if t.Scripted == nil || p.Gap.Trial != 0 && p.Gap.Trial != t.Number {
			continue
		}
		p.Gap.Excused = t.Disturbed || p.Gap.Why == BusyMachine
		switch {
		case !p.Gap.Excused:
		case t.Outcome == Broke:
			t.Disturbed, t.Work, t.Counted = true, Untested, 0
		default:
			*t.Scripted = Scripted{Outcome: Untested, Work: Untested, Reason: SlowMachine, Hold: t.Hold, Stalled: max(t.Stalled, p.Gap.Length), Disturbed: true}
			trials[i].Causes = nil
		}
		return
	}
}
