package inventory

import (
	"testing"

	"lockchaos/internal/cluster"
)

func TestKnownCause(t *testing.T) {
	const cause = "false-lease-in-hold"
	known := KnownCauseOn(0)([]string{cluster.Self, "host", "redisson@3.45.1", "watchdog"}, cause)
	if known == nil || known.Name != "redisson/next-thread" || known.Address != "https://github.com/redisson/redisson/issues/6144" {
		t.Errorf("got %+v", known)
	}
	for _, command := range [][]string{
		{cluster.Self, "host", "redisson@3.46.0", "watchdog"}, {cluster.Self, "host", "redisson@3.45.1", "lease"}, {"python3", "my_lock.py"}, nil,
	} {
		if known := KnownCauseOn(0)(command, cause); known != nil {
			t.Errorf("%q has %+v", command, known)
		}
	}
}

func TestKnownCauseHasKindAndCondition(t *testing.T) {
	known := KnownCauseOn(0)([]string{cluster.Self, "host", "shedlock@7.10.1", "default"}, "foreign-release-in-release")
	if got := known.Label(); got != "shedlock/plain-del (a documented limit; only if `safeUpdate` is off, as by default)" {
		t.Error(got)
	}
	for nodes, want := range map[int]bool{0: false, 2: true, 3: false} {
		tied := KnownCauseOn(nodes)([]string{cluster.Self, "host", "node-redlock@5.0.0-beta.2", "acquire"}, "wedge-in-endless-call")
		if (tied != nil) != want {
			t.Errorf("on %d nodes: %+v", nodes, tied)
		}
	}
}
