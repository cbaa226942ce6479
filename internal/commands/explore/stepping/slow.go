package stepping

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/internal/history"
)

// Latency returns the delay of each reply on a slow link. A holder must keep its lock despite it.
func Latency(ttl time.Duration) time.Duration { return min(ttl/10, time.Second) }

// slowDown delays each reply to the client of a host, until the host has released its lock.
func (p *play) slowDown(h *actor) {
	words := fmt.Sprintf("from now on, each reply to %s takes %s", h.name, Latency(p.subject.TTL))
	h.slow = p.log.fault(Slow, nil, p.all.names(h.name+">"), words, history.DelaysMessages, history.AddsLatency)
}

func (j *journal) speedUp(h *actor) {
	if h.slow != nil {
		j.heal(h.slow)
		h.slow = nil
	}
}

// excuseSlow ends a slow link after a failed acquire, because a client with a short timeout could never get
// the lock over it. The link stays slow if the acquire was refused while a live host had the lock.
func (p *play) excuseSlow(h *actor, result history.Result) {
	isHeld := slices.ContainsFunc(p.hosts, func(o *actor) bool { return o.grant != 0 && !o.dead })
	if result == history.Refused && isHeld {
		return
	}
	for _, thread := range h.threads() {
		p.log.speedUp(thread)
	}
}

func (h *actor) isSlow() bool { return h.slow != nil || h.peer != nil && h.peer.slow != nil }

// untilDue shortens a wait, so that it ends when the next slow reply is due.
func (p *play) untilDue(d time.Duration) time.Duration {
	for _, c := range p.conns {
		if len(c.replies) > 0 && p.stage.Now().Before(c.due) {
			d = min(d, p.until(c.due))
		}
	}
	return d
}
