package annual

import (
	"errors"
	"math"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/outage"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report/stats"
)

// This file measures the chance of two holders. A few workers on one busy key show which holds a fault exposes, and how
// many follow while two masters live. The user's rate of jobs and the chance of a rival then scale both.

// moment is a time in the run of a seed.
type moment struct {
	seed int64
	at   time.Duration
}

// calm is what the workers do without faults. A hold is exposed if a rival asks before it ends, or with votes, if it
// has a bare majority.
type calm struct {
	exposed             []moment // the starts
	lengths             []time.Duration
	total, held, inRisk time.Duration
	holds               int
}

func (c *calm) add(seed int64, m *checker.Measurement, seen outage.Period) {
	c.total += seen.Length()
	for _, hold := range m.Holds() {
		if seen.From <= hold.From && hold.From < seen.To {
			c.holds++
		}
		c.held += hold.Within(seen).Length()
		if p := hold.Exposed.Within(seen); p.Length() > 0 {
			c.exposed, c.lengths = append(c.exposed, moment{seed, p.From}), append(c.lengths, p.Length())
			c.inRisk += p.Length()
		}
	}
}

// at returns the moment after a share of the exposed time.
func (c *calm) at(share float64) moment {
	left, i := time.Duration(share*float64(c.inRisk)), 0
	for ; left > c.lengths[i]; i++ {
		left -= c.lengths[i]
	}
	m := c.exposed[i]
	m.at += left
	return m
}

// exposure returns the share of the exposed time. Its interval follows from the number of holds.
func (c *calm) exposure() Estimate {
	n := len(c.exposed)
	holds := stats.NewRate(n, max(n, c.holds))
	if n == 0 {
		return Estimate{High: holds.High * c.held.Seconds() / c.total.Seconds()}
	}
	share := c.inRisk.Seconds() / c.total.Seconds()
	each := share * float64(holds.Of) / float64(n)
	return Estimate{share, each * holds.Low, each * holds.High}
}

// watchCalm runs the workers without faults. Each run is short, because each try repeats its beginning.
func (l *Lab) watchCalm(each Each) (*calm, error) {
	holds, all := 12, 144 // of a run, and of all runs
	if l.work() >= longJob {
		holds, all = 3, 72
	}
	if l.Lock.System.Quorum() > 1 { // a bare majority is rare
		all *= 3
	}
	seen := outage.Period{From: l.warmUp(), To: l.warmUp() + time.Duration(holds)*l.pace()}
	runs := make([]*checker.Measurement, all/holds)
	seed := func(i int) int64 { return l.Seed<<20 + int64(i) }
	err := each(len(runs), func(i int) (err error) {
		end := seen.To + l.work()
		runs[i], err = l.play(seed(i), window{settled: checker.Forever, last: end, deadline: end + l.work() + time.Second})
		return err
	})
	if err != nil {
		return nil, err
	}
	c := new(calm)
	for i, m := range runs {
		c.add(seed(i), m, seen)
	}
	if c.holds == 0 {
		return nil, errors.New("no worker got the lock, even without a fault")
	}
	return c, nil
}

// load is the share of the time in which each key is held.
func (l *Lab) load() float64 {
	return float64(l.Scenario.Hosts) / float64(l.Keys) * float64(l.meanWork()) / float64(l.turn())
}

// meetings returns the mean number of holders, times the chance that a rival wants the key of one of them. In a queue
// with random arrivals, that chance is the load that the other workers cause.
func (l *Lab) meetings(load float64) float64 {
	return float64(l.Keys) * load * load * (1 - 1/float64(l.Scenario.Hosts))
}

// model has a few workers on busy keys. scale leads from their meetings to those of the user, and slower is that of with.
type model struct {
	lab           *Lab
	scale, slower float64
}

// modelOn gives a few workers some keys, each with a load.
func (l *Lab) modelOn(keys int, load float64) *model {
	workers := min(l.Scenario.Hosts, fewWorkers)
	lab, slower := l.with(workers, keys, time.Duration(max(0, float64(workers)/load/float64(keys)-1)*float64(l.meanWork())))
	return &model{lab, l.meetings(min(1, l.load())) / lab.meetings(min(1, load)), slower}
}

