package stepping

import "slices"

const (
	// leaseTicks is the number of ticks in which a lease of one TTL surely ends.
	leaseTicks = 2
	// longLeaseTicks is the same for the longest lease that the checker accepts. Some locks add a margin to
	// the TTL, or round it up.
	longLeaseTicks = 5
)

// leaseLasts reports whether a host that waits for the end of its lease must wait another tick, because
// that lease still keeps a rival out.
func (c *cast) leaseLasts(h *actor, ticks int) bool {
	rival := func(o *actor) bool { return o != h && !o.finished() }
	return ticks < h.expiredAt &&
		slices.ContainsFunc(c.hosts, func(o *actor) bool { return rival(o) && (o.tries > 0 || o.waitsUnasked()) }) &&
		!slices.ContainsFunc(c.hosts, func(o *actor) bool { return rival(o) && o.grant != 0 })
}

// endExpiry resumes the delayed hosts when a waiter gets the lock. At the end of the tick, the waiter would have
// released it again. With allWait, it also delivers late replies: no other schedule makes them arrive during a rival's hold.
func (c *cast) endExpiry(waiter *actor, granted, allWait bool, ticks int) {
	for _, h := range c.hosts {
		if !granted || h == waiter {
			continue
		}
		if h.hold != nil && h.hold.due == ticks+1 && (allWait || h.hold.fault.Name != string(LateReply)) {
			h.hold.due = ticks
		}
		if h.overrun != nil && h.busyUntil == ticks+1 {
			h.busyUntil = ticks
		}
	}
}
