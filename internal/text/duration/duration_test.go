package duration

import (
	"math"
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

func TestEachFormatIsReadBack(t *testing.T) {
	for _, d := range []time.Duration{0, 250 * time.Millisecond, 90 * time.Second, 15 * time.Minute, 5 * time.Hour, 30 * day} {
		for _, text := range []string{Millis(d), Precise(d), Long(d), Exact(d), Flag(d), d.String()} {
			if got, err := Parse(text); err != nil || got != d {
				t.Errorf("%q is read as %s (%v), expected %s", text, got, err, d)
			}
		}
	}
}

func TestParse(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"0": 0, "15min": 15 * time.Minute, " 15 Minutes ": 15 * time.Minute, "1d": day, "1,5h": 90 * time.Minute, "1 h 30 min": 90 * time.Minute,
		"25µs": 25 * time.Microsecond, "2\u00a0s": 2 * time.Second,
	} {
		if got, err := Parse(text); err != nil || got != want {
			t.Errorf("%q: %s (%v), expected %s", text, got, err, want)
		}
	}
	for _, text := range []string{"", "15", "min", "-1s", "1M", "1,000s", "1.2.3s", "1h30", "1 5s", "999 years", "2/year"} {
		if got, err := Parse(text); err == nil {
			t.Errorf("%q is read as %s", text, got)
		}
	}
}

func TestParseRate(t *testing.T) {
	for text, inAYear := range map[string]float64{"2/Year": 2, "1/month": 12, "0,5/y": 0.5, "1 / d": 365, "2 a year": 2, "1 per hour": 8760, "1e+03/day": 365000} {
		if got, err := ParseRate(text); err != nil || math.Abs(got*year.Seconds()-inAYear) > 1e-6 {
			t.Errorf("%q: %g a year (%v), expected %g", text, got*year.Seconds(), err, inAYear)
		}
	}
	for _, text := range []string{"2/m", "2/M", "1,000/day", "0/s", "2/", "/s", "", "6", "6/x", "-1/s", "NaN/s", "Inf/s"} {
		if got, err := ParseRate(text); err == nil {
			t.Errorf("%q is read as %g", text, got)
		}
	}
}
