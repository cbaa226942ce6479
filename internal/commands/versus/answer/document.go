package answer

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/drawing"
	"lockchaos/internal/report/versions"
	"lockchaos/internal/text/plural"
)

// width is the least number of characters in a line of the terminal's text.
const width = 100

// Write writes the format terminal, verbose, comment, markdown, html or json. columns is the width of a terminal, or 0.
func (a *Answer) Write(w io.Writer, format string, columns int) error {
	if format == "json" {
		return a.JSON(w)
	}
	e := &evidence{table: a.Table}
	if format == "html" {
		e = newEvidence(a.Table, a.Dir)
	}
	d := a.document(e)
	if format == "terminal" {
		d.Blocks = append(d.Blocks, document.Paragraph{Text: "-v adds where each lock is safer, what closes a YES, all tables, and what only a test run does.", Style: document.Aside})
	}
	return d.Write(w, format, max(width, columns))
}

type blocks = []document.Block

// document has all that versus says.
func (a *Answer) document(e *evidence) document.Document {
	t := a.Table
	users, others := allChanges(t)
	command, rows := howOften(t)
	all := slices.Concat(
		e.changes(users, document.Screen),
		adviceBlocks(t),
		blocks{list("Note", warnings(t)...), document.Paragraph{Text: heading(t) + "."}},
		e.tables(shortGrids(t)),
		blocks{list("Legend", legend(t)...), list("The columns", setups(t)...)},
		e.gaps(),
		blocks{
			document.Code{Label: "how often", Text: command},
			document.Details{From: document.Comment, Blocks: blocks{document.Paragraph{Text: versions.Of(t.Machine, t.Started)}, document.Code{Label: "repeat", Text: t.Command}}},
			e.example().details(),
		},
		e.changes(others, document.Full),
		e.sections(allGrids(t)),
		blocks{
			inFull("How often?", document.Paragraph{Text: howOftenWords(rows)}, document.Code{Text: command}),
			inFull("The debate about Redlock", debateTable(t)),
			inFull("Grants over time", chartsFigure(charts(t))),
			inFull(interventionsTitle, list("", a.Interventions...)),
			inFull("Settings and limits", list("", slices.Concat(ourSettings(t), a.Notes, []string{guardNames(t)})...)),
			document.Details{From: document.Page, Summary: "The runs", Blocks: e.runBlocks()},
		},
	)
	return document.Document{Title: title(t), Blocks: all, CSS: drawing.CSS + figuresCSS}
}

func list(title string, texts ...string) document.List {
	return document.List{Title: title, Items: document.Items(texts...)}
}

func inFull(title string, content ...document.Block) document.Details {
	return document.Details{From: document.Full, Summary: title, Blocks: content}
}

// adviceBlocks numbers the points of the decision. Those with details follow.
func adviceBlocks(t *result.Table) blocks {
	decision, more := document.List{IsNumbered: true, Style: document.Key}, blocks{}
	choice := document.Code{Label: "which lock"}
	for _, p := range advice(t) {
		if p.isDetail {
			more = append(more, document.Paragraph{Text: p.Text}, list("", p.Items...))
		} else {
			decision.Items = append(decision.Items, document.Item{Text: p.Text})
			choice.Text = cmp.Or(p.Command, choice.Text)
		}
	}
	return blocks{decision, choice, inFull("", more...)}
}

// tables puts some grids into one table, with their footnotes below it.
func (e *evidence) tables(grids []Grid) blocks {
	var table document.Table
	var footnotes []string
	for _, l := range e.table.Locks {
		table.Columns = append(table.Columns, document.Column{Name: head(l), Variant: l.Variant})
	}
	isAlone := len(grids) == 1
	for _, g := range grids {
		var rows []document.Row
		if !isAlone {
			rows = append(rows, document.Row{Label: g.Question})
		}
		for _, line := range g.Lines {
			rows = append(rows, e.row(line, isAlone))
		}
		table.Groups = append(table.Groups, rows)
		footnotes = append(footnotes, where(g.Footnotes, func(note string) bool { return !slices.Contains(footnotes, note) })...)
	}
	return append(blocks{table}, document.Paragraphs(document.Aside, footnotes...)...)
}

