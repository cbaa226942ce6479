package hammer

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/hammer/year"
	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/program"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// This file gives the year its locks, with the user's timeouts or stock ones.

// yearPlan is a year before its costs are measured.
type yearPlan struct {
	year.Year
	servers    column.Settings
	bubble     func(func())
	processors int
	show       func(lock string, share float64) // of the current column
	downAfters []time.Duration                  // of the measured locks with Sentinels
}

// Without a word from the user, jobs come at usualJobs a second, unless the lock would be busier than usualLoad.
const usualJobs, usualLoad = 2.0, 0.5

// mostJobs is the highest rate that the year simulates.
const mostJobs = 25.0

// planYear checks the assumptions. It returns nil for a call without a year.
func (c *Call) planYear(o Options, s tally.Settings) (*yearPlan, error) {
	assumed, jobs, err := year.Assume(o.Assume)
	if err != nil {
		return nil, err
	}
	budget, err := year.ReadBudget(o.Budget)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(c.kinds, func(k *plan.Kind) bool { return !k.OfHolder }) {
		return nil, o.refuseYearFlags()
	}
	work := (s.LeastWork + s.MostWork).Seconds() / 2
	if jobs*work > 1 {
		return nil, input.BadValue("assume", "jobs=%g/s: one lock has time for only %.3g/s, because each job works for %s", jobs, 1/work, o.Work)
	}
	if jobs > 0 && jobs*max(time.Minute.Seconds(), 10*work) < 0.999 { // too few tries would meet a job
		return nil, input.BadValue("assume", "jobs: expected at least 1/min. Rarer jobs meet an outage with the same chance, so give 1/min")
	}
	rest := s.Rest
	if jobs > 0 || !o.HasRest {
		turn := float64(s.Workers) / cmp.Or(jobs, min(usualJobs, usualLoad/work))
		rest = time.Duration((turn - work) * float64(time.Second))
	}
	if work < 1/mostJobs { // more jobs would only fill the history
		rest = max(rest, time.Duration((float64(s.Workers)/mostJobs-work)*float64(time.Second)))
	}
	p := &yearPlan{bubble: o.Bubble, show: func(string, float64) {}}
	p.servers = column.Settings{TTL: cmp.Or(o.TTL, column.RedsyncTTL), Persistence: o.Persistence, DownAfter: cmp.Or(o.DownAfter, column.StockDownAfter), Cores: s.Cores}
	p.Year = year.Year{TTL: p.servers.TTL, Rest: rest, Budget: budget, Assumed: assumed, Cores: cmp.Or(s.Cores, locks.DefaultCores)}
	p.Jobs = min(float64(s.Workers)/(rest.Seconds()+work), 1/work)
	return p, nil
}

func (o Options) refuseYearFlags() error {
	const why = "only a test with staged faults of servers has a year. Leave out --faults and --redis"
	switch {
	case o.Assume != nil:
		return input.BadValue("assume", "%s: %s", o.Assume[0], why)
	case o.Budget != "":
		return input.BadValue("budget", "%s: %s", o.Budget, why)
	}
	return nil
}

// recipeName heads the column that only the year has.
const recipeName = "with our recipe"

// measureYear never fails the call. A lock whose year has failed says so in its column.
func (c *Call) measureYear(ctx context.Context, batch runner.Batch, meter *meter) {
	p := c.year
	if p == nil || p.bubble == nil {
		return
	}
	if batch.Around != nil {
		p.bubble = batch.Around
	}
	p.processors = min(batch.Jobs, runtime.GOMAXPROCS(0))
	machines, done := float64(c.yearMachines()), 0
	measure := func(l *lock, text string) year.Column {
		p.show = func(lock string, share float64) {
			meter.followYear(lock, (float64(done)+share*float64(l.Machines))/machines)
		}
		col := c.yearOf(ctx, l, text)
		col.IsSuspect = c.result.IsInconclusive()
		done += l.Machines
		return col
	}
	for _, l := range c.locks {
		col := measure(l, l.Text)
		col.IsSuspect = col.IsSuspect || !c.result.IsSound(c.result.Lock(col.Name))
		p.Columns = append(p.Columns, col)
		if l == c.withoutRecipe() {
			col := measure(l, l.Text+":"+column.Hardened)
			col.Name, col.IsRecipe = col.Name+" "+recipeName, true
			p.Columns = append(p.Columns, col)
		}
	}
	if len(slices.Compact(p.downAfters)) == 1 {
		p.DownAfter = p.downAfters[0]
	}
	if ctx.Err() == nil {
		p.Decide()
		p.describeJobs(c.result.Settings)
		c.result.Year = &p.Year
	}
}

