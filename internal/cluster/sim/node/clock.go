package node

import "time"

// clock is a clock that can jump and run at a rate of its own. It agrees with time.Now() until it
// is changed, and survives crashes.
type clock struct {
	base time.Time // what this clock showed when it was last set
	from time.Time // what time.Now() returned when this clock was last set
	rate float64
}

func newClock() clock {
	now := time.Now()
	return clock{base: now, from: now, rate: 1}
}

// at converts an instant of time.Now() to the time that this clock shows.
func (c *clock) at(real time.Time) time.Time {
	passed := real.Sub(c.from)
	if c.rate != 1 {
		passed = time.Duration(float64(passed) * c.rate)
	}
	return c.base.Add(passed)
}

// set sets this clock to t, and sets its rate. real is the current time.Now().
func (c *clock) set(real, t time.Time, rate float64) {
	c.base, c.from, c.rate = t, real, rate
}

// Now returns the time of the node's clock.
func (n *Node) Now() time.Time {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.clock.at(time.Now())
}

// Jump sets the node's clock forward by d, or back if d is negative. A jump forward lets keys
// expire. After a jump back, an expired key exists again if no command has touched it since it
// expired, as in Redis.
func (n *Node) Jump(d time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := time.Now()
	n.clock.set(now, n.clock.at(now).Add(d), n.clock.rate)
}

// Rate returns how fast the node's clock runs.
func (n *Node) Rate() float64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.clock.rate
}

// SetRate makes the node's clock run factor times as fast as time.Now() from now on: 1 is the right
// speed, 0 stops the clock. The time that the clock shows does not jump.
func (n *Node) SetRate(factor float64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := time.Now()
	n.clock.set(now, n.clock.at(now), factor)
}
