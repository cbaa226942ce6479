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

	"lockchaos/explore"
	"lockchaos/internal/nearest"
	"lockchaos/internal/program"
	"lockchaos/internal/worker"
	"lockchaos/inventory"
	"lockchaos/report"
	"lockchaos/report/clean"
	"lockchaos/results"
	"lockchaos/scenario"
)

// ownPlace runs the schedules of a search in workers of this program, or on new servers.
func ownPlace(ctx context.Context) explore.Place {
	return explore.Place{Worker: []string{"explore"}, CheckHost: func(command []string) error { return prepareTypedHost(ctx, command) }}
}

// prepareTypedHost checks, admits and installs a host that the user has named.
func prepareTypedHost(ctx context.Context, command []string) error {
	if err := checkTypedHost(ctx, command); err != nil {
		return err
	}
	return install(ctx, command)
}

func checkTypedHost(ctx context.Context, command []string) error {
	if err := checkHostCommand(command); err != nil {
		return err
	}
	return origin{}.admit(ctx, command)
}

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
				simulateUntil(cmd.Context(), nil, func(bubble func(func())) int { return finish(harness(explore.Serve(bubble, os.Stdin, os.Stdout))) })
			}
			if err := f.read(cmd); err != nil {
				return usage(err)
			}
			if err := begin(f.heading, f.results, f.into); err != nil {
				return err
			}
			return end(cmd.Context(), f.heading, f.explore(cmd.Context(), cmd.OutOrStdout()))
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.Lock, "lock", "", "a lock system, a library as NAME@VERSION, or the command of a host, such as \"python3 my_lock.py\"")
	flags.StringVar(&f.World, "on", "", "local (real servers) or sim (default: sim for a built-in lock system, otherwise local)")
	flags.StringVar(&f.nodes, "nodes", "", "independent Redis nodes: 1 to 5, or postgres (default: those of the lock, or 1)")
	flags.BoolVar(&f.Replica, "replica", false, "give the only node a replica, which lags or takes over")
	flags.IntVar(&f.Hosts, "hosts", 2, "hosts that contend from the start; some schedules have more")
	flags.StringVar(&f.Clock, "clock", "", "the clock of real servers and hosts: virtual or real (default: virtual, where that works)")
	flags.DurationVar(&f.TTL, "ttl", 0, "length of a lease (default: that of a library by name, or 10s if it has none; 1s for any other lock, and in real time)")
	flags.StringArrayVar(&f.options, "option", nil, "an option of the lock, such as tries=1 or kind=fair; may be repeated")
	flags.DurationVar(&f.For, "for", 0, "time limit (default: until the verdict; a quick search then goes deeper until "+spareTime.String()+" have passed)")
	flags.IntVar(&f.Depth, "depth", 0, "the most faults in one schedule (default: as many as the time allows)")
	flags.BoolVar(&f.KeepGoing, "keep-going", false, "after a bug, also try schedules with more faults")
	flags.StringSliceVar(&f.Only, "only", nil, "try only these test programs and faults, such as contention,lost-reply; callers selects the generated ones")
	flags.StringVar(&f.Accept, "accept", "", "a file with one bug or cause in each line; these do not fail the search")
	flags.IntVar(&f.Jobs, "jobs", 0, "schedules at a time (default: as many as suit the processors)")
	flags.StringVar(&f.shard, "shard", "", "search only one part, such as 0/4 for the first of four; chaos merge joins the parts")
	flags.StringVar(&f.format, "format", "terminal", "also write the report to the standard output as: "+strings.Join(formats()[1:], ", "))
	flags.StringVar(&f.results, "results", results.DefaultRoot, "directory for saved runs")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "show all commands of each cause")
	addInto(flags, &f.into)
	return cmd
}

