package report

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/rise"
	"lockchaos/internal/report/stats"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/lists"
)

// Failure is a problem that the second result of a comparison has, and the first has not.
type Failure struct {
	// Part is the title of the part of a suite, or "".
	Part string `json:"part,omitempty"`
	Name string `json:"name"`
	// Known is the entry of the list of known bugs that explains the failure, or nil.
	Known *results.KnownBug `json:"known,omitempty"`
	// Words says what happened, with the values before and after. Details has the trigger, the source line and the
	// fix, as far as they are known.
	Words   string   `json:"words,omitempty"`
	Details []string `json:"details,omitempty"`
	// Dir is the folder of a saved run that shows the failure, as chaos replay takes it. It is "" if there is
	// none: a sweep saves no runs, and chaos app has one only with --twice.
	Dir string `json:"dir,omitempty"`
	// Incident names the failure, if that run has several.
	Incident string `json:"incident,omitempty"`
	// File is its failure file, if the comparison has saved one.
	File string `json:"file,omitempty"`
	// Page is the page with its evidence, within the folder of the second result. Anchor is an ID on that page.
	Page   string `json:"page,omitempty"`
	Anchor string `json:"anchor,omitempty"`
	// Cell is the name of the cell that shows it in the table of a hammer, and Brief fits into that cell.
	Cell  string `json:"cell,omitempty"`
	Brief string `json:"brief,omitempty"`
	// IsRare is set for a bug that so few runs of a hammer had that the first result may lack it by chance.
	IsRare bool `json:"rare,omitempty"`
}

// Title names the failure for a reader.
func (f Failure) Title() string { return f.Known.Title(f.Name) }

func (c *Change) name() string { return fmt.Sprintf("%s × %s, %s", c.System, c.Guard, c.Column) }

func (c *Change) words() string { return c.B.Story() + ". Before: " + c.A.Story() }

// failure returns the run of a cell with a new problem.
func (c *Change) failure() Failure {
	f := Failure{Name: c.name(), Words: c.words()}
	shows := func(t *RunSummary) bool { return t.Mark == violated && !t.AsExpected || t.fails() }
	run := cmp.Or(lists.Find(c.B.Runs, shows), c.B.Shown)
	if run != nil {
		f.Dir = run.Dir
	}
	if run != nil && run.Verdict != nil && run.Verdict.Story() != "" {
		f.Details = []string{clean.Line(run.Verdict.Story(), maxWords)}
	}
	return f
}

// failureOf returns the failure for a check of r.
func failureOf(r *results.Result, c results.Check) Failure {
	f := Failure{Name: c.Name, Known: c.Known, Words: clean.Line(c.Words, maxWords), Details: checkDetails(r, c)}
	if c.Run != "" {
		f.Dir, f.Incident = filepath.Join(r.Dir, c.Run), c.Incident
	}
	if i := slices.IndexFunc(r.Table, func(cell results.Cell) bool { return cell.Name == cmp.Or(c.Cell, c.Name) }); i >= 0 {
		f.Cell, f.Anchor, f.Brief = r.Table[i].Name, r.Table[i].Anchor, c.Brief
	}
	return f
}

// checkDetails says what the reader of a failed check needs in order to fix it.
func checkDetails(r *results.Result, c results.Check) []string {
	switch i := slices.IndexFunc(r.Bugs, func(b results.Bug) bool { return b.Name == c.Bug }); {
	case i >= 0:
		b := r.Bugs[i]
		return append([]string{clean.Line(b.Summary+codeOf(b), maxWords)}, bugLines(&b)[1:]...)
	case c.Known != nil && c.Known.Remedy != "":
		return []string{"To do: " + clean.Line(c.Known.Remedy, maxWords)}
	case c.Explore != "":
		return []string{"To find its source line and its fix, run " + clean.Line(c.Explore, maxWords)}
	}
	return nil
}

func isRare(c results.Check) bool {
	return 0 < c.Seen && c.Seen < c.Runs && !rise.Pair{Before: stats.NewRate(0, c.Runs), After: stats.NewRate(c.Seen, c.Runs)}.Differs()
}

// SavedAs notes the failure file of one of the Failures, so that each format names it.
func (x *Comparison) SavedAs(f Failure, file string) {
	for i, own := range x.Failures {
		if own.Part == f.Part && own.Name == f.Name {
			x.Failures[i].File = file
		}
	}
	for _, p := range x.Parts {
		if p.Title == f.Part {
			p.SavedAs(Failure{Name: f.Name}, file)
		}
	}
}
