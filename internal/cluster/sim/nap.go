package sim

import (
	"time"

	"lockchaos/internal/cluster/sim/draws"
)

// This file spares a Sentinel the timers of its idle ticks, which are most of all events in a group. The history stays
// the same, because the time of each tick is still drawn. The cluster's mutex guards all of it.

// nap is the time from a tick to the next one that has a timer. Its instants are in nanoseconds since 1970.
type nap struct {
	from int64
	mark draws.Mark // of the monitor's stream, at from
	last int64      // the last tick without a timer, or 0
}

// longestNap limits the ticks that are drawn ahead for a Sentinel that does not run.
const longestNap = 10 * time.Second

func (m *monitor) beginNap() {
	var idle time.Duration
	switch {
	case !m.s.runs():
		idle = longestNap
	case m.s.node.Rate() == 1:
		idle = m.Idle()
	}
	now := time.Now().UnixNano()
	m.nap = nap{from: now, mark: m.timers.Mark()}
	m.skipTicks(now, now+int64(idle))
}

// skipTicks draws the ticks of the nap, and sets the timer to the first that is not before until.
func (m *monitor) skipTicks(now, until int64) {
	m.nap.last = 0
	next := m.timers.InSlot(m.nap.from + int64(m.NextTick()))
	for next < until {
		m.nap.last, next = next, m.timers.InSlot(next+int64(m.NextTick()))
	}
	m.ticker.Reset(time.Duration(next - now))
}

// endNap must precede each change of the Sentinel, of its server or its clock, and accompany each change of its peers or
// links. It takes back the ticks that were drawn ahead. m may be nil.
func (m *monitor) endNap() {
	if m == nil || m.nap.last == 0 {
		return
	}
	now := time.Now().UnixNano()
	if m.nap.last >= now {
		m.timers.Rewind(m.nap.mark)
		m.skipTicks(now, now)
	}
	if m.nap.last != 0 && m.s.runs() {
		m.Skipped(time.Duration(now - m.nap.last))
	}
	m.nap.last = 0
}
