package hammer

import (
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/commands/hammer/year"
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
	workers                    int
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
func (l bruteLock) faults(a year.Assumption, machine int, at float64, workers int) (all []string, end float64) {
	on := func(i int) string {
		if l.text == "sentinel" {
			return fmt.Sprintf("n%d, s%[1]d", i)
		}
		return fmt.Sprint("n", i)
	}
	add := func(keys string, length float64) {
		all = append(all, fmt.Sprintf("{fault: %s, from: at %.3fs, for: %gs, most: %gs, optional: true}", keys, at, length, length+60))
		end = at + length
	}
	length := a.Length.Seconds()
	switch a.Kind() {
	case year.Death, year.Crash:
		add("crash-node, nodes: ["+on(machine)+"]", max(length, l.staysDown))
	case year.Hang:
		add("pause-node, nodes: ["+on(machine)+"]", length)
	case year.Split:
		add("partition, how: split, hosts: [w1], nodes: ["+on(machine)+"]", length)
	case year.Cut:
		var sources []string
		for i := range workers {
			sources = append(sources, scenario.HostName(i))
		}
		if l.text == "sentinel" {
			others := on(machine%3+1) + ", " + on((machine+1)%3+1)
			sources = append(sources, others)
			add("partition, hosts: ["+on(machine)+"], nodes: ["+others+"]", length)
		}
		add("partition, hosts: ["+strings.Join(sources, ", ")+"], nodes: ["+on(machine)+"]", length)
	case year.Jump:
		return []string{fmt.Sprintf("{fault: clock-jump, nodes: [n%d], by: %gs, from: at %.3fs}", machine, length, at)}, at
	case year.Upgrade:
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

func (s bruteSetting) scenario(l bruteLock, a year.Assumption, try int) (*scenario.Scenario, error) {
	rng := rand.New(rand.NewPCG(uint64(try), uint64(len(a.Fault))))
	times := func(draw func() float64) string {
		var all []string
		for range 211 {
			all = append(all, fmt.Sprintf("%.4fs", 0.001+draw()))
		}
		return strings.Join(all, ", ")
	}
	from := 2 + float64(s.workers+2)*s.work + s.rest*(1+rng.Float64())
	all, end := l.faults(a, 1+try%l.machines, from, s.workers)
	end += s.ttl + 15 + s.work + 3*s.rest/float64(s.workers)
	nodes := l.nodes
	if a.Kind() == year.Upgrade && l.staysDown == 0 { // a Redis saves when it shuts down
		nodes = strings.TrimPrefix(nodes+", persistence: everysec", ", ")
	}
	text := fmt.Sprintf(`{name: year/brute, about: one unaimed fault, lock: {%s, ttl: %gs}, nodes: {%s}, hosts: %d, guards: [none], control: none,
  workload: {kind: counter, discipline: checks-lease, rounds: 1, for: %.0fs, work: %gs, rest: [%s], retry: [%s]},
  faults: [%s], expect: {none: {outcome: any}}, deadline: %.0fs}`,
		l.keys, s.ttl, nodes, s.workers, end, s.work, times(func() float64 { return s.rest * rng.ExpFloat64() }),
		times(func() float64 { return 0.07 + 0.06*rng.Float64() }), strings.Join(all, ", "), end+5)
	return scenario.Parse([]byte(text), "brute.yaml")
}

// bruteCount looks at each worker every 10 ms. The clock of its job runs unless somebody works, and the job is late after a
// second. It returns the mean of the workers, in seconds.
func (s bruteSetting) bruteCount(h *history.History, ignored string) (lost float64, hasTwoHolders bool) {
	const step = 10 * time.Millisecond
	inside, clocks, hasWritten := map[string]bool{}, map[string]time.Duration{}, map[string]bool{}
	now := time.Duration(0)
	for _, e := range h.Events {
		for ; now < e.T; now += step {
			for worker := range clocks {
				if len(inside) > 1 || len(inside) == 1 && !inside[ignored] {
					break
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
		switch {
		case e.Kind == history.Call && e.Do == history.Acquire && e.Host != ignored:
			clocks[e.Host] += 0
		case e.Kind == history.Return && e.Do == history.Acquire && e.Result == history.OK:
			hasTwoHolders = hasTwoHolders || len(inside) > 0
			inside[e.Host] = true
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

func (s bruteSetting) check(t *testing.T) (fewestBroken float64) {
	seconds := func(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }
	for _, l := range s.locks() {
		o := withYear(t, options(0, "", l.text), "deaths=5m")
		o.TTL, o.DownAfter, o.Workers, o.Work, o.Rest, o.HasRest = seconds(s.ttl), seconds(s.downAfter), s.workers, seconds(s.work).String(), seconds(s.rest), true
		y, p := yearAlone(t, o), yearPlan{bubble: o.Bubble}
		var minutes, broken, below, above float64
		for _, a := range y.Assumed {
			tries := 30
			if l.text == "sentinel" { // only a third of them hit the master
				tries = 90
			}
			without, broke := make([]float64, tries), make([]bool, tries)
			err := eachNumber(t.Context(), runtime.GOMAXPROCS(0), tries, func(i int) error {
				sc, err := s.scenario(l, a, i)
				if err != nil {
					return err
				}
				h, err := p.simulate(sc, int64(1000+i), nil)
				without[i], broke[i] = s.bruteCount(h, map[bool]string{true: "w1"}[a.Kind() == year.Split])
				return err
			})
			if err != nil {
				t.Fatal(err)
			}
			times, n, sum := a.Rate*float64(l.machines), 0, 0.0
			if a.Kind() == year.Upgrade {
				times = a.Rate
			}
			for i := range tries {
				sum += without[i]
				if broke[i] {
					n++
				}
			}
			t.Logf("  %s, %s: %.1f s, %d of %d broke", l.text, a.Fault, sum/float64(tries), n, tries)
			rate := stats.NewRate(n, tries)
			minutes += times * sum / float64(tries) / 60
			share := float64(n) / float64(tries)
			broken += times * share
			below, above = math.Hypot(below, times*(share-rate.Low)), math.Hypot(above, times*(rate.High-share))
		}
		col := y.Columns[0]
		t.Logf("%s: %.1f minutes, by brute force %.1f; two holders %.2f (%.2f to %.2f), by brute force %.2f (%.2f to %.2f)",
			l.text, col.Without.Mean, minutes, col.TwoHolders.Mean, col.TwoHolders.Low, col.TwoHolders.High, broken, broken-below, broken+above)
		if math.Abs(col.Without.Mean-minutes) > max(0.5, minutes/5) || col.TwoHolders.High < broken-below || col.TwoHolders.Low > broken+above {
			t.Errorf("%s: the year is wrong: %+v", l.text, col.Costs)
		}
		fewestBroken = max(fewestBroken, min(col.TwoHolders.Low, broken-below))
	}
	return fewestBroken
}

func TestTheYearByBruteForce(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	for _, s := range []bruteSetting{
		{ttl: 8, work: 0.05, rest: 2.5, downAfter: 30, workers: 5},
		{ttl: 5, work: 0.3, rest: 5, downAfter: 10, workers: 10},
		{ttl: 30, work: 2, rest: 10, downAfter: 5, workers: 5},
		{ttl: 60, work: 20, rest: 60, downAfter: 30, workers: 3},
	} {
		t.Run(fmt.Sprint(s.work, "s"), func(t *testing.T) {
			if s.check(t) <= 0 {
				t.Error("no interval of two holders is above zero")
			}
		})
	}
}
