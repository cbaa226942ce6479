package answer

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/duration"
	"lockchaos/internal/markdown"
	"lockchaos/internal/plural"
	"lockchaos/report"
	"lockchaos/report/clean"
)

// This file lays out the answer for a terminal, and as Markdown.

const (
	width        = 80
	maxWords     = 400
	maxLabel     = 44
	cellWidth    = 11 // at least
	longCell     = 13
	shortJournal = 20 // entries
)

func length(text string) int { return utf8.RuneCountInString(text) }

func (l line) indented() string { return strings.Repeat("  ", l.Depth) + clean.Line(l.Label, maxLabel) }

func (l line) cell(i int) cell {
	if l.Cells == nil {
		return cell{}
	}
	return l.Cells[i]
}

// grid lays out blocks of lines, with a column for each lock. Columns that do not fit get a further table.
func (t table) grid(corner string, blocks [][]line, room int) string {
	lines := slices.Concat(blocks...)
	left := length(corner)
	for _, l := range lines {
		left = max(left, length(l.indented()))
	}
	heads, key := t.heads(room - left - 2)
	tops := make([]string, len(heads))
	widths, all := columnWidths(tops, heads, lines)
	if left+all > room { // a name of two words gets two lines
		for i, head := range heads {
			if top, rest, ok := strings.Cut(head, " "); ok && length(head) > longCell {
				tops[i], heads[i] = top, rest
			}
		}
		widths, _ = columnWidths(tops, heads, lines)
	}
	var tables []string
	for from, to := 0, 0; from < len(heads); from = to {
		for used := left; to < len(heads) && (to == from || used+2+widths[to] <= room); to++ {
			used += 2 + widths[to]
		}
		row := func(label string, text func(column int) string) string {
			all := fmt.Sprintf("%-*s", left, label)
			for i := from; i < to; i++ {
				all += fmt.Sprintf("  %*s", widths[i], text(i))
			}
			return strings.TrimRight(all, " ") + "\n"
		}
		var parts []string
		for _, block := range blocks {
			text := ""
			for _, l := range block {
				text += row(l.indented(), func(i int) string { return l.cell(i).Text })
				if counts := row("", func(i int) string { return l.cell(i).Count }); counts != "\n" {
					text += counts
				}
			}
			parts = append(parts, text)
		}
		top := strings.TrimPrefix(row("", func(i int) string { return tops[i] }), "\n")
		tables = append(tables, top+row(corner, func(i int) string { return heads[i] })+strings.Join(parts, "\n"))
	}
	return key + strings.Join(tables, "\n")
}

// columnWidths also returns their sum, with the space between them.
func columnWidths(tops, heads []string, lines []line) (widths []int, all int) {
	for i, head := range heads {
		w := max(cellWidth, length(tops[i]), length(head))
		for _, l := range lines {
			w = max(w, length(l.cell(i).Text), length(l.cell(i).Count))
		}
		widths, all = append(widths, w), all+2+w
	}
	return widths, all
}

// heads returns the names of the locks. A name that is longer than most becomes a letter, which key explains.
func (t table) heads(most int) (all []string, key string) {
	const managed = " (nodes=managed)"
	allManaged := !slices.ContainsFunc(t.locks, func(l *tally.Lock) bool { return !strings.HasSuffix(l.Name, managed) })
	for i, l := range t.locks {
		name := clean.Line(l.Name, maxWords)
		if allManaged {
			name = strings.TrimSuffix(name, managed)
		}
		if length(name) > most {
			short := fmt.Sprintf("lock %d", i+1)
			key, name = key+short+": "+name+"\n", short
		}
		all = append(all, name)
	}
	if key != "" {
		key = report.Wrapped(key, width) + "\n"
	}
	return all, key
}

