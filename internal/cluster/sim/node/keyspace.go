package node

import (
	"maps"
	"slices"
	"time"

	"lockchaos/internal/cluster/sim/node/resp"
	"lockchaos/internal/cluster/witness"
)

// kind of value.
type kind uint8

const (
	aString kind = iota
	aHash
	aList
	aSet
	aSortedSet
)

var kindNames = [...]resp.Status{aString: "string", aHash: "hash", aList: "list", aSet: "set", aSortedSet: "zset"}

// entry is one key's value with its expiry.
type entry struct {
	kind   kind
	str    string
	hash   *hash
	list   []string // clones share the list, so it may only be appended to
	sorted sorted
	expire int64 // in milliseconds of the node's clock; 0 for none
}

func (e *entry) clone() *entry {
	c := *e
	c.list = slices.Clip(e.list) // an append to one clone must not change another one
	if e.hash != nil {
		c.hash = e.hash.clone()
	}
	return &c
}

// find returns a live entry, or nil if there is none. A master deletes an expired entry, and
// replicates the deletion. A replica only hides it until its master deletes it.
func (n *Node) find(key string) *entry {
	e := n.keys[key]
	if e != nil && e.kind == aHash && !n.role.applying {
		e = n.withoutExpiredFields(key, e)
	}
	if e == nil || e.expire == 0 || n.now <= e.expire || n.role.applying {
		return e
	}
	if !n.role.replica {
		n.delete(key)
	}
	return nil
}

// Peek returns a string or the owner in a hash, even if the key has expired. until is the last
// millisecond before it expires, or 0 if it never expires. Peek changes nothing. A list or a set names no
// owner, so it counts as absent.
func (n *Node) Peek(key string) (value string, until int64, ok bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	e := n.keys[key]
	if e == nil || e.kind != aString && e.kind != aHash {
		return "", 0, false
	}
	if e.kind != aHash {
		return e.str, e.expire, true
	}
	var names, values []string
	for _, f := range e.hash.fields {
		names, values = append(names, f.name), append(values, f.value)
	}
	name, owner := witness.HashOwner(names, values)
	if f := e.hash.fields[e.hash.find(name)]; f.expire != 0 && (e.expire == 0 || f.expire < e.expire) {
		return owner, f.expire, true
	}
	return owner, e.expire, true
}

// Keys returns the sorted names of all keys, including expired ones. Like Peek, it changes nothing.
func (n *Node) Keys() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Sorted(maps.Keys(n.keys))
}

// typed is like find, but returns an error if the value is not of the kind k.
func (n *Node) typed(key string, k kind) (*entry, any) {
	e := n.find(key)
	if e != nil && e.kind != k {
		return nil, errWrongType
	}
	return e, nil
}

// The next four functions are the only ways to change the keyspace.

// edit must be called before an entry is changed in place.
func (n *Node) edit(key string) {
	n.remember(key)
	for _, s := range n.listeners {
		s.changed = s.changed || slices.Contains(s.watched, key)
	}
}

// put stores an entry under key.
func (n *Node) put(key string, e *entry) {
	n.edit(key)
	n.keys[key] = e
}

// drop removes a key without replication.
func (n *Node) drop(key string) {
	n.edit(key)
	delete(n.keys, key)
}

// delete removes a key and replicates DEL.
func (n *Node) delete(key string) {
	n.drop(key)
	if n.replicates() {
		n.effect("DEL", key)
	}
}

// sweep deletes all expired keys, as the background cycle of Redis does within a fraction of a
// second. The order does not depend on the map.
func (n *Node) sweep() {
	if n.role.replica {
		return
	}
	var gone []string
	for key, e := range n.keys {
		if e.expire != 0 && n.now > e.expire {
			gone = append(gone, key)
		}
	}
	slices.Sort(gone)
	for _, key := range gone {
		n.delete(key)
	}
}

// undo holds the old values of the keys that have changed since the last whole second of the node's
// clock. If the clock goes back, nothing is synced until the clock has reached that second again,
// as in Redis.
type undo struct {
	second int64
	before map[string]*entry // a nil entry means that the key did not exist
}

// remember keeps the old value of a key that is about to change. A power loss restores the old
// value if the new value is not synced yet. This can happen only with PersistEverySec.
// With PersistSnapshots, remember only counts the change.
func (n *Node) remember(key string) {
	if n.options.Persistence == PersistSnapshots {
		n.rdb.changes++
	}
	if n.options.Persistence != PersistEverySec {
		return
	}
	u := &n.undo
	if second := n.clock.at(n.real).Unix(); u.before == nil || u.second < second {
		u.second, u.before = second, map[string]*entry{}
	}
	if _, done := u.before[key]; done {
		return
	}
	old := n.keys[key]
	if old != nil {
		old = old.clone()
	}
	u.before[key] = old
}

// apply undoes the writes of the current second, and returns the number of changed keys.
func (u *undo) apply(keys map[string]*entry, now time.Time) (changed int) {
	if u.second >= now.Unix() {
		changed = len(u.before)
		for key, old := range u.before {
			if old == nil {
				delete(keys, key)
			} else {
				keys[key] = old
			}
		}
	}
	u.before = nil
	return changed
}

// Sync syncs the append-only file. A later PowerLoss does not undo the writes before this Sync. The
// next sync is at the next whole second of the node's clock.
func (n *Node) Sync() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.undo = undo{second: n.clock.at(time.Now()).Unix(), before: map[string]*entry{}}
}

// Evict removes all keys, as a node that is short of memory does, and returns their names.
func (n *Node) Evict() ([]string, error) { return n.evict(func(*entry) bool { return true }) }

// EvictVolatile is like Evict, but spares the keys without a TTL.
func (n *Node) EvictVolatile() ([]string, error) {
	return n.evict(func(e *entry) bool { return e.expire != 0 })
}

func (n *Node) evict(mayGo func(*entry) bool) ([]string, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.up {
		return nil, ErrDown
	}
	n.tick()
	n.sweep()
	var keys []string
	for key, e := range n.keys {
		if mayGo(e) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys) // in an order that does not depend on the map
	if err := n.refusal(&command{write: true}); err != "" && len(keys) > 0 {
		return nil, err // a node that refuses writes cannot fill its memory
	}
	for _, key := range keys {
		n.delete(key)
	}
	return keys, nil
}
