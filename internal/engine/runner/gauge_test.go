package runner

import (
	"context"
	"testing"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history/tolerance"
)

// On a quiet machine, and always in the simulation, a scenario keeps its times. On a busier machine
// the times are longer, up to a limit. A single long wait does not count as busy.
func TestStretch(t *testing.T) {
	ms := func(all ...time.Duration) []time.Duration {
		for i := range all {
			all[i] *= time.Millisecond
		}
		return all
	}
	for _, c := range []struct {
		name   string
		recent []time.Duration
		ttl    time.Duration
		want   int
	}{
		{"quiet", ms(2, 3, 4), 300 * time.Millisecond, 1},
		{"busy", ms(30, 50, 60), 300 * time.Millisecond, 3},
		{"busy, with a long lease", ms(30, 50, 60), 2 * time.Second, 1},
		{"one stop", ms(2, 3, 2000), 300 * time.Millisecond, 1},
		{"hopeless", ms(900), 300 * time.Millisecond, tolerance.MaxStretch},
	} {
		if got := stretchFor(c.recent, c.ttl); got != c.want {
			t.Errorf("%s: %d, want %d", c.name, got, c.want)
		}
	}
	s := &scenario.Scenario{}
	s.Lock.TTL = locks.Duration(time.Hour)
	if n := measure(t.Context()).stretch(s, 3); n != 3 {
		t.Errorf("the third try: %d", n)
	}
	s.Lock.TTL = 1
	if n := (*gauge)(nil).stretch(s, 1); n != 1 {
		t.Errorf("in the simulation: %d", n)
	}
	s.Lock.System = locks.External
	if n := measure(t.Context()).stretch(s, 1); n != 1 {
		t.Errorf("of an external host: %d", n)
	}
	s.Lock.System = ""
	over, end := context.WithCancel(t.Context())
	end()
	if measure(over).stretch(s, 1) != tolerance.MaxStretch { // stretch must not wait for ever
		t.Error("a lease of 1ns was not made longer")
	}
}
