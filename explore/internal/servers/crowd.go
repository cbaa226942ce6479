package servers

import "time"

// crowd finds how many schedules the processors can carry. Schedules that wait need none, but they wake
// at any time. The limit falls fast when steps take too long, and rises slowly.
type crowd struct {
	running int
	limit   float64   // 0 until the machine was too busy
	cutAt   time.Time // schedules that began before it say nothing about the new limit
}

const (
	leastCrowd = 2
	cutFactor  = 0.7
	rise       = 0.075 // for each second of a schedule that was not disturbed
)

func (c *crowd) hasRoom() bool { return c.limit == 0 || c.running < int(c.limit) }

// learn takes the result of a schedule that still counts as running.
func (c *crowd) learn(busy bool, began, now time.Time) {
	switch {
	case busy && began.After(c.cutAt):
		c.limit, c.cutAt = max(leastCrowd, cutFactor*float64(c.running)), now
	case !busy && c.limit > 0:
		c.limit += rise * max(now.Sub(began).Seconds(), 2)
	}
}
