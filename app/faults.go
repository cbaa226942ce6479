package app

import (
	"errors"
	"slices"
	"time"

	"lockchaos/cluster/witness"
	"lockchaos/internal/rediscmd"
)

// Fault is the way in which an experiment disturbs the locks.
type Fault string

const (
	Quiet       Fault = ""
	NoLock      Fault = "no lock"      // all clients get the lock at once
	Expire      Fault = "expire"       // a rival gets the lock while a write of its holder is delayed
	LostAnswer  Fault = "lost answer"  // a client gets the lock, but the reply is lost
	Steal       Fault = "steal"        // a rival takes the lock just before its holder releases or extends it
	SlowAcquire Fault = "slow acquire" // the reply to an acquire arrives after the lease has ended
	LostRelease Fault = "lost release" // the release does not reach Redis
	RedisDown   Fault = "redis down"
)

// Faults lists the experiments in order.
var Faults = []Fault{NoLock, Expire, LostAnswer, Steal, SlowAcquire, LostRelease, RedisDown}

const (
	// maxHits is the maximum number of times that a fault hits each kind of lock.
	maxHits = 3
	// rival is the owner that an experiment writes into a stolen lock. The lock expires after
	// rivalLease.
	rival      = "lockchaos-rival"
	rivalLease = 300 * time.Millisecond
	// longestLease is the longest lease for which SlowAcquire delays a reply.
	longestLease = 5 * time.Second
	// outage is how long Redis is down.
	outage = time.Second
)

// errCut ends a connection.
var errCut = errors.New("the experiment cuts this connection")

// overlaps reports whether the fault lets two owners have the lock at once.
func (f Fault) overlaps() bool { return f == NoLock || f == Expire }

// chance says whether a fault hits a hold. This is decided once for each hold, so a Redlock is hit on
// all its servers or on none.
type chance int

const (
	undecided chance = iota
	hit
	spared
)

// hits reports whether the fault of this trial hits a hold. mu is held.
func (t *Trial) hits(h *Hold) bool {
	if kind := t.known.pattern(h.Key); h.hit == undecided {
		h.hit = spared
		if t.Hits[kind]+t.Impatient[kind] < maxHits {
			h.hit = hit
			t.Hits[kind]++
			t.failed[kind] = h.Key
		}
	}
	return h.hit == hit
}

// isDown reports whether the experiment currently makes Redis look down.
func (t *Trial) isDown() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return time.Now().Before(t.downUntil)
}

