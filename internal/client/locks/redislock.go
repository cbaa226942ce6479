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
		New: func(c Config) (Locker, error) {
			return &redislockLocker{newSingle(c), redislock.New(c.Clients[0])}, nil
		},
	}
}

type redislockLocker struct {
	*singleLocker
	client *redislock.Client
}

// Acquire tries once.
func (l *redislockLocker) Acquire(ctx context.Context) (*Grant, error) {
	owner, err := l.Value()
	if err != nil {
		return nil, err
	}
	start := time.Now()
	lock, err := l.client.Obtain(ctx, l.Name, l.TTL, &redislock.Options{Token: owner})
	if err != nil {
		return nil, l.failed(err, ErrRefused)
	}
	return &Grant{Owner: owner, Until: start.Add(l.TTL), lease: &redislockLease{l, lock}}, nil
}

type redislockLease struct {
	l    *redislockLocker
	lock *redislock.Lock
}

func (s *redislockLease) extend(ctx context.Context) (time.Time, error) {
	start := time.Now()
	if err := s.lock.Refresh(ctx, s.l.TTL, nil); err != nil {
		return time.Time{}, s.l.failed(err, ErrLost)
	}
	return start.Add(s.l.TTL), nil
}

func (s *redislockLease) release(ctx context.Context) error {
	if err := s.lock.Release(ctx); err != nil {
		return s.l.failed(err, ErrLost)
	}
	return nil
}

// failed converts an error of redislock. If the lock was not obtained or is not held, the result
// has the given kind.
func (l *redislockLocker) failed(err, kind error) *Error {
	if errors.Is(err, redislock.ErrNotObtained) || errors.Is(err, redislock.ErrLockNotHeld) {
		return &Error{Kind: kind, Definite: true, Cause: err}
	}
	return l.unreachable(err)
}
