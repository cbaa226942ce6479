package faults

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/history"
)

// replyTrap holds back the resource's reply to a write. Another fault may keep a write from arriving, so it watches each
// write until it has caught a reply.
type replyTrap struct {
	c  Controls
	id string

	mu     sync.Mutex
	spared int              // the number of writes that may still pass
	before map[string]int64 // by worker whose write is under way: the bytes of replies that its link had held before
	closed bool
}

func newReplyTrap(c Controls, id string) *replyTrap {
	return &replyTrap{c: c, id: id, before: map[string]int64{}}
}

func (t *replyTrap) link(worker string) cluster.Link { return t.c.Link(worker, cluster.Resource) }

// follow takes the next step of a worker. If a link refuses the rule, no reply is caught, and the fault is unproved.
func (t *replyTrap) follow(ctx context.Context, worker string, do history.Do) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return
	}
	if _, wasWatched := t.before[worker]; wasWatched {
		delete(t.before, worker)
		_ = t.link(worker).Lift(ctx, t.id)
	}
	if do != history.Write {
		return
	}
	if t.spared--; t.spared < 0 {
		t.before[worker] = t.link(worker).Counts().HeldReplyBytes
		_ = t.link(worker).Apply(ctx, t.id, cluster.Rule{Direction: cluster.Replies})
	}
}

// caught returns the worker whose reply is held back, or "".
func (t *replyTrap) caught() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, worker := range slices.Sorted(maps.Keys(t.before)) {
		if t.holdsReplyTo(worker) {
			return worker
		}
	}
	return ""
}

func (t *replyTrap) holdsReplyTo(worker string) bool {
	return t.link(worker).Counts().HeldReplyBytes > t.before[worker]
}

// close lets all later writes pass, and returns the result of caught.
func (t *replyTrap) close() string {
	t.mu.Lock()
	t.closed = true
	t.mu.Unlock()
	return t.caught()
}

// release breaks each connection whose reply is held back, and ends the rules. The trap must be closed.
func (t *replyTrap) release(ctx context.Context) (all error) {
	for _, worker := range slices.Sorted(maps.Keys(t.before)) {
		if t.holdsReplyTo(worker) {
			_, err := t.link(worker).Reset(ctx)
			all = errors.Join(all, err)
		}
		all = errors.Join(all, t.link(worker).Lift(ctx, t.id))
	}
	return all
}

// aimAtWrite tells the active faults of the database of a worker's next step. A watchdog extends beside the work.
func (s *Schedule) aimAtWrite(ctx context.Context, p Point) {
	for _, f := range s.ofDatabase {
		if p.Do == history.Extend || !isClosed(f.started) || isClosed(f.ended) {
			continue
		}
		if fault := f.fault.(*databaseFault); fault.meets(p.Host) {
			fault.reply.follow(ctx, p.Host, p.Do)
		}
	}
}

// awaitHeldReply ends a fault of the database as soon as it has caught a reply, after its longest time, or with the
// run: a write that waits for its reply ignores its context.
func (s *Schedule) awaitHeldReply(f *scheduledFault) {
	const look = 2 * time.Millisecond
	trap, end := f.fault.(*databaseFault).reply, time.Now().Add(f.spec.Most.D())
	for s.sleep(look, f.ended) && s.paceFault(f) && !f.failed && trap.caught() == "" && time.Now().Before(end) {
	}
	s.heal(f, false)
}