func (e *evidence) row(line Line, hasDetails bool) document.Row {
	row := document.Row{Indent: 1, Label: line.Title}
	if hasDetails {
		row.About = line.About
	}
	for _, x := range line.Entries {
		cell := document.Cell{Text: x.Text, Tone: document.Tone(x.Tone), Link: e.link(x.Page)}
		if hasDetails {
			cell.Detail = x.Detail
		}
		row.Cells = append(row.Cells, cell)
	}
	return row
}

// sections gives each grid a table of its own. The sets of faults are too long for columns.
func (e *evidence) sections(grids []Grid) (all blocks) {
	for _, g := range grids {
		content := e.tables([]Grid{g})
		if g.Question == smallestQuestion {
			content = blocks{list("", byLock(e.table.Locks, func(l *result.Lock) string {
				x := smallest(l)
				return strings.TrimSuffix(x.Text+", "+x.Detail, ", ")
			})...)}
		}
		all = append(all, inFull(g.Question, append(document.Paragraphs(document.Aside, g.About), content...)...))
	}
	return all
}

func (e *evidence) gaps() blocks {
	const shown = 3
	var all blocks
	for _, g := range Gaps(e.table) {
		all = append(all, document.Paragraph{Text: "NOT PROVED: " + g.Words, Private: g.Reason, Link: e.link(g.Page), Style: document.Aside, Tone: document.Unclear})
	}
	if len(all) <= shown {
		return all
	}
	more := document.Paragraph{Text: "NOT PROVED: " + plural.Either(len(all)-shown, "more result", "more results") + ". The page lists all.", Style: document.Aside, Tone: document.Unclear}
	return append(all[:shown:shown], more, inFull("", all[shown:]...))
}

// changes has the steps that close the failures of some columns.
func (e *evidence) changes(columns []changes, from document.Depth) (all blocks) {
	for _, x := range columns {
		content := document.Paragraphs(document.Usual, strings.Join(x.Intro, " "))
		if x.Safeguards != nil {
			content = append(content, document.Paragraph{Text: stepsNote})
		}
		for _, s := range x.Safeguards {
			content = append(content, e.safeguard(s))
		}
		content = append(content, document.Paragraphs(document.Usual, x.Rest...)...)
		all = append(all, document.Details{From: from, Summary: x.Title, Blocks: append(content, document.Code{Label: "all changes together", Text: x.Command})})
	}
	return all
}

func (e *evidence) safeguard(s safeguard) document.Details {
	facts := document.List{HasCode: true, Style: document.Aside}
	for i, row := range s.Closes {
		facts.Items = append(facts.Items, document.Item{Text: "Closes: " + row, Link: e.link(s.Proofs[i])})
	}
	if s.Replaces != "" {
		facts.Items = append(facts.Items, document.Item{Text: "Replaces: " + s.Replaces})
	}
	facts.Items = append(facts.Items, document.Item{Text: "Price: " + s.Price})
	content := blocks{facts, document.List{Items: document.Items(s.Steps...), IsNumbered: true, HasCode: true}}
	for _, words := range s.Untested {
		content = append(content, document.Paragraph{Text: "Not tested: " + words, HasCode: true})
	}
	return document.Details{Summary: s.Letter + ". " + s.Title, Blocks: content}
}

func debateTable(t *result.Table) document.Table {
	var rows []document.Row
	for _, o := range debate(t) {
		rows = append(rows, document.Row{Label: o.Who, Cells: []document.Cell{{Text: o.Says}, {Text: o.Where}}})
	}
	return document.Table{Corner: "who", Columns: []document.Column{{Name: "says"}, {Name: "where to look"}}, Groups: [][]document.Row{rows}, HasProse: true}
}

func guardNames(t *result.Table) string {
	return "The guards in scenarios: " + strings.Join(each(t.Guards, func(g result.Guard) string { return g.Words + " is " + g.Name }), "; ") + "."
}
