package table

import (
	"flag"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/cluster/sim/vtime"
	"lockchaos/internal/testtier"
	"lockchaos/results"
	"lockchaos/scenario"
)

func TestSearchFindsWhatOneMomentMisses(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	const waitsOnce = "sentinel:hardened:wait_on_extend=false"
	for _, c := range []struct {
		row, lock string
		ttl       time.Duration
		want, way string
	}{
		{"split", waitsOnce, 3 * time.Second, "YES", longWork},
		{"split", waitsOnce, 10 * time.Second, "YES", longWork},
		{"split", "sentinel:hardened", 3 * time.Second, "YES (2:1)", "keeps a replica"},
		{"split", "sentinel:min_replicas=1:down_after=5s", 10 * time.Second, "YES", "the acquire"}, // a lock from within the lag outlasts the failover
		{"dies-unreplicated", "sentinel:hardened", 10 * time.Second, "YES", "replica-priority"},
		{"dies-unreplicated", "sentinel:hardened", 3 * time.Second, "YES (30s)", "replica-priority"}, // this lease ends before the failover
		{"hangs", "sentinel:hardened", 3 * time.Second, "YES", "the fault ends as the failover"},
		{"clock-jump", "redlock:hardened", 3 * time.Second, "YES (race)", "bare majority"},
		{"loses-power", "redlock", 3 * time.Second, "YES (race)", "bare majority"},
		{"restarts-empty", "redlock:hardened", 3 * time.Second, "no", ""},
		{"restarts-empty", "single:restart_delay=3s", 3 * time.Second, "YES (30s)", "TTL of 30s"},
	} {
		s := Defaults()
		s.TTL, s.Workload = c.ttl, "payment"
		table := searched(t, s, c.row, c.lock)
		cell := table.Rows[0].Cells[0]
		if got := holders(cell).Text; got != c.want || !strings.Contains(cell.Search.Way, c.way) || table.Gaps() != nil {
			t.Errorf("%s, %s, %s: %s, %+v; gaps: %q", c.row, c.lock, c.ttl, got, cell.Search, table.Gaps())
		}
		if c.row == "split" && c.want == "YES" && !strings.Contains(cell.Story, "there were two masters") {
			t.Errorf("%s, %s: %s", c.lock, c.ttl, cell.Story)
		}
		if damage := cell.Data["none"].Damage; (damage > 0) != (c.want != "no") {
			t.Errorf("%s, %s, %s: %d orders were charged twice", c.row, c.lock, c.ttl, damage)
		}
	}
}

var randomWays = flag.Int("random-ways", 4, "the number of random ways for each cell in TestNoHoldsAtRandomMoments")

// No fault of a row breaks a column whose cell says "no", also between the moments of the search.
func TestNoHoldsAtRandomMoments(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	bubble := func(f func()) { vtime.Bubble(t, f) }
	table, err := New(Defaults(), scenario.Simulation, DefaultLocks())
	if err != nil {
		t.Fatal(err)
	}
	draw := rand.New(rand.NewPCG(1, 2))
	answered := 0
	for c := range table.cells() {
		for range *randomWays {
			w := &way{picks: draw.Perm(60)[:8], shift: time.Duration(draw.Int64N(int64(table.Settings.TTL)))}
			d := table.worst(c.row, c.lock, w)
			run, err := d.simulate(bubble, 1)
			if err != nil {
				t.Fatal(err)
			}
			if run.answer != Unclear {
				answered++
			}
			if !run.answer.failed() {
				continue
			}
			if found, err := table.search(bubble, c.row, c.lock); err != nil || !found.Answer.failed() {
				t.Errorf("%s, %s: the search has %s (%v), but this breaks it %s later: %s", c.Lock, c.row.ID, found.Answer, err, w.shift, w)
			}
			break
		}
	}
	if answered < 200 {
		t.Errorf("only %d runs had an answer", answered)
	}
	t.Logf("%d runs had an answer", answered)
}

