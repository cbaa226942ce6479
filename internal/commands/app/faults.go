package app

import (
	"errors"
	"slices"
	"time"

	"lockchaos/internal/protocol/rediscmd"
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
	// longestLease is the longest lease for which SlowAcquire delays a reply.
	longestLease = 5 * time.Second
	// outage is how long Redis is down.
	outage = time.Second
)

// errCut ends a connection.
var errCut = errors.New("the experiment cuts this connection")

// experiment is the user of an observer that disturbs the locks. The observer's mu guards it.
type experiment struct {
	*observer
	bystander
	working    []*Hold           // holds whose owner may still write
	pauses     map[string]*pause // by the key of the lock
	lateWrites map[string]int    // for each lock, coming writes that may be from an owner that got its reply after the lease
	failed     map[string]string // for each kind of lock, the last key whose acquire the fault hit
	stale      map[string]int    // for each kind of lock, number of delayed writes that became stale
	idle       map[string]int    // for each kind of lock, number of pauses in which no rival came
	yielded    map[string]bool   // see hasTurn
	copies     int               // number of keys that place has made
	downUntil  time.Time
}

// newExperiment makes an experiment the user of an observer.
func newExperiment(o *observer, fault Fault) *experiment {
	e := &experiment{observer: o, pauses: map[string]*pause{}, lateWrites: map[string]int{},
		failed: map[string]string{}, stale: map[string]int{}, idle: map[string]int{}, yielded: map[string]bool{}}
	o.Fault, o.user = fault, e
	return e
}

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
func (e *experiment) hits(h *Hold) bool {
	if kind := e.known.pattern(h.Key); h.hit == undecided {
		h.hit = spared
		if e.Hits[kind]+e.Impatient[kind] < maxHits {
			h.hit = hit
			e.Hits[kind]++
			e.failed[kind] = h.Key
		}
	}
	return h.hit == hit
}

// isDown reports whether the experiment currently makes Redis look down.
func (e *experiment) isDown() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return time.Now().Before(e.downUntil)
}

// beforeLock applies the fault of this trial before a command on a lock. It returns false if the command
// must not reach the server.
func (e *experiment) beforeLock(c *command, u *use) (send bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.Fault == RedisDown && e.startOutage(c, u.key) {
		return false
	}
	e.makeRoom(c, u.key)
	h := e.victim(c, u.key)
	switch {
	case h == nil:
	case e.Fault == LostRelease && !slices.Contains(h.dropped, c.front.node):
		h.dropped = append(h.dropped, c.front.node)
		return false
	case e.Fault == Steal && e.replace(h, c.front, rival):
		u.theft = e.steal(c, u.key, h)
	}
	return true
}

// startOutage takes Redis down, once for each kind of lock, and reports whether it did. It waits for
// a request for a free lock. No client has that lock during the outage, so each write shows that the
// application goes on without it. mu is held.
func (e *experiment) startOutage(c *command, key lockKey) bool {
	kind := e.known.kindOf(key.name)
	warmUp := min(2, len(kind.Holds)/e.known.runs-1) // holds before the outage, because a test may fail if no work succeeds
	held := slices.ContainsFunc(e.lock(key.name).open, func(h *Hold) bool { return h.To.IsZero() && !h.over(c.sent) })
	if !e.tries(c) || e.Hits[kind.Pattern] > 0 || len(e.Holds) < warmUp || held {
		return false
	}
	e.Hits[kind.Pattern]++
	e.failed[kind.Pattern], e.downUntil = key.name, time.Now().Add(outage)
	return true
}

// victim returns the hold that a command releases or extends, if the fault hits it. mu is held.
func (e *experiment) victim(c *command, key lockKey) *Hold {
	if e.Fault != Steal && (e.Fault != LostRelease || !e.releases(c)) || e.tries(c) || c.Action == rediscmd.Read {
		return nil
	}
	h := e.holder(key, c.front.node)
	// The release of a client that is only waiting for the lock does not name the holder.
	if h == nil || h.ghost || h.destroyed || !c.names(h.Owner) && (!c.deletes() || c.If == rediscmd.IfEqual) || !e.hits(h) {
		return nil
	}
	return h
}

// acquired is called when an owner has got a lock on a server. It may delay the reply or drop it.
func (e *experiment) acquired(h *Hold, gone func() bool) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.Fault == NoLock {
		e.keepCopy(h)
	}
	switch {
	case e.Fault == LostAnswer && e.hits(h):
		h.ghost = true
		return errCut
	case e.Fault.overlaps() && len(h.servers) == e.quorum && (e.known.meet || len(e.known.kindOf(h.Key).Guards) == 0):
		e.meet(h)
	case e.Fault == SlowAcquire && h.Lease > 0 && h.Lease <= longestLease && e.hits(h):
		const tick = 10 * time.Millisecond
		end := h.Until.Add(tick)
		e.mu.Unlock()
		for !gone() && time.Now().Before(end) {
			time.Sleep(tick)
		}
		e.mu.Lock()
		if gone() {
			h.ghost = true
			if h.hit == hit {
				h.hit = spared
				e.Hits[e.known.pattern(h.Key)]--
				e.Impatient[e.known.pattern(h.Key)]++
			}
			return errCut
		}
		e.lateWrites[h.Key] = 2
	}
	return nil
}

// mayBeStale reports whether a write under a lock may come from a client that has lost the lock. It
// must be called only once for each write, because it counts down lateWrites. mu is held.
func (e *experiment) mayBeStale(key string) bool {
	l := e.lock(key)
	switch e.Fault {
	case NoLock, Expire:
		kind := e.known.kindOf(key)
		return kind.Contended && (e.Fault == NoLock || kind.expires())
	case LostAnswer:
		return l.ghost() != nil
	case Steal: // the old owner continues until it tries to release the lock
		return l.ghost() != nil || slices.ContainsFunc(l.former, func(h *Hold) bool { return h.End == Taken && h.triedAfterLoss.IsZero() })
	case SlowAcquire:
		e.lateWrites[key]--
		return e.lateWrites[key] >= 0
	case RedisDown:
		return time.Now().Before(e.downUntil)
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