// search looks for two holders among the faults of one role: at exposed moments, or in the holds after the strike.
type search struct {
	*role
	*model
	isLater bool
	tries   []*attempt
}

type attempt struct {
	try
	broken int // holds
}

func (s *search) count() (tries, holds int) {
	for _, a := range s.tries {
		tries, holds = tries+min(1, a.broken), holds+a.broken
	}
	return tries, holds
}

// draw spreads some tries evenly over the exposed time. An offset from 0 to 1 tells them from earlier ones.
func (s *search) draw(c *calm, n int, offset float64) (added []func() error) {
	l := s.lab
	for i := 0; i < n && (s.isLater || c.inRisk > 0); i++ {
		number := len(s.tries)
		a := &attempt{try: try{s.Kind(), s.Length, s.first + number%s.machines, scenario.HostName(number % l.Scenario.Hosts), moment{}}}
		a.moment = moment{seed: l.Seed<<20 + 1<<10 + int64(number), at: l.warmUp() + time.Duration(number)*379*time.Millisecond%time.Second}
		if !s.isLater {
			a.moment = c.at((float64(i) + offset) / float64(n))
		}
		s.tries, added = append(s.tries, a), append(added, func() error { return l.look(a, s.isLater) })
	}
	return added
}

// look counts the holds that had company, also if a fault has left them too little of their lease.
func (l *Lab) look(a *attempt, isLater bool) error {
	const twoMasters = 2 * time.Minute // enough to see them break the lock
	if a.fault == Jump {
		a.length = time.Duration(float64(a.length) / l.faster)
	} else {
		asForTheUsersJobs := max(twoMasters, time.Duration(float64(a.length)/l.faster))
		a.length = min(a.length, asForTheUsersJobs, l.failover()+l.recovery()+twoMasters)
	}
	w := l.windowOf(a.try)
	switch {
	case !isLater:
		w.last, w.deadline = a.at+l.work(), a.at+l.work()+time.Second
	case a.fault == Upgrade && len(w.faults) > 1: // the old master is a replica when it stops
		w.faults, w.last = w.faults[:1], w.settled
	}
	m, err := l.play(a.seed, w)
	if err != nil {
		return err
	}
	var byOld []checker.Hold // chanceByOldMaster counts the violations around these holds
	if isLater && l.mayReplaceMaster(a.fault, a.machine) {
		byOld, _ = m.HoldsByMaster()
	}
	for _, start := range m.Overlapped() {
		isNear := func(h checker.Hold) bool { return h.From-l.work() <= start && start <= h.To }
		if (start > a.at) == isLater && !slices.ContainsFunc(byOld, isNear) {
			a.broken++
		}
	}
	return nil
}

// mayDisplace reports whether a fault can give the lock of a holder to a rival. It cannot if the holder is done before
// its lease ends, the server is back, or another takes over.
func (l *Lab) mayDisplace(x *role) bool {
	failsOver := l.failover() > 0 && x.first == 0 && (x.Kind() == Upgrade || l.Lock.Setup.DownAfter <= l.work())
	return x.Kind() == Jump || float64(x.Length) <= l.faster*float64(l.work()) || failsOver || outage.MayOverrun(l.work(), l.ttl())
}

