//go:build amd64 || arm64

package vclock

import "time"

// pace ties the clock to real time, see Clock.Follow.
type pace struct {
	rate float64
	last time.Time // when the clock last moved; zero if it does not follow real time
}

// followStep is the longest real time between two moves of a clock that follows.
const followStep = time.Millisecond

func (tr *tracer) follows() bool { return !tr.pace.last.IsZero() }

// keepPace moves the clock by the real time that has passed, and ends the waits that are due.
func (tr *tracer) keepPace() {
	now := time.Now()
	tr.now += time.Duration(float64(now.Sub(tr.pace.last)) * tr.pace.rate)
	tr.pace.last = now
	tr.showAll()
	tr.ring()
	for _, t := range tr.threads {
		if t.wait != nil && !t.wait.over && t.wait.deadline <= tr.now {
			t.wake()
		}
	}
}

// await serves the threads until a request comes.
func (tr *tracer) await() {
	for !tr.asked {
		if tr.follows() {
			tr.serve(followStep)
			tr.keepPace()
		} else {
			tr.serve(5 * longestPause)
		}
	}
	tr.asked = false
}
