package stepping

import (
	"slices"
	"strings"

	"lockchaos/internal/history"
)

// Two hosts of a generated situation can be threads of one client. They share its connections, so a fault of
// one hits both, and no server can tell who has sent a command.

// pair makes a thread of the first host.
func (c *cast) pair(index int) *actor {
	first := &c.actors[0]
	first.peer = &actor{index: index, client: first.client, name: HostNames[index], peer: first}
	return first.peer
}

// threads returns the host, and the other thread of its client.
func (h *actor) threads() []*actor {
	if h.peer == nil {
		return []*actor{h}
	}
	return []*actor{h, h.peer}
}

// held returns what keeps the messages of the host's client back, or nil.
func (h *actor) held() *hold {
	if h.hold == nil && h.peer != nil {
		return h.peer.hold
	}
	return h.hold
}

// sender guesses which thread of a client has sent a command. The guess decides only whose turn the command
// takes, and how a trace shows it.
func (c *cast) sender(h *actor) *actor {
	if h.peer == nil {
		return h
	}
	rank := func(t *actor) int {
		calls := t.op != nil && t.op.Do != history.Check
		switch {
		case calls && !t.asleep && t == c.stepped:
			return 4
		case calls && !t.asleep:
			return 3
		case calls:
			return 2
		case t.grant != 0:
			return 1
		}
		return 0
	}
	if rank(h.peer) > rank(h) {
		return h.peer
	}
	return h
}

// withPeers adds the other thread for each target that is a thread, or one of its links.
func (h *actor) withPeers(targets []string) []string {
	if h.peer == nil {
		return targets
	}
	all := slices.Clone(targets)
	for _, t := range h.threads() {
		for _, target := range targets {
			near, _, _ := strings.Cut(target, ">")
			if near == t.name && !slices.Contains(all, t.peer.name+target[len(near):]) {
				all = append(all, t.peer.name+target[len(near):])
			}
		}
	}
	return all
}
