package deployment_test

import (
	"context"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/host"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/stalltest"
)

// startCluster makes the pair one shard of a Redis Cluster. Two more masters have one slot each, so that they can vote.
func (p *pair) startCluster(t *testing.T) {
	ctx := t.Context()
	p.init.Cluster = &host.ClusterInit{Addresses: map[string]string{}}
	for range 4 {
		_, bus := redistest.FreeAddress(t)
		s := startWithPassword(t, "cluster-enabled yes\ncluster-node-timeout 600000\ncluster-port "+bus)
		for _, other := range p.watchers {
			must(t, other.Do(ctx, "CLUSTER", "MEET", "127.0.0.1", s.Port, bus).Err())
		}
		p.watchers, p.init.Nodes = append(p.watchers, s), append(p.init.Nodes, s.Addr)
	}
	p.primary, p.replica = p.watchers[0], p.watchers[3]
	must(t, p.primary.ClusterAddSlotsRange(ctx, 2, 16383).Err())
	for slot, voter := range p.watchers[1:3] {
		must(t, voter.ClusterAddSlots(ctx, slot).Err())
	}
	id := p.primary.ClusterMyID(ctx).Val()
	stalltest.Until(t, "the replica knows its master", func() bool { return p.replica.ClusterReplicate(ctx, id).Err() == nil })
	for _, s := range p.watchers {
		stalltest.Until(t, "a node knows the cluster", func() bool {
			replicas, _ := s.Do(ctx, "CLUSTER", "REPLICAS", id).StringSlice()
			return strings.Contains(s.ClusterInfo(ctx).Val(), "cluster_state:ok") && len(replicas) == 1
		})
	}
	must(t, p.replica.Close())
	p.replica.Client = redis.NewClient(&redis.Options{Addr: p.replica.Addr, Password: password, OnConnect: func(ctx context.Context, c *redis.Conn) error {
		return c.ReadOnly(ctx).Err()
	}})
}
