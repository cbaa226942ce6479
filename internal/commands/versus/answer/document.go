package answer

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/versions"
	"lockchaos/internal/text/plural"
)

// width has room for the six default columns. It applies if the output is no terminal.
const width = 132

// Write writes the format terminal, verbose, comment, markdown, html or json. columns is the width of a terminal, or 0.
func (a *Answer) Write(w io.Writer, format string, columns int) error {
	if format == "json" {
		return a.JSON(w)
	}
	return a.document().Write(w, format, cmp.Or(columns, width))
}

type blocks = []document.Block

// document gives hammer's table and page the further sections of versus.
func (a *Answer) document() document.Document {
	t := a.Table
	s := hammer.Search{
		Title: title(t), Lines: [][]hammer.Line{further{t}.guards(), further{t}.speed()}, Remark: a.remark,
		Before: blocks{document.Paragraph{Text: heading(t)}, list("Note", warnings(t)...)},
		After:  slices.Concat(blocks{list("The columns", setups(t)...)}, gaps(t), a.appendix, document.Paragraphs(document.Key, conclusion(t)...), steps(t)),
		Appendix: blocks{
			folded(document.Full, interventionsTitle, list("", a.Interventions...)),
			folded(document.Full, "Settings and limits", list("", slices.Concat(ourSettings(t), a.Notes)...)),
			document.Details{From: document.Comment, Blocks: blocks{document.Paragraph{Text: versions.Of(t.Machine, t.Started)}, document.Code{Label: "repeat", Text: t.Command}}},
		},
		Columns: columns(t),
	}
	for _, r := range t.Rows {
		if catalogue.FindStored(r.ID) == nil {
			s.Others = append(s.Others, r.Fault)
		}
	}
	return t.Trials.Document(s, a.Dir)
}

func columns(t *result.Table) (all []document.Column) {
	for _, l := range t.Locks {
		all = append(all, document.Column{Name: head(l), Variant: l.Variant})
	}
	return all
}

func list(title string, texts ...string) document.List {
	return document.List{Title: title, Items: document.Items(texts...)}
}

func folded(from document.Depth, summary string, content ...document.Block) document.Details {
	return document.Details{From: from, Summary: summary, IsFolded: true, Blocks: content}
}

func gaps(t *result.Table) (all blocks) {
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

// remark has what the search of a cell has assumed, and how far it went.
func (a *Answer) remark(lock int, f *catalogue.Fault) hammer.Remark {
	c := a.Locks[lock].Cell(f)
	if c == nil {
		return hammer.Remark{}
	}
	var notes []string
	switch {
	case c.Skip != nil:
		notes = append(notes, sentence(c.Skip.Why))
	case c.Answer == result.Broken, c.State() == result.NoGrant:
		notes = append(notes, sentence(c.Story))
	case c.Held() && c.HoldsIf != "":
		notes = append(notes, "Mutual exclusion holds only if "+c.HoldsIf+".")
	case c.Known != nil:
		notes = append(notes, fmt.Sprintf("A known bug of the client, %s: %s.", c.Known.Name, c.Known.Summary))
	}
	if c.Assumed != nil {
		notes = append(notes, "We assumed these settings, because you gave no value: "+strings.Join(c.Assumed, ", ")+".")
	}
	if c.Assumed != nil && f == catalogue.Evict {
		notes = append(notes, "Managed services have a memory limit and evict keys, unlike a Redis with default settings.")
	}
	isOpen := c.State() == result.Missing || c.State() == result.Undecided
	return hammer.Remark{Note: strings.Join(notes, " "), About: a.tries(c), IsOpen: isOpen, IsBug: c.Answer == result.Broken}
}

// leastSeeds is the number of runs with which two rates that differ by a factor of two are usually told apart.
const leastSeeds = 200

// tries says how far a cell was searched.
func (a *Answer) tries(c *result.Cell) (words string) {
	if s := c.Search; s.Simulated+s.Real > 0 {
		words = fmt.Sprintf("The search simulated %s of this fault, and checked %d in full. A search stops at the first violation of mutual exclusion.", plural.Count(s.Simulated, "case"), s.Real)
	}
	if c.Search.Way != "" {
		words += " In that case, " + c.Search.Way + "."
	}
	if c.Cause != "" {
		words += " The cause is " + c.Cause + "."
	}
	if r := c.Rate; r != nil && a.Settings.Seeds >= leastSeeds && a.Unfinished == "" {
		words += fmt.Sprintf(" Injected at a random moment, the fault violated mutual exclusion in %d of %d simulated runs (95 %% interval: %.1f to %.1f %%).", r.N, r.Of, 100*r.Low, 100*r.High)
	}
	return strings.TrimSpace(words)
}
