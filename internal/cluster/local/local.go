// Package local runs a cluster on one machine. Nodes are real servers, and hosts are child processes.
// Each host connects to each node through a link, which uses Toxiproxy. All servers and links listen on
// loopback addresses only.
//
//	Machine   one for each harness process: work directory, children, Toxiproxy
//	└ Cluster one for each run
//	  ├ node  a server with its own port and directory
//	  ├ host  a child that speaks the line protocol
//	  └ Link  host → node; a gate in each direction applies the rules
//
// # Cleaning up
//
// The kernel kills the children with SIGKILL when the harness ends, however it ends. The next Open
// kills what remains of a dead harness: processes in its journal, by pid and start time, and
// processes with its work directory in their environment.
package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/address"
	"lockchaos/internal/cluster/local/links"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/sys/concurrent"
)

// Cluster is a running cluster of child processes.
type Cluster struct {
	machine *Machine
	spec    cluster.Spec
	id      string // unique in the Machine
	dir     string
	logs    string
	login   wire.Login

	clients   wire.Clients
	families  map[string]*family          // by node; used only by Waited
	observers map[string]service.Observer // by node; not changed after Record

	// These fields do not change after Up.
	group   service.Group
	links   map[pair]*links.Link
	api     *links.API
	outside Outside

	// These fields are set only if nodes talk to each other. They do not change after Up.
	peerListeners map[string]*peerListener
	serving       sync.WaitGroup
	failovers     service.Failovers
	address       *address.Address // nil unless the nodes are behind one address

	mu     sync.Mutex
	hosts  map[string]*hostProc
	closed bool

	once     sync.Once
	closeErr error
}

type pair struct{ host, node string }

// parallel is how many nodes or links are started at once.
const parallel = 8

// Up starts the nodes and the links of a cluster, but no hosts: StartHost does that. After an
// error, nothing keeps running.
func (m *Machine) Up(ctx context.Context, spec cluster.Spec) (*Cluster, error) {
	return m.UpWith(ctx, spec, Outside{})
}

func newCluster(m *Machine, spec cluster.Spec, out Outside) *Cluster {
	return &Cluster{
		machine: m, spec: spec, outside: out, login: wire.Login(spec.Password), clients: wire.Clients{Login: wire.Login(spec.Password)},
		families: map[string]*family{}, observers: map[string]service.Observer{}, links: map[pair]*links.Link{},
		peerListeners: map[string]*peerListener{}, hosts: map[string]*hostProc{}, api: links.NewAPI(spec.Password),
	}
}

func (c *Cluster) up(ctx context.Context) error {
	var err error
	if c.logs, err = filepath.Abs(cmp.Or(c.spec.Logs, filepath.Join(c.dir, "logs"))); err != nil { // children run in other working directories
		return fmt.Errorf("log directory: %w", err)
	}
	if err := os.MkdirAll(c.logs, 0o755); err != nil {
		return fmt.Errorf("cannot make the log directory: %w", err)
	}
	c.group = service.Group{
		Dir: c.dir, Logs: c.logs, Mark: c.machine.work.Dir, Spawn: c.machine.spawn,
		Login: c.login, Clients: &c.clients, Clocks: c.machine.clocks, Prefix: c.spec.KeyPrefix, LockKey: c.lockKey(), Via: c.LinkAddr,
	}
	if err := c.addNodes(); err != nil {
		return err
	}
	if err := c.openPeerListeners(); err != nil {
		return err
	}
	if err := c.upServers(ctx); err != nil {
		return err
	}
	if err := c.upLinks(ctx); err != nil {
		return err
	}
	c.admitPeers()
	if assemble := c.serviceOf(c.group.Nodes[0]).Assemble; assemble != nil {
		return assemble(ctx, &c.group)
	}
	if failsOver(c.spec) && !c.outside.Partial {
		c.failovers, err = c.serviceOf(slices.Concat(c.group.WithRole(cluster.RolePrimary), c.group.WithRole(cluster.RoleShard))[0]).Join(ctx, &c.group)
	}
	if err != nil {
		return err
	}
	return c.openAddress()
}

func (c *Cluster) upLinks(ctx context.Context) error {
	pairs := append(c.peerPairs(), c.memberPairs()...)
	for _, h := range c.spec.Hosts {
		for _, n := range c.spec.Nodes {
			pairs = append(pairs, pair{h.Name, n.Name})
		}
	}
	var mu sync.Mutex
	return each(pairs, func(p pair) error {
		name := fmt.Sprintf("%s.%s.%s", c.id, p.host, p.node)
		title := fmt.Sprintf("link %s→%s", p.host, p.node)
		addr, err := c.NodeAddr(p.node)
		if err != nil {
			return err
		}
		far := c.group.Find(p.node)
		if peer, ok := far.Server.(service.Peer); ok && c.group.Find(p.host) != nil {
			addr = peer.PeerAddr()
		}
		s := c.serviceOf(far)
		protocol := links.Protocol{Name: s.Name, Commands: s.Commands, Admit: s.Admit, Probe: s.Probe.With(c.login), KeepAlive: far.KeepAlive}
		l, err := links.New(ctx, c.machine.toxi, c.api, name, p.host, title, addr, protocol)
		if err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		c.links[p] = l
		return nil
	})
}

// each calls f for each item, for up to parallel items at once, and joins the errors.
func each[T any](list []T, f func(T) error) error {
	errs := make([]error, len(list))
	concurrent.Numbers(context.Background(), parallel, len(list), func(i int) { errs[i] = f(list[i]) })
	return errors.Join(errs...)
}

