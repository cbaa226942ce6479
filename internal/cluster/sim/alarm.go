package sim

import "time"

// newTimer calls f after a delay and after each Reset, with mu held, unless the cluster is closed. The caller ensures
// that no other event happens at that instant.
func (c *Cluster) newTimer(d time.Duration, f func()) *time.Timer {
	return time.AfterFunc(d, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if !c.harness.ended {
			f()
		}
	})
}

// alarm is a timer that later events use again.
type alarm struct {
	timer *time.Timer
	do    func()
}

// after is like newTimer, for one call of f. mu is held.
func (c *Cluster) after(d time.Duration, f func()) {
	if n := len(c.alarms); n > 0 {
		a := c.alarms[n-1]
		c.alarms, a.do = c.alarms[:n-1], f
		a.timer.Reset(d)
		return
	}
	a := &alarm{do: f}
	a.timer = c.newTimer(d, func() {
		c.alarms = append(c.alarms, a)
		a.do()
	})
}
