package redisserver

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/protocol/hashslot"
	"lockchaos/internal/sys/peer"
)

// shardID returns the id of a node in a Redis Cluster.
func shardID(g *service.Group, n *service.Node) string {
	return fmt.Sprintf("%040x", slices.Index(g.Nodes, n)+1)
}

// configureShard writes the node's view of its Redis Cluster, and returns its settings. Each node
// knows all others from its start, which saves seconds of gossip.
func (n *Node) configureShard() ([]string, error) {
	g, p := n.group, n.spec
	masters, replicas := g.WithRole(cluster.RoleShard), g.WithRole(cluster.RoleReplica)
	var view strings.Builder
	add := func(peer *service.Node, flags, master string, epoch int, slots string) {
		if peer == p {
			flags = "myself," + flags
		}
		fmt.Fprintf(&view, "%s %s@%d %s %s 0 0 %d connected%s\n", shardID(g, peer), peer.Announced, peer.AnnouncedBus.Port(), flags, master, epoch, slots)
	}
	size := (hashslot.Count + len(masters) - 1) / len(masters)
	for i, m := range masters {
		first := (hashslot.Of(g.LockKey)/size + i) % len(masters) * size
		add(m, "master", "-", i+1, fmt.Sprintf(" %d-%d", first, min(first+size, hashslot.Count)-1))
		add(replicas[i], "slave", shardID(g, m), i+1, "")
	}
	fmt.Fprintf(&view, "vars currentEpoch %d lastVoteEpoch 0\n", len(masters))
	return []string{
		"cluster-enabled yes",
		fmt.Sprint("cluster-port ", p.Bus.Number),
		fmt.Sprint("cluster-announce-ip ", p.Announced.Addr()),
		fmt.Sprint("cluster-announce-port ", p.Announced.Port()),
		fmt.Sprint("cluster-announce-bus-port ", p.AnnouncedBus.Port()),
	}, os.WriteFile(filepath.Join(n.dir, "nodes.conf"), []byte(view.String()), 0o600)
}

// closeBus makes the bus of a Redis Cluster require the certificate of the run, because it has no password. Clients
// and replicas stay on the plain port. The node announces that port for TLS, too, because replicas dial this one.
func (n *Node) closeBus() error {
	if n.spec.Bus == nil || peer.AnyUser() {
		return nil
	}
	if !hasTLS(n.program) {
		return fmt.Errorf("%w: %s was built without TLS, which the bus of a Redis Cluster needs", peer.ErrOpen, n.program)
	}
	c, err := n.group.Certify(n.spec)
	if err != nil {
		return err
	}
	n.tlsArgs = []string{
		"--tls-cluster", "yes", "--tls-cert-file", c.File, "--tls-key-file", c.File, "--tls-ca-cert-file", c.File,
		"--tls-port", fmt.Sprint(n.spec.TLS.Number), "--cluster-announce-tls-port", fmt.Sprint(n.spec.Announced.Port()),
	}
	return nil
}

// nodeTimeout returns the node's cluster-node-timeout in milliseconds.
func nodeTimeout(n *service.Node) string {
	return fmt.Sprint(cluster.NodeTimeout(n.DownAfter).Milliseconds())
}

// shardArgs are the arguments for a restart in a Redis Cluster. The first start has the long default
// timeout until all nodes have joined, because a slow start must not cause a failover.
func (n *Node) shardArgs() []string {
	if n.spec.Bus == nil || n.runID == "" {
		return nil
	}
	return []string{"--cluster-node-timeout", nodeTimeout(n.spec)}
}