// describeJobs corrects the rate of jobs if the workers have mostly waited for each other, and passes it to odds.
func (p *yearPlan) describeJobs(s tally.Settings) {
	const noise, mostLoad = 0.85, 0.95
	if measured := p.Columns[0].Jobs; measured > 0 && measured < noise*p.Jobs {
		p.Jobs = measured
	}
	least, most := max(s.LeastWork, time.Millisecond), max(s.MostWork, time.Millisecond)
	work := duration.Flag(most)
	if least < most {
		work = fmt.Sprintf("uniform,min=%s,max=%s", duration.Flag(least), work)
	}
	rate := min(p.Jobs, mostLoad/((least+most)/2).Seconds()) // odds needs a queue that ends
	p.Odds = fmt.Sprintf("%s odds --ttl %s --work %s --rate %.3g/s --workers %d --pauses 1/day,%s",
		program.Name(), duration.Flag(p.TTL), work, rate, s.Workers, duration.Flag((p.TTL * 5 / 4).Round(time.Second)))
}

// withoutRecipe returns a Redlock to which :hardened would give our recipe, unless a lock of the call has that.
func (c *Call) withoutRecipe() (found *lock) {
	for _, l := range c.locks {
		if l.Lock.Breaker {
			return nil
		}
		hardened, err := column.Parse([]string{l.Text + ":" + column.Hardened}, c.year.servers)
		if err == nil && hardened[0].Lock.Breaker && l.target().HasVotes {
			found = cmp.Or(found, l)
		}
	}
	return found
}

// yearOf measures a lock of the call, with the settings in text.
func (c *Call) yearOf(ctx context.Context, l *lock, text string) year.Column {
	p := c.year
	col := year.Column{Name: c.nameOf(l), Lock: text, Machines: l.Machines, Voters: cmp.Or(l.System.Sentinels, l.Machines)}
	lab, err := c.labOf(text)
	if err != nil {
		col.Unmeasured = err.Error()
		return col
	}
	flags := c.flagsFor(l, lab.Lock)
	p.HasOtherTimeouts = p.HasOtherTimeouts || flags != ""
	switch {
	case lab.Scenario.RunsOn(scenario.Simulation):
		if err := lab.Measure(&col, p.Assumed, p.passesOf(ctx, col.Name)); err != nil {
			col.Unmeasured = "its simulation failed: " + err.Error()
		}
	case l.System.OneAddress:
		col.Unmeasured = "its vendor decides how long a failover takes"
	case flags != "":
		col.Unmeasured, col.Command = "it cannot be simulated, and this test had short timeouts", c.result.Command+flags
	default:
		c.takeFromCells(&col)
	}
	if col.Unmeasured == "" && l.System.Sentinels > 0 {
		p.downAfters = append(p.downAfters, lab.Lock.Setup.DownAfter)
	}
	return col
}

// passesOf runs the passes of one lock on all processors, and shows how far they have come. Each of the last
// three passes can be empty, or three times as long as the one before.
func (p *yearPlan) passesOf(ctx context.Context, lock string) year.Each {
	shares := []float64{0, 0.05, 0.4, 0.52, 0.7, 1}
	return func(n int, do func(int) error) error {
		from, to := shares[0], shares[1]
		shares = shares[1:]
		err := eachNumber(ctx, p.processors, n, func(i int) error {
			p.show(lock, from+(to-from)*float64(i)/float64(n))
			return do(i)
		})
		return cmp.Or(err, ctx.Err())
	}
}

