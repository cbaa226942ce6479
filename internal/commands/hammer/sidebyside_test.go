package hammer

import (
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/workloads/workload"
)

func TestALongLeaseTakesMinutesOnRealServers(t *testing.T) {
	o := options(0, "", "redisson@4.8.0", "redisson@4.8.0:nodes=sentinel")
	o.World.Value, o.TTL, o.Work.Value, o.Workers.Value, o.Keys = scenario.Local, given(30*time.Second), "300ms", 40, given(10_000)
	c := planned(t, o)
	c.machine = capacity{processors: 2, bytes: 16 << 30}
	batch, _ := c.Batch()
	jobs, length := slices.Concat(slices.Collect(c.scripted().together(batch))...), c.mode.duration(batch)
	if length < time.Minute || length > 6*time.Minute {
		t.Errorf("%d runs take %s", len(jobs), length)
	}
	met := map[*catalogue.Fault]bool{}
	for _, j := range jobs {
		k := j.round.faults[0].Kind
		met[k] = true
		if len(j.round.faults) != 1 || c.formOf(j.guard).Name != workload.None && k != catalogue.Pause && !k.OfDatabase {
			t.Errorf("%s has %d faults in one run, or meets %s", j.guard, len(j.round.faults), k.Name)
		}
	}
	if len(met) != len(c.kinds) {
		t.Errorf("the runs have %d of %d kinds", len(met), len(c.kinds))
	}
	for name, change := range map[string]func(*request){
		"a short lease":  func(o *request) { o.TTL = given(2 * time.Second) },
		"a given length": func(o *request) { o.For = given(time.Hour) },
		"no fault":       func(o *request) { o.Faults.Value = []string{"none"} },
	} {
		other := o
		if change(&other); planned(t, other).isSideBySide() {
			t.Errorf("with %s, the faults run side by side", name)
		}
	}
}

// sideBySideIn plans a call for real servers, and lets the simulation stand in for them.
func sideBySideIn(t *testing.T, o request) *hammered {
	o.World.Value, o.TTL = scenario.Local, given(longLease)
	c, _ := call(t, o, func(b *runner.Batch) {
		b.World, b.WorldName = runner.Simulated, scenario.Simulation
		b.Around = func(run func()) { vtime.Bubble(t, run) }
	})
	return c
}

func TestANightWithFewerTriesFailsForAFaultThatNewlyBreaksALock(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	for inSuite, tries := range map[bool]int{false: 1, true: triesOfANight} {
		nightWith := func(lock string) *results.Result {
			o := options(0, "pause,restart,crash", lock)
			o.InSuite = inSuite
			c := sideBySideIn(t, o)
			expect(t, c, results.ExitExpected, "The guards were tested only against a paused holder.")
			d := c.Describe()
			for _, rate := range d.Rates {
				if rate.Incident == catalogue.Restart.Name && rate.Faults != tries {
					t.Errorf("%s met %d restarts, expected %d", lock, rate.Faults, tries)
				}
			}
			d.Checks, d.Outages = nil, nil
			return d
		}
		before := nightWith("single:restart_delay=6s")
		if x := report.CompareChecks(before, before); len(x.Failures) > 0 {
			t.Errorf("an equal night fails: %v", x.Failures)
		}
		if x := report.CompareChecks(before, nightWith("single")); len(x.Failures) != 1 || !strings.Contains(x.Failures[0].Name, "restart") {
			t.Errorf("in a suite: %t; the failures are %v", inSuite, x.Failures)
		}
	}
}

func TestSideBySideTestsEachFault(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	c := sideBySideIn(t, options(0, "", "single", "sentinel"))
	for _, l := range c.result.Locks() {
		for _, k := range c.result.Untested(l) {
			t.Errorf("%s, %s: %s", l.Name, k.Name, l.Cell(k).Explain())
		}
	}
}
