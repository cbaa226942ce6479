package hammer

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
)

// This file chooses the evidence for each bug and each cause that random faults have shown.

// chooseEvidence shrinks only bugs, and only in deterministic simulation. A shard leaves that to the merge. The evidence
// of each other cause is its whole round.
func (r *Result) chooseEvidence(ctx context.Context, batch runner.Batch) error {
	var bugs []Failure
	shrinks := r.counts.World == scenario.Simulation && r.counts.Shard == nil
	for _, l := range r.counts.Locks() {
		l.Rows[0].Evidence = l.FirstEvidence()
		for _, f := range r.failuresOf(l) {
			if shrinks && slices.ContainsFunc(l.Bugs(), func(b tally.Bug) bool { return b.Name == f.About.Kind }) {
				bugs = append(bugs, f)
			}
		}
	}
	return onAllProcessors(ctx, batch.Jobs, bugs, func(f Failure) error { return shrink(ctx, batch, f.lock, f.evidence) })
}

// Failure is a bug or a cause that gets a failure file beside the page.
type Failure struct {
	// Run is the folder of the run that shows it. Name is the path of its file, without the extension.
	Run, Name string
	About     results.Incident

	lock     string // as in the name of a scenario
	evidence *tally.Evidence
}

// Failures returns those that the caller should pack. Save then names their files in the result.
func (r *Result) Failures() []Failure {
	return lists.FlatMap(r.counts.Locks(), r.failuresOf)
}

func (r *Result) failuresOf(l *tally.Lock) (all []Failure) {
	lock := scenario.Word(l.Rows[0].Folder)
	for _, e := range l.Rows[0].Evidence {
		all = append(all, Failure{
			Run: filepath.Join(r.Dir, e.Run), Name: filepath.Join(r.Dir, lock+"-"+scenario.Word(e.Kind)),
			About: results.Incident{Kind: e.Kind, Story: e.Story, Steps: e.Steps, From: e.From, To: e.To}, lock: lock, evidence: e,
		})
	}
	return all
}

// Packed notes the file of a failure, or why it has none.
func (f Failure) Packed(file string, err error) {
	if err != nil {
		f.evidence.Unsaved = err.Error()
		return
	}
	f.evidence.File = filepath.Base(file)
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
		if i := slices.IndexFunc(j.counts.Bugs, func(m tally.Bug) bool { return m.Name == e.Kind }); i >= 0 {
			e.Shrunk = j.counts.Bugs[i].Exhibit
		}
	}
	return nil
}
