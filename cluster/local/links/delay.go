package links

import (
	"context"
	"fmt"
	"time"
)

// delay is the latency that one id adds.
type delay struct{ latency, jitter time.Duration }

// Delay adds latency with Toxiproxy's toxic "latency", one in each direction. Toxiproxy counts in
// whole milliseconds. The latency is rounded up and the jitter down, so no message arrives too early.
//
// The delays of all ids are added up in one toxic. Each change removes it and adds a new one, and
// bytes that wait in it are delivered at once. Never put two of these toxics on a link: if one is
// removed while a connection ends, Toxiproxy mixes up its lists, and panics later.
func (l *Link) Delay(ctx context.Context, id string, latency, jitter time.Duration) error {
	if latency < 0 || jitter < 0 || latency+jitter == 0 {
		return fmt.Errorf("%s: delay %q of %v ± %v: it must be greater than 0", l.title, id, latency, jitter)
	}
	l.mu.Lock()
	_, taken := l.delays[id]
	if !taken {
		// Keep the entry even after an error, so that Undelay can clean up.
		l.delays[id] = delay{latency, jitter}
		l.staleDelays = true
	}
	l.mu.Unlock()
	if taken {
		return fmt.Errorf("%s: delay %q is already active: end it first, or use another id", l.title, id)
	}
	return l.callToxiproxy(ctx, "add delay "+id, l.applyDelays)
}

// Undelay ends a delay. Bytes that wait in it are delivered at once.
func (l *Link) Undelay(ctx context.Context, id string) error {
	l.mu.Lock()
	if _, there := l.delays[id]; there {
		delete(l.delays, id)
		l.staleDelays = true
	}
	todo := l.staleDelays // it is still true if the last call failed
	l.mu.Unlock()
	if !todo {
		return nil
	}
	return l.callToxiproxy(ctx, "end delay "+id, l.applyDelays)
}

// applyDelays sets the sum of all delays in Toxiproxy. Only callToxiproxy may call it.
func (l *Link) applyDelays() error {
	l.mu.Lock()
	var sum delay
	for _, d := range l.delays {
		sum.latency += d.latency
		sum.jitter += d.jitter
	}
	l.staleDelays = false
	l.mu.Unlock()
	l.delayed.Store(true) // no byte may bypass Toxiproxy from now on
	err := l.removeLatency()
	if err == nil && sum != (delay{}) {
		err = l.addLatency(sum)
	} else if err == nil {
		l.delayed.Store(false)
	}
	if err != nil {
		l.mu.Lock()
		l.staleDelays = true
		l.mu.Unlock()
	}
	return err
}
