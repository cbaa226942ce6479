package report

import (
	"cmp"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/drawing"
	"lockchaos/internal/report/sequence"
	"lockchaos/internal/text/clean"
)

// The most steps of a short trace.
const longestTrace = 14

// search is the answer of explore: what happens, what it takes, and what to do.
func (v View) search(d *Digest) document.Document {
	s := d.Search()
	title, bugs := searchHeadline(d), slices.Clone(s.Bugs)
	isWhole := s.Title != "" && !slices.ContainsFunc(bugs, func(b results.Bug) bool { return d.runOf(b) == nil })
	if !isWhole { // one run of a search, or a search of d22906e1
		title = "Test cases of " + d.Runs[0].System
		bugs = slices.DeleteFunc(bugs, func(b results.Bug) bool {
			return !slices.ContainsFunc(d.Runs, func(t *RunSummary) bool { return t.cause().Bug == b.Name })
		})
	}
	bugs = slices.DeleteFunc(bugs, func(b results.Bug) bool { return b.Accepted && v.isBrief() }) // the notes name them
	slices.SortStableFunc(bugs, func(a, b results.Bug) int { return cmp.Compare(kindOf(a), kindOf(b)) })
	head := append([]document.Block{v.onTerminal(title)}, document.Paragraphs(document.Key, electionLines(s)...)...)
	all := append([]document.Block{document.Details{IsTight: true, Blocks: head}}, v.bugs(bugs)...)
	for i, b := range bugs {
		if t := d.runOf(b); t != nil && (v.Page != nil || v.Format == "terminal" && isWhole && i == 0) {
			all = append(all, v.trace(i+1, b, t))
		}
	}
	if !v.isBrief() || !isWhole {
		for _, t := range d.Runs {
			all = append(all, v.testCase(t))
		}
	}
	return document.Document{Title: title, Blocks: append(all, v.searchReach(d, len(bugs) > 0)...)}
}

// bugKind is the place of a bug in the answer.
type bugKind int

const (
	newBug bugKind = iota
	documentedLimit
	acceptedBug
)

func kindOf(b results.Bug) bugKind {
	switch {
	case b.Accepted:
		return acceptedBug
	case b.Known.IsLimit():
		return documentedLimit
	}
	return newBug
}

// searchHeadline names the lock of a search and counts its bugs.
func searchHeadline(d *Digest) string {
	n := map[bugKind]int{}
	for _, b := range d.Search().Bugs {
		n[kindOf(b)]++
	}
	text := count(n[newBug], "bug")
	switch {
	case d.Missing != "" && n[newBug] == 0:
		text = "INCONCLUSIVE"
	case d.Missing != "":
		text += " so far"
	case n[newBug] == 0 && n[acceptedBug] > 0:
		text = "no new bug"
	case n[newBug] == 0:
		text = "no bug found"
	}
	if n[documentedLimit] > 0 {
		text += ", " + count(n[documentedLimit], "documented limit")
	}
	if n[acceptedBug] > 0 {
		text += fmt.Sprintf(", %d accepted", n[acceptedBug])
	}
	return clean.Line(d.Search().Title, maxWords) + ": " + text + "."
}

// bugs lists the bugs. A brief view only names the later ones, because half of an advice can do harm.
func (v View) bugs(all []results.Bug) []document.Block {
	const mostBrief = 4
	list, named := document.List{IsNumbered: true}, []string(nil)
	for i, b := range all {
		if v.isBrief() && i >= mostBrief {
			named = append(named, b.Title())
			continue
		}
		list.Items = append(list.Items, bugItem(map[bugKind]string{documentedLimit: "A documented limit, ", acceptedBug: "Accepted, "}[kindOf(b)], b))
	}
	if named == nil {
		return []document.Block{list}
	}
	return []document.Block{list, document.Paragraph{Text: fmt.Sprintf("… and %d more in the report: %s.", len(named), strings.Join(named, ", "))}}
}

func bugItem(lead string, b results.Bug) document.Item {
	lines := bugLines(&b)
	if b.Known != nil && b.Known.Condition != "" {
		lines[0] += " It occurs only if " + b.Known.Condition + "."
	}
	return document.Item{Text: lead + lines[0], Parts: lines[1:]}
}

