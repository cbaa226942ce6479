package sim

import (
	"context"
	"fmt"
	"math"
	"time"
)

func (c *Cluster) JumpClock(_ context.Context, name string, by time.Duration) (string, error) {
	s, err := c.server(name)
	if err != nil {
		return "", err
	}
	before, err := c.ahead(s)
	if err != nil {
		return "", err
	}
	if by < 0 {
		c.deleteExpired(s)
	}
	c.changeClock(s, func() { s.node.Jump(by) })
	after, err := c.ahead(s)
	if err != nil {
		return "", err
	}
	if after-before != by {
		return "", fmt.Errorf("its clock jumped by %s, expected %s", after-before, by)
	}
	return fmt.Sprintf("simulated TIME ahead by %s, then by %s", before, after), nil
}

func (c *Cluster) changeClock(s *server, change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s.monitor.endNap()
	change()
}

// deleteExpired does what Redis does ten times a second. Otherwise a clock that goes back would revive a key.
func (c *Cluster) deleteExpired(s *server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, key := range s.node.Keys() {
		c.runNow(newMessage(c.operator[s.name], "EXISTS", key))
	}
}

// rateWindow is how long a clock is observed to measure its rate.
const rateWindow = 10 * time.Millisecond

// resolution of a node's clock, in nanoseconds.
const resolution = 1000

func (c *Cluster) SetClockRate(_ context.Context, name string, rate float64) (string, error) {
	s, err := c.server(name)
	if err != nil {
		return "", err
	}
	c.changeClock(s, func() { s.node.SetRate(rate) }) // set the rate even if the server is down, although there is no proof then
	if _, err := c.ahead(s); err != nil {
		return "", err
	}
	shown, start := s.node.Now(), time.Now()
	time.Sleep(c.timers[""].Align(rateWindow))
	if c.isDown(s) { // a paused server would answer only after it resumes
		return "", errNodeDown
	}
	passed, real := s.node.Now().Sub(shown), time.Since(start)
	if got := float64(passed) / float64(real); math.Abs(got-rate) > 1e-6*rate && math.Abs(float64(passed)-rate*float64(real)) > resolution {
		return "", fmt.Errorf("its clock advanced by %s in %s, expected a rate of %g", passed, real, rate)
	}
	return fmt.Sprintf("simulated TIME advanced by %s in %s", passed, real), nil
}

func (c *Cluster) isDown(s *server) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return s.down
}

// ahead returns how far the clock of a running node is ahead of the simulation's time.
func (c *Cluster) ahead(s *server) (time.Duration, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.down || s.paused {
		return 0, errNodeDown
	}
	return time.Until(s.node.Now()), nil
}
