package answer

import (
	"cmp"
	"encoding/json"
	"io"
	"slices"

	table "lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/versions"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

// width has room for the six default columns. It applies if the output is no terminal.
const width = 132

// Write writes the format terminal, verbose, comment, markdown, html or json. dir is the folder of the saved runs, or "".
// columns is the width of a terminal, or 0.
func Write(w io.Writer, t *export.File, format, dir string, columns int) error {
	if format != "json" {
		return documentOf(t, dir).Write(w, format, cmp.Or(columns, width))
	}
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(t)
}

type blocks = []document.Block

func documentOf(t *export.File, dir string) document.Document {
	return table.Searched(t.Counts, table.Search{
		Title: title(t), Columns: columns(t), Lines: [][]table.Line{further{t}.guards(), further{t}.speed()},
		Before: blocks{document.Paragraph{Text: heading(t)}, list("Note", warnings(t)...)},
		After:  slices.Concat(blocks{list("The columns", setups(t)...)}, gaps(t), t.FurtherTables(columns(t)), document.Paragraphs(document.Key, conclusion(t)...), steps(t)),
		Appendix: blocks{
			folded(interventionsTitle, list("", t.Interventions...)),
			folded("Settings and limits", list("", slices.Concat(ourSettings(t), t.Notes)...)),
			document.Details{From: document.Comment, Blocks: blocks{document.Paragraph{Text: versions.Of(t.Machine, t.Started)}, document.Code{Label: "repeat", Text: t.Command}}},
		},
	}, dir)
}

func columns(t *export.File) []document.Column {
	return lists.Map(t.Locks, func(l *export.Lock) document.Column { return document.Column{Name: head(l), Variant: l.Variant} })
}

func list(title string, texts ...string) document.List {
	return document.List{Title: title, Items: document.Items(texts...)}
}

func folded(summary string, content ...document.Block) document.Details {
	return document.Details{From: document.Full, Summary: summary, IsFolded: true, Blocks: content}
}

func gaps(t *export.File) (all blocks) {
	const shown = 3
	for _, g := range Gaps(t) {
		all = append(all, document.Paragraph{Text: "NOT PROVED: " + g.Words, Private: g.Reason, Style: document.Aside, Tone: document.Unclear})
	}
	if len(all) <= shown {
		return all
	}
	more := document.Paragraph{Text: "NOT PROVED: " + plural.Either(len(all)-shown, "more result", "more results") + ". The page lists them all.", Style: document.Aside, Tone: document.Unclear}
	return append(all[:shown:shown], more, document.Details{From: document.Full, Blocks: all[shown:]})
}
