// Package result has the result of a comparison as plain values. Package search plans it, package rounds fills it,
// and package answer words it.
package result

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/engine/results"
)

// Suite is the name under which the runs are saved, and the name of the pages.
const Suite = "versus"

// Method rises with each release whose search finds failures that the last one missed. Up to 210ee345 it was 0, and
// in 35e96a05 it was 1. Up to 622013f7 it was 2.
const Method = 3

// MissedFailures reports whether the release that made the table is known to have said "no" wrongly.
func (t *Table) MissedFailures() bool { return t.Method < 2 }

// CountsGaps reports whether the table is from a release whose outage was the longest gap between two grants.
func (t *Table) CountsGaps() bool { return t.Method < 3 }

// Table has a cell for each row and each lock.
type Table struct {
	Version  int             `json:"version"`
	Command  string          `json:"command"`
	World    string          `json:"world"`
	Started  time.Time       `json:"started"`
	Machine  results.Machine `json:"machine"`
	Settings Settings        `json:"settings"`
	Guards   []Guard         `json:"guards"`
	Locks    []*Lock         `json:"locks"`
	Rows     []*Row          `json:"rows"`
	// WhySimulated is set if the simulation has replaced real servers.
	WhySimulated string `json:"why_simulated,omitempty"`
	// Unfinished says why the simulation ended early.
	Unfinished string `json:"unfinished,omitempty"`
	// Trimmed is set if only the runs that show a failure are saved.
	Trimmed bool `json:"trimmed,omitempty"`
	// Method is that of the program that made the table.
	Method int `json:"method,omitempty"`
	// Edition is that of the steps in the remedies, see remedy.Edition.
	Edition int `json:"steps_edition,omitempty"`
}

// Row is one kind of trouble, and its result for each lock.
type Row struct {
	ID string `json:"id"`
	// Title is the name of the row wherever a user reads it. How describes its fault.
	Title string `json:"title"`
	How   string `json:"how"`
	// Timed is set if the row also runs under steady traffic, which measures the outage.
	Timed bool    `json:"measures_outage,omitempty"`
	Cells []*Cell `json:"cells"`

	// Single is set if the row has one fault of the servers or their network.
	Single bool `json:"-"`
	// Hammer is the value of --faults with which a hammer counts the failures of this row, or "".
	Hammer string `json:"-"`
	// HammerBehindAddress is the same for servers behind one address.
	HammerBehindAddress string `json:"-"`
}

// The IDs of the rows that the answer treats specially.
const (
	NoFault       = "no-fault"
	Dies          = "dies"
	Hangs         = "hangs"
	Flushed       = "flushed"
	Paused        = "paused"
	Evicts        = "evicts"
	MinorityClock = "minority-clock"
)

// Link connects the cells with their rows and locks, and gives the values of earlier releases today's form.
func (t *Table) Link() error {
	if len(t.Locks) == 0 || len(t.Guards) == 0 || slices.Contains(t.Locks, nil) || slices.Contains(t.Rows, nil) {
		return errors.New("expected a comparison with locks, guards and rows")
	}
	for _, l := range t.Locks {
		l.Cells = nil
	}
	for _, r := range t.Rows {
		if len(r.Cells) != len(t.Locks) || slices.Contains(r.Cells, nil) {
			return fmt.Errorf("the row %q needs one cell for each of %d locks", r.ID, len(t.Locks))
		}
		for i, c := range r.Cells {
			c.Row, c.Column = r, t.Locks[i]
			c.Column.Cells = append(c.Column.Cells, c)
			c.Search.Only.migrate()
		}
	}
	for i := range t.Guards {
		t.Guards[i].migrate()
	}
	return nil
}

// Row returns the row with an ID, or nil.
func (t *Table) Row(id string) *Row {
	if i := slices.IndexFunc(t.Rows, func(r *Row) bool { return r.ID == id }); i >= 0 {
		return t.Rows[i]
	}
	return nil
}

// Of returns the cell of a lock.
func (r *Row) Of(l *Lock) *Cell {
	return r.Cells[slices.IndexFunc(r.Cells, func(c *Cell) bool { return c.Column == l })]
}

// Cells returns the cells whose row applies to their lock.
func (t *Table) Cells() iter.Seq[*Cell] {
	return func(yield func(*Cell) bool) {
		for _, r := range t.Rows {
			for _, c := range r.Cells {
				if c.Skip == nil && !yield(c) {
					return
				}
			}
		}
	}
}

// Lock is one column of the table, with the results that are not cells.
type Lock struct {
	column.Column
	// Typed is the column as a value of --locks. Mended is the same with all its remedies, or "".
	Typed  string `json:"typed,omitempty"`
	Mended string `json:"with_remedies,omitempty"`
	// MendedOutage is the row Dies for the column Mended, with only its outage. It may be nil.
	MendedOutage *Cell `json:"outage_with_remedies,omitempty"`
	// Caveats has notes on the library for the reader, such as its scaled timeouts. They come from checker.Verdict.
	Caveats []string `json:"caveats,omitempty"`

	Cost     Cost      `json:"cost"`
	Fewest   *Fewest   `json:"fewest_deviations,omitempty"`
	Smallest *Smallest `json:"smallest_sets,omitempty"`

	Cells []*Cell `json:"-"`
}

// Has reports whether one of the cells fits.
func (l *Lock) Has(fits func(*Cell) bool) bool { return slices.ContainsFunc(l.Cells, fits) }

// Remedies returns the safeguards that runs have proved for the cells, the cheapest first.
func (l *Lock) Remedies() (all []remedy.Remedy) {
	for _, c := range l.Cells {
		if c.Mended() {
			all = append(all, c.Remedy.Safeguards...)
		}
	}
	return remedy.Distinct(all)
}

// Size is the number of machines. Early releases counted only servers.
func (l *Lock) Size() int { return cmp.Or(l.Machines, l.Servers) }

// IsUsers reports whether the user gave the column other settings than hardened.
func (l *Lock) IsUsers() bool {
	return !slices.Contains([]string{"", column.Plain, column.Hardened}, l.Variant)
}

// IsRedlock reports whether the lock needs a majority of independent Redis servers.
func (l *Lock) IsRedlock() bool {
	return l.Servers > 1 && l.Setup.Persistence != "" && l.Setup.DownAfter == 0
}

// Elects reports whether the servers are another service that elects a leader. Only Redis has a persistence.
func (l *Lock) Elects() bool { return l.Machines > 1 && l.Setup.Persistence == "" && !l.HasStandby() }

// FewestDepth is the most deviations that the search for two holders combines.
const FewestDepth = 2

// Fewest is the shortest way to two holders, found by trying every schedule in the simulation.
type Fewest struct {
	// Deviations is 0 if no schedule of up to FewestDepth deviations has two holders.
	Deviations int      `json:"deviations"`
	Steps      []string `json:"steps,omitempty"`
}

// LargestSet is the most faults that the search combines.
const LargestSet = 3

// Smallest has all smallest sets of several faults that break a lock.
type Smallest struct {
	// Sets has the faults of each set in words. It is empty if no set of up to Searched faults breaks the lock.
	Sets [][]string `json:"sets"`
	// Searched is the size of the largest sets that were tried.
	Searched int `json:"searched"`
	// Unclear has the sets for which no run has an answer. Each of them may break the lock.
	Unclear [][]string `json:"unclear_sets,omitempty"`
	// Conflicting has the sets whose faults cannot act at once, such as two crashes of one server.
	Conflicting [][]string `json:"conflicting_sets,omitempty"`
}
