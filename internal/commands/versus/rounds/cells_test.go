package rounds

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/workloads"
)

func TestCellsFollowTheSettings(t *testing.T) {
	testtier.In(t, testtier.Long)
	long := func(s *result.Settings) { s.TTL = 10 * time.Second }
	for _, c := range []struct {
		row, lock, holders, outage string
		set                        func(*result.Settings)
	}{
		{"loses-power", "single", "no", "no outage", func(s *result.Settings) { s.Persistence = "always" }},
		{"loses-power", "single:persistence=always", "no", "no outage", nil},
		{"loses-power", "single:restart_delay=3s", "no", "3.0 s", nil},
		{"loses-power", "single:restart_delay=1s", "YES", "1.0 s", nil},
		{"dies", "single", "no", "till fixed", func(s *result.Settings) { s.Persistence = "none" }},
		{"split", "single", "no", "2 of 3 down", nil}, // only the holder reaches the server
		{"dies", "sentinel", "no", "31.", func(s *result.Settings) { s.DownAfter = 30 * time.Second }},
		{"dies", "sentinel", "no", "7.", func(s *result.Settings) { s.TTL, s.Work = 10*time.Second, 2500*time.Millisecond }}, // the work hides no failover
		{"hangs", "sentinel:down_after=3s", "no", "7.", nil},                                                                 // a late grant outlasts the fault, but a failover has ended it
		{"dies-unreplicated", "sentinel:down_after=5s", "no", "", nil},                                                       // the lease ends first
		{"dies-unreplicated", "sentinel:wait=1", "no", "", nil},
		{"dies-unreplicated", "sentinel:wait=1:wait_checked=false", "YES", "", nil},
		{"split", "sentinel", "YES", "no outage", func(s *result.Settings) { s.DownAfter = 20 * time.Second }},
		{"split", "sentinel:min_replicas=1:down_after=5s", "no", "", nil},
		{"split", "sentinel:hardened", "no", "", long},
		{"minority-restart", "redlock:hardened:restart_delay=1s", "YES", "", nil},
		{"paused", "redlock", "YES", "18.", func(s *result.Settings) { s.TTL, s.Work, s.Hosts = 20*time.Second, 2*time.Second, 5 }},
	} {
		s := result.Defaults()
		if c.set != nil {
			c.set(&s)
		}
		table := simulate(t, s, c.row, c.lock)
		got, outage := table.shown(holders).Text, table.shown(outages).Text
		if got != c.holders || !strings.HasPrefix(outage, c.outage) || table.gaps() != nil {
			t.Errorf("%s, %s: %q and %q, expected %q and %q; gaps: %q", c.row, c.lock, got, outage, c.holders, c.outage, table.gaps())
		}
	}
}

// If two holders did no damage, the table would praise guards that were never needed.
func TestEachWorkloadShowsDamage(t *testing.T) {
	testtier.In(t, testtier.Long)
	for _, name := range workloads.Names() {
		for _, row := range []string{"paused", "late-write", "clock-jump"} {
			s := result.Defaults()
			s.Workload = name
			table := simulate(t, s, row, "single")
			for i, g := range table.Guards {
				want := result.DataRight
				if i == 0 || g.Weak {
					want = result.DataWrong
				}
				if got := table.Protection(table.Locks[0], g).State; got != want {
					t.Errorf("%s, %s, %s: %d, expected %d; gaps: %q", name, row, g.Name, got, want, table.gaps())
				}
			}
		}
	}
}

// A delayed restart must begin with the power loss, however long the holder works before its rival asks.
func TestPowerLossKeepsTheServerDown(t *testing.T) {
	s := result.Defaults()
	s.Workload, s.TTL, s.Work = "nightly", 10*time.Second, 2*time.Second
	table := simulate(t, s, "loses-power", "sentinel:hardened")
	if got := table.shown(holders); got.Text != "no" {
		t.Errorf("%+v", got)
	}
}

