package table

import (
	"testing"
	"time"

	"lockchaos/cluster/local"
	"lockchaos/internal/testtier"
	"lockchaos/runner"
	"lockchaos/scenario"
)

func TestCostOnRealServers(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	machine, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer machine.Close()
	table := planned(t, Defaults(), scenario.Local, "", "single")
	measure := func(undisturbed func(func()) bool) Cost {
		if err := table.Measure(t.Context(), runner.WorldOf(machine.Up), undisturbed); err != nil {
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
	if len(cost.Loops) != len(loops) || cost.Busy {
		t.Fatalf("%+v", cost)
	}
	for _, l := range cost.Loops { // a busy machine only makes the times longer
		if l.Median <= 2*l.Latency || l.P99 < l.Median || l.Rate <= 0 {
			t.Errorf("%+v", l)
		}
	}
}

func TestWaitCostsARoundTrip(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	testtier.Needs(t, testtier.Redis)
	machine, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer machine.Close()
	for _, l := range []string{"sentinel:wait=1", "cluster"} {
		table := planned(t, Defaults(), scenario.Local, "", l)
		const latency = 20 * time.Millisecond
		d := table.draft(table.Locks[0], "cost", "")
		s, err := d.finish()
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

func TestFiguresHaveOnlyDigitsThatHold(t *testing.T) {
	for want, rates := range map[string][]float64{
		"490": {486, 492, 494}, "500": {486, 452, 530}, "300–600": {486, 336, 552}, "5100": {5130}, "0.17": {0.171, 0.168}, "9–10": {9.4, 9.8},
	} {
		var turns [][]runner.Loop
		for _, r := range rates {
			turns = append(turns, []runner.Loop{{Rate: r}})
		}
		if got := rate.in(turns, 0); got != want {
			t.Errorf("%v: %s, expected %s", rates, got, want)
		}
	}
}
