package knownbug

import (
	"cmp"
	"strconv"
	"testing"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
)

func TestKnownCause(t *testing.T) {
	const cause = "false-lease-in-hold"
	known := ofStep(1, []string{cluster.Self, "host", "redisson@3.45.1", "watchdog"}, cause)
	if known == nil || known.Name != "redisson/next-thread" || known.Address != "https://github.com/redisson/redisson/issues/6144" {
		t.Errorf("got %+v", known)
	}
	for _, command := range [][]string{
		{cluster.Self, "host", "redisson@3.46.0", "watchdog"}, {cluster.Self, "host", "redisson@3.45.1", "lease"}, {"python3", "my_lock.py"}, nil,
	} {
		if known := ofStep(1, command, cause); known != nil {
			t.Errorf("%q has %+v", command, known)
		}
	}
}

func TestKnownCauseHasKindAndCondition(t *testing.T) {
	known := ofStep(1, []string{cluster.Self, "host", "shedlock@7.10.1", "default"}, "foreign-release-in-release")
	if got := known.Label(); got != "shedlock/plain-del (a documented limit; only if `safeUpdate` is off, as by default)" {
		t.Error(got)
	}
	for nodes, want := range map[int]bool{1: false, 2: true, 3: false} {
		tied := ofStep(nodes, []string{cluster.Self, "host", "node-redlock@5.0.0-beta.2", "acquire"}, "wedge-in-endless-call")
		if (tied != nil) != want {
			t.Errorf("on %d nodes: %+v", nodes, tied)
		}
	}
}

func ofStep(nodes int, command []string, step string) *results.KnownBug {
	return Find(Sighting{Lock: scenario.Lock{System: locks.External, Command: command, Layout: scenario.Layout(strconv.Itoa(nodes))}, Step: step})
}

func TestOneBugHasOneNameInAllCommands(t *testing.T) {
	for _, c := range []struct{ lock, step, finding, want string }{
		{"redlock", "acquire-hits-next-hold", "", LateRelease},
		{"redlock", "", "double-grant-stale-message", LateRelease},
		{"redsync-single", "", "early-loss-stale-message", LateRelease},
		{"redsync@4.18.1", "acquire-hits-next-hold", "", LateRelease},
		{"redsync@4.18.1", "", "double-grant-stale-message", LateRelease},
		{"etcd", "", "stale-holder", "etcd/late-done"},
		{"redlock", "", "double-grant-overwrite", ""},
		{"redlock:breaker=true", "acquire-hits-next-hold", "", ""},
		{"single", "", "double-grant-stale-message", ""},
		{"nodes=5 ./my", "acquire-hits-next-hold", "", ""},
	} {
		lock, err := scenario.ParseLock(c.lock)
		if err != nil {
			t.Fatal(err)
		}
		got := cmp.Or(Find(Sighting{lock, c.step, c.finding}), &results.KnownBug{})
		if got.Name != c.want || (got.Remedy != "") != (c.want != "") {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}
