package redlock

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/redistest"
	"lockchaos/internal/stalltest"
	"lockchaos/internal/testtier"
)

func TestTheManualShowsThisCode(t *testing.T) {
	manual, _ := os.ReadFile("../../../docs/redsync.md")
	source, err := os.ReadFile("redlock.go")
	if err != nil || !strings.Contains(string(manual), "```go\n"+string(source)+"```") {
		t.Errorf("redsync.md lacks redlock.go (%v)", err)
	}
}

// onThree has a lease that no busy machine uses up. Only a test with a hung server waits for its timeout.
func onThree(t *testing.T, timeout time.Duration) (*Locks, []*redistest.Server) {
	testtier.Needs(t, testtier.Redis)
	var servers []*redistest.Server
	var clients []*redis.Client
	for range 3 {
		s := redistest.Start(t)
		client := redis.NewClient(&redis.Options{Addr: s.Addr, ContextTimeoutEnabled: true})
		t.Cleanup(func() { client.Close() })
		servers, clients = append(servers, s), append(clients, client)
	}
	return newLocks(time.Hour, timeout, clients), servers
}

func TestALeaseCannotBeMisused(t *testing.T) {
	locks, servers := onThree(t, time.Minute)
	first, err := locks.TryLock("job")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := locks.TryLock("job"); err == nil || servers[0].Value(t, "job") != first.value {
		t.Errorf("a second try: %v, and the server has %q", err, servers[0].Value(t, "job"))
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := locks.Lock(ended, "free"); !errors.Is(err, context.Canceled) {
		t.Errorf("Lock after the end of its context: %v", err)
	}
	if before := first.Until(); first.Extend() != nil || !first.Until().After(before) {
		t.Error("Extend has not moved the end of the lease")
	}
	if err := first.Unlock(); err != nil || first.Until().After(time.Now()) {
		t.Errorf("Unlock: %v, and the lease lasts until %s", err, first.Until())
	}
	second, err := locks.TryLock("job")
	if err != nil {
		t.Fatal(err)
	}
	if first.Extend() == nil || first.Unlock() == nil || servers[0].Value(t, "job") != second.value {
		t.Error("an ended lease has acted on the next one")
	}
}

func TestAHungServerIsSkippedUntilItIsBack(t *testing.T) {
	locks, servers := onThree(t, time.Second)
	servers[2].Stopped(t, func() {
		if _, err := locks.Lock(t.Context(), "job"); err != nil {
			t.Fatal(err)
		}
		servers[1].Set(t.Context(), "split", "rival", 0)
		if _, err := locks.TryLock("split"); !errors.Is(err, errOpen) {
			t.Errorf("the next try has asked the hung server: %v", err)
		}
	})
	stalltest.Until(t, "the server gets locks again", func() bool {
		name := time.Now().String()
		_, err := locks.TryLock(name)
		return err == nil && servers[2].Value(t, name) != ""
	})
}

func TestAReleaseOutlastsAStall(t *testing.T) {
	locks, servers := onThree(t, 500*time.Millisecond)
	lease, err := locks.Lock(t.Context(), "job")
	if err != nil {
		t.Fatal(err)
	}
	servers[1].Stopped(t, func() {
		servers[2].Stopped(t, func() {
			if lease.Extend() == nil || lease.Unlock() == nil {
				t.Error("a minority has confirmed a call")
			}
		})
	})
	stalltest.Until(t, "the keys are gone", func() bool { return servers[1].Value(t, "job")+servers[2].Value(t, "job") == "" })
}
