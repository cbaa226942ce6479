package redisserver

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"lockchaos/cluster"
)

// Settings of Sentinels, with times in milliseconds. A failover should take about a second.
const (
	failoverTimeout = 2000
	quorum          = 2
)

// downAfter returns a time in milliseconds. If the master does not reply for this time, Sentinel
// number i considers the master down. If all times were the same, each Sentinel would vote for
// itself, and the next election would start seconds later. Sentinel 1 has the shortest time, but
// cannot act alone. Sentinel 0 is next: it starts the election and wins. The other Sentinels only
// vote.
func downAfter(i int) int {
	switch i {
	case 0:
		return 1000
	case 1:
		return 600
	}
	return 2500
}

// sentinelPeriods returns shorter intervals for Sentinel number i, as arguments of SENTINEL DEBUG.
// With them, a Sentinel notices changes within 0.1 s instead of 10 s.
//
// Two intervals must be longer:
//   - PING-PERIOD: while the master is down, a Sentinel queries replicas once a second, and ignores
//     a replica whose last reply is older than five of these periods.
//   - PUBLISH-PERIOD: a Sentinel that has not heard of a failover within four of these periods makes
//     the new master a replica again.
func sentinelPeriods(i int) []any {
	ask := "1000"
	if i == 0 { // Sentinel 0 should be elected
		ask = "50"
	}
	return []any{
		"INFO-PERIOD", "100", "PING-PERIOD", "400", "ASK-PERIOD", ask, "PUBLISH-PERIOD", "600",
		// After a jump in time, which a busy machine can cause, a Sentinel does nothing for this
		// long.
		"TILT-PERIOD", "500",
	}
}

// number returns the index of the node among the nodes with its role.
func (n *Node) number() int { return slices.Index(n.group.WithRole(n.spec.Role), n.spec) }

func (n *Node) firstMaster() netip.AddrPort {
	return n.group.WithRole(cluster.RolePrimary)[0].Announced
}

func (n *Node) configFile() string { return filepath.Join(n.dir, "redis.conf") }

// configure writes the configuration file before the first start. The file contains the password,
// because every user could read it in the arguments of the process. It also contains all settings
// that a failover changes. A Sentinel is a redis-server that is started with --sentinel.
func (n *Node) configure() error {
	p := n.spec
	lines := []string{"requirepass " + string(n.group.Login)} // Sentinels also use this password among themselves
	if p.Role != cluster.RoleSentinel {
		lines = append(lines, "masterauth "+string(n.group.Login))
	}
	if p.OneAddress {
		lines = append(lines, "maxmemory 256mb", "maxmemory-policy "+cmp.Or(p.Eviction, cluster.EvictVolatile))
	}
	if p.NoWait {
		lines = append(lines, `rename-command WAIT ""`)
	}
	switch {
	case p.Bus != nil:
		settings, err := n.configureShard()
		if err != nil {
			return fmt.Errorf("node %s: cannot write its view of the cluster: %w", n.Name, err)
		}
		lines = append(lines, settings...)
	case p.Role == cluster.RoleReplica:
		lines = append(lines, fmt.Sprintf("replicaof %s %d", n.firstMaster().Addr(), n.firstMaster().Port()))
	case p.Role == cluster.RoleSentinel:
		lines = append(lines,
			fmt.Sprintf("port %d", n.Port.Number), "bind 127.0.0.1", "dir "+strconv.Quote(n.dir),
			"logfile \"\"", "daemonize no", "set-proc-title no", "bind-source-addr "+p.Source.String(),
			"sentinel announce-ip "+p.Announced.Addr().String(), fmt.Sprintf("sentinel announce-port %d", p.Announced.Port()),
			fmt.Sprintf("sentinel monitor %s %s %d %d", cluster.Service, n.firstMaster().Addr(), n.firstMaster().Port(), quorum),
			fmt.Sprintf("sentinel auth-pass %s %s", cluster.Service, n.group.Login),
			fmt.Sprintf("sentinel down-after-milliseconds %s %d", cluster.Service, downAfter(n.number())+int(p.ExtraDownAfter().Milliseconds())),
			fmt.Sprintf("sentinel failover-timeout %s %d", cluster.Service, failoverTimeout),
			fmt.Sprintf("sentinel parallel-syncs %s 2", cluster.Service),
		)
	}
	if err := os.WriteFile(n.configFile(), []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		return fmt.Errorf("node %s: cannot write its configuration: %w", n.Name, err)
	}
	return nil
}

// peerArgs are the arguments of a node with peers. They override the configuration file.
func (n *Node) peerArgs() []string {
	p := n.spec
	if !p.Announced.IsValid() {
		return nil
	}
	priority := "100"
	if p.Prefer {
		priority = "1"
	}
	return []string{
		"--bind-source-addr", p.Source.String(),
		"--replica-announce-ip", p.Announced.Addr().String(), "--replica-announce-port", strconv.Itoa(int(p.Announced.Port())),
		"--replica-priority", priority,
		"--min-replicas-to-write", strconv.Itoa(p.MinReplicas), "--min-replicas-max-lag", strconv.Itoa(max(1, p.MaxLag)),
		"--repl-ping-replica-period", "1", "--repl-diskless-sync", "yes", "--repl-diskless-sync-delay", "0",
	}
}

// tune shortens the timers of a Sentinel. This needs a command after each start, because the
// configuration file has no such settings.
func (n *Node) tune(ctx context.Context) error {
	if n.spec.Role != cluster.RoleSentinel {
		return nil
	}
	_, err := n.group.Login.Ask(ctx, n.Port.Addr(), append([]any{"SENTINEL", "DEBUG"}, sentinelPeriods(n.number())...)...)
	return err
}