func TestSearchFindsWhatOneMomentMisses(t *testing.T) {
	testtier.In(t, testtier.Long)
	const waitsOnce = "sentinel:hardened:wait_on_extend=false"
	for _, c := range []struct {
		row, lock string
		ttl       time.Duration
		want, way string
	}{
		{"split", waitsOnce, 3 * time.Second, "YES", "long work"},
		{"split", waitsOnce, 10 * time.Second, "YES", "long work"},
		{"split", "sentinel:hardened", 3 * time.Second, "YES", "keeps a replica"},
		{"split", "sentinel:min_replicas=1:down_after=5s", 10 * time.Second, "YES", "the acquire"}, // a lock from within the lag outlasts the failover
		{"dies-unreplicated", "sentinel:hardened", 10 * time.Second, "YES (priority)", "replica-priority"},
		{"dies-unreplicated", "sentinel:hardened", 3 * time.Second, "YES (8s, priority)", "replica-priority"}, // this lease ends before the failover
		{"hangs", "sentinel:hardened", 3 * time.Second, "YES", "the fault ends after 3."},
		{"restarts", "sentinel:persistence=everysec", 3 * time.Second, "YES", "the fault ends after 1."},
		{"planned-failover", "sentinel:hardened", 3 * time.Second, "YES", ""},
		{"planned-failover", "sentinel:pause_writes=true", 3 * time.Second, "no", ""},
		{"slow", "sentinel", 3 * time.Second, "YES (overload)", ""},
		{"minority-clock", "redlock", 3 * time.Second, "YES", "the cut ends"},
		{"restarts", "sentinel:persistence=everysec:min_replicas=1", 3 * time.Second, "YES", "the fault ends after 1."},
		{"loses-power", "sentinel:persistence=always", 3 * time.Second, "YES", "the fault ends after 1."},
		{"hangs", "sentinel:min_replicas=1:down_after=5s", 3 * time.Second, "YES", "the fault ends after 5."},
		{"restarts-empty", "single:stock:restart_delay=3s", 3 * time.Second, "no", ""},
		{"flushed", "single:hardened", 3 * time.Second, "YES", ""},
		{"clock-jump", "redlock:hardened", 3 * time.Second, "YES (race)", "ask at once"},
		{"loses-power", "redlock", 3 * time.Second, "YES (race)", "ask at once"},
		{"restarts-empty", "redlock:hardened", 3 * time.Second, "no", ""},
		{"restarts", "single:persistence=everysec", 3 * time.Second, "YES (slow disk)", "the disk is slow"},
		{"restarts", "single:persistence=always", 3 * time.Second, "no", ""},
		{"restarts", "redlock:persistence=everysec", 3 * time.Second, "YES (race, slow disk)", "the disk is slow"},
		{"dies-unreplicated", "sentinel:down_after=5s", 3 * time.Second, "not at 3s (YES at 11s)", "TTL of 11s"},
	} {
		s := result.Defaults()
		s.TTL, s.Workload = c.ttl, "payment"
		table := searched(t, s, c.row, c.lock)
		cell := table.cells[0]
		if got := table.shown(holders).Text; got != c.want || !strings.Contains(cell.Search.Way, c.way) || table.gaps() != nil {
			t.Errorf("%s, %s, %s: %s, %+v; gaps: %q", c.row, c.lock, c.ttl, got, cell.Search, table.gaps())
		}
		if c.row == "split" && c.want == "YES" && !strings.Contains(cell.Story, "master") {
			t.Errorf("%s, %s: %s", c.lock, c.ttl, cell.Story)
		}
		mustDamage := c.want != "no" && c.row != "planned-failover" // that overlap is too short for a second charge
		if damage := cell.Data["none"].Damage; (damage > 0) != mustDamage {
			t.Errorf("%s, %s, %s: %d orders were charged twice", c.row, c.lock, c.ttl, damage)
		}
	}
}

// With stock timers, a master that needs a replica gives the lock only after that replica has a full copy.
func TestALongLeaseOutlastsTheCopyToAReplica(t *testing.T) {
	testtier.In(t, testtier.CI)
	const waits = "sentinel:down-after-milliseconds=1000:wait=1:wait_checked=true:wait_on_extend=true"
	if got := searched(t, result.Defaults(), "dies-unreplicated", waits).shown(holders).Text; got != "not at 3s (YES at 12s, priority)" {
		t.Error(got)
	}
}

// The failover of real servers takes another time than that of the simulation.
func TestFailureInAFailoverComesWithOtherTimes(t *testing.T) {
	var downs []string
	for _, a := range searched(t, result.Defaults(), "restarts", "sentinel:persistence=everysec").cells[0].Attempts {
		downs = append(downs, a.Scenario.Faults[0].Down.String())
	}
	slices.Sort(downs)
	if got := strings.Join(downs, " "); got != "1.1s 1.25s 1.4s 1.55s 1.7s 2.2s" {
		t.Error(got)
	}
}

// The client whose lock refuses the first try must leave the work to the two holders.
func TestLateCommandDamagesEachWorkload(t *testing.T) {
	for _, name := range workloads.Names() {
		s := result.Defaults()
		s.Workload = name
		table := searched(t, s, "late-command", "redlock:tries=32")
		if c := table.cells[0]; c.Data["none"].Damage == 0 || table.gaps() != nil {
			t.Errorf("%s: %s without damage; gaps: %q", name, c.Answer, table.gaps())
		}
	}
}

func TestEvictionFollowsTheSettings(t *testing.T) {
	testtier.In(t, testtier.CI)
	for settings, want := range map[string]string{
		"maxmemory=1gb:maxmemory-policy=volatile-lru": "YES, fell false, assumed []",
		"maxmemory=1gb:maxmemory-policy=allkeys-lfu":  "YES, fell true, assumed []",
		"maxmemory=1gb":                            "YES, fell false, assumed [maxmemory-policy volatile-lru]",
		"maxmemory-policy=allkeys-lru":             "YES, fell true, assumed [maxmemory above 0]",
		"maxmemory-policy=noeviction":              "no, fell false, assumed [maxmemory above 0]",
		"maxmemory=1gb:stock":                      "no, fell false, assumed []",
		"maxmemory=0:maxmemory-policy=allkeys-lru": "no limit, fell false, assumed []",
		"appendonly=yes":                           "no limit, fell false, assumed [maxmemory 0]",
	} {
		table := searched(t, result.Defaults(), "evicts paused", "single:"+settings)
		c, e := table.Rows[0].Cells[0], table.shown(holders)
		isGuess := c.State() == result.NoLimit && c.Assumed != nil
		if got := fmt.Sprintf("%s, fell %t, assumed %v", e.Text, c.TokensFell, c.Assumed); got != want || (e.Note != "") != (c.Assumed != nil) || isGuess && c.Safe() {
			t.Errorf("%s: %s; %q", settings, got, e.Note)
		}
	}
}

// The new master takes each SET, but has no replica that could answer the WAIT.
func TestALockThatWaitsForItsOnlyReplicaIsOutTillFixed(t *testing.T) {
	s := result.Defaults()
	table := simulate(t, s, result.Dies, "sentinel:replicas=1:wait=1", "sentinel:replicas=1")
	for i, want := range []result.OutageState{result.TillFixed, result.Limited} {
		if got := table.Row(result.Dies).Cells[i].Outage(s); got.State != want {
			t.Errorf("column %d has the outage %+v, expected the state %d", i, got, want)
		}
	}
}
