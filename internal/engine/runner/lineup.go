package runner

import "sync"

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
