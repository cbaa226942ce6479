package redisserver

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

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/sys/concurrent"
)

const (
	askLimit   = 500 * time.Millisecond
	joinLimit  = 25 * time.Second
	joinPeriod = 10 * time.Millisecond
)

// failovers queries the Sentinels of a run, and collects their switch-master events.
type failovers struct {
	*service.Group
	addrs map[*service.Node]string

	mu       sync.Mutex
	seen     []masterSwitch
	onSwitch func(sentinel, master string) // nil if not needed
	subs     []*goredislib.PubSub
	done     sync.WaitGroup
}

// join waits until all replicas and Sentinels are connected, and subscribes to the Sentinels.
func join(ctx context.Context, g *service.Group) (_ service.Failovers, err error) {
	if g.Sharded() {
		return joinShards(ctx, g)
	}
	ctx, cancel := context.WithTimeoutCause(ctx, joinLimit, fmt.Errorf("after %s", joinLimit))
	defer cancel()
	s := &failovers{Group: g, addrs: map[*service.Node]string{}}
	for _, n := range g.Nodes {
		if s.addrs[n], err = n.Addr(); err != nil {
			return nil, err
		}
	}
	all := func(role, what string, check func(context.Context, *service.Node) error) error {
		return concurrent.Each(g.WithRole(role), func(n *service.Node) error { return await(ctx, n, what, check) })
	}
	err = errors.Join(
		all(cluster.RoleReplica, "it follows its master", s.followsMaster),
		all(cluster.RoleSentinel, "it knows the replicas and the other Sentinels", s.knowsNodes),
		concurrent.Each(g.WithRole(cluster.RoleSentinel), func(n *service.Node) error { return s.listen(ctx, n) }),
		concurrent.Each(g.WithRole(cluster.RolePrimary), func(n *service.Node) error { return s.awaitReplication(ctx, n) }),
	)
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// awaitReplication waits until a write has reached all replicas. A replica may get no writes for a
// second after its link is up. The master sends them only when the replica has acknowledged the first
// copy of the data. If this acknowledgement arrives too early, the master ignores it and waits for the
// next one.
//
// It writes only once, because on a busy machine the replicas would lag behind each new write.
func (s *failovers) awaitReplication(ctx context.Context, n *service.Node) error {
	key := s.Prefix + "lockchaos:joined"
	var sent int64
	return await(ctx, n, "its replicas have all its data", func(ctx context.Context, n *service.Node) (err error) {
		if sent == 0 { // the offset stays 0 until a replica has connected
			if _, err := s.Login.Ask(ctx, s.addrs[n], "SET", key, "1"); err != nil {
				return err
			}
			if sent, err = s.offset(ctx, n, "master_repl_offset"); err != nil {
				return err
			}
		}
		for _, r := range s.WithRole(cluster.RoleReplica) {
			if got, err := s.offset(ctx, r, "slave_repl_offset"); err != nil || got < max(sent, 1) {
				return errors.Join(err, fmt.Errorf("%s has %d of %d bytes", r.Name, got, sent))
			}
		}
		_, err = s.Login.Ask(ctx, s.addrs[n], "DEL", key)
		return err
	})
}

// await calls check until it succeeds. The error message says "waiting until", followed by the
// parameter what.
func await(ctx context.Context, n *service.Node, what string, check func(context.Context, *service.Node) error) error {
	var last error
	limit := askLimit
	err := process.PollEvery(ctx, joinPeriod, func() (bool, error) {
		if local, ok := n.Server.(*Node); ok && local.Proc.Exit() != "" {
			return false, fmt.Errorf("%w (%s)", process.ErrEnded, local.Proc.Exit())
		}
		actx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		last = check(actx, n)
		if actx.Err() != nil { // on a busy machine, no check may fit into the usual time
			limit *= 2
		}
		return last == nil, nil
	})
	if err != nil {
		return fmt.Errorf("node %s: waiting until %s: %w", n.Name, what, errors.Join(context.Cause(ctx), err, last))
	}
	return nil
}

// followsMaster checks that a replica's link to its master is up.
func (s *failovers) followsMaster(ctx context.Context, n *service.Node) error {
	info, err := s.Login.Info(ctx, s.addrs[n], "replication")
	if err != nil {
		return err
	}
	if info["role"] != "slave" || info["master_link_status"] != "up" {
		return fmt.Errorf("role %s, master_link_status %s", info["role"], info["master_link_status"])
	}
	return nil
}

// knowsNodes checks that a Sentinel knows all other nodes.
func (s *failovers) knowsNodes(ctx context.Context, n *service.Node) error {
	replicas, sentinels := len(s.WithRole(cluster.RoleReplica)), len(s.WithRole(cluster.RoleSentinel))
	info, err := s.Login.Info(ctx, s.addrs[n], "sentinel")
	if err != nil {
		return err
	}
	// master0:name=locks,status=ok,address=127.0.0.1:1,slaves=2,sentinels=3
	line := info["master0"]
	if !strings.HasSuffix(line, fmt.Sprintf(",slaves=%d,sentinels=%d", replicas, sentinels)) || !strings.Contains(line, "status=ok,") {
		return fmt.Errorf("it reports %q", line)
	}
	return nil
}

type masterSwitch struct{ sentinel, from, to string } // from and to are announced addresses

const switchChannel = "+switch-master"

// listen collects the events of one Sentinel until Close.
func (s *failovers) listen(ctx context.Context, n *service.Node) error {
	sub := wire.Client(s.Clients, s.addrs[n]).Subscribe(ctx, switchChannel)
	s.mu.Lock()
	s.subs = append(s.subs, sub)
	s.mu.Unlock()
	if _, err := sub.Receive(ctx); err != nil {
		return fmt.Errorf("node %s: cannot subscribe to %s: %w", n.Name, switchChannel, err)
	}
	events := sub.Channel() // get it before the goroutine starts, because Close ends it
	s.done.Go(func() {
		for m := range events {
			// the payload is like: locks 127.0.0.1 4711 127.0.0.1 4712
			if w := strings.Fields(m.Payload); len(w) == 5 && w[0] == cluster.Service {
				s.add(masterSwitch{n.Name, net.JoinHostPort(w[1], w[2]), net.JoinHostPort(w[3], w[4])})
			}
		}
	})
	return nil
}

func (s *failovers) add(e masterSwitch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen = append(s.seen, e)
	if s.onSwitch != nil {
		s.onSwitch(e.sentinel, s.nodeAt(e.to))
	}
}

// OnSwitch calls f for each switch-master event from now on.
func (s *failovers) OnSwitch(f func(sentinel, master string)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onSwitch = f
}

func (s *failovers) Close() {
	s.mu.Lock()
	subs := s.subs
	s.mu.Unlock()
	for _, sub := range subs {
		_ = sub.Close()
	}
	s.done.Wait()
}

// take removes the events of one switch, and returns the first.
func (s *failovers) take(from, to string) (masterSwitch, bool) {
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
func (s *failovers) Master(ctx context.Context) (string, error) {
	sentinels := s.WithRole(cluster.RoleSentinel)
	addrs := make([]string, len(sentinels))
	var wg sync.WaitGroup
	for i, n := range sentinels {
		wg.Go(func() { addrs[i] = s.masterOf(ctx, n) })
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
			if name := s.nodeAt(a); name != "" {
				return name, nil
			}
			return "", fmt.Errorf("the Sentinels report %s as the master, but no node has this address", a)
		}
	}
	return "", fmt.Errorf("the Sentinels do not agree on a master (%d Sentinels, %d replies): %v", len(sentinels), answered, votes)
}

// masterOf returns the master's address as a Sentinel reports it, or "".
func (s *failovers) masterOf(ctx context.Context, n *service.Node) string {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	w, err := wire.Client(s.Clients, s.addrs[n]).Do(ctx, "SENTINEL", "get-master-addr-by-name", cluster.Service).StringSlice()
	if err != nil || len(w) != 2 {
		return ""
	}
	return net.JoinHostPort(w[0], w[1])
}

// AwaitFailover waits for a master other than old. Most Sentinels, the new master and an event must
// confirm it.
func (s *failovers) AwaitFailover(ctx context.Context, old string) (string, error) {
	was := s.Find(old)
	if was == nil || !was.Announced.IsValid() {
		return "", fmt.Errorf("node %q is not in a Sentinel group", old)
	}
	var proof string
	var last error
	err := process.PollEvery(ctx, joinPeriod, func() (bool, error) {
		now, err := s.Master(ctx)
		if err == nil && now == old {
			err = fmt.Errorf("the Sentinels still report %s as the master", old)
		}
		if err == nil {
			err = s.checkMaster(ctx, now)
		}
		if ctx.Err() == nil { // after the deadline, the error says only that the time is up
			last = err
		}
		if err != nil {
			return false, nil
		}
		e, seen := s.take(was.Announced.String(), s.Find(now).Announced.String())
		if !seen {
			last = fmt.Errorf("the Sentinels report %s as the master, but sent no %s event for the change from %s", now, switchChannel, old)
			return false, nil
		}
		proof = fmt.Sprintf("%s from %s: the master was %s (run id %.8s…) and is %s (run id %.8s…, role master)",
			switchChannel, e.sentinel, old, RunID(was), now, RunID(s.Find(now)))
		return true, nil
	})
	if err != nil {
		return "", fmt.Errorf("no failover from %s: %w", old, errors.Join(err, last))
	}
	return proof, nil
}

// checkMaster checks that a node reports the role master.
func (s *failovers) checkMaster(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	v, err := wire.Client(s.Clients, s.addrs[s.Find(name)]).Do(ctx, "ROLE").Result()
	if err != nil {
		return fmt.Errorf("node %s: ROLE: %w", name, err)
	}
	if w, ok := v.([]any); !ok || len(w) == 0 || w[0] != "master" {
		return fmt.Errorf("node %s reports the role %v", name, v)
	}
	return nil
}

func (s *failovers) offset(ctx context.Context, n *service.Node, field string) (int64, error) {
	info, err := s.Login.Info(ctx, s.addrs[n], "replication")
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(info[field], 10, 64)
}

// nodeAt returns the node that announces an address, or "" if there is none.
func (s *failovers) nodeAt(addr string) string {
	for _, n := range s.Nodes {
		if n.Announced.String() == addr {
			return n.Name
		}
	}
	return ""
}
