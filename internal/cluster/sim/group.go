package sim

import (
	"slices"
	"time"

	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim/draws"
)

// group holds the replicas and Sentinels of a cluster.
//
// It has no goroutines. A node acts only when a message arrives or a timer fires. Each such event
// has its own instant, and runs with the cluster's mutex held.
type group struct {
	c          *Cluster
	nodes      []string // the nodes that keep locks
	sentinels  []string
	prefer     string // the replica that Sentinels prefer
	promoted   string // the replica that last became a master
	lastReplID int
	searches   map[string]*draws.Stream // by host: the times of its searches for the master
}

// newGroup links the nodes and gives each its role. It returns nil if the cluster has no Sentinels.
func newGroup(c *Cluster, draw func(...string) *draws.Stream) *group {
	g := &group{c: c, nodes: c.lockNodes(), searches: map[string]*draws.Stream{}}
	for _, n := range c.spec.Nodes {
		if n.Role == cluster.RoleSentinel {
			g.sentinels = append(g.sentinels, n.Name)
		}
		if n.Prefer {
			g.prefer = n.Name
		}
	}
	if len(g.sentinels) == 0 {
		return nil
	}
	for _, from := range g.peers() {
		for _, to := range g.peers() {
			if from != to {
				c.links[[2]string{from, to}] = c.newLink(from, to, draw)
			}
		}
	}
	for _, n := range c.spec.Nodes {
		s := c.servers[n.Name]
		switch {
		case n.Role == cluster.RoleSentinel:
			s.monitor = newMonitor(g, n, draw("sentinel", n.Name))
		case n.Name != cluster.Resource:
			s.replication = newReplication(g, s, n, draw("wait", n.Name))
		}
	}
	for _, h := range c.spec.Hosts {
		g.searches[h.Name] = draw("search", h.Name)
	}
	g.beat(draw("tick"), 200*time.Millisecond) // soon, so that each replica has a connection to reset
	return g
}

// sentinelInit returns the addresses with which a host begins.
func (g *group) sentinelInit(name string) *host.SentinelInit {
	init := &host.SentinelInit{Master: cluster.Service}
	for _, s := range g.c.spec.SentinelsOf(name) {
		init.Sentinels = append(init.Sentinels, address(s).String())
	}
	return init
}

// peers returns all nodes that send messages to each other.
func (g *group) peers() []string { return slices.Concat(g.nodes, g.sentinels) }

// node returns the replication of a node that keeps locks.
func (g *group) node(name string) *replication { return g.c.servers[name].replication }

// beat sends the heartbeats of the lock nodes, usually once a second, until the cluster is closed.
func (g *group) beat(timers *draws.Stream, wait time.Duration) {
	g.c.after(timers.Align(wait), func() {
		for _, name := range g.nodes {
			if s := g.c.servers[name]; s.runs() {
				s.replication.heartbeat()
			}
		}
		g.beat(timers, g.betweenBeats())
	})
}

func (s *server) runs() bool { return !s.down && !s.paused }

// deliver lets a server handle an event, which is a message or a timer. A running server handles it
// at once, and a stopped server after it resumes. If the server has crashed since the event was
// created, the event is lost. mu is held.
func (s *server) deliver(crashes int, do func()) {
	switch {
	case s.down || s.crashes != crashes:
	case s.paused:
		s.deferred = append(s.deferred, func() { s.deliver(crashes, do) })
	default:
		s.monitor.endNap()
		do()
	}
}

// send sends a command from one node of a group to another. When the reply arrives, it calls
// then(), unless then is nil.
func (c *Cluster) send(from *server, to string, then func(), args ...string) {
	m, crashes := newMessage(c.link(from.name, to), args...), from.crashes
	if then != nil {
		m.then = unlessLost(func() { from.deliver(crashes, then) })
	}
	m.link.request(m)
}

// push sends a message without a request, from the node of a link to its other end. The pushes of
// one link arrive in order. When the message arrives, push calls then().
func (c *Cluster) push(l *link, size int64, then func()) {
	m := newMessage(l, "PUSH")
	m.pushed, m.size, m.then = true, size, unlessLost(then)
	l.respond(m)
}

func unlessLost(then func()) func(error) {
	return func(err error) {
		if err == nil {
			then()
		}
	}
}
