package app

import (
	"context"
	"math"
	"slices"
	"time"

	"lockchaos/internal/protocol/rediscmd"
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
	holds    []*Hold // a rival may take the lock from these holds
	began    time.Time
	rivals   bool      // somebody else works under the same lock
	wrote    time.Time // when a write of a rival was last accepted
	released bool      // a rival has released the lock after its write
}

func (e *experiment) began(h *Hold) {
	e.working = append(e.working, h)
	if p := e.pauses[h.Key]; p != nil {
		p.rivals, h.second = true, true
	}
}

func (e *experiment) ended(h *Hold) {
	if p := e.pauses[h.Key]; p != nil && !p.wrote.IsZero() {
		p.released = true
	}
}

func (e *experiment) accepted(w *Write) {
	for _, key := range w.locks {
		if p := e.pauses[key]; p != nil && p.rivals && w.Accepted.After(p.began) { // the holder may have read an earlier write
			p.wrote = time.Now()
		}
	}
}

// beforeWrite may delay a protected write. Other writes are not recorded.
func (e *experiment) beforeWrite(ctx context.Context, w *Write) (record, delayed bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.attribute(w)
	return w.Lock != "", w.Lock != "" && e.delay(ctx, w)
}

// attribute finds the locks that should protect a write in an experiment. mu is held.
func (e *experiment) attribute(w *Write) {
	if e.servesLock(w.script) {
		return
	}
	if w.key != "" && e.known.undisturbed[e.known.pattern(w.key)] != nil {
		return
	}
	e.working = slices.DeleteFunc(e.working, func(h *Hold) bool { return !e.works(h) })
	open := slices.DeleteFunc(slices.Clone(e.working), func(h *Hold) bool { return h.ghost || !e.known.mayGuard(h.Key, w.Text) })
	for _, h := range e.holders(w, open) {
		if !slices.Contains(w.locks, h.Key) {
			w.Lock, w.locks = h.Key, append(w.locks, h.Key)
		}
	}
	if w.Lock != "" {
		return
	}
	// Nobody has a lock, so the sender may have gone on after a failed acquire.
	for _, g := range e.known.Guards[w.Text] {
		switch key := e.failed[g.Lock]; {
		case key == "":
		case g.always, slices.Contains(w.hints(key), g.Value), e.lock(key).ghost() != nil:
			w.Lock, w.locks = key, []string{key}
		case w.Came.Before(e.downUntil) && len(e.Unseen) == 0:
			e.Unseen = append(e.Unseen, "While Redis was down, a write could not be matched to a lock: "+shorten(w.Text))
		}
	}
}

// works reports whether an owner may still believe that it has its lock. mu is held.
func (e *experiment) works(h *Hold) bool {
	return h.To.IsZero() || h.lost() && h.triedAfterLoss.IsZero() && time.Since(h.To) < 2*e.known.kindOf(h.Key).patience
}

// delay delays a write until a rival has got the lock, written, and released the lock. It gives up
// if no rival comes. mu is held.
func (e *experiment) delay(ctx context.Context, w *Write) (delayed bool) {
	kind := e.known.kindOf(w.Lock)
	busy := slices.ContainsFunc(w.locks, func(key string) bool { return e.pauses[key] != nil })
	if busy || e.known.meet || !slices.ContainsFunc(w.locks, e.mayBeStale) || e.stale[kind.Pattern] >= maxStale || e.idle[kind.Pattern] >= maxIdle {
		return false
	}
	p := e.newPause(w.locks)
	if slices.ContainsFunc(p.holds, func(h *Hold) bool { return h.waited }) || !e.hasTurn(w, kind) {
		return false
	}
	e.await(ctx, p, w.locks, kind.patience, func() bool { return p.released || p.rivals && e.blocked(3*finish) })
	w.Stale = !p.wrote.IsZero()
	w.Blocked = !w.Stale && p.rivals && e.blocked(finish)
	if p.rivals {
		e.delayed[w.Text]++
	}
	if w.Stale {
		e.stale[kind.Pattern]++
		return true
	}
	e.idle[kind.Pattern]++
	for _, h := range p.holds {
		h.waited = true
	}
	return true
}

