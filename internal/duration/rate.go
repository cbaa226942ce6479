package duration

import (
	"errors"
	"math"
	"strconv"
	"strings"
)

// rateUnits are the seconds in each unit of a rate.
var rateUnits = map[string]float64{"s": 1, "min": 60, "h": 3600, "day": 86400, "week": 7 * 86400, "year": 365 * 86400}

// ParseRate reads a rate like 6/h, and returns it per second.
func ParseRate(text string) (float64, error) {
	number, unit, _ := strings.Cut(text, "/")
	n, err := strconv.ParseFloat(number, 64)
	if seconds := rateUnits[unit]; err == nil && seconds > 0 && n > 0 && !math.IsInf(n, 0) {
		return n / seconds, nil
	}
	return 0, errors.New("expected a rate like 6/h; the units are s, min, h, day, week and year")
}
