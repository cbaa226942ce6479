package hammer

import (
	"slices"
	"time"

	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
)

// This file fits the plan to what a world can run.

// sample asks a world whether it can run a lock, or one kind of fault on that lock.
type sample struct {
	lock     *lock
	kind     *plan.Kind         // nil for the lock alone
	nemesis  *plan.Nemesis      // in place of kind, for random faults
	scenario *scenario.Scenario // nil if the servers of the lock lack this fault in each world
}

func (x sample) isAlone() bool { return x.kind == nil && x.nemesis == nil }

// withoutFaults is the name of a scenario that has no fault.
const withoutFaults = "no-fault"

// addSamples returns an error if the lock cannot run at all.
func (c *Call) addSamples(l *lock) (*scenario.Scenario, error) {
	alone, err := c.experiment(l, round{}, withoutFaults, l.guards()...)
	if err != nil {
		return nil, err
	}
	c.samples = append(c.samples, sample{lock: l, scenario: alone})
	c.addRandomSamples(l)
	for _, k := range c.kinds {
		r := round{faults: []plan.Fault{{Kind: k, Size: c.times.TTL}}}
		if k.Alone {
			r = c.roundOf(k, 1)
		}
		s, _ := c.experiment(l, r, k.Name, l.guards()[0]) // the lock is valid, so only the fault can be refused
		c.samples = append(c.samples, sample{lock: l, kind: k, scenario: s})
	}
	return alone, nil
}

// fitToWorld leaves out each lock that the world of the batch cannot run. It also leaves out each kind of fault that one
// of the other locks cannot get, so that all get the same.
func (c *Call) fitToWorld(batch runner.Batch) error {
	c.result.Machine = batch.Machine
	asked := len(c.kinds)
	for _, x := range c.samples {
		canRun := slices.Contains(batch.Scenarios, x.scenario)
		switch {
		case canRun || x.nemesis != nil || !slices.Contains(c.locks, x.lock):
		case x.kind == nil:
			c.skipLock(x.lock)
		case x.scenario == nil:
			c.skipKind(x.kind, "chaos does not have this fault for "+x.lock.Label())
		default:
			c.skipKind(x.kind, "it needs agents, and "+c.nameOf(x.lock)+" runs on plain servers")
		}
	}
	if asked > 0 && len(c.kinds) == 0 {
		first := c.result.Skipped[0]
		return input.BadValue("faults", "%s: %s", first.Kind, first.Why)
	}
	c.kinds = c.kindsWhere(c.hasTarget)
	c.fitNemeses(batch)
	if c.isOneCycle && c.staging == nil {
		c.result.Settings.For = c.defaultLength()
	}
	c.fitTempoToMachine()
	c.result.Settings.Spacing = max(c.spacing(), c.stagingSpacing())
	if c.isSideBySide() {
		c.result.Settings.Spacing = sideSpacing
	}
	c.fitSpacingToRounds()
	planned := c.plannedKinds()
	for _, k := range c.kinds {
		if slices.Contains(planned, k) {
			c.result.Settings.Faults = append(c.result.Settings.Faults, k.Name)
		} else {
			c.result.Skipped = append(c.result.Skipped, tally.Skip{Kind: k.Name, Why: "the test is too short. Use --for " + c.neededTime().String(), IsNamed: slices.Contains(c.named, k.Name)})
		}
	}
	return nil
}

// neededTime returns a --for that has room for each kind of fault.
func (c *Call) neededTime() time.Duration {
	const mostSteps = 100
	s := &c.result.Settings
	defer func(given time.Duration) { s.For = given }(s.For)
	for i := 0; i < mostSteps && len(c.plannedKinds()) < len(c.kinds); i++ {
		s.For = (s.For + s.For/10 + time.Second).Truncate(time.Second)
	}
	return s.For
}

func (c *Call) skipLock(l *lock) {
	c.result.SkippedLocks = append(c.result.SkippedLocks, c.nameOf(l))
	c.locks = slices.DeleteFunc(c.locks, func(other *lock) bool { return other == l })
	c.listRows()
}

func (c *Call) skipKind(k *plan.Kind, why string) {
	if slices.Contains(c.kinds, k) {
		c.result.Skipped = append(c.result.Skipped, tally.Skip{Kind: k.Name, Why: why, IsNamed: slices.Contains(c.named, k.Name)})
		c.kinds = c.kindsWhere(func(other *plan.Kind) bool { return other != k })
	}
}
