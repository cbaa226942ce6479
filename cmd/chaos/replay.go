package main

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

	"lockchaos/cluster/local"
	"lockchaos/cmd/chaos/internal/failure"
	"lockchaos/internal/worker"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
)

// replay is one call of chaos replay.
type replay struct {
	far     remoteFlags
	lock    string
	options []string
	yes     bool

	out         io.Writer
	source      string          // the saved run or the file
	file        *failure.Opened // nil unless the run comes from a failure file
	ranStranger bool            // the host of that file was started
}

func replayCommand() *cobra.Command {
	var r replay
	cmd := &cobra.Command{
		Use:   "replay run-directory-or-file",
		Short: "Repeat a saved run or a failure file, also on another version of the lock",
		Long: "Repeats a saved run with the same scenario, seed and options, or a saved schedule of explore.\n" +
			"chaos report RUN -o FILE.zip saves a run as one file, which replays on any machine.\n\n" +
			"Exit codes: 0 the same result as saved; 1 another result; 2 no verdict.\n" +
			"With --lock: 0 the bug is gone; 1 it is still there; 2 no verdict.",
		Example: "  chaos replay failure.zip\n  chaos replay failure.zip --lock LIBRARY@VERSION\n  chaos replay latest --lock \"python3 my_fixed_lock.py\"",
		Args:    needsArgs("the directory of one run, or a failure file", 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			r.out = cmd.OutOrStdout()
			lock, err := withOptions(r.lock, r.options)
			if err != nil {
				return usage(err)
			}
			r.lock = lock
			r.source = args[0]
			if runs, _ := results.Runs(r.source); len(runs) == 1 { // the only run may be an unzipped failure file
				r.source = runs[0]
			}
			if failure.Is(r.source) {
				return r.failureFile(cmd.Context(), r.source)
			}
			return r.path(cmd.Context(), args[0])
		},
	}
	cmd.Flags().StringVar(&r.lock, "lock", "", "check a fix: use this library as NAME@VERSION, this lock system, or the command of this host")
	cmd.Flags().StringArrayVar(&r.options, "option", nil, optionHelp)
	cmd.Flags().BoolVar(&r.yes, "yes", false, yesHelp)
	r.far.add(cmd.Flags())
	return cmd
}

func (r *replay) failureFile(ctx context.Context, file string) (err error) {
	r.file, err = openFailure(file)
	if err != nil {
		return err
	}
	defer r.file.Close()
	err = r.path(ctx, r.file.Run)
	if e, ok := errors.AsType[*exit](err); ok && r.ranStranger && e.code >= results.ExitUsage && ctx.Err() == nil {
		e.err = fmt.Errorf("%w\nIf the host lacks a package, unzip the file, install the package in its folder host, and replay the unzipped folder. The sender can add a missing file with --include", e.err)
	}
	return err
}

func (r *replay) path(ctx context.Context, path string) error {
	if strings.HasSuffix(path, ".schedule.json") {
		run, err := scheduleFile(path)
		if err != nil {
			return usage(err)
		}
		return r.schedule(ctx, run)
	}
	if run := savedSchedule(path); run != nil {
		return r.schedule(ctx, run)
	}
	saved, err := open(path)
	if err == nil {
		r.nameLibrary(&saved.manifest)
	}
	if err == nil && r.lock != "" {
		world := saved.manifest.World
		err = saved.replaceLock(r.lock)
		if saved.manifest.World != world {
			fmt.Fprintf(r.out, "%s does not run on %s, so it runs on real servers of this machine.\n", r.lock, world)
		}
	}
	if err == nil {
		err = r.far.check(saved.manifest.World)
	}
	if err != nil {
		return usage(err)
	}
	if saved.manifest.World == scenario.Simulation {
		return r.simulated(ctx, saved)
	}
	return r.onServers(ctx, saved)
}

// again runs a saved scenario with do, and says what has changed.
func (r *replay) again(saved *savedRun, do func(runner.Run, io.Writer) error) error {
	if r.lock != "" {
		return r.recheck(saved, do)
	}
	return saved.repeat(r.out, do)
}

func (r *replay) simulated(ctx context.Context, saved *savedRun) error {
	if !worker.Inside() { // this process stays, to remove the folder of a failure file
		args := []string{"replay"}
		if r.lock != "" {
			args = append(args, "--lock", r.lock)
		}
		return supervise(ctx, append(args, "--", saved.dir), os.Stdout)
	}
	simulate(ctx, func(bubble func(func())) int {
		return finish(r.again(saved, func(run runner.Run, w io.Writer) (err error) {
			bubble(func() { err = run.Do(context.Background(), runner.Simulated, w) })
			return err
		}))
	})
	return nil
}

func (r *replay) onServers(ctx context.Context, saved *savedRun) error {
	machine, err := local.Open(ctx)
	if err != nil {
		return harness(err)
	}
	defer machine.Close()
	var world runner.World = runner.WorldOf(machine.Up)
	end := func() error { return nil }
	if saved.manifest.World == scenario.Remote {
		fleet, err := r.far.open(ctx, machine)
		if err != nil {
			return err
		}
		if err := errors.Join(fleet.CheckNodes(specOf(saved.scenario)), fleet.CheckFaults(saved.scenario, specOf(saved.scenario))); err != nil {
			return usage(errors.Join(err, fleet.Close()))
		}
		world, end = remoteWorld{fleet}, fleet.Close
	}
	saved.dir, err = filepath.Abs(saved.dir) // the host may run in another folder
	if err == nil {
		err = r.prepare(ctx, saved.scenario.Lock.Command, saved.manifest.HostFolder(saved.dir))
	}
	if err != nil {
		return joinShutdown(usage(cmp.Or(context.Cause(ctx), err)), end())
	}
	return joinShutdown(r.again(saved, func(run runner.Run, w io.Writer) error { return run.Do(ctx, world, w) }), end())
}
