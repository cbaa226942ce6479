package deployment

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/engine/experiment"
)

func writeConfs(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"redis.conf":    "requirepass hush\ndir /hush\nsave 60 1\nmaxmemory 2gb\nmaxmemory-policy volatile-ttl\nmin-slaves-to-write 1\nmin-slaves-max-lag 5\n",
		"disk.conf":     "save 3600 1 300 100 60 10000\nstop-writes-on-bgsave-error yes\nlua-time-limit 100\nmaxclients 10000\nrepl-timeout 5\n",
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
		"redlock:hardened":                   {"appendonly yes", "tries=1 (redsync has 32)"},
		"redlock:stock":                      {"ran with: appendonly no, maxmemory 0, our token in the runs with a fence (token=quorum)."},
		"single:stock:persistence=snapshots": {"ran with: appendonly no, save 3600 1 300 100 60 10000, maxmemory 0."},
		"sentinel:stock":                     {"min-replicas-to-write 0, down-after-milliseconds 30000, failover-timeout 180000"},
		fromFiles: {
			"maxmemory 2gb, maxmemory-policy volatile-lru, min-replicas-to-write 1, min-replicas-max-lag 5, down-after-milliseconds 10000", "num-slaves 1",
			"read, not tried: save 60 1 (snapshots count as no persistence), maxmemory-policy volatile-ttl (ran with volatile-lru), quorum 1 (ran with 2).",
		},
		"sentinel:config=disk.conf": {"read, not tried: save 3600 1 300 100 60 10000 (snapshots count as no persistence), " +
			"stop-writes-on-bgsave-error yes (no snapshot fails), busy-reply-threshold 100 (no script is slow), repl-timeout 5."},
		fromFiles + ":hardened:replicas=3":                {"maxmemory-policy noeviction, min-replicas-to-write 1, min-replicas-max-lag 1", "num-slaves 3", "a restart waits 13s"},
		fromFiles + ":min-slaves-max-lag=0":               {"min-replicas-to-write 1 (ran with 0)"},
		"single:appendonly=no:hardened":                   {"with: appendonly no"},
		"single:appendonly=yes:config=redis.conf":         {"with: appendonly yes, maxmemory 2gb", "gave no value: appendfsync everysec.", "min-replicas-to-write 1 (this lock has no replicas)"},
		"single:maxmemory-policy=allkeys-lru":             {"gave no value: appendonly no, maxmemory above 0."},
		"single:maxmemory=0:maxmemory-policy=allkeys-lru": {"(maxmemory 0 evicts nothing)"},
		"single:maxmemory=1gb:hardened":                   {"ran with: appendonly yes, appendfsync always, no-appendfsync-on-rewrite no, maxmemory 1gb, maxmemory-policy noeviction"},
		"single:appendonly=yes:appendfsync=always":        {"gave no value: no-appendfsync-on-rewrite no, maxmemory 0."},
		"managed:maxmemory-policy=noeviction":             {"maxmemory-policy noeviction"},
		"sentinel:down-after-milliseconds=200":            {"200 (ran with 1000)"},
		"nodes=sentinel python3 my.py:stock:replicas=1":   {"num-slaves 1"},

		"single:appendonly=yes:appendfsync=always:no-appendfsync-on-rewrite=yes": {"appendfsync always (ran with everysec)"},
	} {
		c, err := parse(text, usual)
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(c.SettingsTaken(), " ")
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
		"single:nodes=3":                         "expected nodes=managed",
		"redlock:nodes=2":                        "expected 3 to 7",
		"sentinel:replicas=0":                    "expected 1 to 5",
		"sentinel:replicas=1:wait=2":             "expected 0 to 1",
		"sentinel:min-replicas-to-write=3":       "would refuse every write",
		"redlock:nodes=managed":                  "only a lock for one Redis can run behind one address",
		"managed:lag=maybe":                      "expected true or false",
		"managed:gap=0s":                         "gap",
		"single:gap=1s":                          `unknown setting "gap"`,
		"etcd:stock":                             `unknown setting "stock"`,
	} {
		if _, err := parse(text, usual); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%s: %v, expected %q", text, err, says)
		}
	}
}

// A name of Redis would give the default down-after of 30s to a hardened deployment.
func TestFurtherSettingsChangeNothingElse(t *testing.T) {
	more := []string{"appendfsync=always", "appendonly=yes", "min-replicas-max-lag=1", "min-replicas-to-write=2", "down-after-milliseconds=4000", "wait=2"}
	for text, want := range map[string]string{
		"sentinel:hardened": "sentinel:hardened:persistence=always:min_replicas=2:down_after=4000ms:wait=2",
		"sentinel:stock":    "sentinel:stock:" + strings.Join(more, ":"),
	} {
		c, err := parse(text, usual)
		if err != nil || c.TextWith(more...) != want {
			t.Errorf("%s: %s, %v", text, c.TextWith(more...), err)
		}
	}
}

func TestFlagsFillWhatTheLockLeavesOpen(t *testing.T) {
	writeConfs(t)
	given := experiment.Servers{TTL: experiment.Given(usual.TTL.Value), Persistence: experiment.Given("always"), DownAfter: experiment.Given(5 * time.Second)}
	for text, want := range map[string]string{
		"single:stock":   "always 0s false",
		"redlock:stock":  "always 0s false",
		"sentinel":       "always 5s false",
		"sentinel:stock": "always 5s true",
		"sentinel:stock:down_after=7s:persistence=none": "none 7s true",
		"sentinel:appendonly=yes":                       "everysec 5s true",
		"sentinel:maxmemory=1gb":                        "always 5s true",
		fromFiles:                                       "always 10s true",
	} {
		c, err := parse(text, given)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(c.Setup.Persistence, " ", c.Setup.DownAfter, " ", c.Setup.StockTimers); got != want {
			t.Errorf("%s: got %s, expected %s", text, got, want)
		}
		if assumed := c.Theirs.AssumedOf("appendonly", "down-after-milliseconds"); assumed != nil {
			t.Errorf("%s: %q was given, not assumed", text, assumed)
		}
	}
}
