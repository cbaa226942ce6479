package hammer

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/sys/standstill"
)

// job is one run: a round for one lock with one guard.
type job struct {
	lock  *lock
	row   *tally.Row
	round round

	scenario *scenario.Scenario
	key      results.Key
	run      *results.Assessment // nil if it was interrupted
	staging  *Staging            // nil on servers of ours
	cutShort bool                // the user has ended its workers
	history  *history.History    // nil if it was not counted
	counts   *tally.Counts       // nil if it does not count
}

// jobsOf returns one job for each lock and guard. If a kind has the round to itself, only its locks take part.
func (c *Call) jobsOf(r round) (jobs []*job) {
	for _, l := range c.locks {
		if k := r.alone(); l.isUnseen || k != nil && !k.AppliesTo(l.target()) {
			continue
		}
		if r.isOptional() && l.knowsOutage(r.alone()) {
			continue
		}
		for _, row := range l.rows {
			if !c.skipsRound(l, row, r) {
				jobs = append(jobs, &job{lock: l, row: row, round: r, staging: c.staging})
			}
		}
	}
	return jobs
}

// knowsOutage reports whether a stretched try has already shown what a kind does to the work.
func (l *lock) knowsOutage(k *plan.Kind) bool {
	tries := (&tally.Lock{Rows: l.rows}).Cell(k)
	return tries.Where(func(t tally.Try) bool { return t.Hold == tally.Stretched }).WorstWork() != tally.Untested
}

// hadBadLuck reports whether a kind is untested for a reason that another try may not have. Its holder had more than a
// bare majority or came too late for the old master, or all rivals were still at work that had outlasted their lease.
func (j *job) hadBadLuck(k *plan.Kind, s tally.Settings) bool {
	tries := (&tally.Lock{Rows: j.lock.rows}).Cell(k)
	missed := tries.Where(func(t tally.Try) bool {
		return t.Reason == tally.NotBare || t.Reason == tally.MissedMoment || t.Reason == tally.NoRival && s.MostWork > s.TTL
	})
	return len(missed) > 0 && tries.Worst() == tally.Untested
}

// leftOver returns jobs for the faults that stuck runs have not reached. A kind that has left the lock itself stuck
// has shown enough.
func leftOver(ended []*job) (jobs []*job) {
	for _, j := range ended {
		if j.counts == nil || j.counts.LastTry.Number == 0 || j.counts.Stuck == nil && j.counts.LastTry.Work != tally.Stuck {
			continue
		}
		last := j.counts.LastTry
		var shown *plan.Kind
		if !last.StuckFence {
			shown = plan.Find(last.Kind)
		}
		rest := j.round.after(last.Number, shown)
		if slices.ContainsFunc(rest.faults, func(f plan.Fault) bool { return f.Kind.AppliesTo(j.lock.target()) }) {
			jobs = append(jobs, &job{lock: j.lock, row: j.row, round: rest, staging: j.staging})
		}
	}
	return jobs
}

// assign gives a job its scenario, and the number that its folder and its seed follow.
func (j *job) assign(s *scenario.Scenario, number int) {
	j.scenario, j.key = s, results.Key{Scenario: s.Name, Guard: s.Guards[0], Trial: number}
}

func (j *job) path() string { return filepath.ToSlash(j.key.Path()) }

// runAndCheck gives each job its saved run, with the verdict of Porcupine and of the checker. It does each run once,
// with the times of its scenario, however busy the machine is.
func runAndCheck(ctx context.Context, batch runner.Batch, jobs []*job) error {
	r := runner.Round{Jobs: batch.Jobs}
	batch.Scenarios = nil
	for _, j := range jobs {
		r.Keys, batch.Trials = append(r.Keys, j.key), j.key.Trial
		batch.Scenarios = append(batch.Scenarios, j.scenario)
	}
	running, isSimulated := ctx, batch.Around != nil
	if !isSimulated {
		var stop func()
		running, stop = windingDown(ctx)
		defer stop()
		batch.EndEarly = ctx.Done()
		if batch.Gate == nil { // with a gate, the first servers would idle until the last have started
			r.Played = func() {}
		}
	}
	runs, err := batch.RunRound(running, r)
	cutShort := ctx.Err() != nil
	if errors.Is(err, runner.ErrCommand) || errors.Is(err, standstill.Err) || cutShort && isSimulated && len(runs) < len(jobs) {
		return err // a part of a simulated round would favour the first locks
	}
	for _, j := range jobs {
		if i := slices.IndexFunc(runs, func(a *results.Assessment) bool { return a.Key == j.key }); i >= 0 {
			j.run, j.cutShort = runs[i], cutShort
		}
	}
	return err
}

// windDown is how long the runs may take after an interrupt, to heal their faults and read their resources.
const windDown = 15 * time.Second

// windingDown returns a context that ends windDown after ctx.
func windingDown(ctx context.Context) (later context.Context, stop func()) {
	later, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	forget := context.AfterFunc(ctx, func() { time.AfterFunc(windDown, func() { cancel(context.Cause(ctx)) }) })
	return later, func() {
		forget()
		cancel(nil)
	}
}

// count counts the saved history of a job. A run that has failed adds only its error.
func (j *job) count() error {
	switch {
	case j.run == nil, j.cutShort && (j.run.Verdict == nil || j.run.Verdict.Counts.Acquires == 0):
		return nil
	case j.run.Error != "":
		j.counts = &tally.Counts{Error: &tally.Problem{Words: j.run.Error, Run: j.path()}}
		return nil
	}
	h, err := history.Open(results.HistoryPath(j.run.Dir))
	if err != nil {
		return err
	}
	j.history = h
	j.counts, err = tally.Count(j.toCount(h, j.run.Verdict))
	return err
}

// toCount describes the run of a job. v may be nil.
func (j *job) toCount(h *history.History, v *checker.Verdict) tally.Run {
	run := tally.RunOf(h, j.scenario)
	run.Verdict, run.Dir = v, j.path()
	run.Round, run.CutShort = j.key.Trial, j.cutShort
	if s := j.staging; s != nil && s.NameMoved != nil {
		run.NameMoved, run.Client = s.NameMoved() != nil, j.lock.Client
	}
	return run
}
