// Package answer words the result of a comparison, for a terminal, a page, and Markdown. It adds the guards, the
// speed and the steps to the table of hammer, and judges nothing.
package answer

import (
	"slices"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

// Conclude gives a file that has just run its words for programs. All other formats word the file anew, so the result of
// an earlier release gets today's advice.
func Conclude(t *export.File) {
	t.Conclusion = append([]string{}, conclusion(t)...)
	t.Notes, t.Interventions = slices.Concat(disagreements(t), limits(t)), interventions(t)
}

// cases returns those that were planned, by rows.
func cases(t *export.File) (all []*tally.WorstCase) {
	for i := range t.Locks[0].Cases {
		for _, l := range t.Locks {
			if l.Cases[i].Skip == nil {
				all = append(all, l.Cases[i])
			}
		}
	}
	return all
}

func labels(locks []*export.Lock) string {
	return plural.List(lists.Map(locks, (*export.Lock).Label), "and")
}

// byLock gives each lock a text, and joins the locks with the same one.
func byLock(locks []*export.Lock, text func(*export.Lock) string) (all []string) {
	for _, g := range lists.GroupBy(locks, text) {
		if g.Key != "" {
			all = append(all, labels(g.Items)+": "+g.Key)
		}
	}
	return all
}

// rowName names the row of a cell in a sentence.
func rowName(c *tally.WorstCase) string { return `"` + c.Fault.Title + `"` }

func rowNames(cells []*tally.WorstCase) string { return plural.List(lists.Map(cells, rowName), "and") }
