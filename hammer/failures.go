package hammer

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/concurrent"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
)

// This file saves a failure file for each bug and each cause that random faults have shown.

// saveCauses shrinks only bugs, and only in deterministic simulation. Each other file has its whole round.
func (c *Call) saveCauses(ctx context.Context, batch runner.Batch) error {
	type cause struct {
		lock *lock
		*tally.Evidence
	}
	var all, bugs []cause
	for _, l := range c.locks {
		counted := &tally.Lock{Rows: l.rows}
		l.rows[0].Evidence = counted.FirstEvidence()
		for _, e := range l.rows[0].Evidence {
			all = append(all, cause{l, e})
			isBug := slices.ContainsFunc(counted.Mistakes(), func(m tally.Mistake) bool { return m.Name == e.Kind })
			if isBug && batch.Around != nil {
				bugs = append(bugs, cause{l, e})
			}
		}
	}
	err := onAllProcessors(ctx, bugs, func(x cause) error { return shrink(ctx, batch, x.lock, x.Evidence) })
	if c.saveFailure == nil {
		return err
	}
	_ = concurrent.Each(all, func(x cause) error { // the answer has each error
		name := filepath.Join(batch.Dir, scenario.Word(x.lock.Name)+"-"+x.Kind)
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
func shrink(ctx context.Context, batch runner.Batch, l *lock, e *tally.Evidence) error {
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
	found.Scenario.Name = l.Name + "/" + e.Kind
	j := &job{lock: l}
	j.assign(found.Scenario, 1)
	batch.Seed = found.Seed
	if err := errors.Join(j.repeatOnDisk(context.WithoutCancel(ctx), batch), j.count()); err != nil {
		return err
	}
	if small := j.counts.EvidenceOf(e.Kind); small != nil {
		*e = *small
		e.Fewest = new(len(j.scenario.Faults))
	}
	return nil
}
