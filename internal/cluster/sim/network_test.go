package sim_test

import (
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

// trouble is one fault of the first machine, with five workers, two jobs a second and stock timers.
type trouble struct {
	lock, fault string
	lasts       time.Duration
	keys        string // further keys of the scenario
	// outage is the mean for plain workers on stock servers, with a network namespace for each machine.
	outage float64
}

const (
	refuses, vanishes, isCutOff = "refuses", "vanishes", "is cut off"
	twoCores                    = "cores: 2"
	// A third of the real clients had chosen the Sentinel on the master's machine.
	eachSentinel = "cores: 2\nfirst_sentinels: [s1, s2, s3]"
)

var troubles = []trouble{
	{"single", refuses, 120 * time.Second, twoCores, 120},
	{"single", vanishes, 300 * time.Second, twoCores, 308},
	{"single", isCutOff, 60 * time.Second, twoCores, 67},
	{"sentinel", refuses, 120 * time.Second, eachSentinel, 31},
	{"sentinel", vanishes, 300 * time.Second, eachSentinel, 68},
	{"sentinel", isCutOff, 60 * time.Second, eachSentinel, 48},
	{"sentinel", vanishes, 300 * time.Second, "cores: 2\nfirst_sentinels: [s1]", 134},
	{"sentinel", vanishes, 900 * time.Second, "cores: 16\nfirst_sentinels: [s1]", 847},
	{"redlock, tries: 32", refuses, 120 * time.Second, twoCores, 18},
	{"redlock, tries: 32", refuses, 120 * time.Second, "cores: 16", 99},
	{"redlock, tries: 32", vanishes, 300 * time.Second, twoCores, 297},
	{"redlock, tries: 32", isCutOff, 60 * time.Second, twoCores, 59},
	{"redlock, breaker: true", refuses, 120 * time.Second, twoCores, 0.4},
	{"redlock, breaker: true", vanishes, 300 * time.Second, twoCores, 0},
	{"redlock, breaker: true", isCutOff, 60 * time.Second, twoCores, 0.3},
}

const (
	troubleWorkers = 5
	troubleBegins  = 20 * time.Second
	meanRest       = 2450 * time.Millisecond
)

func (x trouble) scenario(seed uint64) string {
	rng := rand.New(rand.NewPCG(seed, 0))
	rests := make([]string, 101)
	for i := range rests {
		rests[i] = time.Duration(rng.ExpFloat64() * float64(meanRest)).Round(time.Millisecond).String()
	}
	machine, nodes := "n1", "{}"
	if strings.HasPrefix(x.lock, "sentinel") {
		machine, nodes = "n1, s1", "{stock_timers: true, down_after: 30s}"
	}
	fault := map[string]string{
		refuses:  "fault: crash-node",
		vanishes: "fault: crash-node, silent: true",
		isCutOff: "fault: partition, silent: true, optional: true",
	}[x.fault]
	when := fmt.Sprintf("from: at %s, for: %s, most: 20m", troubleBegins, x.lasts)
	faults := fmt.Sprintf("  - {%s, nodes: [%s], %s}\n", fault, machine, when)
	if x.fault == isCutOff && machine != "n1" {
		faults += fmt.Sprintf("  - {%s, hosts: [n2, n3, s2, s3], nodes: [n1, s1], %s}\n", fault, when)
		faults += fmt.Sprintf("  - {%s, hosts: [n1, s1], nodes: [n2, n3, s2, s3], %s}\n", fault, when)
	}
	return fmt.Sprintf("lock: {system: %s, ttl: 8s}\nnodes: %s\nhosts: %d\n%s\nguards: [none]\nexpect: {none: {outcome: any}}\ndeadline: 30m\n"+
		"workload: {rounds: 1, for: %s, work: 50ms, rest: [%s], retry: 100ms}\nfaults:\n%s",
		x.lock, nodes, troubleWorkers, x.keys, troubleBegins+x.lasts+40*time.Second, strings.Join(rests, ", "), faults)
}

func simulate(t *testing.T, text string, seed int64, thin bool) *history.History {
	t.Helper()
	parsed, err := scenario.Parse([]byte(text), "story.yaml")
	if err != nil {
		t.Fatal(err)
	}
	r := runner.Run{World: scenario.Simulation, Scenario: parsed, Guard: "none", Seed: seed, Keep: new(history.History)}
	if thin {
		r = r.Thin()
	}
	if err := r.DoIn(func(f func()) { vtime.Bubble(t, f) }, runner.Simulated, io.Discard); err != nil {
		t.Fatal(err)
	}
	return r.Keep
}

// lateSeconds is the measure of the real runs. A job lasts from its first try until its release has returned. It is
// late after a second, and then also counts for the mean rest.
func lateSeconds(h *history.History) float64 {
	since := map[string]time.Duration{}
	var late time.Duration
	for _, e := range h.Events {
		began, isAsking := since[e.Host]
		switch {
		case e.Kind == history.Call && e.Do == history.Acquire && !isAsking:
			since[e.Host] = e.T
		case e.Kind == history.Return && e.Do == history.Release:
			delete(since, e.Host)
			if over := e.T - max(began+time.Second, troubleBegins); over > 0 {
				late += over + meanRest
			}
		}
	}
	return late.Seconds() / troubleWorkers
}

func TestOutagesAgreeWithARealNetwork(t *testing.T) {
	testtier.In(t, testtier.CI)
	for _, x := range troubles {
		got := lateSeconds(simulate(t, x.scenario(1), 1, true))
		t.Logf("%s %s for %s, %q: %.1f s, real %g s", x.lock, x.fault, x.lasts, x.keys, got, x.outage)
		if math.Abs(got-x.outage) > max(3, x.outage/4) {
			t.Errorf("%s %s for %s, %q: %.1f s, and %g s on a real network", x.lock, x.fault, x.lasts, x.keys, got, x.outage)
		}
	}
}

func TestSilenceGivesOneHistoryWithBothClients(t *testing.T) {
	testtier.In(t, testtier.CI)
	for _, lock := range []string{"single", "sentinel", "redlock, tries: 32", "sentinel, acquire_timeout: 300ms"} {
		for _, fault := range []string{vanishes, isCutOff} {
			text := trouble{lock: lock, fault: fault, lasts: 160 * time.Second, keys: "cores: 1"}.scenario(2)
			if !reflect.DeepEqual(simulate(t, text, 2, true).Events, simulate(t, text, 2, false).Events) {
				t.Errorf("%s %s: the histories differ", lock, fault)
			}
		}
	}
}

// A stock Sentinel of Redis 7.0 took 114 s. It asks for INFO only when its clock has caught up.
func TestASentinelWhoseClockGoesBackDelaysTheFailover(t *testing.T) {
	const killedAt = 26 * time.Second
	h := simulate(t, fmt.Sprintf(`
lock: {system: sentinel, ttl: 8s}
nodes: {stock_timers: true, down_after: 5s}
hosts: 1
guards: [none]
expect: {none: {outcome: any}}
deadline: 10m
workload: {rounds: 1, for: 200s, rest: 5s, retry: 1s}
faults:
  - {fault: clock-jump, nodes: [s2], by: -120s, from: at 25s}
  - {fault: crash-node, nodes: [n1, s1], from: at %s, for: 170s, most: 10m}
`, killedAt), 1, true)
	for _, e := range h.Events {
		if e.Kind == history.Master {
			if took := (e.T - killedAt).Seconds(); !agrees(took, 114) {
				t.Errorf("the failover took %.1f s", took)
			}
			return
		}
	}
	t.Error("no failover")
}
