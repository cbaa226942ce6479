package redisserver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/history"
	"lockchaos/internal/protocol/hashslot"
	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/sys/concurrent"
)

// watchPeriod is the time between two queries of a node's role. A Redis Cluster sends no event when
// a slot gets a new master.
const watchPeriod = 50 * time.Millisecond

// Shards follows the master of the lock's slot in a Redis Cluster.
type Shards struct {
	group    *service.Group
	nodes    []*service.Node
	clients  map[*service.Node]*redis.Client
	slot     int
	stop     context.CancelFunc
	watching sync.WaitGroup

	mu       sync.Mutex
	master   *service.Node // the node that has claimed the slot with the highest epoch
	epoch    int
	onSwitch func(by, master string)
	move     *slotMove // nil if the slot does not move
}

// joinShards waits until all nodes accept commands, and all replicas get the writes of their masters.
func joinShards(ctx context.Context, g *service.Group) (service.Failovers, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, process.ReadyTimeout, fmt.Errorf("after %s", process.ReadyTimeout))
	defer cancel()
	masters, replicas := g.WithRole(cluster.RoleShard), g.WithRole(cluster.RoleReplica)
	s := &Shards{group: g, nodes: slices.Concat(masters, replicas), clients: map[*service.Node]*redis.Client{}, slot: hashslot.Of(g.LockKey), master: masters[0], epoch: 1}
	for _, n := range s.nodes {
		addr, err := n.Addr()
		if err != nil {
			return nil, err
		}
		s.clients[n] = wire.Client(g.Clients, addr)
	}
	for _, nodes := range [][]*service.Node{masters[:1], s.nodes} { // one poller is enough for the two seconds that each master waits
		if err := concurrent.Each(nodes, func(n *service.Node) error { return await(ctx, n, "it serves in its Redis Cluster", s.serves) }); err != nil {
			return nil, err
		}
	}
	if err := concurrent.Each(s.nodes, func(n *service.Node) error {
		return s.clients[n].ConfigSet(ctx, "cluster-node-timeout", nodeTimeout(n)).Err()
	}); err != nil {
		return nil, fmt.Errorf("cannot set the node timeout: %w", err)
	}
	ctx, s.stop = context.WithCancel(context.WithoutCancel(ctx))
	for _, n := range s.nodes {
		s.watching.Go(func() {
			for concurrent.Sleep(ctx, watchPeriod) == nil {
				_, _ = s.roleOf(ctx, n) // a fault may have stopped the node
			}
		})
	}
	return s, nil
}

func (s *Shards) serves(ctx context.Context, n *service.Node) error {
	text, err := s.clients[n].ClusterInfo(ctx).Result()
	if state := resp.Info(text)["cluster_state"]; state != "ok" {
		return errors.Join(err, fmt.Errorf("cluster_state is %q", state))
	}
	text, err = s.clients[n].Info(ctx, "replication").Result()
	// The first bytes of the stream are the master's PING, which it sends each second.
	if info := resp.Info(text); n.Role == cluster.RoleReplica && (info["master_link_status"] != "up" || info["repl_backlog_histlen"] == "0") {
		return errors.Join(err, errors.New("it has received nothing from its master"))
	}
	return err
}

// shardRole is what a node says about itself.
type shardRole struct {
	follows string // the id of its master; "" for a master
	epoch   int
	owns    bool // it owns the lock's slot
}

// parseRole reads the node's own line in the reply to CLUSTER NODES:
// ID ADDRESS FLAGS MASTER PING PONG EPOCH STATE SLOTS…
func parseRole(nodes string, slot int) (r shardRole, err error) {
	for line := range strings.Lines(nodes) {
		words := strings.Fields(line)
		if len(words) < 8 || !strings.Contains(words[2], "myself") {
			continue
		}
		r.follows = strings.TrimPrefix(words[3], "-")
		r.owns = slices.ContainsFunc(words[8:], func(slots string) bool {
			var first, last int
			n, _ := fmt.Sscanf(slots, "%d-%d", &first, &last) // a moving slot stands in brackets, and does not match
			return n > 0 && first <= slot && slot <= max(first, last)
		})
		r.epoch, err = strconv.Atoi(words[6])
		return r, err
	}
	return r, fmt.Errorf("CLUSTER NODES does not list the node itself: %q", nodes)
}

// roleOf asks a node for its role, and notes it if the node is the new master of the slot.
func (s *Shards) roleOf(ctx context.Context, n *service.Node) (shardRole, error) {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	text, err := s.clients[n].ClusterNodes(ctx).Result()
	if err != nil {
		return shardRole{}, err
	}
	r, err := parseRole(text, s.slot)
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.owns && r.epoch > s.epoch {
		if n != s.master && s.onSwitch != nil {
			s.onSwitch(history.ByCluster, n.Name)
		}
		s.master, s.epoch = n, r.epoch
	}
	return r, err
}

func (s *Shards) owner() (master *service.Node, epoch int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.master, s.epoch
}

// Master returns the last owner of the lock's slot, even if it is down.
func (s *Shards) Master(context.Context) (string, error) {
	master, _ := s.owner()
	return master.Name, nil
}

// AwaitFailover waits until another node than old owns the lock's slot.
func (s *Shards) AwaitFailover(ctx context.Context, old string) (proof string, err error) {
	err = process.PollEvery(ctx, joinPeriod, func() (bool, error) {
		master, epoch := s.owner()
		proof = fmt.Sprintf("the master of slot %d was %s and is %s (epoch %d)", s.slot, old, master.Name, epoch)
		return master.Name != old, nil
	})
	if err != nil {
		return "", fmt.Errorf("no other node has taken slot %d from %s: %w", s.slot, old, err)
	}
	return proof, nil
}

// follower returns the first node besides the lock's master that follows the master with this id. For
// the empty id, that is another master.
func (s *Shards) follower(ctx context.Context, id string) *service.Node {
	master, _ := s.owner()
	for _, n := range s.nodes {
		if r, err := s.roleOf(ctx, n); err == nil && n != master && r.follows == id {
			return n
		}
	}
	return nil
}

// Promote sends CLUSTER FAILOVER to the replica of the lock's master, and returns its name.
func (s *Shards) Promote(ctx context.Context) (string, error) {
	master, _ := s.owner()
	replica := s.follower(ctx, shardID(s.group, master))
	if replica == nil {
		return "", fmt.Errorf("no replica of %s answers", master.Name)
	}
	return replica.Name, s.clients[replica].ClusterFailover(ctx).Err()
}

// OnSwitch calls f for each new master of the lock's slot.
func (s *Shards) OnSwitch(f func(by, master string)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onSwitch = f
}

// Close ends the queries.
func (s *Shards) Close() {
	s.stop()
	s.watching.Wait()
}
