package hammer

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

// This file checks the year by brute force. It shares only the simulation with it: each fault is unaimed, lasts for its
// whole length, and is counted from the calls of the workers.

// bruteSetting has its times in seconds.
type bruteSetting struct {
	ttl, work, rest, downAfter float64
	workers, keys              int
	isSilent                   bool
}

type bruteLock struct {
	text, keys, nodes string
	machines          int
	// staysDown is the least time that a stopped server stays away.
	staysDown float64
}

func (s bruteSetting) locks() []bruteLock {
	return []bruteLock{
		{"single", "system: single", "", 1, 0},
		{"sentinel", "system: sentinel", fmt.Sprintf("down_after: %gs, stock_timers: true", s.downAfter), 3, 0},
		{"redlock", "system: redlock, tries: 32", "", 5, 0},
		{"redlock:hardened", "system: redlock, breaker: true", "persistence: everysec", 5, s.ttl},
	}
}

func (l bruteLock) hasSentinels() bool { return strings.HasPrefix(l.text, "sentinel") }

// faults returns the faults of a scenario, and the time of the last repair.
func (l bruteLock) faults(a annual.Assumption, machine int, at float64, s bruteSetting) (all []string, end float64) {
	on := func(i int) string {
		if l.hasSentinels() {
			return fmt.Sprintf("n%d, s%[1]d", i)
		}
		return fmt.Sprint("n", i)
	}
	add := func(keys string, length float64) {
		if s.isSilent && slices.Contains([]*annual.Fault{annual.Death, annual.Cut, annual.Split, annual.Zone}, a.Kind()) {
			keys += ", silent: true"
		}
		all = append(all, fmt.Sprintf("{fault: %s, from: at %.3fs, for: %gs, most: %gs, optional: true}", keys, at, length, length+60))
		end = at + length
	}
	length := a.Length.Seconds()
	switch a.Kind() {
	case annual.Death, annual.Crash:
		add("crash-node, nodes: ["+on(machine)+"]", max(length, l.staysDown))
	case annual.Zone:
		for i := 1 + (machine-1)%annual.Zones; i <= l.machines; i += annual.Zones {
			add("crash-node, nodes: ["+on(i)+"]", max(length, l.staysDown))
		}
	case annual.Hang:
		add("pause-node, nodes: ["+on(machine)+"]", length)
	case annual.Split:
		add("partition, how: split, hosts: [w1], nodes: ["+on(machine)+"]", length)
	case annual.Cut:
		var sources []string
		for i := range s.workers {
			sources = append(sources, scenario.HostName(i))
		}
		if l.hasSentinels() {
			others := on(machine%3+1) + ", " + on((machine+1)%3+1)
			sources = append(sources, others)
			add("partition, hosts: ["+on(machine)+"], nodes: ["+others+"]", length)
		}
		add("partition, hosts: ["+strings.Join(sources, ", ")+"], nodes: ["+on(machine)+"]", length)
	case annual.Jump:
		return []string{fmt.Sprintf("{fault: clock-jump, nodes: [n%d], by: %gs, from: at %.3fs}", machine, length, at)}, at
	case annual.Upgrade:
		for i := l.machines; i > 0; i-- {
			if i == 1 && l.hasSentinels() {
				add("failover, how: "+map[bool]string{false: "command", true: "handover"}[strings.Contains(l.text, "pause_writes")], 1)
				at += 40
			}
			add("crash-node, nodes: ["+on(i)+"]", max(length, l.staysDown))
			at = end + 15
		}
	}
	return all, end
}

func (s bruteSetting) scenario(l bruteLock, a annual.Assumption, try int) (*scenario.Scenario, error) {
	rng := rand.New(rand.NewPCG(uint64(try), uint64(len(a.Fault))))
	times := func(draw func() float64) string {
		var all []string
		for range 211 {
			all = append(all, fmt.Sprintf("%.4fs", 0.001+draw()))
		}
		return strings.Join(all, ", ")
	}
	from := 2 + float64(s.workers+2)*s.work + s.rest*(1+rng.Float64())
	all, end := l.faults(a, 1+try%l.machines, from, s)
	end += s.ttl + 15 + s.work + 3*s.rest/float64(s.workers)
	if s.isSilent { // a call may hang until the next retransmission
		end += min(120, a.Length.Seconds())
	}
	nodes := l.nodes
	if a.Kind() == annual.Upgrade && l.staysDown == 0 { // a Redis saves when it shuts down
		nodes = strings.TrimPrefix(nodes+", persistence: everysec", ", ")
	}
	text := fmt.Sprintf(`{name: year/brute, about: one unaimed fault, lock: {%s, ttl: %gs}, nodes: {%s}, hosts: %d, guards: [none], control: none,
  workload: {kind: counter, discipline: checks-lease, rounds: 1, for: %.0fs, work: %gs, rest: [%s], retry: [%s]},
  faults: [%s], expect: {none: {outcome: any}}, deadline: %.0fs}`,
		l.keys, s.ttl, nodes, s.workers, end, s.work, times(func() float64 { return s.rest * rng.ExpFloat64() }),
		times(func() float64 { return 0.07 + 0.06*rng.Float64() }), strings.Join(all, ", "), end+5)
	return scenario.Parse([]byte(text), "brute.yaml")
}

