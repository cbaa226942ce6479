package stepping

import (
	"slices"
	"time"

	"lockchaos/history"
)

// cut makes nodes unreachable for a host until the tick due. If host is nil, no host reaches them.
type cut struct {
	host  *actor
	nodes NodeSet
	due   int
	fault *history.FaultStep
}

// disconnect makes nodes unreachable. Nobody reaches a minority, because the lock must work without it.
// A majority is cut off only from h, so that its rivals can go on.
func (p *play) disconnect(h *actor, nodes NodeSet) {
	x, who, links := &cut{h, nodes, p.ticks + leaseTicks, nil}, h.name+" cannot", nodes.names(h.name+">")
	if nodes.Len() <= p.subject.Nodes-p.subject.Quorum() {
		x.host, x.due, who, links = nil, p.ticks+p.ticksToFail(), "no host can", nil
		for _, o := range p.hosts {
			links = append(links, nodes.names(o.name+">")...)
		}
	}
	x.fault = p.fault(Unreachable, nil, links, who+" reach "+nodes.String(), history.CutsLinks, history.BreaksConnections)
	p.cuts = append(p.cuts, x)
	for _, c := range p.conns {
		if p.isCut(c) {
			p.reset(c)
		}
	}
}

func (p *play) isCut(c *connection) bool {
	return slices.ContainsFunc(p.cuts, func(x *cut) bool { return x.nodes.has(c.node) && (x.host == nil || x.host.client == c.host) })
}

const (
	// maxReconnects is how often a host may try an unreachable node in one operation, and keep its turn.
	maxReconnects = 4
	// maxResets is how often a host may try an unreachable node in one tick. Some clients do not pause, and
	// node-redis 4.5 answers each reset of a login with two new connections.
	maxResets = 100
)

// turnAway handles a command for an unreachable node.
func (p *play) turnAway(h *actor, c *connection) {
	if p.firstCut.IsZero() {
		p.firstCut = p.stage.Now()
	}
	c.ignored = p.job.Silent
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
