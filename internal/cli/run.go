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
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report"
	"lockchaos/internal/sys/worker"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/program"
	"lockchaos/workloads"
)

// maxJobs is the maximum number of concurrent runs. Each run starts its own processes.
const maxJobs = 1000

const yesHelp = "start the program that a saved result or failure file names, without asking; it runs with all your rights"

// outputFlags say where the result of run, explore, hammer or versus goes, and which part of the work it has.
type outputFlags struct {
	results, into string
	format        string
	verbose       bool
	shard         string
	part          *results.Shard // the parsed value of --shard; nil without it
}

// addFolders adds the flags for the folder of the result.
func (f *outputFlags) addFolders(flags *pflag.FlagSet) {
	flags.StringVar(&f.results, "results", results.DefaultRoot, "save the results in this `folder`")
	call.AddInto(flags, &f.into)
}

type runFlags struct {
	experiment.Experiment
	outputFlags
	seeds   string
	report  io.Writer // gets the report if format is not terminal; otherwise nil
	remote  remoteFlags
	staging *stagingFlags // nil without hammer --redis
	locks   []string      // those of --locks and --lock, for hammer and versus
	flags   *pflag.FlagSet

	failed bool // repeat the runs that were not as expected
	yes    bool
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
	f.addSettings(experiment.Run, cmd.Flags())
	cmd.Flags().StringVar(&f.seeds, "seeds", "", "run each seed of a range such as 1-2000 with --on sim, and count the findings; to save the counts, pass --results or --shard")
	cmd.Flags().StringVar(&f.shard, "shard", "", "run only one part of the work, such as 0/4 for the first of four parts; chaos merge joins the results")
	cmd.Flags().BoolVar(&f.failed, "failed", false, "repeat only the parts of the latest result that did not pass")
	cmd.Flags().BoolVar(&f.yes, "yes", false, yesHelp)
	cmd.Flags().StringVar(&f.format, "format", "terminal", "the format of the report: "+strings.Join(show.Formats()[1:], ", ")+"; all other output then goes to standard error")
	cmd.Flags().BoolVarP(&f.verbose, "verbose", "v", false, "print each run, the table of all verdicts, and what happened in each run with a violation")
	return cmd
}

// addSettings adds the flags for the experiment of a command, for its servers on other machines, and for its folder.
func (f *runFlags) addSettings(c experiment.Command, flags *pflag.FlagSet) {
	f.Experiment, f.flags = experiment.For(c), flags
	f.AddFlags(flags)
	f.remote.add(flags)
	f.addFolders(flags)
}

// read checks and completes the flags that need no file.
func (f *runFlags) read(cmd *cobra.Command, args []string) (err error) {
	given := cmd.Flags().Changed
	if err := f.checkSweepFlags(given); err != nil {
		return err
	}
	if f.failed && len(args) > 0 {
		return errors.New("--failed accepts no scenarios: it repeats unexpected runs of the latest results")
	}
	f.Lock.Value, err = chooseLock(f.Lock.Value, f.Options.Value, f.Nodes.Value)
	return cmp.Or(f.Read(f.flags), err, f.readShard())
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
		if err := hostcmd.Check(s.Lock.Command); err != nil && s.RunsOn(f.World.Value) {
			return exit.Usage(err)
		}
	}
	if err := from.AdmitScenarios(ctx, what.withCanary(), f.World.Value); err != nil {
		return exit.Usage(err)
	}
	if c := what.canary; c != nil && !c.RunsOn(f.World.Value) {
		return exit.Usage(fmt.Errorf("suite %s cannot run with --on %[3]s, because its canary (self-test) %[2]s cannot", what.suite, c.Name, f.World.Value))
	}
	for _, s := range list { // if a scenario cannot run in this world, a pattern skips it, but its name is an error
		if named := slices.Contains(args, cmp.Or(s.OriginalName, s.Name)) || slices.Contains(args, s.File); named && !s.RunsOn(f.World.Value) {
			return exit.Usage(fmt.Errorf("%s cannot run with --on %s: use --on %s%s", s.Name, f.World.Value, otherWorld(f.World.Value), redisHint(s)))
		}
	}
	if what.parted != nil && f.into == "" {
		n, err := f.planNight(args[0], what)
		if err != nil {
			return exit.Usage(err)
		}
		return f.runNight(ctx, n, out)
	}
	if f.Jobs.Value == 0 {
		f.Jobs.Value = runtime.NumCPU()
		if f.seeds == "" {
			f.Jobs.Value *= 2
		}
	}
	if f.seeds != "" {
		seeds, err := seedRange(f.seeds)
		switch {
		case err != nil:
			return exit.Usage(err)
		case f.World.Value != scenario.Simulation:
			return exit.Usage(errors.New("--seeds needs --on sim"))
		case f.part != nil && worker.Inside():
			f.sweepPart(list, seeds, out)
		}
		return f.sweep(ctx, args, what, seeds, out)
	}
	batch := runner.Batch{
		WorldName: f.World.Value, Scenarios: list, Guards: f.Guards.Value, Trials: f.Trials.Value, Jobs: f.Jobs.Value, Seed: f.Seed.Value,
		Suite: what.suite, Canary: what.canary, Shard: f.part,
	}
	if !f.Trials.Given {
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
		r.Lock = lockspec.Unversioned(b.Scenarios[0].ReplacementLock)
	}
	return r
}

