package hammer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"lockchaos/history"
	"lockchaos/internal/concurrent"
	"lockchaos/internal/input"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
	"lockchaos/versus/hammer/internal/tally"
	"lockchaos/versus/internal/plan"
	"lockchaos/workloads/workload"
)

// Run runs all rounds in batch.Dir, and saves the result after each. batch comes from Batch. If progress is a
// terminal, columns is its width, and otherwise 0.
//
// The end of ctx ends the workers, and their round still counts. After an error, done says whether there is a result.
func (c *Call) Run(ctx context.Context, batch runner.Batch, progress io.Writer, columns int) (done bool, err error) {
	c.result.Machine = batch.Machine
	c.skipLocks(batch.Scenarios)
	if err := c.skipKinds(batch.Scenarios); err != nil {
		return false, err
	}
	if err := c.findTokens(ctx, batch); err != nil {
		return false, err
	}
	meter := startMeter(c.result, progress, columns)
	defer meter.stop()
	for r := range c.rounds {
		if err = cmp.Or(err, context.Cause(ctx)); err != nil {
			break
		}
		c.result.Unfinished = "it has not ended"
		err = c.runRound(ctx, batch, r, meter)
		if err == nil {
			err = c.saveCounts(batch.Dir)
		}
	}
	c.result.Unfinished = ""
	if why := cmp.Or(context.Cause(ctx), err); why != nil {
		c.result.Unfinished = why.Error()
	}
	if c.result.Rounds == 0 {
		return false, err
	}
	return true, errors.Join(err, c.save(batch.Dir))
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
		if !l.isExternal() {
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
	s.Hosts, s.Workload.Work = 1, nil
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

// windDown is how long the runs may take after the end of the context, to heal their faults and read their resources.
const windDown = 15 * time.Second

// job is one run of a round.
type job struct {
	key    results.Key
	row    *tally.Row
	run    *results.Assessment // nil if it was interrupted
	counts *tally.Counts       // nil if it does not count
}

// runRound runs one round of each row, and adds its counts. The round is the trial of these runs.
func (c *Call) runRound(ctx context.Context, batch runner.Batch, r round, meter *meter) error {
	var jobs []*job
	var keys []results.Key
	batch.Scenarios, batch.Trials, batch.Progress = nil, r.number, runner.NoProgress{}
	for _, l := range c.subjects {
		s, err := c.scenario(l.Column, "hammer", r, l.guards())
		if err != nil {
			return err
		}
		batch.Scenarios = append(batch.Scenarios, s)
		for _, row := range l.rows {
			key := results.Key{Scenario: s.Name, Guard: row.Guard, Trial: r.number}
			jobs, keys = append(jobs, &job{key: key, row: row}), append(keys, key)
		}
	}
	meter.follow(batch.Dir, jobs)
	runs, err := runOnce(ctx, batch, keys)
	cutShort := ctx.Err() != nil
	for _, j := range jobs {
		if i := slices.IndexFunc(runs, func(a *results.Assessment) bool { return a.Key == j.key }); i >= 0 {
			j.run = runs[i]
		}
	}
	if errors.Is(err, runner.ErrCommand) || cutShort && batch.Around != nil && len(runs) < len(keys) {
		runs = nil // a part of a simulated round would favour the first locks
	}
	if runs != nil {
		err = errors.Join(err, concurrent.Each(jobs, func(j *job) error { return j.count(cutShort) }))
	}
	err = errors.Join(err, c.keepEvidence(batch.Dir, jobs, meter))
	return errors.Join(err, os.RemoveAll(filepath.Join(batch.Dir, results.SummaryFile)))
}

// runOnce does each run once, with the times of its scenario, however busy the machine is.
func runOnce(ctx context.Context, batch runner.Batch, keys []results.Key) ([]*results.Assessment, error) {
	if batch.Around == nil {
		later, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
		defer cancel(nil)
		signal := ctx
		defer context.AfterFunc(signal, func() { time.AfterFunc(windDown, func() { cancel(context.Cause(signal)) }) })()
		batch.EndEarly, ctx = signal.Done(), later
	}
	_, runs, err := batch.RunRounds(ctx, func([]*results.Assessment) runner.Round {
		next := runner.Round{Keys: keys, Jobs: batch.Jobs}
		keys = nil
		return next
	})
	return runs, err
}
