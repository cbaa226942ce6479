package faultcost

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history/tolerance"
)

// This file measures a lock that cannot be simulated. Each fault strikes once, on real servers of its own.

// RealWorkers is the number of workers on real servers: one for each Sentinel.
const RealWorkers = 3

const (
	// connecting is the time for the first jobs of a worker.
	connecting = 10 * time.Second
	// afterFailover is how long the workers get to follow a failover. A job that is late in the lastLook after that
	// shows a worker that is still away.
	afterFailover, lastLook = 2 * time.Minute, 10 * time.Second
	// withoutFailover is the time after which we repair a server that nothing can replace.
	withoutFailover = time.Minute
	// LongestBackoff is the longest time between two retransmissions of TCP.
	LongestBackoff = 2 * time.Minute
)

// RealPlan has the runs that measure one lock.
type RealPlan struct {
	Runs []*RealRun

	lab     *Lab
	assumed []annual.Assumption
	roles   []*role
	runsOf  map[annual.Failover]*RealRun // for a managed Redis
	renewal *renewal
}

// Playable is a run on servers of its own.
type Playable interface {
	Play()
	Takes() time.Duration
	// HasNotRun reports whether its servers or workers failed, so that a quieter machine may let it run.
	HasNotRun() bool
}

// All returns the runs of the faults, and the others.
func (p *RealPlan) All() (all []Playable) {
	for _, r := range p.Runs {
		all = append(all, r)
	}
	if p.renewal != nil {
		all = append(all, p.renewal)
	}
	return all
}

// AskForRenewals adds a run that tells Fill whether the lock has a watchdog.
func (p *RealPlan) AskForRenewals() { p.renewal = &renewal{lab: p.lab} }

func (l *Lab) realMoment() moment { return moment{seed: l.Seed, at: l.warmUp() + connecting} }

// RealRun is one fault of one machine.
type RealRun struct {
	*outcome
	// saw is what a worker got from its client, if it was still away at an early repair.
	saw                 string
	isEarly, isRepeated bool
	// isEndless is set if a worker never came back, although the servers did.
	isEndless bool
	hasNotRun bool
	err       error
}

// PlanReal leaves out clock jumps. They can give the lock to a second worker, but keep nobody waiting.
func (l *Lab) PlanReal(assumed []annual.Assumption) *RealPlan {
	p := &RealPlan{lab: l.onRealServers()}
	p.assumed = slices.DeleteFunc(annual.Measured(assumed, l.Lock.Machines), func(a annual.Assumption) bool { return a.Kind() == annual.Jump })
	if l.Lock.System.OneAddress {
		p.planManaged()
		return p
	}
	for _, a := range p.assumed {
		length := min(a.Length, l.longestRealFault())
		for _, x := range l.rolesOf(a) {
			o := &outcome{lab: p.lab, try: try{a.Kind(), length, x.first, scenario.HostName(0), p.lab.realMoment()}}
			x.samples = []*sample{{p.lab, length, []*outcome{o}}}
			p.roles, p.Runs = append(p.roles, x), append(p.Runs, &RealRun{outcome: o, isEarly: length < a.Length})
		}
	}
	return p
}

// onRealServers returns a lab with a few workers. They ask often, because one run must show when each of them is back.
func (l *Lab) onRealServers() *Lab {
	keys := l.Keys
	if l.Lock.System.Service != "" && !l.Lock.External() { // each key would get a new connection, which hides a dead one
		keys = 1
	}
	short, user := l.copy(), l.copy()
	if l.work() > longJob {
		short.Scenario.Workload.Work = scenario.Times{locks.Duration(RealWork)}
	}
	user.Scenario.Lock.TTL = locks.Duration(cmp.Or(l.TrueTTL, l.ttl()))
	few, _ := short.with(RealWorkers, keys, max(time.Second, RealWorkers*short.work()/time.Duration(keys)))
	few.user, few.log = user, new(trialLog)
	few.Scenario.Workload.Patient, few.Scenario.FirstSentinels = true, nil
	for i := range l.Lock.System.Sentinels {
		few.Scenario.FirstSentinels = append(few.Scenario.FirstSentinels, scenario.SentinelName(i))
	}
	few.Run = func(s *scenario.Scenario, seed int64, pilot runner.Pilot, load checker.Load) (*checker.Measurement, error) {
		complete, err := deployment.AsSaved(s) // real faults need the defaults of their keys
		if err != nil {
			return nil, err
		}
		return l.Run(complete, seed, pilot, load)
	}
	return few
}

func (l *Lab) longestRealFault() time.Duration {
	if !l.failsOver() {
		return withoutFailover
	}
	return l.Lock.Setup.DownAfter + deployment.FailoverTime + afterFailover + lastLook
}

// window keeps each worker for a lease, in which a session may end, or a lock that a fault has left behind may show.
func (r *RealRun) window() window {
	w := r.lab.windowOf(r.try)
	w.settled = max(w.settled, r.moment.at+r.lab.recovery())
	w.deadline = w.last + LongestBackoff
	return w
}

// Takes returns about how long a run takes. A client may stay with the first machine until its repair.
func (r *RealRun) Takes() time.Duration {
	w := r.window()
	if r.machine > 0 {
		return w.settled + lastLook
	}
	return max(w.settled, endOf(w.faults)) + lastLook
}

// Play measures the fault. A run that has measured nothing gets a second try, because it would void all others.
func (r *RealRun) Play() {
	r.err = nil
	run, err := r.play()
	if err != nil {
		r.isRepeated = true
		run, err = r.play()
	}
	if err == nil {
		err = r.measure(run)
	}
	if err != nil {
		first, _, _ := strings.Cut(err.Error(), "\n")
		r.err = fmt.Errorf("in the run of its %s, %s", r.fault.Noun, first)
	}
}