// trace shows the steps that lead to a bug.
func (v View) trace(number int, b results.Bug, t *RunSummary) document.Details {
	summary := fmt.Sprintf("How bug %d happens (-v and the report show every step):", number)
	var sightings document.Paragraph
	if v.Page != nil {
		summary = fmt.Sprintf("How bug %d happens: %s", number, b.Title())
		sightings = document.Paragraph{Style: document.Aside, Text: fmt.Sprintf("Occurrences: %d. Triggers: %s. Effects: %s. Causes: %s.",
			b.Count, strings.Join(b.Triggers, ", "), strings.Join(b.Harms, ", "), strings.Join(b.Causes, ", "))}
	}
	return document.Details{Summary: summary, IsTight: true, Blocks: []document.Block{v.steps(t.BriefSteps(longestTrace)), sightings, v.command("repeat", t.Repeat)}}
}

// steps draws a trace on a page, and lists it elsewhere. A comment has no room for it.
func (v View) steps(all []sequence.Step) document.Block {
	const caption = "Time runs downwards. An arrow is a command, with the reply of the node on its right. A dot is a result that the lock library returned to its caller. Orange rows are faults."
	switch {
	case len(all) == 0 || v.Format == "comment":
		return document.Listing{}
	case v.Page != nil:
		return document.Figure{Pictures: []document.Picture{{SVG: drawing.Sequence(all)}}, Caption: caption, IsWide: true}
	}
	return document.Listing{Text: sequence.Text(all)}
}

// testCase shows a saved run of a search with all its commands. Only a page shows one without a bug.
func (v View) testCase(t *RunSummary) document.Details {
	broken := t.Broken()
	if v.Page == nil && broken == "" || v.isBrief() && t.cause().Accepted {
		return document.Details{}
	}
	blocks := []document.Block{document.Paragraph{Text: broken}, document.List{Items: document.Items(t.CauseLines()...)}, v.steps(t.Steps()), v.command("repeat", t.Repeat)}
	if broken != "" {
		blocks = append(blocks, v.command("to check a fix", t.Repeat+" --lock YOUR_FIXED_LOCK"))
	}
	if only := t.cause().Only; only != "" {
		blocks = append(blocks, v.command("to search only this case again", "add --only "+only+" to explore"))
	}
	return document.Details{
		Summary: "Each step of the test case " + path.Base(t.Scenario), IsTight: true, IsFolded: t.bug() != nil,
		Blocks: append(blocks, v.evidence(t)),
	}
}

// searchReach says what a search has tried. A brief view leaves the room to the bugs, if there are any.
func (v View) searchReach(d *Digest, hasBugs bool) []document.Block {
	const mostBrief = 3
	s := d.Search()
	notes, more := s.Notes, ""
	if d.Missing != "" && d.Missing != s.Answer {
		notes = append([]string{"INCONCLUSIVE: " + d.Missing + "."}, notes...)
	}
	if v.Format == "terminal" && hasBugs {
		notes, more = first(notes, mostBrief, "note")
	}
	all := document.Paragraphs(document.Aside, slices.Concat([]string{s.Answer}, notes, []string{v.hint(more).Text})...)
	if v.Page == nil {
		return all
	}
	var rows []document.Row
	add := func(label string, l results.Level) {
		row := document.Row{Label: label}
		for _, n := range []any{l.Ran, l.Faulty, l.Diverged, l.Unclear, l.NotRun} {
			row.Cells = append(row.Cells, document.Cell{Text: fmt.Sprint(n)})
		}
		rows = append(rows, row)
	}
	for faults, l := range s.Levels {
		add(count(faults, "fault"), l)
	}
	if c := s.Callers; c.Total() > 0 {
		add("generated callers, with 0 or 1 fault", c)
	}
	columns := []document.Column{{Name: "ran"}, {Name: "showed a bug"}, {Name: "diverged"}, {Name: "inconclusive"}, {Name: "not run", Variant: "estimate"}}
	const limit = "Every lease-based lock violates mutual exclusion if a holder works beyond its lease or a server loses its data, so the search does not count those cases as bugs."
	all = append(all, document.Table{Corner: "test cases", Columns: columns, Groups: [][]document.Row{rows}}, document.Paragraph{Text: limit, Style: document.Aside})
	return []document.Block{document.Details{Summary: "Reach", Blocks: all}}
}

// Confirmed shows the bugs of a search that goes on, each with its short trace.
func (v View) Confirmed(w io.Writer, d *Digest) error {
	var all []document.Block
	for _, b := range d.Search().Bugs {
		all = append(all, document.List{Items: []document.Item{bugItem("Confirmed: ", b)}}, v.steps(d.runOf(b).BriefSteps(longestTrace)))
	}
	return v.write(w, document.Document{Blocks: all})
}
