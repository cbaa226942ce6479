package remote

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/local/outside"
	"lockchaos/internal/sys/concurrent"
)

// Cluster is a cluster whose nodes are plain servers or behind agents. Its hosts and their links run
// on this machine, in the embedded local.Cluster.
type Cluster struct {
	*local.Cluster
	spec   cluster.Spec
	agents map[string]*client // by node; not changed after Up
	loan   *loan              // the plain servers of this run

	once sync.Once
	err  error
}

var (
	_ cluster.Cluster      = (*Cluster)(nil)
	_ cluster.NodeControl  = (*Cluster)(nil)
	_ cluster.ClockControl = (*Cluster)(nil)
	_ cluster.Conditions   = (*Cluster)(nil)
	_ cluster.Failovers    = (*Cluster)(nil)
)

// holdLimit is how long a run waits for an agent that another runner holds.
const holdLimit = 10 * time.Second

// Up starts the nodes behind their agents, and the links to them on this machine. After an error,
// nothing keeps running.
func (p *Placement) Up(ctx context.Context, spec cluster.Spec) (*Cluster, error) {
	c := &Cluster{spec: spec, agents: map[string]*client{}, loan: p.fleet.plains.lend(p.members)}
	c.spec.KeyPrefix, c.spec.Password = c.loan.prefix, rand.Text() // these settings apply to all nodes, wherever they run
	if err := c.up(ctx, p); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

func (c *Cluster) up(ctx context.Context, p *Placement) error {
	if err := c.logAddresses(p); err != nil {
		return err
	}
	if err := c.loan.ping(ctx); err != nil {
		return err
	}
	hctx, cancel := context.WithTimeoutCause(ctx, holdLimit, errHeld)
	defer cancel()
	var mu sync.Mutex
	err := concurrent.Each(c.supervised(), func(n cluster.NodeSpec) error {
		a, err := hold(hctx, p.members[n.Name], p.fleet.token, c.spec.Name)
		mu.Lock()
		defer mu.Unlock()
		if err == nil {
			c.agents[n.Name] = a
		}
		return err
	})
	if err != nil {
		return err
	}
	out := local.Outside{Servers: c.loan.outside(), Announced: announced(c.spec)}
	for name, a := range c.agents {
		out.Servers[name] = outside.Server{
			Dial:  func(ctx context.Context) (net.Conn, error) { return dialTunnel(ctx, a.addr, a.token) },
			RunID: a.RunID, Streams: true,
		}
	}
	if err := concurrent.Each(c.supervised(), func(n cluster.NodeSpec) error { return c.start(ctx, n.Name, out.Announced) }); err != nil {
		return err
	}
	c.Cluster, err = p.fleet.machine.UpWith(ctx, c.spec, out)
	return err
}

// supervised returns the nodes that are behind agents.
func (c *Cluster) supervised() []cluster.NodeSpec {
	return slices.DeleteFunc(slices.Clone(c.spec.Nodes), func(n cluster.NodeSpec) bool { return c.loan.nodes[n.Name] != nil })
}

// start makes an agent start its node.
func (c *Cluster) start(ctx context.Context, name string, announced map[string]netip.AddrPort) error {
	j := job{Spec: c.spec, Self: name}
	j.Spec.Hosts, j.Spec.Logs = nil, ""
	if _, ok := announced[name]; ok {
		j.Announced, j.Peers = announced, map[string]string{}
		for peer := range announced {
			if peer != name {
				j.Peers[peer] = c.agents[peer].addr
			}
		}
	}
	_, err := c.agents[name].call(ctx, http.MethodPut, pathNode, j)
	return err
}

// announcedPort is the port in all announced addresses. Other programs are unlikely to use it on
// these addresses.
const announcedPort = 7377

// announced returns a loopback address for each node that talks to other nodes. On every agent's
// machine, connections to this address reach the node.
func announced(spec cluster.Spec) map[string]netip.AddrPort {
	out := map[string]netip.AddrPort{}
	for i, n := range spec.Nodes {
		switch roleOf(spec, n) {
		case RoleMaster, RoleReplica, RoleSentinel:
			out[n.Name] = netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 91, 0, byte(i + 1)}), announcedPort)
		}
	}
	return out
}

// logAddresses writes the addresses of the nodes to nodes.log.
func (c *Cluster) logAddresses(p *Placement) error {
	if c.spec.Logs == "" {
		return nil
	}
	var b strings.Builder
	for _, n := range c.spec.Nodes {
		m := p.members[n.Name]
		if m.isPlain() {
			fmt.Fprintf(&b, "%s is %s, the plain server at %s, with keys %s\n", n.Name, m.Name, m.Server, cluster.KeyPattern(c.loan.prefix))
			continue
		}
		fmt.Fprintf(&b, "%s is %s, with the agent at %s\n", n.Name, m.Name, m.Agent)
	}
	if err := os.MkdirAll(c.spec.Logs, 0o755); err != nil {
		return fmt.Errorf("cannot make the log directory: %w", err)
	}
	return os.WriteFile(filepath.Join(c.spec.Logs, "nodes.log"), []byte(b.String()), 0o644)
}

// Link returns the link from a host to a node, or from one node to another.
func (c *Cluster) Link(from, to string) cluster.Link {
	if a, ok := c.agents[from]; ok {
		return &link{agent: a, peer: to}
	}
	return c.Cluster.Link(from, to)
}

// Close ends hosts, links and nodes, and fetches the logs of the nodes. It may be called twice.
func (c *Cluster) Close() error {
	c.once.Do(func() { c.err = c.close() })
	return c.err
}

func (c *Cluster) close() error {
	var err error
	if c.Cluster != nil {
		err = c.Cluster.Close()
	}
	err = errors.Join(err, c.loan.deleteKeys()) // all hosts have ended, so nobody writes to the plain servers any more
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	return errors.Join(err, concurrent.Each(slices.Sorted(maps.Keys(c.agents)), func(node string) error {
		a := c.agents[node]
		if c.spec.Logs != "" {
			_ = a.saveLog(ctx, filepath.Join(c.spec.Logs, node+".log")) // a node that never started has no log
		}
		return a.close(ctx)
	}))
}