// countHolders gives each cost its chance of two holders. The tries of the roles show where later holds may break.
func (l *Lab) countHolders(col *Column, all []*role, assumed []Assumption, each Each) error {
	const leastLoad = 0.3 // of the key, so that rivals are common
	load := max(leastLoad, l.load())
	busy := l.modelOn(1, load)
	c, err := busy.lab.watchCalm(each)
	if err != nil {
		return err
	}
	busy.scale = l.meetings(min(1, l.load())) / busy.lab.meetings(c.held.Seconds()/c.total.Seconds())
	later := busy // a worker that rests for longer than the user's would miss the timeouts of a failover
	if holders := l.load() * float64(l.Keys*busy.lab.Scenario.Hosts) / float64(l.Scenario.Hosts); holders >= 2*load {
		later = l.modelOn(int(holders/load), holders/math.Floor(holders/load))
	}
	var searches []*search
	var tries []func() error
	for _, x := range all {
		if s := (&search{role: x, model: busy}); l.mayDisplace(x) {
			inAYear := x.Rate * float64(l.times(x.Assumption)) * x.share * busy.scale * c.exposure().High
			searches, tries = append(searches, s), append(tries, s.draw(c, min(2+int(30*inAYear), 12), 0.5)...)
		}
		if slices.ContainsFunc(x.sampleFor(x.Length).tries, func(o *outcome) bool { return o.mayBreak }) {
			s := &search{role: x, model: later, isLater: true}
			searches, tries = append(searches, s), append(tries, s.draw(c, 2, 0)...)
		}
	}
	for _, offset := range []float64{0.2, 0.7, 0} {
		if err := each(len(tries), func(i int) error { return tries[i]() }); err != nil {
			return err
		}
		tries = nil
		for _, s := range searches {
			const enoughHolds, enoughTries = 12, 16
			_, holds := s.count()
			if isRough := holds > 0 || s.isLater && s.first == 0 && l.failover() > 0 && s.Kind() == Upgrade; isRough && holds < enoughHolds && len(s.tries) < enoughTries && offset > 0 {
				tries = append(tries, s.draw(c, 2*len(s.tries), offset)...)
			}
		}
	}
	col.Costs = col.withZones() // with a length of their own
	for _, a := range assumed {
		if cost := col.Cost(a.Fault); cost != nil {
			l.setChance(cost, a, all, searches, c)
		}
	}
	return nil
}

// setChance sets the chance that one fault causes a violation. It is the mean over all machines, such as the master and
// its replicas.
func (l *Lab) setChance(cost *Cost, a Assumption, all []*role, searches []*search, c *calm) {
	var byRole []Estimate
	for _, x := range all {
		if !l.standsFor(x, a) {
			continue
		}
		chances := []Estimate{l.chanceByOldMaster(x.sampleFor(a.Length), a.Length)}
		for _, s := range searches {
			if s.role == x {
				chances = append(chances, l.chanceIn(s, c))
			}
		}
		byRole = append(byRole, either(chances).times(x.share))
		if l.mayReplaceMaster(x.Kind(), x.first) && (x.Kind() == Death || x.Kind() == Zone) {
			cost.SteadyFrom = l.steadyFrom(x)
		}
	}
	cost.TwoHolders = new(sum(byRole))
}

// chanceIn scales the holds that broke on the busy key, and returns the chance of at least one.
func (l *Lab) chanceIn(s *search, c *calm) Estimate {
	scale := s.scale
	broken, holds := s.count()
	n := max(1, len(s.tries))
	rate, keys := stats.NewRate(broken, n), float64(l.Keys)
	if !s.isLater {
		e, chance := c.exposure(), func(onAKey float64) float64 { return atLeastOnce(min(1, scale*onAKey/keys), keys) }
		return Estimate{chance(e.Mean * float64(broken) / float64(n)), chance(e.Low * rate.Low), chance(e.High * rate.High)}
	}
	if broken == 0 && l.failover() == 0 { // a late reply must leave less of the lease than a job takes
		rate.High = min(rate.High, 2*l.work().Seconds()/l.ttl().Seconds())
	}
	if broken > 0 { // even if each try broke, the number of holds has an error
		rate.High = max(rate.High, float64(broken)/float64(n)*(1+2/math.Sqrt(float64(holds))))
	}
	scale *= 1 + s.slower*float64(holds-broken)/float64(max(1, broken)) // shorter holds fit more often into the same time
	chance := func(share float64) float64 { return -math.Expm1(-scale * share) }
	return Estimate{chance(float64(broken) / float64(n)), chance(rate.Low), chance(rate.High)}
}
