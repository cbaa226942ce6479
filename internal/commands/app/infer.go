package app

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/cluster/witness"
	"lockchaos/internal/commands/app/look"
)

// The look of a Watcher is not in one transaction with the command, so other clients may get between
// the two. This file derives the effect of the command alone. A change belongs to the command if that
// names the owner, or if no other pending command can have made it.

// recordHeard records the effect of a command that has run.
func (n *listener) recordHeard(c *command, l heard, reply []byte) {
	if l.after == nil {
		n.mu.Lock()
		h := n.met(c, l.key)
		before := believed(h, c)
		n.mu.Unlock()
		before, after := c.effect(before, l.key, reply)
		n.observe(c, l.key, before, after)
		return
	}
	found, err := l.after()
	var earlier look.Key
	if err == nil && l.before != nil {
		earlier, err = l.before()
	}
	if err != nil {
		n.loseTrack(l.key, unreadKey(err))
		return
	}
	if mayBeLock := found.Held && !found.Partial && (found.Ends || witness.HasID(found.Value)); !mayBeLock {
		n.mu.Lock()
		n.idleProbes()[c.script]++
		n.mu.Unlock()
	}
	if found.Unsized && l.key.field == "" {
		n.loseTrack(l.key, "the server does not tell the size of their keys: allow MEMORY USAGE")
		return
	}
	after, ok := n.narrow(found, l.key)
	if !ok {
		return
	}
	var probed *witness.Look
	if before, ok := n.narrow(earlier, l.key); ok && l.before != nil {
		probed = &before
	}
	if before, after, ok := n.infer(c, l.key, probed, after, reply); ok {
		n.observe(c, l.key, before, after)
		n.noteRelease(c, l.key, before.Held && !after.Held, reply)
	}
}

// unreadKey says why a look has failed.
func unreadKey(err error) string {
	if text := err.Error(); strings.Contains(text, "NOPERM") || strings.Contains(text, "can't run") {
		return "the user in --redis may not read them: allow it +@read +eval +evalsha +select on these keys"
	}
	return "they could not be read: " + shorten(err.Error())
}

// infer returns the state of a lock just before and just after a script. probed is a look from some time
// before, or nil. found is a look from some time after. Unless ok is set, the script has changed nothing.
func (n *listener) infer(c *command, key lockKey, probed *witness.Look, found witness.Look, reply []byte) (before, after witness.Look, ok bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	l, h := n.lock(key.name), n.met(c, key)
	before = believed(h, c)
	owns := before.Held && c.names(h.Owner)
	alone := len(l.pending) == 1 && !l.settled.After(c.sent)
	stays := before.Held && slices.Contains(found.Marks, h.Owner)
	mayRemove := owns || before.Held && n.mayRemoveBlindly(c, l)
	switch {
	case mayRemove && (!found.Held || n.rivalHas(c, key, h, found)):
		if n.releasedTooLate(c, h, reply) {
			before = witness.Look{}
		}
		return before, witness.Look{}, true
	case stays && owns && n.tries(c) && h.keepsExpiry(c, found): // a re-entry is no refusal
		return before, found, false
	case stays:
		if !owns && !alone || h.keepsExpiry(c, found) {
			before.Left, before.Ends = found.Left, found.Ends
		}
		return before, found, true
	case !owns && n.hasTaken(c, probed, found, reply):
		found.Left = c.requestedLease(found.Left)
		return witness.Look{}, found, true
	case owns, before.Held && alone && !n.tries(c):
		return before, found, true
	case h != nil && !before.Held && h == n.holder(key, c.front.node):
		n.leave(h, c.front.node, Expired, time.Now())
	}
	n.noteLate(c, key, n.holder(key, c.front.node))
	if n.tries(c) && (found.Held || before.Held || !alone) {
		l.refuse(c, n.requestedOwner(c))
	}
	return before, found, false
}

// mayRemoveBlindly reports whether a script that does not name the owner may have removed a lock.
func (n *listener) mayRemoveBlindly(c *command, l *lock) bool {
	otherSuspect := slices.ContainsFunc(l.pending, func(o *command) bool { return o != c && !n.tries(o) })
	return !n.tries(c) && !otherSuspect || n.blindForms[c.form()]
}

// releasedTooLate reports whether the lease ended while its release was on the way.
func (n *listener) releasedTooLate(c *command, h *Hold, reply []byte) bool {
	usual := n.releaseReplies[c.form()]
	return h.over(time.Now()) && usual != "" && usual != string(reply)
}

// hasTaken reports whether a script has taken the lock that was found after it.
func (n *listener) hasTaken(c *command, probed *witness.Look, found witness.Look, reply []byte) bool {
	wasFree := n.tries(c)
	if probed != nil {
		wasFree = !slices.Contains(probed.Marks, found.Value)
	}
	return found.Held && wasFree && c.tells(found.Value, reply)
}

