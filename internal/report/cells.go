// Package report shows the verdicts of runs as a document, as JUnit and as JSON. Its folder page adds the pictures and
// the links of a page. A report never judges a run.
package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

// controlColumn is the column of the controls. A control is the same run without its faults.
const controlColumn = "control"

// baseline is the last part of the name of a scenario that defines no faults, such as
// single/baseline. These scenarios share a column.
const baseline = "baseline"

func column(a *results.Assessment) string {
	if a.Control {
		return controlColumn
	}
	return strings.TrimPrefix(a.Scenario, a.System+"/")
}

// cellsOf groups runs into cells. Locks, guards and columns are in the order of their first run.
func cellsOf(runs []*RunSummary) (all []*Cell) {
	mixed := slices.ContainsFunc(runs, func(t *RunSummary) bool { return t.World != runs[0].World })
	var systems, rows []string
	columns := []string{controlColumn, baseline} // the controls come first, because all other results depend on them
	cells := map[[3]string]*Cell{}
	for _, t := range runs {
		c := &Cell{System: t.System, Guard: t.Guard, Column: column(t.Assessment)}
		if mixed { // the rate of a cell must not mix worlds
			c.System += " on " + t.World
		}
		key := [3]string{c.System, c.Guard, c.Column}
		if cells[key] == nil {
			cells[key], all = c, append(all, c)
			systems, rows, columns = lists.AppendNew(systems, c.System), lists.AppendNew(rows, c.row()), lists.AppendNew(columns, c.Column)
		}
		cells[key].Runs = append(cells[key].Runs, t)
	}
	slices.SortStableFunc(all, func(a, b *Cell) int {
		return cmp.Or(slices.Index(systems, a.System)-slices.Index(systems, b.System),
			slices.Index(rows, a.row())-slices.Index(rows, b.row()),
			slices.Index(columns, a.Column)-slices.Index(columns, b.Column))
	})
	for _, c := range all {
		c.sumUp()
	}
	return all
}

// row names the lock and the guard of a cell.
func (c *Cell) row() string { return c.System + " × " + c.Guard }

// cellText returns the text of a cell: the worst outcome, the number of violations and, if there are
// several trials, the number of violated ones. "+n" counts violated tries that the machine
// disturbed. "!" marks an unexpected result, "?" an untrusted one.
func cellText(runs ...*results.Assessment) string {
	var violations, violated, more, unclear, failed int
	expected := true
	for _, a := range runs {
		expected = expected && a.AsExpected
		switch {
		case a.Verdict == nil || a.Error != "":
			failed++
		case a.Disturbed() && a.Verdict.Outcome == checker.Violated:
			more++
			violations += Violations(a.Verdict)
		case a.Replaced:
		case a.Verdict.Outcome == checker.Violated:
			violated++
			violations += Violations(a.Verdict)
		case a.Verdict.Outcome == checker.Inconclusive:
			unclear++
		}
	}
	of := len(results.NotReplaced(runs))
	share := func(n int) string {
		if of == 1 && more == 0 {
			return ""
		}
		return fmt.Sprintf(" %d/%d", n, of)
	}
	s := "safe"
	switch {
	case violated+more > 0:
		s = fmt.Sprintf("VIOLATED %d%s", violations, share(violated))
		if more > 0 {
			s += fmt.Sprintf(" +%d", more)
		}
	case failed > 0:
		s = "error" + share(failed)
	case unclear > 0 || of == 0:
		s = "inconclusive" + share(unclear)
	case slices.ContainsFunc(runs, wedged):
		s = "STUCK"
	}
	if !expected {
		s += " !"
	}
	if slices.ContainsFunc(runs, func(a *results.Assessment) bool { return a.Doubted() }) {
		s += " ?"
	}
	return s
}

// Violations counts the findings that decide the outcome.
func Violations(v *checker.Verdict) int {
	return lists.Sum(lists.Where(v.Findings, decides), checker.Finding.Number)
}

func decides(f checker.Finding) bool { return checker.Safety(f.ID) && !f.Contained && !f.Excused }

// The maximum lengths of external texts in a report, in characters.
const (
	maxName  = 80
	maxWords = 600
)

var count = plural.Count[int]
