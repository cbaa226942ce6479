package hammer

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/checker/trial"
	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// This file finds the faults behind an incident, so that they can meet another lock.

// Aim returns the kind of the scripted fault behind an incident, or "" if chance has made it. It may then return short
// scenarios. In one, the faults around the incident wait for a holder. Another repeats them, for a role that no fault can
// wait for, such as a worker between two commands. For a bug, a third has a paused holder: another client may have the
// same bug, but lose its connection to the saved faults before it can show that.
func (r *Round) Aim(x results.Incident) (scripted string, aimed []*scenario.Scenario, err error) {
	if plan.Find(x.Kind) != nil || x.Kind == NeverBack {
		return x.Kind, nil, nil
	}
	run, err := facts.New(r.history)
	if err != nil {
		return "", nil, err
	}
	var candidates []*scenario.Scenario
	s, a := r.run.Scenario, aimer{run, r.run.Verdict}
	if g := a.firstHolderOf(x); g != nil {
		near := a.trialsBetween(g.Call().T, x.To)
		if len(near) > 0 && !s.RandomFaults {
			return near[0].Label, nil, nil
		}
		if specs := a.asTheyRan(near, s.Faults); len(specs) > 0 {
			candidates = append(candidates, with(s, a.aimAt(g, specs)), with(s, a.repeated(specs)))
		}
	}
	if slices.Contains(r.Bugs, x.Kind) {
		candidates = append(candidates, withPausedHolder(s))
	}
	for _, s := range candidates {
		if s, err := deployment.AsSaved(s); err == nil { // some faults cannot wait for a holder
			aimed = append(aimed, s)
		}
	}
	return "", aimed, nil
}

// aimer plans new faults from those of a judged run.
type aimer struct {
	r *facts.Run
	v *checker.Verdict
}

func (a aimer) ttl() time.Duration { return a.r.History.Header.TTL }

func (a aimer) trialsBetween(from, to time.Duration) []trial.Trial {
	return slices.DeleteFunc(slices.Clone(a.v.Trials), func(t trial.Trial) bool { return t.End() == 0 || t.From > to || t.End() < from })
}

// with returns a scenario that ends soon after its faults. A shrunk one gets its rivals back, so that the lock is rarely free.
func with(s *scenario.Scenario, specs []faults.Spec) *scenario.Scenario {
	short := *s
	short.Workload.For, short.Faults = 0, specs
	short.Hosts = max(s.Hosts, 5)
	return &short
}

// withPausedHolder returns a short scenario whose only fault lets a holder outlast its lease.
func withPausedHolder(s *scenario.Scenario) *scenario.Scenario {
	beforeWrite := faults.On(faults.Point{Host: faults.Holder, Do: history.Write, Before: true, Nth: 1})
	return with(s, []faults.Spec{{
		Kind: "pause-host", Hosts: []string{faults.Holder}, From: beforeWrite.StartingAt(warmUp), For: s.Lock.TTL * 3 / 2,
		Optional: true, Row: plan.Random.Name, Try: 1,
	}})
}

// warmUp lets each worker begin before the first fault.
const warmUp = 300 * time.Millisecond

// firstHolderOf returns the earliest grant of a bug, or else the one with which an incident began.
func (a aimer) firstHolderOf(x results.Incident) (first *facts.Grant) {
	for _, b := range a.v.Bugs {
		if b.Name == x.Kind && b.From == x.From && b.Grant != 0 {
			return a.r.ByGrant[b.Grant]
		}
	}
	for _, g := range a.r.FirstLock().Grants {
		if g.Got() <= x.From {
			first = g
		}
	}
	return first
}

// asTheyRan returns the parts of some faults, with the times at which they began, the earliest first.
func (a aimer) asTheyRan(some []trial.Trial, all []faults.Spec) (specs []faults.Spec) {
	for i, s := range all {
		id := fmt.Sprint("f", i+1)
		began := slices.IndexFunc(a.r.Faults, func(f *facts.Fault) bool { return f.ID == id && f.Start != nil })
		if began >= 0 && slices.ContainsFunc(some, func(t trial.Trial) bool { return slices.Contains(t.Faults, id) }) {
			s.From, s.AwaitWrite, s.Try = faults.At(a.r.Faults[began].Start.T), 0, 1
			specs = append(specs, s)
		}
	}
	slices.SortStableFunc(specs, func(x, y faults.Spec) int { return cmp.Compare(x.From.At, y.From.At) })
	return specs
}

// repeated fills ten leases with copies of some faults. Their distance is no multiple of the workers' times.
func (a aimer) repeated(specs []faults.Spec) (copies []faults.Spec) {
	const most = 100
	var length time.Duration
	for _, s := range specs {
		length = max(length, s.From.At-specs[0].From.At+s.For.D())
	}
	for try, at := 1, warmUp; at < 10*a.ttl() && len(copies) < most; try, at = try+1, at+length+a.ttl()/11 {
		for _, s := range specs {
			s.From, s.Try = faults.At((at + s.From.At - specs[0].From.At).Round(time.Microsecond)), try
			copies = append(copies, s)
		}
	}
	return copies
}

// aimAt gives any holder the faults that g has met. A fault that began before its grant only keeps its distance.
func (a aimer) aimAt(g *facts.Grant, met []faults.Spec) []faults.Spec {
	specs, shift := slices.Clone(met), min(g.Got(), met[0].From.At)-warmUp
	delaysWrite := func(s faults.Spec) bool {
		return s.From.At >= g.Got() && slices.Equal(s.Hosts, []string{g.Host}) && (s.Kind == "pause-host" || slices.Contains(s.Nodes, cluster.Resource))
	}
	isLate := slices.ContainsFunc(specs, delaysWrite)
	for i, s := range specs {
		aimed, after := &specs[i], s.From.At-g.Got()
		step := faults.Point{Host: faults.Holder, Do: history.Write, Before: true, Nth: 1}
		switch {
		case delaysWrite(s):
		case isLate || after < 0: // faults that wait for different steps would take turns
			aimed.From = faults.At((s.From.At - shift).Round(time.Microsecond))
			continue
		default:
			step.Do, step.Before = history.Read, false
			aimed.After = locks.Duration(after.Round(time.Microsecond))
			aimed.Work = locks.Duration(plan.Times{TTL: a.ttl()}.Hold())
		}
		aimed.From = faults.On(step).StartingAt((g.Got() - shift).Round(time.Millisecond))
		aimed.Hosts = asHolder(s.Hosts, g.Host)
		if a.r.FailsOver() && s.By == 0 { // a clock must be set back on the same server
			aimed.Nodes = asHolder(s.Nodes, g.MasterAt(g.Returned()))
		}
	}
	return specs
}

func asHolder(names []string, holder string) []string {
	if slices.Equal(names, []string{holder}) {
		return []string{faults.Holder}
	}
	return names
}
