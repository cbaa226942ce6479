//go:build amd64 || arm64

package vclock

import (
	"time"

	"golang.org/x/sys/unix"

	"lockchaos/internal/sys/affinity"
)

// This file decides how the tracer waits for threads that are awake. That changes only the speed.

// The bounds of the real time between two looks at these threads.
const shortestPause, longestPause = 60 * time.Microsecond, 2 * time.Millisecond

// crowdedFor is how long the tracer does not yield after another program has taken its core.
const crowdedFor = 200 * time.Millisecond

func (tr *tracer) pin(core affinity.Core) {
	tr.core = core
	core.Take(0)
	for id := range tr.threads {
		tr.seat(id)
	}
}

// seat moves a thread to the core of the clock. As a batch thread, it does not interrupt the thread that wakes it.
func (tr *tracer) seat(id int) {
	if tr.core != affinity.Any {
		tr.core.Take(id)
		setPolicy(id, unix.SCHED_BATCH)
	}
}

func setPolicy(id int, policy uint32) {
	if attr, err := unix.SchedGetAttr(id, 0); err == nil && attr.Policy != unix.SCHED_IDLE {
		_ = unix.SchedSetAttr(id, &unix.SchedAttr{Policy: policy, Nice: attr.Nice}, 0) // otherwise it is only slower
	}
}

// letWork waits for a stop, and returns the pause for the next call. The first pause is 0.
func (tr *tracer) letWork(pause time.Duration) time.Duration {
	if pause == 0 && tr.mayYield() {
		tr.yield()
		if id, status := nextStop(); id != 0 {
			tr.handle(id, status)
			return 0
		}
		return shortestPause
	}
	pause = max(pause, shortestPause)
	if tr.serve(pause) {
		return 0
	}
	return min(2*pause, longestPause)
}

// mayYield reports whether the programs have the core for themselves. A yield then returns as soon as they
// sleep, and needs no timer. Beside a busy program, it would cost a whole time slice.
func (tr *tracer) mayYield() bool {
	may := tr.core != affinity.Any && time.Since(tr.crowdedAt) > crowdedFor
	switch {
	case may == tr.yields:
	case may:
		setPolicy(0, unix.SCHED_BATCH)
	default:
		setPolicy(0, unix.SCHED_NORMAL)
	}
	tr.yields = may
	return may
}

func (tr *tracer) yield() {
	began, used := time.Now(), tr.used()
	_, _, _ = unix.RawSyscall(unix.SYS_SCHED_YIELD, 0, 0, 0)
	if took := time.Since(began); took > time.Millisecond && took-(tr.used()-used) > time.Millisecond {
		tr.crowdedAt = time.Now()
	}
}

// used returns the processor time of all programs.
func (tr *tracer) used() (sum time.Duration) {
	for _, p := range tr.processes {
		sum += p.used()
	}
	return sum
}