// A way that the search has found runs again from a file, so both forms must be the same.
func TestUnsavedScenarioEqualsItsFile(t *testing.T) {
	table, err := New(Defaults(), scenario.Simulation, DefaultLocks())
	if err != nil {
		t.Fatal(err)
	}
	draw := rand.New(rand.NewPCG(1, 2))
	for c := range table.cells() {
		for _, d := range []*draft{table.worst(c.row, c.lock, &way{picks: draw.Perm(60)[:8]}), table.random(c.row, c.lock, draw.Int64())} {
			saved, err := d.finish()
			if err != nil {
				t.Fatal(err)
			}
			saved.Source = nil
			if unsaved, err := d.finishUnsaved(); err != nil || !reflect.DeepEqual(unsaved, saved) {
				t.Fatalf("%v\n%+v\nfrom its file:\n%+v", err, unsaved, saved)
			}
		}
	}
}

func TestWaysAreAllDifferent(t *testing.T) {
	table := planned(t, Defaults(), scenario.Simulation, "split", "sentinel")
	var all []string
	for d := range table.ways(table.Rows[0], table.Locks[0]) {
		all = append(all, d.way.String())
	}
	const proportions, moments, sides = 3, 5 + 7, 3
	if all[0] != "" || len(slices.Compact(slices.Sorted(slices.Values(all)))) != proportions*moments*sides {
		t.Errorf("%d ways: %q", len(all), all)
	}
}

func TestLockWithoutSimulationGetsSeveralWays(t *testing.T) {
	table := planned(t, Defaults(), scenario.Local, "hangs", "./host")
	var ways []string
	for _, a := range table.Rows[0].Cells[0].attempts {
		ways = append(ways, a.words)
	}
	if want := []string{"", "just before the acquire", longWork + "; just before a renewal"}; !slices.Equal(ways, want) {
		t.Errorf("%q", ways)
	}
}

// A row may word its options as it likes, also the usual one.
func TestEachTargetOfARowRunsOnRealServers(t *testing.T) {
	table := planned(t, Defaults(), scenario.Local, "hangs", "./host")
	r := table.Rows[0]
	r.write = func(d *draft) {
		d.way.pick("the leader", "a follower", "")
		d.way.pick("", "twice")
		holderCutOff(d)
	}
	var got []string
	for _, d := range table.realWays(r, table.Locks[0]) {
		got = append(got, d.way.String())
	}
	want := []string{"the leader", "the leader; twice", "a follower", "", "just before the acquire; the leader", longWork + "; just before a renewal; the leader"}
	if !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

// A lease of 3 s ends before the failover, and so hides that the new master lacks the lock.
func TestRealWaysOutlastAFailover(t *testing.T) {
	table := planned(t, Defaults(), scenario.Simulation, "dies-unreplicated", "sentinel:hardened")
	c := table.Rows[0].Cells[0]
	if err := table.stage(c, table.realWays(c.row, c.lock)...); err != nil {
		t.Fatal(err)
	}
	drive(t, table, func([]*results.Assessment) {})
	if got := holders(c).Text; got != "YES (30s)" || table.Gaps() != nil {
		t.Errorf("%s, %+v; gaps: %q", got, c.Search, table.Gaps())
	}
}

// The guards must run in the way that broke the lock, and a further way without an answer leaves no gap.
func TestFurtherWayDecides(t *testing.T) {
	table := planned(t, Defaults(), scenario.Simulation, "split", "sentinel:hardened:wait_on_extend=false")
	c := table.Rows[0].Cells[0]
	if err := table.stage(c, table.realWays(c.row, c.lock)...); err != nil {
		t.Fatal(err)
	}
	drive(t, table, func([]*results.Assessment) {})
	if c.Answer != TwoHolders || !strings.Contains(c.Search.Way, longWork) || c.Search.Real < 3 || table.Gaps() != nil {
		t.Errorf("%s, %+v; gaps: %q", c.Answer, c.Search, table.Gaps())
	}
	for guard, d := range c.Data {
		if !strings.HasPrefix(d.Page, runOf(runOf(runOf(c.Page)))) {
			t.Errorf("%s ran in another way: %s", guard, d.Page)
		}
	}
	if len(c.Data) != len(table.Guards) {
		t.Errorf("only %d guards ran", len(c.Data))
	}
}
