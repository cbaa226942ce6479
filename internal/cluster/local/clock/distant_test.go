package clock

import (
	"context"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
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

// Only a step that no fault has caused is reported, even if nobody asks for the time after it.
func TestDistantReportsStep(t *testing.T) {
	var ahead time.Duration
	d := NewDistant(redistest.Between(t, "", func(_ context.Context, cmd redis.Cmder, _ redis.ProcessHook) error {
		cmd.(*redis.TimeCmd).SetVal(time.Now().Round(0).Add(ahead))
		return nil
	}))
	d.Now()
	d.Set(true, 0)
	ahead = time.Hour
	d.Set(false, 0)
	d.Forget()
	ahead = 0
	if step := d.Step(); step != 0 {
		t.Errorf("faults count as a step of %s", step)
	}
	ahead = time.Hour
	if step := d.Step(); step.Round(time.Hour) != ahead {
		t.Errorf("the step is %s, want %s", step, ahead)
	}
}
