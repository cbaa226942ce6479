package answer

import (
	"cmp"
	"encoding/json"
	"path"
	"path/filepath"
	"slices"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/duration"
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
	// Others has the rows that the catalogue lacks, and Lines the further blocks of the table.
	Others []*catalogue.Fault
	Lines  [][]Line
	Remark func(lock int, f *catalogue.Fault) Remark
	// Before and After enclose the table. Appendix follows the evidence.
	Before, After, Appendix []document.Block
}

// Remark is what a search knows of one cell besides its trial.
type Remark struct {
	// Note is a footnote, and About stands above the evidence.
	Note, About string
	// IsOpen is set if the search has no result. IsBug is set if its violation is not that of two holders.
	IsOpen, IsBug bool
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
	for _, k := range t.search.Others {
		faults = append(faults, t.line(1, k.Title, func(l *tally.Lock) cell { return of(l, k) }))
	}
	return "", append([][]line{append(faults, t.unplanned(nil)...), t.service()}, t.search.Lines...)
}

func isSearched(t tally.Trial) bool { return t.IsSearched }

// cell is never green without a scripted trial, because a search does not look at the work.
func (t searched) cell(l *tally.Lock, k *catalogue.Fault) cell {
	c := t.faultCell(l, k)
	shown := cmp.Or(c.kind, k)
	trials, remark := l.Cell(shown), t.remark(l, shown)
	isUnmeasured := c.outcome == trial.Untested || c.outcome == trial.Held && trials.With(trial.Held)[0].IsSearched
	switch broke := trials.With(trial.Broke); {
	case len(broke) > 0 && broke[0].IsSearched && !shown.SharesRow(): // the conditions of a scripted trial do not apply
		c.Notes = []string{broke[0].Condition}
		if remark.IsBug {
			c.Text = "bug"
		}
	case c.Tone == bad:
	case slices.ContainsFunc(t.r.Moments(l, k), func(m *catalogue.Fault) bool { return t.remark(l, m).IsOpen }):
		c = untestedCell
	case isUnmeasured && len(trials.Where(isSearched)) > 0:
		c.Text, c.Tone = "one holder", ""
		if len(trials.With(trial.Untested)) > 0 {
			c.Notes = []string{"The outage is unknown: " + trials.Explain() + "."}
		}
	}
	c.Notes = slices.DeleteFunc([]string{joined(append(c.Notes, remark.Note)...)}, func(note string) bool { return note == "" })
	return c
}

// remark is empty without a search.
func (t table) remark(l *tally.Lock, k *catalogue.Fault) Remark {
	if t.search == nil {
		return Remark{}
	}
	return t.search.Remark(slices.Index(t.locks, l), k)
}

// Cell sums up some trials of one lock with one fault, for a program.
type Cell struct {
	// Work is the word for the work alone, such as "ok" or "down", and Tone its colour. It is "" if no trial shows the work.
	Work   string        `json:"work,omitempty"`
	Tone   document.Tone `json:"tone,omitempty"`
	Outage time.Duration `json:"outage"`
	// Outcome is the same as Work, for a program.
	Outcome trial.Outcome `json:"outcome,omitempty"`
	// Cause is set if a trial had two holders. Lease is set if that needed a longer one than the user's.
	Cause     string        `json:"cause,omitempty"`
	Lease     time.Duration `json:"lease,omitempty"`
	Condition string        `json:"condition,omitempty"`
	// Run is the folder of the trial that decides the cell. Evidence shows its two holders.
	Run      string            `json:"run,omitempty"`
	Evidence *evidence.Exhibit `json:"evidence,omitempty"`
}

// UnmarshalJSON reads a saved cell. Up to 0.11.0, it had only the word and the colour of its outcome.
func (c *Cell) UnmarshalJSON(text []byte) error {
	type fields Cell
	err := json.Unmarshal(text, (*fields)(c))
	if c.Outcome == "" && c.Work != "" {
		byWord := map[string]trial.Outcome{string(trial.Down): trial.Down, string(trial.Stuck): trial.Stuck}
		c.Outcome = cmp.Or(byWord[c.Work], map[document.Tone]trial.Outcome{good: trial.Held, "": trial.Back}[c.Tone])
	}
	return err
}

// CellOf returns nil if a lock has no trial of a fault. dir is the folder of the result.
func CellOf(r *tally.Result, l *tally.Lock, k *catalogue.Fault, dir string) *Cell {
	trials := l.Cell(k)
	if len(trials) == 0 {
		return nil
	}
	outcome := trials.Worst()
	c := &Cell{Outage: trials.WithWork(trials.WorstWork()).Longest(), Run: path.Join(dir, decidingTry(trials).Run)}
	if x := l.Example(k.Name); outcome == trial.Broke && x != nil {
		c.Cause, c.Run, c.Evidence = x.Cause, path.Join(dir, x.Run), &x.Exhibit
		leases := map[*catalogue.Fault]time.Duration{catalogue.LaggingCrash: r.Settings.LaggingTTL, catalogue.ReturningMaster: r.Settings.ReturningTTL}
		if leases[k] > r.Settings.TTL {
			c.Lease = leases[k]
		}
	}
	if outcome == trial.Broke {
		outcome = trials.WorstWork()
	}
	if outcome == trial.Untested {
		return c
	}
	shown := tableOf(r).outcomeCell(outcome, trials.WithWork(outcome))
	c.Work, c.Tone, c.Outcome = shown.Text, shown.Tone, outcome
	if outcome == trial.Back && !l.HasOwnTimeouts {
		c.Work = "recovers"
	}
	return c
}

// IsMeasured reports whether a trial shows the work. c may be nil.
func (c *Cell) IsMeasured() bool { return c != nil && c.Work != "" }

// OutageWords names the outage of a measured cell in a sentence.
func (c *Cell) OutageWords() string {
	switch c.Outcome {
	case trial.Held:
		return "no outage"
	case trial.Down:
		return "an outage until the repair"
	case trial.Stuck:
		return "an outage that outlasts the repair"
	}
	return "an outage of " + duration.Seconds(c.Outage)
}
