package app

import (
	"context"
	"math"
	"slices"
	"time"

	"lockchaos/internal/rediscmd"
)

const (
	longestWait = time.Second // maximum wait for a rival to get the lock; Kind.patience adds time for its write
	maxStale    = 5           // after this number of stale writes under a kind of lock, no more writes are delayed
	maxIdle     = 3           // the same for delayed writes for which no rival came
	maxMeetings = 10          // how often two owners of a kind of lock begin their work together
	// finish is how long a rival may take to release the lock after its first write.
	finish = 100 * time.Millisecond
)

// pause is the time in which a message of a holder waits for a rival.
type pause struct {
	holds    []*Hold   // a rival may take the lock from these holds
	rivals   bool      // somebody else works under the same lock
	wrote    time.Time // when a write of a rival was last accepted
	released bool      // a rival has released the lock after its write
}

// delay delays a write until a rival has got the lock, written, and released the lock. It gives up
// if no rival comes. mu is held.
func (t *Trial) delay(ctx context.Context, w *Write) (delayed bool) {
	kind := t.known.kindOf(w.Lock)
	busy := slices.ContainsFunc(w.locks, func(key string) bool { return t.lock(key).pause != nil })
	if busy || t.known.meet || !slices.ContainsFunc(w.locks, t.mayBeStale) || t.stale[kind.Pattern] >= maxStale || t.idle[kind.Pattern] >= maxIdle {
		return false
	}
	p := t.newPause(w.locks)
	if slices.ContainsFunc(p.holds, func(h *Hold) bool { return h.waited }) || !t.hasTurn(w, kind) {
		return false
	}
	t.await(ctx, p, w.locks, kind.patience, func() bool { return p.released || p.rivals && t.blocked(3*finish) })
	w.Stale = !p.wrote.IsZero()
	w.Blocked = !w.Stale && p.rivals && t.blocked(finish)
	if p.rivals {
		t.delayed[w.Text]++
	}
	if w.Stale {
		t.stale[kind.Pattern]++
		return true
	}
	t.idle[kind.Pattern]++
	for _, h := range p.holds {
		h.waited = true
	}
	return true
}

// hasTurn reports whether a write may be delayed. After a delay, the rival is done, so the writes of
// a hold take turns. A write gives up its turn only once, because the others may not come. mu is held.
func (t *Trial) hasTurn(w *Write, kind *Kind) bool {
	if t.known.delayed[w.Text] > 0 { // this run is for the writes that earlier runs have missed
		return false
	}
	delays := func(text string) int { return t.delayed[text] + t.known.delayed[text] }
	behind := slices.ContainsFunc(kind.Guards, func(g Guard) bool { return delays(g.Text) < delays(w.Text) })
	t.yielded[w.Text] = behind && !t.yielded[w.Text]
	return !t.yielded[w.Text]
}

// newPause prepares a pause of the holder of some locks. mu is held.
func (t *Trial) newPause(keys []string) *pause {
	p := &pause{rivals: !t.Fault.overlaps()} // after the other faults, the sender has no lock
	for _, key := range keys {
		p.holds = append(p.holds, t.lock(key).open...)
		owners := 0
		for _, h := range t.working {
			if h.Key == key && t.works(h) {
				owners++
			}
		}
		p.rivals = p.rivals || owners > 1
	}
	return p
}

// await waits until done returns true, or until a time limit. A rival gets patience to come, the
// same again to write, and then finish to release the lock. mu is held.
func (t *Trial) await(ctx context.Context, p *pause, keys []string, patience time.Duration, done func() bool) {
	longest := patience
	for _, h := range p.holds {
		if h.Lease > 0 && h.To.IsZero() && t.Fault != NoLock { // the lease must not expire without a rival
			longest = min(longest, time.Until(h.Until)/2)
		}
	}
	for _, key := range keys {
		l := t.lock(key)
		l.pause = p
		defer func() { l.pause = nil }()
	}
	limit := time.NewTimer(longest)
	defer limit.Stop()
	for waits, holds := true, len(t.Holds); waits && !done(); {
		switch {
		case !p.wrote.IsZero():
			limit.Reset(time.Until(p.wrote.Add(finish)))
		case p.rivals && len(t.Holds) > holds:
			holds = math.MaxInt
			limit.Reset(patience)
		}
		if t.changed == nil {
			t.changed = make(chan struct{})
		}
		changed := t.changed
		t.mu.Unlock()
		select {
		case <-changed:
		case <-time.After(finish): // done may depend on the time
		case <-limit.C:
			waits = false
		case <-ctx.Done():
			waits = false
		}
		t.mu.Lock()
	}
}

// meet pauses an owner directly after its acquire, until a rival has the lock too. Then both work
// at the same time. This needs no write that a proxy sees. mu is held.
func (t *Trial) meet(h *Hold) {
	kind, keys := t.known.kindOf(h.Key), []string{h.Key}
	if h.second || t.lock(h.Key).pause != nil || !t.mayBeStale(h.Key) || t.Hits[kind.Pattern] >= maxMeetings || t.idle[kind.Pattern] >= maxIdle {
		return
	}
	p := &pause{holds: []*Hold{h}}
	if t.await(t.ctx, p, keys, kind.patience, func() bool { return p.rivals }); p.rivals {
		t.Hits[kind.Pattern]++
	} else {
		t.idle[kind.Pattern]++
	}
}

// makeRoom ends the lease of a paused holder when somebody asks for its lock. mu is held.
func (t *Trial) makeRoom(c *command, key lockKey) {
	l := t.lock(key.name)
	var holds []*Hold
	switch {
	case t.Fault == NoLock && key.field != "" && t.tries(c): // a field has no copies, because its hash may have data
		holds = slices.Clone(l.open)
	case l.pause != nil && (t.Fault == Expire || l.ghost() != nil) && (t.tries(c) || c.Action == rediscmd.Read):
		holds = l.pause.holds
	}
	for _, h := range holds {
		if t.Fault != Expire || t.known.kindOf(h.Key).expires() {
			t.takeAway(h)
		}
	}
}

// blocked reports whether a request has waited for its reply for longer than a time. mu is held.
func (t *Trial) blocked(longer time.Duration) bool {
	for _, asked := range t.unanswered {
		if time.Since(asked) > longer {
			return true
		}
	}
	return false
}

// replied records that a connection no longer waits for a reply. mu is held.
func (t *Trial) replied(to *sender) {
	if asked, ok := t.unanswered[to]; ok {
		t.slowest = max(t.slowest, time.Since(asked))
		delete(t.unanswered, to)
	}
}
