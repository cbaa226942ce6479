package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/explore"
	"lockchaos/internal/commands/inventory"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/sys/worker"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/nearest"
)

// spareTime is how long a search without limits goes deeper than its verdict needs.
const spareTime = 30 * time.Second

type exploreFlags struct {
	explore.Options
	shard, results, format, nodes string
	options                       []string
	into                          string
	verbose                       bool
	heading                       *results.Result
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
	flags.StringVar(&f.Lock, "lock", "", "the lock to test: a built-in lock, a library as NAME@VERSION, or the command of your own lock, such as \"python3 my_lock.py\"")
	flags.StringVar(&f.World, "on", "", "where to run: local (real servers on this machine) or sim (a simulation) (default: sim for a built-in lock, otherwise local)")
	flags.StringVar(&f.nodes, "nodes", "", "the servers of the lock: 1 to 5 independent Redis nodes, or postgres (default: what the lock normally uses, otherwise 1)")
	flags.BoolVar(&f.Replica, "replica", false, "add a replica to a single node, and also let it lag or take over as the master")
	flags.IntVar(&f.Hosts, "hosts", 2, "how many workers compete for the lock; some test cases add more")
	flags.StringVar(&f.Clock, "clock", "", "virtual (skips waiting times, and can test wrong clocks) or real (default: virtual, if the machine supports it)")
	timeVar(flags, &f.TTL, "ttl", 0, "the length of a lease (default: the library's own default if --lock names a library, or 10s if that library has none; 1s for any other lock)")
	flags.StringArrayVar(&f.options, "option", nil, "an option of the lock, such as tries=1 or kind=fair; may be repeated")
	timeVar(flags, &f.For, "for", 0, "the time limit of the search (default: until all test cases with one fault have run; if that is quick, test cases with more faults fill the first "+spareTime.String()+")")
	flags.IntVar(&f.Depth, "depth", 0, "the maximum number of faults in one test case (default: 1, then more while time is left)")
	flags.BoolVar(&f.KeepGoing, "keep-going", false, "go on to test cases with more faults, even after a bug was found")
	flags.StringSliceVar(&f.Only, "only", nil, "run only these test programs and faults, such as contention,lost-reply; the name \"callers\" selects the generated test programs")
	flags.StringVar(&f.Accept, "accept", "", "a file with the names of bugs to tolerate, such as acquire-runs-twice, one on each line")
	flags.IntVar(&f.Jobs, "jobs", 0, "how many test cases run at once (default: depends on the number of processors)")
	flags.StringVar(&f.shard, "shard", "", "run only one part of the search, such as 0/4 for the first of four parts; chaos merge joins the results")
	flags.StringVar(&f.format, "format", "terminal", "the format of the report: "+strings.Join(show.Formats()[1:], ", ")+"; all other output then goes to standard error")
	flags.StringVar(&f.results, "results", results.DefaultRoot, resultsHelp)
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "show every trigger of each bug, with its Redis or SQL commands")
	call.AddInto(flags, &f.into)
	return withLockHint(cmd)
}

// read checks the flags, and completes the plan of the search.
func (f *exploreFlags) read(cmd *cobra.Command) (err error) {
	given := cmd.Flags().Changed
	if err := f.check(cmd); err != nil {
		return err
	}
	switch unlimited := !given("depth") && !given("for"); {
	case unlimited && given("only"):
		f.Depth = 1
	case unlimited:
		f.Spare = spareTime
	}
	if f.Nodes, err = strconv.Atoi(f.nodes); err != nil {
		f.Server = f.nodes
	}
	if f.Settings, err = call.ReadOptions(f.options); err != nil {
		return err
	}
	run := runFlags{shard: f.shard}
	if err := cmp.Or(run.readShard(given), call.CheckRoot(f.results)); err != nil {
		return err
	}
	f.Shard = run.part
	if f.heading, err = f.Heading(); err != nil {
		return err
	}
	f.heading.Call = call.Of(results.KindExplore, cmd.Flags())
	return nil
}

func (f *exploreFlags) check(cmd *cobra.Command) error {
	given := cmd.Flags().Changed
	for _, name := range []string{"hosts", "ttl", "for", "depth", "jobs", "nodes"} {
		if value := cmd.Flag(name).Value.String(); given(name) && strings.ContainsAny(value[:1], "-0") {
			return fmt.Errorf("--%s %s: expected more than 0", name, value)
		}
	}
	switch {
	case f.Lock == "":
		return errors.New("explore needs a lock, such as --lock \"python3 my_lock.py\" or --lock redlock")
	case f.Jobs > maxJobs:
		return fmt.Errorf("--jobs %d: expected 1 to %d", f.Jobs, maxJobs)
	case !slices.Contains(show.Formats(), f.format):
		return fmt.Errorf("--format %q%s", f.format, nearest.Instead(f.format, show.Formats()))
	}
	return nil
}

func (f *exploreFlags) explore(ctx context.Context, stdout io.Writer) error {
	out := stdout
	if f.format != "terminal" { // the report is the only text on standard output
		out = clean.NewScreen(os.Stderr)
	}
	stderr := clean.NewScreen(os.Stderr)
	f.Progress = show.Progress(stderr)
	f.Place, f.Known = hostcmd.Place(ctx), inventory.KnownCauseOn(f.Nodes)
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
