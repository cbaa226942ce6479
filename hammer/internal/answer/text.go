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
	width      = 80
	maxWords   = 400
	maxLabel   = 44
	cellWidth  = 11 // at least
	shortDiary = 20 // entries
)

func length(text string) int { return utf8.RuneCountInString(text) }

func (l line) indented() string { return strings.Repeat("  ", l.Depth) + clean.Line(l.Label, maxLabel) }

// grid lays out blocks of lines, with a column for each lock. Columns that do not fit get a further table.
func (t table) grid(corner string, blocks [][]line, room int) string {
	lines := slices.Concat(blocks...)
	left := length(corner)
	for _, l := range lines {
		left = max(left, length(l.indented()))
	}
	heads, key := t.heads(room - left - 3)
	widths := make([]int, len(heads))
	for i, head := range heads {
		widths[i] = max(cellWidth, length(head))
		for _, l := range lines {
			if l.Cells != nil {
				widths[i] = max(widths[i], length(l.Cells[i].Text))
			}
		}
	}
	var tables []string
	for from, to := 0, 0; from < len(heads); from = to {
		for used := left + len(forcedMark); to < len(heads) && (to == from || used+2+widths[to] <= room); to++ {
			used += 2 + widths[to]
		}
		row := func(label string, cells []cell) string {
			text := fmt.Sprintf("%-*s ", left, label)
			for i := from; i < min(to, len(cells)); i++ {
				text += fmt.Sprintf(" %*s%-1s", widths[i], cells[i].Text, cells[i].Mark)
			}
			return strings.TrimRight(text, " ") + "\n"
		}
		var top []cell
		for _, head := range heads {
			top = append(top, cell{Text: head})
		}
		var parts []string
		for _, block := range blocks {
			text := ""
			for _, l := range block {
				text += row(l.indented(), l.Cells)
			}
			parts = append(parts, text)
		}
		tables = append(tables, row(corner, top)+strings.Join(parts, "\n"))
	}
	return key + strings.Join(tables, "\n")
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
	parts = append(parts, t.grid(corner, t.blocks(), max(room, width*3/4)))
	prose(t.footnotes()...)
	prose(shortProblems(r)...)
	prose(t.diary(shortDiary)...)
	for _, paragraph := range t.comebacks() {
		prose(paragraph...)
	}
	prose(firstIncident(r))
	prose(t.bought()...)
	prose(t.notPrevented())
	prose(slices.Concat([]string{t.reach()}, notes(r))...)
	parts = append(parts, "page: "+filepath.Join(dir, tally.Page)+"\nrepeat: "+r.Command+"\n")
	_, err := io.WriteString(w, clean.Text(strings.Join(parts, "\n")))
	return err
}

// shortProblems returns the worst problems. The page has all.
func shortProblems(r *tally.Result) (short []string) {
	const most = 4
	all := problems(r)
	for _, p := range all[:min(most, len(all))] {
		short = append(short, clean.Line(p, 4*width))
	}
	if len(all) > most {
		short = append(short, "The page lists "+plural.Count(len(all)-most, "more problem")+".")
	}
	return short
}

// SoFar returns the counts of a call that still runs, cut to the width of a terminal.
func SoFar(r *tally.Result, running time.Duration, room int) string {
	t := tableOf(r)
	text := fmt.Sprintf("%d workers hammer each lock for %s. Running for %s; Ctrl-C ends it.\n",
		r.Settings.Workers, duration.Exact(r.Settings.For.Round(time.Second)), duration.Exact(running.Truncate(time.Second))) + t.grid("", [][]line{t.counts()}, room)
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
	titles := []string{corner}
	for _, l := range t.locks {
		titles = append(titles, l.Name)
	}
	b.WriteString(escaped(heading(r)) + "\n\n" + markdown.HeadOfNumbers(titles...))
	for _, l := range slices.Concat(t.blocks()...) {
		cells := make([]string, len(titles))
		cells[0] = strings.Repeat("&emsp;", l.Depth) + escaped(l.Label)
		for i, c := range l.Cells {
			cells[i+1] = escaped(c.Text + c.Mark)
		}
		b.WriteString(markdown.Row(cells...))
	}
	for _, p := range slices.Concat(t.footnotes(), problems(r), t.diary(shortDiary), slices.Concat(t.comebacks()...), []string{firstIncident(r)}, t.bought(), []string{t.notPrevented(), t.reach()}, notes(r), []string{"Repeat: " + r.Command}) {
		if codeOf(p) != "" {
			b.WriteString("\n" + codeIndent + clean.Line(codeOf(p), maxWords) + "\n")
		} else if p != "" {
			b.WriteString("\n" + escaped(strings.TrimSpace(p)) + "\n")
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func escaped(text string) string { return markdown.Text(clean.Line(text, maxWords)) }
