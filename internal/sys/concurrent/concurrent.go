// Package concurrent runs a function for all items of a list at once, and has a sleep that
// can be cancelled.
package concurrent

import (
	"errors"
	"sync"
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
