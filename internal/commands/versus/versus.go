// Package versus is the command chaos versus: the worst case for each cell of hammer's table, and the steps that fix it.
// Package search looks for that case in the simulation, and rounds runs it. Package result counts those runs beside
// the scripted trials of hammer, which scripted.go runs. hammer shows the table, and package answer has the further sections.
package versus

import (
	"encoding/json"
	"io"
	"slices"

	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/commands/versus/answer"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/commands/versus/search"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
)

// The folder of a comparison has it as JSON in File, and as HTML in Page.
const (
	File = result.Suite + ".json"
	Page = result.Suite + ".html"
)

// Comparison is first a plan, and after Run also its result. Its JSON form is versus.json.
type Comparison struct {
	plan     *search.Plan // nil for a comparison that was read
	hammer   *hammer.Plan // nil if it has refused the settings
	answer   *answer.Answer
	keepRuns bool
	// Dir is the directory of the saved runs and pages. Run sets it and Runs.
	Dir  string
	Runs []*results.Assessment
}

// Plan checks an experiment. Its errors are the user's. repeat is the line that repeats it, for its pages. checkHost
// may be nil, and may refuse the command of a host.
//
// If the Redis of a user would take too long on local servers, the simulation replaces them, unless the user chose them.
func Plan(e experiment.Experiment, repeat string, checkHost func(command []string) error) (*Comparison, error) {
	s := result.SettingsOf(e)
	named, err := parseFaults(e.Faults.Value)
	if err != nil {
		return nil, err
	}
	p, err := search.New(s, e.World.Value, e.Locks.Value, rowsOf(named)...)
	if err != nil {
		return nil, err
	}
	if why := p.TooSlow(); why != "" && e.World == experiment.Default(scenario.Local) {
		p, err = search.New(s, scenario.Simulation, e.Locks.Value, rowsOf(named)...)
		if err != nil {
			return nil, err
		}
		p.Table.WhySimulated = why
	}
	t := p.Table
	if err := checkTargets(t, named); err != nil {
		return nil, err
	}
	for i := 0; checkHost != nil && i < len(t.Locks); i++ {
		if err := checkHost(t.Locks[i].Command); err != nil {
			return nil, err
		}
	}
	t.Command = repeat
	return &Comparison{plan: p, hammer: planScripted(t), answer: &answer.Answer{Table: t}, keepRuns: e.KeepRuns.Value}, nil
}

// Sample simulates one part of the searches and random moments, and writes them for Run.
func (c *Comparison) Sample(bubble func(func()), part results.Shard, out io.Writer) error {
	return c.plan.Simulate(bubble, part, func(s search.Sample) error { return json.NewEncoder(out).Encode(s) })
}

// endings has the ending of the saved page for each format.
var endings = map[string]string{"terminal": ".txt", "html": ".html", "markdown": ".md", "json": ".json"}

// Write writes the result in the format terminal, verbose, comment, markdown, html or json. columns
// is the width of a terminal, or 0.
func (c *Comparison) Write(w io.Writer, format string, columns int) error {
	c.answer.Dir = c.Dir
	return c.answer.Write(w, format, columns)
}

// ExitCode is 0 if every cell has a proved answer, even if this answer is two holders. A figure that a busy
// machine has spoilt is left out, and does not change it.
func (c *Comparison) ExitCode() int {
	switch {
	case len(answer.Gaps(c.answer.Table)) == 0:
		return results.ExitExpected
	case slices.ContainsFunc(results.NotReplaced(c.Runs), func(a *results.Assessment) bool { return a.Error != "" }):
		return results.ExitHarness
	}
	return results.ExitInconclusive
}

// Describe returns the comparison in the shape of all results, with a check for each cell.
func (c *Comparison) Describe() *results.Result { return answer.Describe(c.answer.Table) }

// MarshalJSON implements json.Marshaler.
func (c *Comparison) MarshalJSON() ([]byte, error) { return json.Marshal(c.answer) }

// UnmarshalJSON implements json.Unmarshaler.
func (c *Comparison) UnmarshalJSON(text []byte) (err error) {
	c.answer, err = answer.Decode(text)
	return err
}
