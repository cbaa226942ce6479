package hammer

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
)

// This file saves a failure file for each bug and each cause that random faults have shown.

// saveFailure is the field SaveFailure of Options.
type saveFailure = func(run, name string, about results.Incident) (file string, err error)

// saveCauses shrinks only bugs, and only in deterministic simulation. A shard leaves that to the merge. Each other file
// has its whole round. saveCauses needs only the result of the call.
func (c *Call) saveCauses(ctx context.Context, batch runner.Batch) error {
	type cause struct {
		lock string // as in the name of a scenario
		*tally.Evidence
	}
	var all, bugs []cause
	shrinks := c.result.World == scenario.Simulation && c.result.Shard == nil
	for _, l := range c.result.Locks() {
		l.Rows[0].Evidence = l.FirstEvidence()
		for _, e := range l.Rows[0].Evidence {
			folder, _, _ := strings.Cut(e.Run, "/")
			x := cause{scenario.Word(strings.TrimSuffix(folder, ".hammer")), e}
			all = append(all, x)
			if shrinks && slices.ContainsFunc(l.Mistakes(), func(m tally.Mistake) bool { return m.Name == e.Kind }) {
				bugs = append(bugs, x)
			}
		}
	}
	err := onAllProcessors(ctx, batch.Jobs, bugs, func(x cause) error { return shrink(ctx, batch, x.lock, x.Evidence) })
	if c.saveFailure == nil {
		return err
	}
	_ = onAllProcessors(context.WithoutCancel(ctx), batch.Jobs, all, func(x cause) error { // the answer has each error
		name := filepath.Join(batch.Dir, x.lock+"-"+scenario.Word(x.Kind))
		about := results.Incident{Kind: x.Kind, Story: x.Story, From: x.From, To: x.To}
		if file, err := c.saveFailure(filepath.Join(batch.Dir, x.Run), name, about); err != nil {
			x.Unsaved = err.Error()
		} else {
			x.File = filepath.Base(file)
		}
		return nil
	})
	return err
}

// shrink replaces the evidence of a bug by the smallest run that it finds. It has a smaller budget than chaos shrink.
func shrink(ctx context.Context, batch runner.Batch, lock string, e *tally.Evidence) error {
	m, whole, err := results.Repeatable(filepath.Join(batch.Dir, e.Run))
	if err != nil {
		return err
	}
	k := &runner.Shrinker{
		Bubble: batch.Around, World: batch.World, Guard: m.Guard, Seed: m.Seed, Seeds: 5, Kind: e.Kind, Budget: 400,
		Incidents: IncidentsIn,
	}
	err = k.Shrink(ctx, whole)
	found := k.Found()
	if err != nil || found.Scenario == nil {
		return err
	}
	found.Scenario.Name = lock + "/" + e.Kind
	j := new(job)
	j.assign(found.Scenario, 1)
	batch.Seed = found.Seed
	if err := errors.Join(j.repeatOnDisk(context.WithoutCancel(ctx), batch), j.count()); err != nil {
		return err
	}
	if small := j.counts.EvidenceOf(e.Kind); small != nil {
		*e = *small
		e.Fewest = new(len(j.scenario.Faults))
		if i := slices.IndexFunc(j.counts.Mistakes, func(m tally.Mistake) bool { return m.Name == e.Kind }); i >= 0 {
			e.Shrunk = j.counts.Mistakes[i].Exhibit
		}
	}
	return nil
}
