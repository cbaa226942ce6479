// Package zookeeper adds the client of the lock system go-zookeeper: zk.Lock as published.
package zookeeper

import (
	"context"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"lockchaos/internal/client/locks"
)

func init() { locks.Clients["go-zookeeper"] = open }

type locker struct {
	locks.Settings
	conn *zk.Conn // one for the whole process, as usual

	mu    sync.Mutex
	ended chan struct{} // closed and replaced when the session of the client may have ended
}

func open(c locks.Settings) (locks.Locker, error) {
	l := &locker{Settings: c, ended: make(chan struct{})}
	conn, _, err := zk.Connect(c.Nodes, c.TTL, zk.WithEventCallback(l.onEvent))
	l.conn = conn
	return l, err
}

func (l *locker) Close() error {
	l.conn.Close()
	return nil
}

func (l *locker) onEvent(e zk.Event) {
	// The client detects the end of a session only after it has connected again. A careful host treats
	// the lock as lost as soon as the connection is broken.
	if e.State == zk.StateExpired || l.Careful && e.State == zk.StateDisconnected {
		l.mu.Lock()
		defer l.mu.Unlock()
		close(l.ended)
		l.ended = make(chan struct{})
	}
}

func (l *locker) lost() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.ended
}

// Acquire gives up after one TTL. The library itself cannot give up, so it may get the lock later.
// The lock is then released in the background.
func (l *locker) Acquire(context.Context) (*locks.Grant, error) {
	lost, lock := l.lost(), zk.NewLock(l.conn, "/"+l.Name, zk.WorldACL(zk.PermAll))
	got := make(chan error, 1)
	go func() { got <- lock.LockWithData([]byte(l.Host)) }() // the observer of the lock reads the holder from this data
	select {
	case err := <-got:
		if err != nil {
			return nil, locks.Unavailable(err)
		}
	case <-time.After(l.TTL):
		go func() {
			if <-got == nil {
				_ = lock.Unlock()
			}
		}()
		return nil, &locks.Error{Kind: locks.ErrRefused, Definite: true}
	}
	extend := func(context.Context) (time.Time, error) { // the client renews its session by itself
		_, _, err := l.conn.Exists("/" + l.Name)
		if err == nil && lost != l.lost() {
			return time.Time{}, &locks.Error{Kind: locks.ErrLost, Definite: true}
		}
		return time.Time{}, locks.Unavailable(err)
	}
	g := locks.NewGrant(time.Time{}, extend, func(context.Context) error {
		return locks.Classify(lock.Unlock(), locks.ErrLost, zk.ErrNoNode)
	})
	g.Lost = lost
	return g, nil
}
