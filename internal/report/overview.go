package report

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/markdown"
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

// Notable returns the checks of a result that did not pass, the failed ones first.
func Notable(r *results.Result) (all []results.Check) {
	for _, s := range []results.Status{results.Failed, results.Unanswered, results.Known} {
		all = append(all, withStatus(r, s)...)
	}
	return all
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
	return clean.Line(strings.TrimSuffix(c.Name+": "+c.Words, ": "), maxWords)
}

// Terminal writes each part with its first failures, and then the answer. width is 0 outside a terminal.
func (o Overview) Terminal(w io.Writer, width int) error {
	const most = 5
	wide, text := screenWidth(width), ""
	line := func(title string, r *results.Result) string {
		return hanging(wide, "", 2, StatusWord(r.Status())+": "+title+". "+AnswerWords(r))
	}
	for _, p := range o.Leaves() {
		if p != o.Result {
			text += line(clean.Line(prose.Titled(p.Title()), maxWords), p)
		}
		failed := withStatus(p, results.Failed)
		for _, c := range failed[:min(len(failed), most)] {
			text += hanging(wide, "  ", 4, checkWords(c))
			if replay := ReplayCommand(p, c); replay != "" {
				text += "    repeat: " + replay + "\n"
			}
		}
		if len(failed) > most {
			text += fmt.Sprintf("  and %d more: see the report\n", len(failed)-most)
		}
	}
	if text != "" {
		text += "\n"
	}
	whole := *o.Result
	if slices.ContainsFunc(o.Parts, func(p *results.Result) bool { return o.Gap == p.Title()+": "+p.Gap }) {
		whole.Gap = "" // the line of that part has it
	}
	_, err := io.WriteString(w, clean.Text(text+line(o.Heading(), &whole)))
	return err
}

func markdownLine(title string, r *results.Result) string {
	answer := md(AnswerWords(r))
	if r.Decision != "" {
		onlyGap := results.Result{Complete: r.Complete, Gap: r.Gap}
		answer = markdown.Text(r.Decision + AnswerWords(&onlyGap))
	}
	return fmt.Sprintf("**%s**: %s. %s", StatusWord(r.Status()), md(title), answer)
}

// Comment writes at most ten lines: the answer, the parts that did not pass with their failures, and the
// other parts.
func (o Overview) Comment(w io.Writer) error {
	const most, mostOfPart = 10, 3
	lines := []string{markdownLine(o.Heading(), o.Result)}
	for _, s := range []results.Status{results.Failed, results.Unanswered, results.Passed} {
		for _, p := range o.Leaves() {
			if p.Status() != s {
				continue
			}
			indent := ""
			if p != o.Result {
				lines, indent = append(lines, "- "+markdownLine(prose.Titled(p.Title()), p)), "  "
			}
			failed := withStatus(p, results.Failed)
			for _, c := range failed[:min(len(failed), mostOfPart)] {
				lines = append(lines, indent+"- "+md(checkWords(c)))
			}
		}
	}
	if len(lines) > most {
		lines = append(lines[:most-1], "- and more: see the report")
	}
	_, err := io.WriteString(w, strings.Join(lines, "\n")+"\n")
	return err
}

// Markdown writes the answer of each part, and all checks that did not pass.
func (o Overview) Markdown(w io.Writer) error {
	var b strings.Builder
	b.WriteString(markdownLine(o.Heading(), o.Result) + "\n")
	left := 0
	add := func(text string) {
		const room = 200 // for the line about omitted lines
		if left > 0 || b.Len()+len(text) > MaxMarkdown-room {
			left++
			return
		}
		b.WriteString(text)
	}
	for _, p := range o.Leaves() {
		if p != o.Result {
			add("\n" + markdownLine(prose.Titled(p.Title()), p) + "\n")
		}
		add("\n")
		for _, c := range Notable(p) {
			line := "- " + StatusWord(c.Status) + ": " + md(checkWords(c))
			if replay := ReplayCommand(p, c); replay != "" && c.Status == results.Failed {
				line += "<br>repeat: " + mdCode(replay)
			}
			add(line + "\n")
		}
	}
	if left > 0 {
		fmt.Fprintf(&b, "\n*%s left out, because the report would be too long. The HTML report has them.*\n", count(left, "line"))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// JSON writes the same format as the function JSON, with the runs of all parts, and with the result.
func (o Overview) JSON(w io.Writer) error {
	r := newJSONReport(o.Answer)
	for _, p := range o.Leaves() {
		if d := o.Runs[p]; d != nil {
			r.add(d)
		}
	}
	r.Result = o.Result
	return writeJSON(w, r)
}
