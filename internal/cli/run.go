package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report"
	"lockchaos/internal/sys/worker"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/nearest"
	"lockchaos/internal/text/program"
	"lockchaos/workloads"
)

// maxJobs is the maximum number of concurrent runs. Each run starts its own processes.
const maxJobs = 1000

const yesHelp = "start the program that a saved result or failure file names, without asking; it runs with all your rights"

const worldHelp = "`where` to run: local (real servers), sim (a simulation) or remote (other machines)"

const resultsHelp = "save the results in this `folder`"

type runFlags struct {
	on      string
	trials  int
	jobs    int
	guards  []string
	lock    string
	nodes   string
	options []string
	seed    int64
	seeds   string
	results string
	verbose bool
	format  string
	report  io.Writer // gets the report if format is not terminal; otherwise nil
	remote  remoteFlags
	staging *stagingFlags // nil without hammer --redis

	shard string
	into  string
	flags *pflag.FlagSet

	failed      bool // repeat the runs that were not as expected
	yes         bool
	worldGiven  bool
	trialsGiven bool
	jobsGiven   bool
	part        *results.Shard // the parsed value of --shard; nil without it
	save        bool           // whether to save the result of a sweep
}

func runCommand() *cobra.Command { return new(runFlags).command() }

const runHelp = `run executes scenarios, and checks whether each ends as expected. A scenario is a YAML file that describes a lock, some work, the faults and the expected verdict. Most built-in scenarios expect a violation of mutual exclusion, because they demonstrate a known weakness.

Name a suite, or one or more scenarios. You can use built-in names, patterns such as 'redlock/*', and your own files. chaos list suites and chaos list scenarios show the built-in names. Without an argument, run executes the default suite.`

func (f *runFlags) command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "run [suite | scenario | pattern | file.yaml] ...",
		Short: "Run scenarios, or a suite of them",
		Long:  runHelp + seeManual("scenarios"),
		Example: `  chaos run
  chaos run quick
  chaos run single/pause-after-acquire --trials 5
  chaos run 'redlock/*' --guard none
  chaos run my-scenario.yaml --results /tmp/runs`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.read(cmd, args); err != nil {
				return exit.Usage(err)
			}
			out := cmd.OutOrStdout()
			if f.format != "terminal" { // the report is the only text on standard output
				f.report, out = out, clean.NewScreen(os.Stderr)
			}
			return f.run(cmd.Context(), args, out)
		},
	}
	cmd.Flags().StringVar(&f.on, "on", scenario.Local, worldHelp)
	f.remote.add(cmd.Flags())
	cmd.Flags().IntVar(&f.trials, "trials", 1, fmt.Sprintf("how often to repeat each run, at most %d; if you leave this out, a suite can set its own number", scenario.MaxTrials))
	cmd.Flags().IntVar(&f.jobs, "jobs", 0, "how many runs to execute at once (default: up to two for each processor); simulations run in parallel only with --seeds")
	cmd.Flags().StringSliceVar(&f.guards, "guard", nil, "run only these guards; unfenced is the same as none, and fenced selects the fencing check that also covers reads (default: all guards of each scenario)")
	cmd.Flags().StringVar(&f.lock, "lock", "", "replace the lock of the scenarios with a built-in lock, a library as NAME@VERSION, or the command of your own lock, such as \"python3 my_lock.py\"; without a scenario, the built-in suite named \"lock\" runs")
	cmd.Flags().StringArrayVar(&f.options, "option", nil, optionHelp)
	cmd.Flags().StringVar(&f.nodes, "nodes", "", nodesHelp)
	cmd.Flags().Int64Var(&f.seed, "seed", runner.DefaultSeed, "the random seed; each repeat from --trials takes the next one")
	cmd.Flags().StringVar(&f.seeds, "seeds", "", "run each seed of a range such as 1-2000 with --on sim, and count the findings; to save the counts, pass --results or --shard")
	cmd.Flags().StringVar(&f.shard, "shard", "", "run only one part of the work, such as 0/4 for the first of four parts; chaos merge joins the results")
	cmd.Flags().BoolVar(&f.failed, "failed", false, "repeat only the parts of the latest result that did not pass")
	cmd.Flags().BoolVar(&f.yes, "yes", false, yesHelp)
	cmd.Flags().StringVar(&f.format, "format", "terminal", "the format of the report: "+strings.Join(show.Formats()[1:], ", ")+"; all other output then goes to standard error")
	cmd.Flags().StringVar(&f.results, "results", results.DefaultRoot, resultsHelp)
	call.AddInto(cmd.Flags(), &f.into)
	cmd.Flags().BoolVarP(&f.verbose, "verbose", "v", false, "print each run, the table of all verdicts, and what happened in each run with a violation")
	return cmd
}

