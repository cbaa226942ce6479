package state

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// bookkeeping matches the names of numbers that vary without being an amount.
var bookkeeping = regexp.MustCompile(`(?i)duration|elapsed|took|latency|time|fenc|token\b|(\b|_)(p?id|ms|secs?|seconds|at|by)$`)

// Hidden returns the varying values that may hide a lost update: amounts and serialised objects that
// the second copy has changed again. half and end are the states after the first and the second copy.
func (b *Baseline) Hidden(half, end State) (list []Place) {
	steady := &Baseline{ignored: b.ignored, named: b.named, families: b.families}
	for _, d := range differences(steady.values(half), steady.values(end)) {
		if b.varying[d.Place] && !d.Count && d.Want != missing && mayAccumulate(d.Got) && !bookkeeping.MatchString(d.String()) {
			list = append(list, d.Place)
		}
	}
	return list
}

func mayAccumulate(value string) bool {
	if _, err := strconv.ParseFloat(value, 64); err == nil {
		_, isTime := parseTime(value)
		return !isTime
	}
	return !utf8.ValidString(value) || strings.ContainsFunc(value, unicode.IsControl) || strings.ContainsAny(value, "{[")
}
