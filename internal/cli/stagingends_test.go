package cli

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// stage is a server behind an address that can move.
type stage struct {
	*redistest.Server
	leadsTo atomic.Pointer[string]
}

// block gives the lock to nobody. A length of 0 never ends.
func (s *stage) block(t *testing.T, length time.Duration) {
	key := ""
	stalltest.Until(t, "a worker has the lock", func() bool {
		for _, k := range s.Keys(t.Context(), "*").Val() {
			if left := s.PTTL(t.Context(), k).Val(); left > 0 && left <= time.Second && !strings.Contains(k, "probe") {
				key = k
			}
		}
		return key != ""
	})
	s.Set(t.Context(), key, "left over", length)
}

func TestStagingAsksBeforeItBlames(t *testing.T) {
	t.Parallel()
	testtier.In(t, testtier.CI)
	for name, c := range map[string]struct {
		do    func(*testing.T, *stage)
		flags []string
		code  int
		says  []string
	}{
		"nothing happens at a low rate": {
			func(*testing.T, *stage) {}, []string{"--rate", "1", "--workers", "3"},
			results.ExitExpected, []string{"We saw no failover"},
		},
		"the server stays away": {
			func(t *testing.T, s *stage) { s.Kill() }, nil,
			results.ExitHarness, []string{"the server was unreachable", "says nothing about the client"},
		},
		"the login is refused": {
			func(t *testing.T, s *stage) { s.Do(t.Context(), "ACL", "SETUSER", "default", "resetpass", ">another") }, nil,
			results.ExitUsage, []string{"refused our login", "--password-file"},
		},
		"the old primary goes on": {
			func(t *testing.T, s *stage) { s.leadsTo.Store(&redistest.Start(t).Addr) }, nil,
			results.ExitAvailability, []string{"still work on the old one", "second holder"},
		},
		"a key blocks for a while": {
			func(t *testing.T, s *stage) { s.block(t, 6*time.Second) }, nil,
			results.ExitExpected, []string{"No work for", "a leftover key blocked the lock"},
		},
		"a key blocks for ever": {
			func(t *testing.T, s *stage) { s.block(t, 0) }, nil,
			results.ExitUnexpected, []string{"has blocked the lock for", "expiry"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := &stage{Server: redistest.Start(t)}
			s.leadsTo.Store(&s.Addr)
			addr := relay(t, func() string { return *s.leadsTo.Load() }, 0)
			call := onStaging(t, t.TempDir(), addr, append([]string{"--guard", "none", "--for", "12s"}, c.flags...)...)
			if err := call.cmd.Start(); err != nil {
				t.Fatal(err)
			}
			stalltest.Until(t, "the workers work", func() bool { return c.flags != nil || calls(t, s.Server, "del") > 20 })
			c.do(t, s)
			code := call.wait(t)
			words := strings.Join(strings.Fields(call.all()), " ")
			for _, part := range c.says {
				if code != c.code || !strings.Contains(words, part) || strings.Contains(words, "client is to blame") {
					t.Fatalf("expected the exit code %d and %q, got %d:\n%s", c.code, part, code, call.all())
				}
			}
		})
	}
}

func TestStagingPassesNoLockThatExcludesNobody(t *testing.T) {
	t.Parallel()
	testtier.Needs(t, testtier.Python)
	lock := carelessLock(t, `"NX", `, "")
	onStaging(t, t.TempDir(), redistest.Start(t).Addr, "--lock", lock, "--guard", "none", "--for", "3s").expect(t, results.ExitInconclusive, "before we saw")
}