// plainName matches names that can be part of a file name and of a path in Toxiproxy's API.
var plainName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]*$`)

func (m *Machine) validate(spec cluster.Spec) error {
	seen := map[string]bool{}
	check := func(kind, name string) error {
		switch {
		case !plainName.MatchString(name):
			return fmt.Errorf("cluster %q: %s name %q: use letters, digits, - and _", spec.Name, kind, name)
		case seen[name]: // even a host and a node, because their logs share a directory
			return fmt.Errorf("cluster %q: the name %q is used twice", spec.Name, name)
		}
		seen[name] = true
		return nil
	}
	if len(spec.Nodes) == 0 {
		return fmt.Errorf("cluster %q has no nodes", spec.Name)
	}
	persist := []string{"", cluster.PersistNone, cluster.PersistSnapshots, cluster.PersistEverySec, cluster.PersistAlways}
	for _, n := range spec.Nodes {
		if err := check("node", n.Name); err != nil {
			return err
		}
		if _, ok := m.services[n.Kind]; !ok {
			return fmt.Errorf("cluster %q: node %s: unknown kind %q: use %s, or none for Redis",
				spec.Name, n.Name, n.Kind, strings.Join(slices.Sorted(maps.Keys(m.services))[1:], ", "))
		}
		if !slices.Contains(persist, n.Persistence) {
			return fmt.Errorf("cluster %q: node %s: unknown persistence %q: use one of %s",
				spec.Name, n.Name, n.Persistence, strings.Join(persist[1:], ", "))
		}
	}
	for _, h := range spec.Hosts {
		if err := check("host", h.Name); err != nil {
			return err
		}
	}
	return m.validatePeers(spec)
}

func (c *Cluster) KeyPrefix() string { return c.spec.KeyPrefix }

// key returns the name of a key with the prefix of the run.
func (c *Cluster) key(name string) string { return c.spec.KeyPrefix + name }

// lockKey returns the full name of the lock's key.
func (c *Cluster) lockKey() string {
	if c.spec.LockKey == "" {
		return c.key(c.spec.Lock)
	}
	return strings.ReplaceAll(c.spec.LockKey, "{lock}", c.key(c.spec.Lock))
}

// members lists the names, for error messages.
func (c *Cluster) members() string {
	var nodes, hosts []string
	for _, n := range c.spec.Nodes {
		nodes = append(nodes, n.Name)
	}
	for _, h := range c.spec.Hosts {
		hosts = append(hosts, h.Name)
	}
	return fmt.Sprintf("nodes: %s; workers: %s", strings.Join(nodes, ", "), strings.Join(hosts, ", "))
}

// Link returns the link from a host to a node. If a name is unknown, the methods of the link return
// an error.
func (c *Cluster) Link(host, node string) cluster.Link {
	if l, ok := c.links[pair{host, node}]; ok {
		return l
	}
	return noLink{c.unknown(host, node)}
}

// noLink is returned for a link that does not exist. Its methods return the error.
type noLink struct{ err error }

var _ cluster.Link = noLink{}

func (n noLink) Apply(context.Context, string, cluster.Rule) error { return n.err }
func (n noLink) Lift(context.Context, string) error                { return n.err }
func (n noLink) Delay(context.Context, string, time.Duration, time.Duration) error {
	return n.err
}
func (n noLink) Undelay(context.Context, string) error        { return n.err }
func (n noLink) Reset(context.Context) (int, error)           { return 0, n.err }
func (n noLink) Probe(context.Context) (time.Duration, error) { return 0, n.err }
func (n noLink) Counts() cluster.Counts                       { return cluster.Counts{} }

func (c *Cluster) unknown(host, node string) error {
	return fmt.Errorf("there is no link from worker %q to node %q; %s", host, node, c.members())
}

// closeTimeout is the time limit for calls of Toxiproxy when a cluster is closed.
const closeTimeout = time.Second

// Close ends all hosts, links and nodes, even stopped ones, and removes their files. It takes less
// than two seconds and may be called twice.
func (c *Cluster) Close() error {
	c.once.Do(func() { c.closeErr = c.close() })
	return c.closeErr
}

func (c *Cluster) close() error {
	c.mu.Lock()
	c.closed = true
	hosts := slices.Collect(maps.Values(c.hosts))
	c.mu.Unlock()

	all := concurrent.Each(hosts, (*hostProc).end)
	if c.failovers != nil {
		c.failovers.Close()
	}
	c.clients.Close()
	for _, e := range c.peerListeners {
		e.close()
	}
	c.serving.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	list := slices.Collect(maps.Values(c.links))
	all = errors.Join(all, concurrent.Each(list, func(l *links.Link) error { return l.Close(ctx) }))
	c.api.Close()
	for _, o := range c.observers {
		o.Close()
	}
	all = errors.Join(all, concurrent.Each(c.group.Nodes, func(n *service.Node) error {
		if n.Forwarder != nil {
			n.Forwarder.Close()
		}
		for _, p := range []*process.Port{n.Bus, n.TLS} {
			if p != nil {
				defer p.Free()
			}
		}
		if n.Server == nil {
			return nil
		}
		return n.Server.Close()
	}))
	all = errors.Join(all, os.RemoveAll(c.dir))
	c.machine.leave(c)
	return all
}
