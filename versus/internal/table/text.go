package table

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"lockchaos/report"
	"lockchaos/report/clean"
)

const (
	width     = 100
	shownGaps = 3
)

// Terminal writes the conclusion and the four tables. Locks that do not fit beside the others follow in further
// blocks. columns is the width of the terminal, or 0.
func (t *Table) Terminal(w io.Writer, columns int) error {
	var b strings.Builder
	paragraph := func(prefix string, texts ...string) {
		for _, text := range texts {
			b.WriteString(report.Wrapped(prefix+text+"\n", width))
		}
	}
	paragraph("", t.Conclusion...)
	b.WriteByte('\n')
	paragraph("", t.Heading())
	writeBlocks(&b, t.terminalLines(), max(width, columns))
	b.WriteByte('\n')
	paragraph("", t.Columns()...)
	paragraph("", strings.TrimSuffix("no: not seen in these runs; n/a: cannot happen; "+t.Busy(), "; "))
	untried := func(c *Cell) bool { return c.Skip != nil && !c.Skip.Impossible }
	if slices.ContainsFunc(t.Rows, func(r *Row) bool { return slices.ContainsFunc(r.Cells, untried) }) {
		paragraph("", "untried: it can happen, but this test cannot cause it; "+rightIfTried+": right under the other faults")
	}
	gaps := t.Gaps()
	for _, g := range gaps[:min(len(gaps), shownGaps)] {
		paragraph("NOT PROVED: ", strings.TrimSuffix(g.Words+": "+g.Reason, ": "))
	}
	if len(gaps) > shownGaps {
		fmt.Fprintf(&b, "NOT PROVED: %d more, see the page\n", len(gaps)-shownGaps)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// terminalLines returns the texts of all tables. The names of the locks also separate the tables.
func (t *Table) terminalLines() [][]string {
	var all [][]string
	for _, g := range t.answers() {
		heads, variants := []string{""}, []string{g.Question}
		for _, l := range t.Locks {
			heads, variants = append(heads, clean.Text(cmp.Or(l.Head, l.Name))), append(variants, clean.Text(l.Variant))
		}
		all = append(all, heads, variants)
		for _, line := range g.Lines {
			texts := []string{"  " + line.Title}
			for _, e := range line.Entries {
				texts = append(texts, e.Text)
			}
			all = append(all, texts)
		}
	}
	return all
}

// writeBlocks aligns the texts. Each block repeats the first text of each line.
func writeBlocks(b *strings.Builder, lines [][]string, room int) {
	const gap = 2
	widths := make([]int, len(lines[0]))
	for _, line := range lines {
		for i, text := range line {
			widths[i] = max(widths[i], utf8.RuneCountInString(text))
		}
	}
	for first, end := 1, 0; first < len(widths); first = end {
		used := widths[0] + gap + widths[first]
		for end = first + 1; end < len(widths) && used+gap+widths[end] <= room; end++ {
			used += gap + widths[end]
		}
		if first > 1 {
			b.WriteByte('\n')
		}
		for _, line := range lines {
			text := fmt.Sprintf("%-*s", widths[0]+gap, line[0])
			for i := first; i < end; i++ {
				text += fmt.Sprintf("%-*s", widths[i]+gap, line[i])
			}
			b.WriteString(strings.TrimRight(text, " ") + "\n")
		}
	}
}

// JSON writes all results. Times are in nanoseconds.
func (t *Table) JSON(w io.Writer) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(t)
}
