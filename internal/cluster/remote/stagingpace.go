package remote

import (
	"context"
	"fmt"
	"sync"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/protocol/rediscmd"
	"lockchaos/internal/sys/concurrent"
)

// This file keeps the tries of all workers within the rate. An acquire waits before its host gets it, so its client
// notices nothing. Only the retries of a client itself must wait at the proxy. New acquires leave room for these, so that
// they wait briefly. No extend and no release ever waits.

// rate deals out the moments for the tries of all runs.
type rate struct {
	interval time.Duration
	mu       sync.Mutex
	next     time.Time
}

// newRate leaves a margin, because a try reaches the server a little after its moment.
func newRate(triesPerSecond int) *rate {
	return &rate{interval: 1050 * time.Millisecond / time.Duration(triesPerSecond)}
}

func (r *rate) reserve() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	at := time.Now()
	if at.Before(r.next) {
		at = r.next
	}
	r.next = at.Add(r.interval)
	return at
}

// turns admits the acquires of one run, one after the other.
type turns struct {
	rate     *rate
	queue    chan struct{}
	patience time.Duration // how long retries may keep an acquire back

	mu      sync.Mutex
	quietAt time.Time
}

// quietIntervals is the time without a retry after which the rate has room for another acquire.
const quietIntervals = 3

func (t *turns) admit(ctx context.Context) error {
	select {
	case t.queue <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { <-t.queue }()
	for end := time.Now().Add(t.patience); ; {
		wait := min(t.untilQuiet(), time.Until(end))
		if wait <= 0 {
			return concurrent.Sleep(ctx, time.Until(t.rate.reserve()))
		}
		if err := concurrent.Sleep(ctx, wait); err != nil {
			return err
		}
	}
}

func (t *turns) untilQuiet() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return time.Until(t.quietAt)
}

// reserveRetry returns the moment for a retry.
func (t *turns) reserveRetry() time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	at := t.rate.reserve()
	t.quietAt = at.Add(quietIntervals * t.rate.interval)
	return at
}

// worker counts the tries of one host.
type worker struct {
	run  *StagingCluster
	name string

	mu    sync.Mutex
	op    int64          // the current acquire, or 0
	sent  map[string]int // how often this acquire has sent each command
	tries int            // the tries that this acquire has had a moment for
}

func (w *worker) beginAcquire(ctx context.Context, op int64) error {
	began := time.Now()
	err := w.run.turns.admit(ctx)
	w.noteWait(op, time.Since(began))
	if err == nil {
		w.setAcquire(op)
	}
	return err
}

func (w *worker) endAcquire() { w.setAcquire(0) }

func (w *worker) setAcquire(op int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.op, w.sent, w.tries = op, map[string]int{}, 1
}

// forget lets the client repeat a command that the server has not run.
func (w *worker) forget(cmd *command) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.sent[cmd.identity()] > 0 {
		w.sent[cmd.identity()]--
	}
}

// identity is the same for a command and its repetition. The command must have a key.
func (c *command) identity() string { return c.name + " " + c.keys[0] + " " + c.script }

func (w *worker) acquire() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.op
}

// count returns the current acquire, and whether a command begins a further try of it. A try can have several commands,
// so the next one begins when a command is repeated.
func (w *worker) count(cmd *command) (op int64, isRetry bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.op == 0 {
		return 0, false
	}
	w.sent[cmd.identity()]++
	try := w.sent[cmd.identity()]
	if rediscmd.Named(cmd.name).Action == rediscmd.Read {
		try-- // a lock may read its key before and after it takes it
	} else {
		w.run.prober.lockKey.CompareAndSwap(nil, &cmd.keys[0])
	}
	isRetry = try > w.tries
	w.tries = max(w.tries, try)
	return w.op, isRetry
}

// holdRetry waits if a command begins a retry that comes too early, and reports whether it has waited.
func (w *worker) holdRetry(cmd *command) bool {
	op, isRetry := w.count(cmd)
	if !isRetry {
		return false
	}
	wait := time.Until(w.run.turns.reserveRetry())
	if wait < leastWait {
		return false
	}
	_ = concurrent.Sleep(w.run.ctx, wait) // the end of the run also closes the connection
	w.noteWait(op, wait)
	switch {
	case w.acquire() != op:
		w.noteHarm("its acquire ended")
	case wait > w.run.spec.TTL/10:
		w.noteHarm(fmt.Sprint(wait.Round(time.Millisecond), " passed"))
	}
	return true
}

// leastWait is the shortest wait that is worth a timer and a note.
const leastWait = 100 * time.Microsecond

func (w *worker) noteWait(op int64, wait time.Duration) {
	if wait >= leastWait {
		w.run.note(history.Event{Code: history.CodePaced, Host: w.name, Op: op, Value: int64(wait)})
	}
}

func (w *worker) noteHarm(what string) {
	w.run.note(history.Event{Code: history.CodeHeldTooLong, Host: w.name, Text: what + " while chaos held a retry to keep the rate, so raise --rate"})
}
