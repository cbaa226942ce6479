package locks

import (
	"github.com/redis/go-redis/v9"

	"lockchaos/internal/protocol/hashslot"
)

// onCluster returns the systems that keep their locks in a Redis Cluster.
func onCluster() []System {
	return []System{
		{
			Name: "cluster", About: "like single, in a Redis Cluster; it has three masters with one replica each, and uses the cluster client of go-redis",
			Sharded: true, Nodes: 3, Replicas: 3, Mints: true, New: Constructor(newCluster),
		},
		{
			Name: "cluster-redlock", About: "redsync v4 over the three masters of one Redis Cluster; a common mistake, because only one of them accepts the key",
			Sharded: true, Nodes: 3, Replicas: 3, Options: redsyncOptions, New: Constructor(newRedsync),
		},
	}
}

// newCluster keeps the token counter in the slot of the lock, because one script changes both.
func newCluster(c Config) (Locker, error) {
	l := newSingle(c)
	l.server, l.counter = c.Cluster, hashslot.Beside(c.Name, ":token")
	l.send = (*redis.Script).Eval // each new master would answer EVALSHA with NOSCRIPT
	return l, nil
}
