package stepping

import (
	"slices"
	"time"

	"lockchaos/internal/history"
)

// cut makes nodes unreachable for a host until the tick due. If host is nil, no host reaches them.
type cut struct {
	host  *actor
	nodes NodeSet
	due   int
	fault *history.FaultStep
}

// cuts are those that last now.
type cuts struct {
	active []*cut
	met    time.Time // when a host first met an unreachable node
}

func (x *cuts) has(c *connection) bool {
	return slices.ContainsFunc(x.active, func(x *cut) bool { return x.nodes.has(c.node) && (x.host == nil || x.host.client == c.host) })
}

// disconnect makes nodes unreachable. Nobody reaches a minority, because the lock must work without it.
// A majority is cut off only from h, so that its rivals can go on.
func (p *play) disconnect(h *actor, nodes NodeSet) {
	x, who, links := &cut{h, nodes, p.tick.count + leaseTicks, nil}, h.name+" cannot", nodes.names(h.name+">")
	if nodes.Len() <= p.subject.Nodes-p.subject.Quorum() {
		x.host = nil
		x.due = p.tick.count + p.ticksToFail()
		who, links = "no worker can", nil
		for _, o := range p.hosts {
			links = append(links, nodes.names(o.name+">")...)
		}
	}
	x.fault = p.log.fault(Unreachable, nil, links, who+" reach "+nodes.String(), history.CutsLinks, history.BreaksConnections)
	p.cuts.active = append(p.cuts.active, x)
	for _, c := range p.conns {
		if p.cuts.has(c) {
			p.reset(c)
		}
	}
}

const (
	// maxReconnects is how often a host may try an unreachable node in one operation, and keep its turn.
	maxReconnects = 4
	// maxResets is how often a host may try an unreachable node in one tick. Some clients do not pause, and
	// node-redis 4.5 answers each reset of a login with two new connections.
	maxResets = 100
)

// Knock is a try of a client to reach an unreachable node.
type Knock struct {
	Client int
	At     time.Duration
	Hangs  bool // the client gets no error, so it may wait for a reply
}

// turnAway handles a command for an unreachable node.
func (p *play) turnAway(h *actor, c *connection) {
	if p.cuts.met.IsZero() {
		p.cuts.met = p.stage.Now()
	}
	c.ignored = p.route.Silent
	if p.log.begun() {
		p.Knocks = append(p.Knocks, Knock{h.client, p.elapsed(), c.ignored})
	}
	if c.ignored {
		return
	}
	p.reset(c)
	h.refused++
	if h.refused <= maxReconnects*p.subject.Nodes {
		h.patience = time.Time{}
	}
	h.resets++
	if h.resets > maxResets*p.subject.Nodes && p.subject.World != "sim" {
		p.err = ErrFlood
	}
}
