package report

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/prose"
)

// Overview shows a result of any kind from its shape alone: its answer, its parts, and its checks.
type Overview struct {
	*results.Result
	// Runs has the saved runs of the parts whose answer rests on them. JUnit and JSON list these runs.
	Runs map[*results.Result]*Digest
}

// StatusWord returns a status as reports show it.
func StatusWord(s results.Status) string {
	switch s {
	case results.Passed, results.Known:
		return string(s)
	case results.Unanswered:
		return "INCONCLUSIVE"
	}
	return strings.ToUpper(string(s))
}

// AnswerWords returns the answer of a result, and why it is incomplete.
func AnswerWords(r *results.Result) string {
	if r.Complete || strings.Contains(r.Answer, r.Gap) {
		return clean.Line(r.Answer, maxWords)
	}
	gap := clean.Line(strings.TrimSuffix(r.Gap, "."), maxWords)
	if !strings.HasSuffix(gap, "?") {
		gap += "."
	}
	return clean.Line(r.Answer, maxWords) + " Inconclusive: " + gap
}

// Heading names the result, with its shard.
func (o Overview) Heading() string {
	if o.Shard != nil {
		return clean.Line(prose.Titled(o.Title()), maxWords) + ", shard " + o.Shard.String()
	}
	return clean.Line(prose.Titled(o.Title()), maxWords)
}

func withStatus(r *results.Result, s results.Status) []results.Check {
	return slices.DeleteFunc(r.ByBug(), func(c results.Check) bool { return c.Status != s })
}

// ReplayCommand returns the command that repeats the run of a check, or "" if it has none.
func ReplayCommand(r *results.Result, c results.Check) string {
	if c.Run == "" {
		return ""
	}
	return program.Name() + " replay " + program.Quote(filepath.Join(r.Dir, c.Run))
}

func checkWords(c results.Check) string {
	return clean.Line(strings.TrimSuffix(c.Title()+": "+c.Words, ": "), maxWords)
}

// Tone returns the colour of a status.
func Tone(s results.Status) document.Tone {
	return map[results.Status]document.Tone{results.Passed: document.Good, results.Known: document.Costly, results.Failed: document.Bad, results.Unanswered: document.Unclear}[s]
}

// Overview shows the answer of a result of any kind, and each part with the checks that did not pass.
func (v View) Overview(w io.Writer, r *results.Result) error {
	const mostParts = 10 // a comment leaves out the passed ones of more
	whole := *r
	if v.isTerminal() && r.GapInPart {
		whole.Gap = "" // the line of that part has it
	}
	heading := Overview{Result: r}.Heading()
	answer := v.status(heading, &whole)
	answer.Style = document.Key
	var all []document.Block
	for _, p := range r.Leaves() {
		part := v.checks(p)
		if p != r && (v.Format != "comment" || p.Status() != results.Passed || len(r.Parts) <= mostParts) {
			part = slices.Insert(part, 0, document.Block(v.status(prose.Titled(p.Title()), p)))
		}
		all = append(all, document.Details{IsTight: true, Blocks: part})
	}
	if v.isTerminal() { // its last line is in sight
		return v.write(w, document.Document{Blocks: append(all, answer)})
	}
	d := document.Document{Blocks: append([]document.Block{answer}, all...)}
	if v.Page != nil {
		d.Title = StatusWord(r.Status()) + ": " + heading
		elsewhere := document.List{Title: "In other shards:", Style: document.Aside}
		for _, p := range r.Elsewhere {
			elsewhere.Items = append(elsewhere.Items, document.Item{Text: p.Title()})
		}
		d.Blocks = append(d.Blocks, elsewhere)
		if !r.Started.IsZero() {
			d.Blocks = append(d.Blocks, document.Paragraph{Text: fmt.Sprintf("Started %s. Exit code %d.", r.Started.Format("2006-01-02 15:04 MST"), r.ExitCode), Style: document.Aside})
		}
	}
	return v.write(w, d)
}

// status returns the status of a result and its answer. Markdown has the decision, because it has no link to it.
func (v View) status(title string, r *results.Result) document.Paragraph {
	answer := AnswerWords(r)
	if r.Decision != "" && !v.isTerminal() && v.Page == nil {
		answer = r.Decision + AnswerWords(&results.Result{Complete: r.Complete, Gap: r.Gap})
	}
	return document.Paragraph{Lead: StatusWord(r.Status()), Tone: Tone(r.Status()), Text: title + ". " + answer}
}

// checks lists the checks of a result that did not pass, the failed ones first. A brief view has only those.
func (v View) checks(r *results.Result) []document.Block {
	checks, most := withStatus(r, results.Failed), 5
	if !v.isBrief() {
		checks, most = slices.Concat(checks, withStatus(r, results.Unanswered), withStatus(r, results.Known)), 100
	}
	checks, more := first(checks, most, "check")
	var all []document.Block
	var list document.List
	for _, c := range checks {
		item := document.Item{Text: checkWords(c)}
		if c.Status == results.Failed && !v.isTerminal() { // a terminal has shown the answer of the part
			item.Parts = checkDetails(r, c)
		}
		if !v.isBrief() {
			item.Text = StatusWord(c.Status) + ": " + item.Text
		}
		if c.Run != "" {
			item.Link = v.link(filepath.Join(r.Dir, c.Run), "")
		}
		list.Items = append(list.Items, item)
		if repeat := v.command("repeat", ReplayCommand(r, c)); repeat.Text != "" && c.Status == results.Failed && v.Page == nil {
			all, list.Items = append(all, list, repeat), nil
		}
	}
	all = append(all, list, document.Paragraph{Text: more})
	if link := v.link(r.Dir, r.Page); link != "" && r.Page != "" {
		all = append(all, document.Paragraph{Text: "The full report", Link: link})
	}
	return all
}

// JSON writes the same format as the function JSON, with the runs of all parts, and with the result.
func (o Overview) JSON(w io.Writer) error {
	digests := lists.Map(o.Leaves(), func(p *results.Result) *Digest { return o.Runs[p] })
	return writeJSONReport(w, o.Answer, o.Result, lists.NonZero(digests...)...)
}
