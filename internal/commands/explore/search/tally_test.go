package search

import (
	"maps"
	"strings"
	"testing"
)

// The load of the machine decides which schedule ends first. ~ marks a distant cause.
func TestOrderChangesNoCount(t *testing.T) {
	for _, order := range []string{"orphan ~orphan-after-error orphan-after-error", "~orphan-after-error orphan orphan-after-error"} {
		lock := tree(func(j Job, o *Outcome) {
			for point, marked := range strings.Fields(order) {
				if at(j, point) {
					o.Faults = showing(strings.TrimPrefix(marked, "~"))
					o.Faults[0].Distant = marked[0] == '~'
				}
			}
		})
		r, err := Search{Runner: lock, Depth: 1}.Run(t.Context())
		counts := map[string]int{}
		for _, c := range r.Faults() {
			counts[c.Cause] = c.Count
		}
		if err != nil || !maps.Equal(counts, map[string]int{"orphan": 2, "orphan-after-error": 1}) {
			t.Errorf("%s: %v, %v", order, counts, err)
		}
	}
}
