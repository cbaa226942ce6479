package local

import (
	"errors"
	"os"
	"strings"
	"testing"

	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

func init() {
	parts["glutton"] = func() {
		var kept [][]byte
		for {
			b := make([]byte, 1<<20)
			for i := 0; i < len(b); i += os.Getpagesize() {
				b[i] = 1
			}
			kept = append(kept, b)
			if len(kept) > 1000 { // stop at 1 GB, so that the machine does not run out of memory if the limit is broken
				return
			}
		}
	}
}

// A host that exceeds the limit of its log or its memory is ended. The error names the limit, and
// the log is shortened.
func TestHostLimits(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	m := open(t)
	m.limits = hostLimits{log: 1 << 20, memory: 200 << 20}
	c, err := m.Up(deadline(t), specWith(
		cluster.HostSpec{Name: "w1", Command: []string{"sh", "-c", "yes >&2"}},
		cluster.HostSpec{Name: "w2", Command: partCommand("glutton")},
	))
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"w1": "its log is larger than 1 MiB", "w2": "it uses more than 200 MiB of memory"} {
		_, err := c.StartHost(deadline(t), name, host.Init{}, nil)
		if !errors.Is(err, host.ErrLimit) || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q: %v", want, err)
		}
	}
	stalltest.Until(t, "the log is cut", func() bool {
		info, err := os.Stat(c.logOf("w1"))
		return err == nil && info.Size() == m.limits.log
	})
}
