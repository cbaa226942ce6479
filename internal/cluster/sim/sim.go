package sim

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim/draws"
	"lockchaos/internal/cluster/sim/node"
)

// Latency is the range of the travel time of a message, in each direction.
type Latency struct{ Min, Max time.Duration }

// DefaultLatency is typical of servers in one data centre.
var DefaultLatency = Latency{200 * time.Microsecond, 2200 * time.Microsecond}

// Cluster is a simulated cluster.
type Cluster struct {
	seed     int64
	spec     cluster.Spec
	latency  Latency
	links    map[[2]string]*link      // by host and node
	operator map[string]*link         // by node: links for probes, on which no fault acts
	timers   map[string]*draws.Stream // by host: times of the harness's actions on it; "" for the fault schedule
	gates    map[string]*draws.Stream // by host: times at which it continues after a stop

	harness   *process // owns the connections of the harness; no fault stops it
	closed    sync.Once
	recording atomic.Pointer[recording] // nil if nothing is recorded

	mu          sync.Mutex
	group       *group    // nil without replicas and Sentinels
	clients     []adopted // clients that Close must close
	idle        []*trip   // trips that have ended
	alarms      []*alarm  // alarms that have fired
	unsupported error
	onSwitch    func(sentinel, master string)
	servers     map[string]*server
	hosts       map[string]*process
}

var _ interface {
	cluster.Cluster
	cluster.HostControl
	cluster.NodeControl
	cluster.ClockControl
	cluster.Commander
	cluster.Conditions
	cluster.Pacer
	cluster.Failovers
} = (*Cluster)(nil)

