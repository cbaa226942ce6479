package answer

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/prose"
)

// This file words counts that also have the trials of a search.

// Line is a line of the table, and Entry one of its cells.
type (
	Line  = line
	Entry = cell
)

// The entries that have no result.
var (
	NotApplicable = cell{Text: notApplicable}
	Untested      = untestedCell
)

// Search has the parts of an answer that the counts lack.
type Search struct {
	Title   string
	Columns []document.Column
	// Lines has the further blocks of the table.
	Lines [][]Line
	// Before and After enclose the table. Appendix follows the evidence.
	Before, After, Appendix []document.Block
}

// Searched returns the answer of a search for each format. Its commands name the runs in dir, which may be "".
func Searched(r *tally.Result, s Search, dir string) document.Document {
	t := tableOf(r)
	t.search = &s
	grid := t.whatBreaks()
	grid.Columns = s.Columns
	for _, row := range slices.Concat(grid.Groups...) { // six locks leave no room for a column of marks
		for i, c := range row.Cells {
			row.Cells[i].Text, row.Cells[i].Mark = joined(c.Text, c.Mark), ""
		}
	}
	return document.Document{Title: s.Title, CSS: CSS, Blocks: slices.Concat(
		s.Before,
		one(grid),
		aside(t.footnotes()...),
		one(document.Paragraph{Text: t.onPicture(), Private: filepath.Join(dir, r.Picture), Link: porcupineID}),
		s.After,
		folded(document.Page, "The trials behind the table", t.tries()),
		folded(document.Page, "The evidence for each cell", t.evidence(dir)),
		t.porcupine(dir),
		s.Appendix,
	)}
}

type searched struct{ scripted }

func (t searched) blocks() (string, [][]line) {
	of := func(l *tally.Lock, k *catalogue.Fault) cell { return t.cell(l, k).about(k) }
	faults := t.kindLines(of)
	for _, c := range t.locks[0].Search().Cases {
		if k := c.Fault; !slices.Contains(catalogue.All(), k) {
			faults = append(faults, t.line(1, k.Title, func(l *tally.Lock) cell { return of(l, k) }))
		}
	}
	return "", append([][]line{append(faults, t.unplanned(nil)...), t.service()}, t.search.Lines...)
}

func isSearched(t tally.Trial) bool { return t.IsSearched }

// cell is never green without a scripted trial, because a search does not look at the work.
func (t searched) cell(l *tally.Lock, k *catalogue.Fault) cell {
	c := t.faultCell(l, k)
	shown := cmp.Or(c.kind, k)
	trials, worst := l.Cell(shown), l.Search().Case(shown)
	isOpen := func(m *catalogue.Fault) bool { return l.Search().Case(m) != nil && l.Search().Case(m).IsOpen() }
	isUnmeasured := c.outcome == trial.Untested || c.outcome == trial.Held && trials.With(trial.Held)[0].IsSearched
	switch broke := trials.With(trial.Broke); {
	case len(broke) > 0 && broke[0].IsSearched && !shown.SharesRow(): // the conditions of a scripted trial do not apply
		c.Notes = []string{broke[0].Condition}
		if worst.Answer == checker.Broken {
			c.Text = "bug"
		}
	case c.Tone == bad:
	case slices.ContainsFunc(t.r.Moments(l, k), isOpen):
		c = untestedCell
	case isUnmeasured && len(trials.Where(isSearched)) > 0:
		c.Text, c.Tone = "one holder", ""
		if len(trials.With(trial.Untested)) > 0 {
			c.Notes = []string{"The outage is unknown: " + trials.Explain() + "."}
		}
	}
	c.Notes = lists.NonZero(joined(append(c.Notes, remarksOn(worst)...)...))
	return c
}

// remarksOn says what the search of a case has assumed. c may be nil.
func remarksOn(c *tally.WorstCase) (notes []string) {
	switch {
	case c == nil:
		return nil
	case c.Skip != nil:
		notes = append(notes, sentence(c.Skip.Why))
	case c.Answer == checker.Broken, c.Answer == checker.NeverGranted && !c.Failed():
		notes = append(notes, sentence(c.Story))
	case c.Held() && c.HoldsIf != "":
		notes = append(notes, "Mutual exclusion holds only if "+c.HoldsIf+".")
	case c.Known != nil:
		notes = append(notes, fmt.Sprintf("A known bug of the client, %s: %s.", c.Known.Name, c.Known.Summary))
	}
	if c.Assumed != nil {
		notes = append(notes, "We assumed these settings, because you gave no value: "+strings.Join(c.Assumed, ", ")+".")
	}
	if c.Assumed != nil && c.Fault == catalogue.Evict {
		notes = append(notes, "Managed services have a memory limit and evict keys, unlike a Redis with default settings.")
	}
	return notes
}

// sentence gives a clause its capital and its full stop.
func sentence(clause string) string {
	if !strings.HasPrefix(clause, "chaos ") {
		clause = prose.Capital(clause)
	}
	return strings.TrimSuffix(clause, ".") + "."
}

// leastMoments is the number of runs with which two rates that differ by a factor of two are usually told apart.
const leastMoments = 200

// onSearch says how far a fault was searched, or returns "".
func onSearch(l *tally.Lock, k *catalogue.Fault) string {
	if l.Search() == nil || l.Search().Case(k) == nil {
		return ""
	}
	var all []string
	c := l.Search().Case(k)
	if s := c.Ways; s.Simulated+s.Real > 0 {
		all = append(all, fmt.Sprintf("The search simulated %s of this fault, and checked %d in full. A search stops at the first violation of mutual exclusion.", plural.Count(s.Simulated, "case"), s.Real))
	}
	if c.Ways.Way != "" {
		all = append(all, "In that case, "+c.Ways.Way+".")
	}
	if c.Cause != "" {
		all = append(all, "The cause is "+c.Cause+".")
	}
	if r := c.Rate; r != nil && l.Search().Moments >= leastMoments {
		all = append(all, fmt.Sprintf("Injected at a random moment, the fault violated mutual exclusion in %d of %d simulated runs (95 %% interval: %.1f to %.1f %%).", r.N, r.Of, 100*r.Low, 100*r.High))
	}
	return joined(all...)
}

// Work returns what some trials of a lock did to the work, with its word, such as "ok" or "down". run is the folder of the
// trial that decides their cell.
func Work(l *tally.Lock, trials tally.Cell) (work trial.Outcome, word Entry, run string) {
	if work = trials.Worst(); work == trial.Broke {
		work = trials.WorstWork()
	}
	return work, cellOfLock(l, work, trials.WithWork(work)), decidingTry(trials).Run
}
