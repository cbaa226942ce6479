// Host for the RedisLock of go-zero. Its lease is a whole number of seconds. A second Acquire
// renews it.
package main

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/zeromicro/go-zero/core/logx"
	"github.com/zeromicro/go-zero/core/stores/redis"

	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
)

func main() {
	logx.SetWriter(logx.NewWriter(os.Stderr))
	locks.Add(locks.System{Name: locks.External, Nodes: 1, Careless: true, New: locks.Constructor(open)})
	if err := host.Main(context.Background()); err != nil {
		log.Fatal(err)
	}
}

type locker struct {
	store *redis.Redis
	name  string
	ttl   time.Duration
}

func open(c locks.Config) (locks.Locker, error) {
	store, err := redis.NewRedis(redis.RedisConf{Host: c.Nodes[0], Type: redis.NodeType, Pass: c.Password})
	return &locker{store, c.Name, c.TTL.Truncate(time.Second)}, err
}

// Acquire tries once.
func (l *locker) Acquire(ctx context.Context) (*locks.Grant, error) {
	lock := redis.NewRedisLock(l.store, l.name)
	lock.SetExpire(int(l.ttl / time.Second))
	acquire := func(ctx context.Context, no error) (time.Time, error) {
		start := time.Now()
		ok, err := lock.AcquireCtx(ctx)
		return start.Add(l.ttl), failed(ok, err, no)
	}
	until, err := acquire(ctx, locks.ErrRefused)
	if err != nil {
		return nil, err
	}
	extend := func(ctx context.Context) (time.Time, error) { return acquire(ctx, locks.ErrLost) }
	return locks.NewGrant(until, extend, func(ctx context.Context) error {
		ok, err := lock.ReleaseCtx(ctx)
		return failed(ok, err, locks.ErrLost)
	}), nil
}

// failed converts a result of the library to an error. If ok is false, the error is of the kind no.
func failed(ok bool, err, no error) error {
	switch {
	case err != nil:
		return &locks.Error{Kind: locks.ErrUnavailable, Cause: err}
	case !ok:
		return &locks.Error{Kind: no, Definite: true}
	}
	return nil
}
