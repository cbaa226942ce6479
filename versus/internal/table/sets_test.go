package table

import (
	"slices"
	"testing"

	"lockchaos/cluster/sim/vtime"
	"lockchaos/faults"
	"lockchaos/internal/testtier"
	"lockchaos/scenario"
)

func TestSmallestSets(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	table := searched(t, Defaults(), "no-fault clock-jump slow paused", "single:hardened", "redlock:hardened")
	for i, want := range []string{"1: a clock jump", "2: a minority cut + a clock jump; if two clients ask at once, 1: a clock jump"} {
		l := table.Locks[i]
		var err error
		if l.Smallest, err = table.searchSets(func(f func()) { vtime.Bubble(t, f) }, l); err != nil {
			t.Fatal(err)
		}
		if e := table.smallest(l); e.Text+": "+e.Detail != want {
			t.Errorf("%s: %+v", l.Name, e)
		}
	}
}

// Without a minority cut, three of five servers must lose the lock.
func TestSetsOfThree(t *testing.T) {
	table := planned(t, Defaults(), scenario.Simulation, "clock-jump", "redlock")
	jump := table.Rows[0]
	for n, want := range map[int]setResult{2: setHolds, 3: setBreaks} {
		got, err := table.trySet(func(f func()) { vtime.Bubble(t, f) }, table.Locks[0], slices.Repeat([]*Row{jump}, n))
		if err != nil || got != want {
			t.Errorf("%d clock jumps: %d, %v", n, got, err)
		}
	}
}

func TestInvalidSetIsAnError(t *testing.T) {
	table := planned(t, Defaults(), scenario.Simulation, "slow", "single")
	table.Rows[0].write = func(d *draft) { d.add(on("crash-node", "n9"), d.holding) }
	if found, err := table.searchSets(func(f func()) { vtime.Bubble(t, f) }, table.Locks[0]); err == nil {
		t.Errorf("no error, but %+v", found)
	}
}

func TestSetWithoutClearRunIsNamed(t *testing.T) {
	table := planned(t, Defaults(), scenario.Simulation, "slow", "single")
	table.Rows[0].write = func(d *draft) { // a second reset finds no connection, so it has no proof
		d.add(faults.Spec{Kind: "reset", Hosts: []string{"w3"}, Nodes: []string{scenario.RoleAll}}, d.acquiring)
	}
	l := table.Locks[0]
	var err error
	if l.Smallest, err = table.searchSets(func(f func()) { vtime.Bubble(t, f) }, l); err != nil {
		t.Fatal(err)
	}
	const want = "undecided: no set of up to 3 faults broke it; 2 sets were not decided"
	if e := table.smallest(l); e.Text+": "+e.Detail != want || e.Tone == good {
		t.Errorf("%+v of %+v", e, l.Smallest)
	}
	l.Smallest = &Smallest{Sets: [][]string{{"a", "b"}}, Searched: 2, Unclear: [][]string{{"c"}}}
	if e := table.smallest(l); e.Text+": "+e.Detail != "at most 2: a + b; 1 set was not decided" {
		t.Errorf("%+v", e)
	}
}

func TestConflictingFaults(t *testing.T) {
	table := planned(t, Defaults(), scenario.Simulation, "dies hangs", "single:hardened")
	got, err := table.trySet(func(f func()) { vtime.Bubble(t, f) }, table.Locks[0], table.Rows)
	if err != nil || got != setConflicts {
		t.Errorf("a dead server cannot hang: %d, %v", got, err)
	}
	if got := (outcome{answer: TwoHolders, hasConflict: true}).ofSet(); got != setMayBreak {
		t.Errorf("a failure in a run that lacks one of its faults: %d", got)
	}
}

func TestSmallestNamesConditions(t *testing.T) {
	const conditional = "a failover (seen with a TTL of 8s, which outlasts the failover) or a partition (seen with a TTL of 8s, which outlasts the failover)"
	for rows, want := range map[string]string{
		"dies-unreplicated split clock-jump": "1: a clock jump; under a condition, " + conditional,
		"dies-unreplicated split":            "2 or more: no single fault broke it, and sets were not searched; under a condition, " + conditional,
	} {
		table := planned(t, Defaults(), scenario.Simulation, rows, "sentinel:hardened")
		_, longLease := (&way{picks: []int{1}}).withTimes(table.Locks[0])
		for c := range table.cells() {
			c.Answer = TwoHolders
			c.Search.Only = map[string]*Condition{"dies-unreplicated": longLease, "split": longLease}[c.row.ID]
		}
		if e := table.smallest(table.Locks[0]); e.Text+": "+e.Detail != want {
			t.Errorf("%s: %+v", rows, e)
		}
	}
}
