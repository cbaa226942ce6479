package app

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"lockchaos/report/clean"
)

// The verdicts of a Comparison, beside NoAnswer.
const (
	Damage   Verdict = "damage"
	NoDamage Verdict = "no damage"
)

// Comparison is the result of Lab.Twice.
type Comparison struct {
	Command  []string   `json:"command"`
	Verdict  Verdict    `json:"verdict"`
	Locks    []Lock     `json:"locks"`
	Advisory []Advisory `json:"advisory,omitempty"`
	Doubts   []Doubt    `json:"doubts,omitempty"`
	Stops    []Stop     `json:"stops"`
	Observed []string   `json:"observed"`
	Varying  []string   `json:"varying,omitempty"` // values that differ between serial runs
	Notes    []string   `json:"notes,omitempty"`
	Open     []string   `json:"open,omitempty"` // reasons why the absence of damage proves nothing
}

// Stop is one overlapped run.
type Stop struct {
	At          string       `json:"at"`
	Result      string       `json:"result"` // "no damage", "damage", "not reached" or "unclear"
	Note        string       `json:"note,omitempty"`
	Differences []Difference `json:"differences,omitempty"`
	Outputs     []string     `json:"outputs,omitempty"` // the last lines of both copies
}

const (
	same       = string(NoDamage)
	damaged    = string(Damage)
	notReached = "not reached"
	unclear    = "unclear"
)

// Difference is a value that no serial order gives.
type Difference struct {
	What       string `json:"what"`
	Serial     string `json:"serial"`
	Overlapped string `json:"overlapped"`

	column string // as in Comparison.Varying; empty if the difference is not in one column
}

func (s Stop) has(d Difference) bool {
	return slices.ContainsFunc(s.Differences, func(own Difference) bool { return own.What == d.What })
}

func (s Stop) write(out io.Writer) {
	result, note := s.Result, ""
	if result == damaged {
		result = strings.ToUpper(result)
	}
	if s.Note != "" {
		note = " (" + s.Note + ")"
	}
	fmt.Fprintf(out, "  %-11s %s%s\n", result, shorten(s.At), note)
	table := tabwriter.NewWriter(out, 0, 0, 5, ' ', 0)
	defer table.Flush()
	for i, d := range s.Differences {
		if i == 2*maxListed {
			fmt.Fprintf(table, "    and %d more\n", len(s.Differences)-i)
			break
		}
		fmt.Fprintf(table, "    %s\tone after the other: %s\toverlapped: %s\n", shorten(d.What), shorten(d.Serial), shorten(d.Overlapped))
	}
}

func addOnce(list *[]string, text string) {
	if !slices.Contains(*list, text) {
		*list = append(*list, text)
	}
}

func (c *Comparison) note(format string, args ...any) {
	addOnce(&c.Notes, fmt.Sprintf(format, args...))
}
func (c *Comparison) doubt(format string, args ...any) {
	addOnce(&c.Open, fmt.Sprintf(format, args...))
}

func (c *Comparison) decide() {
	switch {
	case slices.ContainsFunc(c.Stops, func(s Stop) bool { return s.Result == damaged }):
		c.Verdict, c.Open = Damage, nil
		for _, d := range c.Stops[len(c.Stops)-1].Differences { // the first damage ends the search
			c.Varying = slices.DeleteFunc(c.Varying, func(name string) bool { return name == d.column })
		}
	case len(c.Open) > 0:
		c.Verdict = NoAnswer
	default:
		c.Verdict = NoDamage
	}
}

func (c *Comparison) write(out io.Writer) {
	if len(c.Varying) > 0 {
		fmt.Fprintln(out, "not compared, because serial runs differ:", clean.Line(strings.Join(c.Varying, ", "), 500))
	}
	for _, text := range slices.Concat(c.Notes, c.Open[min(1, len(c.Open)):]) {
		fmt.Fprintln(out, "note:", text)
	}
}

// Conclusion returns the verdict in one line, with its reach or with the next thing to do.
func (c *Comparison) Conclusion() string {
	switch c.Verdict {
	case Damage:
		return "Damage: two overlapping copies give an outcome that no serial order gives. Make the effect conditional, atomic or idempotent."
	case NoAnswer:
		return "No answer: nothing was proved. " + c.Open[0]
	}
	reached := slices.DeleteFunc(slices.Clone(c.Stops), func(s Stop) bool { return s.Result == notReached })
	lease := ""
	if len(c.Locks) == 0 {
		lease = " No lease was ended, because no lock in Redis was found."
	}
	return fmt.Sprintf("No damage at %s.%s Compared: %s. Other services and files were not observed: they need --through or --check.", count(len(reached), "stop", "stops"), lease, strings.Join(c.Observed, ", "))
}

//go:embed comparison.tmpl
var comparisonText string

var comparisonTemplate = template.Must(template.New("page").Funcs(pageFuncs).Parse(comparisonText))

// Save writes the result into a directory: a page, and the same data as JSON.
func (c *Comparison) Save(dir string) error { return savePage(dir, comparisonTemplate, c) }
