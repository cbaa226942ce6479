package cli

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report"
	"lockchaos/internal/sys/standstill"
	"lockchaos/internal/sys/worker"
	"lockchaos/internal/text/plural"
)

// maxSeeds is the maximum number of seeds in one call.
const maxSeeds = 10_000_000

// seedRange parses "1-2000" or "421".
func seedRange(s string) (results.SeedRange, error) {
	from, to, ok := strings.Cut(s, "-")
	if !ok {
		to = from
	}
	first, err1 := strconv.ParseInt(from, 10, 64)
	last, err2 := strconv.ParseInt(to, 10, 64)
	if err1 != nil || err2 != nil || first < 0 || last < first || last-first >= maxSeeds {
		return results.SeedRange{}, fmt.Errorf("--seeds %q: expected a range like 1-2000, of at most %d seeds", s, maxSeeds)
	}
	return results.SeedRange{First: first, Last: last}, nil
}

// sweepPart runs one part of the seeds in this process, and writes a line of JSON for each run. It
// runs in the children of sweep, and does not return.
func (f runFlags) sweepPart(list []*scenario.Scenario, seeds results.SeedRange, out io.Writer) {
	simulateUntil(context.Background(), nil, func(bubble func(func())) int {
		w := bufio.NewWriter(out)
		enc := json.NewEncoder(w)
		// Count offsets, not seeds: after the largest seed, the next one would overflow.
		for n := int64(f.part.Index); n <= seeds.Last-seeds.First; n += int64(f.part.Of) {
			seed := seeds.First + n
			for _, s := range list {
				for _, g := range f.guardsOf(s) {
					done := runner.RunSeed(bubble, runner.Simulated, s, g, seed)
					if err := errors.Join(enc.Encode(done), w.Flush()); err != nil {
						return exit.Finish(exit.Harness(err)) // the parent process no longer reads the output
					}
					if standstill.In(done.Error) { // each further one would take many seconds
						return exit.Finish(exit.Harness(errors.New(done.Error)))
					}
				}
			}
		}
		return results.ExitExpected
	})
}

// sweep runs a range of seeds, or a shard of it, in several single-threaded child processes. One
// run has little parallel work, so more threads would cost more time than they save.
func (f runFlags) sweep(ctx context.Context, args []string, found *selection, seeds results.SeedRange, out io.Writer) error {
	sweep := runner.NewSweep(found.scenarios, f.guardsOf, seeds, f.part)
	if len(sweep.Tallies) == 0 {
		return exit.Usage(runner.ErrNothing)
	}
	sweep.Suite, sweep.Machine = found.suite, results.ThisMachine("simulated")
	if !f.flags.Changed("results") && f.part == nil {
		return f.runSweep(ctx, args, sweep, "", out)
	}
	r := sweep.Describe()
	if err := call.Begin(r, f.results, ""); err != nil {
		return err
	}
	if f.part != nil {
		if err := sweep.Plan(found.scenarios).Save(r.Dir); err != nil {
			return call.End(ctx, r, exit.Harness(err))
		}
	}
	return call.End(ctx, r, f.runSweep(ctx, args, sweep, r.Dir, out))
}

// runSweep runs a sweep, and saves it if dir is not "".
func (f runFlags) runSweep(ctx context.Context, args []string, sweep *runner.Sweep, dir string, out io.Writer) error {
	if f.part != nil {
		fmt.Fprintf(out, "shard %s of seeds %s: ", f.part, sweep.Seeds)
	}
	fmt.Fprintf(out, "%s in the simulation\n", plural.Count(sweep.Planned, "run"))
	progress := show.Progress(out)
	progress.Show(report.RunsDone(0, sweep.Planned))
	err := f.runChildren(ctx, args, sweep.Planned/len(sweep.Tallies), func(s runner.Seed) {
		sweep.Add(s)
		progress.Show(report.RunsDone(sweep.Done, sweep.Planned))
	})
	sweep.Took = time.Since(sweep.Started).Seconds()
	progress.Clear()
	why := sweep.Judge()
	if err != nil && ctx.Err() == nil {
		sweep.ExitCode = results.Worse(sweep.ExitCode, results.ExitHarness)
	}
	if serr := show.SaveSweep(sweep, dir, out); serr != nil {
		err = errors.Join(err, serr)
	}
	switch {
	case ctx.Err() != nil:
		return exit.Harness(context.Cause(ctx))
	case err != nil:
		return exit.Harness(err)
	}
	return show.SweepOutcome(sweep, why)
}

// runChildren runs the sweep in --jobs child processes. The value of most is the maximum number of
// processes. runChildren calls the function take with the result of each run.
func (f runFlags) runChildren(ctx context.Context, args []string, most int, take func(runner.Seed)) error {
	whole := cmp.Or(f.part, &results.Shard{Of: 1})
	calls := make([][]string, min(f.Jobs.Value, most)) // a shard may have no seeds
	for i := range calls {
		calls[i] = append([]string{"run", "--on", scenario.Simulation, "--seeds", f.seeds, "--shard", whole.Part(i, len(calls)).String()}, args...)
		for _, g := range f.Guards.Value {
			calls[i] = append(calls[i], "--guard", g)
		}
		if f.Lock.Value != "" {
			calls[i] = append(calls[i], "--lock", f.Lock.Value)
		}
	}
	if err := worker.Collect(ctx, calls, take); err != nil {
		return fmt.Errorf("part of the sweep failed: %w", err)
	}
	return nil
}
