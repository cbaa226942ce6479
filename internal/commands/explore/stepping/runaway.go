package stepping

import (
	"fmt"
	"slices"

	"lockchaos/internal/history"
)

// maxUnawaited is how often a call may repeat a command that still waits for its reply, although no
// deviation holds it back. A client that times out does so a few times.
const maxUnawaited = 50

// noteUnawaited ends the schedule if a call sends commands in a loop that waits for no reply. The loop
// uses a whole processor, and would slow down all other schedules.
func (p *play) noteUnawaited(h *actor, node int, m *command) {
	inCall := m.ours && h.op != nil && h.aside == "" && !p.free
	if !inCall || m.wasHeld || p.Runaway {
		return
	}
	isSame := func(o *command) bool { return o.op == m.op && !o.wasHeld && slices.Equal(o.words, m.words) }
	hasSame := func(c *connection) bool {
		return c.host == h.client && c.node == node && c.ready() && !c.gone && slices.ContainsFunc(c.queue, isSame)
	}
	if slices.ContainsFunc(p.conns, hasSame) {
		h.unawaited++
	}
	p.Runaway = h.unawaited >= maxUnawaited
	if p.Runaway {
		text := fmt.Sprintf("sent %s %d times without waiting for a reply", m.title(), maxUnawaited)
		p.log.Add(history.Event{Kind: history.Note, Code: history.CodeRunaway, Host: h.name, Op: m.op, Text: text})
	}
}