// read checks and completes the flags that need no file.
func (f *runFlags) read(cmd *cobra.Command, args []string) error {
	given := cmd.Flags().Changed
	if err := f.checkSweepFlags(given); err != nil {
		return err
	}
	if f.failed && len(args) > 0 {
		return errors.New("--failed accepts no scenarios: it repeats unexpected runs of the latest results")
	}
	f.flags, f.worldGiven = cmd.Flags(), given("on")
	f.trialsGiven, f.jobsGiven = given("trials"), given("jobs")
	return cmp.Or(f.readLock(), f.readShard(given))
}

func (f runFlags) run(ctx context.Context, args []string, out io.Writer) error {
	var last *results.Result
	from := hostcmd.Origin{Yes: f.yes}
	if f.failed {
		var err error
		last, err = f.lastResult()
		if err != nil {
			return exit.Usage(err)
		}
		if last.Kind != results.KindRun || last.Parts != nil {
			return f.repeatParts(ctx, last, out)
		}
		from.Saved = last.Dir
	}
	what, err := f.find(args, last)
	if err != nil {
		return exit.Usage(err)
	}
	if f.failed && len(what.scenarios) == 0 {
		fmt.Fprintln(out, allAsExpected)
		return nil
	}
	if err := f.checkSeed(what.trials); err != nil {
		return exit.Usage(err)
	}
	list := what.scenarios
	for _, s := range list {
		if err := hostcmd.Check(s.Lock.Command); err != nil && s.RunsOn(f.on) {
			return exit.Usage(err)
		}
	}
	if err := from.AdmitScenarios(ctx, what.withCanary(), f.on); err != nil {
		return exit.Usage(err)
	}
	if c := what.canary; c != nil && !c.RunsOn(f.on) {
		return exit.Usage(fmt.Errorf("suite %s cannot run with --on %[3]s, because its canary (self-test) %[2]s cannot", what.suite, c.Name, f.on))
	}
	for _, s := range list { // if a scenario cannot run in this world, a pattern skips it, but its name is an error
		if named := slices.Contains(args, cmp.Or(s.OriginalName, s.Name)) || slices.Contains(args, s.File); named && !s.RunsOn(f.on) {
			return exit.Usage(fmt.Errorf("%s cannot run with --on %s: use --on %s%s", s.Name, f.on, otherWorld(f.on), redisHint(s)))
		}
	}
	if what.parted != nil && f.into == "" {
		n, err := f.planNight(args[0], what)
		if err != nil {
			return exit.Usage(err)
		}
		return f.runNight(ctx, n, out)
	}
	if f.jobs == 0 {
		f.jobs = runtime.NumCPU()
		if f.seeds == "" {
			f.jobs *= 2
		}
	}
	if f.seeds != "" {
		seeds, err := seedRange(f.seeds)
		switch {
		case err != nil:
			return exit.Usage(err)
		case f.on != scenario.Simulation:
			return exit.Usage(errors.New("--seeds needs --on sim"))
		case f.part != nil && worker.Inside():
			f.sweepPart(list, seeds, out)
		}
		return f.sweep(ctx, args, what, seeds, out)
	}
	batch := runner.Batch{
		WorldName: f.on, Scenarios: list, Guards: f.guards, Trials: f.trials, Jobs: f.jobs, Seed: f.seed, Root: f.results,
		Suite: what.suite, Canary: what.canary, Shard: f.part,
	}
	if !f.trialsGiven {
		batch.TrialsOf = what.trials
	}
	return f.inWorld(ctx, batch, args, out, func(batch runner.Batch) error {
		r := headingOfRuns(batch)
		r.SuiteFile = what.suiteFile
		if err := call.Begin(r, f.results, f.into); err != nil {
			return err
		}
		batch.Dir = r.Dir
		return call.End(ctx, r, f.runBatch(ctx, batch, out))
	})
}

