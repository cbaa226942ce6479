package hammer

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"lockchaos/hammer/internal/tally"
	"lockchaos/history"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
)

// windDown is how long the runs may take after the end of the context, to heal their faults and read their resources.
const windDown = 15 * time.Second

// job is one run of a round. The round is its trial.
type job struct {
	scenario *scenario.Scenario
	key      results.Key
	row      *tally.Row
	run      *results.Assessment // nil if it was interrupted
	cutShort bool                // the user has ended its workers
	history  *history.History    // nil if it was not counted
	counts   *tally.Counts       // nil if it does not count
}

// jobsOf returns one run for each lock and guard. Only the locks behind an address take part when it moves.
func (c *Call) jobsOf(r round) (jobs []*job, err error) {
	for _, l := range c.subjects {
		if k := r.move(); k != nil && !k.AppliesTo(targetOf(l.Column)) {
			continue
		}
		for _, row := range l.rows {
			s, err := c.scenario(l.Column, "hammer", r, []string{row.Guard})
			if err != nil {
				return nil, err
			}
			jobs = append(jobs, &job{scenario: s, key: results.Key{Scenario: s.Name, Guard: row.Guard, Trial: r.number}, row: row})
		}
	}
	return jobs, nil
}

// runAndJudge gives each job its saved run, with the verdict of both checkers.
func runAndJudge(ctx context.Context, batch runner.Batch, jobs []*job) error {
	var keys []results.Key
	batch.Scenarios, batch.Progress = nil, runner.NoProgress{}
	for _, j := range jobs {
		keys, batch.Trials = append(keys, j.key), j.key.Trial
		batch.Scenarios = append(batch.Scenarios, j.scenario)
	}
	runs, err := runOnce(ctx, batch, keys)
	cutShort := ctx.Err() != nil
	if errors.Is(err, runner.ErrCommand) || cutShort && batch.Around != nil && len(runs) < len(keys) {
		runs = nil // a part of a simulated round would favour the first locks
	}
	for _, j := range jobs {
		if i := slices.IndexFunc(runs, func(a *results.Assessment) bool { return a.Key == j.key }); i >= 0 {
			j.run, j.cutShort = runs[i], cutShort
		}
	}
	return errors.Join(err, os.RemoveAll(filepath.Join(batch.Dir, results.SummaryFile)))
}

// runOnce does each run once, with the times of its scenario, however busy the machine is.
func runOnce(ctx context.Context, batch runner.Batch, keys []results.Key) ([]*results.Assessment, error) {
	next := runner.Round{Keys: keys, Jobs: batch.Jobs}
	if batch.Around == nil {
		next.Played = useFewThreads(min(batch.Jobs, len(keys)))
		defer next.Played()
		later, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
		defer cancel(nil)
		signal := ctx
		defer context.AfterFunc(signal, func() { time.AfterFunc(windDown, func() { cancel(context.Cause(signal)) }) })()
		batch.EndEarly, ctx = signal.Done(), later
	}
	_, runs, err := batch.RunRounds(ctx, func([]*results.Assessment) runner.Round {
		now := next
		next = runner.Round{}
		return now
	})
	return runs, err
}

var allThreads = runtime.GOMAXPROCS(0)

// useFewThreads limits the harness to one thread for each run, and to half of the processors. A run handles one message
// at a time. With more threads, Go would wake an idle one for each message, which only costs time.
func useFewThreads(runs int) (undo func()) {
	runtime.GOMAXPROCS(max(1, min(runs, allThreads/2)))
	return func() { runtime.GOMAXPROCS(allThreads) }
}
