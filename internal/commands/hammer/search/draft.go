package search

import (
	"cmp"
	"math/rand/v2"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// draft is a scenario that a row is adding its faults to. The same row gives two scenarios, which
// differ in the triggers: see worst and atRandom.
type draft struct {
	scenario.Scenario
	settings Settings
	lock     *lock
	way      *way
	// condition is what this way needs besides the faults of the row, or nil.
	condition *tally.Condition
	// holdsIf is what all ways of the cell have, although production may lack it.
	holdsIf string
	// decidedBy names the settings of Redis on which the row depends.
	decidedBy []string

	// The triggers at which a row can start a fault.
	acquiring faults.Trigger // w1 is about to acquire
	read      faults.Trigger // w1 has the lock and has read; it waits for the proof
	writing   faults.Trigger // w1 has checked its lease for the last time, and is about to write
	holding   faults.Trigger // w1 has the lock, and no rival has asked yet
	rivalRead faults.Trigger // w2 has the lock and has read; only in a way of the search
	unhurried faults.Trigger // a long proof costs w1 no time of its lease

	stepped   bool          // a lasting fault ends at a step of w1, if the row names one
	lead      time.Duration // the time from acquiring to holding, if these are times
	hold      time.Duration // how long w1 keeps the lock in a way of the search, unless a rival writes earlier
	prelude   time.Duration // how long a third host works before w1 begins
	acquires  time.Duration // when w1 asks for the lock; 0 means at once
	earlier   int           // the number of rounds of the third host before w1 gets the lock
	overlaps  bool          // w1 asks while the third host still has the lock
	patience  time.Duration // how long w2 waits for the grant of w1, if the lock may rightly refuse it; otherwise 0
	length    time.Duration // how long a lasting fault lasts
	racer     string        // the host that asks at the same moment as w1, or ""
	trusting  bool          // the holder does not check its lease
	grantless bool          // no grant is expected, so the checker can have no verdict

	skip *tally.Omission
}

// draft begins a scenario. It lacks our fencing token, which would check the lock once more after each acquire.
func (l *lock) draft(name, about string) *draft {
	s := l.settings
	d := &draft{Scenario: l.Scenario(), settings: s, lock: l, way: &way{narrow: true}, hold: s.Hold(), length: s.Lasts()}
	d.Name, d.About = l.Name+"/versus-"+name, about
	d.Hosts = s.Hosts
	d.Lock.Token = l.OwnOptions.Token
	d.Workload = scenario.Workload{Kind: workloads.Default().Name, Rounds: 1, Work: scenario.Times{locks.Duration(s.Work)}}
	d.retryEach(s.Retry())
	d.Guards, d.Control = []string{workload.None}, scenario.NoControl
	d.Needs.After.Grants = 1
	d.Deadline = locks.Duration(scenario.DefaultDeadline + 3*s.Lasts() + 6*s.Cycle() + l.Setup.RestartDelay)
	return d
}

// retryEach sets the mean time between two tries of a host.
func (d *draft) retryEach(mean time.Duration) {
	retry := locks.Duration(mean.Round(time.Millisecond))
	d.Workload.Rest, d.Workload.Retry = scenario.Times{retry * 3 / 2}, scenario.Retries(retry.D())
}

// worst puts the fault into a hold: w1 has the lock and has read, and w2 asks for the lock. w1 writes between the
// read and the write of w2, or at the last moment of its work. So no step presumes the result.
func worst(r *row, column *lock, w *way) *draft {
	l, condition := w.withTimes(column)
	d := l.draft(LastingID(r.id), r.Title)
	d.way, d.condition = w, condition
	s, race := l.settings, l.workload.Race
	d.Workload.Kind = l.workload.Name
	d.acquiring = faults.On(before("w1", history.Acquire, 1))
	d.read = faults.On(after("w1", history.Read, 1))
	d.holding, d.stepped = w2Asks, true
	d.rivalRead = faults.On(after("w2", history.Read, 1))
	if race.Writes > 0 {
		d.read, d.rivalRead = faults.On(after("w1", history.Write, race.Writes)), faults.On(after("w2", history.Write, race.Writes))
	}
	d.unhurried, d.writing = d.acquiring, faults.On(before("w1", history.Write, 1+race.Writes))
	d.prelude = time.Duration(race.Rounds) * s.Cycle()
	d.earlier = race.Rounds
	if l != column { // a longer lease needs no more tries
		d.retryEach(s.TTL / 30)
	}
	if !r.hasRace {
		d.pickRace()
	}
	d.pickHolder()
	sameOrder := l != column && l.System.Replicas == 0 // without a failover, a longer lease reorders no commands
	w.narrow = w.narrow || sameOrder || s.TTL < column.settings.TTL
	if !r.hasMoment && d.racer == "" && !sameOrder {
		d.pickMoment()
	}
	r.write(d)
	d.About = strings.TrimSuffix(r.Title+": "+w.String(), ": ")
	d.Deadline += locks.Duration(d.hold + d.length)
	d.orderHosts(s, race)
	return d
}

// orderHosts makes w1 and w2 meet in the race of the workload, and keeps the other hosts out of it.
func (d *draft) orderHosts(s Settings, race workload.Race) {
	if d.acquires > 0 {
		d.wait(before("w1", history.Acquire, 1), d.acquires)
	}
	d.order(w2Asks.Point, d.read.Point, cmp.Or(d.patience, d.Deadline.D()))
	if wait := d.hold - time.Duration(1+race.Writes)*s.Work; wait > 0 {
		d.order(before("w1", history.Check, 2+race.Writes), d.rivalRead.Point, wait)
	}
	d.order(before("w2", history.Check, 2+race.Writes), after("w1", history.Write, 1+race.Writes), min((s.Hold()-s.Work)/3, time.Second))
	if d.hold == 0 { // a fault keeps w1 away, and a second round of w2 could undo its first
		d.order(before("w2", history.Release, 1), w1Released.Point, s.Lasts())
	}
	for i, h := range d.HostNames()[2:] {
		try := 1
		if h == d.racer {
			try++
		} else if i == 0 && d.earlier > 0 {
			try += d.earlier
			d.follow(h)
		}
		d.order(before(h, history.Acquire, try), w1Released.Point, d.Deadline.D())
	}
}

// follow lets w1 ask after the earlier rounds of a host, or during the last of them.
func (d *draft) follow(host string) {
	d.Workload.Rounds = d.earlier
	step := history.Release
	if d.overlaps {
		step = history.Acquire
	}
	d.order(before("w1", history.Acquire, 1), after(host, step, d.earlier), d.Deadline.D())
}

// atRandom puts the fault at a moment that depends only on the seed and the settings.
func atRandom(r *row, l *lock, seed int64) *draft {
	d := l.draft(r.id+"-random", r.Title+", at a random moment")
	draw := rand.New(rand.NewPCG(uint64(seed), 0))
	within := func(most time.Duration) time.Duration {
		return time.Duration(1+draw.Int64N(most.Microseconds())) * time.Microsecond
	}
	at := l.given.Cycle() + within(l.given.Cycle())
	d.lead = within(500 * time.Millisecond)
	d.acquiring, d.holding = faults.At(at), faults.At(at+d.lead)
	d.read, d.writing = d.holding, d.holding
	d.unhurried = d.holding
	r.write(d)
	if len(d.Faults) == 0 {
		d.Workload.Rounds = l.given.Rounds()
	}
	for i := range d.Faults { // for example, there may be no write to hold back
		d.Faults[i].Optional = true
	}
	return d
}

func before(host string, do history.Do, nth int) faults.Point {
	return faults.Point{Host: host, Do: do, Before: true, Nth: nth}
}

func after(host string, do history.Do, nth int) faults.Point {
	return faults.Point{Host: host, Do: do, Nth: nth}
}

// The triggers that several rows use.
var (
	w2Asks     = faults.On(before("w2", history.Acquire, 1))
	w1Releases = faults.On(before("w1", history.Release, 1))
	w1Released = faults.On(after("w1", history.Release, 1))
	// afterItsTime ends a fault after its length.
	afterItsTime faults.Trigger
)

func (d *draft) order(step, after faults.Point, within time.Duration) {
	d.Order = append(d.Order, faults.Until(step, after, within))
}

// wait holds a step back until a time since the start of the run.
func (d *draft) wait(step faults.Point, until time.Duration) {
	d.Order = append(d.Order, faults.NotBefore(step, until))
}

// mayRefuseAfter says that a safeguard may keep w1 from the lock. w1 first asks after the given time.
func (d *draft) mayRefuseAfter(asks time.Duration) {
	d.patience = d.prelude + asks + d.settings.Lasts()*2/3
}

// needs adds a condition to the way.
func (d *draft) needs(c *tally.Condition) { d.condition = d.condition.And(c) }

func (d *draft) add(f faults.Spec, from faults.Trigger) {
	f.From, f.Most = from, locks.Duration(faults.DefaultMost+2*d.settings.Lasts()+f.Down.D()+max(0, d.length-2*d.settings.Lasts()))
	d.skip = cmp.Or(d.skip, d.skipOf(f))
	d.Faults = append(d.Faults, f)
}

// injection has the usual values of a fault: it aims at w1, and outlasts a lease and a failover.
func (d *draft) injection(servers ...string) catalogue.Injection {
	times := catalogue.Times{TTL: d.settings.TTL, Work: d.settings.Work, Restart: d.lock.on.Down}
	return catalogue.Injection{On: d.lock.on, Times: times, Worker: w1[0], Other: scenario.HostName(1), Servers: servers, Length: d.length}
}

// inject adds the parts of a fault, and returns the one that strikes. In a way of the search, those that last may end at
// until, when all is decided.
func (d *draft) inject(parts []faults.Spec, from, until faults.Trigger) *faults.Spec {
	for i, f := range parts {
		if d.stepped && f.For > 0 {
			f.Until = until
		}
		f.Optional = f.Optional || f.Kind == "reset" && (i > 0 || d.lead > 0) // w1 may have no connection then
		d.add(f, from)
	}
	return &d.Faults[len(d.Faults)-len(parts)]
}

// prepare adds the prelude of a fault. Its lasting parts end when w1 has the lock.
func (d *draft) prepare(f *catalogue.Fault, i catalogue.Injection) {
	for _, part := range f.Prelude(i) {
		if part.For == 0 {
			d.add(part, d.acquiring)
			continue
		}
		part.For = 0
		d.aroundAcquire(part)
	}
}

// lasting adds a fault of a scenario that stays for the length of the draft. A lasting cut is silent.
func (d *draft) lasting(f faults.Spec, from, until faults.Trigger) {
	f.Silent, f.For = f.Kind == "partition" || f.How == "isolate", locks.Duration(d.length)
	d.inject([]faults.Spec{f}, from, until)
}

// aroundAcquire adds a fault that lasts while w1 acquires.
func (d *draft) aroundAcquire(f faults.Spec) {
	if d.lead > 0 {
		f.For = locks.Duration(d.lead)
	} else {
		f.Until = faults.On(after("w1", history.Read, 1))
	}
	d.add(f, d.acquiring)
}

// expect sets what depends on all faults. The scenario expects no result, only a proved one.
func (d *draft) expect() {
	d.Workload.Discipline = history.ChecksLease
	if d.trusting {
		d.Workload.Discipline = history.Trusting
	}
	if len(d.Faults) == 0 {
		d.Needs = history.Phases{}
	}
	d.Expect = map[string]scenario.Expect{}
	for _, g := range d.Guards {
		d.Expect[g] = scenario.Expect{Outcome: scenario.AnyOutcome, May: []string{checker.Wedge, checker.Unavailable}}
	}
	if d.grantless {
		d.Order, d.Expect[workload.None] = nil, scenario.Expect{Outcome: string(checker.Inconclusive)}
	}
}

// finishUnsaved is like finish, but the scenario has no source. To write and parse one would take a tenth of a search.
func (d *draft) finishUnsaved() (*scenario.Scenario, error) {
	d.expect()
	return &d.Scenario, d.Complete()
}

// finish returns the scenario as a file would give it.
func (d *draft) finish() (*scenario.Scenario, error) {
	d.expect()
	return deployment.AsSaved(&d.Scenario)
}
