package table

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/column"
	"lockchaos/internal/testtier"
	"lockchaos/results"
	"lockchaos/scenario"
	"lockchaos/workloads"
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
		{"split", "sentinel:hardened", 3 * time.Second, "YES", "keeps a replica"},
		{"split", "sentinel:min_replicas=1:down_after=5s", 10 * time.Second, "YES", "the acquire"}, // a lock from within the lag outlasts the failover
		{"dies-unreplicated", "sentinel:hardened", 10 * time.Second, "YES", "replica-priority"},
		{"dies-unreplicated", "sentinel:hardened", 3 * time.Second, "YES (8s)", "replica-priority"}, // this lease ends before the failover
		{"hangs", "sentinel:hardened", 3 * time.Second, "YES", "the fault ends after 3."},
		{"restarts", "sentinel:persistence=everysec", 3 * time.Second, "YES", "the fault ends after 1."},
		{"planned-failover", "sentinel:hardened", 3 * time.Second, "YES", "the acquire"},
		{"planned-failover", "sentinel:pause_writes=true", 3 * time.Second, "no", ""},
		{"slow", "sentinel", 3 * time.Second, "YES (overload)", ""},
		{"minority-clock", "redlock", 3 * time.Second, "YES", "the cut ends"},
		{"restarts", "sentinel:persistence=everysec:min_replicas=1", 3 * time.Second, "YES", "later in the second"},
		{"loses-power", "sentinel:persistence=always", 3 * time.Second, "YES", "the fault ends after 1."},
		{"hangs", "sentinel:min_replicas=1:down_after=5s", 3 * time.Second, "YES", "the fault ends after 5."},
		{"restarts-empty", "single:stock:restart_delay=3s", 3 * time.Second, "no", ""},
		{"flushed", "single:hardened", 3 * time.Second, "YES", ""},
		{"clock-jump", "redlock:hardened", 3 * time.Second, "YES (race)", "ask at once"},
		{"loses-power", "redlock", 3 * time.Second, "YES (race)", "ask at once"},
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
		if c.row == "split" && c.want == "YES" && !strings.Contains(cell.Story, "master") {
			t.Errorf("%s, %s: %s", c.lock, c.ttl, cell.Story)
		}
		if damage := cell.Data["none"].Damage; (damage > 0) != (c.want != "no") {
			t.Errorf("%s, %s, %s: %d orders were charged twice", c.row, c.lock, c.ttl, damage)
		}
	}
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
	if distinct := slices.Compact(slices.Sorted(slices.Values(all))); all[0] != "" || len(distinct) != len(all) {
		t.Errorf("%d of %d ways are distinct, and the first is %q", len(distinct), len(all), all[0])
	}
	const clients, replicas, sentinels = 4, 3, 4 // the choices for the side of the master
	if n := len(table.worst(table.Rows[0], table.Locks[0], &way{}).sides()); n != clients*replicas*sentinels-1 {
		t.Errorf("%d splits", n)
	}
	if want := "just before the acquire; one side has w1, n1, n3 and s3"; !slices.Contains(all, want) {
		t.Errorf("no way is %q", want)
	}
}

// The failover of real servers is faster than that of the simulation.
func TestFailureInAFailoverComesWithOtherTimes(t *testing.T) {
	var downs []string
	for _, a := range searched(t, Defaults(), "restarts", "sentinel:persistence=everysec").Rows[0].Cells[0].attempts {
		downs = append(downs, a.scenario.Faults[0].Down.String())
	}
	if got := strings.Join(downs, " "); got != "1.4s 1.1s 1.25s 1.55s 1.7s 2.2s" {
		t.Error(got)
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
	if got := holders(c).Text; got != "YES (8s)" || table.Gaps() != nil {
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

// The client whose lock refuses the first try must leave the work to the two holders.
func TestLateCommandDamagesEachWorkload(t *testing.T) {
	for _, name := range workloads.Names() {
		s := Defaults()
		s.Workload = name
		table := searched(t, s, "late-command", "redlock:tries=32")
		if c := table.Rows[0].Cells[0]; c.Data["none"].Damage == 0 || table.Gaps() != nil {
			t.Errorf("%s: %s without damage; gaps: %q", name, c.Answer, table.Gaps())
		}
	}
}

// A lease that ends before the failover would hide a lost lock.
func TestLongLeaseOutlastsEachFailover(t *testing.T) {
	for _, text := range []string{"sentinel:down_after=1m", "cluster:down_after=1m", "redisson@4.8.0:nodes=sentinel:down_after=1m"} {
		columns, err := newLocks([]string{text}, Defaults())
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(columns[0].variants, func(l *Lock) bool { return l.settings.hold() > time.Minute+column.FailoverTime }) {
			t.Errorf("%s: each lease ends first", text)
		}
	}
}

// The proof of a remedy must be the run that broke the lock.
func TestPicksMeanTheSameWithSafeguards(t *testing.T) {
	table := planned(t, Defaults(), scenario.Simulation, "hangs", "sentinel:down_after=5s", "sentinel:down_after=5s:min_replicas=1")
	for d := range table.ways(table.Rows[0], table.Locks[0]) {
		if other := table.worst(table.Rows[0], table.Locks[1], &way{picks: d.way.picks}); other.way.String() != d.way.String() {
			t.Fatalf("%q became %q", d.way, other.way)
		}
	}
}
