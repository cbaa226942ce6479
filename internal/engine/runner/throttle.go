package runner

import (
	"context"
	"math"
	"sync"
	"time"

	"lockchaos/internal/sys/concurrent"
)

// Throttle admits as many runs on real servers as this machine carries. The runs that are under way report their stalls,
// and no further one starts while those are high. A nil Throttle admits each run at once.
type Throttle struct {
	// starts has a place for each run that is starting its servers or its workers. Dozens of starts at once would miss
	// their time limits, and the load of a run shows only after its start.
	starts chan struct{}
	fewest int
	turn   chan struct{} // lets the waiting runs pass in their order

	mu       sync.Mutex
	running  int
	mostLoad float64
	// stalled and watched are sums over all runs, in which each second fades as it gets older.
	stalled, watched float64
	updated          time.Time
}

const (
	// mostLoad is the share of their time that the runs may stall. It is well below the slack of a trial, because a fault
	// can double the load of a run.
	mostLoad = 0.12
	// memory is the time in which a stall fades to a third.
	memory = time.Second
	// recheck is the time between two looks of a waiting run.
	recheck = 50 * time.Millisecond
)

// NewThrottle lets some runs start at the same time. The fewest runs are under way however busy the machine is.
func NewThrottle(starts, fewest int) *Throttle {
	return &Throttle{starts: make(chan struct{}, max(1, starts)), fewest: max(1, fewest), turn: make(chan struct{}, 1), mostLoad: mostLoad}
}

// Stricter returns a throttle for the repeats of disturbed runs, which get fewer runs beside them.
func (t *Throttle) Stricter() *Throttle {
	if t == nil {
		return nil
	}
	next := NewThrottle(cap(t.starts)/2, t.fewest*2/3)
	next.mostLoad = t.mostLoad * 2 / 3
	return next
}

// Ticket is the place of one run. A nil Ticket does nothing.
type Ticket struct {
	throttle *Throttle
	started  func()
}

// Admit waits until the machine has room for a further run. The run must Leave. Admit returns nil if ctx has ended.
func (t *Throttle) Admit(ctx context.Context) *Ticket {
	if t == nil || !enter(ctx, t.turn) {
		return nil
	}
	defer func() { <-t.turn }()
	if !enter(ctx, t.starts) {
		return nil
	}
	for !t.takeRoom() {
		if concurrent.Sleep(ctx, recheck) != nil {
			<-t.starts
			return nil
		}
	}
	return &Ticket{throttle: t, started: sync.OnceFunc(func() { <-t.starts })}
}

func enter(ctx context.Context, places chan struct{}) bool {
	select {
	case places <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (t *Throttle) takeRoom() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	hasRoom := t.running < t.fewest || t.stalled <= t.mostLoad*t.watched
	if hasRoom {
		t.running++
	}
	return hasRoom
}

// start says that the servers and the workers of the run are ready.
func (x *Ticket) start() {
	if x != nil {
		x.started()
	}
}

// report says for how long the run has stalled in the time since its last report.
func (x *Ticket) report(stalled, watched time.Duration) {
	if x == nil {
		return
	}
	t := x.throttle
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	left := math.Exp(-float64(now.Sub(t.updated)) / float64(memory))
	t.stalled, t.watched, t.updated = t.stalled*left+stalled.Seconds(), t.watched*left+watched.Seconds(), now
}

// Leave says that the run has ended.
func (x *Ticket) Leave() {
	if x == nil {
		return
	}
	x.started()
	x.throttle.mu.Lock()
	defer x.throttle.mu.Unlock()
	x.throttle.running--
}
