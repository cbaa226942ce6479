package answer

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"lockchaos/internal/markdown"
	"lockchaos/versus/internal/result"
)

// Markdown writes the page without its charts.
func (a *Answer) Markdown(w io.Writer) error {
	t := a.Table
	m := &document{locks: t.Locks}
	fmt.Fprintf(m, "# %s\n\n%s.\n", markdown.Text(title(t)), markdown.Text(heading(t)))
	users, others := allChanges(t)
	m.changes(users)
	m.heading("Advice")
	for i, p := range advice(t) {
		fmt.Fprintf(m, "%d. %s\n", i+1, markdown.Text(p.Text))
		m.items("   * ", p.Items...)
	}
	m.WriteByte('\n')
	m.items("* ", warnings(t)...)
	m.items("* **Not proved:** ", each(Gaps(t), func(g Gap) string { return g.Words })...)
	m.section("The columns", setups(t))
	m.section("Legend", legend(t))
	for _, g := range allGrids(t) {
		m.grid(g)
	}
	m.changes(others)
	if command, rows := howOften(t); command != "" {
		m.section("How often?", []string{howOftenWords(rows) + " `" + command + "`"})
	}
	if objections := debate(t); objections != nil {
		m.heading("The debate about Redlock")
		m.WriteString(markdown.Head("who", "says", "where to look"))
		for _, o := range objections {
			m.WriteString(markdown.TextRow(o.Who, o.Says, o.Where))
		}
	}
	m.section(interventionsTitle, a.Interventions)
	m.section("Settings and limits", slices.Concat(ourSettings(t), a.Notes, []string{"Versions: " + versions(t), "Command: " + t.Command}))
	_, err := io.WriteString(w, m.String())
	return err
}

type document struct {
	strings.Builder
	locks []*result.Lock
}

func (m *document) heading(title string) { fmt.Fprintf(m, "\n## %s\n\n", markdown.Text(title)) }

func (m *document) section(title string, texts []string) {
	if texts != nil {
		m.heading(title)
		m.items("* ", texts...)
	}
}

func (m *document) items(head string, texts ...string) {
	code := func(text string) string { return "`" + strings.Join(strings.Fields(text), " ") + "`" }
	for _, text := range texts {
		fmt.Fprintf(m, "%s%s\n", head, withCode(text, markdown.Text, code))
	}
}

func (m *document) changes(all []changes) {
	for _, x := range all {
		m.section(x.Title, append(x.Intro, x.Rest...))
		if x.Command != "" {
			m.items("* ", stepsNote, "To try all changes together: `"+x.Command+"`")
		}
		for _, r := range x.Safeguards {
			fmt.Fprintf(m, "\n### %s. %s\n\n", r.Letter, markdown.Text(r.Title))
			m.items("* Closes: ", r.Closes...)
			m.items("* Replaces: ", sentences(r.Replaces)...)
			m.items("* Price: ", r.Price)
			m.WriteByte('\n')
			for i, step := range r.Steps {
				m.items(fmt.Sprintf("%d. ", i+1), step)
			}
			m.items("\nNot tested: ", r.Untested...)
		}
	}
}

func (m *document) grid(g Grid) {
	m.heading(g.Question)
	fmt.Fprintf(m, "%s\n\n", markdown.Text(g.About))
	heads := []string{""}
	for _, l := range m.locks {
		heads = append(heads, strings.TrimSpace(head(l)+" "+l.Variant))
	}
	m.WriteString(markdown.Head(heads...))
	for _, line := range g.Lines {
		name := markdown.Text(line.Title)
		if line.About != "" {
			name = fmt.Sprintf("**%s**: %s", name, markdown.Text(line.About))
		}
		m.WriteString(markdown.Row(append([]string{name}, each(line.Entries, entryInMarkdown)...)...))
	}
	if g.Footnotes != nil {
		m.WriteByte('\n')
		m.items("* ", g.Footnotes...)
	}
}

func entryInMarkdown(e Entry) string {
	text := markdown.Text(e.Text)
	if e.Page != "" {
		text = fmt.Sprintf("[%s](%s)", text, e.Page)
	}
	if e.Detail != "" {
		text += " (" + markdown.Text(e.Detail) + ")"
	}
	return text
}