// HasNotRun implements Playable.
func (r *RealRun) HasNotRun() bool { return r.hasNotRun }

func (r *RealRun) play() (*checker.Measurement, error) {
	run, err := r.lab.play(r.seed, r.window())
	r.hasNotRun = err != nil
	if err != nil {
		return nil, err
	}
	if !run.WorkedBefore {
		return nil, errors.New("no worker had got the lock before the fault")
	}
	if r.lacksFailover(run) {
		return nil, errors.New("the servers did not replace their master in time")
	}
	if run.GivenUp > 0 && run.SentinelsDisagree() { // no client could have recovered
		return nil, errors.New("the Sentinels still named different masters after the repair")
	}
	return run, run.Unproved
}

// lacksFailover reports whether a long fault of the master has left the clients less than half of their time. Sentinels
// that split their votes try again only after minutes, and a single run would blame the client for that.
func (r *RealRun) lacksFailover(run *checker.Measurement) bool {
	sys, struck := r.lab.Lock.System, run.Struck
	isDue := r.machine == 0 && r.length == r.lab.longestRealFault() && r.fault != annual.Upgrade && (sys.Sentinels > 0 || r.lab.Lock.HasStandby())
	return isDue && !slices.ContainsFunc(run.Failovers, func(t time.Duration) bool { return struck < t && t < struck+r.length-afterFailover/2 })
}

// hasServersBack reports whether the servers are known to work again, so that only its client keeps a worker away. A client
// without a timeout waits for ever if the server had received its command just before it died.
func (r *RealRun) hasServersBack(m *checker.Measurement) bool {
	hasMoved := r.lab.Lock.System.OneAddress && r.fault != annual.Hang // that fault proves that the address leads to a primary
	return hasMoved || m.IsRepaired || m.LastGrant() > m.Struck+tolerance.Grace
}

func (r *RealRun) measure(m *checker.Measurement) error {
	r.isEndless = m.GivenUp > 0 && r.hasServersBack(m)
	if r.isEndless {
		r.saw = m.Saw(m.GivenUp - tolerance.Grace)
	} else if m.GivenUp > 0 {
		return errors.New("a worker did not come back after the repair: " + m.Saw(m.GivenUp-tolerance.Grace))
	}
	repair := m.Struck + endOf(r.window().faults) - r.moment.at // the history began before the workers did
	r.tail, _ = m.Downtime(repair, checker.Forever)
	r.read(m, 0, repair)
	if r.lab.isShortened() && !r.isEndless {
		r.lengthen(m, repair)
	}
	seconds, _ := m.Downtime(repair-lastLook, repair)
	r.Slope = min(1, seconds/min(lastLook, max(r.length, time.Second)).Seconds())
	if r.isEarly && r.Slope > 0 {
		r.saw = cmp.Or(m.Saw(repair), "each job was slow")
	}
	return nil
}

// Fill gives a column the costs of the played runs.
func (p *RealPlan) Fill(col *annual.Column) {
	col.IsReal, col.Trials = true, p.lab.log.sorted()
	if i := slices.IndexFunc(p.Runs, func(r *RealRun) bool { return r.err != nil }); i >= 0 {
		col.Unmeasured = p.Runs[i].err.Error()
		return
	}
	if r := p.renewal; r != nil && r.err != nil {
		col.Unmeasured = "in its run without faults, " + r.err.Error()
		return
	} else if r != nil {
		col.Renews, col.HasNoLease = r.renews, r.renews && p.lab.Lock.IsPostgres()
	}
	if l := p.lab; l.isShortened() {
		col.Shortened = &annual.Shortened{TTL: l.ttl(), Work: l.work()}
	}
	col.IsManaged = p.lab.Lock.System.OneAddress
	if p.lab.Lock.HasStandby() {
		col.Promotion = p.lab.Lock.Setup.DownAfter
	}
	mayReturn := p.lab.Lock.Machines > 1 // before the repair
	for _, r := range p.Runs {
		if mayReturn {
			col.Saw = cmp.Or(col.Saw, r.saw)
		}
		if r.isRepeated {
			col.Repeated++
		}
	}
	for _, a := range p.assumed {
		if col.IsManaged {
			col.Costs = append(col.Costs, p.managedCost(a))
			continue
		}
		cost := p.lab.costOf(a, p.roles)
		if death := col.Cost(annual.Death.Name); death != nil {
			growLike(&cost, *death)
		}
		cost.IsRange = mayReturn && cost.Slope > 0
		cost.IsEndless = slices.ContainsFunc(p.Runs, func(r *RealRun) bool { return r.isEndless && r.fault == a.Kind() })
		col.Costs = append(col.Costs, cost)
	}
}

// growLike continues the curve of a short fault, whose own run has shown no steady state.
func growLike(c *annual.Cost, longer annual.Cost) {
	own, last := c.Curve[len(c.Curve)-1], longer.Curve[len(longer.Curve)-1]
	if own.Length < last.Length {
		grown := func(curve, other []annual.Point) []annual.Point {
			return append(curve, annual.Point{Length: last.Length, Seconds: max(curve[len(curve)-1].Seconds, other[len(other)-1].Seconds)})
		}
		c.Curve, c.Least, c.Most, c.Slope = grown(c.Curve, longer.Curve), grown(c.Least, longer.Least), grown(c.Most, longer.Most), longer.Slope
	}
}
