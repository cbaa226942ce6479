package odds

import (
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

// One job of 4 s runs in each 8 s, and a rival waits. The failure comes at evenly spread moments.
// The real lock then has as many double runs for each failure as the model predicts.
func TestServerFailures(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	const moments, period = 32, 8 * time.Second
	const file = `
lock: {system: %s, ttl: 20s}
hosts: 2
deadline: 5m
workload: {rounds: 1, work: 4s, rest: 6s, retry: 50ms}
order: [w1 acquires at 6s, w2 acquires after w1 read]
guards: [none]
expect: {none: {outcome: any}}
faults: [%s]`
	for _, c := range []struct {
		Input
		faults string // gets the time of the failure, and the time of the last replicated write
	}{
		{Input{Lock: "single", Restarts: "1/day"}, "{fault: restart-node, nodes: [n1], from: at %[1]s}"},
		{Input{Lock: "single", Restarts: "1/day", Downtime: 2 * time.Second}, "{fault: restart-node, nodes: [n1], down: 2s, from: at %[1]s}"},
		{Input{Lock: "sentinel", Failovers: "1/day", Lag: time.Second, Downtime: 2 * time.Second},
			"{fault: crash-node, nodes: [n1], from: at %[1]s, for: 5s}, {fault: cut-replication, nodes: [replicas], from: at %[2]s, for: 5s}"},
		{Input{Lock: "redlock", Restarts: "1/day"}, "{fault: restart-node, nodes: [holder], from: at %[1]s}"},
	} {
		doubles := 0.0
		for i := range time.Duration(moments) {
			at := 2*time.Second + period*(2*i+1)/(2*moments)
			s, err := scenario.Parse(fmt.Appendf(nil, file, c.Lock, fmt.Sprintf(c.faults, at, at-c.Lag)), "odds.yaml")
			if err != nil {
				t.Fatal(err)
			}
			r := runner.Run{Name: s.Name, World: scenario.Simulation, Scenario: s, Guard: "none", Seed: 1, Keep: &history.History{}}
			vtime.Bubble(t, func() { err = r.Thin().Do(context.Background(), runner.Simulated, io.Discard) })
			v, unjudged := checker.Judge(r.Keep)
			if err != nil || unjudged != nil {
				t.Fatal(err, unjudged)
			}
			if slices.ContainsFunc(v.Findings, func(f checker.Finding) bool { return f.ID == checker.DoubleGrant }) {
				doubles++
			}
		}
		c.TTL, c.Work, c.Rate, c.Workers, c.Keys, c.Together, c.Precision = 20*time.Second, "4s", "0.125/s", 2, 1, true, "5%"
		q, err := c.Question()
		if err != nil {
			t.Fatal(err)
		}
		by := q.Study(func(Odds) {}).Answer().Causes
		t.Logf("%s, downtime %s: %g of %d failures; the model says %.1f", c.Lock, c.Downtime, doubles, moments, moments*(by.Restarts+by.Failovers))
		if by.Lease != 0 || math.Abs(doubles-moments*(by.Restarts+by.Failovers)) > 1.5 {
			t.Errorf("%+v", by)
		}
	}
}

func TestBareMajority(t *testing.T) {
	in := Input{Lock: "redlock", Restarts: "1/s", TTL: time.Second, Work: "1s", Rate: "1/s", Workers: 2, Keys: 1}
	for text, want := range map[string]float64{"": 0.022, "6.4%": 0.064, "6.4 %": 0.064, "1/8": 0.125, "100%": 1} {
		in.BareMajority = text
		if q, err := in.Question(); err != nil || math.Abs(q.Restarts-3*want) > 1e-9 {
			t.Errorf("%q: %g restarts a second lose a lock: %v", text, q.Restarts, err)
		}
	}
	for _, text := range []string{"0/158", "0.02", "101%", "1/0", "-1/-2", "NaN%", "1/Inf", "many"} {
		in.BareMajority = text
		if _, err := in.Question(); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
	in.Lock, in.BareMajority = "single", "2%"
	if _, err := in.Question(); err == nil {
		t.Error("one Redis has a bare majority")
	}
}
