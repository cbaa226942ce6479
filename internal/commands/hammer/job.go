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
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/sys/standstill"
)

// job is one run: a round for one lock with one guard.
type job struct {
	lock  *lock
	guard string
	round round

	scenario *scenario.Scenario
	key      results.Key
	run      *results.Assessment // nil if it was interrupted
	cutShort bool                // the user has ended its workers
	history  *history.History    // nil if it was not counted
	counts   *tally.Counts       // nil if it does not count
}

// jobsOf returns one job for each lock and guard. If a kind has the round to itself, only its locks take part.
func (p *Plan) jobsOf(r round) (jobs []*job) {
	for _, l := range p.locks {
		if k := r.alone(); l.unseen != "" || k != nil && !k.AppliesTo(l.target()) || r.isOnFollower() && !l.target().HasLeader {
			continue
		}
		for _, guard := range l.guards {
			if !p.skipsRound(l, guard, r) {
				r.hasFewWorkers = p.settings.IsFastCrowd() && guard != p.firstGuard(l)
				jobs = append(jobs, &job{lock: l, guard: guard, round: r})
			}
		}
	}
	return jobs
}

// isOptional reports whether a job only measures an outage that a stretched hold may have hidden.
func (j *job) isOptional() bool {
	k := j.round.alone()
	return j.round.isWatched() && k != nil && plan.HasStretchedRound(k) && k.Combines == nil
}

// hasSettings reports whether the workers get the client settings that we recommend.
func (j *job) hasSettings() bool { return j.round.alone() == catalogue.CrashWithSettings }

// mayJoin reports whether the jobs of two rounds may run at the same time. An old library may refuse our settings, which
// ends all runs beside it.
func (j *job) mayJoin(other *job) bool {
	isShort := func(j *job) bool {
		return len(j.round.faults) == 1 && j.round.length == 0 && !(j.hasSettings() && j.lock.External())
	}
	return isShort(j) && isShort(other)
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
	running, isSimulated := ctx, batch.IsSimulated()
	if !isSimulated {
		var stop func()
		running, stop = windingDown(ctx)
		defer stop()
		batch.EndEarly = ctx.Done()
		r.Together = batch.Gate == nil // with a gate, the first servers would idle until the last have started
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

// count counts the verdict of a saved job. A run that has failed adds only its error.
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
	return j.countHistory(h, j.run.Verdict)
}

// countHistory sets the counts of a job. v is nil if the checker has not judged the run yet.
func (j *job) countHistory(h *history.History, v *checker.Verdict) error {
	run, err := toCount(h, j.scenario, v)
	if err != nil {
		return err
	}
	run.Dir, run.Round = j.path(), j.key.Trial
	j.counts = tally.Count(run)
	return nil
}
