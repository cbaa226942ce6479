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
	"lockchaos/internal/report/stats"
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

// faults returns the faults of a scenario, and the time of the last repair.
func (l bruteLock) faults(a annual.Assumption, machine int, at float64, s bruteSetting) (all []string, end float64) {
	on := func(i int) string {
		if l.text == "sentinel" {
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
		if l.text == "sentinel" {
			others := on(machine%3+1) + ", " + on((machine+1)%3+1)
			sources = append(sources, others)
			add("partition, hosts: ["+on(machine)+"], nodes: ["+others+"]", length)
		}
		add("partition, hosts: ["+strings.Join(sources, ", ")+"], nodes: ["+on(machine)+"]", length)
	case annual.Jump:
		return []string{fmt.Sprintf("{fault: clock-jump, nodes: [n%d], by: %gs, from: at %.3fs}", machine, length, at)}, at
	case annual.Upgrade:
		for i := l.machines; i > 0; i-- {
			if i == 1 && l.text == "sentinel" {
				add("failover, how: command", 1)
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
func (s bruteSetting) bruteCount(h *history.History, ignored string, refusesAtOnce bool) (lost float64, hasTwoHolders bool) {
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
			hasTwoHolders = hasTwoHolders || isHeld(e.Lock, "")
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
		return lost / float64(s.workers-1), hasTwoHolders
	}
	return lost / float64(s.workers), hasTwoHolders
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

// check plays each fault some times on each machine.
func (s bruteSetting) check(t *testing.T, l bruteLock, tries int, assume ...string) (fewestBroken float64) {
	seconds := func(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }
	o := withYear(t, options(0, "", l.text), assume...)
	o.TTL, o.DownAfter, o.Workers.Value, o.Work.Value, o.Rest.Value, o.Rest.Given = given(seconds(s.ttl)), given(seconds(s.downAfter)), s.workers, seconds(s.work).String(), seconds(s.rest), true
	o.Keys = given(s.keys)
	y, p := yearAlone(t, o), yearPlan{bubble: o.Bubble}
	var minutes, backOff, broken, below, above float64
	for _, a := range slices.DeleteFunc(slices.Clone(y.Assumed), func(a annual.Assumption) bool { return a.Rate == 0 }) {
		without, anyway, broke := make([]float64, tries), make([]float64, tries), make([]bool, tries)
		err := eachNumber(t.Context(), runtime.GOMAXPROCS(0), tries, func(i int) error {
			sc, err := s.scenario(l, a, i)
			if err != nil {
				return err
			}
			count := func() (float64, bool) {
				h, failed := p.play(sc, int64(1000+i), s.onKeys(sc, i))
				err = errors.Join(err, failed)
				return s.bruteCount(h, map[bool]string{true: "w1"}[a.Kind() == annual.Split], l.machines < 5)
			}
			without[i], broke[i] = count()
			if l.text == "redlock:hardened" { // this count takes its back-off for an outage. The fault displaces an unknown part of that
				sc.Faults = nil
				anyway[i], _ = count()
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		times, n, sum := a.Rate*float64(l.machines), 0, 0.0
		switch a.Kind() {
		case annual.Upgrade:
			times = a.Rate
		case annual.Zone:
			times = a.Rate * float64(min(l.machines, annual.Zones))
		}
		for i := range tries {
			sum, backOff = sum+without[i], backOff+times*anyway[i]/float64(tries)/60
			if broke[i] {
				n++
			}
		}
		cost := y.Columns[0].Cost(a.Fault)
		rate, each := stats.NewRate(n, tries), a.Rate*float64(cost.Times)/times // an upgrade has a cost for each machine
		t.Logf("  %s, %s: %.1f s, %d of %d broke; the year has %.1f s and %.2f", l.text, a.Fault, sum/float64(tries), n, tries, each*cost.Without, each*cost.TwoHolders.Mean)
		if low, high := each*cost.TwoHolders.Low, each*cost.TwoHolders.High; n > 1 && high < rate.Low || low > rate.High {
			t.Errorf("%s, %s: the estimated chance of a violation is %.3f to %.3f, but brute force finds %.3f to %.3f", l.text, a.Fault, low, high, rate.Low, rate.High)
		}
		minutes += times * sum / float64(tries) / 60
		share := float64(n) / float64(tries)
		broken += times * share
		below, above = math.Hypot(below, times*(share-rate.Low)), math.Hypot(above, times*(rate.High-share))
	}
	col := y.Columns[0]
	t.Logf("%s: %.1f minutes, by brute force %.1f; two holders %.2f (%.2f to %.2f), by brute force %.2f (%.2f to %.2f)",
		l.text, col.Without.Mean, minutes, col.TwoHolders.Mean, col.TwoHolders.Low, col.TwoHolders.High, broken, broken-below, broken+above)
	nearest := min(max(col.Without.Mean, minutes-backOff), minutes)
	if math.Abs(col.Without.Mean-nearest) > max(0.2, nearest/4) || col.TwoHolders.High < broken-below || col.TwoHolders.Low > broken+above {
		t.Errorf("%s: the year is wrong", l.text)
	}
	return min(col.TwoHolders.Low, broken-below)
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
				if l.text == "sentinel" { // only a third of them hit the master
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
