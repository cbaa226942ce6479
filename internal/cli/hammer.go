package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/nearest"
	"lockchaos/internal/text/program"
)

type hammerFlags struct {
	runFlags
	options  hammer.Options
	output   string
	ownRedis stagingFlags
}

func newHammerFlags() *hammerFlags {
	return &hammerFlags{runFlags: runFlags{trials: 1, format: "terminal"}, options: hammer.Defaults()}
}

func hammerCommand() *cobra.Command { return newHammerFlags().command() }

const hammerHelp = `hammer injects faults while workers increment a counter under a lock. For each fault, it reports violations of mutual exclusion, damaged data and outages. It then estimates each lock's annual downtime, and recommends a lock. Without flags, it tests one Redis, Sentinel and Redlock on real local servers.

"chaos list" names the locks, and "chaos list faults" describes the faults.`

func (f *hammerFlags) command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "hammer",
		Short: "Test locks under faults, and recommend one",
		Long:  hammerHelp + seeManual("hammer"),
		Example: `  chaos hammer
  chaos hammer --on sim --ttl 30s --work 200ms --budget 99.9%
  chaos hammer --locks redlock --faults partition+clock-skew
  chaos hammer --locks etcd,redisson@4.8.0 --faults random
  chaos hammer --lock ./my-lock --nodes 1,sentinel,5`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f.flags, f.jobsGiven = cmd.Flags(), cmd.Flags().Changed("jobs")
			c, err := f.plan(func(command []string) error { return hostcmd.CheckTyped(cmd.Context(), command) })
			if err != nil {
				return exit.Usage(err)
			}
			return f.hammer(cmd.Context(), c, cmd.OutOrStdout())
		},
	}
	flags, o := cmd.Flags(), &f.options
	flags.StringSliceVar(&o.Locks, "locks", o.Locks, "the `locks` to test, each with optional settings as in sentinel:wait=1, which chaos versus --help lists")
	flags.StringVar(&f.lock, "lock", "", "also test this `lock`: a library as NAME@VERSION, or the command of your adapter; with --keys, --assume or --budget, test only this lock")
	flags.StringVar(&f.nodes, "nodes", "", severalNodesHelp)
	timeVar(flags, &o.For, "for", 0, "how long to test (default: two trials of each fault, at least 30s; random faults: 5m, or 1h simulated)")
	flags.IntVar(&o.Workers, "workers", o.Workers, "competing workers, up to 50 per key")
	timeVar(flags, &o.TTL, "ttl", 0, "the length of a lease, up to 24h; the trials use at most 1m (default: 1s, or 2s with etcd)")
	flags.StringVar(&o.Work, "work", o.Work, "the `time` for which a worker holds the lock, a range such as 0s-2s, or for the estimate a distribution or file as in chaos odds")
	timeVar(flags, &o.Rest, "rest", o.Rest, "how long a worker waits after a release, up to one TTL; less also speeds up retries")
	flags.Int64Var(&o.Seed, "seed", o.Seed, "the seed for the order and timing of faults")
	flags.StringSliceVar(&o.Faults, "faults", o.Faults, "the `faults` to inject, or random, or none; a+b injects up to three at once (default: see chaos list faults)")
	timeVar(flags, &o.Every, "every", 0, "the time between the starts of two faults; for random faults, the mean per machine (default: a gap of up to one TTL)")
	flags.StringSliceVar(&o.Guards, "guard", nil, "the `guards` that protect the data: none, fenced (fencing tokens) or version (compare-and-set); see chaos list guards (default: all three, if the lock has tokens)")
	flags.StringVar(&o.Workload, "workload", o.Workload, "the work that the lock protects: a `name` from chaos list workloads")
	flags.StringVar(&o.Persistence, "persistence", "", persistenceHelp)
	timeVar(flags, &o.DownAfter, "down-after", 0, "how long a master must be unreachable before a failover (default: 1s)")
	flags.StringArrayVar(&o.Assume, "assume", nil, "change an assumed fault rate with `NAME=VALUE`, as in deaths=2/year,15m; may be repeated for crashes, hangs, cuts, splits, jumps, upgrades, zones, pauses, jobs, cores, failover, maintenance or lag (see choose.md)")
	flags.IntVar(&o.Keys, "keys", 0, "how many lock keys share the jobs evenly (default: 1)")
	flags.StringVar(&o.Budget, "budget", "", "your availability `target`, or the allowed downtime, such as 30m or 5m/month (default: 99.99%)")
	flags.StringVar(&o.Accept, "accept", "", "a `file` of findings to tolerate, one per line")
	flags.StringVar(&f.on, "on", scenario.Local, worldHelp)
	f.remote.add(flags)
	f.ownRedis.add(flags)
	flags.IntVar(&f.jobs, "jobs", 0, "how many runs execute at once (default: automatic)")
	flags.StringVar(&f.shard, "shard", "", "with random faults, run only part `I/N`, such as 0/4; chaos merge joins the parts")
	flags.StringVar(&f.output, "format", "terminal", "terminal, comment, html, markdown or json")
	flags.StringVar(&f.results, "results", results.DefaultRoot, resultsHelp)
	call.AddInto(flags, &f.into)
	flags.Lookup("faults").DefValue = "[]" // otherwise the help lists all of them
	return withLockHint(cmd)
}

