// Package standstill gives up a simulation whose clock stands still.
//
// Virtual time advances only while each goroutine waits for something inside its bubble. So it stops for ever if a
// goroutine waits for a mutex whose owner sleeps, or for a real socket, or if it spins.
package standstill

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"time"
)

// Err is wrapped by the error of each such simulation.
var Err = errors.New("the clock of the simulation stands still")

// In reports whether the text of an error is about a standstill.
func In(text string) bool { return strings.Contains(text, Err.Error()) }

// limits say when a simulation is given up. Neither is reached by a machine that is only slow.
type limits struct {
	// look is the real time between two looks at the clock.
	look time.Duration
	// blockedLooks is the number of looks in a row at which no goroutine of the bubble could run.
	blockedLooks int
	// spinning is the processor time that the process may use between two beats of the clock, for each four
	// processors. Other simulations use them at the same time.
	spinning time.Duration
}

var usual = limits{look: time.Second, blockedLooks: 8, spinning: 30 * time.Second}

// Watch runs f in a bubble. If its clock stands still, Watch leaves its goroutines behind, and panics. See Catch.
func Watch(bubble func(func()), f func()) { usual.watch(bubble, f) }

// Catch runs f, which may call Watch, and returns the error of a standstill. The simulation may then still use its
// variables.
func Catch(f func()) (err error) {
	defer func() {
		r := recover()
		if e, isError := r.(error); isError && errors.Is(e, Err) {
			err = e
		} else if r != nil {
			panic(r)
		}
	}()
	f()
	return nil
}

func (l limits) watch(bubble func(func()), f func()) {
	var clock heartbeat
	ended := make(chan any, 1)
	go func() {
		defer func() { ended <- recover() }()
		bubble(func() {
			defer clock.start()()
			f()
		})
	}()
	looks := time.NewTicker(l.look)
	defer looks.Stop()
	var since stillness
	for {
		select {
		case r := <-ended:
			if r != nil {
				panic(r)
			}
			return
		case <-looks.C:
		}
		if why := l.judge(&clock, &since); why != "" {
			panic(fmt.Errorf("%w: %s", Err, why))
		}
	}
}

// stillness describes the time since the last beat.
type stillness struct {
	beats        int64
	processor    time.Duration // that the process had used at its start
	blockedLooks int
}

// judge returns why the simulation must be given up, or "".
func (l limits) judge(clock *heartbeat, s *stillness) string {
	if beats := clock.beats.Load(); beats != s.beats || beats == 0 {
		*s = stillness{beats: beats, processor: processorTime()}
		return ""
	}
	all := goroutinesOf(*clock.bubble.Load())
	if g := find(all, goroutine.runs); g != nil {
		s.blockedLooks = 0
		if used := processorTime() - s.processor; used > l.spinning*time.Duration(max(1, runtime.GOMAXPROCS(0)/4)) {
			return fmt.Sprintf("after %s of processor time, a goroutine still runs in %s", used.Round(time.Second), g.function)
		}
		return ""
	}
	s.blockedLooks++
	if g := find(all, goroutine.stopsTime); g != nil && s.blockedLooks >= l.blockedLooks {
		return fmt.Sprintf("a goroutine waits in %s (%s). Virtual time cannot pass while one waits for a mutex, or for anything outside the simulation", g.function, g.state)
	}
	return ""
}

// heartbeat shows the progress of a bubble's clock to the outside.
type heartbeat struct {
	bubble atomic.Pointer[string]
	beats  atomic.Int64
}

const (
	// The time between two beats is at least shortestBeat, and later a share of the time so far. In a run of hours, a
	// beat in each second would be a third of all events.
	shortestBeat, ofElapsed = time.Second, 128
	// lastBeat lets synctest find a bubble in which nothing else is left to happen.
	lastBeat = 1_000_000 * time.Second
)

// start must be called inside the bubble.
func (h *heartbeat) start() (stop func()) {
	h.bubble.Store(new(ownBubble()))
	var stopped atomic.Bool
	began := time.Now()
	var count func()
	count = func() {
		if elapsed := time.Since(began); !stopped.Load() && elapsed < lastBeat {
			h.beats.Add(1)
			time.AfterFunc(max(shortestBeat, elapsed/ofElapsed), count)
		}
	}
	count()
	return func() { stopped.Store(true) }
}
