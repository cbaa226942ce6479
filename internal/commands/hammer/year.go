package hammer

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/commands/hammer/faultcost"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/history/spare"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// This file gives the year its locks, with the user's timeouts or stock ones.

// yearPlan is a year before its costs are measured.
type yearPlan struct {
	annual.Year
	servers experiment.Servers
	bubble  func(func())
	// guessed is about how long all simulated columns take, and simulated the part of that for the finished ones.
	guessed, simulated time.Duration
	// builtIn has the simulated built-in lock that gives a lock on real servers its violations.
	builtIn map[likeness]*annual.Column
}

// Without a word from the user, jobs come at usualJobs a second, unless the lock would be busier than usualLoad.
const usualJobs, usualLoad = 2.0, 0.5

// longestRest fits into a time.Duration. Rarer jobs would meet a fault with the same chance.
const longestRest = 100 * annual.Length

// planYear checks the assumptions. It returns nil for a call without a year.
func (p *Plan) planYear(o request) (*yearPlan, error) {
	if !o.AsksForEstimate() {
		return nil, nil
	}
	s := p.settings
	managed, others, err := annual.UsualManaged.With(o.Assume.Value)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(p.locks, func(l *lock) bool { return l.System.OneAddress }) {
		if i := slices.IndexFunc(o.Assume.Value, func(text string) bool { return !slices.Contains(others, text) }); i >= 0 {
			return nil, input.BadValue("assume", "%q: it needs a managed Redis, as with --nodes managed. For Sentinel, pass --down-after", o.Assume.Value[i])
		}
		managed = annual.Managed{}
	}
	assumed, jobs, err := annual.Assume(others)
	if err != nil {
		return nil, err
	}
	budget, err := annual.ReadBudget(o.Budget.Value)
	if err != nil {
		return nil, err
	}
	y := &yearPlan{bubble: o.Bubble, builtIn: map[likeness]*annual.Column{}}
	y.servers = o.servers(s) // its times are those of production, so they count as given
	y.servers.TTL, y.servers.DownAfter = experiment.Given(o.leaseOfYear()), experiment.Given(o.DownAfter.Or(deployment.StockDownAfter))
	y.Year = annual.Year{
		Method: annual.Method, TTL: y.servers.TTL.Value, Workers: o.Workers.Value, Keys: max(1, o.Keys.Value), Cores: cmp.Or(s.Cores, locks.DefaultCores),
		LeastWork: p.work.least, MostWork: p.work.most, Work: p.work.distribution,
		Managed: managed, Budget: budget, Assumed: assumed, IsUnguarded: slices.Equal(p.guards, []string{workload.None}),
	}
	if err := y.setLoad(o, jobs); err != nil || !o.Estimates {
		return nil, err
	}
	return y, nil
}

func (o request) leaseOfYear() time.Duration { return o.TTL.Or(deployment.RedsyncTTL) }

// setLoad takes the user's jobs in a second, or 0.
func (p *yearPlan) setLoad(o request, jobs float64) error {
	work, workers := (p.LeastWork+p.MostWork).Seconds()/2, float64(p.Workers)
	atOnce := min(workers, float64(p.Keys))
	switch {
	case jobs*work > workers:
		return input.BadValue("assume", "jobs=%g/s: %d workers have time for only %.3g/s, because each job works for %s. Raise --workers", jobs, p.Workers, workers/work, o.Work.Value)
	case jobs*work > atOnce:
		return input.BadValue("assume", "jobs=%g/s: %s can serve only %.3g/s, because each job works for %s. If the jobs take different locks, give their number as --keys",
			jobs, plural.Count(p.Keys, "lock"), atOnce/work, o.Work.Value)
	case jobs > 0 && jobs*annual.Length.Seconds() < 0.999:
		return input.BadValue("assume", "jobs: expected at least 1/year")
	case jobs == 0 && o.Rest.Given:
		p.Rest, p.Jobs = o.Rest.Value, min(workers/max(o.Rest.Value.Seconds()+work, 1e-6), atOnce/work)
	default:
		p.Jobs = cmp.Or(jobs, min(usualJobs, usualLoad*atOnce/work))
		p.Rest = time.Duration(min(workers/p.Jobs-work, longestRest.Seconds()) * float64(time.Second))
	}
	return nil
}

