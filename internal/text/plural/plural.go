// Package plural writes about several things: a number with its noun, or a list.
package plural

import (
	"fmt"
	"strings"
)

type integer interface{ ~int | ~int64 }

// Count returns "1 run" or "2 runs". The plural of the noun must end in s.
func Count[N integer](n N, noun string) string { return Either(n, noun, noun+"s") }

// Either returns "1 try" or "2 tries".
func Either[N integer](n N, one, many string) string {
	return fmt.Sprintf("%d %s", n, Word(n, one, many))
}

// Word returns the form that suits n, without the number.
func Word[N integer](n N, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}

// List returns "a, b and c" if last is "and".
func List(words []string, last string) string {
	if n := len(words) - 1; n > 0 {
		return strings.Join(words[:n], ", ") + " " + last + " " + words[n]
	}
	return strings.Join(words, "")
}
