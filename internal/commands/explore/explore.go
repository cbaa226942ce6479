// Package explore is the command chaos explore. It finds bugs in a lock or a leader election on Redis or PostgreSQL.
// It injects faults at each of the lock's own commands, and begins with the schedules that have the fewest faults.
package explore

import (
	"cmp"
	"context"
	"errors"
	"io"
	"runtime"
	"strconv"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/servers"
	"lockchaos/internal/commands/explore/simulated"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/accept"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report/progress"
	"lockchaos/internal/text/input"
)

// Options describe a search. Only Lock is required.
type Options struct {
	Lock     string // a lock system, a library as NAME@VERSION, or the command of a host
	World    string // local or sim
	Nodes    int
	Server   string // postgres, in place of Redis nodes
	Replica  bool   // the only node has a replica, which lags or takes over
	Hosts    int
	Clock    string         // of real servers: virtual or real; empty for virtual, where that works
	TTL      time.Duration  // 0 for one second; a library by name has its own
	Settings map[string]any // options of the lock system, or settings of the host

	Depth     int           // the most deviations in one schedule; 0 for no limit
	For       time.Duration // ends the search, even without a verdict; 0 for no limit
	Spare     time.Duration // ends the search if it has a verdict, and does not count the wait for generated callers; 0 for no limit
	KeepGoing bool          // after a bug, also try schedules with more deviations
	Jobs      int           // schedules at a time; 0 for as many as suit the processors
	Shard     *results.Shard
	Only      []string // names of situations and deviations; nil for all
	Accept    string   // a file with the bugs and causes that do not fail the search

	// Progress shows the state of the search, if it is set. The caller must clear it.
	Progress *progress.Display
	// Confirmed is called with each bug that fails the search, as soon as it counts. Its schedule is not yet the shortest.
	Confirmed func(bug *Result)
	Place
}

// OptionsOf returns the search of an experiment. Its error is the user's.
func OptionsOf(e experiment.Experiment) (o Options, err error) {
	o = Options{
		Lock: e.Lock.Value, World: e.World.Value, Replica: e.Replica.Value, Hosts: e.Workers.Value, Clock: e.Clock.Value, TTL: e.TTL.Value,
		Depth: e.Depth.Value, For: e.For.Value, KeepGoing: e.KeepGoing.Value, Jobs: e.Jobs.Value, Only: e.Only.Value, Accept: e.Accept.Value,
	}
	switch isUnlimited := !e.Depth.Given && !e.For.Given; {
	case isUnlimited && e.Only.Given:
		o.Depth = 1
	case isUnlimited:
		o.Spare = experiment.SpareTime
	}
	if o.Nodes, err = strconv.Atoi(e.Nodes.Value); err != nil {
		o.Server = e.Nodes.Value
	}
	o.Settings, err = experiment.ReadOptions(e.Options.Value)
	return o, err
}

// Place says where schedules run.
type Place struct {
	// Bubble runs a function in virtual time. Without it, simulated schedules run in copies of this
	// program, whose arguments are Worker. These copies must call Serve.
	Bubble func(func())
	Worker []string
	// Machine starts real servers. If it is nil, the search opens its own.
	Machine *local.Machine
	// CheckHost may refuse the command of a host before it is started.
	CheckHost func(command []string) error
}

// Result is the result of a search. Its JSON form is search.json.
type Result = search.Report

// Search runs a search. After an error or an interrupt, the result has what was done until then, or is
// nil if nothing was judged. An error that the user must correct is a *process.SettingError.
func Search(ctx context.Context, o Options) (*Result, error) {
	plan, err := o.plan()
	if err != nil {
		return nil, &process.SettingError{Err: err}
	}
	site, err := o.open(ctx, plan.Subject)
	if err != nil {
		return nil, err
	}
	defer site.close()
	noClock, err := o.start(ctx, site, &plan, "--clock real asks for that", o.planInRealTime)
	if err != nil {
		return nil, err
	}
	baseline, err := o.understand(ctx, site, &plan)
	if err != nil {
		return nil, blameHost(err)
	}
	plan.Progress = o.follow(true)
	if o.Confirmed != nil {
		plan.Confirmed = func(early *search.Report) {
			early.Machine = site.about
			lookUp(early)
			o.Confirmed(early)
		}
	}
	found, err := plan.Run(ctx)
	if library, _ := libraries.OfCommand(plan.Subject.Command); library != nil && errors.Is(err, stepping.ErrHost) {
		err = library.Explain(err)
	}
	if err != nil && len(found.Cases) == 0 || isWrongFlag(err) {
		return nil, blameHost(err)
	}
	found.Machine = site.about
	if noClock != "" {
		found.LacksClock(noClock, o.Clock == stepping.VirtualClock)
	}
	if err != nil {
		found.Stopped = err.Error()
	}
	found.Baseline = baseline
	if err == nil && isUsersHost(plan.Subject) {
		plan.Locate(ctx, found)
	}
	lookUp(found)
	if err == nil && o.For == 0 && plan.Scout == nil { // with the real lease in real time, a trial takes too long
		o.tryRemedies(ctx, site, found)
	}
	return found, blameHost(err)
}

