package clock

import (
	"testing"
	"time"
)

// The server's clock is right in each case, so the doubt must cover the time by which it seems ahead.
func TestDoubtCoversTheError(t *testing.T) {
	const us = time.Microsecond
	asked := time.Now().Round(0)
	for name, c := range map[string]struct{ shown, answered, took time.Duration }{
		"undisturbed":                           {90 * us, 100 * us, 100 * us},
		"interrupted within the first time.Now": {590 * us, 600 * us, 100 * us},
		"interrupted within the last time.Now":  {10 * us, 100 * us, 600 * us},
		"stepped forward":                       {35090 * us, 35100 * us, 100 * us},
		"stepped back":                          {-34990 * us, -34900 * us, 100 * us},
	} {
		if r := newReading(asked.Add(c.shown), asked, asked.Add(c.answered), c.took); r.Ahead().Abs() > r.Doubt {
			t.Errorf("%s: ahead by %s, with a doubt of %s", name, r.Ahead(), r.Doubt)
		}
	}
}
