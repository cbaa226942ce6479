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

	"lockchaos/cluster/local/process"
	"lockchaos/internal/worker"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
	"lockchaos/versus/internal/load"
	"lockchaos/versus/internal/table"
)

// Batch returns the runs of the plan. The caller adds their world and their directory.
func (c *Comparison) Batch() runner.Batch {
	each := 6 // these runs mostly wait for a lease to end, so a longer one allows more of them
	if c.table.Heavy() {
		each = 3
	}
	jobs := each * runtime.NumCPU()
	if c.table.Settings.TTL >= 8*time.Second {
		jobs *= 2
	}
	return runner.Batch{WorldName: c.table.World, Scenarios: c.table.Scenarios(), Trials: 1, Jobs: jobs, Seed: runner.DefaultSeed, Suite: table.Suite}
}

// Run measures all parts of the table. On real servers, it does one after the other, so that they do not disturb
// each other. The random moments run in copies of this program, whose arguments are args and a shard. These copies
// must call Sample.
//
// After an error, done says whether the table has results anyway, and its pages are saved.
func (c *Comparison) Run(ctx context.Context, batch runner.Batch, args []string, progress io.Writer) (done bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	t := c.table
	t.Machine = batch.Machine
	simulated := make(chan simulation, 1)
	if t.World == scenario.Simulation {
		go func() { simulated <- simulate(ctx, args) }()
		c.Dir, c.Runs, err = batch.RunRounds(ctx, func(done []*results.Assessment) runner.Round {
			keys, _ := t.Next(done)
			return runner.Round{Keys: keys}
		})
	} else {
		err = c.runOnServers(ctx, batch, progress)
	}
	if len(c.Runs) == 0 || errors.Is(err, runner.ErrCommand) {
		return false, err
	}
	t.Read(c.Runs)
	if t.World != scenario.Simulation {
		fmt.Fprintln(progress, "simulating random moments")
		simulated <- simulate(ctx, args)
	}
	s := <-simulated
	if why := cmp.Or(context.Cause(ctx), s.err); why != nil {
		t.Unfinished = why.Error()
	}
	t.Count(s.samples)
	err = cmp.Or(err, s.err)
	if t.World == scenario.Simulation && !c.keepRuns {
		err = errors.Join(err, c.trim())
	}
	t.Conclude()
	return true, errors.Join(err, c.save())
}

// costTries is how often the cost is measured after the runs, if the machine has disturbed it.
const costTries = 2

func (c *Comparison) runOnServers(ctx context.Context, batch runner.Batch, progress io.Writer) (err error) {
	t, gate := c.table, load.NewGate()
	measure := func() error {
		err := t.Measure(ctx, batch.World, func(f func()) bool { return gate.Undisturbed(ctx, f) })
		if err != nil {
			return &process.SettingError{Err: err}
		}
		return nil
	}
	fmt.Fprintln(progress, "measuring the cost of each lock")
	if err := measure(); err != nil {
		return err
	}
	left := newEstimate(batch.Progress, t)
	batch.Progress = left
	fewest := min(batch.Jobs, 2*runtime.NumCPU()) // this many runs go on however busy the machine is
	admit := func(ctx context.Context) { gate.Admit(ctx, func() bool { return left.underWay() >= fewest }) }
	fewer := batch.Jobs
	c.Dir, c.Runs, err = batch.RunRounds(ctx, func(done []*results.Assessment) runner.Round {
		keys, repeats := t.Next(done)
		round := runner.Round{Keys: keys, Jobs: batch.Jobs, Admit: admit}
		if repeats && len(keys) > 0 {
			fewer = max(fewer*2/3, fewest)
			round.Jobs = fewer
			fmt.Fprintf(progress, "repeating the runs without a clean result, at most %d at a time\n", fewer)
		}
		left.begin(round)
		return round
	})
	for i := 0; i < costTries && err == nil; i++ {
		err = measure()
	}
	return err
}

type simulation struct {
	samples []table.Sample
	err     error
}

// simulate collects the random moments from copies of this program.
func simulate(ctx context.Context, args []string) (s simulation) {
	if ctx.Err() != nil {
		return s
	}
	calls := make([][]string, runtime.NumCPU())
	for i := range calls {
		calls[i] = append(slices.Clone(args), results.Shard{Index: i, Of: len(calls)}.String())
	}
	s.err = worker.Collect(ctx, calls, func(part []table.Sample) { s.samples = append(s.samples, part...) })
	return s
}

func (c *Comparison) save() (err error) {
	for format, ending := range endings {
		var page bytes.Buffer
		err = errors.Join(err, c.Write(&page, format, 0), results.SaveBytes(c.Dir, table.Suite+ending, page.Bytes()))
	}
	return err
}
