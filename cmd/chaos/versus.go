package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/checker"
	"lockchaos/cmd/chaos/internal/call"
	"lockchaos/cmd/chaos/internal/exit"
	"lockchaos/cmd/chaos/internal/failure"
	"lockchaos/cmd/chaos/internal/hostcmd"
	"lockchaos/cmd/chaos/internal/show"
	"lockchaos/internal/nearest"
	"lockchaos/internal/program"
	"lockchaos/report"
	"lockchaos/report/clean"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
	"lockchaos/suites"
	"lockchaos/versus"
	"lockchaos/workloads"
)

type versusFlags struct {
	runFlags
	options versus.Options
	output  string
	sample  string // the part of the seeds that this child process simulates
}

var versusFormats = []string{"html", "json", "markdown", "terminal"}

func newVersusFlags() *versusFlags {
	return &versusFlags{runFlags: runFlags{trials: 1, format: "terminal"}, options: versus.Defaults()}
}

func versusCommand() *cobra.Command { return newVersusFlags().command() }

func (f *versusFlags) command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "versus",
		Short: "Compare one Redis, Sentinel and Redlock under the same faults",
		Long: "versus runs the same workload under the same faults on each lock. It searches the moment, the holder, the target\n" +
			"and the TTL in the simulation, and shows each failure on real servers. It prints an advice and the table of failures.\n" +
			"It also writes a page for a design review, as one file.\n\n" +
			"A plain built-in lock is stock: it has the defaults of Redis and of its client, with shorter times.\n" +
			"A lock can carry settings, each after a colon, and can stand twice:\n" +
			"  hardened             the safeguards that Redis or PostgreSQL documents\n" +
			"  persistence=always   as --persistence\n" +
			"  restart_delay=10s    how long a crashed server stays down; auto outlasts a lease and a failover\n" +
			"  min_replicas=1       min-replicas-to-write, or a synchronous standby\n" +
			"  down_after=5s        as --down-after; for etcd, the election timeout\n" +
			"  pause_writes=true    the master stops its writes during a planned failover\n" +
			"  nodes=3, replicas=1  the servers of redlock, the replicas of sentinel\n" +
			"  wait=1, kind=fair    any option of the lock or the library\n\n" +
			"These describe your own Redis. The rest is assumed, and the answer begins with the steps to take:\n" +
			"  config=FILE          redis.conf, sentinel.conf, or the saved output of CONFIG GET '*' or SENTINEL MASTERS\n" +
			"  master=NAME          one of several masters in such a file\n" +
			"  maxmemory=2gb        a single setting, by its name in Redis\n" +
			"  stock                the defaults of Redis and of the client, also the down-after of 30s\n" +
			"If its down-after is above 5s, the runs are simulated, unless you pass --on.\n\n" +
			"Exit codes:\n" +
			"  0    each tried cell has a proved answer, even two holders; a busy machine may leave out times\n" +
			"  2    some cell has no answer\n" +
			"  64   a wrong flag, or a lock whose command does not start\n" +
			"  70   an error of chaos or the machine\n" +
			"  130  interrupted; the cells so far are printed\n" +
			"  141  the reader of the output has ended",
		Example: "  chaos versus\n  chaos versus --on sim\n  chaos versus --workload payment --ttl 10s --work 300ms\n" +
			"  chaos versus --locks sentinel:config=redis.conf:config=sentinel.conf,sentinel:hardened\n" +
			"  chaos versus --locks sentinel,sentinel:wait=1,redisson@4.8.0:nodes=sentinel,redlock:hardened,etcd\n  chaos versus --lock \"python3 my_redlock.py\" --nodes 5",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f.flags, f.jobsGiven = cmd.Flags(), cmd.Flags().Changed("jobs")
			f.options.MaySimulate = !cmd.Flags().Changed("on")
			c, err := f.plan(func(command []string) error { return hostcmd.CheckTyped(cmd.Context(), command) })
			if err != nil {
				return exit.Usage(err)
			}
			f.on = c.Describe().World
			if f.sample != "" {
				simulate(cmd.Context(), func(bubble func(func())) int { return exit.Finish(f.samplePart(c, bubble)) })
			}
			return f.compare(cmd.Context(), c, cmd.OutOrStdout())
		},
	}
	flags, s := cmd.Flags(), &f.options
	flags.StringSliceVar(&s.Locks, "locks", s.Locks, "the columns: any locks of chaos list, with their settings")
	flags.StringVar(&f.lock, "lock", "", "one more column: the command of a host, such as \"python3 my_lock.py\"")
	flags.StringVar(&f.nodes, "nodes", "", nodesHelp)
	flags.DurationVar(&s.TTL, "ttl", s.TTL, "the length of a lease")
	flags.DurationVar(&s.Work, "work", s.Work, "how long a host works under the lock")
	flags.IntVar(&s.Hosts, "hosts", s.Hosts, "the number of hosts that want the lock")
	flags.StringVar(&s.Workload, "workload", s.Workload, "the work under the lock: "+strings.Join(workloads.Names(), ", "))
	flags.StringVar(&s.Persistence, "persistence", s.Persistence, "how often Redis syncs its append-only file: none, everysec or always (default: none for a plain built-in lock, else everysec)")
	flags.DurationVar(&s.DownAfter, "down-after", s.DownAfter, "how long a master or primary must be silent before it is replaced")
	flags.IntVar(&s.Seeds, "seeds", s.Seeds, "the number of simulated runs for each cell with the fault at a random moment")
	flags.StringVar(&f.on, "on", scenario.Local, worldHelp)
	f.remote.add(flags)
	flags.IntVar(&f.jobs, "jobs", 0, "number of concurrent runs on real servers (default: six per processor, three with a cluster or a library; more with a long --ttl)")
	flags.StringVar(&f.output, "format", "terminal", "the format of the standard output: terminal, html, markdown or json; all are saved")
	flags.StringVar(&f.results, "results", results.DefaultRoot, "directory for saved runs")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "print all tables, steps and settings, and each run; chaos report -v prints these tables later")
	flags.BoolVar(&s.KeepRuns, "keep-runs", false, "with --on sim: save every run, not only those that the page shows")
	call.AddInto(flags, &f.into)
	flags.StringVar(&f.sample, "sample", "", "")
	flags.Lookup("sample").Hidden = true
	return withLockHint(cmd)
}

