package app

import (
	"slices"
	"time"

	"lockchaos/internal/cluster/witness"
)

const (
	// rival is the owner that an experiment writes into a stolen lock.
	rival = "lockchaos-rival"
	// The rival keeps the lock until rivalLease after the command of the old owner. It waits at most rivalWait for that command.
	rivalLease = 300 * time.Millisecond
	rivalWait  = 5 * time.Second
)

// theft is a lock that a rival has got on one server, just before a command of its old owner.
type theft struct {
	e            *experiment
	front        *redisFront
	loser, thief *Hold
	changed      bool // the command has changed the rival's lock
}

// steal records that the rival has the lock of loser. mu is held.
func (e *experiment) steal(c *command, key lockKey, loser *Hold) *theft {
	if e.releases(c) {
		loser.triedAfterLoss = c.sent
	}
	look := ownedBy(rival)
	look.Left = rivalWait
	t := &theft{e: e, front: c.front, loser: loser, thief: e.enter(c, key, look, time.Now())}
	t.thief.ghost = true
	t.expireField(rivalWait)
	return t
}

// expireField ends a lock that is a field of a hash, because older servers have no TTL for a field.
func (t *theft) expireField(after time.Duration) {
	if t.thief.field == "" {
		return
	}
	time.AfterFunc(after, func() {
		t.e.mu.Lock()
		defer t.e.mu.Unlock()
		t.e.takeAway(t.thief)
	})
}

// record notes the effect of the old owner's command. A command that did not meet the rival proves nothing.
func (t *theft) record(before, after witness.Look) {
	e := t.e
	e.mu.Lock()
	defer e.mu.Unlock()
	kind := e.known.pattern(t.loser.Key)
	t.changed = change(before, after) != ""
	switch {
	case !slices.Contains(before.Marks, rival):
		if t.loser.hit == hit && !t.loser.destroyed {
			t.loser.hit = spared
			e.Hits[kind]--
		}
	case !slices.Contains(after.Marks, rival):
		if t.thief.on(t.front.node) {
			e.leave(t.thief, t.front.node, Replaced, time.Now())
		}
		if !t.loser.destroyed {
			t.loser.destroyed = true // count a Redlock once, not once for each server
			e.Destroyed[kind]++
		}
	}
}

// end gives the rival its short lease, unless the command has set another one.
func (t *theft) end() {
	t.e.mu.Lock()
	defer t.e.mu.Unlock()
	t.expireField(rivalLease)
	sent := time.Now()
	if !t.changed {
		t.e.handOver(t.thief, t.front, rival, rivalLease)
	}
	t.thief.Lease = rivalLease
	t.thief.earliest, t.thief.Until = sent.Add(rivalLease), time.Now().Add(rivalLease)
}
