package local

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	goredislib "github.com/redis/go-redis/v9"

	"lockchaos/cluster"
	"lockchaos/cluster/local/process"
	"lockchaos/cluster/local/wire"
	"lockchaos/host"
	"lockchaos/internal/concurrent"
)

var (
	_ cluster.Failovers = (*Cluster)(nil)
	_ cluster.Switching = (*Cluster)(nil)
)

// failsOver reports whether nodes talk to each other, as replicas and Sentinels do.
func failsOver(spec cluster.Spec) bool {
	return slices.ContainsFunc(spec.Nodes, func(n cluster.NodeSpec) bool { return n.Role != cluster.RolePrimary })
}

// nodesWithRole lists the nodes with a role, except the resource.
func (c *Cluster) nodesWithRole(role string) []member {
	var list []member
	for _, s := range c.spec.Nodes {
		if s.Role == role && s.Name != cluster.Resource {
			list = append(list, c.member(s.Name))
		}
	}
	return list
}

const (
	askLimit   = 500 * time.Millisecond
	joinLimit  = 15 * time.Second
	joinPeriod = 10 * time.Millisecond
)

// join waits until all replicas and Sentinels are connected, and subscribes to the Sentinels.
func (c *Cluster) join(ctx context.Context) error {
	if !failsOver(c.spec) || c.outside.Partial {
		return nil
	}
	ctx, cancel := context.WithTimeoutCause(ctx, joinLimit, fmt.Errorf("after %s", joinLimit))
	defer cancel()
	replicas, sentinels := c.nodesWithRole(cluster.RoleReplica), c.nodesWithRole(cluster.RoleSentinel)
	return errors.Join(
		concurrent.Each(replicas, func(n member) error { return c.await(ctx, n, "it follows its master", n.followsMaster) }),
		concurrent.Each(sentinels, func(n member) error {
			if err := c.await(ctx, n, "it knows the replicas and the other Sentinels", func(ctx context.Context) error {
				return n.knowsNodes(ctx, len(replicas), len(sentinels)-1)
			}); err != nil {
				return err
			}
			return c.listen(ctx, n)
		}),
		concurrent.Each(c.nodesWithRole(cluster.RolePrimary), func(n member) error {
			return c.await(ctx, n, "its replicas have all its data", func(ctx context.Context) error {
				return n.replicates(ctx, c.key("lockchaos:joined"), replicas)
			})
		}),
	)
}

// replicates checks that a write reaches all replicas. A replica may get no writes for a second
// after its link is up. The master sends them only when the replica has acknowledged the first copy
// of the data. If this acknowledgement arrives too early, the master ignores it and waits for the
// next one.
func (n member) replicates(ctx context.Context, key string, replicas []member) error {
	if _, err := n.login.Ask(ctx, n.addr, "SET", key, "1"); err != nil {
		return err
	}
	sent, err := n.offset(ctx, "master_repl_offset")
	if err != nil {
		return err
	}
	for _, r := range replicas {
		if got, err := r.offset(ctx, "slave_repl_offset"); err != nil || got < max(sent, 1) {
			return errors.Join(err, fmt.Errorf("%s has %d of %d bytes", r.name, got, sent))
		}
	}
	_, err = n.login.Ask(ctx, n.addr, "DEL", key)
	return err
}

// await calls check until it succeeds. The error message says "waiting until", followed by the
// parameter what.
func (c *Cluster) await(ctx context.Context, n member, what string, check func(context.Context) error) error {
	var last error
	err := process.PollEvery(ctx, joinPeriod, func() (bool, error) {
		if end := n.end(); end != "" {
			return false, fmt.Errorf("%w (%s)", process.ErrEnded, end)
		}
		actx, cancel := context.WithTimeout(ctx, askLimit)
		defer cancel()
		last = check(actx)
		return last == nil, nil
	})
	if err != nil {
		return fmt.Errorf("node %s: waiting until %s: %w", n.name, what, errors.Join(context.Cause(ctx), err, last))
	}
	return nil
}

