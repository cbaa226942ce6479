package links

import (
	"context"
	"fmt"
	"time"

	"lockchaos/internal/protocol/toxic"
)

// delay is the latency that one id adds.
type delay struct{ latency, jitter time.Duration }

// Delay adds latency with Toxiproxy's toxic "latency", one in each direction. Toxiproxy counts in
// whole milliseconds. The latency is rounded up and the jitter down, so no message arrives too early.
//
// The delays of all ids are added up in one toxic. Each change removes it and adds a new one, and
// bytes that wait in it are delivered at once.
func (l *Link) Delay(ctx context.Context, id string, latency, jitter time.Duration) error {
	if latency < 0 || jitter < 0 || latency+jitter == 0 {
		return fmt.Errorf("%s: delay %q of %v ± %v: it must be greater than 0", l.title, id, latency, jitter)
	}
	l.mu.Lock()
	_, taken := l.delays[id]
	if !taken {
		// Keep the entry even after an error, so that Undelay can clean up.
		l.delays[id] = delay{latency, jitter}
		l.sumDelays()
	}
	l.mu.Unlock()
	if taken {
		return fmt.Errorf("%s: delay %q is already active: end it first, or use another id", l.title, id)
	}
	return l.callToxiproxy(ctx, "add delay "+id, l.applyToxics)
}

// Undelay ends a delay. Bytes that wait in it are delivered at once.
func (l *Link) Undelay(ctx context.Context, id string) error {
	l.mu.Lock()
	if _, there := l.delays[id]; there {
		delete(l.delays, id)
		l.sumDelays()
	}
	l.mu.Unlock()
	return l.callToxiproxy(ctx, "end delay "+id, l.applyToxics)
}

// sumDelays makes the toxics for the sum of all delays. mu must be held.
func (l *Link) sumDelays() {
	var sum delay
	for _, d := range l.delays {
		sum.latency += d.latency
		sum.jitter += d.jitter
	}
	if l.latencies = nil; len(l.delays) == 0 {
		return
	}
	times := map[string]int64{"latency": (sum.latency + time.Millisecond - 1).Milliseconds(), "jitter": sum.jitter.Milliseconds()}
	for _, stream := range streams {
		l.latencies = append(l.latencies, &activeToxic{Toxic: toxic.Toxic{Type: toxic.Latency, Stream: stream, Toxicity: 1, Attributes: times}})
	}
}
