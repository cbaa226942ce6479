package observer

import (
	"context"
	"iter"
	"strings"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/witness"
)

// lookInShard is like look, on a node of a Redis Cluster. Such a node refuses to read keys in the
// slots of other masters, and all keys in the first seconds after its start. Only KEYS always works.
func (o *Observer) lookInShard(ctx context.Context, more func(redis.Pipeliner)) (witness.Look, error) {
	conn := o.client.Conn()
	defer conn.Close()
	var keys *redis.StringSliceCmd
	_, err := conn.TxPipelined(ctx, func(p redis.Pipeliner) error {
		keys = p.Keys(ctx, strings.TrimSuffix(cluster.KeyPattern(o.Key), "*"))
		more(p)
		return nil
	})
	if err != nil || len(keys.Val()) == 0 {
		return witness.Look{}, err
	}
	const setting = "cluster-allow-reads-when-down"
	defer conn.ConfigSet(ctx, setting, "no")
	_, err = conn.Pipelined(ctx, func(p redis.Pipeliner) error {
		p.ConfigSet(ctx, setting, "yes")
		p.ReadOnly(ctx)     // for a replica
		p.Do(ctx, "ASKING") // for a master that imports the slot
		return nil
	})
	if err != nil {
		return witness.Look{}, err
	}
	return o.lookOver(ctx, conn, more)
}

// HandOver calls migrate, which moves the lock from this server to another. The streams of that
// server and of its replica have only an opaque value, so all observers learn the owner from this one.
// The arrival is recorded before the departure, because the lock is never free in between.
func (o *Observer) HandOver(to *Observer, all iter.Seq[*Observer], migrate func() error) error {
	defer o.server.ExcludeHosts()()
	o.Settle(attachLimit)
	defer o.Settle(attachLimit)
	o.mu.Lock()
	defer o.mu.Unlock()
	for other := range all {
		other.server.Expect(o.server)
	}
	defer to.Settle(attachLimit)
	return migrate()
}
