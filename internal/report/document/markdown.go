package document

import (
	"io"
	"strings"

	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/markdown"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/prose"
	"lockchaos/internal/text/redact"
)

// MaxMarkdown is the most bytes of Markdown. GitHub allows 65,536 characters in a comment.
const MaxMarkdown = 60_000

// marked collects Markdown in parts. A text that is too long ends after a whole part.
type marked struct {
	strings.Builder
	leftOut int
}

// Markdown writes the document for a pull request or a wiki.
func (d Document) Markdown(w io.Writer, depth Depth) error {
	d = redact.Value(d)
	m := new(marked)
	m.heading(d.Title, 2)
	m.blocks(shown(d.Blocks, depth), 3)
	if m.leftOut > 0 {
		m.WriteString("\n*" + plural.Count(m.leftOut, "line") + " left out, because the report would be too long. The HTML report has them.*\n")
	}
	_, err := io.WriteString(w, strings.TrimLeft(m.String(), "\n"))
	return err
}

func (m *marked) add(part string) {
	const room = 200 // for the line about the omitted parts
	if m.leftOut > 0 || m.Len()+len(part) > MaxMarkdown-room {
		m.leftOut++
		return
	}
	m.WriteString(part)
}

func (m *marked) heading(text string, level int) {
	if text != "" {
		m.add("\n" + strings.Repeat("#", level) + " " + escaped(text, false) + "\n")
	}
}

func (m *marked) blocks(all []Block, level int) {
	for _, b := range all {
		switch b := b.(type) {
		case Paragraph:
			text := strong(escaped(b.Text, b.HasCode), b.Tone)
			if b.Lead != "" {
				text = "**" + escaped(b.Lead, false) + "**: " + escaped(b.Text, b.HasCode)
			}
			m.add("\n" + text + "\n")
		case Listing:
			m.listing(b)
		case List:
			m.list(b)
		case Code:
			m.code(b)
		case Table:
			m.table(b)
		case Details:
			m.heading(b.Summary, level)
			m.blocks(b.Blocks, level+1)
		}
	}
}

// listMarker matches a start of a text that would begin a list or a rule.
var listMarker = lazy.Compile(`^(\d+)?([-+.])( |-)`)

func escaped(text string, hasCode bool) string {
	text = spans(strings.TrimSpace(text), hasCode, markdown.Text, func(code string) string { return "`" + code + "`" })
	return listMarker.ReplaceAllString(text, `$1\$2$3`)
}

// strong stands for the colour of a bad outcome.
func strong(text string, tone Tone) string {
	if tone != Bad || text == "" {
		return text
	}
	return "**" + text + "**"
}

func (m *marked) list(l List) {
	if l.Title != "" {
		m.add("\n" + escaped(l.Title, false) + "\n")
	}
	m.add("\n")
	for i, item := range l.Items {
		text := l.marker(i) + escaped(item.Text, l.HasCode) + "\n"
		for _, part := range item.Parts {
			text += strings.Repeat(" ", len(l.marker(i))) + "- " + escaped(part, l.HasCode) + "\n"
		}
		m.add(text)
	}
}

// code escapes a line that a careless reader of Markdown could take for markup.
func (m *marked) code(c Code) {
	label := ""
	if c.Label != "" {
		label = "\n" + escaped(prose.Capital(c.Label), false) + ":\n"
	}
	if strings.ContainsAny(c.Text, "<`") {
		m.add(label + "\n" + escaped(c.Text, false) + "\n")
	} else {
		m.add(label + "\n```\n" + plain(c.Text) + "\n```\n")
	}
}

// listing uses a fence that is longer than any in the text. An indented block would become prose after a list.
func (m *marked) listing(l Listing) {
	text, fence := harmless(l.Text), "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	m.add("\n" + fence + "\n" + text + fence + "\n")
}

func (m *marked) table(t Table) {
	titles := []string{plain(t.Corner)}
	for _, c := range t.Columns {
		titles = append(titles, plain(strings.TrimSpace(c.Name+" "+c.Variant)))
	}
	m.add("\n" + markdown.Head(titles...))
	for _, r := range t.rows() {
		cells := []string{strings.Repeat("&emsp;", r.Indent) + escaped(r.Label, false) + inBrackets(r.About)}
		for i := range t.Columns {
			c := r.cell(i)
			cells = append(cells, strong(escaped(c.Text+c.mark(), false), c.Tone)+inBrackets(c.Detail))
		}
		m.add(markdown.Row(cells...))
	}
}

func inBrackets(text string) string {
	if text == "" {
		return ""
	}
	return " (" + escaped(text, false) + ")"
}
