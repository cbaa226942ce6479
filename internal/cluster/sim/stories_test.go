package sim_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

// story is some faults on stock servers. Times are in seconds.
type story struct {
	name, lock  string
	downAfter   int
	minReplicas int
	wait        bool
	steps       []step
	// outage is the median of three tries on Redis 7.0. TestStoriesOnStockServers measures it.
	outage float64
}

type step struct {
	at        float64
	do, nodes string
	lasts     float64
}

const (
	kill     = "crash-node"
	hang     = "pause-node"
	failover = "failover"
)

var stories = []story{
	{name: "dies", lock: "single", outage: 10.1, steps: []step{{2, kill, "n1", 10}}},
	{name: "hangs", lock: "single", outage: 13.1, steps: []step{{2, hang, "n1", 12}}},
	{name: "one dies", lock: "redlock", outage: 1.3, steps: []step{{2, kill, "n1", 30}}},
	{name: "one hangs", lock: "redlock", outage: 10.2, steps: []step{{2, hang, "n1", 30}}},
	{name: "three die", lock: "redlock", outage: 20.6, steps: []step{{2, kill, "n1,n2,n3", 20}}},
	{name: "rolling restart", lock: "redlock", outage: 1.2, steps: []step{{2, kill, "n1", 3}, {8, kill, "n2", 3}, {14, kill, "n3", 3}, {20, kill, "n4", 3}, {26, kill, "n5", 3}}},
	{name: "master dies", lock: "sentinel", downAfter: 1, outage: 2.3, steps: []step{{2, kill, "n1", 30}}},
	{name: "master dies", lock: "sentinel", downAfter: 30, outage: 31.4, steps: []step{{2, kill, "n1", 60}}},
	{name: "master dies with a Sentinel", lock: "sentinel", downAfter: 5, outage: 6.3, steps: []step{{2, kill, "n1,s1", 40}}},
	{name: "master hangs", lock: "sentinel", downAfter: 5, outage: 6.7, steps: []step{{2, hang, "n1", 30}}},
	{name: "master hangs with a Sentinel", lock: "sentinel", downAfter: 30, outage: 31.8, steps: []step{{2, hang, "n1,s1", 60}}},
	{name: "master restarts empty", lock: "sentinel", downAfter: 30, minReplicas: 1, outage: 7.2, steps: []step{{2, kill, "n1", 1}}},
	{name: "rolling restart", lock: "sentinel", downAfter: 30, minReplicas: 1, outage: 4.2, steps: []step{{2, kill, "n2", 3}, {20, kill, "n3", 3}, {40, failover, "s1", 1}, {75, kill, "n1", 3}}},
	{name: "a replica misses the failover", lock: "sentinel", downAfter: 1, minReplicas: 1, outage: 185.5, steps: []step{{1, hang, "n3", 6}, {2, kill, "n1", 240}}},
	{name: "a replica misses the failover of WAIT", lock: "sentinel", downAfter: 5, wait: true, outage: 194.7, steps: []step{{1, hang, "n3", 15}, {2, kill, "n1", 240}}},
	{name: "the old master helps out", lock: "sentinel", downAfter: 5, minReplicas: 1, outage: 75.5, steps: []step{{1, hang, "n3", 15}, {2, kill, "n1", 60}}},
	{name: "no replica answers", lock: "sentinel", downAfter: 1, outage: 362.7, steps: []step{{1, hang, "n2,n3", 5}, {2, kill, "n1", 420}}},
	{name: "no replica answers", lock: "sentinel", downAfter: 30, outage: 391.8, steps: []step{{1, hang, "n2,n3", 40}, {2, kill, "n1", 420}}},
	{name: "tilt", lock: "sentinel", downAfter: 5, outage: 30.5, steps: []step{{1, hang, "s1,s2", 2.5}, {4.5, kill, "n1", 90}}},
	{name: "tilt", lock: "sentinel", downAfter: 1, outage: 390.9, steps: []step{{1, hang, "s1,s2", 2.5}, {4.5, kill, "n1", 420}}},
}

