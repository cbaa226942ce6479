// Package answer words the result of a comparison, for a terminal, a page, Markdown and JSON. It judges nothing.
package answer

import (
	"encoding/json"
	"io"
	"slices"
	"strings"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/text/plural"
)

// Answer is a table with its words. Its JSON form is versus.json. All formats word the table anew, so the result of an
// earlier release gets today's advice.
type Answer struct {
	*result.Table
	// Conclusion has the advice, for programs. Only earlier releases have Tables.
	Conclusion []string     `json:"conclusion"`
	Tables     []savedTable `json:"tables,omitempty"`
	// Notes and Interventions need more of the columns than the JSON has.
	Notes         []string `json:"notes"`
	Interventions []string `json:"interventions,omitempty"`
	// Dir is the folder of the saved runs, or "".
	Dir string `json:"-"`

	appendix blocks // further tables
}

// Conclude fills the fields from a table that has just run.
func (a *Answer) Conclude() {
	t := a.Table
	a.Conclusion = append([]string{}, conclusion(t)...)
	a.Notes, a.Interventions = slices.Concat(disagreements(t), limits(t)), interventions(t)
}

// JSON writes all results. Times are in nanoseconds.
func (a *Answer) JSON(w io.Writer) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(a)
}

// sentences leaves out the empty ones.
func sentences(all ...string) []string { return where(all, func(s string) bool { return s != "" }) }

// sentence gives a clause its capital and its full stop.
func sentence(clause string) string {
	if clause == "" || strings.HasPrefix(clause, "chaos ") {
		return clause + "."
	}
	return strings.ToUpper(clause[:1]) + strings.TrimSuffix(clause[1:], ".") + "."
}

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

func labels(locks []*result.Lock) string {
	return plural.List(each(locks, (*result.Lock).Label), "and")
}

// byLock gives each lock a text, and joins the locks with the same one.
func byLock(locks []*result.Lock, text func(*result.Lock) string) []string {
	return each(grouped(locks, text), func(g group[*result.Lock]) string { return labels(g.items) + ": " + g.text })
}

// rowName names the row of a cell in a sentence.
func rowName(c *result.Cell) string { return `"` + c.Row.Title + `"` }

func rowNames(cells []*result.Cell) string { return plural.List(each(cells, rowName), "and") }
