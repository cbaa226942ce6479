package runner

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// The machine carries some runs, and each further one stalls all of them. The times are virtual.
func TestAThrottleFollowsTheLoadUpAndDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const fewest, start, look, length = 2, 500 * time.Millisecond, 200 * time.Millisecond, 20 * time.Second
		throttle, began := NewThrottle(1, fewest), time.Now()
		carried := []int{12, 5, 0, 20} // for two minutes each
		running := func() int {
			throttle.mu.Lock()
			defer throttle.mu.Unlock()
			return throttle.running
		}
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go func() {
			for x := throttle.Admit(ctx); x != nil; x = throttle.Admit(ctx) {
				go func() {
					defer x.Leave()
					time.Sleep(start)
					x.start()
					for range length / look {
						time.Sleep(look)
						excess := running() - carried[min(int(time.Since(began).Minutes())/2, len(carried)-1)]
						x.report(min(look, time.Duration(max(0, excess))*look/5), look)
					}
				}()
			}
		}()
		for _, want := range carried {
			time.Sleep(time.Minute)
			for range 60 {
				if got := running(); got < max(fewest-1, want-3) || got > max(fewest, want+4) {
					t.Errorf("after %s, %d runs are under way on a machine for %d", time.Since(began), got, want)
				}
				time.Sleep(time.Second)
			}
		}
		stop()
		time.Sleep(2 * length)
	})
}

func TestAThrottleLimitsTheStartsAndEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		throttle := NewThrottle(2, 10)
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		first, second, third := throttle.Admit(ctx), throttle.Admit(ctx), throttle.Admit(ctx)
		if first == nil || second == nil || third != nil {
			t.Fatalf("two runs may start at once: %v, %v, %v", first, second, third)
		}
		first.Leave() // its start has failed
		if throttle.Admit(t.Context()) == nil {
			t.Error("its place is not free")
		}
	})
}