// followsMaster checks that a replica's link to its master is up.
func (n member) followsMaster(ctx context.Context) error {
	info, err := n.section(ctx, "replication")
	if err != nil {
		return err
	}
	if info["role"] != "slave" || info["master_link_status"] != "up" {
		return fmt.Errorf("role %s, master_link_status %s", info["role"], info["master_link_status"])
	}
	return nil
}

// knowsNodes checks that a Sentinel knows all other nodes.
func (n member) knowsNodes(ctx context.Context, replicas, sentinels int) error {
	info, err := n.section(ctx, "sentinel")
	if err != nil {
		return err
	}
	// master0:name=locks,status=ok,address=127.0.0.1:1,slaves=2,sentinels=3
	line := info["master0"]
	if !strings.HasSuffix(line, fmt.Sprintf(",slaves=%d,sentinels=%d", replicas, sentinels+1)) || !strings.Contains(line, "status=ok,") {
		return fmt.Errorf("it reports %q", line)
	}
	return nil
}

// switches collects the switch-master events of the Sentinels.
type switches struct {
	mu       sync.Mutex
	seen     []masterSwitch
	onSwitch func(masterSwitch) // nil if not needed
	subs     []*goredislib.PubSub
	done     sync.WaitGroup
}

type masterSwitch struct{ sentinel, from, to string } // from and to are announced addresses

const switchChannel = "+switch-master"

// listen collects the events of one Sentinel until close.
func (c *Cluster) listen(ctx context.Context, n member) error {
	sub := c.clients.Get(n.addr).Subscribe(ctx, switchChannel)
	c.switches.mu.Lock()
	c.switches.subs = append(c.switches.subs, sub)
	c.switches.mu.Unlock()
	if _, err := sub.Receive(ctx); err != nil {
		return fmt.Errorf("node %s: cannot subscribe to %s: %w", n.name, switchChannel, err)
	}
	events := sub.Channel() // get it before the goroutine starts, because close ends it
	c.switches.done.Go(func() {
		for m := range events {
			// the payload is like: locks 127.0.0.1 4711 127.0.0.1 4712
			if w := strings.Fields(m.Payload); len(w) == 5 && w[0] == cluster.Service {
				c.switches.add(masterSwitch{n.name, net.JoinHostPort(w[1], w[2]), net.JoinHostPort(w[3], w[4])})
			}
		}
	})
	return nil
}

func (s *switches) add(e masterSwitch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen = append(s.seen, e)
	if s.onSwitch != nil {
		s.onSwitch(e)
	}
}

// OnSwitch calls f for each switch-master event from now on.
func (c *Cluster) OnSwitch(f func(sentinel, master string)) {
	c.switches.mu.Lock()
	defer c.switches.mu.Unlock()
	c.switches.onSwitch = func(e masterSwitch) { f(e.sentinel, c.nodeAt(e.to)) }
}

func (s *switches) close() {
	s.mu.Lock()
	subs := s.subs
	s.mu.Unlock()
	for _, sub := range subs {
		_ = sub.Close()
	}
	s.done.Wait()
}

// take removes the events of one switch, and returns the first.
func (s *switches) take(from, to string) (masterSwitch, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	is := func(e masterSwitch) bool { return e.from == from && e.to == to }
	i := slices.IndexFunc(s.seen, is)
	if i < 0 {
		return masterSwitch{}, false
	}
	e := s.seen[i]
	s.seen = slices.DeleteFunc(s.seen, is)
	return e, true
}

// Master returns the master on which most of the answering Sentinels agree.
func (c *Cluster) Master(ctx context.Context) (string, error) {
	sentinels := c.nodesWithRole(cluster.RoleSentinel)
	if len(sentinels) == 0 {
		return "", fmt.Errorf("this cluster has no Sentinels; %s", c.members())
	}
	addrs := make([]string, len(sentinels))
	var wg sync.WaitGroup
	for i, n := range sentinels {
		wg.Go(func() { addrs[i] = c.masterOf(ctx, n.name) })
	}
	wg.Wait()
	votes, answered := map[string]int{}, 0
	for _, a := range addrs {
		if a != "" {
			votes[a]++
			answered++
		}
	}
	for a, n := range votes {
		if 2*n > answered {
			if name := c.nodeAt(a); name != "" {
				return name, nil
			}
			return "", fmt.Errorf("the Sentinels report %s as the master, but no node has this address", a)
		}
	}
	return "", fmt.Errorf("the Sentinels do not agree on a master (%d Sentinels, %d replies): %v", len(sentinels), answered, votes)
}

