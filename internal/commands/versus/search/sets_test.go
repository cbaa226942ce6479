package search

import (
	"fmt"
	"slices"
	"testing"

	"lockchaos/faults"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

func TestSmallestSets(t *testing.T) {
	testtier.In(t, testtier.CI)
	p := planned(t, result.Defaults(), scenario.Simulation, "no-fault clock-jump slow paused", "single:hardened", "redlock:hardened")
	for i, want := range []string{"<nil>", "&{[[minority cut a server's clock jumps]] 2 [] []}"} { // one fault breaks one Redis
		if found, err := searchSets(bubbleOf(t), p.rows, p.locks[i]); err != nil || fmt.Sprint(found) != want {
			t.Errorf("%s: %v, %v", p.locks[i].Name, found, err)
		}
	}
}

// Without a minority cut, three of five servers must lose the lock.
func TestSetsOfThree(t *testing.T) {
	table := planned(t, result.Defaults(), scenario.Simulation, "clock-jump", "redlock")
	jump := table.rows[0]
	for n, want := range map[int]setResult{2: setHolds, 3: setBreaks} {
		got, err := trySet(bubbleOf(t), table.locks[0], slices.Repeat([]*row{jump}, n))
		if err != nil || got != want {
			t.Errorf("%d clock jumps: %d, %v", n, got, err)
		}
	}
}

func TestInvalidSetIsAnError(t *testing.T) {
	table := planned(t, result.Defaults(), scenario.Simulation, "slow", "single")
	table.rows[0].write = func(d *draft) { d.add(on("crash-node", "n9"), d.holding) }
	if found, err := searchSets(bubbleOf(t), table.rows, table.locks[0]); err == nil {
		t.Errorf("no error, but %+v", found)
	}
}

func TestConflictingFaults(t *testing.T) {
	table := planned(t, result.Defaults(), scenario.Simulation, "dies hangs", "single:hardened")
	got, err := trySet(bubbleOf(t), table.locks[0], table.rows)
	if err != nil || got != setConflicts {
		t.Errorf("a dead server cannot hang: %d, %v", got, err)
	}
	if got := (outcome{answer: result.TwoHolders, hasConflict: true}).ofSet(); got != setMayBreak {
		t.Errorf("a failure in a run that lacks one of its faults: %d", got)
	}
}

func TestSetWithoutClearRunIsNamed(t *testing.T) {
	p := planned(t, result.Defaults(), scenario.Simulation, "slow", "single")
	p.rows[0].write = func(d *draft) { // a second reset finds no connection, so it has no proof
		d.add(faults.Spec{Kind: "reset", Hosts: []string{"w3"}, Nodes: []string{scenario.RoleAll}}, d.acquiring)
	}
	if found, err := searchSets(bubbleOf(t), p.rows, p.locks[0]); err != nil || found.Sets != nil || len(found.Unclear) != 2 {
		t.Errorf("%+v, %v", found, err)
	}
}