// Up starts a simulated cluster. Close ends it.
func Up(spec cluster.Spec, latency Latency) *Cluster {
	seed := spec.Seed
	c := &Cluster{
		seed: seed, spec: spec, latency: latency, links: map[[2]string]*link{}, timers: map[string]*draws.Stream{}, gates: map[string]*draws.Stream{},
		servers: map[string]*server{}, hosts: map[string]*process{}, operator: map[string]*link{},
	}
	c.harness = c.newProcess("")
	for _, n := range spec.Nodes {
		c.servers[n.Name] = &server{name: n.Name, node: node.New(node.Options{Persistence: n.Persistence})}
	}
	slot := int64(0)
	draw := func(names ...string) *draws.Stream {
		slot++
		return draws.New(seed, slot, names...)
	}
	c.timers[""] = draw("odd")
	for _, h := range spec.Hosts {
		c.timers[h.Name], c.gates[h.Name] = draw("odd", h.Name), draw("gate", h.Name)
		for _, n := range spec.Nodes {
			c.links[[2]string{h.Name, n.Name}] = c.newLink(h.Name, n.Name, draw)
		}
	}
	for _, n := range spec.Nodes {
		c.operator[n.Name] = c.newLink("", n.Name, draw)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.group = newGroup(c, draw)
	return c
}

func (c *Cluster) newLink(from, to string, draw func(...string) *draws.Stream) *link {
	l := &link{
		c: c, host: from, server: c.servers[to],
		timers: draw("odd", from, to), requests: draw("requests", from, to), replies: draw("replies", from, to),
	}
	l.server.links = append(l.server.links, l)
	return l
}

// StartHost starts a host with one of the built-in systems.
func (c *Cluster) StartHost(ctx context.Context, name string, init host.Init, events func(host.Event)) (host.Host, error) {
	if init.System == locks.External {
		return nil, fmt.Errorf("worker %s: an external program cannot run in the simulation", name)
	}
	system, _ := locks.Find(init.System) // the host rejects an unknown system
	isSimple := system.Redsync || system.Name == "single"
	p := c.newProcess(name)
	dial := func(addr, _ string, o locks.Options) *redis.Client {
		return c.link(name, addr).newClient(p, host.Options(addr, "", o), isSimple && !o.Breaker) // the thin client would skip a breaker
	}
	p.server = host.NewServer(dial, p.forwardEvents(events))
	c.mu.Lock()
	earlier := c.hosts[name]
	c.mu.Unlock()
	p.server.Draw = c.random(name)
	if earlier != nil { // a new process must not repeat the owner values
		p.server.Draw = earlier.server.Draw
	}
	p.server.ClockError, p.server.WallError = p.clock.error, p.clock.wallError
	init.Version, init.Host, init.Nodes = host.ProtocolVersion, name, c.lockNodes()
	if c.group != nil {
		p.server.DialMaster = func(s host.SentinelInit, _ string, o locks.Options) *redis.Client {
			return c.newMasterClient(p, host.MasterOptions(s, "", o))
		}
		init.Sentinel = c.group.sentinelInit(name)
	}
	c.mu.Lock()
	c.hosts[name] = p
	c.mu.Unlock()
	time.Sleep(p.timers.Between(1, time.Millisecond)) // two hosts must not start at the same instant
	reply, err := p.Do(ctx, host.Request{Op: host.OpInit, Init: &init})
	if err != nil {
		return nil, err
	}
	if reply.Error != nil {
		return nil, fmt.Errorf("worker %s rejected init: %w", name, reply.Error)
	}
	return p, nil
}

// random returns the source of random values for a host's lock library.
func (c *Cluster) random(name string) locks.RandomValues {
	d := draws.New(c.seed, c.timers[name].Slot, "library", name)
	return locks.RandomValues{
		Value: func() (string, error) { return fmt.Sprintf("%s-%016x", name, d.Uint64()), nil },
		// redsync draws from the same range.
		Delay: func(int) time.Duration { return d.Between(50*time.Millisecond, 250*time.Millisecond) },
	}
}

func (c *Cluster) lockNodes() []string {
	var names []string
	for _, n := range c.spec.Nodes {
		if n.Name != cluster.Resource && n.Role != cluster.RoleSentinel {
			names = append(names, n.Name)
		}
	}
	return names
}

func (c *Cluster) link(host, node string) *link {
	l, ok := c.links[[2]string{host, node}]
	if !ok {
		panic(fmt.Sprintf("no link from %s to %s", host, node)) // a valid scenario uses only existing links
	}
	return l
}

// Link returns the link from a host to a node.
func (c *Cluster) Link(host, node string) cluster.Link { return c.link(host, node) }

// Pace delays a host, or the fault schedule if host is empty, to an instant at which nothing else
// happens.
func (c *Cluster) Pace(host string, part int64) { c.timers[host].InOrder(part) }

// Close ends all hosts and their clients. It gives their goroutines virtual time to end, because a
// bubble must not end before them.
func (c *Cluster) Close() error {
	c.closed.Do(func() {
		c.recording.Store(nil)
		c.mu.Lock()
		c.onSwitch = nil
		c.harness.end()
		for _, p := range c.hosts {
			p.end()
		}
		c.mu.Unlock()
		time.Sleep(time.Millisecond) // the commands under way fail first
		for _, client := range c.clients {
			client.close()
		}
		time.Sleep(time.Minute)
	})
	return nil
}

// unlocked releases mu while f waits.
func (c *Cluster) unlocked(f func()) {
	c.mu.Unlock()
	defer c.mu.Lock()
	f()
}

// execute runs a command at its node, and sends the reply. If the node is stopped or slow, it queues
// the command. mu is held.
func (c *Cluster) execute(m *message) {
	switch s := m.link.server; {
	case s.down:
		m.link.used = false
		m.finish(errRefused)
	case s.paused, s.draining && m.mayWrite():
		s.queue = append(s.queue, m)
	case s.latency > 0:
		c.enqueue(s, m)
	case c.perform(s, m):
		m.answer()
	}
}

// runNow runs a command of the harness, and returns the reply. mu is held.
func (c *Cluster) runNow(m *message) any {
	if !m.link.server.runs() {
		return node.ErrDown
	}
	c.perform(m.link.server, m)
	return m.reply
}

// perform runs a command, and records how it changed the lock. answered is false if the node
// answers later. mu is held.
func (c *Cluster) perform(s *server, m *message) (answered bool) {
	defer c.recordChange(s, m)
	switch m.reply = setupReply(m); {
	case m.reply != nil:
	case m.stream == nil && m.is("CLIENT") && slices.Contains([]string{"PAUSE", "UNPAUSE", "KILL"}, m.args[1]):
		c.manageClients(s, m.args[1])
		m.reply = "OK"
	case s.monitor != nil && m.is("SENTINEL"):
		m.reply = s.monitor.answerCommand(m.args[1:])
	case s.replication != nil:
		return s.replication.do(m)
	default:
		c.run(s, m)
	}
	return true
}

// manageClients runs a subcommand of CLIENT for an operator. mu is held.
func (c *Cluster) manageClients(s *server, subcommand string) {
	switch subcommand {
	case "PAUSE":
		s.draining = true
	case "UNPAUSE":
		s.draining = false
		c.catchUp(s)
	case "KILL":
		s.disconnect()
	}
}

// run executes a command on the simulated node. mu is held.
func (c *Cluster) run(s *server, m *message) {
	if m.stream == nil {
		m.reply = s.node.Run(m.args...)
		return
	}
	m.reply = m.stream.session.Run(m.args...)
	if name := m.stream.session.Unknown(); name != "" && c.unsupported == nil {
		c.unsupported = fmt.Errorf("the simulation does not support %s: use real servers (--on local, or -locktest.servers in go test)", name)
	}
}

// Unsupported returns an error if a client has used a feature that the simulation lacks. The run
// then proves nothing, because the lock may work on a real server.
func (c *Cluster) Unsupported() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.unsupported
}

// catchUp runs the messages that a node has queued. mu is held.
func (c *Cluster) catchUp(s *server) {
	queue := s.queue
	s.queue = nil
	for _, m := range queue {
		c.execute(m)
	}
}