// Terminal writes the answer. dir is the folder of the call, and room the width of the terminal or 0.
func Terminal(w io.Writer, r *tally.Result, dir string, room int) error {
	if room == 0 || room > width {
		room = width
	}
	t := tableOf(r)
	var parts []string
	prose := func(paragraphs ...string) {
		text := ""
		for _, p := range paragraphs {
			if codeOf(p) != "" {
				text += p + "\n"
			} else if p != "" {
				text += report.Wrapped(clean.Line(p, 2*maxWords)+"\n", room)
			}
		}
		if text != "" {
			parts = append(parts, text)
		}
	}
	prose(heading(r))
	parts = append(parts, t.grid(t.corner(), t.blocks(), max(room, width*3/4)))
	for _, group := range t.paragraphs() {
		prose(group...)
	}
	parts = append(parts, "page: "+filepath.Join(dir, tally.Page)+"\nrepeat: "+r.Command+"\n"+next(r))
	_, err := io.WriteString(w, clean.Text(strings.Join(parts, "\n")))
	return err
}

// next points from the staged faults to the random ones.
func next(r *tally.Result) string {
	if len(r.Kinds()) == 0 || r.Staging != nil {
		return ""
	}
	return "next: these faults were staged. --faults random finds what nobody staged.\n"
}

// paragraphs returns all text after the table, in groups.
func (t table) paragraphs() [][]string {
	all := [][]string{t.meanings(), t.conditions(), append(t.onBareMajorities(), t.onLostReleases()...), problems(t.r), t.untested(), t.journal(shortJournal)}
	all = slices.Concat(all, t.ends(), t.comebacks())
	for _, p := range t.conclusion() {
		all = append(all, []string{p})
	}
	return append(all, []string{firstIncident(t.r)}, t.files(), append([]string{t.reach()}, notes(t.r)...))
}

// Takes says how long a hammer will take.
func Takes(expected time.Duration) string {
	if expected < 2*time.Minute {
		return "This test takes about " + duration.Exact(expected.Round(5*time.Second)) + "."
	}
	return "This test takes about " + duration.Exact(expected.Round(time.Minute)) + "."
}

// Progress is one line for a log. The current round has some runs, of which some have begun.
func Progress(r *tally.Result, begun, runs int, running time.Duration) string {
	if r.IsRandom() {
		return fmt.Sprintf("after %s: %s. %s", duration.Exact(running.Truncate(time.Second)), roundsDone(r), r.Sums())
	}
	words := fmt.Sprintf("after %s: round %d has begun %d of its %s.", duration.Exact(running.Truncate(time.Second)), r.Rounds+1, begun, plural.Count(runs, "run"))
	return strings.TrimSpace(words + " " + r.Sums())
}

// SoFar returns the counts of a call that still runs, cut to the width of a terminal. expected may be 0.
func SoFar(r *tally.Result, expected, running time.Duration, room int) string {
	t := tableOf(r)
	text := fmt.Sprintf("Running for %s; Ctrl-C ends it.\n", duration.Exact(running.Truncate(time.Second))) + t.grid("", [][]line{t.counts()}, room)
	if r.IsRandom() {
		text += roundsDone(r) + ".\n"
	}
	if expected > 0 {
		text = Takes(expected) + " " + text
	}
	var b strings.Builder
	for line := range strings.Lines(text) {
		letters := []rune(strings.TrimSuffix(line, "\n"))
		b.WriteString(string(letters[:min(len(letters), room-1)]) + "\n")
	}
	return b.String()
}

// Markdown writes the answer for a pull request or a wiki.
func Markdown(w io.Writer, r *tally.Result) error {
	var b strings.Builder
	t := tableOf(r)
	titles := []string{t.corner()}
	for _, l := range t.locks {
		titles = append(titles, l.Name)
	}
	b.WriteString(escaped(heading(r)) + "\n\n" + markdown.HeadOfNumbers(titles...))
	for _, l := range slices.Concat(t.blocks()...) {
		cells := make([]string, len(titles))
		cells[0] = strings.Repeat("&emsp;", l.Depth) + escaped(l.Label)
		for i, c := range l.Cells {
			cells[i+1] = escaped(strings.TrimSpace(c.Text + " " + c.Count))
		}
		b.WriteString(markdown.Row(cells...))
	}
	for _, p := range append(slices.Concat(t.paragraphs()...), "Repeat: "+r.Command) {
		if codeOf(p) != "" {
			b.WriteString("\n" + codeIndent + clean.Line(codeOf(p), maxWords) + "\n")
		} else if p != "" {
			b.WriteString("\n" + escaped(strings.TrimSpace(p)) + "\n")
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func escaped(text string) string { return markdown.Text(clean.Line(text, 2*maxWords)) }
