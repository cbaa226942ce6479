package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/appcall"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/cli/replay"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/sys/worker"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/redact"
)

type replayFlags struct {
	replay.Replay
	nodes   string
	far     remoteFlags
	options []string
	values  []string
	servers appcall.OwnServers
}

const replayHelp = `replay repeats a saved run with the same scenario, seed and options. It also repeats a test case that chaos explore has saved, or a failure file. A failure file is a zip file with one run, which you can replay on another machine. To create one, use chaos report RUN -o FILE.zip. If the run tested your own lock, replay it in a clone of that lock's repository.

To check a fix, name the fixed lock with --lock. If a test case from chaos explore then passes, replay also searches the lock for the same finding, with one fault per test case. If random faults caused the failure, replay also runs the original lock as a control, to rule out luck. If that lock is the code of the file's sender, replay asks for your consent, and runs it in a temporary export of the sender's commit.

For a result of chaos app --twice, replay runs the job of your working tree on private servers, and says whether the damage is still there. It tries the failing step first, and then the other steps of that experiment.`

func replayCommand() *cobra.Command {
	var r replayFlags
	cmd := &cobra.Command{
		Use:   "replay run-directory-or-file",
		Short: "Repeat a saved run or a failure file, or check a fix with it",
		Long:  replayHelp + seeManual("nightly"),
		Example: `  chaos replay failure.zip
  chaos replay failure.zip --lock redisson@3.44.0
  chaos replay failure.zip --lock "python3 my_fixed_lock.py"`,
		Args: needsArgs("the directory of one run, or a failure file", 1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			r.Out = cmd.OutOrStdout()
			if r.Lock, err = chooseLock(r.Lock, r.options, r.nodes); err != nil {
				return exit.Usage(err)
			}
			r.Source = args[0]
			if dir, err := failure.ChooseApp(r.Source); err != nil {
				return exit.Usage(err)
			} else if dir != "" {
				return r.job(cmd.Context(), dir)
			}
			if runs, _ := results.Runs(r.Source); len(runs) == 1 { // the only run may be an unzipped failure file
				r.Source = runs[0]
			}
			if failure.Is(r.Source) {
				return r.failureFile(cmd.Context(), r.Source)
			}
			if r.servers.AreGiven() {
				return exit.Usage(errOnlyForApp)
			}
			if m := new(results.Manifest); results.Load(r.Source, results.ManifestFile, m) == nil && strings.Contains(string(m.Options), redact.Mark) {
				return exit.Usage(fmt.Errorf("%s is a redacted copy, without the arguments and variables of its adapter: save it with %s report %s -o bug.zip, and replay that file",
					r.Source, program.Name(), program.Quote(r.Source)))
			}
			if r.values != nil {
				return exit.Usage(errors.New("--value needs a failure file: a saved run has its values"))
			}
			return r.path(cmd.Context(), args[0])
		},
	}
	cmd.Flags().StringVar(&r.Lock, "lock", "", "replay with this lock instead of the saved one: a built-in lock, a library as NAME@VERSION, or the command of your own lock")
	cmd.Flags().StringVar(&r.nodes, "nodes", "", "the `servers` for --lock, as in chaos run (default: those of the saved run)")
	cmd.Flags().StringArrayVar(&r.options, "option", nil, experiment.OptionHelp)
	cmd.Flags().StringArrayVar(&r.values, "value", nil, "a value that was redacted from a command in the failure file; repeat the flag for each such value, in order")
	cmd.Flags().BoolVar(&r.Yes, "yes", false, yesHelp)
	r.far.add(cmd.Flags())
	r.servers.AddFlags(cmd.Flags())
	return cmd
}

var errOnlyForApp = errors.New("--redis, --postgres and --reset need a result of chaos app")

// job repeats the result of chaos app in dir.
func (r *replayFlags) job(ctx context.Context, dir string) error {
	if r.Lock != "" || r.far.cluster != "" || r.far.nodes != nil || r.far.tokenFile != "" {
		return exit.Usage(errors.New("a result of chaos app runs your working tree, so it takes no --lock, --cluster, --node or --token-file"))
	}
	r.servers.Owned = r.far.own
	return r.Job(ctx, dir, r.values, r.servers)
}

