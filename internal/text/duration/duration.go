// Package duration has the formats in which lockchaos prints a length of time, and reads times and rates.
package duration

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Millis is for the times in a verdict, which a reader compares: "1250.5 ms", or "0.125 ms" below 1 ms.
func Millis(d time.Duration) string {
	step := 100 * time.Microsecond
	if d.Abs() < time.Millisecond {
		step = time.Microsecond
	}
	return in(time.Millisecond, d.Round(step)) + " ms"
}

// Precise is for the times in a drawing. It is Millis, but "20.25 s" from 20 s on.
func Precise(d time.Duration) string {
	if d.Abs() < 20*time.Second {
		return Millis(d)
	}
	return in(time.Second, d.Round(10*time.Millisecond)) + " s"
}

// Seconds is for a measured time that may stand in a column: "2.0 s".
func Seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// Rough is for a measured time in a sentence: "250 ms", "1.5 s" or "2 s".
func Rough(d time.Duration) string {
	if d < 995*time.Millisecond {
		return Millis(d.Round(10 * time.Millisecond))
	}
	return strings.Replace(Seconds(d), ".0 ", " ", 1)
}

// Rounded is for a time in the story of a bug, which may be tiny or huge. It has two digits that count: "3 ms" or "380 s".
func Rounded(d time.Duration) string {
	unit := time.Millisecond
	for d > 100*unit {
		unit *= 10
	}
	if d = d.Round(unit); d < time.Second {
		return Millis(d)
	}
	return in(time.Second, d) + " s"
}

// Long is Rounded, but "90 min", "24 h" or "30 days" for a longer time.
func Long(d time.Duration) string {
	switch {
	case d > 2*day:
		return in(day, d.Round(day)) + " days"
	case d > 2*time.Hour:
		return in(time.Hour, d.Round(time.Hour)) + " h"
	case d > 2*time.Minute:
		return in(time.Minute, d.Round(time.Minute)) + " min"
	}
	return Rounded(d)
}

// Exact is for a time that somebody has chosen: "0.25 s", "90 s" or "5 min".
func Exact(d time.Duration) string {
	if d >= 2*time.Minute && d%time.Minute == 0 {
		return fmt.Sprintf("%d min", d/time.Minute)
	}
	return in(time.Second, d) + " s"
}

// Flag writes a time as the user types it: "10m", not "10m0s".
func Flag(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String())
}

func in(unit, d time.Duration) string {
	return strconv.FormatFloat(float64(d)/float64(unit), 'f', -1, 64)
}
