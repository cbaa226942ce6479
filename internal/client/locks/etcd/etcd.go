// Package etcd adds the client of the lock system etcd: concurrency.Mutex as published.
package etcd

import (
	"context"
	"errors"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"

	"lockchaos/internal/client/locks"
)

func init() { locks.Clients["etcd"] = open }

type locker struct {
	locks.Settings
	client *clientv3.Client

	mu      sync.Mutex
	session *concurrency.Session // one session for the whole process, as the documentation of etcd recommends
}

func open(c locks.Settings) (locks.Locker, error) {
	keepAlive := c.Options.KeepAlive.D()
	client, err := clientv3.New(clientv3.Config{
		Endpoints: c.Nodes, DialTimeout: 5 * time.Second, DialKeepAliveTime: keepAlive / 2, DialKeepAliveTimeout: keepAlive / 2,
	})
	return &locker{Settings: c, client: client}, err
}

// request calls f with the time limit of one request.
func (l *locker) request(ctx context.Context, f func(context.Context) error) error {
	ctx, cancel := l.Options.ForRequest(ctx)
	defer cancel()
	return f(ctx)
}

// change sends a request that writes or deletes the key of a session. If the program gives up on it, the key
// may stay for as long as the session, so change ends the session.
func (l *locker) change(ctx context.Context, s *concurrency.Session, f func(context.Context) error) error {
	err := l.request(ctx, f)
	isUnknown := err != nil && !errors.Is(err, concurrency.ErrLocked) && !errors.Is(err, concurrency.ErrLockReleased)
	if isUnknown && l.Options.RequestTimeout.D() > 0 {
		s.Orphan()
		go s.Close() // if this fails too, the lease expires
	}
	return err
}

// liveSession returns the etcd session that all threads share. It opens a new one if the last has ended.
func (l *locker) liveSession() (*concurrency.Session, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.session != nil && !ended(l.session) {
		return l.session, nil
	}
	seconds := int((l.TTL + time.Second - 1) / time.Second)
	var lease *clientv3.LeaseGrantResponse
	err := l.request(l.client.Ctx(), func(ctx context.Context) (err error) { // NewSession would ask without a time limit
		lease, err = l.client.Grant(ctx, int64(seconds))
		return err
	})
	if err != nil {
		return nil, err
	}
	s, err := concurrency.NewSession(l.client, concurrency.WithTTL(seconds), concurrency.WithLease(lease.ID))
	l.session = s
	return s, err
}

// Acquire tries once.
func (l *locker) Acquire(ctx context.Context) (*locks.Grant, error) {
	s, err := l.liveSession()
	if err != nil {
		return nil, failed(err, locks.ErrUnavailable)
	}
	m := concurrency.NewMutex(s, l.Name)
	if err := l.change(ctx, s, m.TryLock); err != nil {
		return nil, failed(err, locks.ErrRefused)
	}
	extend := func(ctx context.Context) (time.Time, error) {
		err := l.request(ctx, func(ctx context.Context) error {
			_, err := l.client.KeepAliveOnce(ctx, s.Lease())
			return err
		})
		return time.Time{}, failed(err, locks.ErrLost)
	}
	release := func(ctx context.Context) error { return failed(l.change(ctx, s, m.Unlock), locks.ErrLost) }
	g := locks.NewGrant(time.Time{}, extend, release)
	g.Owner, g.Token, g.Lost = m.Key(), m.Header().Revision, s.Done()
	return g, nil
}

func (l *locker) Close() error { return l.client.Close() }

func ended(s *concurrency.Session) bool {
	select {
	case <-s.Done():
		return true
	default:
		return false
	}
}

// failed converts an error of the client. If the lock was taken or already released, the result has
// the given kind.
func failed(err, kind error) error {
	return locks.Classify(err, kind, concurrency.ErrLocked, concurrency.ErrLockReleased)
}
