package node

import (
	"maps"
	"slices"
	"strings"

	"lockchaos/internal/cluster/sim/node/resp"
)

// Replies to a write that a node refuses.
const (
	ErrReadOnly   = resp.Error("READONLY You can't write against a read only replica.")
	ErrNoReplicas = resp.Error("NOREPLICAS Not enough good replicas to write.")
)

// role says which writes a node accepts.
type role struct {
	replica     bool // the node accepts writes only from its master, and does not expire keys by itself
	fewReplicas bool // the node is a master with too few replicas to accept a write
	applying    bool // the node is applying writes of its master
}

// refusal returns the error for a command that the node refuses in its role, or "" if it accepts
// the command.
func (n *Node) refusal(c *command) resp.Error {
	switch {
	case !c.write || n.role.applying:
		return ""
	case n.role.replica:
		return ErrReadOnly
	case n.role.fewReplicas:
		return ErrNoReplicas
	}
	return ""
}

// SetReplica makes a node a replica, or a master again.
func (n *Node) SetReplica(is bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.role.replica = is
}

// SetFewReplicas makes a master refuse writes because it has too few replicas, or accept them
// again.
func (n *Node) SetFewReplicas(is bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.role.fewReplicas = is
}

// Apply applies the writes of the master on a replica, in the form in which OnWrite gets them.
// During these writes an expired key still exists, because the master decides when it is deleted.
func (n *Node) Apply(effects [][]string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.up {
		return
	}
	n.tick()
	n.role.applying = true
	defer func() { n.role.applying = false }()
	for _, args := range effects {
		n.dispatch(args)
	}
}

// Snapshot is a copy of all keys of a node.
type Snapshot struct {
	keys map[string]*entry

	_ struct{}
}

// Snapshot copies all keys, including expired ones.
func (n *Node) Snapshot() Snapshot {
	n.mu.Lock()
	defer n.mu.Unlock()
	return Snapshot{keys: cloneKeys(n.keys)}
}

// Load replaces all keys by those of a snapshot.
func (n *Node) Load(s Snapshot) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.up {
		return
	}
	n.tick()
	for _, key := range slices.Collect(maps.Keys(n.keys)) { // the order does not matter
		n.drop(key)
	}
	for key, e := range s.keys {
		n.put(key, e.clone())
	}
	if n.options.Persistence == PersistSnapshots { // a replica receives the copy as its file
		n.rdb.keys = cloneKeys(s.keys)
	}
}

// doReplicaOf runs REPLICAOF. The node keeps its keys and refuses writes, like a replica that
// cannot reach its master. After REPLICAOF NO ONE, it accepts writes again.
func doReplicaOf(n *Node, argv []string) any {
	n.role.replica = !(strings.EqualFold(argv[1], "no") && strings.EqualFold(argv[2], "one"))
	return ok
}
