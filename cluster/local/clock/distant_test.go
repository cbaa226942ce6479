package clock

import (
	"context"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/redistest"
	"lockchaos/internal/testtier"
)

var _ = testtier.Race

// A slow reply does not make the clock wrong.
func TestDistantSlowQuestion(t *testing.T) {
	first := true
	client := redistest.Between(t, "", func(_ context.Context, cmd redis.Cmder, _ redis.ProcessHook) error {
		if first {
			time.Sleep(200 * time.Millisecond)
		}
		first = false
		cmd.(*redis.TimeCmd).SetVal(time.Now())
		return nil
	})
	if ahead := time.Until(NewDistant(client).Now()); ahead > 100*time.Millisecond {
		t.Errorf("the clock is ahead by %s", ahead)
	}
}

// NTP or an operator may set the server's clock during a run.
func TestDistantFollowsStep(t *testing.T) {
	var ahead time.Duration
	client := redistest.Between(t, "", func(_ context.Context, cmd redis.Cmder, _ redis.ProcessHook) error {
		cmd.(*redis.TimeCmd).SetVal(time.Now().Round(0).Add(ahead))
		return nil
	})
	d := NewDistant(client)
	for _, ahead = range []time.Duration{0, 35 * time.Millisecond, time.Hour, -time.Hour} {
		time.Sleep(checkPeriod)
		earliest := time.Now().Add(ahead)
		if got := d.Now(); got.Before(earliest) || got.After(time.Now().Add(ahead+readLimit)) {
			t.Errorf("the clock is ahead by %s, want %s", time.Until(got), ahead)
		}
	}
}
