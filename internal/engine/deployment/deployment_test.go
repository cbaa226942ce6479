package deployment

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/engine/experiment"
)

var usual = experiment.Servers{TTL: experiment.Given(3 * time.Second)}

func TestColumns(t *testing.T) {
	for text, want := range map[string]string{
		"single":                                 "single | single | 1 | ",
		"single:hardened":                        "single-hardened | hardened single | 1 | appendfsync always, noeviction, a restart waits 3s",
		"single:persistence=none:hardened":       "single-persistence-none-hardened | single (persistence=none:hardened) | 1 | noeviction, a restart waits 3s",
		"sentinel:wait=2":                        "sentinel-wait-2 | sentinel (wait=2) | 3 | WAIT 2",
		"sentinel:hardened:wait=0":               "sentinel-hardened-wait-0 | sentinel (hardened:wait=0) | 3 | appendonly yes, min-replicas-to-write 1, down-after 3s, noeviction, a restart waits 6s",
		"redlock:hardened":                       "redlock-hardened | hardened redlock | 5 | appendonly yes, one attempt for each acquire (tries=1), deadlines and a circuit breaker for each server (breaker), noeviction, a restart waits 3s",
		"etcd":                                   "etcd | etcd | 3 | keepalives give up after 20s, request timeout 1s",
		"postgres":                               "postgres | postgres | 2 | ",
		"postgres:hardened":                      "postgres-hardened | hardened postgres | 2 | synchronous standby, keepalives give up after 3s, request timeout 1s",
		"nodes=5 python3 my.py a:b:hardened":     "my-hardened | hardened my | 5 | appendonly yes, noeviction, a restart waits 3s",
		"redisson@4.8.0:nodes=sentinel:hardened": "redisson-4-8-0-watchdog-hardened | Redisson 4.8.0 (nodes=sentinel:hardened) | 3 | appendonly yes, min-replicas-to-write 1, down-after 3s, noeviction, a restart waits 6s",
	} {
		c, err := parse(text, usual)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		if got := fmt.Sprintf("%s | %s | %d | %s", c.Name, c.Label(), c.Machines, strings.Join(c.Safeguards(), ", ")); got != want {
			t.Errorf("%s:\n     got %s\nexpected %s", text, got, want)
		}
	}
}

func TestOneLockOnSeveralKindsOfServers(t *testing.T) {
	for _, x := range []struct{ locks, nodes, want string }{
		{"./my", "1,sentinel, 5", "my-1 my (one Redis) 1, my-sentinel my (Sentinel) 3, my-5 my (5 Redis) 5, "},
		{"single,./my:hardened", "3", "single single 1, my-hardened hardened my 3, "},
		{"./my:nodes=5,./my:nodes=3:hardened", "", "my my 5, my-hardened hardened my 3, "},
		{"redisson@4.8.0", "sentinel", "redisson-4-8-0-watchdog Redisson 4.8.0 (nodes=sentinel) 3, "},
		{"./my", "etcd", "my my 3, "},
		{"./my:hardened", "postgres", "my-hardened hardened my 2, "},
		{"single", "3", "single has its own nodes"},
		{"./my", "1,4", `"4"`},
		{"./my", "3,3", "listed twice"},
		{"./my:nodes=5", "3", "names its nodes twice"},
		{"nodes=5 ./my", "3", "3, but the lock says nodes=5"},
	} {
		texts, got := strings.Split(x.locks, ","), ""
		var err error
		if x.nodes != "" {
			texts, err = OnNodes(texts, x.nodes)
		}
		var all []*Deployment
		if err == nil {
			all, err = Parse(texts, usual)
		}
		for _, c := range all {
			got += fmt.Sprintf("%s %s %d, ", c.Name, c.Label(), c.Machines)
		}
		if err == nil && got != x.want || err != nil && !strings.Contains(err.Error(), x.want) {
			t.Errorf("%s on %s: %s%v, expected %s", x.locks, x.nodes, got, err, x.want)
		}
	}
}

func TestBadColumns(t *testing.T) {
	for text, says := range map[string]string{
		"sentinl:wait=1":             "did you mean sentinel?",
		"single:hardend":             "did you mean hardened?",
		"single:hardened=no":         "hardened=no: expected no value",
		"single:wait=1":              `unknown setting "wait"`,
		"single:min_replicas=1":      `unknown setting "min_replicas"`,
		"single:persistence=alwys":   "did you mean always?",
		"single:restart_delay=-1s":   "restart_delay=-1s: expected a time from 0s",
		"single:":                    `unknown setting ""`,
		"sentinel:wait":              "wait: expected NAME=VALUE",
		"sentinel:wait=x":            `"x" is not a valid value of wait`,
		"sentinel:wait=3":            "wait is 3, expected 0 to 2",
		"sentinel:wait=1:wait=2":     "wait is given twice",
		"sentinel:min_replicas=3":    "min_replicas=3: expected 0 to 2",
		"sentinel:down_after=10ms":   "down_after=10ms: expected a time from 1s",
		"etcd:down_after=2m":         "expected a time from 1s to 50s",
		"postgres:keepalive=1s":      "keepalive is 1s, expected whole seconds, at least 2s",
		"nats:hardened":              `unknown setting "hardened"`,
		"cluster:hardened":           `unknown setting "hardened"`,
		"redisson@4.8.0:colour=blue": "colour",
	} {
		if _, err := parse(text, usual); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%s: %v, expected %q", text, err, says)
		}
	}
}

// With two of three Sentinels on one machine, the loss of that machine would leave no majority.
func TestEachSentinelNeedsAMachine(t *testing.T) {
	c, err := parse("sentinel:replicas=1", usual)
	if err != nil || c.Machines != 3 {
		t.Errorf("%+v, %v", c, err)
	}
}

func TestColumnKnowsItsClient(t *testing.T) {
	for text, want := range map[string]string{
		"sentinel":                       "go-redis",
		"redlock:hardened":               "Go's redsync",
		"redis-py@8.2.1:nodes=sentinel":  "redis-py",
		"redis-semaphore:nodes=sentinel": "ioredis",
		"nodes=sentinel python3 my.py":   "",
		"etcd":                           "",
	} {
		if c, err := parse(text, usual); err != nil || c.Client != want {
			t.Errorf("%s: %+v, %v, expected %q", text, c, err, want)
		}
	}
}

func TestOnlyOurLeaseShortensTheTimeoutsOfALibrary(t *testing.T) {
	for _, c := range []struct {
		text     string
		isOurTTL bool
		want     string
	}{
		{"redisson@4.8.0:timeout=2s", false, "map[own_pool:true own_timeouts:true own_tries:true timeout:2000]"},
		{"redisson@4.8.0:timeout=2s", true, "map[timeout:2000]"},
		{"redis-py@8.2.1:nodes=managed", true, "map[own_pool:true own_timeouts:true own_tries:true]"},
		{"python3 my.py", false, "map[]"},
	} {
		column, err := parse(c.text, experiment.Servers{TTL: experiment.Setting[time.Duration]{Value: time.Second, Given: !c.isOurTTL}})
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(column.Lock.Settings); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}
