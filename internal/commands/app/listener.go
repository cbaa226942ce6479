package app

import (
	"maps"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/commands/app/look"
)

// A Watcher follows only a sample of the keys that no owner releases, such as marks for finished work.
const (
	maxUnproven = 20_000 // of all kinds
	maxOfFamily = 6_000
	maxOfKind   = 2_000
)

// listener is the user of an observer that a Watcher has. It limits the memory and the looks. The
// observer's mu guards it.
type listener struct {
	*observer
	bystander
	limits   look.Limits
	patience time.Duration // how long a client waits for a look

	proven   map[string]bool // kinds of keys that an owner has released or renewed
	followed map[string]int  // the number of keys of each other kind and family
	total    int

	second  time.Time         // the start of the time in which probes are counted
	probes  map[string]int    // by script
	lacking map[string]missed // by reason
}

// missed counts the commands on locks whose effect is unknown.
type missed struct {
	count int
	last  time.Time
}

// attach makes the listener the user of an observer.
func (n *listener) attach(o *observer) {
	n.observer, o.user, o.endless = o, n, true
	n.proven, n.followed, n.lacking = map[string]bool{}, map[string]int{}, map[string]missed{}
}

// idleProbes returns the count for each script of this second's looks that found no possible lock.
func (n *listener) idleProbes() map[string]int {
	if time.Since(n.second) > time.Second {
		n.second, n.probes = time.Now(), map[string]int{}
	}
	return n.probes
}

// lack counts a command whose effect is unknown.
func (n *listener) lack(reason string) {
	if _, known := n.lacking[reason]; !known && len(n.lacking) >= maxListed {
		reason = "of other errors"
	}
	n.lacking[reason] = missed{n.lacking[reason].count + 1, time.Now()}
}

// family is a coarse pattern for a key, which also covers most random ids.
func family(key string) string {
	return keyPattern(key[:strings.LastIndexAny(key, ":#/")+1])
}

// follows reports whether a new key may be followed, and counts it.
func (n *listener) follows(key string) bool {
	if n.names.named(key) {
		return true
	}
	kind, group := keyPattern(key), family(key)
	switch {
	case n.proven[kind]:
		return true
	case n.total >= maxUnproven || n.followed[group] >= maxOfFamily || n.followed[kind] >= maxOfKind:
		return false
	}
	n.followed[kind]++
	n.followed[group]++
	n.total++
	return true
}

// ended returns a key to the budget, because its owner has released it.
func (n *listener) ended(h *Hold) {
	if pattern := keyPattern(h.Key); !n.proven[pattern] {
		n.proven[pattern] = true
		n.followed[family(h.Key)]--
		n.total--
	}
}

// forget drops everything that ended before from. No command shows that a key has expired, so forget
// also ends such holds.
func (n *listener) forget(from time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.proven, n.followed, n.total = map[string]bool{}, map[string]int{}, 0
	maps.DeleteFunc(n.lacking, func(_ string, m missed) bool { return m.last.Before(from) })
	for _, h := range n.Holds {
		if h.End == Released || h.End == Deleted || h.renewed {
			n.proven[keyPattern(h.Key)] = true
		}
	}
	now, crowded := time.Now(), len(n.locks) >= maxOfKind
	old := func(h *Hold) bool { return h.untracked || len(h.servers) == 0 && h.To.Before(from) }
	for key, l := range n.locks {
		for _, h := range slices.Clone(l.open) {
			// A key that is older than the window makes room, unless its kind is known as a lock.
			n.expire(h, now, crowded && h.replied.Before(from) && !n.isKnownLock(key, h))
		}
		l.refused = slices.DeleteFunc(l.refused, func(at time.Time) bool { return at.Before(from) })
		before := len(l.former)
		l.former = slices.DeleteFunc(l.former, old)
		if len(l.former) < before {
			l.read = 0
		}
		maps.DeleteFunc(l.firstRefused, func(_ string, first time.Time) bool { return first.Before(from) })
		if len(l.open)+len(l.refused)+len(l.former)+len(l.pending) == 0 {
			delete(n.locks, key)
		} else {
			n.follows(key)
		}
	}
	n.Holds = slices.DeleteFunc(n.Holds, old)
	n.Writes = slices.DeleteFunc(n.Writes, func(w *Write) bool { return w.Sent.Before(from) })
	maps.DeleteFunc(n.fields, func(hash string, fields []string) bool {
		return !slices.ContainsFunc(fields, func(field string) bool { return n.locks[keyName(0, hash, field)] != nil })
	})
	if len(n.parts)+len(n.acquires)+len(n.releaseForms)+len(n.dataScripts) > maxReplies { // the application writes values into its scripts
		n.habits, n.parts = newHabits(), map[string]bool{}
	}
}

func (n *listener) isKnownLock(key string, h *Hold) bool {
	return h.extended != 0 || n.proven[keyPattern(key)] || n.names.named(key)
}

// expire ends a hold whose lease is over. It ends an idle one in any case, and gives it no length.
func (n *listener) expire(h *Hold, now time.Time, idle bool) {
	for len(h.servers) > 0 && (idle || h.over(now.Add(-2*expiryDoubt))) {
		n.leave(h, h.servers[0].node, Expired, now)
	}
	if idle {
		h.To = h.From
	}
}
