// Package answer words the result of a comparison, for a terminal, a page, and Markdown. It adds the guards, the
// speed and the steps to the table of hammer, and judges nothing.
package answer

import (
	"slices"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/versus/export"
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

// sentences leaves out the empty ones.
func sentences(all ...string) []string { return where(all, func(s string) bool { return s != "" }) }

// where returns the items that fit, or nil.
func where[T any](all []T, fits func(T) bool) (some []T) {
	for _, x := range all {
		if fits(x) {
			some = append(some, x)
		}
	}
	return some
}

// each returns a text for each item.
func each[T any](all []T, text func(T) string) (texts []string) {
	for _, x := range all {
		texts = append(texts, text(x))
	}
	return texts
}

// group has the items with the same text.
type group[T any] struct {
	text  string
	items []T
}

// grouped keeps the order of the items, and leaves out those with the text "".
func grouped[T any](all []T, text func(T) string) (groups []group[T]) {
	for _, x := range all {
		s := text(x)
		switch i := slices.IndexFunc(groups, func(g group[T]) bool { return g.text == s }); {
		case i >= 0:
			groups[i].items = append(groups[i].items, x)
		case s != "":
			groups = append(groups, group[T]{s, []T{x}})
		}
	}
	return groups
}

func labels(locks []*export.Lock) string {
	return plural.List(each(locks, (*export.Lock).Label), "and")
}

// byLock gives each lock a text, and joins the locks with the same one.
func byLock(locks []*export.Lock, text func(*export.Lock) string) []string {
	return each(grouped(locks, text), func(g group[*export.Lock]) string { return labels(g.items) + ": " + g.text })
}

// rowName names the row of a cell in a sentence.
func rowName(c *tally.WorstCase) string { return `"` + c.Fault.Title + `"` }

func rowNames(cells []*tally.WorstCase) string { return plural.List(each(cells, rowName), "and") }
