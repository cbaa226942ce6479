package polling

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

// Drain returns even if the server hangs only during the look that Drain has requested.
func TestDrainHangingServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l Loop
		looks := 0
		l.Start(func(ctx context.Context) error {
			if looks++; looks == 1 {
				time.Sleep(LookLimit / 2)
				return nil
			}
			<-ctx.Done()
			return ctx.Err()
		})
		defer l.Close()
		time.Sleep(LookLimit / 4)
		start := time.Now()
		l.Drain()
		if took := time.Since(start); took > 2*LookLimit {
			t.Errorf("it took %s", took)
		}
	})
}
