package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/explore"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/sys/worker"
	"lockchaos/internal/text/clean"
)

type exploreFlags struct {
	explore.Options // of experiment, once it is read
	experiment      experiment.Experiment

	outputFlags
	heading *results.Result
}

func exploreCommand() *cobra.Command { return new(exploreFlags).command() }

const exploreHelp = `explore searches for bugs in a lock that uses Redis or PostgreSQL. It sits between the client and the server, and passes on one command at a time. During an acquire, renewal or release, it injects faults such as these:
  - Another worker's command reaches the server first.
  - A request or a reply is lost, or arrives late.
  - The lease expires.
  - A worker dies, or a server restarts.

A test case is one run with some of these faults. explore tries the test cases with the fewest faults first. To test your own lock, start with chaos init.`

func (f *exploreFlags) command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "explore --lock LOCK",
		Short: "Search a lock library, or your own lock, for bugs",
		Long:  exploreHelp + seeManual("test-a-lock"),
		Example: `  chaos explore --lock redlock
  chaos explore --lock redlock --option tries=1 --for 10m
  chaos explore --lock redisson@4.8.0 --option kind=fair
  chaos explore --lock "python3 my_lock.py"
  chaos explore --lock "node redlock.js" --nodes 3 --depth 1`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if worker.Inside() {
				simulateUntil(cmd.Context(), nil, func(bubble func(func())) int {
					return exit.Finish(exit.Harness(explore.Serve(bubble, os.Stdin, os.Stdout)))
				})
			}
			if err := f.read(cmd); err != nil {
				return exit.Usage(err)
			}
			if err := call.Begin(f.heading, f.results, f.into); err != nil {
				return err
			}
			return call.End(cmd.Context(), f.heading, f.explore(cmd.Context(), cmd.OutOrStdout()))
		},
	}
	flags := cmd.Flags()
	f.experiment = experiment.For(experiment.Explore)
	f.experiment.AddFlags(flags)
	flags.StringVar(&f.shard, "shard", "", "run only one part of the search, such as 0/4 for the first of four parts; chaos merge joins the results")
	flags.StringVar(&f.format, "format", "terminal", "the format of the report: "+strings.Join(show.Formats()[1:], ", ")+"; all other output then goes to standard error")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "show every trigger of each bug, with its Redis or SQL commands")
	f.addFolders(flags)
	return withLockHint(cmd)
}

// read checks the flags, and completes the plan of the search.
func (f *exploreFlags) read(cmd *cobra.Command) (err error) {
	if err := cmp.Or(f.experiment.Read(cmd.Flags()), f.check()); err != nil {
		return err
	}
	if f.Options, err = explore.OptionsOf(f.experiment); err != nil {
		return err
	}
	if err := cmp.Or(f.readShard(), call.CheckRoot(f.results)); err != nil {
		return err
	}
	f.Shard = f.part
	if f.heading, err = f.Heading(); err != nil {
		return err
	}
	f.heading.Call = call.Of(results.KindExplore, cmd.Flags())
	return nil
}

func (f *exploreFlags) check() error {
	switch e := f.experiment; {
	case e.Lock.Value == "":
		return errors.New("explore needs a lock, such as --lock \"python3 my_lock.py\" or --lock redlock")
	case e.Jobs.Value > maxJobs:
		return fmt.Errorf("--jobs %d: expected 1 to %d", e.Jobs.Value, maxJobs)
	}
	return checkFormat(f.format, show.Formats())
}

func (f *exploreFlags) explore(ctx context.Context, stdout io.Writer) error {
	out := stdout
	if f.format != "terminal" { // the report is the only text on standard output
		out = clean.NewScreen(os.Stderr)
	}
	stderr := clean.NewScreen(os.Stderr)
	f.Progress, f.Place = show.Progress(stderr), hostcmd.Place(ctx)
	f.tellEarly(stderr)
	found, err := explore.Search(ctx, f.Options)
	f.Progress.Clear()
	if found == nil && ctx.Err() != nil {
		return exit.Harness(context.Cause(ctx))
	}
	if found == nil {
		return exit.Harness(err)
	}
	shown := show.Search(out, stdout, found, f.heading.Dir, f.format, f.verbose)
	if err != nil {
		return exit.Harness(err)
	}
	return shown
}

// tellEarly prints bugs before the answer: the known ones before an installation, and the others when they are confirmed.
func (f *exploreFlags) tellEarly(stderr io.Writer) {
	if f.heading.World == scenario.Simulation { // its answer follows at once
		return
	}
	checkHost := f.CheckHost
	f.CheckHost = func(command []string) error {
		show.KnownBugs(stderr, command, f.Nodes)
		return checkHost(command)
	}
	f.Confirmed = func(bug *explore.Result) {
		f.Progress.Clear()
		if err := show.ConfirmedBug(stderr, bug); err != nil {
			fmt.Fprintln(stderr, "cannot show a bug until the search has ended:", err)
		}
	}
}
