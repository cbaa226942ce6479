package local

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	goredislib "github.com/redis/go-redis/v9"

	"lockchaos/cluster"
	"lockchaos/cluster/local/clock"
	"lockchaos/cluster/local/process"
	"lockchaos/cluster/local/redisserver"
)

var (
	_ cluster.NodeControl = (*Cluster)(nil)
	_ cluster.Commander   = (*Cluster)(nil)
)

// Command sends a command directly to a node, not through a link.
func (c *Cluster) Command(ctx context.Context, name string, args ...any) (any, error) {
	addr, err := c.NodeAddr(name)
	if err == nil {
		err = c.noRedis(name)
	}
	if err != nil {
		return nil, err
	}
	v, err := c.clients.Get(addr).Do(ctx, args...).Result()
	if errors.Is(err, goredislib.Nil) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("node %s: %v: %w", name, args[0], err)
	}
	return v, nil
}

// withNode calls f while no other control call of the node runs.
func (c *Cluster) withNode(name string, f func(*redisserver.Node) (string, error)) (string, error) {
	n, ok := c.nodes[name]
	if !ok {
		return "", fmt.Errorf("unknown node %q; %s", name, c.members())
	}
	return n.Control(func() (string, error) { return f(n) })
}

// reach returns a node and its address, for queries to the server. Other control calls may run
// during such a query, because a stopped server answers only after it was resumed.
func (c *Cluster) reach(name string) (n *redisserver.Node, addr string, err error) {
	addr, err = c.withNode(name, func(found *redisserver.Node) (string, error) {
		n = found
		return n.Port.Addr(), nil
	})
	return n, addr, err
}

// RunID returns the run id that a node got at its last start, or "" if the node is unknown.
func (c *Cluster) RunID(name string) string {
	if s, ok := c.outside.Servers[name]; ok {
		return s.RunID()
	}
	n, ok := c.nodes[name]
	if !ok {
		return ""
	}
	n.Mu.Lock()
	defer n.Mu.Unlock()
	return n.RunID
}

func newNode(m *Machine, c *Cluster, spec cluster.NodeSpec, redis string) *redisserver.Node {
	persist := spec.Persistence
	if persist == "" {
		persist = cluster.PersistNone
	}
	n := &redisserver.Node{
		Name: spec.Name, Redis: redis, Persist: persist, Mark: m.work.Dir, Settable: spec.Clock, ClockLock: make(chan struct{}, 1),
		Dir: filepath.Join(c.dir, spec.Name), Log: filepath.Join(c.logs, spec.Name+".log"),
		Spawn: m.spawn, Reserve: process.ReservePort,
		Peering: c.peering(spec), Prefix: c.spec.KeyPrefix, Login: c.login, Databases: max(1, spec.Databases),
	}
	if spec.Clock && m.clocks.Lib != "" {
		n.Clock = clock.New(m.clocks, filepath.Join(n.Dir, clock.File))
	}
	return n
}

// peering returns the settings that a node needs to talk to other nodes.
func (c *Cluster) peering(spec cluster.NodeSpec) redisserver.Peering {
	p := redisserver.Peering{
		Role: spec.Role, Announce: c.announced[spec.Name], Source: c.sources[spec.Name],
		MinReplicas: spec.MinReplicas, Prefer: spec.Prefer,
	}
	for _, s := range c.spec.Nodes {
		if s.Name == spec.Name {
			break
		}
		if s.Role == spec.Role {
			p.Number++
		}
	}
	for _, s := range c.spec.Nodes {
		if at, ok := c.announced[s.Name]; ok && s.Role == cluster.RolePrimary {
			p.First = at
			break
		}
	}
	return p
}
