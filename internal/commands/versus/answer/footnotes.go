package answer

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/commands/versus/result"
)

// footnoted replaces each note by a number. A note keeps its number in all tables, and each table lists its own.
func footnoted(grids []Grid) []Grid {
	var notes []string
	for i := range grids {
		g := &grids[i]
		mark := func(text, note string) string {
			if note == "" {
				return text
			}
			if !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
			number := fmt.Sprintf("[%d]", 1+slices.Index(notes, note))
			if !slices.Contains(g.Footnotes, number+" "+note) {
				g.Footnotes = append(g.Footnotes, number+" "+note)
			}
			text, _, _ = strings.Cut(text, " (")
			return text + " " + number
		}
		for j := range g.Lines {
			line := &g.Lines[j]
			line.Title = mark(line.Title, line.Note)
			for k, e := range line.Entries {
				line.Entries[k].Text = mark(e.Text, e.Note)
			}
		}
	}
	return grids
}

// legend explains the words that the tables have.
func legend(t *result.Table) (all []string) {
	var cells []*result.Cell
	for _, l := range t.Locks {
		cells = append(cells, l.Cells...)
	}
	explain := func(words string, occurs func(*result.Cell) bool) {
		if slices.ContainsFunc(cells, occurs) {
			all = append(all, words)
		}
	}
	for state := result.Failed; state > result.Missing; state-- {
		explain(stateWords[state].text+": "+stateWords[state].means, func(c *result.Cell) bool { return c.State() == state })
	}
	has := func(s result.OutageState) func(*result.Cell) bool {
		return func(c *result.Cell) bool { return c.Outage(t.Settings).State == s }
	}
	explain("N× slower: each job takes that much longer until the fault is repaired", has(result.Slow))
	explain(tillFixed+": the outage lasts until the fault is repaired", has(result.TillFixed))
	explain(busy+": other work disturbed each measurement", func(c *result.Cell) bool { return c.Busy || c.Column.Cost.Busy })
	explain("minority cut: under half of the servers, such as two of five, are unreachable during the acquire", func(c *result.Cell) bool {
		return c.Row.ID == result.MinorityClock && c.Skip == nil
	})
	return append(all, "Each holder checks its lease before it writes.")
}
