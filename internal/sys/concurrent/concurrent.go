// Package concurrent runs a function for many items at once, and has a sleep that can be cancelled.
package concurrent

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
)

// Each calls f for all items of a list at once and waits for all calls. It joins the errors
// in the order of the list.
func Each[T any](list []T, f func(T) error) error {
	var wg sync.WaitGroup
	errs := make([]error, len(list))
	for i, v := range list {
		wg.Go(func() { errs[i] = f(v) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// Numbers calls do for the numbers below n, in rising order. At most atOnce calls run at the same time. When ctx
// ends, Numbers starts no further call, and waits for the running ones.
func Numbers(ctx context.Context, atOnce, n int, do func(int)) {
	var begun atomic.Int64
	var wg sync.WaitGroup
	for range min(max(1, atOnce), n) {
		wg.Go(func() {
			for i := int(begun.Add(1)); i <= n && ctx.Err() == nil; i = int(begun.Add(1)) {
				do(i - 1)
			}
		})
	}
	wg.Wait()
}
