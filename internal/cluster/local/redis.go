package local

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/redisserver"
	"lockchaos/internal/cluster/local/wire"
)

// direct returns a client of a node that speaks the Redis protocol. The client uses no link.
func (c *Cluster) direct(node string) (*redis.Client, error) {
	addr, err := c.NodeAddr(node)
	if err == nil {
		err = c.noRedis(node)
	}
	if err != nil {
		return nil, err
	}
	return wire.Client(&c.clients, addr), nil
}

// noRedis returns an error if a node does not speak the Redis protocol. The node must exist.
func (c *Cluster) noRedis(node string) error {
	if s := c.serviceOf(c.group.Find(node)); !s.Commands {
		return fmt.Errorf("node %s is a %s server and accepts no Redis commands", node, s.Name)
	}
	return nil
}

// Direct returns a Redis client of a node that uses no link.
func (c *Cluster) Direct(node string) *redis.Client {
	client, err := c.direct(node)
	if err != nil {
		return noClient(err)
	}
	return client
}

// Client returns a Redis client of a node that uses the link of a host.
func (c *Cluster) Client(host, node string) *redis.Client {
	l, ok := c.links[pair{host, node}]
	if !ok {
		return noClient(c.unknown(host, node))
	}
	if err := c.noRedis(node); err != nil {
		return noClient(err)
	}
	return wire.ClientThrough(&c.clients, l)
}

// noClient returns a client whose commands fail with err.
func noClient(err error) *redis.Client {
	return redis.NewClient(&redis.Options{
		MaxRetries: -1, DialerRetries: 1, Dialer: func(context.Context, string, string) (net.Conn, error) { return nil, err },
	})
}

// Command sends a command directly to a node, not through a link.
func (c *Cluster) Command(ctx context.Context, name string, args ...any) (any, error) {
	client, err := c.direct(name)
	if err != nil {
		return nil, err
	}
	v, err := client.Do(ctx, args...).Result()
	if err != nil && !errors.Is(err, redis.Nil) {
		return nil, fmt.Errorf("node %s: %v: %w", name, args[0], err)
	}
	return v, nil
}

// RunID returns the run id that a node got at its last start, or "" if the node is unknown.
func (c *Cluster) RunID(name string) string {
	if n := c.group.Find(name); n != nil {
		return redisserver.RunID(n)
	}
	return ""
}

// sentinelInit returns the addresses for finding the master, or nil if the master never changes.
func (c *Cluster) sentinelInit(name string) *host.SentinelInit {
	if !failsOver(c.spec) || c.address != nil || c.group.Sharded() || c.group.Nodes[0].Kind != cluster.KindRedis {
		return nil
	}
	s := &host.SentinelInit{Master: cluster.Service, Addresses: c.linksByAnnounced(name)}
	for _, sentinel := range c.spec.SentinelsOf(name) {
		s.Sentinels = append(s.Sentinels, c.links[pair{name, sentinel}].Addr())
	}
	return s
}

// EvictKeys limits the node's memory, and writes new keys until its policy has evicted all old keys that
// it may. The node itself reports the evicted keys.
func (c *Cluster) EvictKeys(ctx context.Context, name string) (string, error) {
	defer c.Settle(name)
	client, err := c.direct(name)
	if err != nil {
		return "", err
	}
	keys, err := client.Keys(ctx, cluster.KeyPattern(c.spec.KeyPrefix)).Result()
	if err != nil {
		return "", fmt.Errorf("node %s: %w", name, err)
	}
	keys = slices.DeleteFunc(keys, func(k string) bool { return strings.HasPrefix(k, c.SlotKey("lockchaos:")) })
	policy := c.spec.EvictionOf(name)
	if policy == cluster.EvictVolatile {
		const noTTL = -1
		keys = slices.DeleteFunc(keys, func(k string) bool { return client.PTTL(ctx, k).Val() == noTTL })
	}
	if len(keys) == 0 {
		return "", fmt.Errorf("node %s: %w: it has no key", name, cluster.ErrIdle)
	}
	c.evicting(name, policy != cluster.EvictNone)
	e, err := redisserver.NewEviction(ctx, client, c.SlotKey(redisserver.FillerPrefix))
	if err != nil {
		return "", fmt.Errorf("node %s: %w", name, err)
	}
	defer e.Close()
	if err := redisserver.Configure(ctx, client, []string{"maxmemory-policy", policy}); err != nil {
		return "", fmt.Errorf("node %s: %w", name, err)
	}
	gone, err := e.Fill(ctx, keys)
	if policy == cluster.EvictNone && err != nil && strings.HasPrefix(err.Error(), "OOM") {
		return "its memory is full, and it refused a write: " + err.Error(), nil
	}
	if err != nil {
		return "", fmt.Errorf("node %s: %w", name, err)
	}
	if len(gone) == 0 {
		return "", fmt.Errorf("node %s: %w: its keys expired before they could be evicted", name, cluster.ErrIdle)
	}
	return "evicted: " + strings.Join(gone, ", "), nil
}

// FreeMemory removes the memory limit, and deletes the keys that EvictKeys has written.
func (c *Cluster) FreeMemory(ctx context.Context, name string) (string, error) {
	client, err := c.direct(name)
	if err != nil {
		return "", err
	}
	err = redisserver.Configure(ctx, client, redisserver.NoMemoryLimit)
	var fillers []string
	if err == nil {
		c.evicting(name, false)
		fillers, err = client.Keys(ctx, cluster.KeyPattern(c.SlotKey(redisserver.FillerPrefix))).Result()
	}
	if err == nil && len(fillers) > 0 {
		err = client.Del(ctx, fillers...).Err()
	}
	bound := ""
	if err == nil {
		bound, err = redisserver.InfoField(ctx, client, "memory", "maxmemory")
	}
	if err == nil && bound != "0" {
		err = fmt.Errorf("its memory is still limited to %s bytes", bound)
	}
	if err != nil {
		return "", fmt.Errorf("node %s: %w", name, err)
	}
	return fmt.Sprintf("memory limit removed, %d filler keys deleted", len(fillers)), nil
}
