package host

import (
	"context"
	"log"
	"maps"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/locks"
)

// ClusterInit has the settings with which a host uses a Redis Cluster.
type ClusterInit struct {
	// Addresses maps each address that a node may return, as in MOVED or CLUSTER SLOTS, to the
	// address at which this host reaches the same node.
	Addresses map[string]string `json:"addresses"`
}

// ClusterReload is how long the cluster client uses its map of slots. A dead master sends no MOVED,
// so with the default of go-redis, the client would try it for up to a minute.
const ClusterReload = 100 * time.Millisecond

// dialCluster is like Dial, for a Redis Cluster.
func dialCluster(c ClusterInit, password string, o locks.Options) *redis.ClusterClient {
	node := Options("", password, o)
	return redis.NewClusterClient(&redis.ClusterOptions{
		Addrs:                      slices.Sorted(maps.Keys(c.Addresses)),
		ClusterStateReloadInterval: ClusterReload,
		Password:                   password,
		Dialer:                     mappedDialer(SentinelInit{Addresses: c.Addresses}),
		ContextTimeoutEnabled:      node.ContextTimeoutEnabled,
		ReadTimeout:                node.ReadTimeout,
		MaxRetries:                 node.MaxRetries,
		PoolSize:                   node.PoolSize / 2, // the default of a cluster client
		// The policies matter only for keys in several slots. With them, each command first waits
		// for COMMAND at a random node until one such call has succeeded.
		DisableRoutingPolicies:   true,
		MaintNotificationsConfig: node.MaintNotificationsConfig,
	})
}

// warmCluster is like warm. It also loads the slots.
func (s *Server) warmCluster(ctx context.Context) {
	ping := func(ctx context.Context, node *redis.Client) error { return node.Ping(ctx).Err() }
	if err := s.cluster.ForEachShard(ctx, ping); err != nil {
		log.Printf("a node does not answer: %v", err)
	}
}
