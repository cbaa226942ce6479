package local

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/cluster/record"
	"lockchaos/internal/history"
	"lockchaos/internal/sys/concurrent"
)

// observeLimit is the time limit for the start of all observers. It allows for several elections.
const observeLimit = time.Minute

// Record begins to record the lock at each node that keeps it.
func (c *Cluster) Record(ctx context.Context, rec *history.Recorder) error {
	ctx, cancel := context.WithTimeoutCause(ctx, observeLimit, fmt.Errorf("after %s", observeLimit))
	defer cancel()
	t := service.Target{Group: &c.group, Rec: rec, Lock: c.spec.Lock, Key: c.lockKey(), TTL: c.spec.TTL, Scripts: new(record.Scripts)}
	for _, h := range c.spec.Hosts {
		t.Hosts = append(t.Hosts, h.Name)
	}
	for _, n := range c.group.Nodes {
		if n.Role == cluster.RoleSentinel || n.Name == cluster.Resource || n.Name == cluster.Tokens {
			continue
		}
		addr, err := n.Addr()
		if err != nil {
			return err
		}
		t.Node, t.Addr = n.Name, addr
		c.observers[n.Name] = c.serviceOf(n).Observe(t)
		if o, ok := c.observers[n.Name].(service.Follower); ok {
			for _, h := range t.Hosts {
				c.links[pair{h, n.Name}].Observe(o)
			}
		}
		if !c.serviceOf(n).PerNode {
			break
		}
	}
	return concurrent.Each(slices.Collect(maps.Values(c.observers)), func(o service.Observer) error { return o.Open(ctx) })
}

func (c *Cluster) Drain() {
	for _, o := range c.observers {
		o.Drain()
	}
}

// Killing calls kill, and then refuses new connections of hosts to the node until Starting is called. Otherwise
// the proxy in front of the dead server would accept them.
func (c *Cluster) Killing(node string, kill func() (string, error)) (string, error) {
	proof, err := kill()
	if err != nil {
		return "", err
	}
	return proof, c.refuseHosts(node, true)
}

// refuseHosts leaves out a node behind an address, which accepts connections all the same.
func (c *Cluster) refuseHosts(node string, refuses bool) (err error) {
	if n := c.group.Find(node); n == nil || n.Kind != cluster.KindRedis || n.OneAddress {
		return nil
	}
	for p, l := range c.links {
		if p.node == node && c.group.Find(p.host) == nil {
			err = errors.Join(err, l.Refuse(refuses))
		}
	}
	return err
}

// Starting calls start for a node that was down. Hosts can connect to the node only after its
// observer has connected.
func (c *Cluster) Starting(ctx context.Context, node string, start func() (string, error)) (string, error) {
	if err := c.refuseHosts(node, false); err != nil {
		return "", err
	}
	if o, ok := c.observers[node].(service.Follower); ok {
		return o.Starting(ctx, start)
	}
	return start()
}

// Settle records all changes so far. Call it after the harness itself has written many keys,
// because the stream may be late. Commands of hosts need no Settle, because the links wait for the
// stream.
func (c *Cluster) Settle(node string) {
	if o, ok := c.observers[node].(service.Follower); ok {
		o.Settle(500 * time.Millisecond)
	}
}

func (c *Cluster) evicting(node string, now bool) {
	if o, ok := c.observers[node].(service.Follower); ok {
		o.Evicting(now)
	}
}

// SettingClock calls set, which sets the clock of a node. rate is the new rate, or 0 if the rate
// does not change.
func (c *Cluster) SettingClock(node string, rate float64, set func() (string, error)) (string, error) {
	if o, ok := c.observers[node].(service.Follower); ok {
		return o.SettingClock(rate, set)
	}
	return set()
}

// ClockSteps returns the first step of each clock on another machine that no fault has caused, by node.
func (c *Cluster) ClockSteps() map[string]time.Duration {
	steps := map[string]time.Duration{}
	for node, o := range c.observers {
		if o, ok := o.(service.Follower); ok {
			steps[node] = o.ClockStep()
		}
	}
	return steps
}
