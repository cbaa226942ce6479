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
	height    = 59 // one more line names the page
	shownGaps = 3
)

// shownSentences is the number of sentences of the conclusion that the terminal shows. Its tables say the rest.
const shownSentences = 2

// Terminal writes the advice and the main tables. Locks that do not fit beside the others follow in further
// blocks. columns is the width of the terminal, or 0.
func (t *Table) Terminal(w io.Writer, columns int) error {
	_, err := io.WriteString(w, t.fitted(columns, height))
	return err
}

// fitted leaves the safeguards to the page, if the text then has at most so many lines.
func (t *Table) fitted(columns, lines int) string {
	fits := func(text string) bool { return strings.Count(text, "\n") <= lines }
	whole := t.text(columns, t.Columns())
	if short := t.text(columns, t.columns(false)); !fits(whole) && fits(short) {
		return short
	}
	return whole
}

func (t *Table) text(columns int, notes []string) string {
	var b strings.Builder
	paragraph := func(prefix string, texts ...string) {
		for _, text := range texts {
			b.WriteString(report.Wrapped(prefix+text+"\n", width))
		}
	}
	paragraph("", t.Conclusion[:min(len(t.Conclusion), shownSentences)]...)
	b.WriteByte('\n')
	paragraph("", t.Heading())
	writeBlocks(&b, t.terminalLines(), max(width, columns))
	paragraph("", notes...)
	paragraph("", strings.Join(t.legend(), "; "))
	untried := func(c *Cell) bool { return c.Skip != nil && !c.Skip.Impossible }
	if slices.ContainsFunc(t.Rows, func(r *Row) bool { return slices.ContainsFunc(r.Cells, untried) }) {
		paragraph("", "untried: it can happen, but this test cannot cause it; so far: right under the other faults")
	}
	gaps := t.Gaps()
	for _, g := range gaps[:min(len(gaps), shownGaps)] {
		paragraph("NOT PROVED: ", strings.TrimSuffix(g.Words+": "+g.Reason, ": "))
	}
	if len(gaps) > shownGaps {
		fmt.Fprintf(&b, "NOT PROVED: %d more, see the page\n", len(gaps)-shownGaps)
	}
	return b.String()
}

// legend explains the words in the cells.
func (t *Table) legend() []string {
	all := []string{strings.TrimSuffix("no: not in any way that was tried; n/a: cannot happen; "+t.Busy(), "; ")}
	for c := range t.cells() {
		text := ""
		switch e := holders(c); {
		case e.Text == onlySimulated:
			text = "(sim): only in the simulation; the saved run held"
		case e.Text == byKnownBug:
			text = "(bug): " + clean.Line(c.knownWords(), 2*width)
		case c.Answer.failed() && c.Search.Only != nil:
			text = "(" + c.Search.Only.Short + "): only " + c.Search.Only.Words
		}
		if text != "" && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return all
}

// terminalLines returns the texts of all tables. The names of the locks also separate the tables. A line with one
// text is a sentence.
func (t *Table) terminalLines() [][]string {
	var all [][]string
	for _, g := range t.answers() {
		if g.Question == smallestQuestion {
			all = append(all, t.linesByLock(g)...)
			continue
		}
		differing, folded := fold(g.Lines, len(t.Locks))
		if differing == nil {
			all = append(all, []string{g.Question})
		} else {
			all = append(all, t.headLines(g.Question)...)
		}
		all = slices.Concat(all, differing, folded)
	}
	return all
}

func (t *Table) headLines(question string) [][]string {
	heads, variants := []string{""}, []string{question}
	for _, l := range t.Locks {
		heads = append(heads, clean.Text(cmp.Or(l.Head, l.Name)))
		variants = append(variants, clean.Text(l.Variant))
	}
	return [][]string{heads, variants}
}

// linesByLock turns a table of one line, because its cells are too long for columns.
func (t *Table) linesByLock(g Grid) [][]string {
	all := [][]string{{g.Question + " The fewest faults at once, without a paused holder"}}
	who, what := clauses(t.Locks, func(l *Lock) string {
		e := g.Lines[0].Entries[slices.Index(t.Locks, l)]
		return strings.TrimSuffix(e.Text+": "+e.Detail, ": ")
	})
	for i := range who {
		all = append(all, []string{"  " + clean.Text(who[i]+", "+what[i])})
	}
	return all
}

// narrowRight stands for rightIfTried in a column, which must stay as narrow as its other cells.
const narrowRight = "ok so far"

// fold returns the lines in which the columns differ. The others become one sentence for each answer.
func fold(lines []Line, locks int) (differing, folded [][]string) {
	var answers []string
	titles := map[string][]string{}
	for _, line := range lines {
		var texts []string
		for _, e := range line.Entries {
			texts = append(texts, e.Text)
		}
		answer, shared := sharedAnswer(texts)
		if locks == 1 || !shared {
			for i := range texts {
				texts[i] = strings.Replace(texts[i], rightIfTried, narrowRight, 1)
			}
			differing = append(differing, append([]string{"  " + line.Title}, texts...))
			continue
		}
		if titles[answer] == nil {
			answers = append(answers, answer)
		}
		titles[answer] = append(titles[answer], line.Title)
	}
	for _, answer := range answers {
		folded = append(folded, []string{"  " + answer + " for all: " + strings.Join(titles[answer], "; ")})
	}
	return differing, folded
}

// sharedAnswer returns the text that is true of all columns, if there is one.
func sharedAnswer(texts []string) (string, bool) {
	distinct := slices.Compact(slices.Sorted(slices.Values(texts)))
	if slices.Equal(distinct, []string{dataRight, rightIfTried}) {
		return rightIfTried, true
	}
	return texts[0], len(distinct) == 1
}

// writeBlocks aligns the texts. Each block repeats the first text of each line. Only the first has the sentences.
func writeBlocks(b *strings.Builder, lines [][]string, room int) {
	const gap = 2
	widths := make([]int, len(slices.MaxFunc(lines, func(a, b []string) int { return len(a) - len(b) })))
	for _, line := range lines {
		for i := 0; i < len(line) && len(line) > 1; i++ {
			widths[i] = max(widths[i], utf8.RuneCountInString(line[i]))
		}
	}
	for first, end := 1, 1; first == 1 || first < len(widths); first = max(end, 2) {
		used := widths[0]
		for end = first; end < len(widths) && (end == first || used+gap+widths[end] <= room); end++ {
			used += gap + widths[end]
		}
		if first > 1 {
			b.WriteByte('\n')
		}
		for _, line := range lines {
			if len(line) == 1 {
				if first == 1 {
					b.WriteString(report.Wrapped(line[0]+"\n", width))
				}
				continue
			}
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
