package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
)

// This file words a hammer that still runs.

// Progress says how far a call has come.
type Progress struct {
	// Share is from 0 to 1. Left is 0 as long as it is unknown.
	Share float64
	Left  time.Duration
	// Doing names the current fault or step, or is "".
	Doing string
	// Runs has the runs that are under way, by the index of their row.
	Runs map[int]Glimpse
}

// Glimpse is what the workers of a run have been told so far. Only the count at its end is a verdict.
type Glimpse struct {
	// Broke has each kind of fault that has begun, and whether a holder has written after the next one had the lock.
	// The key "" stands for the time before any fault.
	Broke map[string]bool
	// Added counts the accepted writes, and Value is the highest value among them.
	Added, Value int64
}

func about(d time.Duration) string {
	switch {
	case d < 15*time.Second:
		return duration.Exact(max(time.Second, d.Round(time.Second)))
	case d < 2*time.Minute:
		return duration.Exact(d.Round(5 * time.Second))
	}
	return duration.Long(d + time.Second)
}

// Takes says how long a hammer will take.
func Takes(expected time.Duration) string { return "This test takes about " + about(expected) + "." }

// Line is for a log.
func (p Progress) Line() string {
	words := fmt.Sprintf("%d %% done", int(100*p.Share))
	if p.Left > 0 {
		words += ", about " + about(p.Left) + " left"
	}
	return joined(words+".", p.Doing)
}

// SoFar returns the table of a call that still runs, and a bar. A table that does not fit the terminal becomes a summary.
func SoFar(r *tally.Result, p Progress, columns, rows int) string {
	const barWide = 24
	t := tableOf(r)
	t.running = &p
	filled := int(barWide * p.Share)
	bar := "[" + strings.Repeat("#", filled) + strings.Repeat("-", barWide-filled) + "] " + Progress{Share: p.Share, Left: p.Left}.Line()
	linesWith := func(table document.Table) []string {
		var text strings.Builder
		_ = document.Document{Blocks: one(table)}.Terminal(&text, document.Screen, columns-1) // a Builder takes everything
		return append(strings.Split(text.String(), "\n"), bar, joined(p.Doing, "Ctrl-C ends the test."))
	}
	lines := linesWith(t.grid("Two holders so far?", t.runningFaults(), t.runningData()))
	if len(lines) >= rows {
		lines = linesWith(t.runningSummary())
	}
	var text strings.Builder
	for _, line := range lines[max(0, len(lines)-max(2, rows-1)):] {
		letters := []rune(line)
		text.WriteString(string(letters[:min(len(letters), columns-1)]) + "\n")
	}
	return text.String()
}

// runningSummary has a row for each lock. It counts the ways to two holders, and names the last guard that failed.
func (t table) runningSummary() document.Table {
	faults, data := t.runningFaults(), t.runningData()
	var rows []document.Row
	for i, l := range t.locks {
		isGood := func(l line) bool { return l.Cells == nil || l.Cells[i].Tone != bad }
		cells := []document.Cell{{Text: notYetCell.Text}, {Text: notYetCell.Text}}
		if ways := slices.DeleteFunc(slices.Clone(faults), isGood); len(ways) > 0 {
			cells[0].Text = "in " + plural.Count(len(ways), "way")
		}
		if guards := slices.DeleteFunc(slices.Clone(data), isGood); len(guards) > 0 {
			cells[1].Text = guards[len(guards)-1].Label
		}
		rows = append(rows, document.Row{Indent: 1, Label: l.Name, Cells: cells})
	}
	return document.Table{Corner: "What has gone wrong?", Columns: []document.Column{{Name: "two holders"}, {Name: "wrong data"}}, Groups: [][]document.Row{rows}}
}

// The cells of a test that still runs. They are as wide as the later ones, so that the table stands still.
var (
	waitingCell = cell{Text: "          ."}
	notYetCell  = cell{Text: "not so far"}
)

func (t table) glimpses(l *tally.Lock) (all []Glimpse) {
	for _, row := range l.Rows {
		all = append(all, t.running.Runs[slices.Index(t.r.Rows, row)])
	}
	return all
}

func (t table) runningFaults() []line {
	switch {
	case t.r.IsRandom() && t.r.Rounds > 0:
		return t.causes()
	case len(t.r.Kinds()) > 0:
		return t.kindLines(t.runningCell)
	}
	return []line{t.line(1, "for any cause", func(l *tally.Lock) cell {
		hasBroken := func(g Glimpse) bool { return g.Broke[""] || g.Broke[plan.Random.Name] }
		if hadTwoHolders(l) || slices.ContainsFunc(t.glimpses(l), hasBroken) {
			return cell{Text: "yes", Tone: bad}
		}
		return notYetCell
	})}
}

func (t table) runningCell(l *tally.Lock, k *plan.Kind) cell {
	hasBegun, hasBroken := len(l.Cell(k)) > 0, false
	for _, g := range t.glimpses(l) {
		broke, isKnown := g.Broke[k.Name]
		hasBegun = hasBegun || isKnown
		hasBroken = hasBroken || broke
	}
	hasOwnLease := t.hasLongerLease(k)
	switch {
	case !l.Applies(k), hasOwnLease && l.Cell(k).Worst() == tally.Broke:
		return t.faultCell(l, k)
	case l.Cell(k).Worst() == tally.Broke, hasBroken && !hasOwnLease:
		return cell{Text: string(tally.Broke), Tone: bad}
	case hasBegun:
		return notYetCell
	}
	return waitingCell
}

func (t table) runningData() []line {
	all := []line{{Label: "Wrong data so far?"}}
	for _, like := range t.guards() {
		all = append(all, t.line(1, withGuard(like), func(l *tally.Lock) cell {
			i := slices.IndexFunc(l.Rows, func(row *tally.Row) bool { return row.Label == like.Label })
			if i < 0 {
				return cell{Text: absent}
			}
			row, g := l.Rows[i], t.glimpses(l)[i]
			switch {
			case row.Wrong != nil, t.r.Settings.IsCounter() && g.Value < g.Added:
				return cell{Text: "yes", Tone: bad}
			case cmp.Or(row.Added, g.Added) == 0:
				return waitingCell
			}
			return notYetCell
		}))
	}
	return all
}
