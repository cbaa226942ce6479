package runner

import (
	"context"
	"time"

	"lockchaos/internal/sys/concurrent"
)

// inTempo makes one host wait before a try, as the keys spacing and beat of the workload say. It then asks more.
// All hosts count from began.
func (l *activeRun) inTempo(ctx context.Context, began time.Time, more func(done int) bool) func(done int) bool {
	spacing, beat := l.Scenario.Workload.Spacing.D(), l.Scenario.Workload.Beat.D()
	var due time.Duration
	tries, doneBefore := 0, 0
	return func(done int) bool {
		now := time.Since(began)
		next := max(now, due)
		due = max(due, now-time.Second) + spacing // after an outage, a host makes up for one second at most
		wasRefused := tries > 0 && done == doneBefore
		if wasRefused && beat > 0 && l.schedule.CalmUntil(next+2*beat) { // a split vote would change what a fault does
			next = (next + beat - 1).Truncate(beat)
		}
		_ = concurrent.Sleep(ctx, next-now) // if the run has ended, the try says so
		tries++
		doneBefore = done
		return more(done)
	}
}
