package excerpt_test

import (
	"testing"

	"lockchaos/internal/text/excerpt"
)

func TestCutCountsCharactersAndTheEllipsis(t *testing.T) {
	for text, want := range map[string]string{"": "", "äöü": "äöü", "äöüß": "äö…"} {
		if got := excerpt.Cut(text, 3); got != want {
			t.Errorf("%q: got %q, expected %q", text, got, want)
		}
	}
}
