// Package hammer is the command chaos hammer. Workers increment a counter, or run another workload, under each of
// several locks. All locks get the same faults. A Plan says what to run, a test runs it, the checker judges each run, and
// a Result has the counts of the verdicts. Start to read at experiment.go.
package hammer

import (
	"context"
	"slices"
	"time"

	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// Plan says which locks get which faults. It has no counts.
type Plan struct {
	mode     mode
	command  string
	world    string
	settings tally.Settings
	work     jobLength // of the user
	accepted []string
	shard    *results.Shard // nil if the test has all its rounds
	staging  *tally.Staging // nil on servers of ours
	workload workload.Workload
	guards   []string // of the user, or nil
	kinds    []*catalogue.Fault
	controls []*catalogue.Fault // the parts of combinations, which are injected alone if a combination does no harm
	times    plan.Times
	locks    []*lock
	servers  experiment.Servers
	samples  []sample
	year     *yearPlan // nil if the test has none

	machine capacity
	jobs    int // 0 for as many runs at once as this machine can carry
	// named has the kinds of fault that the user has chosen.
	named []*catalogue.Fault
	// keepsTTL is set if no round may have a longer lease. A user's own lock may have only the one that the user has named.
	keepsTTL bool
	// mayShortenJobs is set if jobs that outlast the lease must not make the test inconclusive. A test of some faults keeps
	// them, and so does a nightly run, whose exit code must show a watchdog that has stopped working.
	mayShortenJobs bool
	// isOneCycle is set if the test has one shared round, however long. It keeps all its runs.
	isOneCycle bool
	// awaitsFailover is set if the user causes one. All runs must then be under way at once, and wait long for a worker.
	awaitsFailover bool

	// These are known once the plan is fitted to its world.
	system       results.Machine
	skipped      []tally.Skip
	skippedLocks []string
}

// mode is the way in which a test gets its faults: scripted, random, searched, or from the user on their own Redis.
type mode interface {
	// plan refuses the settings that the mode cannot serve, and completes the settings.
	plan(o request) error
	// samples asks a world for each kind of fault whether a lock can get it.
	samples(l *lock) []sample
	// fit leaves out the faults that the world of a batch cannot give to each lock, and sets the pace of the workers.
	fit(batch runner.Batch) error
	// describe completes what the answer says about a lock.
	describe(l *lock, s *tally.Setup)
	// roundLength is that of a usual round. duration is how long all rounds take if no lock gets stuck.
	roundLength() time.Duration
	duration(batch runner.Batch) time.Duration
	// play runs all rounds, and then the runs that explain their failures.
	play(ctx context.Context, t *test) error
}

func (o request) mode(p *Plan) mode {
	switch {
	case o.Staging != nil:
		return &onUsersRedis{scripted{p}}
	case slices.Equal(o.Faults.Value, []string{plan.Random.Name}):
		return &random{Plan: p, nemeses: plan.Nemeses()}
	}
	return &scripted{p}
}

// New checks an experiment, and plans its test. Its errors are the user's.
func New(e experiment.Experiment, c Caller) (p *Plan, err error) {
	if e.Command == experiment.Versus {
		return newSearch(request{e, c})
	}
	o := request{e, c}
	if o.Faults.Value == nil {
		o.Faults.Value = o.defaultFaults()
	}
	p = &Plan{command: o.Repeat, world: o.World.Value, machine: ofThisMachine(), jobs: o.Jobs.Value}
	p.mode = o.mode(p)
	if p.settings, err = o.settings(); err != nil {
		return nil, err
	}
	if err := p.setWork(o); err != nil {
		return nil, err
	}
	if p.settings.Cores, o.Assume.Value, err = annual.Cores(o.Assume.Value); err != nil {
		return nil, err
	}
	p.workload, _ = workloads.Find(p.settings.Workload) // settings has checked it
	if p.kinds, err = o.kinds(); err != nil {
		return nil, err
	}
	if err := p.chooseResource(o); err != nil {
		return nil, err
	}
	if !slices.Equal(o.Faults.Value, o.defaultFaults()) {
		p.named = namedIn(o.Faults.Value)
	}
	if err := workloads.CheckGuards(o.Guards.Value, p.workload); err != nil {
		return nil, err
	}
	for _, typed := range o.Guards.Value {
		p.guards = append(p.guards, p.workload.Guard(typed))
	}
	if err := p.addLocks(o); err != nil {
		return nil, err
	}
	if p.accepted, err = o.accepted(); err != nil {
		return nil, err
	}
	if err := p.mode.plan(o); err != nil {
		return nil, err
	}
	if err := p.noteOverruns(o); err != nil {
		return nil, err
	}
	for _, l := range p.locks {
		if err := p.addSamples(l); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// Commands returns the commands of the adapters, so that the caller can check them before they run.
func (p *Plan) Commands() [][]string {
	return lists.Map(p.locks, func(l *lock) []string { return l.Command })
}

// Batch returns a sample scenario for each lock and each kind of fault. The caller adds their world and their
// directory, and removes the samples that this world cannot run. Without one that is named in needed,
// its lock is left out.
func (p *Plan) Batch() (batch runner.Batch, needed []string) {
	batch = runner.Batch{WorldName: p.world, Trials: 1, Seed: p.settings.Seed}
	for _, x := range p.samples {
		if x.scenario != nil {
			batch.Scenarios = append(batch.Scenarios, x.scenario)
		}
		if x.isAlone() {
			needed = append(needed, x.scenario.Name)
		}
	}
	batch.Jobs = p.atOnce()
	if m, isSearched := p.mode.(*searched); isSearched {
		m.complete(&batch)
	}
	return batch, needed
}

// atOnce returns the most runs that may be under way.
func (p *Plan) atOnce() int {
	switch {
	case p.world == scenario.Simulation:
		return p.processors()
	case p.awaitsFailover:
		return len(p.rows())
	}
	return p.runsAtOnce(p.settings.Workers)
}

// emptyResult returns the result of the test before its first run.
func (p *Plan) emptyResult() *tally.Result {
	r := &tally.Result{
		Version: tally.Version, Method: tally.Method, Command: p.command, World: p.world, Started: time.Now(), Machine: p.system, Settings: p.settings,
		Staging: p.staging, Skipped: p.skipped, SkippedLocks: p.skippedLocks, Accept: p.accepted, Shard: p.shard, Rows: p.rows(),
	}
	for _, l := range p.locks {
		if l.Theirs != nil {
			r.RedisSettings = append(r.RedisSettings, l.SettingsTaken()...)
		}
		if l.Spec.Version != "" {
			r.Libraries = lists.AppendNew(r.Libraries, l.Spec.Release())
		}
	}
	return r
}

// Describe returns the heading of the test, in the shape of all results.
func (p *Plan) Describe() *results.Result { return p.emptyResult().Describe() }
