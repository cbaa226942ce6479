package table

import (
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"lockchaos/cluster/sim/vtime"
	"lockchaos/internal/column"
	"lockchaos/internal/testtier"
	"lockchaos/results"
	"lockchaos/scenario"
)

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
	cells := table.Rows[0].Cells
	nodes := cells[0].worst.NodeSpecs()
	if len(nodes) != 5 || nodes[0].MaxLag != 5 || nodes[0].Eviction != "volatile-lru" || cells[1].worst.Quorum() != 2 {
		t.Errorf("%+v, and a quorum of %d", nodes, cells[1].worst.Quorum())
	}
	saved, err := json.Marshal(table)
	if err != nil || strings.Contains(string(saved)+string(cells[0].worst.Source), "hush") {
		t.Errorf("%s, %v", saved, err)
	}
	if why := table.TooSlow(); !strings.Contains(why, "down-after of 10s") {
		t.Errorf("the reason to simulate is %q", why)
	}
}

func TestLibraryMeetsALeaseThatOutlastsItsFailover(t *testing.T) {
	table := planned(t, Defaults(), scenario.Local, "dies-unreplicated", "nodes=sentinel python3 my.py:stock")
	c := table.Rows[0].Cells[0]
	outlasts := func(a *attempt) bool { return a.settings.hold() > c.lock.Setup.DownAfter+column.FailoverTime }
	if !slices.ContainsFunc(c.attempts, outlasts) || !slices.ContainsFunc(c.proof.attempts, outlasts) || table.TooSlow() != "" {
		t.Errorf("%d ways, and %d with changes; %s", len(c.attempts), len(c.proof.attempts), table.TooSlow())
	}
}

func TestVolatilePolicySparesTheToken(t *testing.T) {
	table := searched(t, Defaults(), "evicts", "single:maxmemory=1gb:maxmemory-policy=volatile-lru", "single:maxmemory=1gb:maxmemory-policy=allkeys-lfu", "single:maxmemory-policy=allkeys-lru")
	cells := table.Rows[0].Cells
	if !cells[0].failed() || cells[0].TokensFell || !cells[1].TokensFell || !cells[2].safe() {
		t.Errorf("%+v\n%+v\n%+v", cells[0], cells[1], cells[2])
	}
}

func TestOutageIsNoRemedy(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	s := Defaults()
	s.Seeds = 0
	table := planned(t, s, scenario.Simulation, "dies-unreplicated", "sentinel:down-after-milliseconds=3000")
	samples, err := table.simulateCell(func(f func()) { vtime.Bubble(t, f) }, table.Rows[0].Cells[0])
	if err := errors.Join(err, table.Count(samples)); err != nil {
		t.Fatal(err)
	}
	drive(t, table, func([]*results.Assessment) {})
	if got := table.LinesToChange()[1]; !strings.Contains(got, "WAIT 2") || strings.Contains(got, "min-replicas-to-write 2") {
		t.Error(got)
	}
}

func TestLinesToChange(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	s := Defaults()
	s.Seeds = 0
	table := planned(t, s, scenario.Simulation, "restarts restarts-empty loses-power evicts paused", "single:maxmemory=2gb:maxmemory-policy=volatile-lru")
	var samples []Sample
	for c := range table.cells() {
		found, err := table.simulateCell(func(f func()) { vtime.Bubble(t, f) }, c)
		if err != nil {
			t.Fatal(err)
		}
		samples = append(samples, found...)
	}
	if err := table.Count(samples); err != nil {
		t.Fatal(err)
	}
	table.Read(nil)
	if got := table.LinesToChange(); !strings.Contains(got[1], "No run proved a change for a restart") {
		t.Errorf("before the runs: %q", got)
	}
	drive(t, table, func([]*results.Assessment) {})
	saved, err := json.Marshal(table)
	if err != nil {
		t.Fatal(err)
	}
	var read Table
	if err := json.Unmarshal(saved, &read); err != nil {
		t.Fatal(err)
	}
	want := []string{
		"appendonly yes: for a restart.",
		"restart a server only after a TTL (here 3s): for an empty restart.",
		"appendonly yes + appendfsync always: for a power loss.",
		"maxmemory-policy noeviction: for an eviction.",
		procedures[0].words,
		"No setting helps against a paused holder: the lock also failed with all safeguards.",
	}
	if got := read.LinesToChange(); !slices.Equal(got[1:], want) {
		t.Errorf("%q", got)
	}
}
