package sim

import (
	"time"

	"lockchaos/internal/cluster"
)

// trip is a message on its link, in one direction. Most events are ends of trips, so later messages use a trip and
// its timer again. The cluster's mutex guards it.
type trip struct {
	m     *message
	way   cluster.Direction
	epoch int // of the link, at the start
	timer *time.Timer
}

// carry delivers a message after its travel time.
func (l *link) carry(m *message, d time.Duration, way cluster.Direction) {
	c := l.c
	if n := len(c.idle); n > 0 {
		t := c.idle[n-1]
		c.idle = c.idle[:n-1]
		t.m, t.way, t.epoch = m, way, l.epoch
		t.timer.Reset(d)
		return
	}
	t := &trip{m: m, way: way, epoch: l.epoch}
	t.timer = c.newTimer(d, t.end)
}

// end delivers the message. If its link was reset meanwhile, the message is lost.
func (t *trip) end() {
	m := t.m
	switch {
	case m.link.epoch != t.epoch:
		m.finish(errReset)
	case t.way == cluster.Requests:
		m.arrive()
	default:
		m.finish(nil)
	}
	m.link.c.idle = append(m.link.c.idle, t)
}
