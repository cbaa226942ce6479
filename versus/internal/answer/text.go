package answer

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"lockchaos/report/clean"
	"lockchaos/versus/internal/result"
)

const (
	width      = 100
	titleWidth = 30 // a longer title of a line continues on the next
	shownGaps  = 3
)

// screen collects the text for a terminal.
type screen struct {
	strings.Builder
	locks []*result.Lock
	room  int // the width for tables
}

// Terminal writes the steps for a user's own columns, the advice, and the tables that it rests on. columns is the
// width of the terminal, or 0. With verbose, it writes all main tables, and all steps and settings.
func (a *Answer) Terminal(w io.Writer, columns int, verbose bool) error {
	t := a.Table
	s := &screen{locks: t.Locks, room: max(width, columns)}
	users, others := allChanges(t)
	for _, x := range users {
		s.changes(x)
	}
	for i, p := range where(advice(t), func(p point) bool { return verbose || !p.isDetail }) {
		s.item(fmt.Sprintf("%d. ", i+1), p.Text)
		s.items("   - ", p.Items)
		s.WriteByte('\n')
	}
	s.someOf("Note", warnings(t))
	s.section(heading(t))
	if verbose {
		s.grids(footnoted(mainGrids(t)))
		s.smallest(t)
	} else {
		s.grids(shortGrids(t))
	}
	s.section("Legend", legend(t)...)
	s.section("The columns", setups(t)...)
	if verbose {
		for _, x := range others {
			s.changes(x)
		}
		s.someOf("Settings that are no defaults", ourSettings(t))
		s.someOf(interventionsTitle, a.Interventions)
	}
	s.gaps(Gaps(t), verbose)
	if !verbose {
		s.item("", "-v adds where each lock is safer, what closes a YES, all tables, and what only a test run does.")
	}
	if command, _ := howOften(t); command != "" {
		s.command("", "how often", command)
	}
	_, err := io.WriteString(w, s.String())
	return err
}

// item wraps a text behind a head, but breaks no line within backticks.
func (s *screen) item(head, text string) {
	const glue = "\x00" // clean.Text leaves none
	glued := withCode(text, func(plain string) string { return plain }, func(code string) string { return "`" + strings.ReplaceAll(code, " ", glue) + "`" })
	s.WriteString(strings.ReplaceAll(hang(head, wrapped(glued, width-len(head))), glue, " "))
}

// wrapped breaks a text into lines of at most some columns.
func wrapped(text string, columns int) (lines []string) {
	for word := range strings.FieldsSeq(text) {
		if last := len(lines) - 1; last >= 0 && utf8.RuneCountInString(lines[last]+" "+word) <= columns {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}

func hang(head string, lines []string) string {
	return head + strings.Join(lines, "\n"+strings.Repeat(" ", len(head))) + "\n"
}

func (s *screen) items(head string, texts []string) {
	for _, text := range texts {
		s.item(head, text)
	}
}

func (s *screen) section(title string, texts ...string) {
	s.item("", title)
	s.items("  - ", texts)
	s.WriteByte('\n')
}

// someOf is like section, but writes nothing without texts.
func (s *screen) someOf(title string, texts []string) {
	if texts != nil {
		s.section(title, texts...)
	}
}

// command keeps its line whole, so that it can be copied.
func (s *screen) command(indent, name, command string) {
	fmt.Fprintf(s, "%s%s: %s\n", indent, name, clean.Text(command))
}

func (s *screen) changes(x changes) {
	s.item("", x.Title)
	s.items("  ", x.Intro)
	if x.Safeguards != nil {
		s.item("  ", stepsNote)
	}
	for _, r := range x.Safeguards {
		s.WriteByte('\n')
		s.item("  "+r.Letter+". ", r.Title)
		s.items("     Closes: ", r.Closes)
		s.items("     Replaces: ", sentences(r.Replaces))
		s.item("     Price:  ", r.Price)
		for i, step := range r.Steps {
			s.item(fmt.Sprintf("     %d. ", i+1), step)
		}
		s.items("     Not tested: ", r.Untested)
	}
	if x.Rest != nil || x.Command != "" {
		s.WriteByte('\n')
	}
	s.items("  ", x.Rest)
	if x.Command != "" {
		s.command("  ", "all changes together", x.Command)
	}
	s.WriteByte('\n')
}

func (s *screen) gaps(gaps []Gap, all bool) {
	for i, g := range gaps {
		if i == shownGaps && !all {
			fmt.Fprintf(s, "NOT PROVED: %d more, see the page\n", len(gaps)-i)
			return
		}
		s.item("NOT PROVED: ", strings.TrimSuffix(g.Words+": "+g.Reason, ": "))
	}
}

// smallest has a line for each lock, because its cells are too long for columns.
func (s *screen) smallest(t *result.Table) {
	if isSearched(t) {
		s.section(smallestQuestion+" The fewest faults at once, without a paused holder", byLock(t.Locks, func(l *result.Lock) string {
			e := smallest(l)
			return strings.TrimSuffix(e.Text+", "+e.Detail, ", ")
		})...)
	}
}

const gap = 2

// grids aligns the columns of several tables. Locks that do not fit beside the others follow in further blocks.
func (s *screen) grids(all []Grid) {
	var tables [][][]string
	widths := make([]int, 1+len(s.locks))
	for _, g := range all {
		lines := s.texts(g)
		for _, line := range lines {
			for i, text := range line {
				widths[i] = max(widths[i], utf8.RuneCountInString(text))
			}
		}
		tables = append(tables, lines)
	}
	for i, lines := range tables {
		for first, end := 1, 1; first < len(widths); first = end {
			for used := widths[0]; end < len(widths) && (end == first || used+gap+widths[end] <= s.room); end++ {
				used += gap + widths[end]
			}
			s.block(lines, widths, first, end)
		}
		for _, note := range all[i].Footnotes {
			number, text, _ := strings.Cut(note, " ")
			s.item(number+" ", text)
		}
		if all[i].Footnotes != nil {
			s.WriteByte('\n')
		}
	}
}

// texts returns the lines of a table, each with its title and a text for each lock.
func (s *screen) texts(g Grid) [][]string {
	variants := each(s.locks, func(l *result.Lock) string { return clean.Text(l.Variant) })
	heads := each(s.locks, func(l *result.Lock) string { return clean.Text(head(l)) })
	all := [][]string{append([]string{""}, heads...), append([]string{g.Question}, variants...)}
	for _, line := range g.Lines {
		entries := each(line.Entries, func(e Entry) string { return e.Text })
		indent := "  "
		for _, title := range wrapped(clean.Text(line.Title), titleWidth-len(indent)) {
			all = append(all, append([]string{indent + title}, entries...))
			indent, entries = "    ", make([]string, len(entries))
		}
	}
	return all
}

// block writes the titles, and the columns from first to before end.
func (s *screen) block(lines [][]string, widths []int, first, end int) {
	for _, line := range lines {
		text := fmt.Sprintf("%-*s", widths[0]+gap, line[0])
		for i := first; i < end; i++ {
			text += fmt.Sprintf("%-*s", widths[i]+gap, line[i])
		}
		s.WriteString(strings.TrimRight(text, " ") + "\n")
	}
	s.WriteByte('\n')
}
