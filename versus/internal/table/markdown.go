package table

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"lockchaos/report"
)

// Markdown writes the page without its charts.
func (t *Table) Markdown(w io.Writer) error {
	m := &markdown{table: t}
	fmt.Fprintf(m, "# %s\n\n", escape(t.Title()))
	for i, step := range t.advice() {
		fmt.Fprintf(m, "%d. %s\n", i+1, escape(step))
	}
	m.WriteByte('\n')
	m.items("", t.warnings()...)
	for _, g := range t.Gaps() {
		m.items("**Not proved:** ", g.Words)
	}
	fmt.Fprintf(m, "\n%s\n\n", escape(t.Heading()))
	m.items("", t.Columns()...)
	m.items("", t.legend()...)
	for _, g := range append(t.answers(), t.Details()...) {
		m.grid(footnoted(g))
	}
	m.WriteString("\n## The tables in words\n\n")
	m.items("", t.findings()...)
	if debate := t.Debate(); debate != nil {
		m.WriteString("\n## The debate about Redlock\n\n| who | says | where to look |\n| --- | --- | --- |\n")
		for _, o := range debate {
			m.row(o.Who, escape(o.Says), escape(o.Where))
		}
	}
	m.WriteString("\n## Settings and limits\n\n")
	m.items("", t.SettingsTaken()...)
	m.items("", t.Notes...)
	m.items("Versions: ", t.Versions())
	m.items("Command: ", t.Command)
	if lines := t.LinesToChange(); lines != nil {
		m.WriteString("\n## The lines to change\n\n")
		m.items("", lines...)
	}
	_, err := io.WriteString(w, m.String())
	return err
}

type markdown struct {
	strings.Builder
	table *Table
}

var escape = report.EscapeMarkdown

func (m *markdown) items(prefix string, texts ...string) {
	for _, text := range texts {
		fmt.Fprintf(m, "* %s%s\n", prefix, escape(text))
	}
}

func (m *markdown) row(texts ...string) { fmt.Fprintf(m, "| %s |\n", strings.Join(texts, " | ")) }

func (m *markdown) grid(g digest) {
	fmt.Fprintf(m, "\n## %s\n\n%s\n\n", g.Question, escape(g.About))
	heads, rule := []string{""}, []string{"---"}
	for _, l := range m.table.Locks {
		heads, rule = append(heads, escape(strings.TrimSpace(cmp.Or(l.Head, l.Name)+" "+l.Variant))), append(rule, "---")
	}
	m.row(heads...)
	m.row(rule...)
	for _, line := range g.Lines {
		texts := []string{escape(line.Title)}
		if line.About != "" {
			texts[0] = fmt.Sprintf("**%s**: %s", texts[0], escape(line.About))
		}
		for _, e := range line.Entries {
			text := escape(e.Text)
			if e.Page != "" {
				text = fmt.Sprintf("[%s](%s)", text, e.Page)
			}
			if e.Detail != "" {
				text += " (" + escape(e.Detail) + ")"
			}
			texts = append(texts, text)
		}
		m.row(texts...)
	}
	if g.Footnotes != nil {
		m.WriteByte('\n')
		m.items("", g.Footnotes...)
	}
}
