package deployment

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/timers"
	"lockchaos/internal/engine/lockspec"
)

// This file knows the defaults of Redis and of redsync, and the times by which a stock deployment differs from them.

const (
	// redsyncTries is the default of redsync. The default of the option tries is 1.
	redsyncTries = 32
	// RedsyncTTL is the default lease of redsync.
	RedsyncTTL = 8 * time.Second
	// StockDownAfter is the default of Sentinel.
	StockDownAfter = 30 * time.Second
)

func usesRedsync(sys locks.System) bool { return slices.Contains(sys.Options, "tries") }

// hasStockClient reports whether the client has its own defaults, and not those of a careful user.
func (c *Deployment) hasStockClient(chosen lockspec.Settings) bool {
	return c.Stock || chosen.Has(lockspec.Stock)
}

// ownTimes names each time that is not the default.
func (c *Deployment) ownTimes() (all []string) {
	add := func(words string, value, usual time.Duration) {
		if value != usual {
			all = append(all, fmt.Sprintf("%s %s (default %s)", words, value, usual))
		}
	}
	if usesRedsync(c.System) {
		add("a TTL of", c.settings.TTL.Value, RedsyncTTL)
	}
	if c.System.Sentinels > 0 {
		add("down-after", c.Setup.DownAfter, StockDownAfter)
		return append(all, shortTimers()...)
	}
	if c.System.Sharded {
		add("cluster-node-timeout", cluster.NodeTimeout(c.Setup.DownAfter), cluster.NodeTimeout(StockDownAfter))
		all = append(all, fmt.Sprintf("the client reloads its slots after %s (default 1m)", host.ClusterReload))
	}
	if c.System.Replicas > 0 {
		all = append(all, shortReplication...)
	}
	return all
}

var shortReplication = []string{"repl-ping-replica-period 1 (default 10)", "repl-diskless-sync-delay 0 (default 5)"}

// shortTimers names the timers of a Sentinel group that lacks Setup.StockTimers.
func shortTimers() []string {
	return append([]string{"failover-timeout 2s (default 3m)", "TILT 0.5s (default 30s)", "parallel-syncs 2 (default 1)", "Sentinels poll faster"}, shortReplication...)
}

// Timers returns the timers of the deployment's first Sentinel. They are zero if it has none.
func (c *Deployment) Timers() timers.Group {
	if c.System.Sentinels == 0 {
		return timers.Group{}
	}
	return timers.Of(cluster.NodeSpec{DownAfter: c.Setup.DownAfter, StockTimers: c.Setup.StockTimers, FailoverTimeout: c.Setup.FailoverTimeout}, 0)
}
