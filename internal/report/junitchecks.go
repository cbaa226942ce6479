package report

import (
	"io"
	"slices"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/clean"
)

// JUnit writes the runs of each part as the function JUnit does. For a part without such runs, it writes a test
// case for each check. A known failure is skipped, because it is neither news nor a success. An incomplete part
// has a further case with an error.
func (o Overview) JUnit(w io.Writer) error {
	all := junitSuites{Name: "lockchaos"}
	for _, p := range o.Leaves() {
		title := clean.Line(p.Title(), maxWords)
		if d := o.Runs[p]; d != nil {
			prefix := ""
			if p.Kind != results.KindRun {
				prefix = title + ": "
			}
			all.addRuns(prefix, d)
		} else {
			for _, c := range p.ByBug() {
				all.add(title, checkCase(title, p, c), 0)
			}
		}
		if !p.Complete {
			all.add(title, incompleteCase(title, p.Gap), 0)
		}
	}
	isIncomplete := func(p *results.Result) bool { return !p.Complete }
	if o.Status() != results.Passed && all.Failures+all.Errors == 0 || !o.Complete && !slices.ContainsFunc(o.Leaves(), isIncomplete) {
		all.add(o.Heading(), incompleteCase(o.Heading(), AnswerWords(o.Result)), 0)
	}
	return all.write(w)
}

func incompleteCase(class, why string) junitCase {
	return junitCase{Class: class, Name: "it is complete", Time: "0.000", Error: &junitTrouble{Type: "missing", Message: clean.Line(why, maxWords)}}
}

func checkCase(class string, r *results.Result, c results.Check) junitCase {
	one := junitCase{Class: class, Name: clean.Line(c.Name, maxWords), Time: "0.000"}
	trouble := &junitTrouble{Type: string(c.Status), Message: clean.Line(c.Words, maxWords)}
	if c.Known != nil { // a CI service follows a test by its name, so that stays
		trouble.Message = clean.Line(c.Known.Name+": "+c.Words, maxWords)
	}
	if replay := ReplayCommand(r, c); replay != "" {
		trouble.Text = "repeat: " + clean.Line(replay, maxWords)
	}
	switch c.Status {
	case results.Passed:
		one.Out = trouble.Message
	case results.Known:
		one.Skipped = trouble
	case results.Failed:
		one.Failure = trouble
	default:
		one.Error = trouble
	}
	return one
}
