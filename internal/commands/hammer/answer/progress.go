package answer

import (
	"fmt"
	"time"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/progress"
)

// This file words a hammer that still runs.

// Glimpse is what the workers of a run have been told so far: the number of accepted writes, and the value after the last.
type Glimpse struct{ Added, Value int64 }

// Takes says how long a hammer will take. more is what a client that recovers slowly adds, or 0.
func Takes(expected, more time.Duration) string {
	if more > 0 {
		return "This test takes about " + progress.Rounded(expected) + ", or up to " + progress.Rounded(expected+more) + " if a client recovers slowly."
	}
	return "This test takes about " + progress.Rounded(expected) + "."
}

// ControlsTake announces the rounds in which the parts of a combination are injected alone.
func ControlsTake(expected time.Duration) string {
	return "A combination gave no second holder, so its faults now run alone. That takes about " + progress.Rounded(expected) + "."
}

// WritesSoFar has the writes of a call that still runs. It judges nothing. runs has the runs that are under way, by
// the index of their row.
func WritesSoFar(r *tally.Result, runs map[int]Glimpse) *document.Table {
	t := &document.Table{Corner: "So far", Columns: []document.Column{{Name: "writes"}}, Groups: [][]document.Row{nil}}
	if r.Settings.IsCounter() {
		t.Columns = append(t.Columns, document.Column{Name: "counter"})
	}
	for i, row := range r.Rows {
		cells := []document.Cell{{Text: fmt.Sprint(row.Added + runs[i].Added)}, {Text: fmt.Sprint(row.Value + runs[i].Value)}}
		t.Groups[0] = append(t.Groups[0], document.Row{Indent: 1, Label: row.Lock + ", " + row.Label, Cells: cells[:len(t.Columns)]})
	}
	return t
}
