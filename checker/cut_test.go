package checker

import (
	"os"
	"path/filepath"
	"testing"

	"lockchaos/internal/history"
	"lockchaos/internal/testkit/notation"
)

// TestCutAnywhere cuts the safe cases in testdata after each event. A history that was cut
// must be neither violated nor safe.
func TestCutAnywhere(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil {
		t.Fatal(err)
	}
	cuts := 0
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range notation.Parse(t, string(text)) {
			if c.Outcome != string(Safe) {
				continue
			}
			for n := range c.H.Events {
				v, err := Judge(&history.History{Header: c.H.Header, Events: c.H.Events[:n]})
				if err != nil || v.Outcome != Inconclusive {
					t.Errorf("%s: %s, after %d of %d events: %+v %v", file, c.Name, n, len(c.H.Events), v, err)
				}
				cuts++
			}
		}
	}
	if cuts == 0 {
		t.Error("no safe case")
	}
}
