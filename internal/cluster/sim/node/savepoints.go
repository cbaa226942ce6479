package node

// This file has the snapshots that a node with PersistSnapshots saves by itself.

// A savePoint asks for a snapshot once that many milliseconds have passed and that many keys have changed.
type savePoint struct{ ms, changes int64 }

// savePoints are the default of Redis 7.
var savePoints = []savePoint{{3600_000, 1}, {300_000, 100}, {60_000, 10_000}}

// rdb is the file dump.rdb.
type rdb struct {
	keys    map[string]*entry
	savedAt int64 // ms on the node's clock; a start counts as a save
	changes int64 // since then
}

// saveIfDue stands for the timer of Redis. It runs before each command and crash, with n.now as their time. The keys
// have not changed since the command before, so they are those that the timer would have saved.
func (n *Node) saveIfDue(commandBefore int64) {
	d := &n.rdb
	due := n.now
	for _, p := range savePoints {
		if d.changes >= p.changes {
			due = min(due, d.savedAt+p.ms)
		}
	}
	due = max(due, commandBefore)
	if due < n.now {
		*d = rdb{keys: cloneKeys(n.keys), savedAt: due}
	}
}

func cloneKeys(keys map[string]*entry) map[string]*entry {
	copied := make(map[string]*entry, len(keys))
	for key, e := range keys {
		copied[key] = e.clone()
	}
	return copied
}