// read checks the flags, and completes the plan of the search.
func (f *exploreFlags) read(cmd *cobra.Command) (err error) {
	given := cmd.Flags().Changed
	for _, name := range []string{"hosts", "ttl", "for", "depth", "jobs"} {
		if value := cmd.Flag(name).Value.String(); given(name) && strings.ContainsAny(value[:1], "-0") {
			return fmt.Errorf("--%s %s: expected more than 0", name, value)
		}
	}
	switch {
	case f.Lock == "":
		return errors.New("explore needs a lock, such as --lock \"python3 my_lock.py\" or --lock redlock")
	case f.Jobs > maxJobs:
		return fmt.Errorf("--jobs %d: expected 1 to %d", f.Jobs, maxJobs)
	case !slices.Contains(formats(), f.format):
		return fmt.Errorf("--format %q%s", f.format, nearest.Instead(f.format, formats()))
	case given("only") && len(f.Only) == 0, given("accept") && f.Accept == "":
		return errors.New("--only and --accept need a value")
	case given("only") && !given("depth") && !given("for"):
		f.Depth = 1
	case !given("depth") && !given("for"):
		f.Spare = spareTime
	}
	f.Settings, err = readOptions(f.options)
	if err := cmp.Or(err, f.readNodes()); err != nil {
		return err
	}
	run := runFlags{shard: f.shard}
	err = run.readShard(given)
	f.Shard = run.part
	if err := cmp.Or(err, newRoot(f.results)); err != nil {
		return err
	}
	f.heading, err = f.Heading()
	if err == nil {
		f.heading.Call = callOf(results.KindExplore, cmd.Flags())
	}
	return err
}

// readNodes takes a number of Redis nodes. Another kind of server becomes a part of the lock.
func (f *exploreFlags) readNodes() (err error) {
	if f.nodes == "" {
		return nil
	}
	if f.Nodes, err = strconv.Atoi(f.nodes); err == nil && f.Nodes < 1 {
		return fmt.Errorf("--nodes %s: expected more than 0", f.nodes)
	}
	if err == nil {
		return nil
	}
	text, isLibrary := scenario.WithOptions(f.Lock, f.Settings)
	if isLibrary {
		f.Settings = nil
	}
	if f.Lock, err = scenario.OnNodes(text, f.nodes); err != nil {
		return fmt.Errorf("--nodes: %w", err)
	}
	return nil
}

func (f *exploreFlags) explore(ctx context.Context, stdout io.Writer) error {
	out := stdout
	if f.format != "terminal" { // the report is the only text on standard output
		out = clean.NewScreen(os.Stderr)
	}
	stderr := clean.NewScreen(os.Stderr)
	width, live := terminal(stderr)
	progress := report.NewStatus(stderr, live, width)
	f.Progress, f.Place, f.Known = progress.Show, ownPlace(ctx), inventory.KnownCauseOn(f.Nodes)
	found, err := explore.Search(ctx, f.Options)
	progress.Clear()
	if found == nil && ctx.Err() != nil {
		return harness(context.Cause(ctx))
	}
	if found == nil {
		return harness(err)
	}
	shown := showSearch(out, stdout, found, f.heading.Dir, f.format, f.verbose)
	if err != nil {
		return harness(err)
	}
	return shown
}

func replayCommandOf(dir string) string { return program.Name() + " replay " + program.Quote(dir) }

// showSearch saves a search in a batch, and prints its answer. Another format than terminal goes to stdout.
func showSearch(out, stdout io.Writer, found *explore.Result, batch, format string, verbose bool) error {
	runs, err := found.SaveIn(batch, replayCommandOf)
	if err != nil {
		return harness(err)
	}
	if len(runs) == 0 {
		return &exit{results.ExitInconclusive, errors.New(found.Answer() + " " + strings.Join(found.Notes(), " "))}
	}
	d, err := renderAll(out, batch, runs, verbose)
	if format != "terminal" {
		err = errors.Join(err, render(stdout, renderingOf(format), d, ""))
	}
	if err != nil {
		return harness(err)
	}
	return &exit{code: found.Describe().ExitCode}
}
