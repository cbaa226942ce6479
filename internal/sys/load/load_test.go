package load

import (
	"testing"
	"testing/synctest"
	"time"
)

// bursty returns a gate of a machine that is overrun between two times.
func bursty(from, to time.Duration) *Gate {
	start := time.Now()
	during := func(burst, calm float64) func() float64 {
		return func() float64 {
			if now := time.Since(start); from <= now && now < to {
				return burst
			}
			return calm
		}
	}
	others := func() time.Duration { return max(0, min(time.Since(start), to)-from) }
	return &Gate{crowd: during(15, 0.5), share: during(0.1, 1), others: others}
}

func TestUndisturbed(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		from, to       time.Duration
		measured, calm bool
	}{
		"no burst":            {0, 0, true, true},
		"a burst before":      {0, 4 * s, true, true},
		"a burst within":      {s / 2, s, true, false},
		"a burst at its end":  {2*s - look, 6 * s, true, false},
		"a burst without end": {0, time.Hour, false, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			measured := false
			calm := bursty(c.from, c.to).Undisturbed(t.Context(), func() { measured = true; time.Sleep(2 * s) })
			if measured != c.measured || calm != c.calm {
				t.Errorf("%s: measured %v, calm %v", name, measured, calm)
			}
		})
	}
}