// bruteCount looks at each worker every 10 ms. The clock of its job runs unless somebody works on its key, and the job
// is late after a second. It returns the mean of the workers, in seconds. If the client refuses at once, a long call
// hangs, so its clock runs beside a holder, too.
func (s bruteSetting) bruteCount(h *history.History, ignored string, refusesAtOnce bool) (lost float64, violations int) {
	const step = 10 * time.Millisecond
	inside, wants, clocks, hasWritten := map[string]string{}, map[string]string{}, map[string]time.Duration{}, map[string]bool{}
	isHeld := func(key, except string) bool {
		for worker, held := range inside {
			if held == key && worker != except {
				return true
			}
		}
		return false
	}
	now, calls, cutOff := time.Duration(0), map[string]time.Duration{}, ""
	for _, e := range h.Events {
		for ; now < e.T; now += step {
			for worker := range clocks {
				called, isOpen := calls[worker]
				if hangs := refusesAtOnce && isOpen && now-called > time.Second/2; !hangs && isHeld(wants[worker], cutOff) {
					continue
				}
				clocks[worker] += step
				if clocks[worker] == time.Second+step {
					lost += s.rest
				}
				if clocks[worker] > time.Second {
					lost += step.Seconds()
				}
			}
		}
		switch e.Kind {
		case history.Call:
			calls[e.Host] = e.T
		case history.Return:
			delete(calls, e.Host)
		case history.Fault:
			cutOff = map[bool]string{true: ignored}[e.Fault.Step == history.FaultStart || e.Fault.Step == history.FaultProved]
		}
		switch {
		case e.Kind == history.Call && e.Do == history.Acquire && e.Host != ignored:
			clocks[e.Host] += 0
			wants[e.Host] = e.Lock
		case e.Kind == history.Return && e.Do == history.Acquire && e.Result == history.OK:
			if isHeld(e.Lock, "") {
				violations++
			}
			inside[e.Host] = e.Lock
		case e.Kind == history.Return && e.Do == history.Write:
			hasWritten[e.Host] = e.Result == history.OK
		case e.Kind == history.Call && e.Do == history.Release:
			delete(inside, e.Host)
		case e.Kind == history.Return && e.Do == history.Release && hasWritten[e.Host]:
			delete(clocks, e.Host)
			delete(hasWritten, e.Host)
		}
	}
	if ignored != "" {
		return lost / float64(s.workers-1), violations
	}
	return lost / float64(s.workers), violations
}

// onKeys lets each job draw a key. The workers keep the rests of the scenario, and stay until its end.
func (s bruteSetting) onKeys(sc *scenario.Scenario, try int) runner.Pilot {
	if s.keys == 0 {
		return nil
	}
	return func(worker int) func(runner.Turn) runner.Next {
		rng := rand.New(rand.NewPCG(uint64(try), uint64(worker)))
		key := rng.IntN(s.keys)
		return func(t runner.Turn) runner.Next {
			if t.HasWorked {
				key = rng.IntN(s.keys)
			}
			return runner.Next{Key: key, Leaves: t.HasWorked && t.Now > sc.Workload.For.D()}
		}
	}
}

// counted is the mean of some trials, with the half-width of its 95 % interval.
type counted struct{ mean, margin float64 }

func meanOf(values []float64) counted {
	n := float64(len(values))
	var sum, squares float64
	for _, v := range values {
		sum += v
	}
	for _, v := range values {
		squares += (v - sum/n) * (v - sum/n)
	}
	return counted{sum / n, 2 * math.Sqrt(squares/(n-1)/n)}
}

func (c *counted) add(other counted, times float64) {
	c.mean, c.margin = c.mean+times*other.mean, math.Hypot(c.margin, times*other.margin)
}

func (c counted) meets(e annual.Estimate) bool {
	return c.mean-c.margin <= e.High && e.Low <= c.mean+c.margin
}

// bruteYear has the estimate of a lock, and the sums of brute force. backOff is the part of its minutes that runs without a fault have, too.
type bruteYear struct {
	estimate            annual.Column
	minutes, violations counted
	backOff             float64
}

