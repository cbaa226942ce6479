package answer

import (
	"fmt"
	"strings"
	"time"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/duration"
)

// This file words a hammer that still runs.

// Progress says how far a call has come.
type Progress struct {
	// Share is from 0 to 1. Left is 0 as long as it is unknown.
	Share float64
	Left  time.Duration
	// Spread is the factor by which Left may be too long or too short. Above 1, the words have a range.
	Spread float64
	// Doing names the current fault or step, or is "".
	Doing string
	// Runs has the runs that are under way, by the index of their row.
	Runs map[int]Glimpse
}

// Glimpse is what the workers of a run have been told so far: the number of accepted writes, and the value after the last.
type Glimpse struct{ Added, Value int64 }

func about(d time.Duration) string {
	switch {
	case d < 15*time.Second:
		return duration.Exact(max(time.Second, d.Round(time.Second)))
	case d < 2*time.Minute:
		return duration.Exact(d.Round(5 * time.Second))
	}
	return duration.Long(d + time.Second)
}

// Takes says how long a hammer will take. more is what a client that recovers slowly adds, or 0.
func Takes(expected, more time.Duration) string {
	if more > 0 {
		return "This test takes about " + about(expected) + ", or up to " + about(expected+more) + " if a client recovers slowly."
	}
	return "This test takes about " + about(expected) + "."
}

// ControlsTake announces the rounds in which the parts of a combination are injected alone.
func ControlsTake(expected time.Duration) string {
	return "A combination gave no second holder, so its faults now run alone. That takes about " + about(expected) + "."
}

// Line is for a log.
func (p Progress) Line() string {
	words := fmt.Sprintf("%d %% done", int(100*p.Share))
	switch {
	case p.Left == 0:
	case p.Spread > 1:
		left := float64(p.Left)
		words += ", " + about(time.Duration(left/p.Spread)) + " to " + about(time.Duration(left*p.Spread)) + " left"
	default:
		words += ", about " + about(p.Left) + " left"
	}
	return joined(words+".", p.Doing)
}

// SoFar returns the writes of a call that still runs, and a bar. It judges nothing. It leaves out the writes if they do
// not fit the terminal.
func SoFar(r *tally.Result, p Progress, columns, rows int) string {
	const barWide = 24
	filled := int(barWide * p.Share)
	bar := "[" + strings.Repeat("#", filled) + strings.Repeat("-", barWide-filled) + "] " + Progress{Share: p.Share, Left: p.Left, Spread: p.Spread}.Line()
	lines := []string{bar, joined(p.Doing, "Ctrl-C ends the test.")}
	var writes strings.Builder
	_ = document.Document{Blocks: one(writesSoFar(r, p))}.Terminal(&writes, document.Screen, columns-1) // a Builder takes everything
	if all := append(strings.Split(writes.String(), "\n"), lines...); len(all) < rows {
		lines = all
	}
	var text strings.Builder
	for _, line := range lines {
		letters := []rune(line)
		text.WriteString(string(letters[:min(len(letters), columns-1)]) + "\n")
	}
	return text.String()
}

func writesSoFar(r *tally.Result, p Progress) document.Table {
	t := document.Table{Corner: "So far", Columns: []document.Column{{Name: "writes"}}, Groups: [][]document.Row{nil}}
	if r.Settings.IsCounter() {
		t.Columns = append(t.Columns, document.Column{Name: "counter"})
	}
	for i, row := range r.Rows {
		cells := []document.Cell{{Text: fmt.Sprint(row.Added + p.Runs[i].Added)}, {Text: fmt.Sprint(row.Value + p.Runs[i].Value)}}
		t.Groups[0] = append(t.Groups[0], document.Row{Indent: 1, Label: row.Lock + ", " + row.Label, Cells: cells[:len(t.Columns)]})
	}
	return t
}
