package trial

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"lockchaos/checker/chain"
	"lockchaos/checker/diagnosis"
	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/text/lists"
)

// This file records the steps of a scripted trial: its fault, its holder, and what became of the work.

// stepsOf needs the causes of the trial.
func (j *Judge) stepsOf(f *fault, t *Trial) chain.Chain {
	if t.Scripted == nil || f.start() == nil || f.strike().Start == nil {
		return nil
	}
	window := period{From: f.start().T, To: j.endOf(f)}
	var all chain.Chain
	for _, p := range f.parts {
		if p.Start != nil && (p.Proved != nil || p == f.strike()) {
			all = append(all, j.r.FaultSteps(p, j.end())...)
		}
	}
	all = slices.Concat(all, j.holderSteps(f, t), j.r.PromotionSteps(window))
	switch {
	case t.StuckFence:
		all = append(all, j.fenceSteps(f, window)...)
	case t.Work == Down || t.Work == Stuck || t.Work == Back:
		all = append(all, j.meter.Steps(j.meter.Since(window), t.Counted, mainWorker(t.Causes))...)
	case t.Work == Untested:
		all = append(all, j.idleSteps(j.span(f))...)
	}
	if t.Work == Down && f.strike().NeedsRepair() {
		served := j.served(f)
		all = append(all, chain.Step{
			At: j.repairOf(f.strike()), What: chain.Served, N: t.Meanwhile.N, Workers: served, Shut: max(0, j.meter.Workers-len(served)),
		})
	}
	return all.Sorted()
}

// jobSteps tells the first job that a fault of the database has damaged, or else the first that a worker has repeated.
func (j *Judge) jobSteps(f *fault) chain.Chain {
	if f.database == nil {
		return nil
	}
	isDamaged := func(job *facts.Job) bool { return job.IsRepeated() || job.IsLost() }
	for _, fits := range []func(*facts.Job) bool{isDamaged, (*facts.Job).WasRetried} {
		if job := lists.Find(j.lock.Resource.Jobs, func(job *facts.Job) bool { return fits(job) && j.hitBy(job) == f }); job != nil {
			return j.r.JobSteps(job)
		}
	}
	return nil
}

// mainWorker returns a worker whose outage has a cause in its client, if there is one.
func mainWorker(causes []diagnosis.Diagnosis) string {
	d := lists.Find(causes, func(d diagnosis.Diagnosis) bool { return d.Cause != diagnosis.NoServer && d.Cause != diagnosis.Unknown })
	if d.Workers == nil && len(causes) > 0 {
		d = causes[0]
	}
	return cmp.Or(d.Workers...)
}

// holderSteps has the hold that the fault has met. An incident has the steps of a hold that was not alone.
func (j *Judge) holderSteps(f *fault, t *Trial) chain.Chain {
	g := j.r.ByGrant[t.Holder]
	if g == nil {
		return nil
	}
	all, hold := chain.Chain{j.r.GrantStep(g)}, j.holds[g.Index]
	struck := f.strike().Start
	end := j.r.LeaseAt(g, facts.Pos(struck))
	_, next := j.grantsAround(struck)
	switch isKilled := f.strike().Does(history.EndsHost); {
	case isKilled && struck.T < end && end < j.end() && (next == nil || next.Got() >= end):
		all = append(all, chain.Step{At: end, What: chain.LeaseEnds, Actor: g.Host, Length: end - struck.T})
		if next != nil {
			all = append(all, j.r.GrantStep(next))
		}
	case t.Attempts > 0 && !isKilled && t.Outcome != Broke && t.Work != Down:
		all = append(all, chain.Step{At: hold.EndT, Position: hold.End, What: chain.KeptOut, Actor: g.Host, N: t.Attempts})
	}
	return all
}

// fenceSteps has the first holder after the fault whose token was too low.
func (j *Judge) fenceSteps(f *fault, window period) chain.Chain {
	for _, g := range j.grantsIn(period{From: f.strike().Start.T, To: window.To}) {
		if refused := j.r.FirstRefusal(g); refused != nil {
			return append(j.r.EffectSteps(refused), j.r.GrantStep(g))
		}
	}
	return nil
}

func (j *Judge) grantsIn(p period) []*facts.Grant {
	after := func(t time.Duration) int {
		return sort.Search(len(j.lock.Grants), func(i int) bool { return j.lock.Grants[i].Got() > t })
	}
	return j.lock.Grants[after(p.From):max(after(p.From), after(p.To))]
}

// grantsDuring returns the grants between the strike and its repair.
func (j *Judge) grantsDuring(f *fault) []*facts.Grant {
	return j.grantsIn(period{From: f.strike().Start.T, To: j.repairOf(f.strike())})
}

func (j *Judge) served(f *fault) []string {
	workers := lists.Distinct(lists.Map(j.grantsDuring(f), func(g *facts.Grant) string { return g.Host }))
	slices.SortFunc(workers, facts.ByNumber)
	return workers
}

// idleSteps has the longest time without a holder in a period, if some workers did not even ask in it. Only the fixed
// turns of a trial keep a worker from asking for so long.
func (j *Judge) idleSteps(in period) chain.Chain {
	var idle period
	free := in.From
	for _, g := range j.grantsIn(period{From: in.From - j.ttl(), To: in.To}) {
		if g.Got()-free > idle.Length() {
			idle = period{From: free, To: g.Got()}
		}
		free = max(free, j.holds[g.Index].EndT)
	}
	if idle.Length() < 2*tolerance.Grace {
		return nil
	}
	var asking []string
	for worker := range j.r.Hosts {
		if slices.ContainsFunc(j.r.OpsOf(worker), func(o *facts.Op) bool {
			return o.Call.Do == history.Acquire && o.Call.T < idle.To && j.r.ReturnTime(o) > idle.From
		}) {
			asking = append(asking, worker)
		}
	}
	if len(asking) == len(j.r.Hosts) {
		return nil
	}
	slices.SortFunc(asking, facts.ByNumber)
	return chain.Chain{{At: idle.From, Position: j.r.Last(), What: chain.Idle, Workers: asking, Length: idle.Length()}}
}
