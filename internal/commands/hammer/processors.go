package hammer

import (
	"context"
	"errors"
	"os"
	"runtime"

	"lockchaos/internal/sys/cgroup"
	"lockchaos/internal/sys/concurrent"
)

// This file spreads simulated runs over the processors.

// processors returns how many simulated runs fit into the processors and the memory of this machine or container.
func (c *Call) processors() int {
	const ofProgram, ofRun, ofEvent = 96 << 20, 32 << 20, 2 << 10 // bytes, with room for garbage
	s := c.result.Settings
	_, length := c.cycles()
	events := min(mostEvents, c.eventsEachSecond(s, s.Retry)*length.Seconds())
	fit := (cgroup.Memory(os.DirFS("/")) - ofProgram) / (ofRun + ofEvent*int64(events))
	return int(max(1, min(fit, int64(runtime.GOMAXPROCS(0)))))
}

// eachNumber calls do for the numbers below n, on some processors. It begins with 0, and begins no further one after an
// error, or after the end of ctx.
func eachNumber(ctx context.Context, processors, n int, do func(int) error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	errs := make([]error, n)
	concurrent.Numbers(ctx, processors, n, func(i int) {
		if errs[i] = do(i); errs[i] != nil {
			stop()
		}
	})
	return errors.Join(errs...)
}

// onAllProcessors is like eachNumber, for the items of a list.
func onAllProcessors[T any](ctx context.Context, processors int, items []T, do func(T) error) error {
	return eachNumber(ctx, processors, len(items), func(i int) error { return do(items[i]) })
}
