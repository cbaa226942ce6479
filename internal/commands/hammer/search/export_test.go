package search

import (
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/scenario"
)

// ExpectOneHolder searches each fault that shares its row with one of which hammer has said a word.
func ExpectOneHolder(t *testing.T, s Settings, lock string, shown *catalogue.Fault, word string) {
	if shown.SharesRow() {
		shown = shown.Of
	}
	var rows []string
	for _, f := range catalogue.All() {
		if f == shown || f.SharesRow() && f.Of == shown {
			rows = append(rows, f.Stored())
		}
	}
	for _, c := range planned(t, s, scenario.Simulation, strings.Join(rows, " "), lock).Cells {
		for d := range ways(c.row, c.lock) {
			isPlain := d.condition == nil || slices.Equal(d.condition.Needs, []tally.Need{tally.Return}) // that is the fault itself
			if !isPlain && (word != "ok" || !shown.Default) {
				break
			}
			answer, err := d.simulate(bubbleOf(t), experiment.DefaultSeed)
			if err != nil {
				t.Fatal(err)
			}
			if answer.Failed() {
				t.Errorf("%s: hammer says %q, but the search finds a violation in the way %q, with the condition %v", c.row.Name, word, d.way, d.condition)
				break
			}
		}
	}
}
