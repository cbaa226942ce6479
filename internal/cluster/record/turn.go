package record

import (
	"cmp"
	"sync"
	"time"
)

// turnWait is the maximum length of a turn. After this time, another client may take the turn, even
// if the server has not answered the previous client. It should be longer than any fault, because a
// paused server answers only after the fault.
const turnWait = time.Minute

// turn lets only one connection at a time send commands about the lock to the server. So only one
// host can have made each change. Clients get their turns in the order in which they asked.
type turn struct {
	// usual is the time below which a turn needs no explanation, such as a fault or a stall.
	usual time.Duration
	// longest replaces turnWait if it is set.
	longest time.Duration

	mu     sync.Mutex
	holder *Client
	since  time.Time
	queue  []waiter
	spent  time.Duration // the sum of all usual turns
}

type waiter struct {
	client *Client
	called chan struct{}
}

// take returns for how long the client has waited behind usual turns.
func (t *turn) take(c *Client) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.holder == nil || t.holder == c {
		t.holder, t.since = c, time.Now()
		return 0
	}
	before, called := t.spent, make(chan struct{})
	t.queue = append(t.queue, waiter{c, called})
	for !t.wait(called) {
		if time.Since(t.since) >= t.limit() {
			t.callNext()
		}
	}
	return t.spent - before
}

func (t *turn) limit() time.Duration { return cmp.Or(t.longest, turnWait) }

// wait returns false at the end of the running turn's time.
func (t *turn) wait(called <-chan struct{}) bool {
	late := time.NewTimer(t.limit() - time.Since(t.since))
	defer late.Stop()
	t.mu.Unlock()
	defer t.mu.Lock()
	select {
	case <-called:
		return true
	case <-late.C:
		return false
	}
}

func (t *turn) pass(c *Client) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.holder == c {
		t.callNext()
	}
}

func (t *turn) callNext() {
	if took := time.Since(t.since); took < t.usual {
		t.spent += took
	}
	t.holder, t.since = nil, time.Now()
	if len(t.queue) > 0 {
		t.holder = t.queue[0].client
		close(t.queue[0].called)
		t.queue = t.queue[1:]
	}
}
