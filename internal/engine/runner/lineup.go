package runner

import (
	"context"
	"sync"
)

// lineup lets runs begin together. Starting servers and hosts takes all processors, and would disturb a run that has
// begun. A nil lineup waits for nobody.
type lineup struct {
	mu       sync.Mutex
	starting int
	allDone  chan struct{}
}

// join says that a run is starting. The first call of done waits for the other runs that are. A run that still waits
// for its place holds up no other.
func (l *lineup) join() (done func()) {
	if l == nil {
		return func() {}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.starting == 0 {
		l.allDone = make(chan struct{})
	}
	l.starting++
	allDone := l.allDone
	return sync.OnceFunc(func() {
		l.leave()
		<-allDone
	})
}

func (l *lineup) leave() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.starting--
	if l.starting == 0 {
		close(l.allDone)
	}
}

// Gate has a place for each run that may start its servers or its hosts at the same time. Dozens of starts at once
// would miss their time limits. A nil Gate lets all pass.
type Gate chan struct{}

// enter waits for a place, or for the end of ctx. leave may be called twice.
func (g Gate) enter(ctx context.Context) (leave func()) {
	if g == nil {
		return func() {}
	}
	select {
	case g <- struct{}{}:
		return sync.OnceFunc(func() { <-g })
	case <-ctx.Done():
		return func() {}
	}
}
