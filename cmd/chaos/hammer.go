package main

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

	"lockchaos/cmd/chaos/internal/call"
	"lockchaos/cmd/chaos/internal/exit"
	"lockchaos/cmd/chaos/internal/failure"
	"lockchaos/cmd/chaos/internal/hostcmd"
	"lockchaos/cmd/chaos/internal/show"
	"lockchaos/hammer"
	"lockchaos/internal/input"
	"lockchaos/internal/nearest"
	"lockchaos/internal/program"
	"lockchaos/report/clean"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
	"lockchaos/workloads"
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

const hammerHelp = `hammer lets workers add 1 to a counter under one Redis, Sentinel and Redlock,
each with and without a fence. Each lock gets the same faults. It prints how
often each fault gave the lock to two workers, and writes a page with plots.

Faults of the holder, after it has checked its lease:
  pause              it stops for longer than the lease
  late-write         its write arrives after the lease has ended
Faults of a server with the lock, at a random moment of a hold:
  restart            it restarts without its data
  minority-restart   the same, after a minority was cut off from the acquire
  clock-jump         its clock jumps forward
  crash              it dies, and stays down for longer than a failover
  server-pause       it hangs for as long (not in the default)
  delay              Toxiproxy slows down its links
  partition          it is cut off from the rest, together with the holder
Failovers behind one address, for the lock managed or LOCK:nodes=managed:
  dropped            old connections are closed
  demoted            they stay on the old primary, which answers READONLY
  silent             they get no answer and no reset
  two-primaries      they stay on the old primary, which still takes writes

With --redis, the lock is on your own Redis, and you start the failover.

Exit codes:
  0    only faults broke a lock, and only data without a guard was damaged
  1    a client made a mistake, two leases were valid without a fault, or data
       was damaged despite its guard
  2    a fault had no proven effect, or Porcupine gave up
  3    a lock stayed stuck, or a worker never came back after a failover
  64   a wrong flag, or a lock whose command does not start
  70   an error of chaos or the machine, such as a server that died by itself
  130  interrupted; the counts so far are printed`

func (f *hammerFlags) command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "hammer",
		Short: "Count how often each fault breaks one Redis, Sentinel and Redlock",
		Long:  hammerHelp,
		Example: "  chaos hammer\n  chaos hammer --on sim --seed 7\n  chaos hammer --for 30m --locks redlock:hardened,redisson@4.8.0\n" +
			"  chaos hammer --locks etcd --ttl 2s --work 0s-2s --faults server-pause --every 5s\n" +
			"  chaos hammer --locks redis-py@8.2.1:nodes=managed\n  chaos hammer --redis rediss://staging.example:6380 --i-own-these-servers --for 10m",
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
	flags.StringSliceVar(&o.Locks, "locks", o.Locks, "any locks of chaos list, with their settings as in chaos versus")
	flags.StringVar(&f.lock, "lock", "", "one more lock: the command of a host, such as \"python3 my_lock.py\"")
	flags.StringVar(&f.nodes, "nodes", "", nodesHelp)
	flags.DurationVar(&o.For, "for", 0, "how long the workers work; a long call has several rounds (default: the time for two faults of each kind, and at least 30s)")
	flags.IntVar(&o.Workers, "workers", o.Workers, "the number of workers that want the lock")
	flags.DurationVar(&o.TTL, "ttl", 0, "the length of a lease (default: 1s, or 2s with etcd)")
	flags.StringVar(&o.Work, "work", o.Work, "how long a worker works under the lock: a time, or a range such as 0s-2s")
	flags.DurationVar(&o.Rest, "rest", o.Rest, "how long a worker rests after a release; a shorter rest also makes refused workers try sooner")
	flags.Int64Var(&o.Seed, "seed", o.Seed, "decides the order, the moments and the lengths of the faults")
	flags.StringSliceVar(&o.Faults, "faults", o.Faults, "the kinds of fault, or none")
	flags.DurationVar(&o.Every, "every", 0, "the time from the start of one fault to the next; they never overlap (default: after a rest of up to one lease)")
	flags.StringSliceVar(&o.Guards, "guard", nil, "the guards of each lock (default: none, and fence-read or, for a lock without tokens, version)")
	flags.StringVar(&o.Workload, "workload", o.Workload, "the work under the lock: "+strings.Join(workloads.Names(), ", "))
	flags.StringVar(&o.Persistence, "persistence", "", "how often Redis syncs its file: none, everysec or always (default: none, and everysec for hardened locks and libraries)")
	flags.DurationVar(&o.DownAfter, "down-after", 0, "how long a master must be silent before it is replaced (default: 1s)")
	flags.StringVar(&o.Accept, "accept", "", "a file with one mistake in each line; these do not fail the call")
	flags.StringVar(&f.on, "on", scenario.Local, worldHelp)
	f.remote.add(flags)
	f.ownRedis.add(flags)
	flags.IntVar(&f.jobs, "jobs", 0, "number of concurrent runs on real servers (default: three for each processor, and fewer with over 13 workers)")
	flags.StringVar(&f.output, "format", "terminal", "the format of the standard output: terminal, html, markdown or json")
	flags.StringVar(&f.results, "results", results.DefaultRoot, "directory for saved runs")
	call.AddInto(flags, &f.into)
	return withLockHint(cmd)
}

