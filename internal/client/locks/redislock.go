package locks

import (
	"context"
	"errors"
	"time"

	"github.com/bsm/redislock"
)

// redislockSingle is bsm/redislock as published, over one node.
func redislockSingle() System {
	return System{
		Name:  "redislock",
		About: "bsm/redislock over one Redis node; no fencing token",
		Nodes: 1, Careless: true,
		New: Constructor(func(c Config) (Locker, error) {
			l := &redislockLocker{newSingle(c), redislock.New(c.Clients[0])}
			l.take = l.obtain
			return l, nil
		}),
	}
}

type redislockLocker struct {
	*singleLocker
	client *redislock.Client
}

func (l *redislockLocker) obtain(ctx context.Context, owner string) (*Grant, error) {
	start := time.Now()
	lock, err := l.client.Obtain(ctx, l.Name, l.TTL, &redislock.Options{Token: owner})
	if err != nil {
		return nil, l.failed(err, ErrRefused)
	}
	extend := func(ctx context.Context) (time.Time, error) {
		until := time.Now().Add(l.TTL)
		return until, l.failed(lock.Refresh(ctx, l.TTL, nil), ErrLost)
	}
	release := func(ctx context.Context) error { return l.failed(lock.Release(ctx), ErrLost) }
	return &Grant{Owner: owner, Until: start.Add(l.TTL), Extend: extend, Release: release}, nil
}

// failed converts an error of redislock. If the lock was not obtained or is not held, the result
// has the given kind.
func (l *redislockLocker) failed(err, kind error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, redislock.ErrNotObtained), errors.Is(err, redislock.ErrLockNotHeld):
		return &Error{Kind: kind, Definite: true, Cause: err}
	}
	return l.unreachable(err)
}
