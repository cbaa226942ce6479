package local

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"os/exec"
	"sync"
	"time"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/sys/vclock"
)

// hostClock is the clock of one host, which follows real time until a fault changes it.
type hostClock struct {
	*vclock.Clock
	jumping sync.Mutex
	ahead   time.Duration // the sum of its jumps
}

// spawnOnClock starts a host that has cluster.HostSpec.Clock. If this machine cannot give it a clock, the host
// starts without one, and its fault reports the reason.
func (c *Cluster) spawnOnClock(h *hostProc, cmd *exec.Cmd) (*process.Process, error) {
	h.noClock = vclock.Probe()
	if h.noClock != nil {
		return c.machine.spawn.Spawn("host "+h.name, cmd)
	}
	clock, err := vclock.New()
	if err != nil {
		return nil, err
	}
	_ = clock.Follow(1) // Start repeats the error
	p, err := c.machine.spawn.With(clock.Start).Spawn("host "+h.name, cmd)
	if err != nil {
		clock.Close()
		return nil, err
	}
	h.clock = &hostClock{Clock: clock}
	go func() {
		<-p.Done
		clock.Close()
	}()
	return p, nil
}

func (c *Cluster) clockOf(name string) (*hostProc, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	h := c.hosts[name]
	switch {
	case h == nil:
		return nil, fmt.Errorf("worker %q was not started; %s", name, c.members())
	case h.clock == nil:
		return nil, cmp.Or(h.noClock, fmt.Errorf("worker %s was started without a clock of its own", name))
	}
	return h, nil
}

// JumpHostClock implements cluster.HostControl.
func (c *Cluster) JumpHostClock(_ context.Context, name string, by time.Duration) (string, error) {
	h, err := c.clockOf(name)
	if err != nil {
		return "", err
	}
	h.clock.jumping.Lock()
	defer h.clock.jumping.Unlock()
	before, errBefore := h.clock.Read(h.proc.Pid)
	h.clock.ahead += by
	errSkew := h.clock.Skew(h.proc.Pid, h.clock.ahead)
	after, errAfter := h.clock.Read(h.proc.Pid)
	if err := cmp.Or(errBefore, errSkew, errAfter); err != nil {
		return "", err
	}
	jump := after.Wall.Sub(before.Wall) - (after.Monotonic - before.Monotonic)
	if jump != by {
		return "", fmt.Errorf("its wall clock jumped by %s, expected %s", jump, by)
	}
	return fmt.Sprintf("the wall clock in its memory jumped by %s against its monotonic clock", jump), nil
}

// rateWindow is how long the clock of a host is observed to measure its rate.
const rateWindow = 10 * time.Millisecond

// SetHostClockRate implements cluster.HostControl.
func (c *Cluster) SetHostClockRate(ctx context.Context, name string, rate float64) (string, error) {
	h, err := c.clockOf(name)
	if err != nil {
		return "", err
	}
	errFollow := h.clock.Follow(rate)
	before, errBefore := h.clock.Read(h.proc.Pid)
	errSleep := concurrent.Sleep(ctx, rateWindow)
	after, errAfter := h.clock.Read(h.proc.Pid)
	if err := cmp.Or(errFollow, errBefore, errSleep, errAfter); err != nil {
		return "", err
	}
	passed, real := after.Monotonic-before.Monotonic, after.At.Sub(before.At)
	if math.Abs(float64(passed)-rate*float64(real)) > float64(real)*max(rate, 1)/1000 {
		return "", fmt.Errorf("its clock advanced by %s in %s, expected a rate of %g", passed, real, rate)
	}
	return fmt.Sprintf("the clock in its memory advanced by %s in %s", passed.Round(time.Microsecond), real.Round(time.Microsecond)), nil
}
