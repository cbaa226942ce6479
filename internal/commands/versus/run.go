package versus

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"time"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/commands/versus/load"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/commands/versus/rounds"
	"lockchaos/internal/commands/versus/search"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/sys/worker"
)

// Batch returns the runs of the plan. The caller adds their world and their directory.
func (c *Comparison) Batch() runner.Batch {
	each := 6 // these runs mostly wait for a lease to end, so a longer one allows more of them
	t := c.plan.Table
	// The nodes of a cluster gossip all the time, and the host of a library may start a virtual machine.
	if slices.ContainsFunc(t.Locks, func(l *result.Lock) bool { return l.System.Sharded || l.External() }) {
		each = 3
	}
	jobs := each * runtime.NumCPU()
	if t.Settings.TTL >= 8*time.Second {
		jobs *= 2
	}
	return runner.Batch{WorldName: t.World, Scenarios: append(c.plan.Scenarios(), samplesOf(c.hammer)...), Trials: 1, Jobs: jobs, Seed: experiment.DefaultSeed, Suite: result.Suite}
}

// Run measures all parts of the table. On real servers, it does one after the other, so that they do not disturb
// each other. The searches and random moments run in copies of this program, whose arguments are args and a shard. These copies
// must call Sample.
//
// After an error, done says whether the table has results anyway, and its pages are saved.
func (c *Comparison) Run(ctx context.Context, batch runner.Batch, args []string, progress io.Writer) (done bool, err error) {
	t := c.plan.Table
	t.Machine = batch.Machine
	forHammer := batch // search replaces the scenarios
	gate := load.NewGate()
	gate.Helped = t.World == scenario.Remote
	began := time.Now()
	if t.World != scenario.Simulation {
		fmt.Fprintln(progress, "measuring the cost of each lock")
		if err := c.measure(ctx, batch, gate); err != nil {
			return false, err
		}
	}
	turn := time.Since(began)
	var unfinished error
	announce(progress, "searching for failures in the simulation", c.plan.Pieces(), func(count func()) {
		unfinished = c.search(ctx, &batch, args, count)
	})
	runs := rounds.New(c.plan)
	if t.World == scenario.Simulation {
		c.Dir, c.Runs, err = batch.RunRounds(ctx, func(done []*results.Assessment) runner.Round {
			keys, _ := runs.Next(done)
			return runner.Round{Keys: keys}
		})
	} else {
		err = c.runOnServers(ctx, runs, batch, gate, turn, progress)
	}
	if len(c.Runs) == 0 || errors.Is(err, runner.ErrCommand) {
		return false, err
	}
	runs.Read(c.Runs)
	var scripted *hammer.Result
	if err == nil && ctx.Err() == nil {
		scripted, err = c.runScripted(ctx, forHammer, progress)
	}
	if t.World == scenario.Simulation && !c.keepRuns {
		err = errors.Join(err, c.trim())
	}
	c.count(scripted)
	if err == nil && ctx.Err() == nil {
		err = c.measureRemedies(ctx, forHammer, progress)
	}
	if why := cmp.Or(context.Cause(ctx), unfinished); why != nil {
		t.Unfinished = why.Error()
	}
	unsaved := t.Trials.SavePicture(c.Dir)
	t.HasPicture = t.Trials.HasPicture
	c.answer.Conclude()
	return true, errors.Join(cmp.Or(err, unfinished), unsaved, c.save())
}

// laterTurns is how often the cost is measured after the runs, at most. One turn is spare, for a busy machine.
const laterTurns = 3

func (c *Comparison) measure(ctx context.Context, batch runner.Batch, gate *load.Gate) error {
	err := rounds.Measure(ctx, batch.World, c.plan, func(f func()) bool { return gate.Undisturbed(ctx, f) })
	if err != nil {
		return &process.SettingError{Err: err}
	}
	return nil
}

// runOnServers makes all runs, and then measures the cost again. turn is the time of one such measurement.
func (c *Comparison) runOnServers(ctx context.Context, runs *rounds.Rounds, batch runner.Batch, gate *load.Gate, turn time.Duration, progress io.Writer) (err error) {
	left := newEstimate(batch.Progress, runs)
	left.room = roomOf(batch)
	left.after = (laterTurns - 1) * turn
	batch.Progress = left
	fewest := min(batch.Jobs, 2*runtime.NumCPU()) // this many runs go on however busy the machine is
	admit := func(ctx context.Context) { gate.Admit(ctx, func() bool { return left.underWay() >= fewest }) }
	fewer := batch.Jobs
	c.Dir, c.Runs, err = batch.RunRounds(ctx, func(done []*results.Assessment) runner.Round {
		keys, repeats := runs.Next(done)
		round := runner.Round{Keys: keys, Jobs: batch.Jobs, Admit: admit}
		if repeats && len(keys) > 0 {
			fewer = max(fewer*2/3, fewest)
			if fewer == fewest && gate.IsCalm() { // so only our own runs can have disturbed each other
				fewest, fewer = 1, 1
			}
			round.Jobs = fewer
			fmt.Fprintf(progress, "repeating the runs that gave no clear result, at most %d at a time\n", fewer)
		}
		left.begin(round)
		return round
	})
	if err == nil {
		fmt.Fprintln(progress, "measuring the cost again")
	}
	for i := 0; i < laterTurns && err == nil; i++ {
		err = c.measure(ctx, batch, gate)
	}
	return err
}

// search collects the searches and the random moments from copies of this program. It gives the batch the ways that
// have broken a lock.
func (c *Comparison) search(ctx context.Context, batch *runner.Batch, args []string, count func()) error {
	calls := make([][]string, runtime.NumCPU())
	for i := range calls {
		calls[i] = append(slices.Clone(args), results.Shard{Index: i, Of: len(calls)}.String())
	}
	var samples []search.Sample
	err := worker.Collect(ctx, calls, func(s search.Sample) {
		samples = append(samples, s)
		count()
	})
	planned := c.plan.Scenarios()
	err = errors.Join(err, c.plan.Take(samples))
	leftOut := func(s *scenario.Scenario) bool { // because this machine cannot run it
		isSame := func(other *scenario.Scenario) bool { return other.Name == s.Name }
		return slices.ContainsFunc(planned, isSame) && !slices.ContainsFunc(batch.Scenarios, isSame)
	}
	batch.Scenarios = slices.DeleteFunc(c.plan.Scenarios(), leftOut)
	return err
}

func (c *Comparison) save() (err error) {
	for format, ending := range endings {
		var page bytes.Buffer
		err = errors.Join(err, c.Write(&page, format, 0), results.SaveBytes(c.Dir, result.Suite+ending, page.Bytes()))
	}
	return err
}
