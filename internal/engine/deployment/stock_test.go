package deployment

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/engine/experiment"
)

func TestOnlyPlainBuiltInLocksAreStock(t *testing.T) {
	const ours = "everysec 0s map[breaker:true token:quorum]"
	for text, want := range map[string]string{
		"single":                    "none 0s map[]",
		"sentinel":                  "none 1s map[]",
		"sentinel:wait=1":           "none 1s map[wait:1 wait_checked:true]",
		"cluster":                   "none 1s map[]",
		"redsync-single":            "none 0s map[tries:32]",
		"cluster-redlock":           "none 1s map[tries:32]",
		"redlock":                   "none 0s map[token:quorum tries:32]",
		"redlock:tries=2":           "none 0s map[token:quorum tries:2]",
		"redlock:maxmemory=1gb":     "none 0s map[token:quorum tries:32]",
		"redlock:stock:hardened":    "none 0s map[token:quorum tries:32]",
		"redlock:hardened":          ours,
		"redsync-single:hardened":   "always 0s map[]",
		"redis-py@6.0.0":            "everysec 0s map[]",
		"nodes=sentinel python3 my": "everysec 1s map[]",
	} {
		c, err := parse(text, usual)
		if err != nil {
			t.Fatal(err)
		}
		s := c.Scenario()
		if got := fmt.Sprint(s.Nodes.Persistence, " ", s.Nodes.DownAfter.D(), " ", s.Lock.Options.Map()); got != want {
			t.Errorf("%s:\n     got %s\nexpected %s", text, got, want)
		}
	}
}

func TestStockColumnNamesEachDifference(t *testing.T) {
	given := experiment.Servers{TTL: experiment.Given(8 * time.Second), Persistence: experiment.Given("everysec"), DownAfter: experiment.Given(5 * time.Second)}
	const replicas = "repl-ping-replica-period 1 (default 10), repl-diskless-sync-delay 0 (default 5)"
	const sentinels = "failover-timeout 2s (default 3m), TILT 0.5s (default 30s), parallel-syncs 2 (default 1), Sentinels poll faster, " + replicas
	for _, c := range []struct {
		text string
		s    experiment.Servers
		want string
	}{
		{"single", usual, "single is stock, except: no snapshots."},
		{"single:persistence=snapshots:restart_delay=1s", given, "single (persistence=snapshots:restart_delay=1s) is stock, except: a restart waits 1s."},
		{"single", given, "single is stock, except: no snapshots, appendonly yes."},
		{"single:restart_delay=auto", usual, "single (restart_delay=auto) is stock, except: no snapshots, a restart waits 3s."},
		{"sentinel", usual, "sentinel is stock, except: no snapshots, down-after 1s (default 30s), " + sentinels + "."},
		{"sentinel", given, "sentinel is stock, except: no snapshots, appendonly yes, down-after 5s (default 30s), " + sentinels + "."},
		{"cluster", usual, "cluster is stock, except: no snapshots, cluster-node-timeout 500ms (default 15s), the client reloads its slots after 100ms (default 1m), " + replicas + "."},
		{"redlock", usual, "redlock is stock, except: no snapshots, a TTL of 3s (default 8s), our token in the runs with a fence (token=quorum)."},
		{"redlock:token=none", given, "redlock (token=none) is stock, except: no snapshots, appendonly yes, token=none."},
	} {
		column, err := parse(c.text, c.s)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(column.SettingsTaken(), " "); got != c.want {
			t.Errorf("\n     got %s\nexpected %s", got, c.want)
		}
	}
}
