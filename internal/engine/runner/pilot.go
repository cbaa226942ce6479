package runner

import (
	"context"
	"strconv"
	"sync"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/sys/concurrent"
)

// Pilot steers each worker of a run that only measures: it chooses the rests, the keys and the end. Workers count
// from 0. The run ends when all have left. Its scenario cannot replay it, and with several keys it has no verdict,
// because they share one resource.
type Pilot func(worker int) func(Turn) Next

// Turn is the state of a worker before a try.
type Turn struct {
	Now time.Duration
	// HasWorked is set if the previous try got the lock. Waited is the time of its acquire and its release.
	HasWorked bool
	Waited    time.Duration
	// HeldFor is how much longer, at least, another worker holds the key that this worker last asked for. It is 0 if nobody does.
	HeldFor time.Duration
}

// Next is what a worker does: it leaves, or it waits and then asks for a key. Key 0 is the lock of the run.
type Next struct {
	Wait   time.Duration
	Key    int
	Leaves bool
}

// jobEnds knows until when the holder of each key works.
type jobEnds struct {
	mu    sync.Mutex
	byKey map[int64]time.Time
}

// watch notes the start of each job of a worker. A job keeps its key for at least the given time.
func (j *jobEnds) watch(s *session, least time.Duration) {
	if !s.watchdog {
		least = min(least, s.ttl)
	}
	used := s.used
	s.used = func(e history.Event) {
		used(e)
		if e.Do == history.Read && e.Result == history.OK {
			j.mu.Lock()
			defer j.mu.Unlock()
			j.byKey[s.keyNumber.Load()] = time.Now().Add(least)
		}
	}
}

func (j *jobEnds) left(key int64) time.Duration {
	j.mu.Lock()
	defer j.mu.Unlock()
	return max(0, time.Until(j.byKey[key]))
}

// follow returns the function that lets a worker try again.
func (s *session) follow(ctx context.Context, began time.Time, ends *jobEnds, ask func(Turn) Next) func(done int) bool {
	doneBefore := 0
	return func(done int) bool {
		next := ask(Turn{Now: time.Since(began), HasWorked: done > doneBefore, Waited: s.waited, HeldFor: ends.left(s.keyNumber.Load())})
		doneBefore, s.waited = done, 0
		s.keyNumber.Store(int64(next.Key))
		return !next.Leaves && concurrent.Sleep(ctx, next.Wait) == nil
	}
}

// numbered returns a name with the number of the current key.
func (s *session) numbered(name string) string {
	if n := s.keyNumber.Load(); n > 0 {
		return name + "-" + strconv.FormatInt(n, 10)
	}
	return name
}
