package sim

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/cluster"
	"lockchaos/cluster/sim/draws"
	"lockchaos/cluster/sim/node"
	"lockchaos/host"
	"lockchaos/locks"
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
	links    map[[2]string]*link             // by host and node
	operator map[string]*link                // by node: links for probes, on which no fault acts
	timers   map[string]*draws.Stream        // by host: times of the harness's actions on it; "" for the fault schedule
	gates    map[string][lanes]*draws.Stream // by host: times at which it continues after a stop

	commands  underway
	closed    sync.Once
	recording atomic.Pointer[recording] // nil if nothing is recorded

	mu           sync.Mutex
	group        *group          // nil without replicas and Sentinels
	redisClients []*redis.Client // clients that Close must close
	unsupported  atomic.Pointer[error]
	servers      map[string]*server
	hosts        map[string]*process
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
		seed: seed, spec: spec, latency: latency, links: map[[2]string]*link{}, timers: map[string]*draws.Stream{}, gates: map[string][lanes]*draws.Stream{},
		servers: map[string]*server{}, hosts: map[string]*process{}, operator: map[string]*link{},
	}
	c.commands.begin()
	for _, n := range spec.Nodes {
		c.servers[n.Name] = &server{name: n.Name, node: node.New(node.Options{Persistence: n.Persistence})}
	}
	slot := int64(0)
	draw := func(names ...string) *draws.Stream {
		slot++
		return draws.New(seed, slot, names...)
	}
	gates := func(names ...string) [lanes]*draws.Stream {
		return [lanes]*draws.Stream{draw(append([]string{"gate"}, names...)...), draw(append([]string{"watchdog"}, names...)...)}
	}
	c.timers[""] = draw("odd")
	for _, h := range spec.Hosts {
		c.timers[h.Name], c.gates[h.Name] = draw("odd", h.Name), gates(h.Name)
		for _, n := range spec.Nodes {
			timers := draw("odd", h.Name, n.Name)
			c.links[[2]string{h.Name, n.Name}] = c.newLink(h.Name, n.Name, timers, gates(h.Name, n.Name), draw)
		}
	}
	for _, n := range spec.Nodes {
		timers := draw("odd", "", n.Name)
		c.operator[n.Name] = c.newLink("", n.Name, timers, [lanes]*draws.Stream{}, draw)
	}
	c.group = newGroup(c, draw)
	return c
}

func (c *Cluster) newLink(from, to string, timers *draws.Stream, gates [lanes]*draws.Stream, draw func(...string) *draws.Stream) *link {
	return &link{
		c: c, host: from, server: c.servers[to], timers: timers, gates: gates,
		requests: draw("requests", from, to), replies: draw("replies", from, to),
	}
}

// StartHost starts a host with one of the built-in systems.
func (c *Cluster) StartHost(ctx context.Context, name string, init host.Init, events func(host.Event)) (host.Host, error) {
	if init.System == locks.External {
		return nil, fmt.Errorf("host %s: an external program cannot run in the simulation", name)
	}
	p := newProcess(name, c.timers[name], c.gates[name])
	dial := func(addr, _ string, o locks.Options) *redis.Client {
		return c.newRedisClient(newClient(c.link(name, addr), p, o))
	}
	p.server = host.NewServer(dial, p.forwardEvents(events))
	p.server.Draw = c.random(name)
	init.Version, init.Host, init.Nodes = host.ProtocolVersion, name, c.lockNodes()
	if c.group != nil {
		p.server.DialMaster = func(_ host.SentinelInit, _ string, o locks.Options) *redis.Client {
			return c.newRedisClient(c.newMasterClient(p, o))
		}
		init.Sentinel = &host.SentinelInit{Master: cluster.Service, Sentinels: c.group.sentinels}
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
		return nil, fmt.Errorf("host %s rejected init: %w", name, reply.Error)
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

// Client returns a client of a node over the link of a host, without retries or timeouts.
func (c *Cluster) Client(host, node string) *redis.Client {
	return c.newRedisClient(&client{link: c.link(host, node)})
}

func (c *Cluster) Direct(node string) *redis.Client {
	return c.newRedisClient(direct{c, c.servers[node]})
}

// Pace delays a host, or the fault schedule if host is empty, to an instant at which nothing else
// happens.
func (c *Cluster) Pace(host string, part int64) { c.timers[host].InOrder(part) }

// Close ends all hosts. It then waits for commands that their libraries left running, because a
// bubble must not end before its goroutines.
func (c *Cluster) Close() error {
	c.mu.Lock()
	hosts := slices.Collect(maps.Values(c.hosts))
	c.mu.Unlock()
	for _, p := range hosts {
		p.end()
	}
	c.closed.Do(func() {
		c.commands.wait()
		for _, client := range c.redisClients {
			_ = client.Close() // a simulated client has no connections
		}
		if c.group != nil {
			c.mu.Lock()
			c.group.closed = true
			c.mu.Unlock()
		}
	})
	return nil
}

// execute runs a command at its node, in the client's goroutine. If the node is stopped or slow, it
// queues the command, and arrived is false.
func (c *Cluster) execute(m *message) (arrived bool, err error) {
	s := m.link.server
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case s.down:
		m.link.abandon()
		return false, errRefused
	case s.paused:
		s.queue = append(s.queue, m)
		return false, nil
	case s.latency > 0:
		c.enqueue(s, m)
		return false, nil
	}
	return c.perform(s, m), nil
}

// perform runs a command, and records how it changed the lock. answered is false if the node
// answers later. mu is held.
func (c *Cluster) perform(s *server, m *message) (answered bool) {
	defer c.recordChange(s, m)
	switch {
	case s.sentinel != nil && m.name == "SENTINEL":
		m.reply = c.group.answerCommand(s.sentinel, fmt.Sprint(m.args[1]))
	case s.replication != nil:
		return s.replication.do(m)
	default:
		c.run(s, m)
	}
	return true
}

// run executes a command on the simulated node. mu is held.
func (c *Cluster) run(s *server, m *message) { m.reply = s.node.Do(m.args...) }

// arrive runs a detached message at its node, and sends the reply.
func (c *Cluster) arrive(m *message) {
	arrived, err := c.execute(m)
	m.answered(arrived, err)
}

// catchUp runs the messages that a node has queued.
func (c *Cluster) catchUp(queue []*message) {
	for _, m := range queue {
		c.arrive(m)
	}
}

// answered sends the reply of a detached message, if the node has answered.
func (m *message) answered(arrived bool, err error) {
	switch {
	case err != nil:
		m.finish(err)
	case arrived:
		m.link.respond(m)
	}
}

// removeQueued removes the messages of a link from the queue of its node, and returns them.
func (c *Cluster) removeQueued(l *link) []*message {
	c.mu.Lock()
	defer c.mu.Unlock()
	var gone []*message
	l.server.queue = slices.DeleteFunc(l.server.queue, func(m *message) bool {
		if m.link == l {
			gone = append(gone, m)
		}
		return m.link == l
	})
	return gone
}
