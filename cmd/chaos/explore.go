package main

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

	"lockchaos/cmd/chaos/internal/call"
	"lockchaos/cmd/chaos/internal/exit"
	"lockchaos/cmd/chaos/internal/hostcmd"
	"lockchaos/cmd/chaos/internal/show"
	"lockchaos/explore"
	"lockchaos/internal/nearest"
	"lockchaos/internal/worker"
	"lockchaos/inventory"
	"lockchaos/report"
	"lockchaos/report/clean"
	"lockchaos/results"
	"lockchaos/scenario"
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

func (f *exploreFlags) command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "explore --lock LOCK",
		Short: "Find bugs in a lock on Redis or PostgreSQL by trying every schedule of its own commands",
		Long: "Passes the commands of an unchanged lock to its server one at a time, and tries faults at those of\n" +
			"selected calls: another host goes first, a message is lost or late, the lease ends, a host dies,\n" +
			"a node restarts. Schedules with fewer faults come first. The manual has more: " + manualPage("test-a-lock") + ".\n\n" +
			"Exit codes: 0 no bug but accepted ones, and all schedules with 1 fault ran; 1 a bug; 2 incomplete.",
		Example: "  chaos explore --lock LIBRARY@VERSION --option kind=KIND\n  chaos explore --lock \"python3 my_lock.py\"\n  chaos explore --lock \"node redlock.js\" --nodes 3 --depth 1\n  chaos explore --lock redlock --option tries=1 --for 10m",
		Args:    cobra.NoArgs,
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
	flags.StringVar(&f.Lock, "lock", "", "a lock system, a library as NAME@VERSION, or the command of a host, such as \"python3 my_lock.py\"")
	flags.StringVar(&f.World, "on", "", "local (real servers) or sim (default: sim for a built-in lock system, otherwise local)")
	flags.StringVar(&f.nodes, "nodes", "", "independent Redis nodes: 1 to 5, or postgres (default: those of the lock, or 1)")
	flags.BoolVar(&f.Replica, "replica", false, "give the only node a replica, which lags or takes over")
	flags.IntVar(&f.Hosts, "hosts", 2, "hosts that contend from the start; some schedules have more")
	flags.StringVar(&f.Clock, "clock", "", "the clock of real servers and hosts: virtual, without which the search is incomplete, or real (default: virtual, where that works)")
	flags.DurationVar(&f.TTL, "ttl", 0, "length of a lease (default: that of a library by name, or 10s if it has none; 1s for any other lock)")
	flags.StringArrayVar(&f.options, "option", nil, "an option of the lock, such as tries=1 or kind=fair; may be repeated")
	flags.DurationVar(&f.For, "for", 0, "time limit (default: until the verdict; a quick search then goes deeper until "+spareTime.String()+" have passed)")
	flags.IntVar(&f.Depth, "depth", 0, "the most faults in one schedule (default: as many as the time allows)")
	flags.BoolVar(&f.KeepGoing, "keep-going", false, "after a bug, also try schedules with more faults")
	flags.StringSliceVar(&f.Only, "only", nil, "try only these test programs and faults, such as contention,lost-reply; callers selects the generated ones")
	flags.StringVar(&f.Accept, "accept", "", "a file with one bug or cause in each line; these do not fail the search")
	flags.IntVar(&f.Jobs, "jobs", 0, "schedules at a time (default: as many as suit the processors)")
	flags.StringVar(&f.shard, "shard", "", "search only one part, such as 0/4 for the first of four; chaos merge joins the parts")
	flags.StringVar(&f.format, "format", "terminal", "also write the report to the standard output as: "+strings.Join(show.Formats()[1:], ", "))
	flags.StringVar(&f.results, "results", results.DefaultRoot, "directory for saved runs")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "show all commands of each cause")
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
	width, live := show.Terminal(stderr)
	progress := report.NewStatus(stderr, live, width)
	f.Progress, f.Place, f.Known = progress.Show, hostcmd.Place(ctx), inventory.KnownCauseOn(f.Nodes)
	f.tellEarly(stderr, progress)
	found, err := explore.Search(ctx, f.Options)
	progress.Clear()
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
func (f *exploreFlags) tellEarly(stderr io.Writer, progress *report.Status) {
	if f.heading.World == scenario.Simulation { // its answer follows at once
		return
	}
	checkHost := f.CheckHost
	f.CheckHost = func(command []string) error {
		show.KnownBugs(stderr, command, f.Nodes)
		return checkHost(command)
	}
	f.Confirmed = func(bug *explore.Result) {
		progress.Clear()
		if err := show.ConfirmedBug(stderr, bug); err != nil {
			fmt.Fprintln(stderr, "cannot show a bug before the answer:", err)
		}
	}
}
