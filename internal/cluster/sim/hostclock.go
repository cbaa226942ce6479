package sim

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// hostClock is the clock by which a host counts its leases. The zero value shows the right time.
type hostClock struct {
	mu    sync.Mutex
	since time.Time     // when its rate was last set
	off   time.Duration // its error at that time
	drift float64       // its rate minus 1
	ahead atomic.Int64  // the jumps of the wall clock, in nanoseconds
}

func (c *hostClock) now() time.Time { return time.Now().Add(c.error()) }

func (c *hostClock) error() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.off + time.Duration(c.drift*float64(time.Since(c.since)))
}

func (c *hostClock) wallError() time.Duration { return c.error() + time.Duration(c.ahead.Load()) }

func (c *hostClock) setRate(rate float64) {
	off := c.error()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.off = off
	c.since = time.Now()
	c.drift = rate - 1
}

// JumpHostClock implements cluster.HostControl. As in a real program in Go, a jump changes no lease.
func (c *Cluster) JumpHostClock(_ context.Context, name string, by time.Duration) (string, error) {
	return c.withHost(name, func(p *process) (string, error) {
		before := p.clock.wallError()
		p.clock.ahead.Add(int64(by))
		return fmt.Sprintf("simulated wall clock ahead by %s, then by %s", before, p.clock.wallError()), nil
	})
}

// SetHostClockRate implements cluster.HostControl.
func (c *Cluster) SetHostClockRate(_ context.Context, name string, rate float64) (string, error) {
	return c.withHost(name, func(p *process) (string, error) {
		p.clock.setRate(rate)
		shown, began := p.clock.now(), time.Now()
		c.unlocked(func() { time.Sleep(p.timers.Align(rateWindow)) })
		return fmt.Sprintf("simulated clock advanced by %s in %s", p.clock.now().Sub(shown), time.Since(began)), nil
	})
}
