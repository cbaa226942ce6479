package year

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// This file runs the window around one fault, and reads its cost from the history.

// Lab runs the windows of one lock.
type Lab struct {
	Lock *column.Column
	// Scenario has the servers, the client and the workers. The lab sets their rests, the faults and the end.
	Scenario *scenario.Scenario
	// Rest is the mean time from a release to the next job of that worker.
	Rest time.Duration
	Seed int64
	// HasSnapshots is set for the persistence of stock Redis. It keeps no lock in a crash, but saves when it shuts down.
	HasSnapshots bool
	// Run must give the same history for the same scenario and seed.
	Run func(s *scenario.Scenario, seed int64) (*history.History, error)
}

func (l *Lab) ttl() time.Duration { return l.Scenario.Lock.TTL.D() }

// work returns the longest work of a holder.
func (l *Lab) work() time.Duration { return slices.Max(l.Scenario.Workload.Work).D() }

// pace is about the time from one job to the next.
func (l *Lab) pace() time.Duration {
	return max(l.work(), (l.Rest+l.work())/time.Duration(l.Scenario.Hosts))
}

// warmUp lets a queue of workers form.
func (l *Lab) warmUp() time.Duration { return time.Second + 3*l.work() }

// recovery outlasts the timeout of a client, and the lease of a lock that nobody has released.
func (l *Lab) recovery() time.Duration {
	timeout := max(locks.DefaultReadTimeout, l.Scenario.Lock.ReadTimeout).D()
	return l.ttl() + timeout + l.work() + 3*l.pace()
}

// steady is the time in which we measure the state during a long fault.
func (l *Lab) steady() time.Duration { return max(20*time.Second, 3*l.pace()) }

// horizon is the length of a fault that ends with a steady state.
func (l *Lab) horizon() time.Duration {
	failover := time.Duration(0)
	if l.Lock.System.Sentinels > 0 {
		failover = l.Lock.Setup.DownAfter + column.FailoverTime
	}
	return max(failover, l.Lock.Setup.RestartDelay) + l.recovery() + l.steady()
}

// play runs the workers until end. Their rests are exponential, and so is the time before their first jobs. With the
// same seed, a run with faults is the run without them until the first one strikes.
func (l *Lab) play(seed int64, all []spec, end time.Duration, savesKeys bool) (*facts.Run, error) {
	const rests = 1009 // a prime, so that each worker gets each rest
	rng := rand.New(rand.NewPCG(uint64(seed), 0x79656172))
	exponential := func(quantile float64) time.Duration {
		return time.Duration(-math.Log(1-quantile) * float64(l.Rest)).Round(time.Microsecond)
	}
	s := *l.Scenario
	s.Faults, s.Order, s.Workload.Rest = all, nil, nil
	if savesKeys {
		s.Nodes.Persistence = cluster.PersistEverySec
	}
	for _, i := range rng.Perm(rests) {
		s.Workload.Rest = append(s.Workload.Rest, locks.Duration(exponential((float64(i)+0.5)/rests)))
	}
	for _, worker := range s.HostNames() {
		first := faults.Point{Host: worker, Do: history.Acquire, Before: true, Nth: 1}
		s.Order = append(s.Order, faults.NotBefore(first, exponential(rng.Float64())))
	}
	s.Deadline = locks.Duration(end + l.work() + time.Second) // a job that began before end must finish
	s.Workload.For = s.Deadline
	h, err := l.Run(&s, seed)
	if err != nil {
		return nil, err
	}
	return facts.New(h)
}

func lockOf(r *facts.Run) *facts.Lock {
	if len(r.Locks) == 0 {
		return &facts.Lock{}
	}
	return r.Locks[0]
}

// mayOverrun reports whether a job can outlast its lease without a fault.
func (l *Lab) mayOverrun() bool {
	return outage.MayOverrun(l.work(), l.ttl()) && !l.Scenario.Lock.Watchdog
}

// hasTwoHolders also counts a holder that skips its write, because a fault has left it too little of its lease. Work
// that no guard can protect would have run twice.
func (l *Lab) hasTwoHolders(r *facts.Run) bool {
	lock := lockOf(r)
	var busyUntil time.Duration
	for _, g := range lock.Grants {
		if g.Got() < busyUntil && !l.mayOverrun() {
			return true
		}
		if len(g.Releases) > 0 {
			busyUntil = max(busyUntil, g.Releases[0].Call.T)
		}
	}
	return !r.Admits(lock.Promises).Legal() || !r.Admits(r.Working(lock)).Legal()
}

