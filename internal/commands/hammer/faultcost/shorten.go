package faultcost

import (
	"errors"
	"math"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history/tolerance"
)

// This file keeps the runs on real servers short. They measure how soon a client recovers, with a short lease and short
// jobs. What the true ones add is calculated.

// RealWork replaces the work of a long job.
const RealWork = time.Second

// RealLease returns the lease for real servers. A shortened one outlasts the failover.
func RealLease(ttl time.Duration, lock *deployment.Deployment, m annual.Managed) time.Duration {
	const usual, spare = time.Minute, 15 * time.Second
	failover := lock.Setup.DownAfter + deployment.FailoverTime
	if lock.System.OneAddress {
		failover = max(m.Failover, m.Maintenance)
	}
	return min(ttl, max(usual, (failover+spare).Round(time.Second)))
}

// isShortened reports whether the lab of real servers differs from the user's in more than its workers.
func (l *Lab) isShortened() bool { return l.TrueTTL > 0 || l.user.work() > longJob }

// lengthen turns the measured outage into that of the user's lease and jobs. Three things differ:
//
//   - A long job meets an outage twice, with its acquire and with its release.
//   - A release that fails leaves its key locked for the rest of the lease. A server that only hangs still runs that
//     release when it wakes.
//   - An acquire that takes effect after its timeout leaves its key locked for a whole lease. The run shows whether this
//     client does that, because its workers then wait until the short lease ends.
func (r *RealRun) lengthen(m *checker.Measurement, repair time.Duration) {
	const look, spare = 4 * time.Second, 2 * time.Second
	l, user := r.lab, r.lab.user
	end := repair + l.ttl() - spare
	waiting, _ := m.Downtime(end-look, end)
	stranded := min(1, waiting/look.Seconds())
	lease, work := user.ttl().Seconds(), user.meanWork().Seconds()
	jobs := float64(user.Scenario.Hosts) / user.turn().Seconds()
	losesRelease := r.fault != annual.Hang || slices.ContainsFunc(m.Failovers, func(t time.Duration) bool { return t > m.Struck })
	lengthened := func(seconds float64) float64 {
		away := max(0, seconds-stranded*l.ttl().Seconds())
		meetsAJob := -math.Expm1(-away * jobs / float64(min(user.Scenario.Hosts, user.Keys)))
		unreleased := 0.0
		if losesRelease {
			unreleased = min(user.load(), away*jobs/float64(user.Keys)) * max(0, lease-work-away)
		}
		return away + min(away, max(0, work-l.meanWork().Seconds())) + stranded*meetsAJob*lease + unreleased
	}
	for i, p := range r.Curve {
		r.Curve[i].Seconds = lengthened(p.Seconds)
	}
	r.tail *= lease / l.ttl().Seconds()
}

// renewal is a run without faults. It shows whether a holder keeps its lock beyond the lease, as with a watchdog.
type renewal struct {
	lab       *Lab
	renews    bool
	hasNotRun bool
	err       error
}

func (r *renewal) work() time.Duration { return r.lab.ttl() * 3 / 2 }

// Takes returns about how long the run takes.
func (r *renewal) Takes() time.Duration { return connecting + r.work() }

// HasNotRun implements Playable.
func (r *renewal) HasNotRun() bool { return r.hasNotRun }

// Play lets two workers ask for one key.
func (r *renewal) Play() {
	l := r.lab.copy()
	s := l.Scenario
	s.Hosts, s.Workload.Work, s.Deadline = 2, scenario.Times{locks.Duration(r.work())}, locks.Duration(r.Takes()+connecting)
	once := func(int) func(runner.Turn) runner.Next {
		return func(t runner.Turn) runner.Next { return runner.Next{Wait: tolerance.Grace / 4, Leaves: t.HasWorked} }
	}
	m, err := l.Run(s, l.Seed, once, checker.Load{Workers: s.Hosts})
	r.err, r.hasNotRun = err, err != nil
	if err != nil {
		return
	}
	switch holds := m.Holds(); len(holds) {
	case 0:
		r.err = errors.New("no worker got the lock")
	case 1:
		r.renews = true
	default:
		r.renews = holds[1].From-holds[0].From >= r.work()
	}
}
