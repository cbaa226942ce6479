// Package versus is the command chaos versus: hammer in its searched mode, with the speed of each lock and the steps
// that fix it. Package export has its file, and package answer its further sections.
package versus

import (
	"encoding/json"
	"io"
	"slices"

	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/commands/versus/answer"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
)

// The folder of a comparison has it as JSON in File, and as HTML in Page.
const (
	File = export.Suite + ".json"
	Page = export.Suite + ".html"
)

// Comparison is first a plan, and after Run also its result. Its JSON form is versus.json.
type Comparison struct {
	hammer *hammer.Plan // nil for a comparison that was read
	file   *export.File
	// Dir is the directory of the saved runs and pages. Run sets it, and the Runs of the search.
	Dir  string
	Runs []*results.Assessment
}

// Plan checks an experiment. Its errors are the user's. checkHost may refuse the command of an adapter.
func Plan(e experiment.Experiment, caller hammer.Caller, checkHost func(command []string) error) (*Comparison, error) {
	p, err := hammer.New(e, caller)
	if err != nil {
		return nil, err
	}
	c := &Comparison{hammer: p, file: export.New(p.Search())}
	c.file.Command, c.file.Trimmed = caller.Repeat, c.file.World == scenario.Simulation && !e.KeepRuns.Value
	for _, l := range c.file.Locks {
		if err := checkHost(l.Command); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// Write writes the result in the format terminal, verbose, comment, markdown, html or json. columns
// is the width of a terminal, or 0.
func (c *Comparison) Write(w io.Writer, format string, columns int) error {
	return answer.Write(w, c.file, format, c.Dir, columns)
}

// ExitCode is 0 if every cell has a proved answer, even if this answer is two holders. A figure that a busy
// machine has spoilt is left out, and does not change it.
func (c *Comparison) ExitCode() int {
	switch {
	case len(answer.Gaps(c.file)) == 0:
		return results.ExitExpected
	case slices.ContainsFunc(results.NotReplaced(c.Runs), func(a *results.Assessment) bool { return a.Error != "" }):
		return results.ExitHarness
	}
	return results.ExitInconclusive
}

// Describe returns the comparison in the shape of all results, with a check for each cell.
func (c *Comparison) Describe() *results.Result { return answer.Describe(c.file) }

// MarshalJSON implements json.Marshaler.
func (c *Comparison) MarshalJSON() ([]byte, error) { return json.Marshal(c.file) }

// UnmarshalJSON implements json.Unmarshaler.
func (c *Comparison) UnmarshalJSON(text []byte) (err error) {
	c.file, err = export.Decode(text)
	return err
}
