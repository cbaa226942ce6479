package load

import (
	"testing"
	"testing/synctest"
	"time"
)

// Agents on this machine work for as long as the measurement lasts.
func TestHelpersAreNoDisturbance(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		from, to time.Duration
		calm     bool
	}{
		"work of the helpers":   {look, 2*s - look, true},
		"work that outlasts it": {look, time.Hour, false},
		"work before it":        {0, time.Hour, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := bursty(c.from, c.to)
			g.Helped = true
			if calm := g.Undisturbed(t.Context(), func() { time.Sleep(2 * s) }); calm != c.calm {
				t.Errorf("%s: calm %v", name, calm)
			}
		})
	}
}
