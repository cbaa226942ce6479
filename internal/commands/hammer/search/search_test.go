package search

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

// A way that the search has found runs again from a file, so both forms must be the same.
func TestUnsavedScenarioEqualsItsFile(t *testing.T) {
	testtier.In(t, testtier.Main)
	table, err := planRows(Defaults(), scenario.Simulation, experiment.For(experiment.Versus).Locks.Value)
	if err != nil {
		t.Fatal(err)
	}
	draw := rand.New(rand.NewPCG(1, 2))
	for _, c := range table.Cells {
		for _, d := range []*draft{worst(c.row, c.lock, &way{picks: draw.Perm(60)[:8]}), atRandom(c.row, c.lock, draw.Int64())} {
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
	for d := range ways(table.rows[0], table.locks[0]) {
		all = append(all, d.way.String())
	}
	if distinct := slices.Compact(slices.Sorted(slices.Values(all))); all[0] != "" || len(distinct) != len(all) {
		t.Errorf("%d of %d ways are distinct, and the first is %q", len(distinct), len(all), all[0])
	}
	const clients, replicas, sentinels = 4, 3, 4 // the choices for the side of the master
	if n := len(worst(table.rows[0], table.locks[0], &way{}).sides()); n != clients*replicas*sentinels-1 {
		t.Errorf("%d splits", n)
	}
	if want := "just before the acquire; one side has w1, n1, n3, s3"; !slices.Contains(all, want) {
		t.Errorf("no way is %q", want)
	}
}

func TestLockWithoutSimulationGetsSeveralWays(t *testing.T) {
	table := planned(t, Defaults(), scenario.Local, "hangs", "./host")
	var ways []string
	for _, a := range table.Cells[0].Attempts {
		ways = append(ways, a.Words)
	}
	if want := []string{"", "just before the acquire", longWork + "; just before a renewal"}; !slices.Equal(ways, want) {
		t.Errorf("%q", ways)
	}
}

// A row may word its options as it likes, also the usual one.
func TestEachTargetOfARowRunsOnRealServers(t *testing.T) {
	table := planned(t, Defaults(), scenario.Local, "hangs", "./host")
	r := table.rows[0]
	r.write = func(d *draft) {
		d.way.pick("the leader", "a follower", "")
		d.way.pick("", "twice")
		holderCutOff(d)
	}
	var got []string
	for _, d := range realWays(r, table.locks[0]) {
		got = append(got, d.way.String())
	}
	want := []string{"the leader", "the leader; twice", "a follower", "", "just before the acquire; the leader", longWork + "; just before a renewal; the leader"}
	if !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

// A lease that ends before the failover would hide a lost lock.
func TestLongLeaseOutlastsEachFailover(t *testing.T) {
	for _, text := range []string{"sentinel:down_after=1m", "cluster:down_after=1m", "redisson@4.8.0:nodes=sentinel:down_after=1m"} {
		columns := planned(t, Defaults(), scenario.Local, "paused", text).locks
		if !slices.ContainsFunc(columns[0].variants, func(l *lock) bool { return l.settings.Hold() > time.Minute+deployment.FailoverTime }) {
			t.Errorf("%s: each lease ends first", text)
		}
	}
}

// The proof of a remedy must be the run that broke the lock.
func TestPicksMeanTheSameWithSafeguards(t *testing.T) {
	table := planned(t, Defaults(), scenario.Simulation, "hangs", "sentinel:down_after=5s", "sentinel:down_after=5s:min_replicas=1")
	for d := range ways(table.rows[0], table.locks[0]) {
		if other := worst(table.rows[0], table.locks[1], &way{picks: d.way.picks}); other.way.String() != d.way.String() {
			t.Fatalf("%q became %q", d.way, other.way)
		}
	}
}

func TestWaysBeginWithTheUsersOwnCase(t *testing.T) {
	p := planned(t, Defaults(), scenario.Simulation, "dies-unreplicated", "sentinel:hardened")
	var order []string
	for d := range ways(p.rows[0], p.locks[0]) {
		if needs := "none"; d.condition == nil {
			order = append(order, needs)
		} else {
			order = append(order, fmt.Sprint(d.condition.Needs))
		}
	}
	if got := strings.Join(slices.Compact(order), " "); got != "none [priority] [times] [times priority]" {
		t.Error(got)
	}
}

// A lock without a simulation has everysec, and so must meet the slow disk on real servers.
func TestLibraryMeetsASlowDisk(t *testing.T) {
	c := planned(t, Defaults(), scenario.Local, "restarts", "nodes=5 ./host").Cells[0]
	if !slices.ContainsFunc(c.Attempts, func(a *Attempt) bool { return a.Condition.Has(tally.SlowDisk) && a.Condition.Has(tally.Race) }) {
		t.Error("no way has a slow disk and a bare majority")
	}
}

// The plain columns up to 35e96a05.
const (
	earlierServers  = ":appendonly=yes:maxmemory=1gb:maxmemory-policy=allkeys-lru"
	earlierSingle   = "single" + earlierServers
	earlierSentinel = "sentinel" + earlierServers + ":down_after=1s"
	earlierRedlock  = "redlock" + earlierServers + ":tries=1:fail_fast=true:context_timeout=true"
)

// The expected cells are those of 35e96a05 with a YES, the restarts with a slow disk, and later rows.
func TestEarlierPlainColumnsCanBeSpelled(t *testing.T) {
	testtier.In(t, testtier.Long)
	const holder = "paused suspended late-write"
	vtime.Tune()
	for text, want := range map[string]string{
		earlierSingle: holder + " restarts-empty restarts(slow disk) loses-power evicts flushed clock-jump clock-skew",
		earlierSentinel: holder + " restarts-empty minority-restart restarts loses-power evicts flushed clock-jump minority-clock clock-skew" +
			" dies-unreplicated returning-master(return) hangs waking-master slow(overload) split healing-partition planned-failover",
		earlierRedlock: holder + " restarts-empty(race) minority-restart restarts(race, slow disk) loses-power(race) evicts(race) flushed(race) clock-jump(race) minority-clock clock-skew(race)",
	} {
		var broken []string
		for _, c := range planned(t, Defaults(), scenario.Simulation, "", text).Cells {
			switch failed, only := c.searched(t); {
			case !failed:
			case only != nil:
				broken = append(broken, c.row.id+"("+only.Short+")")
			default:
				broken = append(broken, c.row.id)
			}
		}
		if got := strings.Join(broken, " "); got != want {
			t.Errorf("%s:\n     got %s\nexpected %s", text, got, want)
		}
	}
}

func TestOtherTimesKeepTheDownAfterOfAUsersRedis(t *testing.T) {
	s := Defaults()
	s.DownAfter, s.GivenDownAfter = 2*time.Second, 2*time.Second
	for _, l := range planned(t, s, scenario.Simulation, "paused", "sentinel:stock").locks[0].variants {
		if l.Setup.DownAfter != s.DownAfter {
			t.Errorf("with a TTL of %s, the down-after is %s", l.settings.TTL, l.Setup.DownAfter)
		}
	}
}
