package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/internal/nearest"
	"lockchaos/internal/program"
	"lockchaos/internal/versus"
	"lockchaos/internal/worker"
	"lockchaos/report"
	"lockchaos/report/clean"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
	"lockchaos/suites"
	"lockchaos/workloads"
)

type versusFlags struct {
	runFlags
	settings versus.Settings
	locks    []string
	output   string
	sample   string // the part of the seeds that this child process simulates
}

// versusFormats are the saved pages of a comparison, by the value of --format.
var versusFormats = map[string]struct {
	ending string
	write  func(*versus.Table, io.Writer) error
}{
	"terminal": {".txt", func(t *versus.Table, w io.Writer) error { return t.Terminal(w, columns(w)) }},
	"html":     {".html", (*versus.Table).HTML},
	"markdown": {".md", (*versus.Table).Markdown},
	"json":     {".json", (*versus.Table).JSON},
}

func versusCommand() *cobra.Command {
	f := versusFlags{runFlags: runFlags{trials: 1, format: "terminal"}, settings: versus.Defaults()}
	cmd := &cobra.Command{
		Use:   "versus",
		Short: "Compare one Redis, Sentinel and Redlock under the same faults",
		Long: "versus runs the same workload under the same faults on each lock, and prints one table.\n" +
			"It also writes a page for a design review.\n\n" +
			"Exit code 0 means that every cell has a proved answer, even if this answer is two holders.\n" +
			"Exit code 2 means that some cell has none.",
		Example: "  chaos versus\n  chaos versus --on sim\n  chaos versus --workload payment --ttl 10s --work 300ms\n" +
			"  chaos versus --locks single,redlock,etcd,postgres\n  chaos versus --lock \"python3 my_redlock.py\" --nodes 5",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f.jobsGiven = cmd.Flags().Changed("jobs")
			table, err := f.plan()
			if err != nil {
				return usage(err)
			}
			if f.sample != "" {
				simulate(cmd.Context(), func(bubble func(func())) int { return finish(f.samplePart(table, bubble)) })
			}
			return f.compare(cmd.Context(), table, cmd.OutOrStdout())
		},
	}
	flags, s := cmd.Flags(), &f.settings
	flags.StringSliceVar(&f.locks, "locks", []string{"single", "sentinel", "redlock"}, "the columns: any locks of chaos list")
	flags.StringVar(&f.lock, "lock", "", "one more column: the command of a host, such as \"python3 my_lock.py\"")
	flags.StringVar(&f.nodes, "nodes", "", nodesHelp)
	flags.DurationVar(&s.TTL, "ttl", s.TTL, "the length of a lease")
	flags.DurationVar(&s.Work, "work", s.Work, "how long a host works under the lock")
	flags.IntVar(&s.Hosts, "hosts", s.Hosts, "the number of hosts that want the lock")
	flags.StringVar(&s.Workload, "workload", s.Workload, "the work under the lock: "+strings.Join(workloads.Names(), ", "))
	flags.StringVar(&s.Persistence, "persistence", s.Persistence, "how often Redis syncs its append-only file: none, everysec or always")
	flags.DurationVar(&s.DownAfter, "down-after", s.DownAfter, "how long the master must be silent before the Sentinels replace it")
	flags.IntVar(&s.Seeds, "seeds", s.Seeds, "the number of simulated runs for each cell with the fault at a random moment")
	flags.StringVar(&f.on, "on", scenario.Local, worldHelp)
	f.remote.add(flags)
	flags.IntVar(&f.jobs, "jobs", 0, "number of concurrent runs on real servers (default: five per processor, three with cluster)")
	flags.StringVar(&f.output, "format", "terminal", "the format of the standard output: terminal, html, markdown or json; all are saved")
	flags.StringVar(&f.results, "results", results.DefaultRoot, "directory for saved runs")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "print each run")
	flags.StringVar(&f.sample, "sample", "", "")
	flags.Lookup("sample").Hidden = true
	return cmd
}