func (o request) refuseYearFlags() error {
	const why = "a test with --faults random or --redis has no annual estimate"
	switch {
	case o.Assume.Value != nil:
		return input.BadValue("assume", "%s: %s", o.Assume.Value[0], why)
	case o.Keys.Given:
		return input.BadValue("keys", "%d: %s", o.Keys.Value, why)
	case o.Budget.Given:
		return input.BadValue("budget", "%s: %s", o.Budget.Value, why)
	}
	return nil
}

// yearLock is a column of the year, before and after its measurement.
type yearLock struct {
	annual.Column
	of  *lock
	lab *faultcost.Lab
	// assumed has the faults to measure. The others cost the same as with the lock like.
	assumed []annual.Assumption
	like    *yearLock
}

// takeOtherCosts completes a column for which only some faults were measured.
func (x *yearLock) takeOtherCosts() {
	if x.like == nil {
		return
	}
	x.Saw = cmp.Or(x.Saw, x.like.Saw)
	x.Costs = lists.Map(x.like.Costs, func(c annual.Cost) annual.Cost { return *cmp.Or(x.Cost(c.Fault), &c) })
}

// yearLocks returns the locks of the call. If they compare a Redlock on five servers with others, that also gets three,
// which is as many machines as Sentinel has.
func (p *Plan) yearLocks() (all []*yearLock) {
	hasThree := slices.ContainsFunc(p.locks, func(l *lock) bool { return l.target().IsRedis && votersOf(l) == 3 })
	for _, l := range p.locks {
		all = append(all, p.yearLockOf(l, l.Text))
		if len(p.locks) == 1 || hasThree || !l.target().IsRedis || votersOf(l) != 5 {
			continue
		}
		if three, err := parseLocks([]string{l.Spec.WithNodes("3").String()}, p.servers); err == nil {
			smaller := three[0]
			smaller.name, smaller.unseen = nameOf(smaller), l.unseen
			if l.Label() == "redlock" {
				smaller.name = redlockOn(smaller.Servers)
			}
			all = append(all, p.yearLockOf(smaller, smaller.Text))
		}
	}
	return all
}

// measureYear measures each lock, and then its fixes. A lock whose year has failed says so in its column.
func (t *test) measureYear(ctx context.Context) error {
	p := t.year
	if p == nil {
		return nil
	}
	if err := t.result.saveUnfinished(); err != nil {
		return err
	}
	if t.batch.IsSimulated() {
		p.bubble = t.batch.Around
	}
	plain := t.yearLocks()
	p.guessed = t.expectedSimulations()
	t.meter.expectLater(t.expectedCures(plain))
	t.measureAll(ctx, plain)
	t.meter.expectLater(0)
	cured := lists.FlatMap(plain, t.fixesOf)
	p.guessed = p.simulated
	for _, x := range cured {
		if x.Unmeasured == "" {
			p.guessed += guess(x.lab)
		}
	}
	t.measureAll(ctx, cured)
	if ctx.Err() != nil {
		return nil
	}
	var downAfters []time.Duration
	for _, x := range plain {
		p.Columns = append(p.Columns, x.Column)
		if best := p.bestFix(x, cured); best != nil {
			p.Columns = append(p.Columns, best.Column)
		}
		if x.Unmeasured == "" && x.of.System.Sentinels > 0 {
			downAfters = append(downAfters, x.lab.Lock.Setup.DownAfter)
		}
	}
	if len(slices.Compact(downAfters)) == 1 {
		p.DownAfter = downAfters[0]
	}
	t.result.counts.Year = &p.Year
	return t.result.counts.Decide()
}

// yearLockOf prepares a lock of the call, with the settings in text.
func (p *Plan) yearLockOf(l *lock, text string) *yearLock {
	x := &yearLock{of: l, assumed: p.year.Assumed}
	x.Column = annual.Column{Name: l.name, Lock: text, Machines: l.Machines, Voters: cmp.Or(l.System.Sentinels, l.Machines), Client: l.Client, Renews: l.Lock.Watchdog}
	var err error
	switch x.lab, err = p.labOf(text); {
	case err != nil:
		x.Unmeasured = err.Error()
		return x
	case !x.lab.Scenario.RunsOn(scenario.Simulation):
		x.Unmeasured = p.whyNoRealYear(l)
	}
	stock := x.lab.Lock
	p.year.HasOtherTimeouts = p.year.HasOtherTimeouts || l.Lock.TTL != stock.Lock.TTL || l.Setup.DownAfter != stock.Setup.DownAfter
	return x
}

