// Package redlock is our recipe for redsync. docs/clients.md links to redlock.go, and the option breaker runs it, so the
// tests measure this very code.
package redlock

import (
	"context"
	_ "embed"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/sys/concurrent"
)

// Source is the text of redlock.go, for a page that recommends it.
//
//go:embed redlock.go
var Source string

// Worker takes the steps of Lock one at a time, so that a history has each try.
type Worker struct {
	locks    *Locks
	failures atomic.Int64 // in a row
}

// NewWorker needs clients with ContextTimeoutEnabled.
func NewWorker(ttl, timeout time.Duration, clients []*redis.Client) *Worker {
	return &Worker{locks: newLocks(ttl, timeout, clients)}
}

// Try pauses if the last try has failed, and then tries with a new value. luck is a random number from 0 to 1.
func (w *Worker) Try(ctx context.Context, name, value string, luck float64) (*Lease, error) {
	if failures := int(w.failures.Add(1)) - 1; failures > 0 {
		if err := concurrent.Sleep(ctx, time.Duration(luck*float64(w.locks.longestPause(failures-1)))); err != nil {
			return nil, err
		}
	}
	lease, err := w.locks.try(name, value)
	if err == nil {
		w.failures.Store(0)
	}
	return lease, err
}

// IsProbe reports whether the context of a command is that of a circuit breaker's probe.
func IsProbe(ctx context.Context) bool { return ctx.Value(probeKey{}) != nil }