// met returns the hold that a command has met on the server, or nil. The reply to the next owner may
// have been faster, so this can be a hold that seems to be replaced. mu is held.
func (n *listener) met(c *command, key lockKey) *Hold {
	now := n.holder(key, c.front.node)
	if c.Takes() || now != nil && (now.from == c.from || !now.replied.After(c.sent)) {
		return now
	}
	for _, h := range slices.Backward(n.lock(key.name).former) {
		if h.lost() && !h.replied.After(c.sent) && h.To.After(c.sent) {
			return h
		}
	}
	return now
}

// believed returns the state of a lock when a command was sent, as far as the record tells. h may be nil.
func believed(h *Hold, c *command) witness.Look {
	if h == nil || h.Lease > 0 && c.sent.After(h.Until) {
		return witness.Look{}
	}
	return witness.Look{Held: true, Value: h.Owner, Marks: h.marks, Left: max(time.Millisecond, time.Until(h.Until)), Ends: h.Lease > 0}
}

// rivalHas reports whether a look shows the hold that came after h. mu is held.
func (n *listener) rivalHas(c *command, key lockKey, h *Hold, found witness.Look) bool {
	if now := n.holder(key, c.front.node); now != h {
		return true
	}
	remains := slices.Contains(found.Marks, h.Owner)
	if remains && (!n.releases(c) || !c.names(h.Owner)) || !remains && c.names(found.Value) { // a renewal may also change the value
		return false
	}
	return !remains && len(h.Owner) >= tokenLength || slices.ContainsFunc(n.lock(key.name).pending, func(o *command) bool {
		return o != c && o.names(found.Value) && (!remains || n.tries(o))
	})
}

// keepsExpiry reports whether a look after a command agrees with the known end of the lease.
func (h *Hold) keepsExpiry(c *command, found witness.Look) bool {
	const rounding = 2 * time.Millisecond
	if h.Lease == 0 || !found.Ends {
		return h.Lease == 0 && !found.Ends
	}
	return c.sent.Add(found.Left-rounding).Before(h.Until) && time.Now().Add(found.Left+rounding).After(h.earliest)
}

// tells reports whether the sender of a script knows an owner, from the command or from its reply.
func (c *command) tells(owner string, reply []byte) bool {
	written := len(owner) >= tokenLength && (strings.Contains(c.words[1], owner) || bytes.Contains(reply, []byte(owner)))
	return written || c.names(owner)
}

// requestedLease returns the TTL that a script was given, if an argument fits the rest that a later look
// has found. Otherwise it returns that rest.
func (c *command) requestedLease(left time.Duration) time.Duration {
	most := left + time.Since(c.sent) + time.Millisecond
	for _, word := range c.arguments() {
		n, _ := strconv.ParseInt(word, 10, 32) // 0 for other words
		for _, lease := range []time.Duration{time.Duration(n) * time.Millisecond, time.Duration(n) * time.Second} {
			if left > 0 && left <= lease && lease <= most {
				return lease
			}
		}
	}
	return left
}

// isRefusal reports whether an error means that the server did not begin a script.
func isRefusal(reply []byte) bool {
	if reply[0] != '-' {
		return false
	}
	code, _, _ := strings.Cut(string(bytes.TrimSpace(reply[1:])), " ")
	return slices.Contains([]string{"NOSCRIPT", "NOPERM", "NOAUTH", "MOVED", "ASK", "TRYAGAIN", "CROSSSLOT", "CLUSTERDOWN", "BUSY", "LOADING", "MASTERDOWN", "EXECABORT"}, code)
}

// namesFormerOwner reports whether a command names an owner that has lost the lock. mu is held.
func (n *listener) namesFormerOwner(c *command, l *lock) bool {
	return slices.ContainsFunc(l.former, func(h *Hold) bool { return h.lost() && c.names(h.Owner) })
}

// namesHolder reports whether a script names the holder of one of its keys.
func (n *listener) namesHolder(c *command, locks []heard) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return c.script != "" && len(locks) > 1 && slices.ContainsFunc(locks, func(l heard) bool {
		h := n.met(c, l.key)
		return believed(h, c).Held && len(h.Owner) >= tokenLength && c.names(h.Owner)
	})
}

func (n *listener) finishPending(c *command, key lockKey) {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.lock(key.name)
	l.settled = time.Now()
	if i := slices.Index(l.pending, c); i >= 0 {
		l.pending = slices.Delete(l.pending, i, i+1)
	}
}

// loseTrack drops the open holds of a lock after a command whose effect is unknown. They would otherwise
// count as never released.
func (n *listener) loseTrack(key lockKey, reason string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.lock(key.name)
	for _, h := range l.open {
		h.servers, h.untracked = nil, true
	}
	l.open = nil
	n.lack(reason)
}