func (r *replayFlags) failureFile(ctx context.Context, file string) (err error) {
	r.File, err = openFailure(file)
	if err != nil {
		return err
	}
	defer r.File.Close()
	if r.File.IsOfApp() {
		return r.job(ctx, r.File.Run)
	}
	if r.servers.AreGiven() {
		return exit.Usage(errOnlyForApp)
	}
	own, _ := scenario.ParseLock(r.Lock) // the replay reports a wrong lock
	if err := r.File.Supply(r.values, own.Command); err != nil {
		return exit.Usage(err)
	}
	err = r.Qualify(r.path(ctx, r.File.Run))
	if e, ok := errors.AsType[*exit.Error](err); ok && r.RanStranger && e.Code >= results.ExitUsage && ctx.Err() == nil {
		e.Err = fmt.Errorf("%w\nIf a package or a file is missing, replay in your own copy of the project, with its packages installed. %s", e.Err, r.File.AskForCode())
	}
	return err
}

func (r *replayFlags) path(ctx context.Context, path string) error {
	if strings.HasSuffix(path, ".schedule.json") {
		run, err := replay.ScheduleFile(path)
		if err != nil {
			return exit.Usage(err)
		}
		return r.Schedule(ctx, run)
	}
	if run := replay.SavedSchedule(path); run != nil {
		return r.Schedule(ctx, run)
	}
	saved, err := replay.Open(path)
	if errors.Is(err, replay.ErrUnseen) {
		return r.showOnly(path, err)
	}
	if err == nil {
		r.NameLibrary(&saved.Manifest)
	}
	if err == nil && saved.Manifest.World == scenario.Remote && !r.far.given() {
		fmt.Fprintln(r.Out, "The saved run had remote servers. It runs on real servers of this machine, unless you give --cluster or --node.")
		saved.Manifest.World = scenario.Local
	}
	if err == nil && r.Lock != "" {
		world := saved.Manifest.World
		err = saved.ReplaceLock(r.Lock)
		if saved.Manifest.World != world {
			fmt.Fprintf(r.Out, "%s does not run on %s, so it runs on real servers of this machine.\n", r.Lock, world)
		}
	}
	if err == nil {
		err = r.far.check(saved.Manifest.World)
	}
	if err != nil {
		return exit.Usage(err)
	}
	if saved.Manifest.World == scenario.Simulation {
		return r.simulated(ctx, saved)
	}
	return r.onServers(ctx, saved)
}

// showOnly prints the saved result of a run that nobody can repeat.
func (r *replayFlags) showOnly(path string, why error) error {
	d, err := show.Digest([]string{path})
	if err != nil {
		return exit.Usage(err)
	}
	return exit.With(results.ExitInconclusive, errors.Join(why, show.Print(r.Out, d, d.Search() != nil)))
}

func (r *replayFlags) simulated(ctx context.Context, saved *replay.Saved) error {
	if !worker.Inside() { // this process stays, to remove the folder of a failure file
		args := []string{"replay"}
		if r.Lock != "" {
			args = append(args, "--lock", r.Lock)
		}
		return supervise(ctx, append(args, "--", saved.Dir), os.Stdout)
	}
	simulateUntil(ctx, nothingToSave, func(bubble func(func())) int {
		return exit.Finish(r.Again(ctx, saved, func(run runner.Run, w io.Writer) error {
			return run.DoIn(bubble, runner.Simulated, w)
		}))
	})
	return nil
}

func (r *replayFlags) onServers(ctx context.Context, saved *replay.Saved) error {
	machine, err := local.Open(ctx)
	if err != nil {
		return exit.Harness(err)
	}
	defer machine.Close()
	var world runner.World = runner.WorldOf(machine.Up)
	end := func() error { return nil }
	if saved.Manifest.World == scenario.Remote {
		fleet, err := r.far.open(ctx, machine)
		if err != nil {
			return err
		}
		if err := errors.Join(fleet.CheckNodes(specOf(saved.Scenario)), fleet.CheckFaults(saved.Scenario, specOf(saved.Scenario))); err != nil {
			return exit.Usage(errors.Join(err, fleet.Close()))
		}
		world, end = remoteWorld{fleet}, fleet.Close
	}
	saved.Dir, err = filepath.Abs(saved.Dir) // the host may run in another folder
	if err == nil {
		err = r.Prepare(ctx, saved.Scenario.Lock.Command, saved.Manifest.HostFolder(saved.Dir))
	}
	if err != nil {
		return exit.JoinShutdown(exit.Usage(cmp.Or(context.Cause(ctx), err)), end())
	}
	r.PrepareControl = func() error {
		return r.PrepareAsControl(ctx, failure.Command(&saved.Manifest), saved.Manifest.HostFolder(saved.Dir))
	}
	return exit.JoinShutdown(r.Again(ctx, saved, func(run runner.Run, w io.Writer) error { return run.Do(ctx, world, w) }), end())
}
