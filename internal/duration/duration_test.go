package duration

import (
	"testing"
	"time"
)

func TestFormats(t *testing.T) {
	for d, want := range map[time.Duration][6]string{
		0:                          {"0 ms", "0 ms", "0.0 s", "0 ms", "0 s", "0s"},
		25 * time.Microsecond:      {"0.025 ms", "0.025 ms", "0.0 s", "0 ms", "0.000025 s", "25µs"},
		996 * time.Millisecond:     {"996 ms", "996 ms", "1.0 s", "1 s", "0.996 s", "996ms"},
		1140520 * time.Microsecond: {"1140.5 ms", "1140.5 ms", "1.1 s", "1.1 s", "1.14052 s", "1.14052s"},
		70 * time.Second:           {"70000 ms", "70 s", "70.0 s", "70 s", "70 s", "1m10s"},
		10 * time.Minute:           {"600000 ms", "600 s", "600.0 s", "600 s", "10 min", "10m"},
		time.Hour:                  {"3600000 ms", "3600 s", "3600.0 s", "3600 s", "60 min", "1h"},
	} {
		if got := [6]string{Millis(d), Precise(d), Seconds(d), Rough(d), Exact(d), Flag(d)}; got != want {
			t.Errorf("%s: %q, expected %q", d, got, want)
		}
	}
}