// play plays each fault some times on each machine.
func (s bruteSetting) play(t *testing.T, l bruteLock, tries int, assume ...string) (year bruteYear) {
	seconds := func(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }
	o := withYear(t, options(0, "", l.text), assume...)
	o.TTL, o.DownAfter, o.Workers.Value, o.Work.Value, o.Rest.Value, o.Rest.Given = given(seconds(s.ttl)), given(seconds(s.downAfter)), s.workers, seconds(s.work).String(), seconds(s.rest), true
	o.Keys = given(s.keys)
	y, p := yearAlone(t, o), yearPlan{bubble: o.Bubble}
	year.estimate = y.Columns[0]
	for _, a := range slices.DeleteFunc(slices.Clone(y.Assumed), func(a annual.Assumption) bool { return a.Rate == 0 }) {
		without, anyway, violations := make([]float64, tries), make([]float64, tries), make([]float64, tries)
		err := eachNumber(t.Context(), runtime.GOMAXPROCS(0), tries, func(i int) error {
			sc, err := s.scenario(l, a, i)
			if err != nil {
				return err
			}
			count := func() (float64, float64) {
				h, failed := p.play(sc, int64(1000+i), s.onKeys(sc, i))
				err = errors.Join(err, failed)
				lost, n := s.bruteCount(h, map[bool]string{true: "w1"}[a.Kind() == annual.Split], !strings.HasPrefix(l.text, "redlock"))
				return lost, float64(n)
			}
			without[i], violations[i] = count()
			if l.text == "redlock:hardened" { // this count takes its back-off for an outage. The fault displaces an unknown part of that
				sc.Faults = nil
				anyway[i], _ = count()
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		times := a.Rate * float64(l.machines)
		switch a.Kind() {
		case annual.Upgrade:
			times = a.Rate
		case annual.Zone:
			times = a.Rate * float64(min(l.machines, annual.Zones))
		}
		cost := year.estimate.Cost(a.Fault)
		each := a.Rate * float64(cost.Times) / times // an upgrade has a cost for each machine
		t.Logf("  %s, %s: %.2f s and %.3f violations; the estimate has %.2f s and %.3f", l.text, a.Fault, meanOf(without), meanOf(violations), each*cost.Without, cost.TwoHolders.Times(each))
		if !meanOf(violations).meets(cost.TwoHolders.Times(each)) && meanOf(violations).mean*float64(tries) > 1 {
			t.Errorf("%s, %s: brute force has other violations", l.text, a.Fault)
		}
		year.minutes.add(meanOf(without), times/60)
		year.violations.add(meanOf(violations), times)
		year.backOff += times * meanOf(anyway).mean / 60
	}
	t.Logf("%s: %.2f minutes, by brute force %.2f; %.3f violations, by brute force %.3f", l.text, year.estimate.Without, year.minutes, *year.estimate.TwoHolders, year.violations)
	return year
}

// check returns the lower of the two lower ends of the violations.
func (s bruteSetting) check(t *testing.T, l bruteLock, tries int, assume ...string) (fewest float64) {
	year := s.play(t, l, tries, assume...)
	col := year.estimate
	nearest := min(max(col.Without.Mean, year.minutes.mean-year.backOff), year.minutes.mean)
	if math.Abs(col.Without.Mean-nearest) > max(0.2, nearest/4) || year.violations.mean > 0 && !year.violations.meets(*col.TwoHolders) {
		t.Errorf("%s: the year is wrong", l.text)
	}
	return min(col.TwoHolders.Low, year.violations.mean-year.violations.margin)
}

// Promise: brute force lies within the intervals of the estimate.
func TestTheIntervalsCoverBruteForce(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	const single, sentinel, redlock = 0, 1, 2
	all := []struct {
		bruteSetting
		lock   int
		option string
		assume []string
	}{
		{bruteSetting{ttl: 20, work: 1.5, rest: 6, workers: 12, keys: 6}, single, "", []string{"crashes=3/year", "jumps=1/year"}},
		{bruteSetting{ttl: 45, work: 12, rest: 20, workers: 30, keys: 60}, single, "", []string{"crashes=2/year", "deaths=1/year,90s"}},
		{bruteSetting{ttl: 12, work: 0.2, rest: 4, downAfter: 8, workers: 8, keys: 2}, sentinel, "", []string{"splits=1/year,40s", "upgrades=2/year"}},
		{bruteSetting{ttl: 25, work: 3, rest: 15, downAfter: 15, workers: 16, keys: 10}, sentinel, "", []string{"deaths=1/year,100s", "cuts=1/year,45s"}},
		{bruteSetting{ttl: 6, work: 0.4, rest: 3, downAfter: 4, workers: 6, keys: 3}, sentinel, "read_timeout=1s:max_retries=-1", []string{"splits=2/year,30s", "hangs=2/year,12s"}},
		{bruteSetting{ttl: 15, work: 1, rest: 8, downAfter: 12, workers: 10, keys: 4}, sentinel, "pause_writes=true", []string{"upgrades=6/year", "jumps=2/year"}},
		{bruteSetting{ttl: 10, work: 0.8, rest: 4, workers: 7, keys: 2}, redlock, "nodes=3", []string{"crashes=4/year", "hangs=2/year,15s"}},
		{bruteSetting{ttl: 40, work: 5, rest: 25, workers: 9, keys: 3}, redlock, "", []string{"jumps=3/year", "cuts=1/year,30s"}},
		{bruteSetting{ttl: 60, work: 15, rest: 45, downAfter: 5, workers: 24, keys: 30}, sentinel, "", []string{"upgrades=3/year", "crashes=2/year"}},
		{bruteSetting{ttl: 3, work: 0.1, rest: 1.2, workers: 14, keys: 5}, single, "", []string{"hangs=4/year,7s", "upgrades=4/year,5s"}},
	}
	isWithin := func(c counted, e annual.Estimate) bool {
		return counted{mean: c.mean}.meets(e) || c.mean < annual.Negligible && e.Low < annual.Negligible
	}
	var missed []int
	for i, x := range all {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			x.isSilent = true
			year := x.play(t, x.locks()[x.lock].with(x.option), 150, only(x.assume...)...)
			if !isWithin(year.minutes, year.estimate.Without) || !isWithin(year.violations, *year.estimate.TwoHolders) {
				missed = append(missed, i)
			}
		})
	}
	if t.Logf("the intervals miss the settings %v", missed); len(missed) > 1 {
		t.Fail()
	}
}

// with gives a lock some settings, as in "nodes=3".
func (l bruteLock) with(option string) bruteLock {
	if option == "" {
		return l
	}
	l.text += ":" + option
	if option != "pause_writes=true" { // that belongs to the fault
		l.keys += ", " + strings.NewReplacer(":", ", ", "=", ": ").Replace(option)
	}
	if option == "nodes=3" {
		l.machines = 3
	}
	return l
}

func TestTheYearOfManyKeysByBruteForce(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	s := bruteSetting{ttl: 4, work: 0.5, rest: 1, downAfter: 5, workers: 15, keys: 100, isSilent: true}
	for i, assume := range [][]string{{"crashes=2/year", "jumps=2/year", "hangs=2/year,8s"}, {"splits=2/year,20s", "hangs=2/year,10s"}} {
		if s.check(t, s.locks()[i], 300, only(assume...)...) <= 0 {
			t.Error("no interval of two holders is above zero")
		}
	}
	s = bruteSetting{ttl: 8, work: 0.3, rest: 1.7, downAfter: 10, workers: 20, keys: 100, isSilent: true}
	s.check(t, s.locks()[1], 150, only("splits=2/year,45s", "upgrades=4/year")...)
}

// Jobs pile up during a fault, so the violations of a light load do not follow from those of a busy key.
func TestTheYearOfALightLoadByBruteForce(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	s := bruteSetting{ttl: 30, work: 0.1, rest: 25, downAfter: 30, workers: 5, isSilent: true}
	s.check(t, s.locks()[1], 300, only("splits=2/year,15m")...)
	s = bruteSetting{ttl: 30, work: 2, rest: 30, downAfter: 30, workers: 20, keys: 20, isSilent: true}
	s.check(t, s.locks()[1], 150, only("deaths=2/year,3m", "cuts=2/year", "hangs=2/year,1m")...)
}

// Promise: the annual estimate agrees with brute force.
func TestTheYearByBruteForce(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	for _, s := range []bruteSetting{
		{ttl: 8, work: 0.05, rest: 2.5, downAfter: 30, workers: 5},
		{ttl: 5, work: 0.3, rest: 5, downAfter: 10, workers: 10},
		{ttl: 30, work: 2, rest: 10, downAfter: 5, workers: 5},
		{ttl: 60, work: 20, rest: 60, downAfter: 30, workers: 3},
	} {
		t.Run(fmt.Sprint(s.work, "s"), func(t *testing.T) {
			fewestBroken := 0.0
			s.isSilent = true
			for _, l := range s.locks() {
				tries := 30
				if l.hasSentinels() { // only a third of them hit the master
					tries = 90
					if s.workers < 5 { // each worker that keeps to a dead Sentinel adds a third to the outage
						tries *= 3
					}
				}
				fewestBroken = max(fewestBroken, s.check(t, l, tries, "deaths=5m", "zones=5m"))
			}
			if fewestBroken <= 0 {
				t.Error("no interval of two holders is above zero")
			}
		})
	}
}
