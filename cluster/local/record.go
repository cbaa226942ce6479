package local

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"time"

	"lockchaos/cluster"
	"lockchaos/cluster/local/clock"
	"lockchaos/cluster/local/observer"
	"lockchaos/cluster/local/service"
	"lockchaos/cluster/record"
	"lockchaos/history"
	"lockchaos/internal/concurrent"
)

// observeLimit is the time limit for the start of all observers. It allows for several elections.
const observeLimit = time.Minute

// Record begins to record the lock at each node that keeps it.
func (c *Cluster) Record(ctx context.Context, rec *history.Recorder) error {
	ctx, cancel := context.WithTimeoutCause(ctx, observeLimit, fmt.Errorf("after %s", observeLimit))
	defer cancel()
	scripts := new(record.Scripts)
	for _, s := range c.spec.Nodes {
		if !keepsLocks(s) {
			continue
		}
		o, err := c.observe(s, rec, scripts)
		if err != nil {
			return err
		}
		c.observers[s.Name] = o
		for _, h := range c.spec.Hosts {
			c.links[pair{h.Name, s.Name}].Observe(o)
		}
	}
	if len(c.observers) == 0 {
		return c.recordService(ctx, rec)
	}
	return concurrent.Each(slices.Collect(maps.Values(c.observers)), func(o *observer.Observer) error { return o.Open(ctx) })
}

// recordService records the lock of a service other than Redis. In the history, this lock belongs to the
// first node.
func (c *Cluster) recordService(ctx context.Context, rec *history.Recorder) error {
	n := c.spec.Nodes[0]
	s, ok := c.machine.services[n.Kind]
	if !ok {
		return nil // no node keeps a lock
	}
	addr, err := c.NodeAddr(n.Name)
	if err != nil {
		return err
	}
	t := service.Target{Group: c.groups[n.Kind], Rec: rec, Node: n.Name, Addr: addr, Lock: c.spec.Lock, Key: c.lockKey(), TTL: c.spec.TTL}
	for _, h := range c.spec.Hosts {
		t.Hosts = append(t.Hosts, h.Name)
	}
	c.serviceObserver = s.Observe(t)
	return c.serviceObserver.Open(ctx)
}

func (c *Cluster) observe(s cluster.NodeSpec, rec *history.Recorder, scripts *record.Scripts) (*observer.Observer, error) {
	addr, err := c.NodeAddr(s.Name)
	if err != nil {
		return nil, err
	}
	client := c.clients.Get(addr)
	of := record.Target{Rec: rec, Node: s.Name, Lock: c.spec.Lock, Key: c.lockKey(), Scripts: scripts, Clock: time.Now}
	var far *clock.Distant
	switch n := c.nodes[s.Name]; {
	case n == nil:
		far = clock.NewDistant(client)
		of.Clock = far.Now
	case n.Clock != nil:
		of.Clock = n.Clock.Now
	}
	o := observer.New(of, client, func(ctx context.Context) (net.Conn, error) { return c.login.Dial(ctx, "", addr) })
	o.Far, o.MinReplicas = far, s.MinReplicas
	if c.elsewhere(s.Name) && !c.outside.Servers[s.Name].Streams {
		o.Witness(c.forwarders[s.Name])
	}
	return o, nil
}

// keepsLocks reports whether a node is a Redis server that keeps the locks of hosts.
func keepsLocks(s cluster.NodeSpec) bool {
	return s.Kind == cluster.KindRedis && s.Role != cluster.RoleSentinel && s.Name != cluster.Resource && s.Name != cluster.Tokens
}

func (c *Cluster) Drain() {
	for _, o := range c.observers {
		o.Drain()
	}
	if c.serviceObserver != nil {
		c.serviceObserver.Drain()
	}
}

// Starting calls start for a node that was down. Hosts can connect to the node only after its
// observer has connected.
func (c *Cluster) Starting(ctx context.Context, node string, start func() (string, error)) (string, error) {
	if o, ok := c.observers[node]; ok {
		return o.Starting(ctx, start)
	}
	return start()
}

// Settle records all changes so far. Call it after the harness itself has written many keys,
// because the stream may be late. Commands of hosts need no Settle, because the links wait for the
// stream.
func (c *Cluster) Settle(node string) {
	if o, ok := c.observers[node]; ok {
		o.Settle(askLimit)
	}
}

func (c *Cluster) evicting(node string, now bool) {
	if o, ok := c.observers[node]; ok {
		o.Evicting(now)
	}
}

// SettingClock calls set, which sets the clock of a node. rate is the new rate, or 0 if the rate
// does not change.
func (c *Cluster) SettingClock(node string, rate float64, set func() (string, error)) (string, error) {
	if o, ok := c.observers[node]; ok {
		return o.SettingClock(rate, set)
	}
	return set()
}