// try is one fault at one moment of a run without faults.
type try struct {
	fault   *Fault
	length  time.Duration
	machine int
	worker  string // of a split
	moment
	outcome
}

// outcome is what a try has cost.
type outcome struct {
	// loss has the seconds of outage, and slope what each further second of the fault would add.
	loss, slope float64
	hasBroke    bool
	// isClose is set if a late reply has used up most of a lease.
	isClose     bool
	hasFailover bool
}

func (t *try) mayBreak() bool { return t.hasBroke || t.hasFailover }

const (
	// longestWindow is the length of a fault beyond which we take any state for steady.
	longestWindow = time.Hour
	// longestHang is how long TCP waits for a silent server. A client without a timeout waits as long.
	longestHang = 16 * time.Minute
)

// measure simulates a long fault only until the state is steady: until the work goes on as usual, or not at all. Any
// other state may pass, as when go-redis stops dialling a dead server. With several machines, so may a total outage:
// a client gives up a connection, or Sentinel repeats a failed failover. The run then goes on until no job is late.
func (l *Lab) measure(t *try) error {
	horizon, recovery := l.horizon(), l.recovery()
	patience := max(l.Lock.Timers().Recovery()+l.recovery(), longestHang)
	for {
		isSteady, goesOn, err := l.measureUntil(t, horizon, recovery)
		mayPass := t.slope > 0 && l.Lock.Machines > 1 && horizon < patience
		switch {
		case err != nil:
			return err
		case (!isSteady || mayPass) && horizon < min(t.length, longestWindow):
			horizon *= 4
		case goesOn && recovery < patience:
			recovery *= 4
		default:
			return nil
		}
	}
}

// measureUntil ends a fault at the horizon, and extrapolates. goesOn is set if a job is still late at the end.
func (l *Lab) measureUntil(t *try, horizon, recovery time.Duration) (isSteady, goesOn bool, err error) {
	s := strike{lock: l.Lock, in: l.Scenario, machine: t.machine, worker: t.worker, at: t.at, length: min(t.length, horizon)}
	if t.fault == Jump {
		s.length = t.length
	}
	all := t.fault.specs(s)
	window := outage.Period{From: t.at, To: endOf(all) + recovery}
	r, err := l.play(t.seed, all, window.To, t.fault == Upgrade && l.HasSnapshots)
	if err != nil {
		return false, false, err
	}
	if err := errors.Join(unproved(r, len(all))...); err != nil {
		return false, false, err
	}
	m := outage.New(r, lockOf(r), l.mayOverrun())
	m.Workers, m.MeanRest = l.Scenario.Hosts, l.Rest
	isLate := func(g *facts.Grant) bool { return g.Ret().Validity < l.ttl()/2 }
	t.outcome = outcome{hasBroke: l.hasTwoHolders(r), isClose: slices.ContainsFunc(lockOf(r).Grants, isLate)}
	t.hasFailover = slices.ContainsFunc(r.History.Events, func(e history.Event) bool { return e.Kind == history.Master })
	isSteady = true
	for _, life := range livesOf(all) {
		if s.length < l.horizon() || t.fault == Jump {
			break
		}
		life.From = life.To - max(l.steady(), s.length/4)
		slope, isKnown := slopeIn(m, life)
		t.slope, isSteady = t.slope+slope, isSteady && isKnown
	}
	o := m.Within(window)
	t.loss = o.Lost.Seconds() + t.slope*(t.length-s.length).Seconds()
	return isSteady, o.IsDownAt(window.To), nil
}

// slopeIn returns the share of a period in which a new job would be late. isSteady is set if that was no job, or each one.
func slopeIn(m *outage.Meter, p outage.Period) (slope float64, isSteady bool) {
	o, hasWorked := m.Within(p), len(m.HoldsIn(p)) > 0
	if !hasWorked && o.IsDownAt(p.To) {
		return 1, true
	}
	return min(1, o.Lost.Seconds()/p.Length().Seconds()), hasWorked && o.Lost == 0
}

// unproved returns an error for each fault that has failed. A run in which nothing happened would cost nothing.
func unproved(r *facts.Run, planned int) (all []error) {
	for _, f := range r.Faults {
		if f.Name == history.Deadline {
			continue
		}
		planned--
		if f.Start == nil || f.Proved == nil && len(f.Bad) > 0 {
			all = append(all, fmt.Errorf("the fault %s had no proven effect (%s)", f.Name, f.Steps[len(f.Steps)-1].Fault.Proof))
		}
	}
	if planned > 0 {
		all = append(all, errors.New("a fault never began"))
	}
	return all
}
