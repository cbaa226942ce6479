package hammer

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"lockchaos/hammer/internal/plan"
	"lockchaos/hammer/internal/tally"
	"lockchaos/history"
	"lockchaos/internal/input"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
	"lockchaos/workloads/workload"
)

// prepare fits the plan to the world of the batch.
func (c *Call) prepare(ctx context.Context, batch runner.Batch) error {
	c.result.Machine = batch.Machine
	c.skipLocks(batch.Scenarios)
	if err := c.skipKinds(batch.Scenarios); err != nil {
		return err
	}
	return c.findTokens(ctx, batch)
}

// skipLocks removes the locks that the world cannot run. possible has the samples that it can run.
func (c *Call) skipLocks(possible []*scenario.Scenario) {
	c.subjects = slices.DeleteFunc(c.subjects, func(l *subject) bool {
		if l.sampleIn(possible, withoutFaults) {
			return false
		}
		c.result.SkippedLocks = append(c.result.SkippedLocks, l.rows[0].Lock)
		return true
	})
	c.listRows()
}

// skipKinds removes the kinds of fault that one of the locks cannot get, so that all get the same.
func (c *Call) skipKinds(possible []*scenario.Scenario) error {
	skip := func(k *plan.Kind, why string) {
		c.result.Skipped = append(c.result.Skipped, tally.Skip{Kind: k.Name, Why: why})
	}
	asked := len(c.kinds)
	c.kinds = slices.DeleteFunc(slices.Clone(c.kinds), func(k *plan.Kind) bool {
		for _, l := range c.subjects {
			switch {
			case !l.sampleIn(c.samples, k.Name):
				skip(k, "chaos does not have this fault for "+l.Label())
			case !l.sampleIn(possible, k.Name):
				skip(k, "it needs agents, and "+l.rows[0].Lock+" runs on plain servers")
			default:
				continue
			}
			return true
		}
		return false
	})
	if asked > 0 && len(c.kinds) == 0 {
		first := c.result.Skipped[0]
		return input.BadValue("faults", "%s: %s", first.Kind, first.Why)
	}
	if c.whole && c.staging == nil {
		c.result.Settings.For = c.defaultLength()
	}
	c.result.Settings.Spacing = max(c.spacing(), c.stagingSpacing())
	planned := c.plannedKinds()
	for _, k := range c.kinds {
		if !slices.Contains(planned, k) {
			skip(k, "--for leaves no time")
		}
	}
	return nil
}

// findTokens lets each external lock give a few grants. Only they show whether it has fencing tokens.
func (c *Call) findTokens(ctx context.Context, batch runner.Batch) error {
	for _, l := range c.subjects {
		if !l.External() {
			continue
		}
		h, err := c.tryOut(ctx, batch, l)
		if err != nil {
			return fmt.Errorf("try out %s: %w", l.Label(), err)
		}
		hasTokens := slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Token != 0 })
		if err := c.setRows(l, hasTokens); err != nil {
			return err
		}
	}
	return nil
}

func (c *Call) tryOut(ctx context.Context, batch runner.Batch, l *subject) (*history.History, error) {
	s, err := c.scenario(l.Column, withoutFaults, round{}, []string{workload.None})
	if err != nil {
		return nil, err
	}
	s.Hosts, s.Workload.Work, s.Workload.Patient = 1, nil, false
	run := runner.Run{Name: s.Name, World: batch.WorldName, Scenario: s, Guard: workload.None, Seed: batch.Seed, Keep: new(history.History)}
	if run.Dir, err = filepath.Abs("."); err != nil {
		return nil, err
	}
	run.Logs = filepath.Join(batch.Dir, results.LogsDir)
	if err := os.MkdirAll(run.Logs, 0o755); err != nil {
		return nil, err
	}
	defer os.RemoveAll(run.Logs)
	return run.Keep, run.Do(ctx, batch.World, io.Discard)
}
