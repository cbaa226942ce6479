// Package versus runs the same workload under the same faults on several locks, and puts the results
// side by side.
package versus

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"lockchaos/results"
	"lockchaos/scenario"
	"lockchaos/versus/internal/table"
)

// The folder of a comparison has it as JSON in File, and as HTML in Page.
const (
	File = table.Suite + ".json"
	Page = table.Suite + ".html"
)

// Options describe a comparison. Start from Defaults.
type Options struct {
	Locks   []string // the columns: lock systems, libraries or commands of hosts, each with settings such as :hardened
	World   string
	Command string // the line that repeats the comparison, for its pages
	// MaySimulate lets the simulation replace World if the Redis of a user would take too long there.
	MaySimulate bool
	// CheckHost may refuse the command of a host.
	CheckHost func(command []string) error
	// KeepRuns saves all runs of the simulation. Otherwise only those that show a failure stay.
	KeepRuns bool

	TTL, Work, DownAfter time.Duration
	Hosts                int
	Workload             string
	// Persistence is none, everysec or always. With "", a plain built-in lock has none, and any other Redis everysec.
	Persistence string
	Seeds       int // the number of random moments for each cell
}

// Defaults returns options with which a comparison is quick.
func Defaults() Options {
	s := table.Defaults()
	return Options{
		Locks: table.DefaultLocks(), World: scenario.Local,
		TTL: s.TTL, Work: s.Work, DownAfter: s.DownAfter, Hosts: s.Hosts, Workload: s.Workload, Persistence: s.Persistence, Seeds: s.Seeds,
	}
}

// Comparison is first a plan, and after Run also its result. Its JSON form is versus.json.
type Comparison struct {
	table    *table.Table
	keepRuns bool
	// Dir is the directory of the saved runs and pages. Run sets it and Runs.
	Dir  string
	Runs []*results.Assessment
}

// Plan checks the options. Its errors are the user's.
func Plan(o Options) (*Comparison, error) {
	s := table.Settings{TTL: o.TTL, Work: o.Work, DownAfter: o.DownAfter, Hosts: o.Hosts, Workload: o.Workload, Persistence: o.Persistence, Seeds: o.Seeds}
	t, err := table.New(s, o.World, o.Locks)
	if err != nil {
		return nil, err
	}
	if why := t.TooSlow(); why != "" && o.MaySimulate && o.World == scenario.Local {
		t, err = table.New(s, scenario.Simulation, o.Locks)
		if err != nil {
			return nil, err
		}
		t.WhySimulated = why
	}
	for i := 0; o.CheckHost != nil && i < len(t.Locks); i++ {
		if err := o.CheckHost(t.Locks[i].Command); err != nil {
			return nil, err
		}
	}
	t.Command = o.Command
	return &Comparison{table: t, keepRuns: o.KeepRuns}, nil
}

// Sample simulates one part of the searches and random moments, and writes them for Run.
func (c *Comparison) Sample(bubble func(func()), part results.Shard, out io.Writer) error {
	samples, err := c.table.Simulate(bubble, part)
	if err != nil {
		return err
	}
	return json.NewEncoder(out).Encode(samples)
}

// endings has the ending of the saved page for each format.
var endings = map[string]string{"terminal": ".txt", "html": ".html", "markdown": ".md", "json": ".json"}

// Write writes the result in the format terminal, verbose, html, markdown or json. verbose is terminal with all
// tables, and html draws the runs in Dir. columns is the width of a terminal, or 0.
func (c *Comparison) Write(w io.Writer, format string, columns int) error {
	switch format {
	case "terminal":
		return c.table.Terminal(w, columns)
	case "verbose":
		return c.table.Verbose(w, columns)
	case "html":
		c.table.Dir = c.Dir
		return c.table.HTML(w)
	case "markdown":
		return c.table.Markdown(w)
	case "json":
		return c.table.JSON(w)
	}
	return fmt.Errorf("unknown format %q", format)
}

// ExitCode is 0 if every cell has a proved answer, even if this answer is two holders. A figure that a busy
// machine has spoilt is left out, and does not change it.
func (c *Comparison) ExitCode() int {
	switch {
	case len(c.table.Gaps()) == 0:
		return results.ExitExpected
	case slices.ContainsFunc(results.NotReplaced(c.Runs), func(a *results.Assessment) bool { return a.Error != "" }):
		return results.ExitHarness
	}
	return results.ExitInconclusive
}

// Describe returns the comparison in the shape of all results, with a check for each cell.
func (c *Comparison) Describe() *results.Result { return c.table.Describe() }

// MarshalJSON implements json.Marshaler.
func (c *Comparison) MarshalJSON() ([]byte, error) { return json.Marshal(c.table) }

// UnmarshalJSON implements json.Unmarshaler.
func (c *Comparison) UnmarshalJSON(text []byte) error {
	c.table = new(table.Table)
	return c.table.UnmarshalJSON(text)
}
