package report

import (
	"fmt"
	"io"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/markdown"
)

// MaxMarkdown is the maximum size of a Markdown report, in bytes. GitHub allows 65,536 characters
// in a comment.
const MaxMarkdown = document.MaxMarkdown

// maxWords is the maximum length of an external text in a report, in characters.
const maxWords = 600

// Markdown writes a report for a CI step summary or a comment. For a single failure, it writes one for the
// tracker of the library.
func Markdown(w io.Writer, d *Digest) error {
	if d.hasOnlyIncident() {
		err := Comment(w, d)
		if versions := d.Runs[0].Manifest.Adapter; err == nil && versions != nil {
			_, err = fmt.Fprintf(w, "\n%s", adapterList(versions))
		}
		return err
	}
	if len(d.Runs) == 1 && d.Runs[0].failure() != nil {
		if h, err := d.Runs[0].History(); err == nil {
			return writeUpstream(w, d.Runs[0], h)
		}
	}
	if d.Search() != nil {
		return searchMarkdown(w, d, true)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "## What breaks each lock?\n\n%s\n", markdownSelfTest(d))
	if line := d.serverLine(); line != "" {
		b.WriteString(line + "\n")
	}
	parts := markdownAnswers(d, 100)
	for _, g := range d.Groups() {
		parts = append(parts, markdownGroup(g))
	}
	parts = append(parts, markdownScenarios(d)...)
	for i, part := range parts {
		const room = 200 // for the line about omitted parts
		if b.Len()+len(part) > MaxMarkdown-room {
			fmt.Fprintf(&b, "\n*%s left out, because the report would be too long. The HTML report has them.*\n", count(len(parts)-i, "part"))
			break
		}
		b.WriteString(part)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// Comment writes at most ten lines for a pull request: the self-test, unexpected results, and the
// answer for each lock.
func Comment(w io.Writer, d *Digest) error {
	if d.Search() != nil {
		return searchMarkdown(w, d, false)
	}
	if story := d.incident(); story != "" {
		_, err := fmt.Fprintf(w, "%s.\n\nTo repeat it: %s\n", md(story), md(d.Runs[0].Repeat))
		return err
	}
	const most = 10
	lines := []string{markdownSelfTest(d)}
	for _, g := range d.Groups() {
		for i, c := range g.Cells {
			switch {
			case g.Kind != unexplained:
			case i == 3:
				lines = append(lines, fmt.Sprintf("- and %d more **not as expected**\n", len(g.Cells)-i))
			case i < 3:
				why := strings.Join(append(Problems(c.Shown), c.Answer)[:1], "")
				lines = append(lines, fmt.Sprintf("- **%s**, %s: %s\n", md(c.Shown.Scenario), md(c.Label()), md(why)))
			}
		}
	}
	_, err := io.WriteString(w, strings.Join(append(lines, markdownAnswers(d, most-len(lines)-1)...), ""))
	return err
}

func markdownSelfTest(d *Digest) string {
	return strings.TrimSpace(md(d.SelfTest())+". "+NoRanking(d.Answers())) + "\n"
}

// markdownAnswers returns a line for each lock system. The value of most is the maximum number of
// systems. A last line counts the omitted systems.
func markdownAnswers(d *Digest, most int) []string {
	var lines []string
	all := firstScreen(d.Answers())
	for i, s := range all {
		if i == most {
			lines = append(lines, fmt.Sprintf("- and %d more: see the report\n", len(all)-i))
			break
		}
		lines = append(lines, fmt.Sprintf("- **%s**: %s\n", md(s.System), md(s.Words())))
	}
	return lines
}

// markdownGroup describes the first results of a group.
func markdownGroup(g *Group) string {
	const most = 5
	var b strings.Builder
	open := ""
	if g.Kind == unexplained {
		open = " open"
	}
	fmt.Fprintf(&b, "\n<details%s><summary><b>%s</b>: %s</summary>\n\n", open, md(g.Kind), md(g.Share()))
	for i, c := range g.Cells {
		if i == most {
			fmt.Fprintf(&b, "- and %d more\n", len(g.Cells)-i)
			break
		}
		t := c.Shown
		fmt.Fprintf(&b, "- **%s**, %s", md(t.Scenario), md(c.Label()))
		if t.Verdict != nil && t.Error == "" {
			b.WriteString(": " + md(c.Answer))
		}
		if len(c.Runs) > 1 {
			fmt.Fprintf(&b, " (%s)", md(c.Often))
		}
		if t.Story != "" {
			fmt.Fprintf(&b, "<br>%s%s: %s", t.Held(), md(t.Kinds), md(t.Story))
		}
		for _, x := range Problems(t) {
			fmt.Fprintf(&b, "<br>%s", md(x))
		}
		if t.Repeat != "" {
			fmt.Fprintf(&b, "<br>repeat: %s", mdCode(t.Repeat))
		}
		b.WriteByte('\n')
	}
	return b.String() + "\n</details>\n"
}

// markdownScenarios returns the matrix, with a row for each scenario.
func markdownScenarios(d *Digest) []string {
	rows := []string{"\n" + markdown.Head("scenario", "broken", "safe", "inconclusive", "without the fault")}
	for _, s := range d.Answers() {
		for _, q := range s.Questions {
			by := map[string][]string{}
			for _, c := range q.Cells {
				mark := c.Shown.Tone()
				switch mark {
				case costly:
					mark = string(checker.Safe)
				case string(checker.Violated), string(checker.Safe):
				default:
					mark = ""
				}
				by[mark] = append(by[mark], md(c.Label()))
			}
			rows = append(rows, markdown.Row(md(q.Scenario), strings.Join(by[string(checker.Violated)], ", "),
				strings.Join(by[string(checker.Safe)], ", "), strings.Join(by[""], ", "), md(q.Control)))
		}
	}
	return rows
}

// Problems lists the problems of a run except its findings: an error, unexpected results, known
// faults, and reasons why the run proves nothing.
func Problems(t *RunSummary) []string {
	var all []string
	if t.Error != "" {
		all = append(all, "error: "+t.Error)
	}
	for _, d := range t.Differences {
		all = append(all, "not as expected: "+d.Text)
	}
	if len(t.Known) > 0 {
		all = append(all, "a known fault of this lock, which a correct lock does not have: "+strings.Join(t.Known, ", "))
	}
	if t.Verdict != nil {
		for _, r := range t.Verdict.Reasons {
			all = append(all, "proves nothing: "+r)
		}
	}
	return all
}

// md shortens a text, and escapes it for Markdown.
func md(s string) string { return markdown.Text(clean.Line(s, maxWords)) }

// mdCode formats a text as code. It escapes the text, because Markdown markup still works inside an
// HTML tag.
func mdCode(s string) string { return "<code>" + md(s) + "</code>" }