// yearMachines counts the machines of all columns. The time to simulate a column grows with them.
func (c *Call) yearMachines() (n int) {
	for _, l := range c.locks {
		n += l.Machines
		if l == c.withoutRecipe() {
			n += l.Machines
		}
	}
	return max(1, n)
}

// expectedYear is a first guess for the meter.
func (c *Call) expectedYear() time.Duration {
	const eachMachine = 1200 * time.Millisecond
	if c.year == nil || c.year.bubble == nil || !slices.ContainsFunc(c.locks, func(l *lock) bool { return !l.External() }) {
		return 0
	}
	return eachMachine * time.Duration(c.yearMachines())
}

// flagsFor returns the flags that would give a lock of the call the timeouts of another column.
func (c *Call) flagsFor(l *lock, wanted *column.Column) (flags string) {
	if l.Lock.TTL != wanted.Lock.TTL {
		flags += " --ttl " + duration.Flag(wanted.Lock.TTL.D())
	}
	if l.Setup.DownAfter != wanted.Setup.DownAfter {
		flags += " --down-after " + duration.Flag(c.year.servers.DownAfter)
	}
	return flags
}

// labOf gives a lock the timers of Redis, and workers that neither collide on purpose nor have a fence.
func (c *Call) labOf(text string) (*year.Lab, error) {
	p, set := c.year, c.result.Settings
	columns, err := column.Parse([]string{text}, p.servers)
	if err != nil {
		return nil, err
	}
	l := columns[0]
	l.Setup.StockTimers = l.System.Sentinels > 0
	s := l.Scenario()
	s.Name, s.About = "year", about
	s.Guards, s.Control = []string{workload.None}, scenario.NoControl
	s.Lock.Token = l.OwnOptions.Token
	s.Hosts = set.Workers
	s.Workload = scenario.Workload{Kind: workloads.Default().Name, Discipline: history.ChecksLease, Rounds: 1, Work: workTimes(set, 0)}
	s.Workload.Retry = retries(retryFor(set.Rest))
	s.Deadline = locks.Duration(maxFor)
	s.Expect = map[string]scenario.Expect{workload.None: {Outcome: scenario.AnyOutcome}}
	lab := &year.Lab{Lock: l, Rest: p.Rest, Seed: set.Seed, Run: p.simulate}
	isStock := l.Stock && (l.Theirs == nil || strings.HasSuffix(text, ":stock")) && p.servers.Persistence == "" && !strings.Contains(text, ":persistence=")
	lab.HasSnapshots = isStock || l.Setup.Persistence == cluster.PersistSnapshots
	lab.Scenario, err = column.AsSaved(&s)
	return lab, err
}

func (p *yearPlan) simulate(s *scenario.Scenario, seed int64) (*history.History, error) {
	run := runner.Run{Name: s.Name, World: scenario.Simulation, Scenario: s, Guard: workload.None, Seed: seed, Keep: new(history.History)}
	return run.Keep, run.Thin().DoIn(p.bubble, runner.Simulated, io.Discard)
}

// cellFor has the staged fault that comes nearest to each fault of the year.
var cellFor = map[*year.Fault]*plan.Kind{
	year.Death: plan.Crash, year.Crash: plan.Restart, year.Hang: plan.ServerPause, year.Cut: plan.ServerPause,
	year.Split: plan.Partition, year.Jump: plan.ClockJump, year.Upgrade: plan.Crash,
}

// takeFromCells is for a lock that cannot be simulated.
func (c *Call) takeFromCells(col *year.Column) {
	col.IsReal = true
	for _, a := range c.year.Assumed {
		if a.Rate == 0 {
			continue
		}
		k := cellFor[a.Kind()]
		cost, isKnown := c.result.Lock(col.Name).CostOf(k, a)
		if !isKnown {
			col.Costs, col.Unmeasured = nil, "it cannot be simulated, and this test has no outage for "+tally.One(k.Noun)
			col.Unmeasured += fmt.Sprintf(". Test that with --faults %s, or pass --assume %s=0", k.Name, a.Fault)
			return
		}
		col.Costs = append(col.Costs, cost)
	}
}
