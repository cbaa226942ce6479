// Package faultcost measures what one fault costs a lock: the downtime for each length, and the expected violations. The
// checker judges each run, and the package annual multiplies the costs by assumed rates. Start to read at Lab.Measure.
package faultcost

import (
	"math/rand/v2"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/outage"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history/tolerance"
)

// This file runs the window around one fault. It spends its time only where the fault has an effect.

// Lab runs the windows of one lock.
type Lab struct {
	Lock *deployment.Deployment
	// Scenario has the servers, the client and the workers. The lab sets the faults and the end.
	Scenario *scenario.Scenario
	// Rest is the mean time from a release to the next job of that worker. Each job takes one of Keys.
	Rest time.Duration
	Keys int
	Seed int64
	// TrueTTL is set if the scenario has a shorter lease than the user's, for real servers.
	TrueTTL time.Duration
	// Managed has the times of a failover behind one address.
	Managed annual.Managed
	// HasSnapshots is set for the persistence of stock Redis. It keeps no lock in a crash, but saves when it shuts down.
	HasSnapshots bool
	// Run plays one scenario. In the simulation, the same seed gives the same measurement.
	Run func(s *scenario.Scenario, seed int64, pilot runner.Pilot, load checker.Load) (*checker.Measurement, error)

	log *trialLog
	// user is set in the lab of real servers. It has the user's workers, jobs and lease.
	user *Lab
	// active is the share of a fleet that the workers are, or 0 for all of it. faster is the factor of withShorterJobs.
	active, faster float64
	// fleetWarmUp is set by fleetFor, whose workers begin their first jobs evenly.
	fleetWarmUp time.Duration
}

func (l *Lab) ttl() time.Duration { return l.Scenario.Lock.TTL.D() }

// work returns the longest work of a holder.
func (l *Lab) work() time.Duration { return slices.Max(l.Scenario.Workload.Work).D() }

// turn is the mean time from one job of a worker to its next.
func (l *Lab) turn() time.Duration { return l.Rest + l.meanWork() }

func (l *Lab) meanWork() time.Duration {
	return max(time.Microsecond, (slices.Min(l.Scenario.Workload.Work).D()+l.work())/2)
}

// pace is about the time from one job to the next.
func (l *Lab) pace() time.Duration {
	return max(l.meanWork()/time.Duration(l.Keys), l.turn()/time.Duration(l.Scenario.Hosts))
}

// warmUp lets a queue of workers form.
func (l *Lab) warmUp() time.Duration {
	const hardlyAny = 0.1
	if l.fleetWarmUp > 0 {
		return l.fleetWarmUp
	}
	if l.work() >= longJob && l.keyLoad() < hardlyAny {
		return time.Second + l.work()
	}
	return time.Second + 3*l.work()
}

// longestLease is the part of a lease that a run waits for.
const longestLease = 10 * time.Minute

// recovery outlasts the timeout of a client, and the lease of a lock that nobody has released.
func (l *Lab) recovery() time.Duration {
	return min(l.ttl(), longestLease) + max(locks.DefaultReadTimeout, l.Scenario.Lock.ReadTimeout).D() + l.work()
}

// failover is the time in which Sentinels replace a master, or 0.
func (l *Lab) failover() time.Duration {
	if l.Lock.System.Sentinels == 0 {
		return 0
	}
	return l.Lock.Setup.DownAfter + deployment.FailoverTime
}

// mayOverrun reports whether a job can outlast its lease without a fault.
func (l *Lab) mayOverrun() bool {
	return outage.MayOverrun(l.work(), l.ttl()) && !l.Scenario.Lock.Watchdog
}

// window has the faults of a run, and says how long its workers stay.
type window struct {
	of     try // zero without a fault
	faults []spec
	// A worker leaves when its jobs since settled were on time. No job begins after last, and the run is cut off at deadline.
	settled, last, deadline time.Duration
	// No worker leaves during twoMasters, in which an old master is back. The one besideMaster stays until then, too.
	twoMasters   outage.Period
	besideMaster string
	savesKeys    bool
}

