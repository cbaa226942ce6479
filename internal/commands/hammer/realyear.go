package hammer

import (
	"cmp"
	"context"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

// This file gives a year to the locks that cannot be simulated.

// whyNoRealYear returns "" if real servers can measure the year of a lock.
func (p *Plan) whyNoRealYear(l *lock) string {
	switch {
	case l.unseen != "":
		return "chaos cannot see this lock on its servers"
	case p.system.AcceptsDials:
		return "this system cannot drop packets, so real servers would understate the outage after a dead machine"
	case !p.year.mayUseServers:
		return "that takes minutes on real servers. To ask for it, give --assume or --budget"
	}
	return ""
}

// measureOnServers fills the column of each lab. All faults of all labs run side by side, the longest first.
func (t *test) measureOnServers(ctx context.Context, labs []*annual.Lab, cols []*annual.Column) {
	if len(labs) == 0 {
		return
	}
	batch := t.batch
	batch.Gate = t.gate()
	var plans []*annual.RealPlan
	var runs []annual.Playable
	for _, lab := range labs {
		lab.Run = func(s *scenario.Scenario, seed int64, pilot runner.Pilot, load checker.Load) (*checker.Measurement, error) {
			h, err := unsavedRun(ctx, batch, s, seed, pilot)
			if err != nil {
				return nil, err
			}
			return checker.Measure(h, load)
		}
		p := t.realPlan(lab)
		plans, runs = append(plans, p), append(runs, p.All()...)
	}
	slices.SortStableFunc(runs, func(a, b annual.Playable) int { return cmp.Compare(b.Takes(), a.Takes()) })
	t.playOnServers(ctx, runs)
	// Dozens of starts can overload a busy machine. One run that did not start would void the estimate of its lock.
	if failed := lists.Where(runs, annual.Playable.HasNotRun); len(failed) > 0 && len(failed) < len(runs) {
		t.playOnServers(ctx, failed)
	}
	for i, p := range plans {
		p.Fill(cols[i])
	}
}

func (t *test) playOnServers(ctx context.Context, runs []annual.Playable) {
	t.meter.followWait("Measuring the cost of each fault for the annual estimate, in "+plural.Count(len(runs), "run")+".", t.timeOf(runs))
	_ = onAllProcessors(ctx, t.runsAtOnce(annual.RealWorkers, inYear), runs, func(r annual.Playable) error {
		r.Play() // a failed run takes only the year of its own lock
		return nil
	})
}

// realPlan also finds out whether the lock has a watchdog, if the estimate depends on that.
func (p *Plan) realPlan(lab *annual.Lab) *annual.RealPlan {
	plan := lab.PlanReal(p.year.Assumed)
	if p.year.CountsExpiries() && !lab.Lock.Lock.Watchdog {
		plan.AskForRenewals()
	}
	return plan
}

// addViolations takes those by server faults from the model or the simulation, because single runs on real servers cannot
// count them. A lock on other servers than Redis, or on a Redis Cluster, gets none.
func (t *test) addViolations(ctx context.Context, x *yearLock) error {
	if x.IsManaged {
		return t.year.ModelFailovers(&x.Column)
	}
	like := likeness{x.of, x.followsSentinels()}
	if t.year.builtIn[like] == nil {
		lab, err := t.builtInLike(x)
		if lab == nil || err != nil {
			return err
		}
		twin := annual.Column{Name: x.Name}
		if err := t.simulateYear(ctx, lab, &twin); err != nil {
			return err
		}
		t.year.builtIn[like] = &twin
	}
	x.TakeViolations(*t.year.builtIn[like])
	return nil
}

// likeness is equal for the columns that can share a built-in lock.
type likeness struct {
	of               *lock
	followsSentinels bool
}

// followsSentinels reports whether the client moved to the new master after a failover by Sentinels.
func (x *yearLock) followsSentinels() bool {
	return x.lab.Lock.System.Sentinels > 0 && x.FindsNewMaster()
}

// builtInLike returns the lab that simulates the built-in lock on the servers of x, or nil if no simulation has them.
// If the client of x moves to the new master, the built-in lock gets our client settings. Without them, go-redis would
// wait for the dead master, and add violations that this client cannot have.
func (p *Plan) builtInLike(x *yearLock) (*annual.Lab, error) {
	own, text := x.lab.Lock, "single"
	switch sys := own.System; {
	case sys.Service != cluster.KindRedis || sys.Sharded:
		return nil, nil
	case sys.Sentinels > 0:
		text = "sentinel"
	case sys.Nodes > 1:
		text = lockspec.Named("redlock", lockspec.Set(lockspec.Nodes, sys.Nodes)).String()
	}
	columns, err := deployment.Parse([]string{text}, p.year.servers)
	if err == nil && x.followsSentinels() {
		columns, err = deployment.Parse([]string{columns[0].Cures(deployment.LostMaster)[0].Lock}, p.year.servers)
	}
	if err != nil {
		return nil, err
	}
	columns[0].Setup, columns[0].Lock.Watchdog = own.Setup, x.Renews
	lab, err := p.labFor(columns[0])
	lab.HasSnapshots = x.lab.HasSnapshots
	return lab, err
}

// timeOf returns how long some runs take side by side.
func (p *Plan) timeOf(runs []annual.Playable) time.Duration {
	return p.sideBySide(lists.Map(runs, annual.Playable.Takes), annual.RealWorkers, inYear)
}

// expectedRealYear is a first guess for the meter.
func (p *Plan) expectedRealYear() time.Duration {
	var runs []annual.Playable
	for _, l := range p.locks {
		if lab, err := p.labOf(l.Text); err == nil && !lab.Scenario.RunsOn(scenario.Simulation) && p.whyNoRealYear(l) == "" {
			runs = append(runs, p.realPlan(lab).All()...)
		}
	}
	return p.timeOf(runs)
}

// expectedCures returns the time of the runs with client settings. A client that has stayed away in the table is likely to get them.
func (t *test) expectedCures(plain []*yearLock) time.Duration {
	var runs []annual.Playable
	for _, x := range plain {
		work := t.counted(x.of).Trials().WorstWork()
		stayedAway := (work == trial.Down || work == trial.Stuck) && catalogue.Recommended(x.of.Deployment) != ""
		if stayedAway && x.Unmeasured == "" && !x.lab.Scenario.RunsOn(scenario.Simulation) {
			runs = append(runs, t.realPlan(x.lab).All()...)
		}
	}
	return t.timeOf(runs)
}

// timeForSlowClient returns what a client adds that does not recover by itself. The table and the estimate each wait for
// it, and its settings then get runs of their own.
func (p *Plan) timeForSlowClient() (more time.Duration) {
	mayStrand := p.isSideBySide() || slices.ContainsFunc(p.kinds, func(k *catalogue.Fault) bool { return k.Moves })
	if mayStrand && slices.ContainsFunc(p.locks, func(l *lock) bool { return l.External() }) {
		more = max(tally.Patience, 3*p.settings.TTL) + annual.LongestBackoff
	}
	if p.year == nil {
		return more
	}
	if again := p.expectedRealYear(); again > 0 {
		more += again + annual.LongestBackoff
	}
	return more
}
