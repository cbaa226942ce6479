package duration

import (
	"errors"
	"math"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/text/lazy"
)

// This file reads times and rates as people write them, and as this package prints them.

const (
	day  = 24 * time.Hour
	year = 365 * day
)

var units = map[string]time.Duration{
	"ns": time.Nanosecond, "us": time.Microsecond, "µs": time.Microsecond, "ms": time.Millisecond, "millisecond": time.Millisecond,
	"s": time.Second, "sec": time.Second, "second": time.Second,
	"m": time.Minute, "min": time.Minute, "minute": time.Minute,
	"h": time.Hour, "hr": time.Hour, "hour": time.Hour,
	"d": day, "day": day, "w": 7 * day, "week": 7 * day, "month": year / 12, "y": year, "yr": year, "year": year,
}

// unitOf takes any case, and a plural. It returns 0 for an unknown unit, and for M, which may mean a month.
func unitOf(name string) time.Duration {
	if name == "M" {
		return 0
	}
	name = strings.ToLower(name)
	if unit, isKnown := units[name]; isKnown {
		return unit
	}
	return units[strings.TrimSuffix(name, "s")]
}

// thousands matches a number such as 1,000, whose comma may be a decimal one or not.
var thousands = lazy.Compile(`^[1-9]\d{0,2},\d{3}$`)

// number reads a finite number that is not negative. It may have a decimal comma.
func number(text string) (n float64, ok bool) {
	n, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
	return n, err == nil && n >= 0 && !math.IsInf(n, 0) && !thousands.MatchString(text)
}

var timePart = lazy.Compile(`^([\d.,]+)[\s\pZ]*(\pL+)[\s\pZ]*`)

// Parse reads a time such as 15m, 15 min, 1h30m or 2 days.
func Parse(text string) (time.Duration, error) {
	wrong := errors.New("expected a time such as 30s, 15 min or 1d")
	rest, sum := strings.TrimSpace(text), 0.0
	if rest == "0" {
		return 0, nil
	}
	for {
		part := timePart.FindStringSubmatch(rest)
		if part == nil {
			return 0, wrong
		}
		n, isNumber := number(part[1])
		sum += n * float64(unitOf(part[2]))
		if !isNumber || unitOf(part[2]) == 0 || sum >= math.MaxInt64 {
			return 0, wrong
		}
		if rest = rest[len(part[0]):]; rest == "" {
			return time.Duration(math.Round(sum)), nil
		}
	}
}

var rate = lazy.Compile(`^([^\s\pZ/]+)(?:\s*/\s*|\s+(?i:an?|per)\s+)(\pL+)$`)

// IsRate reports whether a text has the form of a rate.
func IsRate(text string) bool { return rate.MatchString(strings.TrimSpace(text)) }

var errRate = errors.New("expected a rate like 6/h; the units are s, min, h, day, week, month and year")

// ParseRateOrZero reads a rate such as 6/h, 0/day or "2 a year", and returns it per second.
func ParseRateOrZero(text string) (float64, error) {
	part := rate.FindStringSubmatch(strings.TrimSpace(text))
	if part == nil || part[2] == "m" { // that may mean a month
		return 0, errRate
	}
	n, isNumber := number(part[1])
	if !isNumber || unitOf(part[2]) < time.Second {
		return 0, errRate
	}
	return n / unitOf(part[2]).Seconds(), nil
}

// ParseRate is like ParseRateOrZero for a rate above zero.
func ParseRate(text string) (float64, error) {
	if n, _ := ParseRateOrZero(text); n > 0 {
		return n, nil
	}
	return 0, errRate
}
