package vclock

import (
	"cmp"
	"time"
)

// burst is how many timers of a thread may end in quick succession, see Clock.Thin.
const burst = 8

// due returns when the tracer ends the timed wait of a thread.
func (tr *tracer) due(t *thread) time.Duration {
	if t.wait.instant || tr.gap == 0 {
		return t.wait.deadline
	}
	return max(t.wait.deadline, t.charged-burst*tr.gap)
}

// charge counts a timer that ends now.
func (tr *tracer) charge(t *thread) {
	if !t.wait.instant {
		t.charged = max(t.charged, tr.now) + tr.gap
	}
}

// earliest returns the thread whose timed wait ends first, or nil.
func (tr *tracer) earliest() (first *thread) {
	for _, t := range tr.threads {
		if t.wait == nil {
			continue
		}
		if first == nil || cmp.Or(cmp.Compare(tr.due(t), tr.due(first)), t.wait.order-first.wait.order) < 0 {
			first = t
		}
	}
	return first
}
