package trial

import (
	"iter"
	"slices"
	"sort"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file gives each trial its facts, and a scripted one its outcome.

func (j *Judge) trials() (all []Trial) {
	for _, f := range j.faults {
		t := Trial{Number: f.number, Label: f.step().Row, Strike: f.strike().ID, TookEffect: f.tookEffect(), Violations: len(f.violations)}
		for _, p := range slices.Concat(f.parts, f.database) {
			if !slices.Contains(t.Faults, p.ID) {
				t.Faults = append(t.Faults, p.ID)
			}
		}
		t.Jobs = j.jobsOf(f)
		if e := f.flaw(); e != nil {
			t.Flaw = e.Fault.Proof
		}
		var o outage.Outage
		window := period{To: j.endOf(f)}
		if f.start() != nil {
			window.From, t.Span = f.start().T, spanOf(j.span(f))
			o = j.meter.Since(window)
			t.Outage, t.Late = o.Lost, spanOf(o.Period)
			t.Resumed = t.TookEffect && !j.isDown(f, o) && j.hasWorked(window.From, window.To)
			j.addHolder(&t, f)
		}
		if j.isScripted() && f.wasTried() && !f.hitsOnlyDatabase() {
			t.Scripted = j.outcomeOf(f, o, window.To)
		}
		all = append(all, t)
	}
	return all
}

func (j *Judge) addHolder(t *Trial, f *fault) {
	during, worker := j.span(f), ""
	if g := j.holder(f); g != nil {
		t.Holder, worker, during.To = g.ID(), g.Host, max(during.To, j.holds[g.Index].EndT)
	}
	for range j.competing(during, worker) {
		t.Contended = true
		break
	}
}

// endOf returns when the next scripted trial began, or else the end of the run. Other faults may overlap, so a lease
// after its own end is the last moment at which one of them can make a job late.
func (j *Judge) endOf(f *fault) time.Duration {
	if !j.isScripted() {
		return min(j.end(), j.r.TimeOf(f.last)+j.ttl()+tolerance.Grace)
	}
	later := j.faults[slices.Index(j.faults, f)+1:]
	if i := slices.IndexFunc(later, (*fault).wasTried); i >= 0 {
		return j.beginOf(later[i])
	}
	return j.end()
}

// beginOf returns when a trial began. A stretched hold keeps the other workers waiting even before its fault strikes.
func (j *Judge) beginOf(f *fault) time.Duration {
	first := f.parts[0].Steps[0].T
	if g := j.holder(f); g != nil && f.hold() == Stretched && f.tookEffect() {
		return min(first, g.Got())
	}
	return first
}

// outcomeOf takes the outage of a trial, and the start of the next one or the end of the run.
func (j *Judge) outcomeOf(f *fault, o outage.Outage, end time.Duration) *Scripted {
	s := j.workIn(f, o, end)
	work := s.Work
	if f.hold() == Stretched {
		j.discountOurs(&s, f, o)
	}
	s.Outcome = s.Work
	if s.Work == Untested && s.Reason == "" { // the stretched hold says nothing about the work, but about the lock
		s.Outcome = Held
	}
	switch {
	case f.broke():
		s.Outcome, s.Reason = Broke, ""
	case s.Outcome == Held || s.Outcome == Back: // these say that the lock kept the other workers out
		s.Reason = j.doubtAbout(f, work, o.Period)
		s.LockLost = s.Reason == "" && j.wasLostUnheard(f)
	}
	d := j.disturbanceOf(f, end)
	j.discountStalls(&s, f, o, d)
	if s.Reason != "" {
		s = Scripted{Outcome: Untested, Work: Untested, Reason: s.Reason, FollowsOverrun: s.Reason == NotBare && j.followsOverrun(f)}
	}
	s.Hold, s.Stalled, s.Disturbed = f.hold(), d.stalled, d.ofRivals || d.ofWork
	if g := j.holder(f); g != nil {
		s.Attempts = len(slices.Collect(j.competing(period{From: f.strike().Start.T, To: j.holds[g.Index].EndT}, g.Host)))
	}
	repair := j.repairOf(f.strike())
	s.AfterRepair = f.broke() && j.takesServerAway(f) && !slices.ContainsFunc(f.violations, func(x Violation) bool { return x.Second < repair })
	s.BareMajority = len(f.violations) > 0 && j.hasBareMajority(j.r.ByGrant[f.violations[0].Holder])
	return &s
}

// followsOverrun reports whether the last release before a fault came after the end of its lease.
func (j *Judge) followsOverrun(f *fault) bool {
	for _, o := range slices.Backward(j.r.Ops) {
		if o.Call.Do == history.Release && o.Ret != nil && o.Ret.Seq < f.start().Seq {
			return o.Result() == history.Gone
		}
	}
	return false
}

// doubtAbout says why a trial without two holders is no evidence, or returns "".
func (j *Judge) doubtAbout(f *fault, work Outcome, late period) Reason {
	g := j.holder(f)
	switch {
	case g == nil, !j.r.ByClaims() && g.Won == 0 && !j.r.Fleeting(g):
		return NotSeen
	case j.worksWithoutServer():
		return NoServer
	case f.hold() == Usual && !f.delaysCommand(): // the stretched trial looks for a second holder
		return ""
	case j.isSlowRestart(f) && !j.wasHeard(g, f.strike().Proved.T):
		return SlowMachine
	case !f.hitsHolder() && j.wasLostAfterHold(g):
		return HoldEnded
	case f.cutsMinority() && j.r.Quorum() > 1 && g.Servers() > j.r.Quorum():
		return NotBare
	}
	if j.hasMissedOldMaster(f, g) {
		return MissedMoment
	}
	window := period{From: max(f.strike().Start.T, g.Got()), To: j.holds[g.Index].EndT}
	if f.hitsHolder() { // the lock of a dead holder must keep rivals out until it ends
		window.To = max(window.To, late.To, g.Got()+j.ttl())
	}
	rivals := slices.Collect(j.competing(window, g.Host))
	switch {
	case rivals == nil || j.hasSlowRivals():
		return NoRival
	case work != Held && (f.movesAddress() || j.takesServerAway(f)): // a client may wait for its next connection
	case !slices.ContainsFunc(rivals, func(o *facts.Op) bool { return !j.silent[o.ID] }):
		return AskedNoServer
	}
	return ""
}

// hasMissedOldMaster reports whether the acquire that should meet a promotion went straight to the new master.
func (j *Judge) hasMissedOldMaster(f *fault, g *facts.Grant) bool {
	strike := f.strike()
	isAimed := j.leads(f) && strike.Does(history.StopsNode, history.ReplacesMaster) && g.Call().Seq > strike.Proved.Seq
	hasTried := slices.ContainsFunc(j.lock.Acquires, func(o *facts.Op) bool { return strike.Proved.Seq < o.Call.Seq && o.Call.Seq < g.Call().Seq })
	isOnOldMaster := func(t *facts.Tenure) bool { return slices.Contains(strike.Targets, t.Node) && !facts.ByNobody(t.Set) }
	return isAimed && !hasTried && g.Acquire.Took() < tolerance.RoundTrip && !slices.ContainsFunc(g.Tenures, isOnOldMaster)
}

// wasLostAfterHold reports whether a rival got the lock within the lease of a holder, whose release had reached no
// server. A longer hold would have met that rival.
func (j *Judge) wasLostAfterHold(g *facts.Grant) bool {
	next := slices.Index(j.lock.Grants, g) + 1
	if next == len(j.lock.Grants) || g.Released() || g.Session() || j.r.ByClaims() {
		return false
	}
	isInLease := j.lock.Grants[next].Got() < g.Call().T+j.ttl()-j.r.Tolerance.Resumed
	return isInLease && !slices.ContainsFunc(g.Tenures, (*facts.Tenure).RemovedByHost)
}

// wasLostUnheard reports whether a rival had the key at the end of a hold, without knowing it.
// It is false for Redlock, where one key is only a vote.
func (j *Judge) wasLostUnheard(f *fault) bool {
	g := j.holder(f)
	end := min(j.holds[g.Index].EndT, g.Call().T+j.ttl()-j.r.Tolerance.Resumed)
	return j.r.Quorum() <= 1 && !j.r.ByClaims() && !f.hitsHolder() && slices.ContainsFunc(j.r.Tenures, func(t *facts.Tenure) bool {
		isRivals := t.Set.Host != "" && t.Set.Host != g.Host && len(t.Grants) == 0
		return isRivals && g.Got() < t.Set.T && t.Set.T < end && (t.End == nil || t.End.T > end)
	})
}

// worksWithoutServer reports whether workers took turns while the only server of the lock was dead or hung, and
// recorded no change.
func (j *Judge) worksWithoutServer() bool {
	return j.r.HasOneServer() && slices.ContainsFunc(j.faults, func(f *fault) bool {
		strike := f.strike()
		tookTheServer := f.tookEffect() && j.takesServerAway(f) && strike.Does(history.EndsNode, history.StopsNode)
		if !tookTheServer || f.broke() {
			return false
		}
		away := period{From: strike.Proved.T + j.ttl()/2, To: strike.Heal.T}
		return j.hasWorked(away.From, away.To) && !slices.ContainsFunc(j.r.History.Events, func(e history.Event) bool {
			return e.Change != nil && e.Change.How == history.ChangeSet && away.From < e.T && e.T < away.To
		})
	})
}

// wasHeard reports whether a server answered a rival between a time and the end of a hold: with a vote, or a refusal.
func (j *Judge) wasHeard(holder *facts.Grant, from time.Duration) bool {
	to := j.holds[holder.Index].EndT
	isVote := func(t *facts.Tenure) bool {
		return t.Set.Host != "" && t.Set.Host != holder.Host && from < t.Set.T && t.Set.T < to
	}
	isRefusal := func(o *facts.Op) bool { return o.Result() == history.Refused && from < o.Call.T && o.Ret.T < to }
	return slices.ContainsFunc(j.r.Tenures, isVote) || slices.ContainsFunc(j.lock.Acquires, isRefusal)
}

// competing yields the acquires of other workers that were under way in a period, the latest first. A worker that never
// gets the lock does not compete.
func (j *Judge) competing(in period, holder string) iter.Seq[*facts.Op] {
	return func(yield func(*facts.Op) bool) {
		all := j.lock.Acquires
		for _, o := range slices.Backward(all[:sort.Search(len(all), func(i int) bool { return all[i].Call.T >= in.To })]) {
			isUnderWay := o.Ret == nil || o.Ret.T > in.From
			if isUnderWay && o.Call.Host != holder && j.lastGrant[o.Call.Host] != nil && !yield(o) {
				return
			}
		}
	}
}

// hasSlowRivals is false if the workers take fixed turns.
func (j *Judge) hasSlowRivals() bool {
	takesTurns := func(f *fault) bool { return j.leads(f) || slices.ContainsFunc(f.strikes(), delaysCommand) }
	return j.handover > j.r.Tolerance.Handover && !slices.ContainsFunc(j.faults, takesTurns)
}
