package timeline

import (
	"slices"
	"time"
)

// This file keeps a long window small. An outage of a minute may have a thousand holds on five servers.

// mostUncrowded is the most grants of a window in which each is drawn by itself.
const mostUncrowded = 30

// grainAt returns the shortest time that a picture can show at a moment. A picture shortens a long time between two
// steps, so the grain depends on that time.
func (c *cut) grainAt(at time.Duration) time.Duration {
	const grains = 40
	if c.Steps == nil {
		return (c.To - c.From) / (4 * grains)
	}
	between := Interval{c.From, c.To}
	for _, s := range c.Steps {
		if s.At > at {
			between.To = s.At
			break
		}
		between.From = s.At
	}
	return max(between.To-between.From, c.TTL/4) / grains
}

// joinsCrowd adds a thing to a crowd of its lane, if it is too short for a crowded window, or if its list is full.
func (c *cut) joinsCrowd(lane string, thing Interval, listed int) bool {
	grain := c.grainAt(thing.From)
	if listed < maxDrawn {
		if !c.isCrowded || thing.To-thing.From >= grain {
			return false
		}
	} else {
		grain = c.To - c.From
	}
	for i, crowd := range slices.Backward(c.Crowds) {
		if crowd.Lane != lane {
			continue
		}
		if thing.From-crowd.To <= max(2*grain, c.TTL/4) {
			c.Crowds[i].To, c.Crowds[i].N = max(crowd.To, thing.To), crowd.N+1
			return true
		}
		break
	}
	c.Crowds = append(c.Crowds, Crowd{lane, thing, 1})
	return true
}
