package locktest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/history"
)

// Abilities says what a lock can do beyond one try for one holder:
//
//   - With Wait or Read, the Lock must be an Asker.
//   - With Reentry, a holder calls Acquire and Release of its Lock a second time.
//   - With TTL, Open gets different TTLs.
type Abilities = history.Abilities

// With returns the same service for a lock with abilities.
func (s Service) With(can Abilities) Service {
	s.can = can
	return s
}

// Asker is a Lock that can wait, or be shared by readers.
type Asker interface {
	// AcquireAs is like Acquire, but waits for at most wait. since is the time before its last try, or
	// zero if the library does not tell it.
	AcquireAs(ctx context.Context, wait time.Duration, read bool) (since time.Time, err error)
}

// locker makes a new Lock for each acquire.
type locker struct {
	locks.Config
	open OpenNodes
}

func (l *locker) Acquire(ctx context.Context) (*locks.Grant, error) {
	return l.AcquireAs(ctx, locks.Ask{})
}

func (l *locker) AcquireAs(ctx context.Context, ask locks.Ask) (*locks.Grant, error) {
	ttl := cmp.Or(ask.TTL, l.TTL)
	h := &held{l.open(l.Clients, l.Name, ttl), ask.Read, ttl}
	since, err := h.enter(ctx, ask.Wait, locks.ErrRefused)
	if err != nil {
		return nil, err
	}
	g := locks.NewGrant(h.leaseEnd(since), h.extend, h.Leave)
	if w, ok := h.lock.(Watchdog); ok {
		g.Lost = w.Lost()
	}
	if f, ok := h.lock.(Fencer); ok {
		g.Token = f.Token()
	}
	g.Nested = h
	return g, nil
}

// held is the Lock of one grant.
type held struct {
	lock Lock
	read bool
	ttl  time.Duration
}

// enter takes the lock, and returns the earliest start of its lease. no is the kind of an error that
// does not come from the network.
func (h *held) enter(ctx context.Context, wait time.Duration, no error) (since time.Time, err error) {
	start := time.Now()
	switch asker, ok := h.lock.(Asker); {
	case wait == 0 && !h.read:
		err = h.lock.Acquire(ctx)
	case ok:
		since, err = asker.AcquireAs(ctx, wait, h.read)
	default:
		return start, errors.New("this lock has no method AcquireAs")
	}
	if network := net.Error(nil); errors.As(err, &network) || errors.Is(err, io.EOF) || errors.Is(err, context.DeadlineExceeded) {
		no = locks.ErrUnavailable
	}
	if err != nil {
		return start, &locks.Error{Kind: no, Cause: err}
	}
	return cmp.Or(since, start), nil
}

func (h *held) extend(ctx context.Context) (time.Time, error) {
	e, ok := h.lock.(Extender)
	if !ok {
		return time.Time{}, fmt.Errorf("%w: this lock has no method Extend", errors.ErrUnsupported)
	}
	start := time.Now()
	if err := e.Extend(ctx); err != nil {
		return time.Time{}, &locks.Error{Kind: locks.ErrLost, Cause: err}
	}
	return h.leaseEnd(start), nil
}

// leaseEnd returns the end of a lease that began at start. It is zero for a Watchdog, whose lease moves on.
func (h *held) leaseEnd(start time.Time) time.Time {
	if _, ok := h.lock.(Watchdog); ok {
		return time.Time{}
	}
	return start.Add(h.ttl)
}

func (h *held) Reenter(ctx context.Context) error {
	_, err := h.enter(ctx, 0, locks.ErrLost)
	return err
}

// Leave releases one entry: an inner one, or the last.
func (h *held) Leave(ctx context.Context) error {
	if err := h.lock.Release(ctx); err != nil {
		return &locks.Error{Kind: locks.ErrLost, Cause: err}
	}
	return nil
}
