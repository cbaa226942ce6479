package outage

import (
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// job lasts from its first try until its work was accepted and its release has returned.
type job struct {
	Period
	worker string
	// rested is when the worker ended its previous job.
	rested time.Duration
	// troubles are the times in which the worker cannot have waited for a rival, and work is its own hold.
	troubles, work facts.Periods
	// late are the times in which its clock ran, after the grace.
	late facts.Periods
}

// hangs reports whether a try was too long for a wait behind rivals. A client that waits inside its acquire looks like
// one that hangs, until a fair lock would have served it many times.
func (m *Meter) hangs(o *facts.Op) bool {
	if took := m.r.ReturnTime(o) - o.Call.T; took <= tolerance.Prompt || o.Result() == history.Refused && took <= tolerance.LongestSleep { // it backs off
		return false
	}
	served := slices.CompactFunc(slices.Clone(m.HoldsIn(Period{From: o.Call.T, To: m.r.ReturnTime(o)})), func(a, b Hold) bool { return a.Grant.Host == b.Grant.Host })
	return o.HasError() || m.refusesAtOnce || len(served) > tolerance.FairTurns*len(m.r.Hosts)
}

// jobsOf takes the tries of one worker.
func (m *Meter) jobsOf(worker string, tries []*facts.Op) (all []job) {
	x := job{Period: Period{From: tries[0].Call.T}, worker: worker}
	for i, o := range tries {
		x.To = m.r.ReturnTime(o)
		next := x.To
		if i+1 < len(tries) {
			next = tries[i+1].Call.T
		}
		switch isCalm := len(m.struck) == 0 || x.To < m.struck[0]; {
		case isCalm && i == 0: // the client connects
			x.From = x.To
		case isCalm:
		case m.hangs(o) && o.Call.T+tolerance.Grace < m.struck[0]: // until the first fault, it has waited behind rivals
			x.troubles = append(x.troubles, Period{From: m.struck[0], To: x.To})
		case m.hangs(o):
			x.troubles = append(x.troubles, Period{From: o.Call.T, To: x.To})
		case i > 0 && o.HasError() && tries[i-1].HasError(): // a single error may be a split vote
			x.troubles = append(x.troubles, Period{From: tries[i-1].Call.T, To: next})
		}
		g := m.r.ByGrant[o.ID]
		if g != nil && len(g.Releases) > 0 {
			x.To = m.r.ReturnTime(g.Releases[len(g.Releases)-1])
			x.troubles = append(x.troubles, Period{From: g.Releases[0].Call.T, To: x.To})
		}
		held, isDone := m.done[g]
		if g != nil && !isDone {
			x.troubles = append(x.troubles, Period{From: g.Got(), To: next})
		}
		if isDone || i+1 == len(tries) {
			x.work = held
			all = append(all, x)
			x = job{Period: Period{From: next}, worker: worker, rested: x.To}
		}
	}
	return all
}

// lateTimes returns when the clock of a job ran, after the grace.
func (m *Meter) lateTimes(x job) (late facts.Periods) {
	if x.Length() <= tolerance.Grace {
		return nil
	}
	behind := x.Period // a new job does not sleep, so a handover counts only after a rival's work
	if rivals := m.working.Since(x.From); len(rivals) > 0 {
		behind.From = min(max(x.From, rivals[0].From), x.To)
	}
	runs := facts.Merged(slices.Concat(facts.Periods{{From: x.From, To: behind.From}}, m.taken.Outside(behind), x.troubles))
	left, stopped := tolerance.Grace, x.From
	for _, p := range m.absent[x.worker].Outside(x.work.Outside(runs...)...) {
		if m.strikesIn(stopped, p.From) { // this job may have waited since an earlier fault, which a new one has not met
			left = tolerance.Grace
		}
		if left < p.Length() {
			late = append(late, Period{From: p.From + left, To: p.To})
		}
		left, stopped = max(0, left-p.Length()), p.To
	}
	return late
}

func (m *Meter) strikesIn(from, to time.Duration) bool {
	i, _ := slices.BinarySearch(m.struck, from)
	return i < len(m.struck) && m.struck[i] <= to
}
