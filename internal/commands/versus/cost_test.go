package versus

import (
	"testing"
	"time"

	"lockchaos/internal/cluster/local"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

func planned(t *testing.T, lock string) *Comparison {
	e := experiment.For(experiment.Versus)
	e.Locks.Value, e.Faults.Value = []string{lock}, []string{"pause"}
	c, err := Plan(e, hammer.Caller{}, func([]string) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestCostOnRealServers(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	machine, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer machine.Close()
	table := planned(t, "single")
	measure := func(undisturbed func(func()) bool) export.Cost {
		if err := table.measureCosts(t.Context(), runner.WorldOf(machine.Up), undisturbed); err != nil {
			t.Fatal(err)
		}
		return table.file.Locks[0].Cost
	}
	if cost := measure(func(f func()) bool { f(); return false }); !cost.Busy || cost.Loops != nil {
		t.Errorf("a disturbed cost is kept: %+v", cost)
	}
	calm := func(f func()) bool { f(); return true }
	if cost := measure(calm); cost.Loops != nil {
		t.Errorf("one turn gives a figure: %+v", cost)
	}
	cost := measure(calm)
	if len(cost.Loops) != len(export.Loops()) || cost.Busy {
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
		table := planned(t, l)
		const latency = 20 * time.Millisecond
		s, err := table.hammer.Search().CostScenario(0, 1, table.file.Locks[0].OwnOptions)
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