// inWorld prepares a batch for the world of --on, and calls run with it. For the simulation, it
// ends the program instead of returning.
func (f runFlags) inWorld(ctx context.Context, batch runner.Batch, args []string, out io.Writer, run func(runner.Batch) error) error {
	if f.World.Value == scenario.Simulation {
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
	if f.World.Value == scenario.Remote {
		prepare = f.prepareRemote
	}
	if f.staging != nil {
		prepare = f.staging.prepare
	}
	without, end, err := prepare(ctx, machine, &batch, args)
	switch {
	case err != nil && ctx.Err() != nil: // the interrupt may have caused the error
		return batch.InterruptedError(ctx)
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
	done, err := batch.Run(ctx)
	progress.Clear()
	if errors.Is(err, runner.ErrNothing) {
		if f.Lock.Value != "" && len(f.Guards.Value) > 0 {
			err = fmt.Errorf("%w. --lock leaves out guards that need a fencing token: to test those guards, name your adapter in the file that %s init scenario writes", err, program.OutsideContainers())
		} else if s := batch.Scenarios; len(s) == 1 && s[0].RunsOn(f.World.Value) {
			err = fmt.Errorf("%w. To test another guard, add it to guards and expect in the file of %s", err, s[0].Name)
		}
		return exit.Usage(err)
	}
	if errors.Is(err, runner.ErrCommand) {
		return exit.Usage(err)
	}
	if err == nil && len(done) == 0 {
		fmt.Fprintf(out, "this shard has no runs\nresults: %s\n", batch.Dir)
	}
	if len(done) > 0 {
		fmt.Fprintln(out)
		d, unwritten := show.Batch(out, batch.Dir, done, f.verbose)
		err = errors.Join(err, unwritten)
		if f.report != nil {
			err = errors.Join(err, show.Render(f.report, show.RenderingOf(f.format), d, ""))
		}
		show.LeftOut(out, batch.WorldName, batch.LeftOut())
	}
	if err != nil {
		return exit.Harness(err)
	}
	return exit.Quietly(worstExitCode(done))
}

// worstExitCode returns the worst exit code of the runs.
func worstExitCode(as []*results.Assessment) int {
	code := results.ExitExpected
	for _, a := range as {
		code = results.Worse(code, a.ExitCode())
	}
	return code
}

func (f runFlags) check() error {
	if !slices.Contains([]string{scenario.Local, scenario.Simulation, scenario.Remote}, f.World.Value) {
		return fmt.Errorf("--on %q: expected local, sim or remote", f.World.Value)
	}
	if err := f.remote.check(f.World.Value); err != nil && f.staging == nil {
		return err
	}
	if err := call.CheckRoot(f.results); err != nil {
		return err
	}
	formats := versusFormats
	if f.Command == experiment.Run {
		formats = show.Formats()
	}
	if err := checkFormat(f.format, formats); err != nil {
		return err
	}
	if f.Trials.Given && (f.Trials.Value < 1 || f.Trials.Value > experiment.MaxTrials) {
		return fmt.Errorf("--trials %d: expected 1 to %d", f.Trials.Value, experiment.MaxTrials)
	}
	if f.Jobs.Given && (f.Jobs.Value < 1 || f.Jobs.Value > maxJobs) {
		return fmt.Errorf("--jobs %d: expected 1 to %d", f.Jobs.Value, maxJobs)
	}
	if f.Command != experiment.Run { // the others know their workload
		return nil
	}
	return workloads.CheckGuards(f.Guards.Value, workloads.All()...)
}

// find checks the flags, and selects the scenarios to run. last is the result for --failed.
func (f *runFlags) find(args []string, last *results.Result) (*selection, error) {
	if !f.failed {
		if err := f.check(); err != nil {
			return nil, err
		}
		if f.Lock.Value != "" {
			return findWithLock(args, f.World.Value, f.Lock.Value)
		}
		return find(args, f.World.Value)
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
	most := f.Trials.Value
	if !f.Trials.Given {
		for _, n := range trialsOf {
			most = max(most, n)
		}
	}
	if f.Seed.Value > math.MaxInt64-int64(most-1) {
		return fmt.Errorf("--seed %d: the seed is too large for %d trials", f.Seed.Value, most)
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

// readShard parses --shard.
func (f *outputFlags) readShard() error {
	if f.shard == "" {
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
	return runner.Batch{WorldName: f.World.Value, Guards: f.Guards.Value}.GuardsOf(s)
}
