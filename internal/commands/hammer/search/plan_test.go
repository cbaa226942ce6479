package search

import (
	"encoding/json"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

// planned returns a plan with only some rows.
func planned(t *testing.T, s Settings, world, rows string, locks ...string) *Plan {
	t.Helper()
	p, err := planRows(s, world, locks, strings.Fields(rows)...)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func planRows(s Settings, world string, locks []string, ids ...string) (*Plan, error) {
	p, err := withoutRows(s, world, locks)
	if err != nil {
		return nil, err
	}
	p.chooseRows(nil)
	p.rows = slices.DeleteFunc(p.rows, func(r *row) bool { return len(ids) > 0 && !slices.Contains(ids, r.id) })
	return p, p.addCells()
}

func bubbleOf(t *testing.T) func(func()) { return func(f func()) { vtime.Bubble(t, f) } }

func simulatorOf(t *testing.T) simulator {
	return func(d *draft, seed int64) (checker.Exclusion, error) { return d.simulate(bubbleOf(t), seed) }
}

// searched reports whether a way breaks the lock of a cell, and what that way needs.
func (c *Cell) searched(t *testing.T) (bool, *tally.Condition) {
	t.Helper()
	found, err := search(simulatorOf(t), c.row, c.lock)
	if err != nil || found.Answer == checker.Unclear {
		t.Fatalf("%s, %s: %s, %v", c.Lock.Name, c.row.id, found.Answer, err)
	}
	return found.Answer.Failed(), worst(c.row, c.lock, &way{picks: found.Picks}).condition
}

// Each row applies to a cluster, unless it needs other servers. Redlock over its masters appears only with it.
func TestClusterRows(t *testing.T) {
	testtier.In(t, testtier.Main)
	table := planned(t, Defaults(), scenario.Local, "", "single", "cluster")
	for _, r := range table.Locks[1].Cases {
		isOther := r.Fault.Moves || slices.Contains([]*catalogue.Fault{catalogue.CrashWithSettings, catalogue.ReturningMaster, catalogue.WakingMaster, catalogue.HealingPartition}, r.Fault)
		if skip := r.Skip; (skip != nil) != isOther && !r.Fault.SetsWorkerClock {
			t.Errorf("%s on the cluster: %+v", r.Fault.Name, skip)
		}
	}
	for _, id := range []string{"slot-moves", "cluster-redlock"} {
		if got := table.Locks[0].Cases[slices.IndexFunc(table.rows, func(r *row) bool { return r.id == id })].Skip.Why; got != "it needs a Redis Cluster" {
			t.Errorf("%s on one Redis: %q", id, got)
		}
	}
	if without := planned(t, Defaults(), scenario.Local, "", "single"); len(without.rows) != len(table.rows)-1 {
		t.Errorf("%d rows without a cluster, and %d with one", len(without.rows), len(table.rows))
	}
	if _, err := planRows(Defaults(), scenario.Simulation, []string{"cluster"}); err == nil {
		t.Error("the simulation accepts a cluster")
	}
}

func TestNoRowOfAReviewIsUntried(t *testing.T) {
	testtier.In(t, testtier.CI)
	table, err := planRows(Defaults(), scenario.Local, []string{"etcd", "postgres", "postgres:hardened", "postgres-transaction", "postgres:standby=false"})
	if err != nil {
		t.Fatal(err)
	}
	canSetClocks := runtime.GOOS == "linux" && runtime.GOARCH == "amd64"
	for _, l := range table.Locks {
		for _, c := range l.Cases {
			if c.Skip != nil && !c.Skip.Impossible && (canSetClocks || !strings.Contains(c.Fault.Stored(), "clock") && !c.Fault.SetsWorkerClock) {
				t.Errorf("%s, %s: %s", c.Fault.Name, c.Lock.Name, c.Skip.Why)
			}
		}
	}
}

// Each text is a part of a scenario that the cell runs on real servers.
func TestFaultsOfMembers(t *testing.T) {
	testtier.In(t, testtier.CI)
	for _, c := range []struct{ row, lock, want string }{
		{"dies", "etcd", "crash-node nodes: - n2"},
		{"planned-failover", "etcd", "how: command"},
		{"restarts-empty", "etcd", "empty: true"},
		{"loses-power", "etcd", "power-loss nodes: - all"},
		{"split", "etcd", "hosts: - w1 nodes: - n1 "},
		{"split", "etcd", "hosts: - w1 nodes: - n2 "},
		{"hangs", "etcd", "hold hosts: - w1 nodes: - n1 - n3"},
		{"cut-off", "etcd", "latency: 20ms"},
		{"no-fault", "etcd", "request_timeout: 1s"},
		{"no-fault", "etcd:request_timeout=5s", "request_timeout: 5s"},
		{"no-fault", "etcd:down_after=2s", "down_after: 2s"},
		{"dies", "postgres", "hosts: - n2 nodes: - n1"},
		{"no-fault", "postgres", "standby: true"},
		{"no-fault", "postgres:hardened", "keepalive: 3s"},
		{"no-fault", "postgres:hardened", "min_replicas: 1"},
	} {
		var all []string
		for _, s := range planned(t, Defaults(), scenario.Local, c.row, c.lock).Scenarios() {
			all = append(all, strings.Join(strings.Fields(string(s.Source)), " "))
		}
		if !strings.Contains(strings.Join(all, "\n"), c.want) {
			t.Errorf("%s, %s: no scenario has %q:\n%s", c.row, c.lock, c.want, strings.Join(all, "\n"))
		}
	}
}

// A lock must not pass because its holder is more careful, or is hit at a better moment.
func TestAllLocksGetTheSameHolder(t *testing.T) {
	table := planned(t, Defaults(), scenario.Local, "cut-off paused-early paused late-write", "single", "sentinel:hardened", "redlock", "etcd", "postgres", "./host")
	for cells := range slices.Chunk(table.Cells, len(table.locks)) {
		first := cells[0].Attempts[0].Scenario
		for _, c := range cells {
			moments := func(s *scenario.Scenario) (all []string) {
				for _, f := range s.Faults {
					all = append(all, f.Kind, f.From.String(), f.Until.String())
				}
				return all
			}
			if !reflect.DeepEqual(c.Attempts[0].Scenario.Workload, first.Workload) || !slices.Equal(moments(c.Attempts[0].Scenario), moments(first)) {
				t.Errorf("%s, %s:\n%s\nbut:\n%s", c.row.id, c.Lock.Name, c.Attempts[0].Scenario.Source, first.Source)
			}
		}
	}
	for _, id := range []string{"paused", "late-write"} {
		for _, f := range planned(t, Defaults(), scenario.Local, id, "single").Cells[0].Attempts[0].Scenario.Faults {
			if f.From.String() != "before w1 writes" {
				t.Errorf("%s: %s starts %s, so the last check of a holder may notice it", id, f.Kind, f.From)
			}
		}
	}
}

func TestSlowestSearchComesFirst(t *testing.T) {
	all := planned(t, Defaults(), scenario.Local, "paused split", "single", "sentinel:hardened", "etcd").Simulated()
	if len(all) != 4 || all[0].Fault != catalogue.Partition || all[3].Lock.Name != "single" {
		t.Errorf("%d cells, and the first is %s", len(all), all[0].Attempts[0].Scenario.Name)
	}
}

func TestDownAfterIsNeverZero(t *testing.T) {
	s := Defaults()
	s.DownAfter = 0
	if _, err := planRows(s, scenario.Simulation, []string{"sentinel"}); err == nil {
		t.Error("a down-after of 0s was accepted")
	}
}

func writeConfs(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"redis.conf":    "requirepass hush\ndir /hush\nsave 60 1\nmaxmemory 2gb\nmaxmemory-policy volatile-ttl\nmin-slaves-to-write 1\nmin-slaves-max-lag 5\n",
		"sentinel.conf": "sentinel monitor hush hush.invalid 6379 1\nsentinel down-after-milliseconds hush 10000\nsentinel known-replica hush hush.invalid 6380\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

const fromFiles = "sentinel:config=redis.conf:config=sentinel.conf"

func TestFilesReachTheServersWithoutTheirSecrets(t *testing.T) {
	writeConfs(t)
	table := planned(t, Defaults(), scenario.Local, "dies", fromFiles, "redlock:nodes=3")
	cells := table.Cells
	nodes := cells[0].Attempts[0].Scenario.NodeSpecs()
	if len(nodes) != 5 || nodes[0].MaxLag != 5 || nodes[0].Eviction != "volatile-lru" || cells[1].Attempts[0].Scenario.Quorum() != 2 {
		t.Errorf("%+v, and a quorum of %d", nodes, cells[1].Attempts[0].Scenario.Quorum())
	}
	saved, err := json.Marshal(table.Locks)
	if err != nil || strings.Contains(string(saved)+string(cells[0].Attempts[0].Scenario.Source), "hush") {
		t.Errorf("%s, %v", saved, err)
	}
	if why := table.tooSlow(); !strings.Contains(why, "down-after of 10s") {
		t.Errorf("the reason to simulate is %q", why)
	}
}

func TestLibraryMeetsALeaseThatOutlastsItsFailover(t *testing.T) {
	table := planned(t, Defaults(), scenario.Local, "dies-unreplicated", "nodes=sentinel python3 my.py:stock")
	c := table.Cells[0]
	outlasts := func(a *Attempt) bool { return a.Settings.Hold() > c.lock.Setup.DownAfter+deployment.FailoverTime }
	if !slices.ContainsFunc(c.Attempts, outlasts) || !slices.ContainsFunc(c.Proof.Attempts, outlasts) || table.tooSlow() != "" {
		t.Errorf("%d ways, and %d with changes; %s", len(c.Attempts), len(c.Proof.Attempts), table.tooSlow())
	}
}

// Our token checks the lock once more after each acquire, which a team that uses redsync does not.
func TestOnlyFencesGetOurToken(t *testing.T) {
	p := planned(t, Defaults(), scenario.Simulation, "paused", "redlock", "redlock:token=quorum")
	for _, c := range p.Cells {
		isAsked := c.lock.Changed
		for _, g := range p.Guards {
			if token := c.Attempts[0].ScenarioOf(g.Name).Lock.Token; (token != "") != (g.Tokens || isAsked) {
				t.Errorf("%s, %s: the token is %q", c.Lock.Name, g.Name, token)
			}
		}
	}
}
