package sim

import (
	"context"
	"time"

	"lockchaos/internal/client/locks/redlock"
)

// This file leaves out the background traffic that a fast-forward does not need.

// isInVain reports whether a fast-forward can spare a link further probes, because its server cannot answer. mu is held.
func (l *link) isInVain() bool { return l.c.spec.FastForward && (!l.server.runs() || l.isCut()) }

// afterRepair calls then once the server can answer again, at an instant of its own. mu is held in both.
func (l *link) afterRepair(then func()) { l.putOff = append(l.putOff, then) }

// noteChange resumes the traffic that was put off, if a fault has begun or ended. mu is held.
func (l *link) noteChange() {
	for _, s := range l.streams {
		s.conn.resumePings()
	}
	if from := l.c.servers[l.host]; from != nil && from.monitor != nil {
		from.monitor.endNap()
		from.monitor.wake()
	}
	if l.isInVain() {
		return
	}
	for _, then := range l.putOff {
		l.c.after(l.timers.Align(1), then)
	}
	l.putOff = nil
}

// putOffProbe delays the probe of a circuit breaker until its server can answer. Each worker would otherwise send
// thousands of them in an hour.
func (p *process) putOffProbe(ctx context.Context, l *link) {
	if !p.c.spec.FastForward || !redlock.IsProbe(ctx) {
		return
	}
	p.c.mu.Lock()
	defer p.c.mu.Unlock()
	if l.isInVain() {
		_ = p.awaitDial(context.Background(), func(done func(error)) { l.afterRepair(func() { done(nil) }) }) // if the worker has ended, the probe fails
	}
}

// standIn returns a connection that carries nothing, and breaks after the repair. It replaces the failed dials of a
// subscription, which go-redis would repeat ten times a second. mu is held.
func (l *link) standIn(p *process) *conn {
	k := l.newConn(p)
	k.isStandIn = true
	l.afterRepair(func() { k.stream.fail(errReset) })
	return k
}

// putsOffPing blocks the health check of a subscription while its pings can change nothing: the link has no fault, or
// TCP already retransmits an earlier ping. That ping is then left out. mu is held.
//
// go-redis holds a mutex meanwhile, and virtual time would stop if another goroutine waited for it. So the wait needs the
// reader of the subscription to be blocked too, and it ends as soon as that reader or a search for the master can go on.
func (k *conn) putsOffPing() bool {
	changesNothing := len(k.link.rules) == 0 || len(k.stream.lostRequests) > 0 || k.isStandIn
	isReaderBlocked := k.isAwaited && k.received.Len() == 0 && k.stream.err == nil
	if !k.link.c.spec.FastForward || k.search == nil || !k.stateful || !changesNothing || !isReaderBlocked || k.search.isUnderWay() {
		return false
	}
	k.search.pinged = k
	k.changed.Wait()
	return true
}

func (k *conn) resumePings() {
	if k.search != nil && k.search.pinged == k {
		k.search.pinged = nil
		k.changed.Broadcast()
	}
}

// betweenBeats is longer in a fast-forward while each running replica follows its master, unless a master counts its
// replicas by their heartbeats.
func (g *group) betweenBeats() time.Duration {
	const usual, idle = time.Second, 5 * time.Second
	if !g.c.spec.FastForward || !g.c.spec.Nodes[0].StockTimers {
		return usual
	}
	for _, name := range g.nodes {
		if r := g.node(name); r.minReplicas > 0 || !r.s.down && r.master != "" && !r.linkUp() {
			return usual
		}
	}
	return idle
}

// hasLostEnough reports whether a fast-forward can spare a cut link further pings. Those that it has lost prove the cut.
func (l *link) hasLostEnough() bool {
	const enough = 16
	return l.c.spec.FastForward && len(l.lost) > enough
}
