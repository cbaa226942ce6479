package confirm

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/workloads"
)

func TestCellsFollowTheSettings(t *testing.T) {
	testtier.In(t, testtier.Long)
	long := func(s *search.Settings) { s.TTL = 10 * time.Second }
	for _, c := range []struct {
		row, lock, want string
		set             func(*search.Settings)
	}{
		{"loses-power", "single", "one-holder", func(s *search.Settings) { s.Persistence = "always" }},
		{"loses-power", "single:persistence=always", "one-holder", nil},
		{"loses-power", "single:restart_delay=3s", "one-holder", nil},
		{"loses-power", "single:restart_delay=1s", "two-holders", nil},
		{"dies", "sentinel", "one-holder", func(s *search.Settings) { s.DownAfter = 30 * time.Second }},
		{"dies-unreplicated", "sentinel:down_after=5s", "one-holder", nil}, // the lease ends first
		{"dies-unreplicated", "sentinel:wait=1", "one-holder", nil},
		{"split", "sentinel", "two-holders", func(s *search.Settings) { s.DownAfter = 20 * time.Second }},
		{"split", "sentinel:min_replicas=1:down_after=5s", "one-holder", nil},
		{"split", "sentinel:hardened", "one-holder", long},
		{"minority-restart", "redlock:hardened:restart_delay=1s", "two-holders", nil},
		{"paused", "redlock", "two-holders", func(s *search.Settings) { s.TTL, s.Work, s.Hosts = 20*time.Second, 2*time.Second, 5 }},
	} {
		s := search.Defaults()
		if c.set != nil {
			c.set(&s)
		}
		if table := simulate(t, s, c.row, c.lock); table.shown() != c.want || table.gaps() != nil {
			t.Errorf("%s, %s: %q, expected %q; gaps: %q", c.row, c.lock, table.shown(), c.want, table.gaps())
		}
	}
}

// If two holders did no damage, the table would praise guards that were never needed.
func TestEachWorkloadShowsDamage(t *testing.T) {
	testtier.In(t, testtier.Long)
	for _, name := range workloads.Names() {
		for _, row := range []string{"paused", "late-write", "clock-jump"} {
			s := search.Defaults()
			s.Workload = name
			table := simulate(t, s, row, "single")
			for i, g := range table.Guards {
				want := tally.DataRight
				if i == 0 || g.Weak {
					want = tally.DataWrong
				}
				if got := table.Locks[0].Protection(g).State; got != want {
					t.Errorf("%s, %s, %s: %d, expected %d; gaps: %q", name, row, g.Name, got, want, table.gaps())
				}
			}
		}
	}
}

