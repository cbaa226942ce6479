package app

import (
	"slices"
	"time"

	"lockchaos/cluster/witness"
)

// Hold is the time in which one owner had a lock.
type Hold struct {
	Key   string        `json:"key"`
	Owner string        `json:"owner"`
	From  time.Time     `json:"from"`           // when a quorum of servers had granted the lock; the owner learns it later
	To    time.Time     `json:"to"`             // zero while the owner has the lock
	Until time.Time     `json:"until,omitzero"` // end of the lease
	Lease time.Duration `json:"lease"`          // 0 if the lock never expires
	End   End           `json:"end"`
	// Wait is the time between the first refused attempt of the owner and the grant.
	Wait time.Duration `json:"wait,omitempty"`
	// Late means that the owner released or extended the lock after it had lost it.
	Late bool `json:"late,omitempty"`

	client         string    // the address of the connection that got the lock
	copy           string    // the key in Redis; it differs from Key if the experiment gives each owner its own key
	nodes          []int     // the servers on which the owner has the key
	requested      time.Time // when the owner sent the command that got the lock; for a Redlock, the last such command
	replied        time.Time // when the reply to that command was seen
	triedAfterLoss time.Time // when the owner tried to release or extend a lock that it had lost
	hit            chance    // whether the fault of the trial hits this hold
	waited         bool      // a write was delayed, but no rival came
	dropped        []int     // servers whose first release was lost
	ghost          bool      // the owner does not know that it has the lock
	destroyed      bool      // a release or an extend of the owner removed the lock of the next owner
}

// End says how a hold ended.
type End string

const (
	Unended  End = "never released"
	Released End = "released"
	Deleted  End = "deleted" // by a command that does not name the owner
	Expired  End = "expired"
	Taken    End = "taken away" // by the experiment
	Replaced End = "removed by somebody else"
)

// inside reports whether the owner had the lock at a time.
func (h *Hold) inside(at time.Time) bool {
	return !h.From.IsZero() && !at.Before(h.From) && (h.To.IsZero() || at.Before(h.To))
}

// observe updates the state of a lock after a command, from the values of its key before and after
// the command. If an owner got the key, observe returns the hold.
func (t *Trial) observe(c *command, key lockKey, before, after witness.Look) (got *Hold) {
	now := time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	defer t.notify()
	h := t.holder(key, c.node)
	if t.outOfOrder(c, key, h, before, after) {
		return nil
	}
	if h != nil && !before.Held && !after.Held && h.replied.After(c.sent) {
		h = nil // the server ran c before it granted this hold
	}
	if h != nil && !slices.Contains(before.Marks, h.Owner) {
		end := Replaced
		if h.Lease > 0 && now.After(h.Until) {
			end = Expired
		}
		t.leave(h, c.node, end, now)
		h = nil
	}
	var owner string // the longest argument that the command has added to the key
	for i, w := range c.words {
		if slices.Contains(c.keys, i) || len(w) <= len(owner) || !slices.Contains(after.Marks, w) || slices.Contains(before.Marks, w) {
			continue
		}
		owner = w
		if !before.Held && c.script != "" {
			t.acquires[c.script] = i
		}
	}
	l := t.lock(key.name)
	for _, old := range l.former { // a former owner may not know that it has lost the lock
		lost := old.End == Expired || old.End == Replaced || old.End == Taken
		if lost && old != h && !t.tries(c) && old.copy == key.copy && slices.Contains(c.words, old.Owner) {
			old.Late = true
			if t.known == nil || t.releases(c) {
				old.triedAfterLoss = c.sent
			}
		}
	}
	names := h != nil && slices.Contains(c.words, h.Owner)
	switch {
	case owner != "" && before.Held && h != nil && slices.Contains(after.Marks, h.Owner):
		l.shared = true
	case owner != "" && c.script == "" && !c.nx: // the command overwrites any owner, so the key is not a lock
		l.shared = l.shared || before.Held
	case owner != "" && (c.nx || after.Ends):
		if h != nil {
			t.leave(h, c.node, Replaced, now)
		}
		h := t.enter(key, owner, c.node, after, c.sent, now)
		h.client = c.client
		return h
	case h != nil && !slices.Contains(after.Marks, h.Owner):
		l.shared = l.shared || after.Held && c.script == "" // the command changed the value but kept the key, as for a counter
		if names {
			t.leave(h, c.node, Released, c.sent)
			if c.script != "" {
				t.releaseScripts[c.script] = true
			}
		} else {
			t.leave(h, c.node, Deleted, c.sent)
		}
	case names && after.Left > before.Left:
		h.Until = now.Add(after.Left)
		h.Lease = max(h.Lease, after.Left)
		h.ghost = false
	case before.Held && t.tries(c):
		l.refused = append(l.refused, now)
		if owner := t.requestedOwner(c); l.firstRefused[owner].IsZero() {
			l.firstRefused[owner] = c.sent
		}
		l.sameValue = l.sameValue || c.nx && names
	}
	return nil
}

