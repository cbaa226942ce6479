// Package report shows the verdicts of runs as a document, as JUnit and as JSON. Its folder page adds the pictures and
// the links of a page. A report never judges a run.
package report

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/plural"
)

// row is the key of a row of the matrix.
type row struct{ system, guard string }

// cell gathers the trials of one scenario with one guard.
type cell struct {
	runs []*results.Assessment
}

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

// matrix groups runs into cells. Rows and columns are in the order of their first run.
type matrix struct {
	rows    []row
	columns []string
	cells   map[row]map[string]*cell
}

func newMatrix(as []*results.Assessment) *matrix {
	m := &matrix{cells: map[row]map[string]*cell{}}
	mixed := slices.ContainsFunc(as, func(a *results.Assessment) bool { return a.World != as[0].World })
	for _, a := range as {
		r, c := row{a.System, a.Guard}, column(a)
		if mixed { // the rate of a cell must not mix worlds
			r.system += " on " + a.World
		}
		if m.cells[r] == nil {
			m.cells[r] = map[string]*cell{}
			m.rows = append(m.rows, r)
		}
		if m.cells[r][c] == nil {
			m.cells[r][c] = &cell{}
		}
		if !slices.Contains(m.columns, c) {
			m.columns = append(m.columns, c)
		}
		m.cells[r][c].runs = append(m.cells[r][c].runs, a)
	}
	systems := []string{}
	for _, r := range m.rows {
		if !slices.Contains(systems, r.system) {
			systems = append(systems, r.system)
		}
	}
	slices.SortStableFunc(m.rows, func(a, b row) int {
		return slices.Index(systems, a.system) - slices.Index(systems, b.system)
	})
	// The controls come first, because all other results depend on them.
	slices.SortStableFunc(m.columns, func(a, b string) int {
		return rank(a) - rank(b)
	})
	return m
}

func rank(column string) int {
	switch column {
	case controlColumn:
		return 0
	case baseline:
		return 1
	}
	return 2
}

// text returns the text of the cell: the worst outcome, the number of violations and, if there are
// several trials, the number of violated ones. "+n" counts violated tries that the machine
// disturbed. "!" marks an unexpected result, "?" an untrusted one.
func (c *cell) text() string {
	var violations, violated, more, unclear, failed int
	expected := true
	for _, a := range c.runs {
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
	of := len(results.NotReplaced(c.runs))
	share := func(n int) string {
		if of == 1 && more == 0 {
			return ""
		}
		return fmt.Sprintf(" %d/%d", n, of)
	}
	s := "safe"
	switch {
	case violated+more > 0:
		s = fmt.Sprintf("BROKEN %d%s", violations, share(violated))
		if more > 0 {
			s += fmt.Sprintf(" +%d", more)
		}
	case failed > 0:
		s = "error" + share(failed)
	case unclear > 0 || of == 0:
		s = "inconclusive" + share(unclear)
	case slices.ContainsFunc(c.runs, func(a *results.Assessment) bool { return wedged(a) != "" }):
		s = "BROKEN"
	}
	if !expected {
		s += " !"
	}
	if slices.ContainsFunc(c.runs, func(a *results.Assessment) bool { return a.Doubted() }) {
		s += " ?"
	}
	return s
}

// Violations counts the findings that decide the outcome.
func Violations(v *checker.Verdict) int {
	n := 0
	for _, f := range v.Findings {
		if decides(f) {
			n += f.Number()
		}
	}
	return n
}

func decides(f checker.Finding) bool { return checker.Safety(f.ID) && !f.Contained && !f.Excused }

// The maximum lengths of external texts in a report, in characters.
const (
	maxName  = 80
	maxWords = 600
)

var count = plural.Count[int]
