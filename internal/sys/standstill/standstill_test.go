package standstill

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

var hasty = limits{look: time.Millisecond, blockedLooks: 200, spinning: 2 * time.Second}

func watched(t *testing.T, l limits, f func()) error {
	return Catch(func() { l.watch(func(g func()) { synctest.Test(t, func(*testing.T) { g() }) }, f) })
}

func waitForMutex(mu *sync.Mutex) {
	mu.Lock()
	defer mu.Unlock()
	time.Sleep(time.Second)
}

func TestAMutexWhoseOwnerSleeps(t *testing.T) {
	err := watched(t, hasty, func() {
		var mu sync.Mutex
		time.Sleep(time.Hour)
		go waitForMutex(&mu)
		waitForMutex(&mu)
	})
	if !errors.Is(err, Err) || !In(err.Error()) || !strings.Contains(err.Error(), "standstill.waitForMutex, standstill_test.go:") || !strings.Contains(err.Error(), "sync.Mutex.Lock") {
		t.Errorf("got %v", err)
	}
}

func TestAGoroutineThatSpins(t *testing.T) {
	var over atomic.Bool
	defer over.Store(true)
	l := hasty
	l.spinning = 100 * time.Millisecond
	err := watched(t, l, func() {
		for !over.Load() {
		}
	})
	if !errors.Is(err, Err) || !strings.Contains(err.Error(), "still runs in") {
		t.Errorf("got %v", err)
	}
}

// On a slow machine, many looks find the same clock, but a goroutine that could run.
func TestASlowSimulationGoesOn(t *testing.T) {
	l := limits{look: time.Millisecond, blockedLooks: 50, spinning: time.Hour}
	var looks atomic.Int64
	go func() {
		for ; looks.Load() < 3*int64(l.blockedLooks); looks.Add(1) {
			time.Sleep(l.look)
		}
	}()
	err := watched(t, l, func() {
		for looks.Load() < 3*int64(l.blockedLooks) {
		}
		time.Sleep(time.Minute)
	})
	if err != nil {
		t.Error(err)
	}
}

func TestADeadlockStillPanics(t *testing.T) {
	defer func() {
		if r, _ := recover().(error); r == nil || !strings.Contains(r.Error(), "deadlock") {
			t.Errorf("got %v", r)
		}
	}()
	_ = watched(t, usual, func() { select {} })
}
