package runner

import (
	"context"
	"flag"
	"io"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

var raceSeeds = flag.Int64("race-seeds", 3, "the number of seeds for each guard in TestScenariosWinNoRace")

// unsteady is a simulation in which the seed chooses one slow worker. Each of its messages takes up to 20 ms, which
// is longer than a whole round of the other workers.
var unsteady = WorldOf(func(ctx context.Context, spec cluster.Spec) (*sim.Cluster, error) {
	c := sim.Up(spec, sim.Latency{Min: 20 * time.Microsecond, Max: 300 * time.Microsecond})
	slow := spec.Hosts[int(spec.Seed)%len(spec.Hosts)]
	for _, node := range spec.Nodes {
		if err := c.Link(slow.Name, node.Name).Delay(ctx, "unsteady", 10*time.Millisecond, 10*time.Millisecond); err != nil {
			return nil, err
		}
	}
	return c, nil
})

// A built-in scenario orders its steps by events, so random delays do not change its result.
func TestScenariosWinNoRace(t *testing.T) {
	testtier.In(t, testtier.Long)
	for _, s := range catalogue(t, scenario.Simulation) {
		if s.Hammer != nil || !s.RunsOn(scenario.Local) { // only real servers have such delays, and random faults have no order
			continue
		}
		t.Run(s.Name, func(t *testing.T) {
			for i, guard := range s.Guards {
				for n := range *raceSeeds {
					seed := 1 + n + int64(i)**raceSeeds
					if wrong := s.Expect[guard].Compare(unsteadyVerdict(t, s, guard, seed)); len(wrong) > 0 {
						t.Errorf("guard %s, seed %d: %s", guard, seed, wrong[0].Text)
					}
				}
			}
		})
	}
}

func unsteadyVerdict(t *testing.T, s *scenario.Scenario, guard string, seed int64) *checker.Verdict {
	t.Helper()
	s, err := s.Drawn(seed)
	if err != nil {
		t.Fatal(err)
	}
	h := &history.History{}
	vtime.Bubble(t, func() {
		err = Run{Name: s.Name, World: scenario.Simulation, Scenario: s, Guard: guard, Seed: seed, Keep: h}.Do(context.Background(), unsteady, io.Discard)
	})
	if err != nil {
		t.Fatal(err)
	}
	v, err := checker.Judge(h)
	if err != nil {
		t.Fatal(err)
	}
	return v
}
