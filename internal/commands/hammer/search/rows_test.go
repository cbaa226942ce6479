package search

import (
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/sys/vclock"
	"lockchaos/internal/testkit/testtier"
)

func TestEachEntryOfTheCatalogueIsARow(t *testing.T) {
	testtier.In(t, testtier.Main)
	p := planned(t, Defaults(), scenario.Local, "", "single", "sentinel", "managed")
	for _, f := range catalogue.All() {
		at := slices.IndexFunc(p.rows, func(r *row) bool { return r.Fault == f })
		if at < 0 {
			t.Fatalf("%s has no row", f.Name)
		}
		mayLack := f == catalogue.CrashWithSettings || f.SetsWorkerClock && vclock.Probe() != nil
		for _, l := range p.locks {
			c := l.Cases[at]
			if applies := f.AppliesTo(l.on); applies != c.HasTarget() || applies && c.Skip != nil && !mayLack {
				t.Errorf("%s, %s: %+v", f.Name, c.Lock.Name, c.Skip)
			}
		}
	}
}

// A copy of an entry is as new to the search as an entry that somebody adds.
func TestNewEntryNeedsNoCode(t *testing.T) {
	testtier.In(t, testtier.Main)
	for _, c := range []struct {
		like   *catalogue.Fault
		lock   string
		breaks bool
	}{
		{catalogue.LateWrite, "single", true}, {catalogue.EarlyPause, "single", false}, {catalogue.Restart, "single", true},
		{catalogue.RestartWithDisk, "single:persistence=always", false}, {catalogue.ServerPause, "single", false}, {catalogue.Reset, "single", false},
		{catalogue.MinorityClock, "redlock:hardened", true}, {catalogue.LaggingCrash, "sentinel", true},
	} {
		added := new(*c.like)
		added.Name = "added"
		l := planned(t, Defaults(), scenario.Simulation, NoFault, c.lock).locks[0]
		found, err := search(simulatorOf(t), rowOf(added), l)
		if err != nil || found.Answer.Failed() != c.breaks || !c.breaks && found.Ways < 4 {
			t.Errorf("like %s: %+v, %v", c.like.Name, found, err)
		}
	}
}

// With these times, a worker still dials the master when it comes back.
func TestReturnOfADeadMasterIsAnotherRow(t *testing.T) {
	testtier.In(t, testtier.CI)
	s := Defaults()
	s.TTL, s.DownAfter, s.GivenDownAfter = 2*time.Second, 5*time.Second, 5*time.Second
	p := planned(t, s, scenario.Simulation, "dies returning-master", "sentinel")
	if failed, only := p.Cells[1].searched(t); !failed || !strings.HasSuffix(only.Words, "with a lease of 2s and a down-after of 5s") {
		t.Errorf("a master that returns: %t, %+v", failed, only)
	}
	for d := range ways(p.rows[0], p.locks[0]) {
		if d.condition != nil {
			break
		}
		if answer, err := d.simulate(bubbleOf(t), experiment.DefaultSeed); err != nil || answer.Failed() {
			t.Errorf("a master that stays dead, %s: %s, %v", d.way, answer, err)
		}
	}
}

func TestFailoversBehindOneAddressKeepTheNamesOfTheirRuns(t *testing.T) {
	var names []string
	for _, c := range planned(t, Defaults(), scenario.Local, "dropped demoted silent two-primaries", "managed").Cells {
		names = append(names, strings.TrimPrefix(c.Attempts[0].Scenario.Name, "managed/versus-"))
	}
	if !slices.Equal(names, []string{"dies-unreplicated", "planned-failover", "hangs", "split"}) {
		t.Error(names)
	}
}
