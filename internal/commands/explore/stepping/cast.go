package stepping

import "slices"

// cast has the hosts of a schedule. By default, they take turns with one operation each.
type cast struct {
	actors   [MaxHosts]actor
	hosts    []*actor // those with a program
	epilogue []act

	turn    int
	stepped *actor // the host of the last step
	polls   int    // steps that this host has taken in a row while it was asleep
	changes int    // finished acts
}

func (c *cast) anyHolds() bool {
	return slices.ContainsFunc(c.hosts, func(h *actor) bool { return h.grant != 0 })
}

// renewEpilogues lets every host get the lock once more.
func (c *cast) renewEpilogues() {
	for _, h := range c.hosts {
		if h.at > len(h.program)-len(c.epilogue) {
			h.program = append(h.program, c.epilogue...)
		}
	}
}

func (c *cast) over() bool {
	return !slices.ContainsFunc(c.hosts, func(h *actor) bool { return !h.finished() || h.hold != nil })
}

// checkAll lets each holder say whether it still has the lock.
func (c *cast) checkAll() {
	for _, h := range c.hosts {
		h.checkDue = true
	}
}

func (c *cast) yield(h *actor) {
	if c.turn == h.index {
		c.turn++
	}
}

// beginTick chooses who goes first. Without hold.goesFirst, the rivals do, so that a late host meets the next holder.
func (c *cast) beginTick() {
	for _, h := range c.hosts {
		h.resets = 0
	}
	c.checkAll()
	c.turn = 1 + slices.IndexFunc(c.hosts, func(h *actor) bool { return h.hold != nil || h.overrun != nil })
	if c.turn == 0 {
		c.turn = 1 + slices.IndexFunc(c.hosts, func(h *actor) bool { return h.grant != 0 && !h.dead })
	}
	for _, h := range c.hosts {
		if h.hold != nil && h.hold.goesFirst {
			c.turn = h.index
		}
	}
}

// survives reports whether another client lives. One must remain to show the state of the lock.
func (c *cast) survives(h *actor) bool {
	return slices.ContainsFunc(c.hosts, func(o *actor) bool { return !o.dead && o.client != h.client })
}

// host returns a host by its number, also while the first one starts.
func (c *cast) host(index int) *actor {
	if index < len(c.hosts) {
		return c.hosts[index]
	}
	return &c.actors[0]
}
