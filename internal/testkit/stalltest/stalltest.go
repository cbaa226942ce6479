// Package stalltest lets a test on real servers pass on a busy machine. It has a lease that suits the machine,
// a wait for an event, and the evidence that a test needs to repeat a run.
package stalltest

import (
	"context"
	"time"
)

const (
	tick     = 5 * time.Millisecond
	ticks    = 20
	interval = ticks * tick
	// limit is the wait in one interval that counts as a stall. On an idle machine, the timers alone
	// are late by less than half of it.
	limit = interval / 2
)

// During calls run. It returns the longest time that this process meanwhile waited for a processor in
// one interval of 100 ms. It returns 0 if no wait was long enough to disturb a run.
func During(run func()) time.Duration {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	result := make(chan time.Duration, 1)
	go func() { result <- longestStall(ctx) }()
	run()
	stop()
	return <-result
}

func longestStall(ctx context.Context) (longest time.Duration) {
	for more := true; more; more = ctx.Err() == nil {
		if waited := waitInInterval(); waited >= limit {
			longest = max(longest, waited)
		}
	}
	return longest
}

// waitInInterval sleeps for one interval, and returns how long the process meanwhile waited for a processor.
func waitInInterval() time.Duration {
	start := time.Now()
	for range ticks {
		time.Sleep(tick)
	}
	return time.Since(start) - interval
}