// understand fits a plan to a host of the user. We know the keys and the leases of our own hosts.
func (o Options) understand(ctx context.Context, site *site, plan *search.Search) (notes []string, err error) {
	if library, _ := libraries.OfCommand(plan.Subject.Command); library != nil && library.IsElection() { // the plan has checked it
		return o.understandElection(ctx, site, plan)
	}
	if !isUsersHost(plan.Subject) {
		return nil, nil
	}
	notes, err = plan.Understand(ctx, func() error { return site.equip(ctx, plan, o.Jobs) })
	if errors.Is(err, search.ErrElection) {
		return o.understandElection(ctx, site, plan)
	}
	return notes, err
}

func isUsersHost(s stepping.Subject) bool {
	library, _ := libraries.OfCommand(s.Command) // the plan has checked it
	return library == nil && s.System == locks.External
}

func (o Options) plan() (search.Search, error) {
	given := stepping.Subject{World: o.World, Nodes: o.Nodes, Server: o.Server, Replica: o.Replica, Hosts: o.Hosts, TTL: o.TTL, Options: o.Settings, Clock: o.Clock}
	subject, err := search.NewSubject(o.Lock, given)
	if err != nil {
		return search.Search{}, err
	}
	plan := search.Search{Subject: subject, Depth: o.Depth, For: o.For, Spare: o.Spare, KeepGoing: o.KeepGoing, Shard: o.Shard, Jobs: o.jobs(subject)}
	plan.Callers, plan.Only = true, o.Only
	plan.Accept, err = accept.Read(o.Accept)
	return plan, input.BadFlag("accept", err)
}

// Heading checks the options without starting anything, and returns the kind and the subject of their result.
// The error is one that the user must correct.
func (o Options) Heading() (*results.Result, error) {
	plan, err := o.plan()
	if err != nil {
		return nil, err
	}
	return (&search.Report{Subject: plan.Subject, Only: o.Only, Shard: o.Shard}).Heading(), nil
}

// CheckOnly checks Only without starting anything. It cannot tell whether this lock has a test program, as Search does.
func (o Options) CheckOnly() error { return search.CheckOnly(o.Only) }

func (o Options) jobs(s stepping.Subject) int {
	switch {
	case s.World != scenario.Simulation:
		return cmp.Or(o.Jobs, servers.Jobs)
	case o.Bubble != nil:
		return 1
	}
	return cmp.Or(o.Jobs, runtime.GOMAXPROCS(0))
}

// blameHost marks the error of a host or a selection as one that the user must correct.
func blameHost(err error) error {
	if errors.Is(err, stepping.ErrHost) || isWrongFlag(err) {
		return &process.SettingError{Err: err}
	}
	return err
}

func isWrongFlag(err error) bool {
	_, is := errors.AsType[*input.FlagError](err)
	return is
}

// Serve is the loop of a worker: see Place.
func Serve(bubble func(func()), in io.Reader, out io.Writer) error {
	return simulated.Serve(bubble, in, out)
}

// Merge joins the shards of a search that lie at or below the paths. It returns nil if there are none.
func Merge(paths []string, mixedCommits bool) (*Result, error) {
	shards, err := search.FindShards(paths)
	if err != nil || len(shards) == 0 {
		return nil, err
	}
	return search.Merge(shards, mixedCommits)
}

// Compare pairs the causes of the searches that are saved in two directories. The error is one that the user
// must correct.
func Compare(a, b string) (*results.SearchChanges, error) {
	old, errA := search.Open(a)
	now, errB := search.Open(b)
	if err := cmp.Or(errA, errB); err != nil {
		return nil, err
	}
	return search.Compare(old, now), nil
}
