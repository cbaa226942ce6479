package report

import (
	"fmt"
	"io"

	"lockchaos/internal/report/document"
	"lockchaos/internal/text/prose"
)

// Write writes the differences in the format terminal, markdown, json or html. Markdown fits a pull-request comment.
func (x *Comparison) Write(w io.Writer, format string) error {
	switch format {
	case "json":
		return WriteJSON(w, x.json())
	case "markdown":
		format = "comment"
	}
	return x.answer().Write(w, format, 0)
}

// answer has all that compare says.
func (x *Comparison) answer() document.Document {
	d := document.Document{Title: "Lock chaos: a comparison of two " + wordsOf[x.pairing].sides, Blocks: x.blocks("")}
	for _, p := range x.Parts {
		d.Blocks = append(d.Blocks, p.blocks("In "+prose.Titled(p.Title)+": ")...)
	}
	return d
}

func (x *Comparison) blocks(lead string) []document.Block {
	headline := document.Paragraph{Text: lead + x.Headline(), Style: document.Key}
	if len(x.Failures) > 0 {
		headline.Tone = document.Bad
	}
	const method = "Rates count only conclusive trials, and have 95 % Clopper-Pearson intervals. Changes are tested with Fisher's exact test, with Holm's correction for the number of comparisons."
	same := document.Details{From: document.Page, Summary: fmt.Sprint("The same in both: ", len(x.Same)), IsFolded: true, Blocks: []document.Block{cellsTable(x.Same)}}
	all := []document.Block{
		headline,
		document.List{Items: document.Items(sides[0]+": "+x.A, sides[1]+": "+x.B)},
		document.List{Title: "In detail:", Items: x.items()},
	}
	all = append(all, document.Paragraphs(document.Aside, x.notes()...)...) // a long table may be cut off
	all = append(all, cellsTable(x.Changed), same)
	if x.pairing == byCells {
		all = append(all, document.Details{From: document.Page, Blocks: document.Paragraphs(document.Aside, method)})
	}
	return all
}

func cellsTable(changes []*Change) document.Table {
	var rows []document.Row
	for _, c := range changes {
		note := document.Cell{Text: c.Note()}
		if c.New() {
			note.Tone = document.Bad
		}
		rows = append(rows, document.Row{
			Label: c.name(),
			Cells: []document.Cell{{Text: c.A.Story()}, {Text: c.B.Story()}, note},
		})
	}
	columns := []document.Column{{Name: sides[0]}, {Name: sides[1]}, {Name: "change"}}
	return document.Table{Corner: "lock × guard, fault", Columns: columns, Groups: [][]document.Row{rows}, HasProse: true}
}
