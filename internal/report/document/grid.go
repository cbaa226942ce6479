package document

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/prose"
)

// This file lays out a table for a terminal.

const (
	gap           = 2
	shortestLabel = 30 // a longer label is wrapped if the columns need the room
	shortName     = 13
)

// grid is a table with the widths of its columns. labels is the width of the first one. marks is the room for
// the marks behind each column.
type grid struct {
	Table
	labels        int
	widths, marks []int
}

func (s *screen) table(t Table) {
	if t.HasProse {
		s.records(t)
		return
	}
	g := grid{Table: t}
	g.Columns = s.shortened(t.Columns)
	g.measure(s.width)
	if g.labels+g.sum() > s.width {
		g.Columns = inTwoLines(g.Columns)
		g.measure(s.width)
	}
	for from, to := 0, 0; from < len(g.Columns); from = to { // columns that do not fit get a further table
		for used := g.labels; to < len(g.Columns) && (to == from || used+g.room(to) <= s.width); to++ {
			used += g.room(to)
		}
		if from > 0 {
			s.WriteByte('\n')
		}
		s.columns(g, from, to)
	}
}

// shortened replaces each name that leaves the labels no room by a number, and writes what that stands for.
func (s *screen) shortened(columns []Column) (all []Column) {
	for i, c := range columns {
		c.Name, c.Variant = clean.Line(c.Name, longestName), clean.Line(c.Variant, shortestLabel)
		if length(c.Name) > s.width-shortestLabel-gap {
			number := fmt.Sprintf("lock %d", i+1)
			s.prose(number+": ", c.Name, false, "")
			c.Name = number
		}
		all = append(all, c)
	}
	return all
}

func inTwoLines(columns []Column) []Column {
	columns = slices.Clone(columns)
	for i, c := range columns {
		if top, rest, ok := strings.Cut(c.Name, " "); ok && c.Variant == "" && length(c.Name) > shortName {
			columns[i] = Column{top, rest}
		}
	}
	return columns
}

func (g *grid) measure(room int) {
	g.labels, g.widths, g.marks = length(g.Corner), nil, make([]int, len(g.Columns))
	for _, c := range g.Columns {
		g.widths = append(g.widths, max(length(c.Name), length(c.Variant)))
	}
	longest := 0
	for _, r := range g.rows() {
		if r.Cells != nil {
			longest = max(longest, gap*r.Indent+length(r.Label))
			if !strings.Contains(r.Label, " ") { // it cannot be wrapped
				g.labels = max(g.labels, min(length(r.Label), 2*shortestLabel))
			}
		}
		for i := range g.widths {
			g.widths[i] = max(g.widths[i], length(plain(r.cell(i).Text)))
			g.marks[i] = max(g.marks[i], length(r.cell(i).mark()))
		}
	}
	g.labels = max(g.labels, min(longest, max(shortestLabel, room-g.sum())))
}

// sum returns the width of all columns but the labels.
func (g *grid) sum() (width int) {
	for i := range g.widths {
		width += g.room(i)
	}
	return width
}

func (g *grid) room(column int) int { return gap + g.widths[column] + g.marks[column] }

// mark returns what follows the text of a cell.
func (c Cell) mark() string { return strings.TrimRight(" "+plain(c.Mark), " ") }

// columns writes the labels, and the columns from one to before another.
func (s *screen) columns(g grid, from, to int) {
	line := func(label string, cell func(column int) Cell) {
		text := fmt.Sprintf("%-*s", g.labels, label)
		for i := from; i < to; i++ {
			words := plain(cell(i).Text)
			text += strings.Repeat(" ", gap+g.widths[i]-length(words)) + s.painted(words, cell(i).Tone)
			text += fmt.Sprintf("%-*s", g.marks[i], cell(i).mark())
		}
		if text = strings.TrimRight(text, " "); text != "" {
			s.WriteString(text + "\n")
		}
	}
	if slices.ContainsFunc(g.Columns[from:to], func(c Column) bool { return c.Variant != "" }) {
		line("", func(i int) Cell { return Cell{Text: g.Columns[i].Name} })
		line(plain(g.Corner), func(i int) Cell { return Cell{Text: g.Columns[i].Variant} })
	} else {
		line(plain(g.Corner), func(i int) Cell { return Cell{Text: g.Columns[i].Name} })
	}
	for _, r := range g.rows() {
		indent := strings.Repeat(" ", gap*r.Indent)
		if r.Cells == nil {
			s.prose(indent, r.Label, false, "")
			continue
		}
		labels := append(prose.Wrap(clean.Line(r.Label, longestName), g.labels-len(indent)), "")
		line(indent+labels[0], r.cell)
		for _, rest := range labels[1:] {
			line(indent+"  "+rest, Row{}.cell)
		}
	}
}

// records gives each cell a line of its own.
func (s *screen) records(t Table) {
	widest := 0
	for _, c := range t.Columns {
		widest = max(widest, length(c.Name))
	}
	for i, r := range t.rows() {
		if i > 0 {
			s.WriteByte('\n')
		}
		s.prose("", r.Label, false, "")
		for i, c := range t.Columns {
			s.prose(fmt.Sprintf("  %-*s ", widest+1, plain(c.Name)+":"), r.cell(i).Text+r.cell(i).mark(), false, r.cell(i).Tone)
		}
	}
}
