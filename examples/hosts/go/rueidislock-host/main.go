// Host for rueidislock. The library renews its lock by itself, and cancels a context when it
// notices a loss.
package main

import (
	"context"
	"errors"
	"log"
	"time"

	"github.com/redis/rueidis"
	"github.com/redis/rueidis/rueidislock"

	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
)

func main() {
	locks.Add(locks.System{Name: locks.External, Nodes: 1, Careless: true, New: locks.Constructor(open)})
	if err := host.Main(context.Background()); err != nil {
		log.Fatal(err)
	}
}

type locker struct {
	rueidislock.Locker
	name string
}

func open(c locks.Config) (locks.Locker, error) {
	l, err := rueidislock.NewLocker(rueidislock.LockerOption{
		ClientOption:   rueidis.ClientOption{InitAddress: c.Nodes, Password: c.Password},
		KeyValidity:    c.TTL,
		KeyMajority:    1, // the documentation recommends this and the next setting for one Redis
		NoLoopTracking: true,
	})
	return &locker{l, c.Name}, err
}

// Acquire tries once.
func (l *locker) Acquire(context.Context) (*locks.Grant, error) {
	held, release, err := l.TryWithContext(context.Background(), l.name)
	if errors.Is(err, rueidislock.ErrNotLocked) {
		return nil, &locks.Error{Kind: locks.ErrRefused, Definite: true, Cause: err}
	}
	if err != nil {
		return nil, &locks.Error{Kind: locks.ErrUnavailable, Cause: err}
	}
	extend := func(context.Context) (time.Time, error) {
		return time.Time{}, &host.Error{Code: host.CodeUnsupported, Definite: true, Text: "the library extends by itself"}
	}
	g := locks.NewGrant(time.Time{}, extend, func(context.Context) error {
		lost := held.Err() != nil
		release()
		if lost {
			return &locks.Error{Kind: locks.ErrLost, Definite: true}
		}
		return nil
	})
	g.Lost = held.Done()
	return g, nil
}
