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

// endExpiry lets hosts go on that were held for the end of a lease. A waiter has taken the lock in the
// middle of the tick, and would have released it by its end. If all acquires wait, a late reply also ends here,
// because no other schedule would let it meet the hold of a rival.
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