// plan checks the flags. checkHost may refuse the command of a host.
func (f *hammerFlags) plan(checkHost func(command []string) error) (*hammer.Call, error) {
	if err := f.readStaging(); err != nil {
		return nil, err
	}
	if err := errors.Join(f.check(), f.readLock()); err != nil {
		return nil, err
	}
	if !slices.Contains(versusFormats, f.output) {
		return nil, fmt.Errorf("--format %q%s", f.output, nearest.Instead(f.output, versusFormats))
	}
	o := f.options
	if f.nodes == string(scenario.LayoutManaged) && !f.flags.Changed("locks") { // the default locks have no such failover
		o.Locks = nil
	}
	if f.lock != "" {
		o.Locks = append(o.Locks, f.lock)
	}
	for name, value := range map[string]int64{"for": int64(o.For), "ttl": int64(o.TTL), "down-after": int64(o.DownAfter)} { // for the plan, 0 means the default
		if value == 0 && f.flags.Changed(name) {
			return nil, input.BadValue(name, "0s: expected more than 0")
		}
	}
	o.World, o.CheckHost, o.Command = f.on, checkHost, program.Name()+" hammer"
	for _, arg := range program.Typed(call.Of(results.KindHammer, f.flags)[1:]) {
		flag, value, _ := strings.Cut(arg, "=")
		if f.flags.Lookup(flag[2:]).NoOptDefVal != "" {
			o.Command += " " + arg
		} else if flag != "--seed" && flag != "--token-file" {
			o.Command += " " + flag + " " + program.Quote(value)
		}
	}
	o.Command += fmt.Sprintf(" --seed %d", o.Seed)
	c, err := hammer.Plan(o)
	if err == nil && f.staging != nil {
		err = f.staging.consent(f.remote.own)
	}
	return c, err
}

func (f hammerFlags) hammer(ctx context.Context, c *hammer.Call, out io.Writer) error {
	if err := missingPrograms(f.options.Locks); err != nil {
		return err
	}
	log.SetOutput(io.Discard) // the simulated libraries report each connection
	batch, needed := c.Batch()
	if !f.flags.Changed("locks") && f.lock == "" { // the user has asked for none of these locks by name
		needed = nil
	}
	if f.jobsGiven {
		batch.Jobs = f.jobs
	}
	var leftOut strings.Builder
	err := f.inWorld(ctx, batch, needed, &leftOut, func(batch runner.Batch) error {
		r := call.Heading(c.Describe(), call.Of(results.KindHammer, f.flags))
		if err := call.Begin(r, f.results, f.into); err != nil {
			return err
		}
		batch.Dir = r.Dir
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
func (f hammerFlags) show(ctx context.Context, c *hammer.Call, batch runner.Batch, out io.Writer) error {
	progress := clean.NewScreen(os.Stderr)
	done, err := c.Run(ctx, batch, progress, show.Columns(progress))
	if _, isFlag := errors.AsType[*input.FlagError](err); isFlag || errors.Is(err, runner.ErrCommand) {
		return exit.Usage(err)
	}
	if done {
		dir := batch.Dir
		if f.output != "terminal" { // other formats allow no further line, and have no place for links to lead from
			dir = ""
			fmt.Fprintln(progress, "page:", filepath.Join(batch.Dir, hammer.Page))
		}
		err = errors.Join(err, c.Write(out, f.output, dir, show.Columns(out)))
		offerFailure(progress, batch.Dir, c.Describe())
	}
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case err != nil:
		return exit.Harness(err)
	}
	return exit.Quietly(c.Describe().ExitCode)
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
		fmt.Fprintf(out, "a failure as one file: %s report %s --incident %s -o %[3]s%s\n", program.Name(), program.Quote(run), check.Incident, failure.Extension)
		if check.Incident != hammer.NeverBack {
			fmt.Fprintf(out, "%s explore finds the wrong command of that lock\n", program.Name())
		}
		fmt.Fprintf(out, "--accept FILE with the line %s lets the call pass, and hides each bug of that name\n", check.Incident)
	} else if saved, err := results.OpenRun(run); err == nil {
		failure.Offer(out, []*results.Assessment{saved.Assessment})
	}
}