// hasTurn reports whether a write may be delayed. After a delay, the rival is done, so the writes of
// a hold take turns. A write gives up its turn only once, because the others may not come. mu is held.
func (e *experiment) hasTurn(w *Write, kind *Kind) bool {
	if e.known.delayed[w.Text] > 0 { // this run is for the writes that earlier runs have missed
		return false
	}
	delays := func(text string) int { return e.delayed[text] + e.known.delayed[text] }
	behind := slices.ContainsFunc(kind.Guards, func(g Guard) bool { return delays(g.Text) < delays(w.Text) })
	e.yielded[w.Text] = behind && !e.yielded[w.Text]
	return !e.yielded[w.Text]
}

// newPause prepares a pause of the holder of some locks. mu is held.
func (e *experiment) newPause(keys []string) *pause {
	p := &pause{began: time.Now(), rivals: !e.Fault.overlaps()} // after the other faults, the sender has no lock
	for _, key := range keys {
		p.holds = append(p.holds, e.lock(key).open...)
		owners := 0
		for _, h := range e.working {
			if h.Key == key && e.works(h) {
				owners++
			}
		}
		p.rivals = p.rivals || owners > 1
	}
	return p
}

// await waits until done returns true, or until a time limit. A rival gets patience to come, the
// same again to write, and then finish to release the lock. mu is held.
func (e *experiment) await(ctx context.Context, p *pause, keys []string, patience time.Duration, done func() bool) {
	longest := patience
	for _, h := range p.holds {
		running := h.Lease > 0 && h.To.IsZero() && time.Now().Before(h.Until)
		if running && e.Fault != NoLock { // the lease must not expire without a rival
			longest = min(longest, time.Until(h.Until)/2)
		}
	}
	for _, key := range keys {
		e.pauses[key] = p
		defer delete(e.pauses, key)
	}
	limit := time.NewTimer(longest)
	defer limit.Stop()
	for waits, holds := true, len(e.Holds); waits && !done(); {
		switch {
		case !p.wrote.IsZero():
			limit.Reset(time.Until(p.wrote.Add(finish)))
		case p.rivals && len(e.Holds) > holds:
			holds = math.MaxInt
			limit.Reset(patience)
		}
		if e.changed == nil {
			e.changed = make(chan struct{})
		}
		changed := e.changed
		e.mu.Unlock()
		select {
		case <-changed:
		case <-time.After(finish): // done may depend on the time
		case <-limit.C:
			waits = false
		case <-ctx.Done():
			waits = false
		}
		e.mu.Lock()
	}
}

// meet pauses an owner directly after its acquire, until a rival has the lock too. Then both work
// at the same time. This needs no write that a proxy sees. mu is held.
func (e *experiment) meet(h *Hold) {
	kind, keys := e.known.kindOf(h.Key), []string{h.Key}
	if h.second || e.pauses[h.Key] != nil || !e.mayBeStale(h.Key) || e.Hits[kind.Pattern] >= maxMeetings || e.idle[kind.Pattern] >= maxIdle {
		return
	}
	p := &pause{holds: []*Hold{h}}
	if e.await(e.ctx, p, keys, kind.patience, func() bool { return p.rivals }); p.rivals {
		e.Hits[kind.Pattern]++
	} else {
		e.idle[kind.Pattern]++
	}
}

// makeRoom ends the lease of a paused holder when somebody asks for its lock. mu is held.
func (e *experiment) makeRoom(c *command, key lockKey) {
	l := e.lock(key.name)
	var holds []*Hold
	switch {
	case e.Fault == NoLock && key.field != "" && e.tries(c): // a field has no copies, because its hash may have data
		holds = slices.Clone(l.open)
	case e.pauses[key.name] != nil && (e.Fault == Expire || l.ghost() != nil) && (e.tries(c) || c.Action == rediscmd.Read):
		holds = e.pauses[key.name].holds
	}
	for _, h := range holds {
		if e.Fault != Expire || e.known.kindOf(h.Key).expires() {
			e.takeAway(h)
		}
	}
}
