package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/document"
)

// This file turns the lines of the table into a block, and names each cell for a reader who sees it alone.

// grid has a column for each lock. Each cell links to its evidence.
func (t table) grid(corner string, blocks ...[]line) document.Table {
	const managed = " (nodes=managed)"
	g, notes := document.Table{Corner: corner}, footnotesOf(blocks...)
	allManaged := !slices.ContainsFunc(t.locks, func(l *tally.Lock) bool { return !strings.HasSuffix(l.Name, managed) })
	for _, l := range t.locks {
		name := l.Name
		if allManaged {
			name = strings.TrimSuffix(name, managed)
		}
		g.Columns = append(g.Columns, document.Column{Name: name})
	}
	for _, lines := range blocks {
		var rows []document.Row
		for _, l := range lines {
			row := document.Row{Indent: l.Depth, Label: l.Label}
			for i, c := range l.Cells {
				row.Cells = append(row.Cells, document.Cell{Text: c.Text, Mark: notes.marks(c.Notes...), Tone: c.Tone, Link: t.idOf(i, c)})
			}
			rows = append(rows, row)
		}
		g.Groups = append(g.Groups, rows)
	}
	return g
}

// idOf returns the ID of the evidence for a cell of a lock, or "".
func (t table) idOf(lock int, c cell) string {
	switch {
	case c.kind != nil && c.row != nil:
		return fmt.Sprintf("%s-guard-%d", c.kind.Name, slices.Index(t.r.Rows, c.row)+1)
	case c.kind != nil:
		return fmt.Sprintf("%s-%d", c.kind.Name, lock+1)
	case c.row != nil:
		return fmt.Sprintf("guard-%d", slices.Index(t.r.Rows, c.row)+1)
	}
	return ""
}

// wholeLines returns the lines with cells. Each label can stand alone.
func (t table) wholeLines() (all []line) {
	for _, lines := range t.blocks() {
		for _, l := range lines {
			if l.Cells == nil {
				continue
			}
			l.Label = cmp.Or(l.Whole, l.Label)
			all = append(all, l)
		}
	}
	return all
}

// Cells returns each cell of the table, for a trend.
func Cells(r *tally.Result) (all []results.Cell) {
	t := tableOf(r)
	for _, l := range t.mode().trend() {
		for i, c := range l.Cells {
			series := t.locks[i].Series
			all = append(all, results.Cell{
				Lock: series, Row: l.Label, Text: c.Text, Tone: string(c.Tone), Name: c.nameIn(series), Anchor: t.idOf(i, c),
				IsBlank: c.Text == notApplicable, IsZero: c.Text == never,
			})
		}
	}
	return append(all, t.databaseTrend()...)
}

// nameIn returns the name under which Describe has the rate or check of a cell.
func (c cell) nameIn(series string) string {
	switch {
	case c.kind != nil && c.row != nil:
		return tally.JobCheck(c.row, c.kind)
	case c.kind != nil:
		return series + ": " + c.kind.Name
	case c.row != nil:
		return series + ", guard " + c.row.Guard
	}
	return ""
}
