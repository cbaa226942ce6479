package hammer

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/versions"
	"lockchaos/internal/text/lists"
)

// The folder of a hammer has it as JSON in File, and as HTML in Page.
const (
	File = tally.File
	Page = tally.Page
)

// NeverBack is the incident of a worker that never came back after a failover.
const NeverBack = tally.NeverBack

// Result has the counts of a test, and its answer.
type Result struct {
	// Dir is the folder of the saved runs, which the commands of the page name.
	Dir string

	// Searched has the runs that have confirmed a search. WhyUnscripted is set if its settings allowed no scripted trial.
	Searched      []*results.Assessment
	WhyUnscripted string

	counts *tally.Result
	toPage string // the command that writes the page of a revised year
	// isExported is set if the caller saves the counts in a format of its own.
	isExported bool
	savedAt    time.Time // see saveSoFar
}

// Counts returns the counts for an export.
func (r *Result) Counts() *tally.Result { return r.counts }

// Open reads the result in a folder.
func Open(dir string) (*Result, error) {
	r := &Result{Dir: dir}
	return r, results.Load(dir, File, r)
}

// UnmarshalJSON reads File.
func (r *Result) UnmarshalJSON(text []byte) error {
	r.counts = new(tally.Result)
	return r.counts.UnmarshalJSON(text)
}

// Write writes the result in the format terminal, verbose, comment, markdown, html or json. dir is the folder of the
// test as the reader sees it, or "". columns is the width of a terminal, or 0.
func (r *Result) Write(w io.Writer, format, dir string, columns int) error {
	const widest = 80
	switch format {
	case "json":
		return json.NewEncoder(w).Encode(r.counts)
	case "html":
		dir = cmp.Or(r.Dir, dir)
		r.counts.AddExhibits(func(run string) *tally.Counts { return countAgain(dir, run) })
		page := answer.Page(r.counts, dir)
		page.IsAlone = true
		return page.HTML(w)
	case "terminal", "verbose":
		return answer.Of(r.counts, filepath.Join(dir, Page), r.toPage).Write(w, format, min(cmp.Or(columns, widest), widest))
	}
	return answer.Review(r.counts).Write(w, format, 0)
}

// Describe returns the hammer in the shape of all results, with a check for each lock and guard, and for each bug.
func (r *Result) Describe() *results.Result {
	d := r.counts.Describe()
	d.Decision = answer.Decision(r.counts)
	d.Table = answer.Cells(r.counts)
	if y := r.counts.Year; y != nil {
		d.Year = y
	}
	d.Program = versions.Commit(r.counts.Machine)
	return d
}

// IndexOfIncident returns the place of the first kind that a user means by a name, or -1. If no kind has the name of a
// fault, that name stands for its harder forms, such as a clock jump with a bare majority.
func IndexOfIncident(kinds []string, name string) int {
	if i := slices.IndexFunc(kinds, func(kind string) bool { return kind == name || kind == checker.CauseNamed(name) }); i >= 0 {
		return i
	}
	return slices.IndexFunc(kinds, func(kind string) bool {
		of := tally.KindNamed(kind).Of
		return of != nil && of.Name == name
	})
}

// Violation is a kind of incident in a run. Run is the folder of that run.
type Violation struct{ Kind, Run string }

// Violations returns those that can be saved as a failure file, the most telling first.
func (r *Result) Violations() []Violation {
	return lists.Map(r.counts.Violations(), func(x tally.Incident) Violation { return Violation{x.Kind, filepath.Join(r.Dir, x.Run)} })
}

// Save saves the result and its pages in Dir.
func (r *Result) Save() error {
	unsaved := r.counts.SavePicture(r.Dir)
	if err := errors.Join(r.saveJSON(), unsaved); err != nil {
		return err
	}
	return errors.Join(results.SaveWritten(r.Dir, Page, answer.Page(r.counts, r.Dir).HTML), results.SaveBytes(r.Dir, tally.Plots, []byte(answer.Figure(r.counts))))
}

func (r *Result) saveJSON() error {
	return results.SaveWritten(r.Dir, File, func(w io.Writer) error { return r.Write(w, "json", r.Dir, 0) })
}

// saveSoFar is saveUnfinished after a round. It leaves out rounds that end within a second of the last saved one,
// because a short simulated round takes less time than saving all counts.
func (r *Result) saveSoFar() error {
	if time.Since(r.savedAt) < time.Second {
		return nil
	}
	return r.saveUnfinished()
}

// saveUnfinished saves the counts, so that a test that is killed leaves them.
func (r *Result) saveUnfinished() error {
	if r.isExported {
		return nil
	}
	r.counts.Unfinished, r.savedAt = "it has not ended", time.Now()
	return r.saveJSON()
}

// finish saves the result and its pages. why is the reason for an early end, or nil. It returns nil if there is no answer.
func (r *Result) finish(why error) (*Result, error) {
	r.counts.Unfinished = ""
	if why != nil {
		r.counts.Unfinished = why.Error()
	}
	if r.counts.IsSearch() {
		return r, r.counts.SavePicture(r.Dir)
	}
	rows := r.counts.Rows
	hasUnseen := slices.ContainsFunc(rows, func(row *tally.Row) bool { return row.Unseen != nil })
	if r.counts.Rounds == 0 && !hasUnseen {
		return nil, nil
	}
	if err := r.Save(); err != nil {
		return nil, err
	}
	if hasUnseen || slices.ContainsFunc(r.counts.Locks(), (*tally.Lock).HasRun) {
		return r, nil
	}
	row := lists.Find(rows, func(row *tally.Row) bool { return row.Error != nil })
	return nil, fmt.Errorf("%s, %s: %s", row.Lock, row.Label, row.Error.Words)
}
