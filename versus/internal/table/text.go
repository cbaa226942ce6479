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
	height    = 29 // one more line names the page
	shownGaps = 3
)

// screen collects the text for a terminal.
type screen struct {
	strings.Builder
	room int // the width for tables
}

func (s *screen) paragraphs(texts ...string) {
	for _, text := range sentences(slices.Clone(texts)...) {
		s.WriteString(report.Wrapped(clean.Text(text)+"\n", width))
	}
}

// Terminal writes the advice, the table of failures, and a line each for outage and cost. Locks that do not fit
// beside the others follow in further blocks. columns is the width of the terminal, or 0.
func (t *Table) Terminal(w io.Writer, columns int) error {
	text := t.roomy(columns)
	if strings.Count(text, "\n") > height {
		text = t.tight(columns)
	}
	_, err := io.WriteString(w, text)
	return err
}

// begin returns a screen with the advice.
func (t *Table) begin(columns int) *screen {
	s := &screen{room: max(width, columns)}
	for i, step := range t.advice() {
		s.paragraphs(fmt.Sprintf("%d. %s", i+1, step))
	}
	return s
}

func (t *Table) roomy(columns int) string {
	s := t.begin(columns)
	s.WriteByte('\n')
	s.paragraphs(t.Heading())
	failures := folded(t.holdersGrid())
	writeBlocks(&s.Builder, t.briefLines(failures), s.room)
	s.paragraphs(strings.Join(append(failures.Footnotes, t.legend()...), "; "))
	s.paragraphs(t.ownSettings("-v")...)
	t.writeEnd(s, shownGaps)
	return s.String()
}

// tight has each failure and each condition of roomy. It shortens the heading, and only counts the rows that broke
// no lock, which leaves room for the legend.
func (t *Table) tight(columns int) string {
	s := t.begin(columns)
	g := t.holdersGrid()
	g.Lines = slices.DeleteFunc(g.Lines, brokeNoLock)
	failures := folded(g)
	rest := fmt.Sprintf("  no failure in %d more rows (%s)", len(t.Rows)-len(g.Lines), strings.Join(t.legend(), "; "))
	lines := t.briefLines(failures, []string{rest})
	place, _, _ := strings.Cut(t.Heading(), ":")
	lines[0][0] = fmt.Sprintf("%s, TTL %s", place, t.Settings.TTL)
	writeBlocks(&s.Builder, lines, s.room)
	s.paragraphs(strings.Join(failures.Footnotes, "; "))
	s.paragraphs(t.ownSettings("-v")...)
	t.writeEnd(s, shownGaps)
	return s.String()
}

func brokeNoLock(l Line) bool {
	return !slices.ContainsFunc(l.Entries, func(e Entry) bool { return e.Text != notSeen && e.Text != prevented && e.Text != impossible })
}

func (t *Table) briefLines(failures digest, rest ...[]string) [][]string {
	lines := slices.Concat(t.headLines(failures.Question), failures.texts(), rest)
	for _, line := range t.prices() {
		lines = append(lines, line.texts(""))
	}
	return lines
}

// Verbose is like Terminal, but writes all main tables, and the settings of each column.
func (t *Table) Verbose(w io.Writer, columns int) error {
	s := t.begin(columns)
	s.WriteByte('\n')
	s.paragraphs(t.Heading())
	for _, g := range t.answers() {
		d := footnoted(g)
		lines := append(t.headLines(g.Question), d.texts()...)
		if g.Question == smallestQuestion {
			lines = t.linesByLock(g)
		}
		writeBlocks(&s.Builder, lines, s.room)
		s.paragraphs(d.Footnotes...)
		s.WriteByte('\n')
	}
	s.paragraphs(t.protection(), strings.Join(t.legend(), "; "))
	s.paragraphs(t.Columns()...)
	s.paragraphs(t.SettingsTaken()...)
	t.writeEnd(s, len(t.Gaps()))
	_, err := io.WriteString(w, s.String())
	return err
}

func (t *Table) writeEnd(s *screen, mostGaps int) {
	s.paragraphs(t.warnings()...)
	gaps := t.Gaps()
	for _, g := range gaps[:min(len(gaps), mostGaps)] {
		s.paragraphs("NOT PROVED: " + strings.TrimSuffix(g.Words+": "+g.Reason, ": "))
	}
	if len(gaps) > mostGaps {
		fmt.Fprintf(s, "NOT PROVED: %d more, see the page\n", len(gaps)-mostGaps)
	}
	s.paragraphs(t.LinesToChange()...)
}

// texts returns the lines for writeBlocks. A line with one text is a sentence.
func (d digest) texts() (all [][]string) {
	for _, line := range d.Lines {
		all = append(all, line.texts("  "))
	}
	for _, s := range d.Shared {
		all = append(all, []string{"  " + s.Text + " for all: " + clean.Text(strings.Join(s.Titles, "; "))})
	}
	return all
}

// narrowRight stands for rightIfTried in a column, which must stay as narrow as its other cells.
const narrowRight = "ok so far"

func (l Line) texts(indent string) []string {
	all := []string{indent + clean.Text(l.Title)}
	for _, e := range l.Entries {
		all = append(all, strings.Replace(e.Text, rightIfTried, narrowRight, 1))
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
