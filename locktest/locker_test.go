package locktest

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/redistest"
)

// logged is a lock that only lists its calls.
type logged []string

func (l *logged) add(words ...any) error {
	*l = append(*l, fmt.Sprint(words...))
	return nil
}

func (l *logged) Acquire(context.Context) error { return l.add("acquire") }
func (l *logged) Release(context.Context) error { return l.add("release") }
func (l *logged) AcquireAs(_ context.Context, wait time.Duration, read bool) (time.Time, error) {
	return time.Time{}, l.add(wait, read)
}

func TestAbilitiesReachTheLock(t *testing.T) {
	var calls logged
	var announced Abilities
	can, node := Abilities{Wait: true, Read: true, TTL: true, Reentry: true}, redistest.Start(t)
	name := register("able", Redis(1).With(can), func(_ []*redis.Client, _ string, ttl time.Duration) Lock {
		_ = calls.add(ttl)
		return &calls
	})
	s := host.NewServer(func(string, string, locks.Options) *redis.Client { return node.Client }, nil)
	for _, r := range []host.Request{
		{Op: host.OpInit, Init: &host.Init{
			Version: host.ProtocolVersion, System: name, Nodes: []string{node.Addr}, TTLMS: 60_000, OnAnnounce: func(a Abilities) { announced = a },
		}},
		{ID: 1, Op: host.OpAcquire, Lock: "L", WaitMS: 5, Mode: history.ModeRead, TTLMS: 30_000},
		{Op: host.OpReenter, Grant: 1}, {Op: host.OpLeave, Grant: 1}, {Op: host.OpCheck, Grant: 1}, {Op: host.OpRelease, Grant: 1},
	} {
		if reply := s.Handle(t.Context(), r); !reply.OK {
			t.Fatalf("%s: %v", r.Op, reply.Error)
		}
	}
	if want := (logged{"30s", "5ms true", "0s true", "release", "release"}); announced != can || !slices.Equal(calls, want) {
		t.Errorf("announced %+v, calls %q", announced, calls)
	}
}
