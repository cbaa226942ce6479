package sequence

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/history"
	"lockchaos/internal/text/lists"
)

// InFull returns the commands of the trace of a finding without any abbreviation, and the texts of their scripts.
// In a command, <script 1> stands for the first of these texts.
func InFull(h *history.History, f *checker.Finding) (commands string, scripts []string) {
	var last int64
	for _, s := range Of(h, f) {
		last = max(last, s.Last)
	}
	var b strings.Builder
	for _, e := range h.Events[:last] {
		if e.Kind != history.Note || e.Code != history.CodeCommand {
			continue
		}
		text := e.Text
		scripts = lists.AppendNew(scripts, e.Script)
		if _, arguments, ok := strings.Cut(text, "}"); ok && e.Script != "" {
			text = fmt.Sprintf("EVAL <script %d> %d%s", slices.Index(scripts, e.Script)+1, e.Value, arguments)
		} else if e.Script != "" { // a statement of SQL
			text = fmt.Sprintf("<script %d> %s", slices.Index(scripts, e.Script)+1, text)
		}
		fmt.Fprintf(&b, "%7.1f ms  %s → %s: %s\n", float64(e.T)/float64(time.Millisecond), e.Host, e.Node, text)
	}
	return b.String(), scripts
}
