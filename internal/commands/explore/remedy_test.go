package explore

import (
	"testing"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/scenario"
)

func TestVersionWithoutABug(t *testing.T) {
	for _, c := range []struct{ lock, bug, want string }{
		{"redisson@3.17.1", "renewal-falls-behind", "4.8.0"},
		{"redisson@3.17.1", "release-hits-next-hold", ""},
		{"redisson@4.8.0", "renewal-falls-behind", ""},
		{"redisson@4.10.0", "renewal-falls-behind", ""},
	} {
		if got := versionWithout(scenario.Lock{System: locks.External, Command: []string{cluster.Self, "host", c.lock, "watchdog"}}, c.bug); got != c.want {
			t.Errorf("%s of %s: got %q, want %q", c.bug, c.lock, got, c.want)
		}
	}
}
