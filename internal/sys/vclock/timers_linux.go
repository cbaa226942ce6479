//go:build amd64 || arm64

package vclock

import (
	"cmp"
	"time"
)

// burst is how many timers of a thread may end in quick succession, see Clock.Thin.
const burst = 8

// strain says how fast the timers of a thread have come. Each adds one to its level, and each gap takes one away.
type strain struct {
	level float64
	at    time.Duration // of the last timer
}

// due returns when the tracer ends the timed wait of a thread.
func (tr *tracer) due(t *thread) time.Duration {
	if t.wait.instant || t.strain.level < burst {
		return t.wait.deadline
	}
	return max(t.wait.deadline, t.strain.at+tr.gap)
}

// charge counts a timer that ends now.
func (tr *tracer) charge(t *thread) {
	if t.wait.instant || tr.gap == 0 {
		return
	}
	rested := float64(tr.now-t.strain.at) / float64(tr.gap)
	t.strain = strain{level: min(max(t.strain.level-rested, 0)+1, burst), at: tr.now}
}

func (tr *tracer) forgetTimers() {
	for _, t := range tr.threads {
		t.strain = strain{}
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

// ticks returns the time stamp counter, which follows the virtual time. It keeps its real rate, because a program may
// ask the processor for that rate instead of measuring it.
func (tr *tracer) ticks() uint64 {
	seconds, nanos := uint64(tr.now/time.Second), uint64(tr.now%time.Second)
	return seconds*tr.counterRate + nanos*tr.counterRate/uint64(time.Second)
}
