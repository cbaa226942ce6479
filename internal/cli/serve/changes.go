package serve

import (
	"io/fs"
	"os"
	"slices"
	"strings"

	"lockchaos/internal/cli/kinds"
	shown "lockchaos/internal/cli/show"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
	"lockchaos/internal/text/plural"
)

// This file judges each result of a trend against the one before, by the rule of chaos compare --fail-on new.

// change is that judgement. Its Status is Failed only for a new failure, and Known for other failures.
type change struct {
	Status      results.Status
	Name, Words string
	failures    []report.Failure
}

// baseline returns the batch that compare would take, or nil. older has the newest first.
func baseline(b *batch, older []*batch) *batch {
	for _, fits := range b.Result.Baselines() {
		if i := slices.IndexFunc(older, func(a *batch) bool { return fits(a.Result) }); i >= 0 {
			return older[i]
		}
	}
	return nil
}

// changesOf returns the changes of a batch and of its parts. before may be nil.
func (s *server) changesOf(b, before *batch) map[string]change {
	s.mu.Lock()
	changes, against := b.changes, b.against
	s.mu.Unlock()
	if changes != nil && against == before {
		return changes
	}
	var x *report.Comparison
	if before != nil {
		x = compared(before.Result, b.Result)
	}
	changes = map[string]change{"": changeOf(b.Result, x)}
	for _, part := range b.Result.Parts {
		of := x
		if x != nil && x.Parts != nil {
			of = x.Parts[max(0, slices.IndexFunc(x.Parts, func(p *report.Comparison) bool { return p.Title == part.Title() }))]
		}
		changes[part.Title()] = changeOf(part, of)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	b.changes, b.against = changes, before
	return changes
}

// changeOf takes nil for a first result.
func changeOf(r *results.Result, x *report.Comparison) change {
	const mostNames = 5
	answer := report.AnswerWords(r)
	switch {
	case x != nil && len(x.Failures) > 0:
		var names []string
		for _, f := range x.Failures {
			names = append(names, strings.TrimSuffix(withCell(f, r)+" ("+f.Part+")", " ()"))
		}
		if more := len(names) - mostNames; more > 0 {
			names = append(names[:mostNames], plural.Count(more, "other failure"))
		}
		return change{Status: results.Failed, Name: "WORSE", Words: "New: " + strings.Join(names, "; ") + ".", failures: x.Failures}
	case r.Status() != results.Failed:
		return change{Status: r.Status(), Name: report.StatusWord(r.Status()), Words: answer}
	case x == nil:
		return change{Status: results.Known, Name: "first result, failed", Words: answer}
	case x.ExitCode() != results.ExitExpected || x.Empty():
		return change{Status: results.Unanswered, Name: report.StatusWord(results.Unanswered), Words: answer + " A new failure may be hidden."}
	}
	return change{Status: results.Known, Name: "nothing new", Words: answer}
}

// withCell adds what the cell of a failure says, because the name of a fault is no outcome.
func withCell(f report.Failure, r *results.Result) string {
	for _, part := range r.Leaves() {
		i := slices.IndexFunc(part.Table, func(c results.Cell) bool { return c.Name == f.Name })
		if i >= 0 && (f.Part == "" || f.Part == part.Title()) {
			return f.Name + ", " + part.Table[i].Text
		}
	}
	return f.Name
}

// compared returns a comparison with a gap if a result cannot be read. The error could name a path.
func compared(a, b *results.Result) *report.Comparison {
	if hasOnlyFiles(a.Dir) && hasOnlyFiles(b.Dir) {
		if x, err := kinds.Compare(a, b, shown.RunsOf); err == nil {
			return x
		}
	}
	return &report.Comparison{Gap: "unreadable"}
}

// hasOnlyFiles is false for a folder with a link, which could lead out of the results.
func hasOnlyFiles(dir string) bool {
	return fs.WalkDir(os.DirFS(dir), ".", func(_ string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !d.Type().IsRegular() {
			return errNoFile
		}
		return err
	}) == nil
}
