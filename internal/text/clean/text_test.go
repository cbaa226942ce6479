package clean

import (
	"strings"
	"testing"
)

func TestLine(t *testing.T) {
	for in, want := range map[string]string{
		"plain": "plain", "a\nb\tc": "a b c", "\x1b[0m": "?[0m", "\u202eabc": "?abc", "\xff": "?", "äöüß": "äöüß",
		strings.Repeat("x", 12): "xxxxxxxxx…",
	} {
		if got := Line(in, 10); got != want {
			t.Errorf("%q: %q, expected %q", in, got, want)
		}
	}
	if got := Line(strings.Repeat("é", 10_000), 50); got != strings.Repeat("é", 49)+"… (10000 characters)" {
		t.Errorf("%q", got)
	}
}
