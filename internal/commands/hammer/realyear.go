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
	"lockchaos/internal/commands/hammer/faultcost"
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
	}
	return ""
}

// measureOnServers fills some columns. All their faults run side by side, the longest first.
func (t *test) measureOnServers(ctx context.Context, all []*yearLock) {
	if len(all) == 0 {
		return
	}
	batch := t.batch
	var plans []*faultcost.RealPlan
	var runs []faultcost.Playable
	for _, x := range all {
		x.lab.Run = func(s *scenario.Scenario, seed int64, pilot runner.Pilot, load checker.Load) (*checker.Measurement, error) {
			h, err := unsavedRun(ctx, batch, s, seed, pilot)
			if err != nil {
				return nil, err
			}
			return checker.Measure(h, load)
		}
		p := t.realPlan(x)
		plans, runs = append(plans, p), append(runs, p.All()...)
	}
	slices.SortStableFunc(runs, func(a, b faultcost.Playable) int { return cmp.Compare(b.Takes(), a.Takes()) })
	t.playOnServers(ctx, runs)
	// Dozens of starts can overload a busy machine. One run that did not start would void the estimate of its lock.
	if failed := lists.Where(runs, faultcost.Playable.HasNotRun); len(failed) > 0 && len(failed) < len(runs) {
		t.playOnServers(ctx, failed)
	}
	for i, p := range plans {
		p.Fill(&all[i].Column)
	}
}

func (t *test) playOnServers(ctx context.Context, runs []faultcost.Playable) {
	t.meter.followWait("Measuring the cost of each fault for the annual estimate, in "+plural.Count(len(runs), "run")+".", t.timeOf(runs))
	_ = onAllProcessors(ctx, t.runsAtOnce(faultcost.RealWorkers), runs, func(r faultcost.Playable) error {
		r.Play() // a failed run takes only the year of its own lock
		return nil
	})
}

// realPlan also finds out whether the lock has a watchdog, if the estimate depends on that.
func (p *Plan) realPlan(x *yearLock) *faultcost.RealPlan {
	plan := x.lab.PlanReal(x.assumed)
	if p.year.CountsExpiries() && !x.lab.Lock.Lock.Watchdog {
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
	like := likeness{x.of, x.followsSentinels(), x.Handover}
	if t.year.builtIn[like] == nil {
		lab, err := t.builtInLike(x)
		if lab == nil || err != nil {
			return err
		}
		twin := &yearLock{Column: annual.Column{Name: x.Name}, lab: lab, assumed: t.year.Assumed}
		if err := t.simulateYear(ctx, twin); err != nil {
			return err
		}
		t.year.builtIn[like] = &twin.Column
	}
	x.TakeViolations(*t.year.builtIn[like])
	return nil
}

// likeness is equal for the columns that can share a built-in lock.
type likeness struct {
	of               *lock
	followsSentinels bool
	hasHandover      bool
}

// followsSentinels reports whether the client moved to the new master after a failover by Sentinels.
func (x *yearLock) followsSentinels() bool {
	return x.lab.Lock.System.Sentinels > 0 && x.FindsNewMaster()
}

// builtInLike returns the lab that simulates the built-in lock on the servers of x, or nil if no simulation has them.
// If the client of x moves to the new master, the built-in lock gets our client settings. Without them, go-redis would
// wait for the dead master, and add violations that this client cannot have.
func (p *Plan) builtInLike(x *yearLock) (*faultcost.Lab, error) {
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
func (p *Plan) timeOf(runs []faultcost.Playable) time.Duration {
	return p.sideBySide(lists.Map(runs, faultcost.Playable.Takes), p.runsAtOnce(faultcost.RealWorkers), faultcost.RealWorkers)
}

func (x *yearLock) needsServers() bool {
	return x.Unmeasured == "" && !x.lab.Scenario.RunsOn(scenario.Simulation)
}

// expectedRealYear is a first guess for the meter.
func (p *Plan) expectedRealYear() time.Duration {
	var runs []faultcost.Playable
	for _, x := range p.yearLocks() {
		if x.needsServers() {
			runs = append(runs, p.realPlan(x).All()...)
		}
	}
	return p.timeOf(runs)
}

// expectedCures returns the time of the runs with client settings. A client that has stayed away in the table is likely to get them.
func (t *test) expectedCures(plain []*yearLock) time.Duration {
	var runs []faultcost.Playable
	for _, x := range plain {
		inTable := t.counted(x.of)
		if inTable == nil || !x.needsServers() {
			continue
		}
		work := inTable.Trials().WorstWork()
		if (work == trial.Down || work == trial.Stuck) && catalogue.Recommended(x.of.Deployment) != "" {
			runs = append(runs, t.realPlan(x).All()...)
		}
		if handover := t.handoverOf(x); handover != nil {
			runs = append(runs, t.realPlan(handover).All()...)
		}
	}
	return t.timeOf(runs)
}

// timeForSlowClient returns what a client adds that does not recover by itself. The table and the estimate each wait for
// it, and its settings then get runs of their own.
func (p *Plan) timeForSlowClient() (more time.Duration) {
	mayStrand := p.isSideBySide() || slices.ContainsFunc(p.kinds, func(k *catalogue.Fault) bool { return k.Moves })
	if mayStrand && slices.ContainsFunc(p.locks, func(l *lock) bool { return l.External() }) {
		more = max(tally.Patience, 3*p.settings.TTL) + faultcost.LongestBackoff
	}
	if p.year == nil {
		return more
	}
	if again := p.expectedRealYear(); again > 0 {
		more += again + faultcost.LongestBackoff
	}
	return more
}
