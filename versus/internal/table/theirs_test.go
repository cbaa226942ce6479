package table

import (
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"lockchaos/cluster/sim/vtime"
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

func TestSettingsTaken(t *testing.T) {
	writeConfs(t)
	for text, says := range map[string][]string{
		"redlock":        {"appendonly yes", "allkeys-lru", "tries=1 (redsync has 32)", "fail_fast=true"},
		"redlock:stock":  {"ran with: appendonly no, maxmemory 0, token=quorum."},
		"sentinel:stock": {"min-replicas-to-write 0, down-after-milliseconds 30000"},
		fromFiles: {
			"maxmemory 2gb, maxmemory-policy volatile-lru, min-replicas-to-write 1, min-replicas-max-lag 5, down-after-milliseconds 10000", "num-slaves 1",
			"read, not tried: save 60 1 (snapshots count as no persistence), maxmemory-policy volatile-ttl (ran with volatile-lru), quorum 1 (ran with 2).",
		},
		fromFiles + ":hardened:replicas=3":              {"maxmemory-policy noeviction, min-replicas-to-write 1, min-replicas-max-lag 1", "num-slaves 3", "a restart waits 13s"},
		fromFiles + ":min-slaves-max-lag=0":             {"min-replicas-to-write 1 (ran with 0)"},
		"single:appendonly=no:hardened":                 {"with: appendonly no"},
		"single:appendonly=yes:config=redis.conf":       {"appendonly yes, appendfsync everysec", "min-replicas-to-write 1 (this lock has no replicas)"},
		"single:maxmemory-policy=allkeys-lru":           {"(maxmemory 0 evicts nothing)"},
		"sentinel:down-after-milliseconds=200":          {"200 (ran with 1000)"},
		"nodes=sentinel python3 my.py:stock:replicas=1": {"num-slaves 1"},

		"single:appendonly=yes:appendfsync=always:no-appendfsync-on-rewrite=yes": {"appendfsync always (ran with everysec)"},
	} {
		l, err := newLock(text, Defaults())
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(l.SettingsTaken(), " ")
		if slices.ContainsFunc(says, func(part string) bool { return !strings.Contains(got, part) }) {
			t.Errorf("%s\nexpected %q", got, says)
		}
	}
}

func TestBadSettingsOfRedis(t *testing.T) {
	for text, says := range map[string]string{
		"single:config=absent.conf":              "absent.conf: no such file",
		"single:config=.":                        "expected a file",
		"single:maxmemory=2Gi":                   `maxmemory is "2Gi"`,
		"single:maxmemory_policy=noeviction":     "did you mean maxmemory-policy?",
		"single:persistence=none:appendonly=yes": "appendonly is given twice",
		"single:nodes=3":                         `unknown setting "nodes"`,
		"redlock:nodes=2":                        "expected 3 to 7",
		"sentinel:replicas=0":                    "expected 1 to 5",
		"sentinel:replicas=1:wait=2":             "expected 0 to 1",
		"sentinel:min-replicas-to-write=3":       "would refuse each write",
		"etcd:stock":                             `unknown setting "stock"`,
	} {
		if _, err := newLock(text, Defaults()); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%s: %v, expected %q", text, err, says)
		}
	}
}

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
	outlasts := func(a *attempt) bool { return a.settings.hold() > c.lock.Setup.DownAfter+failoverTime }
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
		"No setting helps against a paused holder: the lock also failed with all safeguards.",
	}
	if got := read.LinesToChange(); !slices.Equal(got[1:], want) {
		t.Errorf("%q", got)
	}
}