// patience returns how long a refused worker sleeps. A long wait needs no ten tries a second, so the time between two
// is a share of the time since the job began, or since a fault began or ended. Away from faults, a worker also sleeps
// through most of a long job of its holder, and is back at its full pace for the handover.
func (l *Lab) patience(w window, began time.Duration, t runner.Turn) time.Duration {
	const share, ofAJob, handover = 16, 3, 2 * time.Second
	since, until, calmFrom := began, w.deadline, time.Duration(0)
	for _, f := range w.faults {
		for _, step := range []time.Duration{f.From.At, f.From.At + f.For.D()} {
			if step <= t.Now {
				since, calmFrom = max(since, step), endOf(w.faults)+l.failover()+locks.DefaultReadTimeout.D()
			} else {
				until = min(until, step)
			}
		}
	}
	switch isCalm := t.Now >= calmFrom; {
	case isCalm && t.HeldFor > 0 && l.work() >= longJob:
		return max(0, min(t.HeldFor-handover, l.work()/ofAJob, until-t.Now))
	case calmFrom == 0:
		return 0
	}
	return max(0, min((t.Now-since)/share, (until-t.Now)/2)-t.Waited) // sleeping until the repair would put all workers in step
}

// pilot gives the workers exponential rests, also before their first jobs. With the same seed, a run with faults is the
// run without them until the first one strikes.
func (l *Lab) pilot(seed int64, w window) runner.Pilot {
	enough := 2 // jobs on time, in a row
	if l.Rest > 5*time.Second {
		enough = 1
	}
	return func(worker int) func(runner.Turn) runner.Next {
		rng := rand.New(rand.NewPCG(uint64(seed), uint64(worker)))
		var began, tried time.Duration
		key, onTime, isBesideMaster := -1, 0, scenario.HostName(worker) == w.besideMaster
		return func(t runner.Turn) runner.Next {
			if key >= 0 && !t.HasWorked {
				tried = t.Now + l.patience(w, began, t)
				return runner.Next{Wait: tried - t.Now, Key: key}
			}
			if onTime++; tried <= w.settled || t.Waited >= tolerance.Grace {
				onTime = 0
			}
			rest := time.Duration(min(rng.ExpFloat64()*float64(l.Rest), float64(annual.Length)))
			if key < 0 && l.fleetWarmUp > 0 {
				rest = l.firstJob(seed, worker)
			}
			began = t.Now + rest.Round(time.Microsecond)
			tried, key = began, rng.IntN(l.Keys)
			stays := (isBesideMaster || w.twoMasters.From <= t.Now) && began < w.twoMasters.To
			return runner.Next{Wait: began - t.Now, Key: key, Leaves: onTime >= enough && !stays || began > w.last}
		}
	}
}

func (l *Lab) play(seed int64, w window) (*checker.Measurement, error) {
	s := *l.Scenario
	s.Faults, s.Deadline = w.faults, locks.Duration(w.deadline)
	if w.savesKeys {
		s.Nodes.Persistence = cluster.PersistEverySec
	}
	m, err := l.Run(&s, seed, l.pilot(seed, w), checker.Load{Workers: s.Hosts, MeanRest: l.Rest, MayOverrun: l.mayOverrun()})
	if err == nil {
		l.log.add(l, seed, w.of, m.Harm())
	}
	return m, err
}

// try is one fault at one moment of a run.
type try struct {
	fault   *annual.Fault
	length  time.Duration
	machine int
	worker  string // of a split
	moment
}

// longestHang is how long TCP waits for a silent server. A client without a timeout waits as long.
const longestHang = 16 * time.Minute

// windowOf lets the workers stay until the fault can no longer make them late.
func (l *Lab) windowOf(t try) window {
	w := window{of: t, savesKeys: t.fault == annual.Upgrade && l.HasSnapshots}
	w.faults = strike{lock: l.Lock, in: l.Scenario, machine: t.machine, worker: t.worker, at: t.at, length: t.length}.specs(t.fault)
	w.settled, w.last = w.faults[len(w.faults)-1].From.At, endOf(w.faults)+l.recovery()
	if t.machine == 0 && l.failover() > 0 && t.length >= l.Lock.Setup.DownAfter && t.fault != annual.Jump {
		w.settled = max(w.settled, t.at+l.failover())
	}
	w.deadline = w.last + max(l.Lock.Timers().Recovery(), longestHang)
	return w
}
