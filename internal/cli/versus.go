package cli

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
	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/versus"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/suites"
	"lockchaos/internal/report"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/nearest"
	"lockchaos/internal/text/program"
	"lockchaos/workloads"
)

type versusFlags struct {
	runFlags
	options versus.Options
	output  string
	sample  string // the part of the seeds that this child process simulates
}

var versusFormats = []string{"comment", "html", "json", "markdown", "terminal"}

func newVersusFlags() *versusFlags {
	return &versusFlags{runFlags: runFlags{trials: 1, format: "terminal"}, options: versus.Defaults()}
}

func versusCommand() *cobra.Command { return newVersusFlags().command() }

var versusHelp = `versus searches for the worst case of each fault with your lock's settings, and tells you which changes fix it. It runs the scripted trials of hammer, simulates each fault at many other moments, and repeats the worst case on real servers. It prints hammer's table, the speed of each lock, a guard for your data and the recommended changes, and saves the evidence as an HTML page.

Without settings, a built-in Redis lock is called plain: it has the defaults of Redis and of its client, except for shorter failover timeouts. To change a lock in hammer or versus, append settings after colons, as in sentinel:wait=1. You can list one lock several times with different settings.` + settingRows(generalSettings) + `

The following settings test a copy of your own Redis configuration, and the output then ends with the changes that you should make. chaos assumes a value for each Redis setting that you leave out.` + settingRows(ownRedisSettings) + `

If your down-after is above 5s, versus only simulates, unless you pass --on local.`

const persistenceHelp = "what Redis saves; the `mode` is none, snapshots, everysec or always (default: none for a plain built-in lock, always for one hardened Redis, otherwise everysec)"

func (f *versusFlags) command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "versus",
		Short: "Find the worst case of each fault for a lock, and its fix",
		Long:  versusHelp + seeManual("hammer"),
		Example: `  chaos versus
  chaos versus --on sim
  chaos versus --on sim --locks sentinel --faults crash,partition
  chaos versus --workload payment --ttl 10s --work 300ms
  chaos versus --locks sentinel:config=redis.conf:config=sentinel.conf
  chaos versus --locks sentinel,sentinel:wait=1,redlock:hardened,etcd
  chaos versus --locks redisson@4.8.0:nodes=sentinel,sentinel:hardened
  chaos versus --lock "python3 my_redlock.py" --nodes 5`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f.flags, f.jobsGiven = cmd.Flags(), cmd.Flags().Changed("jobs")
			f.options.MaySimulate = !cmd.Flags().Changed("on")
			f.options.TTLGiven, f.options.DownAfterGiven = cmd.Flags().Changed("ttl"), cmd.Flags().Changed("down-after")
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
	flags.StringSliceVar(&s.Locks, "locks", s.Locks, "the `locks` to test, each with its settings; chaos list shows their names")
	flags.StringSliceVar(&s.Faults, "faults", nil, "search only these `faults` of chaos list faults (default: all)")
	flags.StringVar(&f.lock, "lock", "", "also test your own lock; give the `command` of its adapter, such as \"python3 my_lock.py\"")
	flags.StringVar(&f.nodes, "nodes", "", severalNodesHelp)
	timeVar(flags, &s.TTL, "ttl", s.TTL, "the length of a lease")
	timeVar(flags, &s.Work, "work", s.Work, "how long a worker works while it has the lock")
	flags.IntVar(&s.Hosts, "hosts", s.Hosts, "how many workers compete for the lock")
	flags.StringVar(&s.Workload, "workload", s.Workload, "the work that the lock protects: "+strings.Join(workloads.Names(), ", "))
	flags.StringVar(&s.Persistence, "persistence", s.Persistence, persistenceHelp)
	timeVar(flags, &s.DownAfter, "down-after", s.DownAfter, "how long a master must be unreachable before a failover")
	flags.IntVar(&s.Seeds, "seeds", s.Seeds, "how many extra random timings to simulate for each lock and fault")
	flags.StringVar(&f.on, "on", scenario.Local, worldHelp)
	f.remote.add(flags)
	flags.IntVar(&f.jobs, "jobs", 0, "how many runs use real servers at once (default: depends on the processors, the locks and --ttl)")
	flags.StringVar(&f.output, "format", "terminal", "the format of the output: terminal, comment, html, markdown or json; the last three are always saved as files too")
	flags.StringVar(&f.results, "results", results.DefaultRoot, resultsHelp)
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "print all steps and settings, and a line for each run; chaos report -v prints the same later")
	flags.BoolVar(&s.KeepRuns, "keep-runs", false, "with --on sim: save every run, not only those that the page shows")
	call.AddInto(flags, &f.into)
	flags.StringVar(&f.sample, "sample", "", "")
	flags.Lookup("sample").Hidden = true
	return withLockHint(cmd)
}

// plan checks the flags. checkHost may refuse the command of a host.
func (f *versusFlags) plan(checkHost func(command []string) error) (*versus.Comparison, error) {
	if err := f.check(); err != nil {
		return nil, err
	}
	if !slices.Contains(versusFormats, f.output) {
		return nil, fmt.Errorf("--format %q%s", f.output, nearest.Instead(f.output, versusFormats))
	}
	o := &f.options
	var err error
	if o.Locks, err = f.columnsOf(o.Locks); err != nil {
		return nil, err
	}
	o.World, o.Command, o.CheckHost = f.on, program.Name(), checkHost
	for _, word := range program.Typed(os.Args[1:]) {
		if !strings.HasPrefix(word, "--"+call.IntoFlag+"=") {
			o.Command += " " + program.Quote(word)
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
	batch := c.Batch()
	if !f.jobsGiven {
		f.jobs = batch.Jobs
	}
	batch.Jobs, batch.Root = f.jobs, f.results
	batch.Canary = standard.canary
	batch.Progress = report.NewProgress(progress, show.Columns(progress), f.verbose)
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
	err = errors.Join(err, show.Answer(out, f.output, func(w io.Writer) error {
		return c.Write(w, show.VersusFormat(f.output, f.verbose), show.Columns(w))
	}))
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