func (s story) title() string {
	return strings.TrimSuffix(fmt.Sprintf("%s, %s, down-after %d", s.lock, s.name, s.downAfter), ", down-after 0")
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// ttl is short, so that a lost release hides little. redsync has its default.
func (s story) ttl() time.Duration {
	if s.lock == "redlock" {
		return 8 * time.Second
	}
	return time.Second
}

// length leaves time for the work to come back.
func (s story) length() (end time.Duration) {
	for _, x := range s.steps {
		end = max(end, seconds(x.at+x.lasts))
	}
	return end + 25*time.Second
}

// The workers of each story.
const (
	workers     = 3
	work, pause = 50 * time.Millisecond, 100 * time.Millisecond
)

func (s story) scenario() string {
	lock, nodes := "", "{}"
	switch {
	case s.lock == "redlock":
		lock = ", tries: 32"
	case s.wait:
		lock = ", wait: 1, wait_checked: true"
	}
	if s.lock == "sentinel" {
		nodes = fmt.Sprintf("{stock_timers: true, down_after: %ds, min_replicas: %d}", s.downAfter, s.minReplicas)
	}
	if s.minReplicas > 0 {
		nodes = strings.Replace(nodes, "}", ", max_lag: 10}", 1)
	}
	text := fmt.Sprintf("lock: {system: %s, ttl: %s%s}\nnodes: %s\nhosts: %d\ncores: 2\nguards: [none]\nexpect: {none: {outcome: any}}\ndeadline: 20m\n", s.lock, s.ttl(), lock, nodes, workers)
	text += fmt.Sprintf("workload: {rounds: 1, for: %s, work: %s, rest: %s, retry: %[3]s}\nfaults:\n", s.length(), work, pause)
	for _, x := range s.steps {
		target := "nodes: [" + x.nodes + "]"
		if x.do == failover {
			target = "how: command"
		}
		text += fmt.Sprintf("  - {fault: %s, %s, from: at %s, for: %s, most: 10m}\n", x.do, target, seconds(x.at), seconds(x.lasts))
	}
	return text
}

// longestGap takes the times of the finished jobs, in order.
func longestGap(jobs []time.Duration, end time.Duration) float64 {
	var longest, last time.Duration
	for _, at := range append(jobs, end) {
		longest, last = max(longest, at-last), at
	}
	return longest.Seconds()
}

// simulated returns the outages of some seeds, sorted.
func (s story) simulated(t *testing.T, seeds int64) (outages []float64) {
	for seed := range seeds {
		var jobs []time.Duration
		for _, e := range simulate(t, s.scenario(), seed+1, false).Events {
			if e.Kind == history.Return && e.Do == history.Write {
				jobs = append(jobs, e.T)
			}
		}
		outages = append(outages, longestGap(jobs, s.length()))
	}
	slices.Sort(outages)
	return outages
}

// agrees allows a quarter or two seconds around the range of real outages, which are sorted.
func agrees(simulated float64, real ...float64) bool {
	least, most := real[0], real[len(real)-1]
	return simulated >= least-max(2, least/4) && simulated <= most+max(2, most/4)
}

func TestStoriesKeepTheirOutage(t *testing.T) {
	testtier.In(t, testtier.CI)
	for _, s := range stories {
		if outages := s.simulated(t, 1); !agrees(outages[0], s.outage) {
			t.Errorf("%s: %.1f s, and %.1f s on stock servers", s.title(), outages, s.outage)
		}
	}
}

// All tries run at once, because they mostly wait.
func TestStoriesOnStockServers(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	testtier.Needs(t, testtier.Redis)
	const tries = 3
	real := make([][tries]float64, len(stories))
	var wg sync.WaitGroup
	for i, s := range stories {
		for try := range tries {
			time.Sleep(300 * time.Millisecond)
			wg.Go(func() {
				t.Run(s.title(), func(t *testing.T) { real[i][try] = s.onStockServers(t) })
			})
		}
	}
	wg.Wait()
	for i, s := range stories {
		slices.Sort(real[i][:])
		outages := s.simulated(t, 9)
		median := outages[len(outages)/2]
		t.Logf("%s: stock %.1f s, simulated %.1f s (%.1f to %.1f)", s.title(), real[i], median, outages[0], outages[len(outages)-1])
		if !agrees(median, real[i][:]...) {
			t.Errorf("%s: the outages differ", s.title())
		}
	}
}