// plan checks the flags. checkHost may refuse the command of a host.
func (f *hammerFlags) plan(checkHost func(command []string) error) (*hammer.Plan, error) {
	if err := f.readStaging(); err != nil {
		return nil, err
	}
	if err := cmp.Or(f.check(), f.readShard(f.flags.Changed)); err != nil {
		return nil, err
	}
	if !slices.Contains(versusFormats, f.output) {
		return nil, fmt.Errorf("--format %q%s", f.output, nearest.Instead(f.output, versusFormats))
	}
	o := f.options
	isOwn := f.lock != "" && !f.flags.Changed("locks")
	asksForYear := slices.ContainsFunc([]string{"keys", "assume", "budget"}, f.flags.Changed)
	if isOwn && (asksForYear || f.nodes == string(scenario.LayoutManaged)) { // the default locks have other clients, and no such failover
		o.Locks = nil
	}
	defaults := len(o.Locks)
	var err error
	if o.Locks, err = f.columnsOf(o.Locks); err != nil {
		return nil, err
	}
	if isOwn && !strings.Contains(f.nodes, ",") {
		o.Beside = defaults
	}
	for name, value := range map[string]int64{"for": int64(o.For), "ttl": int64(o.TTL), "down-after": int64(o.DownAfter)} { // for the plan, 0 means the default
		if value == 0 && f.flags.Changed(name) {
			return nil, input.BadValue(name, "0s: expected more than 0")
		}
	}
	if o.Keys == 0 && f.flags.Changed("keys") {
		return nil, input.BadValue("keys", "0: expected 1 or more")
	}
	o.Estimates, o.Bubble, o.HasRest = true, inBubble, f.flags.Changed("rest")
	o.InSuite, o.Jobs = f.into != "", f.jobs
	o.World, o.Command = f.on, program.Name()+" hammer"
	for _, arg := range program.Typed(call.Of(results.KindHammer, f.flags)[1:]) {
		flag, value, _ := strings.Cut(arg, "=")
		if f.flags.Lookup(flag[2:]).NoOptDefVal != "" {
			o.Command += " " + arg
		} else if flag != "--seed" && flag != "--token-file" {
			o.Command += " " + flag + " " + program.Quote(value)
		}
	}
	o.Command += fmt.Sprintf(" --seed %d", o.Seed)
	c, err := hammer.New(o)
	if err != nil {
		return nil, err
	}
	for _, command := range c.Commands() {
		if err := checkHost(command); err != nil {
			return nil, err
		}
	}
	if f.part != nil {
		err = c.Split(*f.part)
	}
	if err == nil && f.staging != nil {
		err = f.staging.consent(f.remote.own)
	}
	return c, err
}

