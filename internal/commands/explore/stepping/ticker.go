package stepping

import (
	"time"

	"lockchaos/internal/history/tolerance"
)

// ticker lets time pass in ticks, and only while no host can go on.
type ticker struct {
	length   time.Duration
	count    int       // ticks that have ended
	barren   int       // those since the last act or fault
	failures int       // acquires that have failed in the barren ticks
	failedAt int       // the tick of the last of them
	end      time.Time // of the tick under way; zero while hosts can go on
	progress int       // grows when a refused host has a reason to try again
}

func newTicker(ttl time.Duration) ticker { return ticker{length: ttl * 3 / 5} }

func (t *ticker) running() bool { return !t.end.IsZero() }

// left returns the rest of the tick. It begins one if none is under way.
func (t *ticker) left(now time.Time) time.Duration {
	if !t.running() {
		t.end = now.Add(t.length)
	}
	return t.end.Sub(now)
}

// advance notes that something has changed, so that refused hosts try again and the tick starts anew.
func (t *ticker) advance() {
	t.progress++
	t.endBarren()
	t.end = time.Time{}
}

// endBarren gives the hosts their full time again to get the lock.
func (t *ticker) endBarren() {
	t.barren = 0
	t.failures = 0
}

// noteFailure counts an acquire that has failed.
func (t *ticker) noteFailure() {
	t.failures++
	t.failedAt = t.count
}

// failsSlowly reports whether acquires fail, but each takes so long that too few have ended to show a blockage.
// The first of them does not count, because it may have begun while the lock was rightly taken.
func (t *ticker) failsSlowly() bool {
	silence := time.Duration(t.count-t.failedAt) * t.length
	return t.failures > 0 && t.failures <= tolerance.LeastTries && silence < longestPoll
}

// finish ends a tick.
func (t *ticker) finish() {
	t.count++
	t.progress++
	t.barren++
	t.end = time.Time{}
}
