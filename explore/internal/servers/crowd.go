package servers

import "time"

// crowd finds how many schedules the processors can carry. Schedules that wait need none, but they wake
// at any time. The limit falls fast when steps take too long, and rises slowly.
type crowd struct {
	running int
	limit   float64   // 0 until the machine was too busy
	cutAt   time.Time // schedules that began before it say nothing about the new limit
	lowCuts int       // cuts at smallCrowd or below, since the limit was last above largeCrowd
}

const (
	leastCrowd = 2
	cutFactor  = 0.7
	rise       = 0.075 // for each second of a schedule that was not disturbed

	smallCrowd, largeCrowd = 12, 16
	mostLowCuts            = 6
)

func (c *crowd) hasRoom() bool { return c.limit == 0 || c.running < int(c.limit) }

// learn takes the result of a schedule that still counts as running.
func (c *crowd) learn(busy bool, began, now time.Time) {
	switch {
	case busy && began.After(c.cutAt):
		c.limit, c.cutAt = max(leastCrowd, cutFactor*float64(c.running)), now
		if c.running <= smallCrowd {
			c.lowCuts++
		}
	case !busy && c.limit > 0:
		c.limit += rise * max(now.Sub(began).Seconds(), 2)
		if c.limit > largeCrowd {
			c.lowCuts = 0
		}
	}
}

// stuck reports whether the steps are too slow for the lease even with few schedules side by side.
func (c *crowd) stuck() bool { return c.lowCuts >= mostLowCuts }

// restart begins again with a longer lease.
func (c *crowd) restart(now time.Time) { c.limit, c.cutAt, c.lowCuts = smallCrowd, now, 0 }
