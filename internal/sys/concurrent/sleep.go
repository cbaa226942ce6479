package concurrent

import (
	"context"
	"time"
)

// Sleep waits for d. If ctx ends first, it returns the error of ctx. It returns at once if d is not
// positive.
func Sleep(ctx context.Context, d time.Duration) error {
	if d <= 0 {
		return ctx.Err()
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