// maxFormer limits how many former owners each lock remembers for outOfOrder.
const maxFormer = 32

// outOfOrder reports whether the server ran c before a command that we have already seen. This
// happens because the replies to two clients may arrive in any order. If c released a lock,
// outOfOrder corrects the end of that hold.
func (t *Trial) outOfOrder(c *command, key lockKey, now *Hold, before, after witness.Look) bool {
	other := now == nil || !slices.Contains(before.Marks, now.Owner)
	if !other && !now.replied.After(c.sent) { // if all owners use the same value, only the time distinguishes them
		return false
	}
	known := false
	l := t.lock(key.name)
	for _, h := range slices.Backward(l.former) {
		if h.copy != key.copy || !slices.Contains(before.Marks, h.Owner) {
			continue
		}
		if !slices.Contains(after.Marks, h.Owner) && (h.End == Replaced || h.End == Expired) {
			h.To, h.End, h.Late, h.triedAfterLoss = c.sent, Deleted, false, time.Time{}
			if slices.Contains(c.words, h.Owner) {
				h.End = Released
			}
			l.ended++
			l.shared = l.shared || after.Held && c.script == ""
			return true
		}
		known = true
	}
	return known && other
}

// holder returns the hold that has a key on a server, or nil.
func (t *Trial) holder(key lockKey, node int) *Hold {
	for _, h := range t.lock(key.name).open {
		if h.copy == key.copy && slices.Contains(h.nodes, node) {
			return h
		}
	}
	return nil
}

// enter records that an owner got the key on a server. The owner has the lock when it has the key
// on a quorum of servers.
func (t *Trial) enter(key lockKey, owner string, node int, look witness.Look, sent, now time.Time) *Hold {
	l := t.lock(key.name)
	i := slices.IndexFunc(l.open, func(h *Hold) bool {
		return h.copy == key.copy && h.Owner == owner && !slices.Contains(h.nodes, node)
	})
	if i < 0 {
		i = len(l.open)
		l.open = append(l.open, &Hold{Key: key.name, copy: key.copy, Owner: owner, End: Unended})
	}
	h := l.open[i]
	h.nodes = append(h.nodes, node)
	h.requested, h.replied = sent, now
	h.Lease, h.Until = look.Left, now.Add(look.Left)
	l.held = true
	if len(h.nodes) == t.quorum {
		h.From = now
		if first, ok := l.firstRefused[owner]; ok {
			h.Wait = now.Sub(first)
			delete(l.firstRefused, owner)
		}
		t.Holds = append(t.Holds, h)
	}
	return h
}

// leave records that an owner lost the key on a server.
func (t *Trial) leave(h *Hold, node int, end End, at time.Time) {
	h.nodes = slices.DeleteFunc(h.nodes, func(n int) bool { return n == node })
	l := t.lock(h.Key)
	l.former = append(l.former[max(0, len(l.former)-maxFormer):], h)
	if len(h.nodes) < t.quorum && !h.From.IsZero() && h.To.IsZero() {
		h.To, h.End = at, end
		if end == Expired {
			h.To = h.Until
		}
		if end == Released || end == Deleted {
			l.ended++
		}
	}
	if len(h.nodes) == 0 {
		l.open = slices.DeleteFunc(l.open, func(o *Hold) bool { return o == h })
	}
}