// disturb applies the fault of this trial before a command on a lock. It returns false if the command
// must not reach the server.
func (t *Trial) disturb(c *command, u *use) (send bool) {
	if t.gate != nil {
		t.gate.reachLock(c, u.key)
		return true
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.Fault == RedisDown && t.startOutage(c, u.key) {
		return false
	}
	t.makeRoom(c, u.key)
	h := t.victim(c, u.key)
	switch {
	case h == nil:
	case t.Fault == LostRelease && !slices.Contains(h.dropped, c.front.node):
		h.dropped = append(h.dropped, c.front.node)
		return false
	case t.Fault == Steal && t.replace(h, c.front, rival):
		u.loser = h
		if t.releases(c) {
			h.triedAfterLoss = c.sent
		}
		look := ownedBy(rival)
		look.Left = rivalLease
		thief := t.enter(c, u.key, look, time.Now())
		if thief.ghost = true; thief.field != "" { // older servers have no TTL for a field
			time.AfterFunc(rivalLease, func() {
				t.mu.Lock()
				defer t.mu.Unlock()
				t.takeAway(thief)
			})
		}
	}
	return true
}

// startOutage takes Redis down, once for each kind of lock, and reports whether it did. It waits for
// a request for a free lock. No client has that lock during the outage, so each write shows that the
// application goes on without it. mu is held.
func (t *Trial) startOutage(c *command, key lockKey) bool {
	kind := t.known.kindOf(key.name)
	warmUp := min(2, len(kind.Holds)/t.known.runs-1) // holds before the outage, because a test may fail if no work succeeds
	held := slices.ContainsFunc(t.lock(key.name).open, func(h *Hold) bool { return h.To.IsZero() && !h.over(c.sent) })
	if !t.tries(c) || t.Hits[kind.Pattern] > 0 || len(t.Holds) < warmUp || held {
		return false
	}
	t.Hits[kind.Pattern]++
	t.failed[kind.Pattern], t.downUntil = key.name, time.Now().Add(outage)
	return true
}

// victim returns the hold that a command releases or extends, if the fault hits it. mu is held.
func (t *Trial) victim(c *command, key lockKey) *Hold {
	if t.Fault != Steal && (t.Fault != LostRelease || !t.releases(c)) || t.tries(c) || c.Action == rediscmd.Read {
		return nil
	}
	h := t.holder(key, c.front.node)
	// The release of a client that is only waiting for the lock does not name the holder.
	if h == nil || h.ghost || h.destroyed || !c.names(h.Owner) && (!c.deletes() || c.If == rediscmd.IfEqual) || !t.hits(h) {
		return nil
	}
	return h
}

// recordStolen records the effect of a command on a lock that the experiment had just given to a
// rival.
func (t *Trial) recordStolen(c *command, u use, before, after witness.Look) {
	if !slices.Contains(before.Marks, rival) || slices.Contains(after.Marks, rival) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if thief := t.holder(u.key, c.front.node); thief != nil && thief.Owner == rival {
		t.leave(thief, c.front.node, Replaced, time.Now())
	}
	if !u.loser.destroyed {
		u.loser.destroyed = true // count a Redlock once, not once for each server
		t.Destroyed[t.known.pattern(u.key.name)]++
	}
}

// noteRelease remembers the reply to a successful release. It reports whether a failed release must
// get that reply, so that the application raises no error about its lost lock.
func (t *Trial) noteRelease(c *command, key lockKey, removed bool, reply []byte) (conceal bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.known == nil {
		if removed {
			t.releaseReplies[c.form()] = string(reply)
		}
		return false
	}
	return (t.known.conceal || t.Fault == NoLock) && !removed && t.releaseReplies[c.form()] != "" &&
		slices.ContainsFunc(t.lock(key.name).former, (*Hold).lost)
}

// onAcquired is called when an owner has got a lock on a server. It may delay the reply or drop it.
func (t *Trial) onAcquired(h *Hold, gone func() bool) error {
	if t.gate != nil {
		t.gate.granted(h)
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.Fault == NoLock {
		t.keepCopy(h)
	}
	switch {
	case t.Fault == LostAnswer && t.hits(h):
		h.ghost = true
		return errCut
	case t.Fault.overlaps() && len(h.servers) == t.quorum && (t.known.meet || len(t.known.kindOf(h.Key).Guards) == 0):
		t.meet(h)
	case t.Fault == SlowAcquire && h.Lease > 0 && h.Lease <= longestLease && t.hits(h):
		const tick = 10 * time.Millisecond
		end := h.Until.Add(tick)
		t.mu.Unlock()
		for !gone() && time.Now().Before(end) {
			time.Sleep(tick)
		}
		t.mu.Lock()
		if gone() {
			h.ghost = true
			if h.hit == hit {
				h.hit = spared
				t.Hits[t.known.pattern(h.Key)]--
				t.Impatient[t.known.pattern(h.Key)]++
			}
			return errCut
		}
		t.lock(h.Key).lateWrites = 2
	}
	return nil
}

// mayBeStale reports whether a write under a lock may come from a client that has lost the lock. It
// must be called only once for each write, because it counts down lateWrites. mu is held.
func (t *Trial) mayBeStale(key string) bool {
	l := t.lock(key)
	switch t.Fault {
	case NoLock, Expire:
		kind := t.known.kindOf(key)
		return kind.Contended && (t.Fault == NoLock || kind.expires())
	case LostAnswer:
		return l.ghost() != nil
	case Steal: // the old owner continues until it tries to release the lock
		return l.ghost() != nil || slices.ContainsFunc(l.former, func(h *Hold) bool { return h.End == Taken && h.triedAfterLoss.IsZero() })
	case SlowAcquire:
		l.lateWrites--
		return l.lateWrites >= 0
	case RedisDown:
		return time.Now().Before(t.downUntil)
	}
	return false
}

// ghost returns a hold whose owner does not know that it has the lock. It returns nil if another
// owner has the lock.
func (l *lock) ghost() (ghost *Hold) {
	for _, h := range l.open {
		switch {
		case h.From.IsZero() || !h.To.IsZero():
		case !h.ghost:
			return nil
		case h.Lease == 0 || time.Now().Before(h.Until): // a lock without a TTL does not end by itself
			ghost = h
		}
	}
	return ghost
}
