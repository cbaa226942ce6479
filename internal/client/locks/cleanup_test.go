package locks

import (
	"context"
	"crypto/rand"
	mathrand "math/rand/v2"
	"testing"
	"time"

	"github.com/go-redsync/redsync/v4"
	redsyncredis "github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"

	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

func connect(addresses ...string) *redsync.Redsync {
	var pools []redsyncredis.Pool
	for _, address := range addresses {
		pools = append(pools, goredis.NewPool(redis.NewClient(&redis.Options{Addr: address, ContextTimeoutEnabled: true})))
	}
	return redsync.New(pools...)
}

func lock(ctx context.Context, rs *redsync.Redsync, name string) (*redsync.Mutex, error) {
	for {
		m, err := tryWithCleanUp(ctx, rs, name, rand.Text(), redsync.WithFailFast(true))
		if err == nil {
			return m, nil
		}
		select {
		case <-time.After(50*time.Millisecond + mathrand.N(100*time.Millisecond)):
		case <-ctx.Done():
			return nil, err
		}
	}
}

func TestAHungServerStopsNobody(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	a, b, hung := redistest.Start(t), redistest.Start(t), redistest.Start(t)
	rs := connect(a.Addr, b.Addr, hung.Addr)
	hung.Stopped(t, func() {
		first, err := lock(t.Context(), rs, "job")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := tryWithCleanUp(t.Context(), rs, "job", "rival", redsync.WithFailFast(true)); err == nil {
			t.Error("a rival has got the lock")
		}
		if value := a.Value(t, "job"); value != first.Value() {
			t.Errorf("the server has %q", value)
		}
	})
}

func TestAFailedTryLeavesNoKey(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	server := redistest.Start(t)
	server.Client.Set(t.Context(), "job", "mine", 0) // as after a reply that came too late
	over, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := tryWithCleanUp(over, connect(server.Addr), "job", "mine"); err == nil {
		t.Fatal("it has got the lock")
	}
	redistest.Until(t, "the key is gone", func() bool { return server.Client.Exists(t.Context(), "job").Val() == 0 })
}
