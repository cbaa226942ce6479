package report

import (
	"math"
	"strings"
	"unicode/utf8"

	"lockchaos/internal/text/prose"
)

func pad(s string, width int) string {
	return s + strings.Repeat(" ", max(0, width-utf8.RuneCountInString(s)))
}

// Columns aligns the cells of rows, and wraps the text in the last column at width. A width of 0
// means that the output is not a terminal, so no line is wrapped.
func Columns(rows [][]string, width int) string {
	if width == 0 {
		width = math.MaxInt
	}
	var widths []int
	for _, row := range rows {
		for i, cell := range row[:len(row)-1] {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	var b strings.Builder
	for _, row := range rows {
		head := "  "
		for i, cell := range row[:len(row)-1] {
			head += pad(cell, widths[i]) + "  "
		}
		b.WriteString(hanging(width, head, utf8.RuneCountInString(head), row[len(row)-1]))
	}
	return b.String()
}

// hanging returns head and text, wrapped at width. All lines except the first are indented. indent is
// the number of spaces.
func hanging(width int, head string, indent int, text string) string {
	lines := prose.Wrap(text, width-utf8.RuneCountInString(head))
	if len(lines) > 1 {
		lines = append(lines[:1], prose.Wrap(strings.Join(lines[1:], " "), width-indent)...)
	}
	return head + strings.Join(lines, "\n"+strings.Repeat(" ", indent)) + "\n"
}

// Wrapped wraps lines that are longer than width. It leaves "repeat:" lines whole, so that their
// commands can be copied. A width of 0 means that the output is not a terminal.
func Wrapped(text string, width int) string {
	if width == 0 {
		return text
	}
	var b strings.Builder
	for line := range strings.Lines(text) {
		words := strings.TrimLeft(line, " ")
		if utf8.RuneCountInString(line)-1 <= width || strings.HasPrefix(words, "repeat: ") {
			b.WriteString(line)
			continue
		}
		indent := len(line) - len(words)
		b.WriteString(hanging(width, line[:indent], indent+2, words))
	}
	return b.String()
}
