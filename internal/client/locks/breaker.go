package locks

import (
	"context"
	"crypto/rand"
	mathrand "math/rand/v2"
	"time"

	recipe "lockchaos/internal/client/locks/redlock"
)

// breakerLocker is redsync with the option breaker. It classifies errors as redsyncLocker does.
type breakerLocker struct {
	redsyncLocker
	RandomValues
	worker *recipe.Worker
}

func newBreakerLocker(c Config) *breakerLocker {
	return &breakerLocker{redsyncLocker{name: c.Name, nodes: len(c.Clients)}, c.RandomValues, recipe.NewWorker(c.TTL, tryTimeout(c), c.Clients)}
}

// Named shares the breakers, as the locks of one process do.
func (l *breakerLocker) Named(name string) Locker {
	other := *l
	other.name = name
	return &other
}

func (l *breakerLocker) Acquire(ctx context.Context) (*Grant, error) {
	value, luck, err := l.draw()
	if err != nil {
		return nil, err
	}
	lease, err := l.worker.Try(ctx, l.name, value, luck)
	if err != nil {
		return nil, l.acquireError(err)
	}
	extend := func(context.Context) (time.Time, error) {
		err := lease.Extend()
		return lease.Until(), l.heldError(err == nil, err)
	}
	release := func(context.Context) error {
		err := lease.Unlock()
		return l.heldError(err == nil, err)
	}
	return &Grant{Owner: value, Until: lease.Until(), Extend: extend, Release: release}, nil
}

// draw returns an owner value, and a number from 0 to 1.
func (l *breakerLocker) draw() (value string, luck float64, err error) {
	if l.Value == nil || l.Delay == nil {
		return rand.Text(), mathrand.Float64(), nil
	}
	const grain = 10 * time.Millisecond // far below the range of a delay
	value, err = l.Value()
	return value, float64(l.Delay(0)%grain) / float64(grain), err
}
