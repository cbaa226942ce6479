package draws

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// Goroutines that wake at one instant continue in the order of their numbers, one span apart. A
// goroutine that wakes alone is not delayed any longer than the first of several.
func TestInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for range 20 {
			d := New(1, 7)
			start := time.Now()
			var mu sync.Mutex
			var order []int64
			var at []time.Duration
			var wg sync.WaitGroup
			for _, n := range []int64{5, -1, 30, 2} {
				wg.Go(func() {
					d.InOrder(n)
					mu.Lock()
					defer mu.Unlock()
					order, at = append(order, n), append(at, time.Since(start))
				})
			}
			wg.Wait()
			if want := []int64{-1, 2, 5, 30}; !slices.Equal(order, want) {
				t.Fatalf("the order is %v, want %v", order, want)
			}
			for i := range at {
				if at[i] != at[0]+time.Duration(i)*Span {
					t.Fatalf("the goroutines continue after %v", at)
				}
			}
			now := time.Now()
			next := New(1, 7).Align(1)
			d.InOrder(1)
			if got := time.Since(now); got != next {
				t.Fatalf("a single goroutine continues after %s, want %s", got, next)
			}
			d.InOrder(1)
			if got := time.Since(now); got != next+Span {
				t.Fatalf("the second time it continues after %s, want %s", got, next+Span)
			}
		}
	})
}
