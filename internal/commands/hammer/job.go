package hammer

import (
	"context"
	"errors"
	"path/filepath"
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
	"lockchaos/internal/text/lists"
)

// job is one run: a round for one lock with one guard.
type job struct {
	lock  *lock
	guard string
	round round
	// repeats counts the earlier runs of its faults, which this machine has disturbed.
	repeats int
	// isRemedy is set if it tries the setting of a client. isRefused is set if the version of the client lacks its settings.
	isRemedy, isRefused bool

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
func (p *Plan) isOptional(j *job) bool {
	k := j.round.alone()
	return !p.isSideBySide() && j.round.isWatched() && k != nil && plan.HasStretchedRound(k) && k.Combines == nil
}

// hasSettings reports whether the workers get the client settings that we recommend.
func (j *job) hasSettings() bool { return j.round.alone() == catalogue.CrashWithSettings }

// assign gives a job its scenario, and the number that its folder and its seed follow.
func (j *job) assign(s *scenario.Scenario, number int) {
	j.scenario, j.key = s, results.Key{Scenario: s.Name, Guard: s.Guards[0], Trial: number}
}

func (j *job) path() string { return filepath.ToSlash(j.key.Path()) }

// runAndCheck gives each job its saved run, with the verdict of Porcupine and of the checker. It does each run once,
// with the times of its scenario, however busy the machine is. A refused job gets no run.
func runAndCheck(ctx context.Context, batch runner.Batch, jobs []*job) error {
	r := runner.Round{Jobs: batch.Jobs}
	jobOf := func(k results.Key) *job { return lists.Find(jobs, func(j *job) bool { return j.key == k }) }
	r.Spares = func(k results.Key) bool {
		j := jobOf(k)
		j.isRefused = j.hasSettings() || j.isRemedy
		return j.isRefused
	}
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
	}
	runs, err := batch.RunRound(running, r)
	cutShort := ctx.Err() != nil
	if errors.Is(err, runner.ErrCommand) || errors.Is(err, standstill.Err) || cutShort && isSimulated && len(runs) < len(jobs) {
		return err // a part of a simulated round would favour the first locks
	}
	for _, a := range runs {
		if j := jobOf(a.Key); !j.isRefused {
			j.run, j.cutShort = a, cutShort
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
	case j.run.Indexed != nil:
		j.history = j.run.Indexed.History
		return j.setCounts(countable(j.run.Indexed, j.scenario, j.run.Verdict))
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
	return j.setCounts(toCount(h, j.scenario, v))
}

func (j *job) setCounts(run tally.Run, err error) error {
	if err != nil {
		return err
	}
	run.Dir, run.Round = j.path(), j.key.Trial
	j.counts = tally.Count(run)
	return nil
}
