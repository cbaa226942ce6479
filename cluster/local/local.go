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
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/cluster"
	"lockchaos/cluster/local/links"
	"lockchaos/cluster/local/observer"
	"lockchaos/cluster/local/outside"
	"lockchaos/cluster/local/redisserver"
	"lockchaos/cluster/local/service"
	"lockchaos/cluster/local/wire"
	"lockchaos/internal/concurrent"
)

// Cluster is a running cluster of child processes.
type Cluster struct {
	machine *Machine
	spec    cluster.Spec
	id      string // unique in the Machine
	dir     string
	logs    string
	login   wire.Login

	servers         map[string]service.Server    // not changed after Up
	families        map[string]*processList      // the processes of each server; used only by Waited
	nodes           map[string]*redisserver.Node // the Redis servers in servers
	links           map[pair]*links.Link         // not changed after Up
	clients         wire.Clients
	observers       map[string]*observer.Observer // by node; not changed after Record
	groups          map[string]*service.Group     // by kind of server; not changed after Up
	serviceObserver service.Observer              // records the lock if its service is not Redis; set by Record

	// These fields do not change after Up.
	outside    Outside
	forwarders map[string]*outside.Forwarder // for the nodes that run on other machines

	// These fields are set only if nodes talk to each other. They do not change after Up.
	peerListeners map[string]*peerListener
	announced     map[string]netip.AddrPort // the announced address of each node
	sources       map[string]netip.Addr     // source addresses of the local nodes
	serving       sync.WaitGroup
	switches      switches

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
		machine: m, spec: spec, login: wire.Login(spec.Password), clients: wire.Clients{Login: wire.Login(spec.Password)}, servers: map[string]service.Server{}, families: map[string]*processList{}, nodes: map[string]*redisserver.Node{}, groups: map[string]*service.Group{},
		links: map[pair]*links.Link{}, observers: map[string]*observer.Observer{}, hosts: map[string]*hostProc{}, outside: out, forwarders: map[string]*outside.Forwarder{},
		peerListeners: map[string]*peerListener{}, announced: map[string]netip.AddrPort{}, sources: map[string]netip.Addr{},
	}
}

func (c *Cluster) up(ctx context.Context) error {
	c.logs = c.spec.Logs
	if c.logs == "" {
		c.logs = filepath.Join(c.dir, "logs")
	}
	var err error
	if c.logs, err = filepath.Abs(c.logs); err != nil { // children run in other working directories
		return fmt.Errorf("log directory: %w", err)
	}
	if err := os.MkdirAll(c.logs, 0o755); err != nil {
		return fmt.Errorf("cannot make the log directory: %w", err)
	}
	if err := c.openForwarders(); err != nil {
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
	return c.join(ctx)
}

func (c *Cluster) upLinks(ctx context.Context) error {
	pairs := c.peerPairs()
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
		l, err := links.New(ctx, c.machine.toxi, name, p.host, title, addr, c.protocolOf(p.node))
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
	var wg sync.WaitGroup
	errs := make([]error, len(list))
	free := make(chan struct{}, parallel)
	for i, v := range list {
		free <- struct{}{}
		wg.Go(func() {
			defer func() { <-free }()
			errs[i] = f(v)
		})
	}
	wg.Wait()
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
	persist := []string{"", cluster.PersistNone, cluster.PersistEverySec, cluster.PersistAlways}
	for _, n := range spec.Nodes {
		if err := check("node", n.Name); err != nil {
			return err
		}
		if _, ok := m.services[n.Kind]; !ok && n.Kind != cluster.KindRedis {
			return fmt.Errorf("cluster %q: node %s: unknown kind %q: use %s, or none for Redis",
				spec.Name, n.Name, n.Kind, strings.Join(slices.Sorted(maps.Keys(m.services)), ", "))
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
	return validatePeers(spec)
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
	return fmt.Sprintf("nodes: %s; hosts: %s", strings.Join(nodes, ", "), strings.Join(hosts, ", "))
}

// Link returns the link from a host to a node. If a name is unknown, the methods of the link return
// an error.
func (c *Cluster) Link(host, node string) cluster.Link {
	if l, ok := c.links[pair{host, node}]; ok {
		return l
	}
	return noLink{c.unknown(host, node)}
}

func (c *Cluster) unknown(host, node string) error {
	return fmt.Errorf("there is no link from host %q to node %q; %s", host, node, c.members())
}

// Client returns a Redis client of a node that uses the link of a host.
func (c *Cluster) Client(host, node string) *redis.Client {
	l, ok := c.links[pair{host, node}]
	if !ok {
		return noClient(c.unknown(host, node))
	}
	if err := c.noRedis(node); err != nil {
		return noClient(err)
	}
	return c.clients.Get(l.Addr())
}

// Direct returns a Redis client of a node that uses no link.
func (c *Cluster) Direct(node string) *redis.Client {
	addr, err := c.NodeAddr(node)
	if err == nil {
		err = c.noRedis(node)
	}
	if err != nil {
		return noClient(err)
	}
	return c.clients.Get(addr)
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
	c.switches.close()
	c.clients.Close()
	for _, e := range c.peerListeners {
		e.close()
	}
	c.serving.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	list := slices.Collect(maps.Values(c.links))
	all = errors.Join(all, concurrent.Each(list, func(l *links.Link) error { return l.Close(ctx) }))
	for _, o := range c.observers {
		o.Close()
	}
	if c.serviceObserver != nil {
		c.serviceObserver.Close()
	}
	servers := slices.Collect(maps.Values(c.servers))
	all = errors.Join(all, concurrent.Each(servers, service.Server.Close))
	for _, f := range c.forwarders {
		f.Close()
	}
	all = errors.Join(all, os.RemoveAll(c.dir))
	c.machine.leave(c)
	return all
}
