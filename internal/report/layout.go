package report

import (
	"fmt"
	"math"
	"strings"
	"unicode/utf8"

	"lockchaos/internal/text/prose"
)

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
			head += fmt.Sprintf("%-*s  ", widths[i], cell)
		}
		indent := utf8.RuneCountInString(head)
		lines := prose.Wrap(row[len(row)-1], width-indent)
		b.WriteString(head + strings.Join(lines, "\n"+strings.Repeat(" ", indent)) + "\n")
	}
	return b.String()
}