func (f hammerFlags) hammer(ctx context.Context, c *hammer.Plan, out io.Writer) error {
	if err := missingPrograms(f.options.Locks); err != nil {
		return err
	}
	log.SetOutput(io.Discard) // the simulated libraries report each connection
	batch, needed := c.Batch()
	if !f.flags.Changed("locks") && f.lock == "" { // the user has asked for none of these locks by name
		needed = nil
	}
	if f.on == scenario.Simulation {
		batch.Jobs = min(batch.Jobs, cmp.Or(f.jobs, batch.Jobs))
		runtime.GOMAXPROCS(batch.Jobs) // a further thread would only pass goroutines around
	} else if f.jobsGiven {
		batch.Jobs = f.jobs
	}
	var leftOut strings.Builder
	jobs := batch.Jobs
	err := f.inWorld(ctx, batch, needed, &leftOut, func(batch runner.Batch) error {
		r := call.Heading(c.Describe(), call.Of(results.KindHammer, f.flags))
		if err := call.Begin(r, f.results, f.into); err != nil {
			return err
		}
		batch.Dir = r.Dir
		if batch.IsSimulated() { // unlike run, hammer simulates on several threads
			batch.Jobs = jobs
		}
		return call.EndWithReports(ctx, r, f.show(ctx, c, batch, out))
	})
	for line := range strings.Lines(leftOut.String()) {
		if strings.HasPrefix(line, notePrefix) { // the answer names the locks and faults that were left out
			fmt.Fprint(clean.NewScreen(os.Stderr), line)
		}
	}
	return err
}

// show runs a hammer, and prints its answer.
func (f hammerFlags) show(ctx context.Context, c *hammer.Plan, batch runner.Batch, out io.Writer) error {
	progress := clean.NewScreen(os.Stderr)
	r, err := c.Run(ctx, batch, progress, show.Columns(progress))
	if r != nil {
		err = errors.Join(err, packFailures(r))
	}
	if _, isFlag := errors.AsType[*input.FlagError](err); isFlag || errors.Is(err, runner.ErrCommand) {
		return exit.Usage(err)
	}
	cause, hasCode := errors.AsType[*exit.Error](context.Cause(ctx))
	isRefused := hasCode && cause.Code != results.ExitHarness // a call that ran out of memory still prints its counts
	if r != nil && !isRefused {
		if f.output != "terminal" { // other formats allow no further line
			fmt.Fprintln(progress, "page:", filepath.Join(batch.Dir, hammer.Page))
		}
		err = errors.Join(err, show.Answer(out, f.output, func(w io.Writer) error { return r.Write(w, f.output, batch.Dir, show.Columns(w)) }))
		offerFailure(progress, batch.Dir, r.Describe())
	}
	switch {
	case ctx.Err() != nil:
		if errors.Is(err, context.Cause(ctx)) { // it may also have a real error
			return err
		}
		return context.Cause(ctx)
	case err != nil:
		return exit.Harness(err)
	case r == nil:
		return exit.Quietly(results.ExitInconclusive)
	}
	return exit.Quietly(r.Describe().ExitCode)
}

// offerFailure says how to save the first failed check as one file.
func offerFailure(out io.Writer, dir string, r *results.Result) {
	i := slices.IndexFunc(r.Checks, func(c results.Check) bool { return c.Status == results.Failed })
	if i < 0 {
		return
	}
	check := r.Checks[i]
	run := filepath.Join(dir, check.Run)
	if check.Incident != "" {
		fmt.Fprintf(out, "to share a failure as one file: %s report %s --incident %s -o %s%s\n", program.Name(), program.Quote(run), program.Quote(check.Incident), failure.FileWord(check.Incident), failure.Extension)
		fmt.Fprintf(out, "to tolerate every failure of this kind: write %s into a file, and pass --accept FILE\n", check.Incident)
	} else if saved, err := results.OpenRun(run); err == nil {
		failure.Offer(out, []*results.Assessment{saved.Assessment})
	}
}
