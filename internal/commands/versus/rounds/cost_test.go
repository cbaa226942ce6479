package rounds

import (
	"testing"
	"time"

	"lockchaos/internal/cluster/local"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

func TestCostOnRealServers(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	machine, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer machine.Close()
	table := planned(t, result.Defaults(), scenario.Local, "paused", "single")
	measure := func(undisturbed func(func()) bool) result.Cost {
		if err := Measure(t.Context(), runner.WorldOf(machine.Up), table.plan, undisturbed); err != nil {
			t.Fatal(err)
		}
		return table.Locks[0].Cost
	}
	if cost := measure(func(f func()) bool { f(); return false }); !cost.Busy || cost.Loops != nil {
		t.Errorf("a disturbed cost is kept: %+v", cost)
	}
	calm := func(f func()) bool { f(); return true }
	if cost := measure(calm); cost.Loops != nil {
		t.Errorf("one turn gives a figure: %+v", cost)
	}
	cost := measure(calm)
	if len(cost.Loops) != len(result.Loops()) || cost.Busy {
		t.Fatalf("%+v", cost)
	}
	for _, l := range cost.Loops { // a busy machine only makes the times longer
		if l.Median <= 2*l.Latency || l.P99 < l.Median || l.Rate <= 0 {
			t.Errorf("%+v", l)
		}
	}
}

func TestWaitCostsARoundTrip(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis)
	machine, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer machine.Close()
	for _, l := range []string{"sentinel:wait=1", "cluster"} {
		table := planned(t, result.Defaults(), scenario.Local, "paused", l)
		const latency = 20 * time.Millisecond
		s, err := table.plan.CostScenario(0, table.Locks[0].OwnOptions)
		if err != nil {
			t.Fatal(err)
		}
		run := runner.Run{Name: s.Name, World: scenario.Local, Scenario: s}
		measured, err := run.Loops(t.Context(), runner.WorldOf(machine.Up), loopTime, []runner.Loop{{Hosts: 1, Latency: latency}})
		if err != nil {
			t.Fatalf("%s: %v", l, err)
		}
		trips := time.Duration(1 + s.Lock.Wait) // to the master, and from there to a replica
		if least := trips * 2 * latency; measured[0].Median < least {
			t.Errorf("%s: the median acquire took %s, expected at least %s for its round trips", l, measured[0].Median, least)
		}
	}
}
