package redisserver

import (
	"testing"
	"time"

	"lockchaos/cluster/local/clock"
)

// If the readings do not show the expected jump, there is no proof. A jump during a change of the
// rate is an error.
func TestReadings(t *testing.T) {
	t.Parallel()
	now := time.Now()
	read := func(at, ahead time.Duration) clock.Reading {
		return clock.Reading{Shown: now.Add(at + ahead), At: now.Add(at), Doubt: 100 * time.Microsecond}
	}
	const ms = time.Millisecond
	for _, x := range []struct {
		moved, by time.Duration
		rate      float64
		ok        bool
	}{
		{500 * ms, 500 * ms, 1, true}, {-500 * ms, -500 * ms, 1, true}, {501 * ms, 500 * ms, 1.1, true},
		{0, 500 * ms, 1, false}, {500 * ms, -500 * ms, 1, false}, {498 * ms, 500 * ms, 1, false},
		{500 * time.Microsecond, 500 * time.Microsecond, 1, false}, {0, 0, 1, false},
	} {
		proof, err := checkJump(read(0, 7*ms), read(10*ms, 7*ms+x.moved), x.by, x.rate)
		if (err == nil) != x.ok || x.ok != (proof != "") {
			t.Errorf("%+v: %q, %v", x, proof, err)
		}
	}
	for moved, ok := range map[time.Duration]bool{0: true, ms: true, -ms: true, 5 * ms: false, -3 * ms: false} {
		if err := checkNoJump(read(0, 0), read(10*ms, moved), 1, 1.1); (err == nil) != ok {
			t.Errorf("moved %s when its rate changed: %v", moved, err)
		}
	}
}
