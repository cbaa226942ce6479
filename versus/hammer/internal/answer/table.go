package answer

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"lockchaos/checker/oracle"
	"lockchaos/report"
	"lockchaos/report/clean"
	"lockchaos/versus/hammer/internal/tally"
)

// column is one column of the table. above is the first line of its head in a terminal.
type column struct {
	above, head string
	isNumber    bool
	cell        func(*tally.Row) string
}

const (
	width    = 100
	maxWords = 400
)

func columns(r *tally.Result) []column {
	number := func(head string, of func(*tally.Row) int64) column {
		return column{head: head, isNumber: true, cell: func(row *tally.Row) string { return fmt.Sprint(of(row)) }}
	}
	added := func(row *tally.Row) int64 { return row.Added }
	all := []column{number("added", added), number("counter", func(row *tally.Row) int64 { return row.Value }), {head: "lost", cell: lost}}
	data := "the counter"
	if !r.Settings.IsCounter() {
		all, data = []column{number("writes", added), number("damage", func(row *tally.Row) int64 { return int64(row.Damage) })}, "the data"
	}
	return append(all,
		column{head: "refused", isNumber: true, cell: refused},
		column{above: "longest", head: "outage", isNumber: true, cell: func(row *tally.Row) string { return tally.Seconds(row.Outage.Length) }},
		column{above: "Porcupine's verdict on", head: "the lock", cell: onLock},
		column{head: data, cell: onData},
	)
}

func lost(row *tally.Row) string {
	if row.Lost == 0 || row.Added == 0 {
		return fmt.Sprint(row.Lost)
	}
	percent := 100 * float64(row.Lost) / float64(row.Added)
	if percent < 1 {
		return fmt.Sprintf("%d (<1 %%)", row.Lost)
	}
	return fmt.Sprintf("%d (%.0f %%)", row.Lost, percent)
}

func refused(row *tally.Row) string {
	if row.Refused == 0 && !row.Guarded {
		return "-"
	}
	return fmt.Sprint(row.Refused)
}

const noAnswer = "no answer"

func onLock(row *tally.Row) string {
	switch {
	case row.Holders == oracle.AnswerIllegal:
		return fmt.Sprintf("two holders, %d×", row.TwoHolders)
	case row.Holders == oracle.AnswerOK && row.Added > 0:
		return "one holder"
	}
	return noAnswer
}

func onData(row *tally.Row) string {
	switch {
	case row.Wrong != nil:
		return "wrong"
	case row.Data == oracle.AnswerOK && row.Added > 0:
		return "linearizable"
	}
	return noAnswer
}

// grid lays out some columns for a terminal. If they would be too wide, the name of each lock gets a line of its own.
func grid(r *tally.Result, all []column) string {
	text := layOut(r, all, false)
	for line := range strings.Lines(text) {
		if utf8.RuneCountInString(line)-1 > width {
			return layOut(r, all, true)
		}
	}
	return text
}

func layOut(r *tally.Result, all []column, namesAbove bool) string {
	lines := make([]string, 2+len(r.Rows))
	addColumn := func(above string, cells []string, isNumber bool) {
		wide := 0
		for _, cell := range cells {
			wide = max(wide, utf8.RuneCountInString(cell))
		}
		if isNumber {
			wide = max(wide, len(above))
		}
		if above != "" { // it may reach over the next column
			lines[0] = fmt.Sprintf("%-*s%s", utf8.RuneCountInString(lines[1]), lines[0], above)
		}
		if !isNumber {
			wide = -wide
		}
		for i, cell := range cells {
			lines[1+i] += fmt.Sprintf("%*s  ", wide, cell)
		}
	}
	locks, labels, headings := []string{""}, []string{""}, map[int]string{}
	for i, row := range r.Rows {
		name := clean.Line(row.Lock, width-1)
		switch {
		case i > 0 && r.Rows[i-1].Lock == row.Lock:
			name = ""
		case namesAbove:
			headings[2+i], name = name+"\n", ""
		}
		locks, labels = append(locks, name), append(labels, clean.Line(row.Label, width/4))
	}
	addColumn("", locks, false)
	addColumn("", labels, false)
	for _, c := range all {
		cells := []string{c.head}
		for _, row := range r.Rows {
			cells = append(cells, c.cell(row))
		}
		addColumn(c.above, cells, c.isNumber)
	}
	var b strings.Builder
	for i, line := range lines {
		b.WriteString(headings[i] + strings.TrimRight(line, " ") + "\n")
	}
	return b.String()
}

