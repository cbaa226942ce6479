package runner

import (
	"errors"
	"slices"

	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/workloads"
)

// plannedRun is one run of a batch.
type plannedRun struct {
	key      results.Key
	scenario *scenario.Scenario // the scenario of the run; without faults for a control
	original *scenario.Scenario // the scenario as it was read
	canary   bool
	stretch  int  // see results.Manifest
	inRound  bool // the caller of RunRounds decides on the stretch and on further tries
	ticket   *Ticket
	spares   func(results.Key) bool // see Round.Spares
}

// ErrNothing means that there is no run to do.
var ErrNothing = errors.New("nothing to run: no selected scenario has this guard and supports this value of --on")

// plan lists all runs: the canary, then for each scenario its guards and its
// control, each in all its trials.
func (b Batch) plan() []plannedRun {
	var plan []plannedRun
	for _, s := range b.Scenarios {
		guards := b.GuardsOf(s)
		for _, g := range guards {
			for t := range b.trials(s) {
				plan = append(plan, plannedRun{key: results.Key{Scenario: s.Name, Guard: g, Trial: t + 1}, scenario: s, original: s})
			}
		}
		if s.Hammer != nil || len(guards) == 0 || s.Control == scenario.NoControl || len(s.Faults)+len(s.Order) == 0 {
			continue
		}
		for t := range b.trials(s) {
			k := results.Key{Scenario: s.Name, Guard: guards[0], Control: true, Trial: t + 1}
			plan = append(plan, plannedRun{key: k, scenario: s.WithoutFaults(), original: s})
		}
	}
	if c := b.Canary; c != nil && len(plan) > 0 {
		k := results.Key{Scenario: c.Name, Guard: c.Guards[0], Trial: 1}
		plan = slices.DeleteFunc(plan, func(p plannedRun) bool { return p.key == k }) // this run is the same as the canary
		plan = slices.Insert(plan, 0, plannedRun{key: k, scenario: c, original: c, canary: true})
	}
	return plan
}

func (b Batch) trials(s *scenario.Scenario) int {
	if n := b.TrialsOf[s.Name]; n > 0 {
		return n
	}
	return b.Trials
}

// LeftOut lists the scenarios that do not support this world.
func (b Batch) LeftOut() []string {
	var names []string
	for _, s := range b.Scenarios {
		if !s.RunsOn(b.WorldName) {
			names = append(names, s.Name)
		}
	}
	return names
}

// GuardsOf returns the selected guards of a scenario. There are none if the scenario does not support
// this world.
func (b Batch) GuardsOf(s *scenario.Scenario) []string {
	if !s.RunsOn(b.WorldName) {
		return nil
	}
	if len(b.Guards) == 0 {
		return s.Guards
	}
	w, _ := workloads.Find(s.Workload.Kind) // the scenario is valid
	return slices.DeleteFunc(slices.Clone(s.Guards), func(g string) bool {
		return !slices.ContainsFunc(b.Guards, func(typed string) bool { return w.Guard(typed) == g })
	})
}

// Clusters returns the clusters of all runs, and the maximum number of clusters that run at a time.
func (b Batch) Clusters() (specs []cluster.Spec, atATime int) {
	for _, p := range b.plan() {
		specs = append(specs, Run{Scenario: p.scenario, Guard: p.key.Guard}.Spec())
	}
	return specs, min(b.Jobs, len(specs))
}

// uncounted returns the number of runs that progress and totals leave out. If the user has replaced
// the lock of the scenarios, the canary is not counted: it keeps its own lock, so it says nothing
// about the new lock.
func (b Batch) uncounted() int {
	if b.Canary != nil && slices.ContainsFunc(b.Scenarios, func(s *scenario.Scenario) bool { return s.ReplacementLock != "" }) {
		return 1
	}
	return 0
}