// plan checks the flags. checkHost may refuse the command of a host.
func (f *versusFlags) plan(checkHost func(command []string) error) (*versus.Comparison, error) {
	if err := errors.Join(f.check(), f.readLock()); err != nil {
		return nil, err
	}
	if !slices.Contains(versusFormats, f.output) {
		return nil, fmt.Errorf("--format %q%s", f.output, nearest.Instead(f.output, versusFormats))
	}
	o := &f.options
	if f.lock != "" {
		o.Locks = append(o.Locks, f.lock)
	}
	o.World, o.Command, o.CheckHost = f.on, program.Name(), checkHost
	for _, word := range program.Typed(os.Args[1:]) {
		if !strings.HasPrefix(word, "--"+call.IntoFlag+"=") {
			o.Command += " " + runner.Quote(word)
		}
	}
	return versus.Plan(*o)
}

func (f versusFlags) compare(ctx context.Context, c *versus.Comparison, out io.Writer) error {
	if err := missingPrograms(f.options.Locks); err != nil {
		return err
	}
	standard, err := find([]string{suites.Lock}, f.on)
	if err != nil {
		return exit.Harness(err)
	}
	log.SetOutput(io.Discard) // the libraries whose cost this process measures report each connection
	progress := clean.NewScreen(os.Stderr)
	width, live := show.Terminal(progress)
	batch := c.Batch()
	if !f.jobsGiven {
		f.jobs = batch.Jobs
	}
	batch.Jobs, batch.Root = f.jobs, f.results
	batch.Canary = standard.canary
	batch.Progress = report.NewProgress(progress, live, width, f.verbose)
	return f.inWorld(ctx, batch, nil, progress, func(batch runner.Batch) error {
		r := call.Heading(c.Describe(), call.Of(results.KindVersus, f.flags))
		if err := call.Begin(r, f.results, f.into); err != nil {
			return err
		}
		batch.Dir = r.Dir
		return call.EndWithReports(ctx, r, f.show(ctx, c, batch, progress, out))
	})
}

// missingPrograms returns an error if one of the values of --locks needs a program that is not installed.
func missingPrograms(locks []string) error {
	for _, text := range locks {
		name, _, _ := strings.Cut(text, ":")
		if get := installHint(name); get != "" {
			return exit.Harness(fmt.Errorf("%s is missing: %s", name, get))
		}
	}
	return nil
}

// show runs a comparison, and prints its table.
func (f versusFlags) show(ctx context.Context, c *versus.Comparison, batch runner.Batch, progress, out io.Writer) error {
	done, err := c.Run(ctx, batch, append(slices.Clone(os.Args[1:]), "--sample"), progress)
	if len(c.Runs) > 0 {
		_, unwritten := show.Batch(io.Discard, c.Dir, c.Runs, false)
		err = errors.Join(err, unwritten)
	}
	if !done {
		return exit.Harness(err)
	}
	err = errors.Join(err, c.Write(out, show.VersusFormat(f.output, f.verbose), show.Columns(out)))
	if f.output == "terminal" { // other formats allow no further line
		progress = out
	}
	fmt.Fprintln(progress, "page:", filepath.Join(c.Dir, versus.Page))
	held := func(a *results.Assessment) bool { return a.Verdict == nil || a.Verdict.Outcome != checker.Violated }
	failure.Offer(clean.NewScreen(os.Stderr), slices.DeleteFunc(slices.Clone(c.Runs), held))
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case err != nil:
		return exit.Harness(err)
	}
	return exit.Quietly(c.ExitCode())
}

func (f versusFlags) samplePart(c *versus.Comparison, bubble func(func())) error {
	part, err := results.ParseShard(f.sample)
	if err != nil {
		return exit.Usage(err)
	}
	if err := c.Sample(bubble, part, os.Stdout); err != nil {
		return exit.Harness(err)
	}
	return nil
}