// A delayed restart must begin with the power loss, however long the holder works before its rival asks.
func TestPowerLossKeepsTheServerDown(t *testing.T) {
	s := search.Defaults()
	s.Workload, s.TTL, s.Work = "nightly", 10*time.Second, 2*time.Second
	table := simulate(t, s, "loses-power", "sentinel:hardened")
	if got := table.shown(); got != "one-holder" {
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
		{"split", waitsOnce, 3 * time.Second, "two-holders", "long work"},
		{"split", waitsOnce, 10 * time.Second, "two-holders", "long work"},
		{"split", "sentinel:hardened", 3 * time.Second, "two-holders", "one side has"},
		{"split", "sentinel:min_replicas=1:down_after=5s", 10 * time.Second, "two-holders", "the acquire"}, // a lock from within the lag outlasts the failover
		{"dies-unreplicated", "sentinel:hardened", 10 * time.Second, "two-holders (priority)", "replica-priority"},
		{"dies-unreplicated", "sentinel:hardened", 3 * time.Second, "two-holders (8s, priority)", "replica-priority"}, // this lease ends before the failover
		{"dies-unreplicated", "sentinel:wait=1:wait_checked=false", 3 * time.Second, "two-holders", ""},
		{"hangs", "sentinel:hardened", 3 * time.Second, "two-holders", "the fault ends after 3."},
		{"restarts", "sentinel:persistence=everysec", 3 * time.Second, "two-holders", "the fault ends after 1."},
		{"planned-failover", "sentinel:hardened", 3 * time.Second, "two-holders", ""},
		{"planned-failover", "sentinel:pause_writes=true", 3 * time.Second, "one-holder", ""},
		{"slow", "sentinel", 3 * time.Second, "two-holders (overload)", ""},
		{"minority-clock", "redlock", 3 * time.Second, "two-holders", "the partition heals"},
		{"restarts", "sentinel:persistence=everysec:min_replicas=1", 3 * time.Second, "two-holders", "the fault ends after 1."},
		{"loses-power", "sentinel:persistence=always", 3 * time.Second, "two-holders", "the fault ends after 1."},
		{"hangs", "sentinel:min_replicas=1:down_after=5s", 3 * time.Second, "two-holders", "the fault ends after 5."},
		{"restarts-empty", "single:stock:restart_delay=3s", 3 * time.Second, "one-holder", ""},
		{"flushed", "single:hardened", 3 * time.Second, "two-holders", ""},
		{"clock-jump", "redlock:hardened", 3 * time.Second, "two-holders (race)", "ask at once"},
		{"loses-power", "redlock", 3 * time.Second, "two-holders (race)", "ask at once"},
		{"restarts-empty", "redlock:hardened", 3 * time.Second, "one-holder", ""},
		{"restarts", "single:persistence=everysec", 3 * time.Second, "two-holders (slow disk)", "the disk is slow"},
		{"restarts", "single:persistence=always", 3 * time.Second, "one-holder", ""},
		{"restarts", "redlock:persistence=everysec", 3 * time.Second, "two-holders (race, slow disk)", "the disk is slow"},
		{"dies-unreplicated", "sentinel:down_after=5s", 3 * time.Second, "two-holders (11s)", "TTL of 11s"},
	} {
		s := search.Defaults()
		s.TTL, s.Workload = c.ttl, "payment"
		table := searched(t, s, c.row, c.lock)
		cell := table.cells[0]
		if got := table.shown(); got != c.want || !strings.Contains(cell.Ways.Way, c.way) || table.gaps() != nil {
			t.Errorf("%s, %s, %s: %s, %+v; gaps: %q", c.row, c.lock, c.ttl, got, cell.Ways, table.gaps())
		}
		if c.row == "split" && c.want == "two-holders" && !strings.Contains(cell.Story, "master") {
			t.Errorf("%s, %s: %s", c.lock, c.ttl, cell.Story)
		}
		mustDamage := c.want != "one-holder" && c.row != "planned-failover" // that overlap is too short for a second charge
		if damage := cell.Data["none"].Damage; (damage > 0) != mustDamage {
			t.Errorf("%s, %s, %s: %d orders were charged twice", c.row, c.lock, c.ttl, damage)
		}
	}
}

// With stock timers, a master that needs a replica gives the lock only after that replica has a full copy.
func TestALongLeaseOutlastsTheCopyToAReplica(t *testing.T) {
	testtier.In(t, testtier.CI)
	const waits = "sentinel:down-after-milliseconds=1000:wait=1:wait_checked=true:wait_on_extend=true"
	if got := searched(t, search.Defaults(), "dies-unreplicated", waits).shown(); got != "two-holders (12s, priority)" {
		t.Error(got)
	}
}

// The failover of real servers takes another time than that of the simulation.
func TestFailureInAFailoverComesWithOtherTimes(t *testing.T) {
	var downs []string
	for _, a := range searched(t, search.Defaults(), "restarts", "sentinel:persistence=everysec").cells[0].Attempts {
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
		s := search.Defaults()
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
		"maxmemory=1gb:maxmemory-policy=volatile-lru": "two-holders, fell false, assumed []",
		"maxmemory=1gb:maxmemory-policy=allkeys-lfu":  "two-holders, fell true, assumed []",
		"maxmemory=1gb":                            "two-holders, fell false, assumed [maxmemory-policy volatile-lru]",
		"maxmemory-policy=allkeys-lru":             "two-holders, fell true, assumed [maxmemory above 0]",
		"maxmemory-policy=noeviction":              "one-holder, fell false, assumed [maxmemory above 0]",
		"maxmemory=1gb:stock":                      "one-holder, fell false, assumed []",
		"maxmemory=0:maxmemory-policy=allkeys-lru": "one-holder, fell false, assumed []",
		"appendonly=yes":                           "one-holder, fell false, assumed [maxmemory 0]",
	} {
		table := searched(t, search.Defaults(), "evicts", "single:"+settings)
		c, isNoted := table.cells[0], strings.Contains(terminal(t, table), "We assumed these settings, because you gave no value")
		if got := fmt.Sprintf("%s, fell %t, assumed %v", table.shown(), c.TokensFell, c.Assumed); got != want || isNoted != (c.Assumed != nil) {
			t.Errorf("%s: %s; noted: %t", settings, got, isNoted)
		}
	}
}
