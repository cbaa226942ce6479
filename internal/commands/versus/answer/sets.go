package answer

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/text/plural"
)

// This file puts the smallest sets of faults into words.

const smallestQuestion = "How little does it take?"

func smallestGrid(t *result.Table) Grid {
	g := Grid{Question: smallestQuestion, About: fmt.Sprintf("The fewest faults that break the lock at once, although no holder is paused. "+
		"The simulation tries all sets of up to %d faults, the smallest first.", result.LargestSet)}
	g.About += withoutSimulation(t, "only the single faults of the table above")
	if isSearched(t) {
		g.Lines = []Line{lockLine(t, "faults at once", smallest)}
	}
	return g
}

// smallest returns the fewest faults that break a lock, and then the single ones that need a condition.
func smallest(l *result.Lock) (e Entry) {
	single := where(l.Cells, func(c *result.Cell) bool { return c.Row.Single && c.Failed() })
	alone := where(single, func(c *result.Cell) bool { return c.Search.Only == nil })
	switch {
	case alone != nil:
		e = Entry{Text: "1", Detail: plural.List(each(alone, rowName), "or"), Tone: bad}
	case l.Smallest != nil:
		e = setsEntry(l.Smallest)
	case l.Has((*result.Cell).Open):
		e = Entry{Text: "inconclusive", Detail: "no single fault broke it, but some have no answer", Tone: costly}
	default:
		e = Entry{Text: "2 or more", Detail: "no single fault broke it, and sets were not searched"}
	}
	for _, g := range grouped(single, conditionOf) {
		e.Detail += fmt.Sprintf("; 1 %s: %s", g.text, plural.List(each(g.items, rowName), "or"))
	}
	e.Detail = strings.TrimPrefix(e.Detail, "; ")
	return e
}

// conditionOf returns the condition of a failure, or "".
func conditionOf(c *result.Cell) string {
	if c.Search.Only == nil {
		return ""
	}
	return c.Search.Only.Words
}

// setsEntry claims no lower bound that rests on a set without an answer.
func setsEntry(s *result.Smallest) (e Entry) {
	switch {
	case s.Sets == nil && s.Unclear == nil:
		return Entry{Text: fmt.Sprintf("more than %d", s.Searched), Tone: good}
	case s.Sets == nil:
		e = Entry{Text: "inconclusive", Detail: fmt.Sprintf("no set of up to %d faults broke it", s.Searched), Tone: costly}
	case slices.ContainsFunc(s.Unclear, func(set []string) bool { return len(set) < s.Searched }):
		e = Entry{Text: fmt.Sprintf("at most %d", s.Searched), Detail: setWords(s.Sets), Tone: bad}
	default:
		e = Entry{Text: fmt.Sprint(s.Searched), Detail: setWords(s.Sets), Tone: bad}
	}
	if s.Unclear != nil {
		e.Detail += fmt.Sprintf("; inconclusive sets: %d", len(s.Unclear))
	}
	return e
}

// setWords joins the sets that differ only in their last fault.
func setWords(sets [][]string) string {
	quoted := func(title string) string { return `"` + title + `"` }
	start := func(set []string) string { return strings.Join(each(set[:len(set)-1], quoted), " + ") }
	last := func(set []string) string { return quoted(set[len(set)-1]) }
	several := where(sets, func(set []string) bool { return len(set) > 1 })
	return strings.Join(each(grouped(several, start), func(g group[[]string]) string { return g.text + " + " + plural.List(each(g.items, last), "or") }), "; ")
}
