package cluster

import (
	"context"
	"time"
)

// RoleShard is the role of a master of a Redis Cluster. The first one owns the slot of the lock. The
// i-th node with RoleReplica follows the i-th of these masters.
const RoleShard = "shard"

// Shards is a world that can run a Redis Cluster. There, the master of Failovers is the owner of the
// lock's slot. SlotKey works in each of its clusters, the other methods only in a Redis Cluster.
type Shards interface {
	// SlotKey is like Key, for a key that must be on the same node as the lock.
	SlotKey(name string) string
	// BeginMove moves the keys in the lock's slot to another master. The old master still owns the
	// slot, and answers with ASK. EndMove gives the slot to the new master.
	BeginMove(ctx context.Context) (proof string, err error)
	EndMove(ctx context.Context) (proof string, err error)
	// Promote sends CLUSTER FAILOVER to the replica of the lock's master.
	Promote(ctx context.Context) (replica string, err error)
}

// NodeTimeout returns cluster-node-timeout for a value of NodeSpec.DownAfter. It is half of that, as
// in the defaults of Redis: 15 s and 30 s.
func NodeTimeout(downAfter time.Duration) time.Duration { return max(downAfter, DefaultDownAfter) / 2 }
