// Package polling watches the locks of services that do not report changes.
package polling

import (
	"context"
	"math"
	"sync"
	"time"
)

const (
	period = 5 * time.Millisecond
	// LookLimit is how long Drain waits for one look. If a look takes longer, the server counts as
	// hanging. The look itself continues.
	LookLimit = 100 * time.Millisecond
)

// Loop polls a lock: it looks at the lock regularly, and also before a host's call returns. So each
// change happened between two looks.
type Loop struct {
	stop    context.CancelFunc
	done    sync.WaitGroup
	lookNow chan struct{} // requests a look at once

	mu              sync.Mutex
	changed         sync.Cond // signals a change of the fields below
	began, finished int       // numbers of the last look that began, and of the last one that finished
	since           time.Time // when the last look began
}

// Start begins to call look. Only one call runs at a time.
func (l *Loop) Start(look func(context.Context) error) {
	l.lookNow, l.changed.L = make(chan struct{}, 1), &l.mu
	ctx, stop := context.WithCancel(context.Background())
	l.stop = stop
	l.done.Go(func() { l.run(ctx, look) })
}

func (l *Loop) Close() {
	if l.stop != nil {
		l.stop()
	}
	l.done.Wait()
}

func (l *Loop) run(ctx context.Context, look func(context.Context) error) {
	defer func() { // wake up all calls of Drain, because no more looks follow
		l.mu.Lock()
		defer l.mu.Unlock()
		l.finished = math.MaxInt
		l.changed.Broadcast()
	}()
	for ctx.Err() == nil {
		l.mu.Lock()
		l.began, l.since = l.began+1, time.Now()
		l.mu.Unlock()
		_ = look(ctx) // ignore the error: nobody can get the lock from a server that is down
		l.mu.Lock()
		l.finished = l.began
		l.changed.Broadcast()
		l.mu.Unlock()
		select {
		case <-ctx.Done():
		case <-l.lookNow:
		case <-time.After(period):
		}
	}
}

// Drain requests a look and waits until it has finished. It does not wait for a server that hangs,
// because such a server has not answered a host either.
func (l *Loop) Drain() {
	select {
	case l.lookNow <- struct{}{}:
	default:
	}
	for _, after := range []time.Duration{LookLimit, 2 * LookLimit} { // wake up the loop below, in case this look or the next one hangs
		defer time.AfterFunc(after, func() {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.changed.Broadcast()
		}).Stop()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	next := l.began + 1
	for l.finished < next && (l.finished == l.began || time.Since(l.since) < LookLimit) {
		l.changed.Wait()
	}
}
