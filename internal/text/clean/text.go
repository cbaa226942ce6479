// Package clean makes external texts safe for a terminal. Names and texts of runs come from files
// and hosts, and could contain control characters.
package clean

import (
	"fmt"
	"strings"
	"unicode"
)

// Text replaces control characters, except line breaks and tabs.
func Text(s string) string {
	return strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' {
			return r
		}
		return harmless(r)
	}, s)
}

// Line turns external text into one safe line of at most the given number of characters. It
// replaces control characters and characters that change the writing direction. A shortened text
// ends with its original length, if there is room.
func Line(s string, most int) string {
	var b strings.Builder
	n, cut := 0, -1
	for _, r := range s {
		if n == most-1 {
			cut = b.Len()
		}
		if n++; n <= most {
			b.WriteRune(harmless(r))
		}
	}
	if n <= most {
		return b.String()
	}
	if most < 40 {
		return b.String()[:cut] + "…"
	}
	return b.String()[:cut] + fmt.Sprintf("… (%d characters)", n)
}

func harmless(r rune) rune {
	switch {
	case r == '\n', r == '\t', r == '\r':
		return ' '
	case unicode.IsControl(r), unicode.Is(unicode.Cf, r), r == unicode.ReplacementChar, unicode.Is(unicode.Zl, r), unicode.Is(unicode.Zp, r):
		return '?'
	}
	return r
}
