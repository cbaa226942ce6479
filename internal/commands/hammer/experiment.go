package hammer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
)

// test is a plan while it runs.
type test struct {
	*Plan
	batch  runner.Batch
	meter  *meter
	result *Result
	played int // rounds so far, including those for the faults of a stuck run
}

// Run is the whole experiment. It works in batch.Dir, and batch comes from Batch. If progress is a terminal, columns
// is its width, and otherwise 0.
//
// The end of ctx ends the workers, and their round still counts. The result is nil if there is no answer, and may
// come with an error.
func (p *Plan) Run(ctx context.Context, batch runner.Batch, progress io.Writer, columns int) (*Result, error) {
	if err := p.fitToWorld(batch); err != nil {
		return nil, err
	}
	if batch.Throttle == nil && !batch.IsSimulated() {
		batch.Throttle = p.throttle()
	}
	planned := p.emptyResult()
	meter := p.newMeter(planned, batch, progress, columns)
	meter.start(ctx.Done())
	defer meter.stop()

	if err := p.learnLocks(ctx, batch); err != nil {
		return nil, err
	}
	if err := p.fitJobsToLease(ctx, batch); err != nil {
		return nil, err
	}
	t := &test{Plan: p, batch: batch, meter: meter, result: &Result{Dir: batch.Dir, counts: p.emptyResult()}}
	t.result.isExported = p.Search() != nil
	t.result.counts.Started = planned.Started
	err := t.playUnseen(ctx)
	if err == nil {
		err = p.mode.play(ctx, t)
	}
	if err == nil {
		err = t.measureYear(ctx)
	}
	err = withInterrupt(ctx, err)
	result, unsaved := t.result.finish(err)
	return result, errors.Join(err, unsaved)
}

// withInterrupt adds the reason why ctx has ended. It drops an error that only follows from that.
func withInterrupt(ctx context.Context, err error) error {
	switch why := context.Cause(ctx); {
	case why == nil, errors.Is(err, why):
		return err
	case errors.Is(err, context.Canceled):
		return why
	default:
		return errors.Join(why, err)
	}
}

// counted returns what the runs of a lock have shown so far.
func (t *test) counted(l *lock) *tally.Lock { return t.result.counts.Lock(l.name) }

// rowOf returns the row in which a job counts.
func (t *test) rowOf(j *job) *tally.Row {
	return lists.Find(t.counted(j.lock).Rows, func(row *tally.Row) bool { return row.Guard == j.guard })
}

// playRound runs, judges and counts some jobs, as many at a time as this machine carries. They start in their order.
func (t *test) playRound(ctx context.Context, jobs []*job) error {
	t.played++
	if err := t.assign(jobs); err != nil {
		return err
	}
	batch := forRepeats(t.batch, jobs)
	t.meter.follow(t.result.counts, t.tailsOf(jobs), t.lengthOf(batch, jobs))
	atOnce := len(jobs)
	if batch.IsSimulated() && t.mayRunOutOfMemory() { // save the counts after each run
		atOnce = max(1, batch.Jobs)
	}
	for some := range slices.Chunk(jobs, atOnce) {
		if err := t.runAndCount(ctx, batch, some); err != nil {
			return err
		}
	}
	return nil
}

// assign gives each job its scenario. If some count in the same row, the names of the later ones tell them apart.
func (t *test) assign(jobs []*job) error {
	for i, j := range jobs {
		l, name := j.lock, roundName
		if t.isSideBySide() || j.repeats > 0 || slices.ContainsFunc(jobs[:i], j.sharesRow) {
			name = fmt.Sprint(roundName, "-", i+1, "-", scenario.Word(j.round.faults[0].Kind.Name))
		}
		if j.repeats > 0 {
			name += fmt.Sprint("-repeat", j.repeats)
		}
		if j.hasSettings() {
			changed, err := t.withText(l, catalogue.Recommended(l.Deployment))
			if err != nil {
				return err
			}
			l = changed
		}
		s, err := t.experiment(l, j.round, name, j.guard)
		if err != nil {
			return err
		}
		j.assign(s, t.played)
	}
	return nil
}

func (j *job) sharesRow(other *job) bool { return other.lock == j.lock && other.guard == j.guard }

func (t *test) runAndCount(ctx context.Context, batch runner.Batch, jobs []*job) error {
	broken := runAndCheck(ctx, batch, jobs)
	for _, j := range jobs {
		if j.isRefused && t.counted(j.lock).Applies(catalogue.CrashWithSettings) {
			t.counted(j.lock).SetNotApplicable(catalogue.CrashWithSettings)
		}
	}
	if err := errors.Join(broken, t.keepEvidence(min(batch.Jobs, t.machine.processors), jobs)); err != nil {
		return err
	}
	t.meter.follow(t.result.counts, nil, 0)
	return t.result.saveSoFar()
}
