package local

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lockchaos/cluster"
	"lockchaos/cluster/local/redisserver"
)

var _ cluster.Conditions = (*Cluster)(nil)

// SyncNode waits for the next fsync of the append-only file, which comes once a second, and
// remembers the size of the file for CutPower.
func (c *Cluster) SyncNode(ctx context.Context, name string) (string, error) {
	n, addr, err := c.reach(name)
	if err != nil {
		return "", err
	}
	switch n.Persist {
	case cluster.PersistNone:
		return "persistence none: nothing is on disk", nil
	case cluster.PersistAlways:
		return "persistence always: synced before each reply", nil
	}
	clock := n.Setting()
	if clock.Rate != 1 {
		return "", fmt.Errorf("node %s: %w", name, redisserver.ErrRate)
	}
	s, err := n.Sync(ctx, addr)
	s.Sets = clock.Sets
	if err != nil {
		return "", fmt.Errorf("node %s: %w", name, err)
	}
	return c.withNode(name, func(n *redisserver.Node) (string, error) {
		n.Synced = s
		return fmt.Sprintf("%s synced up to byte %d at most", filepath.Base(s.File), s.Size), nil
	})
}

// CutPower kills the server, and removes the unsynced end of its append-only file. The file may
// then end with half a command, which Redis ignores.
func (c *Cluster) CutPower(ctx context.Context, name string) (string, error) {
	return c.withNode(name, func(n *redisserver.Node) (string, error) {
		s := n.Synced
		n.Synced = redisserver.Synced{}
		proof, err := n.Proc.Crash(ctx)
		if err != nil {
			return "", err
		}
		ended := time.Now()
		switch n.Persist {
		case cluster.PersistNone:
			return proof + ", nothing was on disk", nil
		case cluster.PersistAlways:
			return proof + ", 0 bytes of its file were not synced", nil
		}
		lost, err := s.Cut(n, ended)
		if err != nil {
			return "", fmt.Errorf("node %s: %w", name, err)
		}
		return proof + ", " + lost, nil
	})
}

// EvictKeys limits the node's memory, and writes new keys until all old keys are evicted. The node
// itself reports the evicted keys.
func (c *Cluster) EvictKeys(ctx context.Context, name string) (string, error) {
	defer c.Settle(name)
	addr, err := c.NodeAddr(name)
	if err != nil {
		return "", err
	}
	client := c.clients.Get(addr)
	keys, err := client.Keys(ctx, cluster.KeyPattern(c.spec.KeyPrefix)).Result()
	if err != nil {
		return "", fmt.Errorf("node %s: %w", name, err)
	}
	keys = slices.DeleteFunc(keys, func(k string) bool { return strings.HasPrefix(k, c.key("lockchaos:")) })
	if len(keys) == 0 {
		return "", fmt.Errorf("node %s: %w: it has no key", name, cluster.ErrIdle)
	}
	c.evicting(name, true)
	e, err := redisserver.NewEviction(ctx, client, c.key(redisserver.FillerPrefix))
	if err != nil {
		return "", fmt.Errorf("node %s: %w", name, err)
	}
	defer e.Close()
	gone, err := e.Fill(ctx, keys)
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
	addr, err := c.NodeAddr(name)
	if err != nil {
		return "", err
	}
	client := c.clients.Get(addr)
	err = redisserver.Configure(ctx, client, redisserver.NoMemoryLimit)
	var fillers []string
	if err == nil {
		c.evicting(name, false)
		fillers, err = client.Keys(ctx, cluster.KeyPattern(c.key(redisserver.FillerPrefix))).Result()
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

// SlowNode makes a node slow for all clients, even for those that use no link.
func (c *Cluster) SlowNode(ctx context.Context, name string, latency time.Duration) (string, error) {
	_, addr, err := c.reach(name)
	if err != nil {
		return "", err
	}
	if _, err := c.login.Ask(ctx, addr, "DEBUG", "SLEEP", "0"); err != nil {
		return "", fmt.Errorf("node %s: %w", name, err)
	}
	p, err := redisserver.DialPinger(ctx, c.login, addr) // connect while the node is still fast
	if err != nil {
		return "", fmt.Errorf("node %s: %w", name, err)
	}
	defer p.Close()
	_, err = c.withNode(name, func(n *redisserver.Node) (string, error) {
		if n.Slow != nil {
			return "", fmt.Errorf("node %s is already slow", name)
		}
		n.Slow = redisserver.NewSlowness(c.login, addr, latency)
		return "", nil
	})
	if err != nil {
		return "", err
	}
	median, err := p.AwaitSlow(latency)
	if err != nil {
		return "", fmt.Errorf("node %s: %w", name, err)
	}
	return fmt.Sprintf("PING took %s (median of %d)", median.Round(time.Millisecond/10), cluster.Pings(latency)), nil
}

// RestoreSpeed ends the effect of SlowNode.
func (c *Cluster) RestoreSpeed(ctx context.Context, name string) (string, error) {
	var addr string
	var slow *redisserver.Slowness
	_, err := c.withNode(name, func(n *redisserver.Node) (string, error) {
		addr, slow = n.Port.Addr(), n.Slow
		n.Slow = nil
		return "", nil
	})
	if err != nil {
		return "", err
	}
	latency := 2 * redisserver.SettleLimit // if the node was not slow, AwaitFast accepts up to SettleLimit for a PING
	if slow != nil {
		slow.End()
		latency = slow.Latency
	}
	median, err := redisserver.AwaitFast(ctx, c.login, addr, latency)
	if err != nil {
		return "", fmt.Errorf("node %s: %w", name, err)
	}
	return fmt.Sprintf("PING took %s (median of %d)", median.Round(10*time.Microsecond), cluster.Pings(latency)), nil
}
