package stepping

import (
	"cmp"

	"lockchaos/internal/history"
)

// Replicated is a Stage whose node 0 is a master, and whose node 1 is its replica.
type Replicated interface {
	// Lag holds back the stream to the replica, or lets the replica catch up.
	Lag(on bool) error
	// TakeOver kills the master, and promotes the replica with the data that it has. The two addresses then
	// swap their servers, as behind a cloud's endpoint.
	TakeOver() error
}

// lag is a time in which the replica gets nothing. It ends with the operation that it hit, or at the tick due.
type lag struct {
	host     *actor
	op       int64
	due      int
	takeover bool
	fault    *history.FaultStep
}

// standby is what has happened to the replica.
type standby struct {
	lag      *lag
	tookOver bool
}

func (s *standby) disturbed() bool { return s.lag != nil || s.tookOver }

// beginLag holds the replica back from the next command of a host on.
func (p *play) beginLag(h *actor, kind Kind) {
	stage, ok := p.stage.(Replicated)
	if !ok || !p.subject.Replica || p.standby.disturbed() { // the schedule may come from a file
		return
	}
	p.err = cmp.Or(p.err, stage.Lag(true))
	p.standby.lag = &lag{host: h, op: h.opID(), due: p.tick.count + 1, takeover: kind == Takeover}
	if h.op != nil { // WAIT may have a timeout of a whole lease
		p.standby.lag.due = p.tick.count + leaseTicks
	}
	p.standby.lag.fault = p.log.fault(Lag, nil, NodeNames[1:2], "the replica lags from now on", history.CutsReplication)
}

// endLag lets the replica catch up or take over, if it is time for that.
func (p *play) endLag() {
	l := p.standby.lag
	if l == nil || l.due > p.tick.count && l.host.opID() == l.op && !p.over() {
		return
	}
	p.standby.lag = nil
	if l.takeover {
		p.takeOver()
	} else {
		p.err = cmp.Or(p.err, p.stage.(Replicated).Lag(false))
	}
	p.log.heal(l.fault)
	p.tick.advance()
}

func (p *play) takeOver() {
	stage, ok := p.stage.(Replicated)
	if !ok || !p.subject.Replica || p.standby.tookOver {
		return
	}
	f := p.log.fault(Takeover, nil, NodeNames[:1], "the master dies, and the replica takes over", history.ReplacesMaster, history.EndsNode, history.BreaksConnections)
	for _, c := range p.conns {
		c.late = nil
		p.reset(c)
	}
	p.scripts[0].forget()
	began := p.stage.Now()
	p.err, p.standby.tookOver = cmp.Or(p.err, stage.TakeOver()), true
	p.stalls.waited += p.since(began) // the fault explains this time
	p.log.Add(history.Event{Kind: history.Master, Node: NodeNames[1], Text: "the search"})
	p.log.heal(f)
}

// ServerAt returns the name of the server behind the address of a node. A takeover swaps the two servers.
func ServerAt(node int, tookOver bool) string {
	if tookOver {
		return NodeNames[1-node]
	}
	return NodeNames[node]
}

func (s *standby) serverAt(node int) string { return ServerAt(node, s.tookOver) }

// offerLoss lists the deviations by which nodes lose their connections and perhaps their data.
func (p *play) offerLoss(offer offer, sets []NodeSet) {
	if p.subject.Replica {
		offer(Takeover, 0)
	} else {
		offer(Restart, sets...)
		offer(SessionEnd, 0)
	}
}
