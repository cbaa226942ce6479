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

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/timers"
)

// number returns the index of the node among the nodes with its role.
func (n *Node) number() int { return slices.Index(n.group.WithRole(n.spec.Role), n.spec) }

func (n *Node) timers() timers.Group { return timers.Of(n.spec.NodeSpec, n.number()) }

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
			fmt.Sprintf("sentinel monitor %s %s %d %d", cluster.Service, n.firstMaster().Addr(), n.firstMaster().Port(), timers.Quorum),
			fmt.Sprintf("sentinel auth-pass %s %s", cluster.Service, n.group.Login),
			fmt.Sprintf("sentinel down-after-milliseconds %s %d", cluster.Service, n.timers().DownAfter.Milliseconds()),
			fmt.Sprintf("sentinel failover-timeout %s %d", cluster.Service, n.timers().FailoverTimeout.Milliseconds()),
			fmt.Sprintf("sentinel parallel-syncs %s %d", cluster.Service, n.timers().ParallelSyncs),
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
		"--repl-ping-replica-period", fmt.Sprint(n.timers().ReplicaPing.Seconds()),
		"--repl-diskless-sync", "yes", "--repl-diskless-sync-delay", fmt.Sprint(n.timers().SyncDelay.Seconds()),
	}
}

// tune shortens the timers of a Sentinel. This needs a command after each start, because the
// configuration file has no such settings.
func (n *Node) tune(ctx context.Context) error {
	if n.spec.Role != cluster.RoleSentinel || n.spec.StockTimers {
		return nil
	}
	t := n.timers()
	_, err := n.group.Login.Ask(ctx, n.Port.Addr(), "SENTINEL", "DEBUG", "INFO-PERIOD", t.Info.Milliseconds(), "PING-PERIOD", t.Ping.Milliseconds(),
		"ASK-PERIOD", t.Ask.Milliseconds(), "PUBLISH-PERIOD", t.Publish.Milliseconds(), "TILT-PERIOD", t.Tilt.Milliseconds())
	return err
}