func headingOfRuns(b runner.Batch) *results.Result {
	r := &results.Result{Kind: results.KindRun, Subject: b.Suite, World: b.WorldName, Shard: b.Shard}
	if len(b.Scenarios) > 0 {
		r.Lock = results.Unversioned(b.Scenarios[0].ReplacementLock)
	}
	return r
}

// inWorld prepares a batch for the world of --on, and calls run with it. For the simulation, it
// ends the program instead of returning.
func (f runFlags) inWorld(ctx context.Context, batch runner.Batch, args []string, out io.Writer, run func(runner.Batch) error) error {
	if f.on == scenario.Simulation {
		simulateUntil(ctx, nil, func(bubble func(func())) int { // after a signal, the batch itself saves its report
			batch.World, batch.Around, batch.Jobs = runner.Simulated, bubble, 1
			batch.Machine = results.ThisMachine("simulated")
			batch.Machine.Clock = "simulated"
			return exit.Finish(run(batch))
		})
	}
	if err := hostcmd.InstallAll(ctx, batch.Scenarios); err != nil {
		return err
	}
	if err := local.Files(batch.Clusters()); err != nil {
		return exit.Harness(err)
	}
	machine, err := local.Open(ctx)
	if err != nil {
		return exit.Harness(err)
	}
	defer machine.Close()
	prepare := f.prepareLocal
	if f.on == scenario.Remote {
		prepare = f.prepareRemote
	}
	if f.staging != nil {
		prepare = f.staging.prepare
	}
	without, end, err := prepare(ctx, machine, &batch, args)
	switch {
	case err != nil && ctx.Err() != nil: // the interrupt may have caused the error
		return batch.InterruptedError(ctx, 0)
	case err != nil:
		return err
	}
	err = run(batch)
	fmt.Fprint(out, without)
	return exit.JoinShutdown(err, end())
}

// runBatch runs a batch and prints its results.
func (f runFlags) runBatch(ctx context.Context, batch runner.Batch, out io.Writer) error {
	progress := report.NewProgress(out, show.Columns(out), f.verbose)
	batch.Progress = progress
	if batch.Shard != nil {
		fmt.Fprintf(out, "shard %s\n", batch.Shard)
	}
	dir, done, err := batch.Run(ctx)
	progress.Clear()
	if errors.Is(err, runner.ErrNothing) {
		if f.lock != "" && len(f.guards) > 0 {
			err = fmt.Errorf("%w. --lock leaves out guards that need a fencing token: to test those guards, name your adapter in the file that %s init scenario writes", err, program.OutsideContainers())
		} else if s := batch.Scenarios; len(s) == 1 && s[0].RunsOn(f.on) {
			err = fmt.Errorf("%w. To test another guard, add it to guards and expect in the file of %s", err, s[0].Name)
		}
		return exit.Usage(err)
	}
	if errors.Is(err, runner.ErrCommand) {
		return exit.Usage(err)
	}
	if err == nil && len(done) == 0 {
		fmt.Fprintf(out, "this shard has no runs\nresults: %s\n", dir)
	}
	if len(done) > 0 {
		fmt.Fprintln(out)
		d, unwritten := show.Batch(out, dir, done, f.verbose)
		err = errors.Join(err, unwritten)
		if f.report != nil {
			err = errors.Join(err, show.Render(f.report, show.RenderingOf(f.format), d, ""))
		}
		show.LeftOut(out, batch.WorldName, batch.LeftOut())
	}
	if err != nil {
		return exit.Harness(err)
	}
	return outcome(done)
}

