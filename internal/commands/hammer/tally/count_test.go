package tally

import (
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/history"
)

// countsOf judges and counts a history.
func countsOf(t *testing.T, h *history.History) *Counts {
	t.Helper()
	v, err := checker.Judge(h)
	if err != nil {
		t.Fatal(err)
	}
	counts, err := Count(Run{History: h, Verdict: v})
	if err != nil {
		t.Fatal(err)
	}
	return counts
}
