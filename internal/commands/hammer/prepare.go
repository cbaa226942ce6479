package hammer

import (
	"slices"

	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
)

// This file fits the plan to what a world can run.

// sample asks a world whether it can run a lock, or one kind of fault on that lock.
type sample struct {
	lock     *lock
	kind     *catalogue.Fault   // nil for the lock alone
	nemesis  *plan.Nemesis      // in place of kind, for random faults
	scenario *scenario.Scenario // nil if the servers of the lock lack this fault in each world
}

func (x sample) isAlone() bool { return x.kind == nil && x.nemesis == nil }

// withoutFaults is the name of a scenario that has no fault.
const withoutFaults = "no-fault"

// addSamples returns an error if the lock cannot run at all.
func (p *Plan) addSamples(l *lock) error {
	alone, err := p.experiment(l, round{}, withoutFaults, l.guards...)
	if err != nil {
		return err
	}
	if !alone.RunsOn(p.world) {
		return l.CannotRun(p.world)
	}
	p.samples = append(append(p.samples, sample{lock: l, scenario: alone}), p.mode.samples(l)...)
	return nil
}

// fitToWorld leaves out each lock that the world of the batch cannot run. It also leaves out each kind of fault that one
// of the other locks cannot get, so that all get the same.
func (p *Plan) fitToWorld(batch runner.Batch) error {
	p.system = batch.Machine
	for _, x := range p.refused(batch) {
		if x.isAlone() {
			p.skippedLocks = append(p.skippedLocks, x.lock.name)
			p.locks = slices.DeleteFunc(p.locks, func(l *lock) bool { return l == x.lock })
		}
	}
	p.fitTempoToMachine()
	return p.mode.fit(batch)
}

// refused returns the samples of the remaining locks that the world of a batch cannot run.
func (p *Plan) refused(batch runner.Batch) []sample {
	return slices.DeleteFunc(slices.Clone(p.samples), func(x sample) bool {
		return slices.Contains(batch.Scenarios, x.scenario) || !slices.Contains(p.locks, x.lock)
	})
}