// outcome returns an error with the worst exit code of the runs, or nil if all are as expected.
func outcome(as []*results.Assessment) error {
	code := results.ExitExpected
	for _, a := range as {
		code = results.Worse(code, a.ExitCode())
	}
	if code == results.ExitExpected {
		return nil
	}
	return exit.Quietly(code)
}

func (f runFlags) check() error {
	if !slices.Contains([]string{scenario.Local, scenario.Simulation, scenario.Remote}, f.on) {
		return fmt.Errorf("--on %q: expected local, sim or remote", f.on)
	}
	if err := f.remote.check(f.on); err != nil && f.staging == nil {
		return err
	}
	if err := call.CheckRoot(f.results); err != nil {
		return err
	}
	if !slices.Contains(show.Formats(), f.format) {
		return fmt.Errorf("--format %q%s", f.format, nearest.Instead(f.format, show.Formats()))
	}
	if f.trials < 1 || f.trials > scenario.MaxTrials {
		return fmt.Errorf("--trials %d: expected 1 to %d", f.trials, scenario.MaxTrials)
	}
	if f.jobsGiven && (f.jobs < 1 || f.jobs > maxJobs) {
		return fmt.Errorf("--jobs %d: expected 1 to %d", f.jobs, maxJobs)
	}
	return workloads.CheckGuards(f.guards, workloads.All()...)
}

// find checks the flags, and selects the scenarios to run. last is the result for --failed.
func (f *runFlags) find(args []string, last *results.Result) (*selection, error) {
	if !f.failed {
		if err := f.check(); err != nil {
			return nil, err
		}
		if f.lock != "" {
			return findWithLock(args, f.on, f.lock)
		}
		return find(args, f.on)
	}
	what, err := f.repeatFailed(last)
	if err != nil {
		return nil, err
	}
	return what, f.check()
}

// checkSeed rejects a first seed that is too large for the number of trials. Without --trials, a
// suite may set this number.
func (f runFlags) checkSeed(trialsOf map[string]int) error {
	most := f.trials
	if !f.trialsGiven {
		for _, n := range trialsOf {
			most = max(most, n)
		}
	}
	if f.seed > math.MaxInt64-int64(most-1) {
		return fmt.Errorf("--seed %d: the seed is too large for %d trials", f.seed, most)
	}
	return nil
}

// checkSweepFlags rejects flags that have no effect together with --seeds.
func (f runFlags) checkSweepFlags(given func(flag string) bool) error {
	if given("seeds") {
		for _, flag := range []string{"trials", "seed", "failed", "format"} {
			if given(flag) {
				return fmt.Errorf("use --%s or --seeds, not both: a sweep runs each seed once", flag)
			}
		}
	}
	return nil
}

// readShard parses --shard. It also decides whether to save the result of a sweep.
func (f *runFlags) readShard(given func(flag string) bool) error {
	f.save = given("results") || given("shard")
	if !given("shard") {
		return nil
	}
	s, err := results.ParseShard(f.shard)
	if err != nil {
		return fmt.Errorf("--shard %w", err)
	}
	if s.Of > results.MostShards && !worker.Inside() {
		return fmt.Errorf("--shard %q: at most %d shards", f.shard, results.MostShards)
	}
	f.part = &s
	return nil
}

func otherWorld(world string) string {
	if world == scenario.Simulation {
		return scenario.Local
	}
	return scenario.Simulation
}

// guardsOf returns the selected guards of a scenario in this world.
func (f runFlags) guardsOf(s *scenario.Scenario) []string {
	return runner.Batch{WorldName: f.on, Guards: f.guards}.GuardsOf(s)
}
