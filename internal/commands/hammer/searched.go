package hammer

import (
	"slices"

	"lockchaos/checker"
	"lockchaos/checker/oracle"
	"lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/report/document"
)

// This file has what versus takes from hammer, whose table it searches.

// Cell is one cell of the table. Exhibit is the evidence of a try or an incident.
type (
	Cell    = answer.Cell
	Exhibit = tally.Exhibit
)

// The words of the cells that have no outage.
const (
	TwoHolders    = answer.TwoHolders
	NotApplicable = answer.NotApplicable
	Untested      = answer.Untested
)

// Picture is the file with Porcupine's own page.
const Picture = tally.Picture

// CSS has the classes that Show needs.
var CSS = answer.CSS

// RowOf returns the name of the row of a value of --faults.
func RowOf(kind string) string { return tally.KindNamed(kind).Row }

// Rows returns the names of all rows, in the order of the table.
func Rows() (names []string) {
	for _, k := range plan.Kinds() {
		names = append(names, RowOf(k.Name))
	}
	return names
}

// Cell returns nil unless Run has planned a value of --faults for one of --locks. dir is the name by which the cell
// calls the folder of the call.
func (c *Call) Cell(text, kind, dir string) *Cell {
	i := slices.IndexFunc(c.locks, func(l *lock) bool { return l.Text == text })
	if i < 0 || !slices.Contains(c.result.Settings.Faults, kind) {
		return nil
	}
	l, k := c.result.Lock(c.locks[i].rows[0].Lock), plan.Find(kind)
	if !l.Applies(k) {
		return nil
	}
	return answer.CellOf(c.result, l, k, dir)
}

// ExhibitOf returns the evidence of the first incident in a run of any scenario, or nil.
func ExhibitOf(h *history.History, s *scenario.Scenario, v *checker.Verdict) *Exhibit {
	run := tally.RunOf(h, s)
	run.Verdict = v
	return tally.FirstExhibit(run)
}

// Show returns the blocks of a page for an exhibit from a run of some workload.
func Show(e Exhibit, workload string) []document.Block { return answer.Show(e, workload) }

// SavePicture saves the file Picture.
func SavePicture(dir string, all []oracle.Shown) error { return tally.SaveClashes(dir, all) }
