package locks_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/testkit/redistest"
)

func redlock(t *testing.T) *rig {
	s, err := locks.Find("redlock")
	if err != nil {
		t.Fatal(err)
	}
	return newRig(t, s)
}

func TestRedlockMinority(t *testing.T) {
	t.Parallel()
	r := redlock(t)
	for _, s := range r.servers[:2] { // another client holds the lock on these nodes
		if err := s.Set(t.Context(), "L", "foreign", 0).Err(); err != nil {
			t.Fatal(err)
		}
	}
	g := r.acquire(t, r.locker(t))
	if n := r.held(t, g.Owner); n != 3 {
		t.Errorf("%d nodes hold the lock, want 3", n)
	}
	if _, err := g.Extend(t.Context()); err != nil {
		t.Errorf("extend: %v", err)
	}
	if err := g.Release(t.Context()); err != nil {
		t.Errorf("release: %v", err)
	}
	if n := r.held(t, "foreign"); n != 2 {
		t.Errorf("%d nodes hold the lock for the other client, want 2", n)
	}

	r.servers[0].Kill()
	r.servers[1].Kill()
	r.servers = r.servers[2:]
	g = r.acquire(t, r.locker(t))
	if n := r.held(t, g.Owner); n != 3 {
		t.Errorf("with two nodes down %d hold the lock, want 3", n)
	}
	_, err := r.locker(t).Acquire(t.Context())
	if !errors.Is(err, locks.ErrUnavailable) && !errors.Is(err, locks.ErrRefused) {
		t.Errorf("acquire by another client: %v", err)
	}
	if _, err := g.Extend(t.Context()); err != nil {
		t.Errorf("extend with two nodes down: %v", err)
	}
	if err := g.Release(t.Context()); err != nil {
		t.Errorf("release with two nodes down: %v", err)
	}
}

// A client that gets no majority releases the lock on the nodes that granted it.
func TestRedlockMajorityTaken(t *testing.T) {
	t.Parallel()
	r := redlock(t)
	for _, s := range r.servers[:3] {
		if err := s.Set(t.Context(), "L", "foreign", 0).Err(); err != nil {
			t.Fatal(err)
		}
	}
	_, err := r.locker(t).Acquire(t.Context())
	want(t, "acquire", err, locks.ErrRefused, true)
	if foreign, free := r.held(t, "foreign"), r.held(t, ""); foreign != 3 || free != 2 {
		t.Errorf("%d nodes hold the lock for the other client and %d are free, want 3 and 2", foreign, free)
	}
}

func TestSetNXOnExtend(t *testing.T) {
	t.Parallel()
	for _, nx := range []bool{false, true} {
		r := redlock(t)
		g := r.acquire(t, r.locker(t, func(c *locks.Config) { c.Options.SetNXOnExtend = nx }))
		r.expire(t)
		_, err := g.Extend(t.Context())
		if !nx {
			want(t, "extend after the lock has expired", err, locks.ErrLost, true)
		} else if err != nil {
			t.Errorf("extend with set_nx_on_extend: %v", err)
		}
		if n := r.held(t, g.Owner); n == r.Nodes != nx {
			t.Errorf("set_nx_on_extend %v: after the extend %d nodes hold the lock", nx, n)
		}
	}
}

func TestTries(t *testing.T) {
	t.Parallel()
	s, err := locks.Find("redsync-single")
	if err != nil {
		t.Fatal(err)
	}
	r := newRig(t, s)
	r.acquire(t, r.locker(t))
	for tries, calls := range map[int]int32{0: 1, 1: 1, 4: 4} {
		var n atomic.Int32
		_, err := r.locker(t, func(c *locks.Config) {
			c.Clients = []*redis.Client{redistest.Between(t, r.servers[0].Addr, func(ctx context.Context, cmd redis.Cmder, next redis.ProcessHook) error {
				if cmd.Name() == "set" {
					n.Add(1)
				}
				return next(ctx, cmd)
			})}
			c.Options.Tries, c.Options.RetryDelay = tries, locks.Duration(time.Millisecond)
		}).Acquire(t.Context())
		want(t, "acquire", err, locks.ErrRefused, true)
		if n.Load() != calls {
			t.Errorf("tries %d: %d SET NX, want %d", tries, n.Load(), calls)
		}
	}
}

// An acquire that takes as long as the lease returns ErrTooLate, but the node may still hold the
// lock.
func TestTooLate(t *testing.T) {
	for _, s := range locks.OnRedis() {
		for takes, late := range map[time.Duration]bool{ttl / 2: false, ttl: true, 2 * ttl: true} {
			synctest.Test(t, func(t *testing.T) {
				r := &rig{System: s}
				perCommand := takes
				if s.Name == "single-set-then-expire" {
					perCommand /= 2
				}
				for range s.Nodes {
					r.clients = append(r.clients, redistest.Granting(t, func() { time.Sleep(perCommand) }))
				}
				start := time.Now()
				if s.Name == "single-mint-before" {
					start = start.Add(takes) // the first command only mints the token
				}
				g, err := r.locker(t).Acquire(t.Context())
				if late && !s.Careless {
					want(t, s.Name, err, locks.ErrTooLate, false)
					return
				}
				if err != nil {
					t.Fatal(err)
				}
				if left := time.Until(g.Until); left > ttl-takes || g.Until.After(start.Add(ttl)) {
					t.Errorf("%s: %s are left of a lease of %s after an acquire of %s", s.Name, left, ttl, takes)
				}
			})
		}
	}
}