// plan checks the flags, and returns the table without results.
func (f *versusFlags) plan() (*versus.Table, error) {
	if err := errors.Join(f.check(), f.applyNodes()); err != nil {
		return nil, err
	}
	if _, ok := versusFormats[f.output]; !ok {
		return nil, fmt.Errorf("--format %q%s", f.output, nearest.Instead(f.output, slices.Sorted(maps.Keys(versusFormats))))
	}
	if f.lock != "" {
		f.locks = append(f.locks, f.lock)
	}
	if !f.jobsGiven {
		f.jobs = 5 * runtime.NumCPU() // these runs mostly wait for a lease to end
	}
	table, err := versus.New(f.settings, f.on, f.locks)
	if err == nil && table.HasCluster() && !f.jobsGiven {
		f.jobs = 3 * runtime.NumCPU() // the nodes of a cluster gossip all the time
	}
	if err != nil {
		return nil, err
	}
	for _, l := range table.Locks {
		if err := checkHostCommand(l.Command); err != nil {
			return nil, err
		}
	}
	table.Command = program.Name()
	for _, word := range os.Args[1:] {
		table.Command += " " + runner.Quote(word)
	}
	return table, nil
}

func (f versusFlags) compare(ctx context.Context, table *versus.Table, out io.Writer) error {
	for _, name := range f.locks {
		if get := installHint(name); get != "" {
			return harness(fmt.Errorf("%s is missing: %s", name, get))
		}
	}
	standard, err := find([]string{suites.Lock}, f.on)
	if err != nil {
		return harness(err)
	}
	progress := out
	if f.output != "terminal" {
		progress = clean.NewScreen(os.Stderr)
	}
	width, live := terminal(progress)
	batch := runner.Batch{
		WorldName: f.on, Scenarios: table.Scenarios(), Trials: 1, Jobs: f.jobs, Seed: runner.DefaultSeed, Root: f.results,
		Suite: versus.Suite, Canary: standard.canary, Progress: report.NewProgress(progress, live, width, f.verbose),
	}
	return f.inWorld(ctx, batch, nil, progress, func(batch runner.Batch) error { return f.fill(ctx, table, batch, progress, out) })
}

// fill measures all parts of the table, one after the other, so that they do not disturb each other.
func (f versusFlags) fill(ctx context.Context, table *versus.Table, batch runner.Batch, progress, out io.Writer) error {
	table.Machine = batch.Machine
	if f.on != scenario.Simulation {
		fmt.Fprintln(progress, "measuring the cost of each lock")
		if err := table.Measure(ctx, batch.World); err != nil && ctx.Err() == nil {
			return usage(err)
		}
	}
	dir, done, err := batch.Run(ctx)
	if len(done) == 0 {
		return harness(err)
	}
	_, unwritten := renderAll(io.Discard, dir, done, false)
	if err = errors.Join(err, unwritten); err != nil {
		return harness(fmt.Errorf("%w. The finished runs are in %s", err, dir))
	}
	table.Read(done)
	fmt.Fprint(progress, "simulating random moments\n\n")
	samples, err := sampleAll(ctx) // after an error, the table is still saved
	if why := cmp.Or(context.Cause(ctx), err); why != nil {
		table.Unfinished = why.Error()
	}
	table.Count(samples)
	table.Conclude()
	base := filepath.Join(dir, versus.Suite)
	for _, format := range versusFormats {
		err = errors.Join(err, save(nil, base+format.ending, func(w io.Writer) error { return format.write(table, w) }))
	}
	err = errors.Join(err, versusFormats[f.output].write(table, out))
	fmt.Fprintf(progress, "page: %s.html\n", base)
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case err != nil:
		return harness(err)
	case slices.ContainsFunc(done, func(a *results.Assessment) bool { return a.Error != "" }):
		return &exit{code: results.ExitHarness}
	case len(table.Doubts()) > 0:
		return &exit{code: results.ExitInconclusive}
	}
	return nil
}

// sampleAll simulates the seeds in one child process for each processor.
func sampleAll(ctx context.Context) ([]versus.Sample, error) {
	calls := make([][]string, runtime.NumCPU())
	for i := range calls {
		calls[i] = append(slices.Clone(os.Args[1:]), "--sample", results.Shard{Index: i, Of: len(calls)}.String())
	}
	var all []versus.Sample
	err := worker.Collect(ctx, calls, func(part []versus.Sample) { all = append(all, part...) })
	return all, err
}

func (f versusFlags) samplePart(table *versus.Table, bubble func(func())) error {
	part, err := results.ParseShard(f.sample)
	if err != nil {
		return usage(err)
	}
	samples, err := table.Simulate(bubble, part)
	if err != nil {
		return harness(err)
	}
	return json.NewEncoder(os.Stdout).Encode(samples)
}