// masterOf returns the master's address as a Sentinel reports it, or "".
func (c *Cluster) masterOf(ctx context.Context, sentinel string) string {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	v, err := c.Command(ctx, sentinel, "SENTINEL", "get-master-addr-by-name", cluster.Service)
	w, ok := v.([]any)
	if err != nil || !ok || len(w) != 2 {
		return ""
	}
	return net.JoinHostPort(fmt.Sprint(w[0]), fmt.Sprint(w[1]))
}

// AwaitFailover waits for a master other than old. Most Sentinels, the new master and an event must
// confirm it.
func (c *Cluster) AwaitFailover(ctx context.Context, old string) (string, error) {
	was, ok := c.announced[old]
	if !ok {
		return "", fmt.Errorf("node %q is not in a Sentinel group; %s", old, c.members())
	}
	var proof string
	var last error
	err := process.PollEvery(ctx, joinPeriod, func() (bool, error) {
		now, err := c.Master(ctx)
		if err == nil && now == old {
			err = fmt.Errorf("the Sentinels still report %s as the master", old)
		}
		if err == nil {
			err = c.checkMaster(ctx, now)
		}
		if ctx.Err() == nil { // after the deadline, the error says only that the time is up
			last = err
		}
		if err != nil {
			return false, nil
		}
		e, seen := c.switches.take(was.String(), c.announced[now].String())
		if !seen {
			last = fmt.Errorf("the Sentinels report %s as the master, but sent no %s event for the change from %s", now, switchChannel, old)
			return false, nil
		}
		proof = fmt.Sprintf("%s from %s: the master was %s (run id %.8s…) and is %s (run id %.8s…, role master)",
			switchChannel, e.sentinel, old, c.RunID(old), now, c.RunID(now))
		return true, nil
	})
	if err != nil {
		return "", fmt.Errorf("no failover from %s: %w", old, errors.Join(err, last))
	}
	return proof, nil
}

// checkMaster checks that a node reports the role master.
func (c *Cluster) checkMaster(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	v, err := c.Command(ctx, name, "ROLE")
	if err != nil {
		return err
	}
	if w, ok := v.([]any); !ok || len(w) == 0 || w[0] != "master" {
		return fmt.Errorf("node %s reports the role %v", name, v)
	}
	return nil
}

// sentinelInit returns the addresses for finding the master, or nil if the master never changes.
func (c *Cluster) sentinelInit(name string) *host.SentinelInit {
	if !failsOver(c.spec) {
		return nil
	}
	s := &host.SentinelInit{Master: cluster.Service, Addresses: map[string]string{}}
	for node, at := range c.announced {
		s.Addresses[at.String()] = c.links[pair{name, node}].Addr()
	}
	for _, n := range c.nodesWithRole(cluster.RoleSentinel) {
		s.Sentinels = append(s.Sentinels, c.links[pair{name, n.name}].Addr())
	}
	return s
}

// member is a node that talks to other nodes. It may run on another machine. Then this program can
// only query it.
type member struct {
	name  string
	addr  string
	login wire.Login
	end   func() string // how the process ended; "" if it runs, or if unknown
}

func (c *Cluster) member(name string) member {
	if f, ok := c.forwarders[name]; ok {
		return member{name, f.Addr(), c.login, func() string { return "" }}
	}
	n := c.nodes[name]
	return member{name, n.Port.Addr(), c.login, func() string { return n.Proc.Exit() }}
}

func (n member) offset(ctx context.Context, field string) (int64, error) {
	info, err := n.section(ctx, "replication")
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(info[field], 10, 64)
}

func (n member) section(ctx context.Context, name string) (map[string]string, error) {
	return n.login.Info(ctx, n.addr, name)
}
