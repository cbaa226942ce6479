package stepping

import "time"

// ticker lets time pass in ticks, and only while no host can go on.
type ticker struct {
	length   time.Duration
	count    int       // ticks that have ended
	barren   int       // those since the last act or fault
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
	t.barren = 0
	t.end = time.Time{}
}

// finish ends a tick.
func (t *ticker) finish() {
	t.count++
	t.progress++
	t.barren++
	t.end = time.Time{}
}
