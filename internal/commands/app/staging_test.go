package app

import (
	"sync"
	"time"
)

// turns stages the race of two workers for a lock, so that it does not depend on the scheduler. A worker
// asks for the lock as soon as the other has got it. So each holder but the last has a rival.
type turns struct {
	mine, other chan struct{}
	first       bool
	// asked is closed after the first try of the second worker.
	asked      chan struct{}
	closeAsked func()
}

// rounds is how often each worker gets the lock.
const rounds = 6

func newTurns() [2]*turns {
	a, b, asked := make(chan struct{}, rounds+1), make(chan struct{}, rounds), make(chan struct{})
	closeAsked := sync.OnceFunc(func() { close(asked) })
	a <- struct{}{}
	return [2]*turns{{a, b, true, asked, closeAsked}, {b, a, false, asked, closeAsked}}
}

// acquire waits for the worker's turn, and tries until it has the lock. The first holder also waits for
// the answer to its rival's first try: if that comes late, both then work without the lock.
func (t *turns) acquire(try func() (got bool)) {
	<-t.mine
	for got := false; !got; {
		got = try()
		if !t.first {
			t.closeAsked()
		}
		if !got {
			time.Sleep(10 * time.Millisecond)
		}
	}
	t.other <- struct{}{}
	<-t.asked
}

// leave lets the other worker go on alone.
func (t *turns) leave() {
	close(t.other)
	t.closeAsked()
}