// differsFromYear reports whether the table fails over sooner than the estimate. A time in a cell would contradict it.
func (p *Plan) differsFromYear(l *lock) bool {
	if p.year == nil || l.System.Sentinels == 0 {
		return false
	}
	inYear, err := deployment.Parse([]string{l.Text}, p.year.servers)
	return err == nil && inYear[0].Setup.DownAfter != l.Setup.DownAfter
}

// measureAll simulates each lock that it can, and gives the others real servers.
func (t *test) measureAll(ctx context.Context, all []*yearLock) {
	var onServers []*yearLock
	for _, x := range all {
		switch {
		case x.Unmeasured != "":
		case !x.lab.Scenario.RunsOn(scenario.Simulation):
			onServers = append(onServers, x)
		default:
			if err := t.simulateYear(ctx, x); err != nil {
				x.Unmeasured = "its simulation failed: " + err.Error()
			}
			x.takeOtherCosts()
		}
	}
	t.measureOnServers(ctx, onServers)
	for _, x := range onServers {
		if x.Unmeasured != "" {
			continue
		}
		x.takeOtherCosts()
		if err := t.addViolations(ctx, x); err != nil {
			x.Unmeasured = "its violations could not be counted: " + err.Error()
		}
	}
}

// labOf shortens a long lease if the lock needs real servers.
func (p *Plan) labOf(text string) (*faultcost.Lab, error) {
	servers := p.year.servers
	columns, err := deployment.Parse([]string{text}, servers)
	if err != nil {
		return nil, err
	}
	servers.TTL.Value = faultcost.RealLease(servers.TTL.Value, columns[0], p.year.Managed)
	if s := columns[0].Scenario(); s.RunsOn(scenario.Simulation) || servers.TTL.Value == p.year.TTL {
		return p.labFor(columns[0])
	}
	if columns, err = deployment.Parse([]string{text}, servers); err != nil {
		return nil, err
	}
	lab, err := p.labFor(columns[0])
	lab.TrueTTL = p.year.TTL
	return lab, err
}

// labFor gives a lock the timers of Redis, and workers that neither collide on purpose nor have a fence.
func (p *Plan) labFor(l *deployment.Deployment) (lab *faultcost.Lab, err error) {
	y, set, given := p.year, p.settings, l.Spec.Settings
	set.LeastWork, set.MostWork = y.LeastWork, y.MostWork
	l.Setup.StockTimers = l.System.Sentinels > 0
	s := l.Scenario()
	s.Name, s.About = "year", about
	s.Guards, s.Control = []string{workload.None}, scenario.NoControl
	s.Lock.Token = l.OwnOptions.Token
	s.Hosts = min(y.Workers, scenario.MaxHosts)
	s.Workload = scenario.Workload{Kind: workloads.Default().Name, Discipline: history.ChecksLease, Rounds: 1, Work: workTimes(set, 0)}
	s.Workload.Retry = scenario.Retries(retryFor(set.Rest))
	s.Deadline = locks.Duration(maxFor)
	s.Expect = map[string]scenario.Expect{workload.None: {Outcome: scenario.AnyOutcome}}
	lab = &faultcost.Lab{Lock: l, Managed: y.Managed, Rest: y.Rest, Keys: y.Keys, Seed: set.Seed, Run: y.simulate}
	isStock := l.Stock && (l.Theirs == nil || given[len(given)-1].Name == lockspec.Stock) && y.servers.Persistence.Value == "" && given.Value(lockspec.Persistence) == ""
	lab.HasSnapshots = isStock || l.Setup.Persistence == cluster.PersistSnapshots
	lab.Scenario, err = deployment.AsSaved(&s)
	if err != nil {
		return lab, err
	}
	lab.Scenario.Hosts = y.Workers // this may exceed MaxHosts, because each run takes only some of them
	return lab, nil
}

func (p *yearPlan) simulate(s *scenario.Scenario, seed int64, pilot runner.Pilot, load checker.Load) (*checker.Measurement, error) {
	h, err := p.play(s, seed, pilot)
	if err != nil {
		return nil, err
	}
	return checker.Measure(h, load)
}

func (p *yearPlan) play(s *scenario.Scenario, seed int64, pilot runner.Pilot) (*history.History, error) {
	run := runner.Run{Name: s.Name, World: scenario.Simulation, Scenario: s, Guard: workload.None, Seed: seed, Keep: spare.History(), Pilot: pilot}
	if err := run.Thin().DoIn(p.bubble, runner.Simulated, io.Discard); err != nil {
		return nil, err
	}
	defer spare.Return(run.Keep)
	h := *run.Keep
	h.Events = slices.Clone(h.Events) // a measurement keeps them
	return &h, nil
}