// Terminal writes the answer. dir is the folder of the call, and room the width of the terminal or 0.
func Terminal(w io.Writer, r *tally.Result, dir string, room int) error {
	if room == 0 || room > width {
		room = width
	}
	prose := func(paragraphs ...string) (text string) {
		for _, p := range paragraphs {
			if p != "" {
				text += report.Wrapped(clean.Line(p, 2*maxWords)+"\n", room)
			}
		}
		return text
	}
	got := prose(faults(r))
	if head, list, _ := strings.Cut(faults(r), ": "); strings.Count(got, "\n") > 1 { // a count must stay with its noun
		got = head + ":\n" + prose("  "+list)
	}
	text := prose(packed(experiment(r), room)...) + got + "\n" + grid(r, columns(r)) + "\n" +
		prose(firstIncident(r), meaning(r), worstProblem(r)) + prose(packed(notes(r), room)...) +
		"page: " + filepath.Join(dir, tally.Page) + "\nrepeat: " + r.Command + "\n"
	_, err := io.WriteString(w, clean.Text(text))
	return err
}

// packed joins sentences while they fit into one line.
func packed(sentences []string, room int) (lines []string) {
	for _, s := range sentences {
		if n := len(lines); n > 0 && utf8.RuneCountInString(lines[n-1]+" "+s) <= room {
			lines[n-1] += " " + s
		} else {
			lines = append(lines, s)
		}
	}
	return lines
}

// worstProblem returns one short problem, or "". The page has all.
func worstProblem(r *tally.Result) string {
	all := problems(r)
	if all == nil {
		return ""
	}
	words := clean.Line(all[0], 8*width/5)
	if len(all) > 1 {
		words += fmt.Sprintf(" The page has %d more.", len(all)-1)
	}
	return words
}

// SoFar returns the counts of a call that still runs, cut to the width of a terminal.
func SoFar(r *tally.Result, running time.Duration, room int) string {
	moving := slices.DeleteFunc(columns(r), func(c column) bool {
		return !slices.Contains([]string{"added", "counter", "writes", "refused"}, c.head)
	})
	text := fmt.Sprintf("%d workers hammer each lock for %s. Running for %s; Ctrl-C ends it.",
		r.Settings.Workers, span(r.Settings.For), span(running.Truncate(time.Second))) + "\n" + grid(r, moving)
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
	line := func(cells []string) {
		for _, cell := range cells {
			b.WriteString("| " + escaped(cell) + " ")
		}
		b.WriteString("|\n")
	}
	fmt.Fprintf(&b, "%s %s\n\n", escaped(heading(r)), escaped(faults(r)))
	heads := append([]string{"lock", "guard"}, heads(r)...)
	line(heads)
	b.WriteString(strings.Repeat("| --- ", len(heads)) + "|\n")
	for _, row := range r.Rows {
		line(append([]string{row.Lock, row.Label}, cells(r, row)...))
	}
	for _, p := range slices.Concat([]string{firstIncident(r), meaning(r)}, problems(r), []string{strings.Join(notes(r), " "), "Repeat: " + r.Command}) {
		if p != "" {
			b.WriteString("\n" + escaped(p) + "\n")
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// heads returns the heads of the columns, each on one line.
func heads(r *tally.Result) (all []string) {
	above := ""
	for _, c := range columns(r) {
		if c.above != "" {
			above = c.above + " "
		}
		all = append(all, above+c.head)
	}
	return all
}

func cells(r *tally.Result, row *tally.Row) (all []string) {
	for _, c := range columns(r) {
		all = append(all, c.cell(row))
	}
	return all
}

func escaped(text string) string { return report.EscapeMarkdown(clean.Line(text, maxWords)) }
