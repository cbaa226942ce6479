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

	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/engine/results"
)

// Suite is the name under which the runs are saved, and the name of the pages.
const Suite = "versus"

// Method rises with each release whose search finds failures that the last one missed. Up to 210ee345 it was 0, and
// in 35e96a05 it was 1. Up to 622013f7 it was 2, in ab717201 it was 3, and in 11c2542e it was 4.
const Method = 5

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
	// Trials has the scripted trials and the runs of the search. The answer shows them, and Rows has them for programs.
	Trials *hammer.Trials `json:"trials,omitempty"`
	// WhySimulated is set if the simulation has replaced real servers.
	WhySimulated string `json:"why_simulated,omitempty"`
	// WhyNoOutages is set if hammer has refused the settings.
	WhyNoOutages string `json:"why_no_outages,omitempty"`
	// Unfinished says why the simulation ended early.
	Unfinished string `json:"unfinished,omitempty"`
	// Trimmed is set if only the runs that show a failure are saved.
	Trimmed bool `json:"trimmed,omitempty"`
	// HasPicture is set if the folder has the page of Porcupine.
	HasPicture bool `json:"has_picture,omitempty"`
	// Caveats has notes for the reader on the whole table.
	Caveats []string `json:"-"`
	// Method is that of the program that made the table. Only compare reads it.
	Method int `json:"method,omitempty"`
	// Edition is that of the steps in the remedies, see remedy.Edition.
	Edition int `json:"steps_edition,omitempty"`
}

// Row is one kind of trouble, and its result for each lock.
type Row struct {
	ID string `json:"id"`
	// Title is the name of the row wherever a user reads it. How describes its fault.
	Title string  `json:"title"`
	How   string  `json:"how"`
	Cells []*Cell `json:"cells"`
	releasedRow

	// Fault is the entry of the catalogue. A row without one has a fault with only its words.
	Fault *catalogue.Fault `json:"-"`
}

// NoFault is the ID of the row without a fault.
const NoFault = "no-fault"

// LastingID returns the ID of a row in the names of its checks and runs. Up to 0.11.0, each failover behind one address
// stood in the row of another fault.
func LastingID(id string) string {
	earlier := map[*catalogue.Fault]*catalogue.Fault{
		catalogue.Dropped: catalogue.LaggingCrash, catalogue.Demoted: catalogue.PlannedFailover,
		catalogue.Silent: catalogue.ServerPause, catalogue.TwoPrimaries: catalogue.Partition,
	}
	if f := earlier[catalogue.FindStored(id)]; f != nil {
		return f.Stored()
	}
	return id
}

// Link connects the cells with their rows and locks.
func (t *Table) Link() error {
	if len(t.Locks) == 0 || len(t.Guards) == 0 || slices.Contains(t.Locks, nil) || slices.Contains(t.Rows, nil) {
		return errors.New("expected a comparison with locks, guards and rows")
	}
	if t.Trials != nil && len(t.Trials.Locks()) != len(t.Locks) {
		return fmt.Errorf("expected the trials of %d locks", len(t.Locks))
	}
	for i, l := range t.Locks {
		if slices.IndexFunc(t.Locks, func(other *Lock) bool { return other.Label() == l.Label() }) < i {
			return fmt.Errorf("the lock %q is listed twice", l.Label())
		}
		l.Cells = nil
	}
	for _, r := range t.Rows {
		if len(r.Cells) != len(t.Locks) || slices.Contains(r.Cells, nil) {
			return fmt.Errorf("the row %q needs one cell for each of %d locks", r.ID, len(t.Locks))
		}
		r.Fault = cmp.Or(catalogue.FindStored(r.ID), &catalogue.Fault{Name: r.ID, Title: r.Title, Noun: r.Title, About: r.How})
		for i, c := range r.Cells {
			c.Row, c.Column = r, t.Locks[i]
			c.Column.Cells = append(c.Column.Cells, c)
		}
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
	// NoSteps says why the reader gets no steps for the remedies, or is "".
	NoSteps string `json:"-"`
	// MendedOutage is the cell Death for the column Mended, with only the try of hammer. It may be nil.
	MendedOutage *Cell `json:"outage_with_remedies,omitempty"`
	// Caveats has notes on the library for the reader, such as its scaled timeouts. They come from checker.Verdict.
	Caveats []string `json:"caveats,omitempty"`

	Cost Cost `json:"cost"`
	releasedLock

	Cells []*Cell `json:"-"`
}

// Has reports whether one of the cells fits.
func (l *Lock) Has(fits func(*Cell) bool) bool { return slices.ContainsFunc(l.Cells, fits) }

// Cell returns the cell of the first of some faults that can happen to the lock, or nil.
func (l *Lock) Cell(of ...*catalogue.Fault) *Cell {
	if i := slices.IndexFunc(l.Cells, func(c *Cell) bool { return slices.Contains(of, c.Row.Fault) && c.State() != Impossible }); i >= 0 {
		return l.Cells[i]
	}
	return nil
}

// Death returns the cell in which a server of the lock dies, or nil. It prefers that with client settings: a client that
// stays with the dead server would hide the downtime that a remedy adds.
func (l *Lock) Death() *Cell {
	if c := l.Cell(catalogue.CrashWithSettings); c != nil && c.Hammer.IsMeasured() {
		return c
	}
	return l.Cell(catalogue.Crash, catalogue.Dropped)
}

// Remedies returns the safeguards that runs have proved for the cells, the cheapest first.
func (l *Lock) Remedies() (all []remedy.Remedy) {
	for _, c := range l.Cells {
		if c.Mended() {
			all = append(all, c.Remedy.Safeguards...)
		}
	}
	return remedy.Distinct(all)
}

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
