package report

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/prose"
	"lockchaos/workloads"
)

// batch is the answer of run: which scenarios ended as expected, and what happened in the others.
func (v View) batch(d *Digest) document.Document {
	const mostRows = 12 // of a table in a brief view
	var all []document.Block
	if d.Missing != "" {
		all = append(all, v.onTerminal(prose.Capital(d.Missing)+". The results so far:"))
	}
	all = append(all, document.Paragraphs(document.Key, d.locks()...)...)
	isSingle := len(d.Questions) == 1
	if asked := d.asked(); !v.isBrief() || !isSingle && len(asked) <= mostRows {
		all = append(all, v.tables(d)...)
	} else if !isSingle {
		var locks []string
		for _, q := range asked {
			locks = lists.AppendNew(locks, q.system)
		}
		all = append(all, v.hint(fmt.Sprintf("%d scenarios of %s", len(asked), strings.Join(locks, ", "))))
	}
	if isSingle {
		all = append(all, v.scenario(d.Questions[0], true))
	} else {
		all = append(all, d.failovers(), document.Paragraph{Text: d.longestOutage()})
	}
	all = append(all, v.complaints(d)...)
	if !v.isBrief() {
		all = append(all, v.details(d)...)
	}
	end := []document.Block{document.Paragraph{Text: d.serverLine(), Style: document.Aside}, v.onTerminal(d.expected())}
	if next := d.nextStep(); next != "" && v.Format != "comment" {
		end = append(end, document.Paragraph{Text: "next: " + next, HasCode: true})
	}
	return document.Document{Title: prose.Capital(strings.Join(lists.AppendNew(nil, d.expected(), d.Missing), "; ")), Blocks: append(all, document.Details{IsTight: true, Blocks: end})}
}

// asked returns the scenarios. With --lock, it leaves out the canary, which keeps its own lock.
func (d *Digest) asked() []*Question {
	isReplaced := d.replaced()
	return slices.DeleteFunc(slices.Clone(d.Questions), func(q *Question) bool { return isReplaced && len(q.Cells) > 0 && q.Cells[0].Shown.Lock == "" })
}

// details says what happened in each scenario that is not simply safe, and why the runs can be trusted.
func (v View) details(d *Digest) []document.Block {
	const most = 200
	notable := slices.DeleteFunc(d.asked(), func(q *Question) bool { return len(d.Questions) == 1 || q.urgency() >= 5 })
	notable, more := first(notable, most, "scenario")
	happened := document.Details{Summary: "What happened"}
	for i, q := range notable {
		happened.Blocks = append(happened.Blocks, v.scenario(q, i == 0))
	}
	happened.Blocks = append(happened.Blocks, v.hint(more))
	var worlds []string
	for _, t := range d.Runs {
		worlds = lists.AppendNew(worlds, "run "+WorldWords(t))
	}
	as := assessmentsOf(d.Runs)
	checks := document.List{Items: document.Items(slices.Concat([]string{outcomes(as)}, worlds, evidence(as))...)}
	return []document.Block{happened, document.Details{Summary: "What was run and checked", Blocks: []document.Block{checks}}}
}

// tables has the outcome of each scenario with each guard. Each workload gets a table, because it has its own guards.
func (v View) tables(d *Digest) (all []document.Block) {
	var legend []string
	for _, group := range lists.GroupBy(d.asked(), func(q *Question) string { return q.workload }) {
		kind, questions := group.Key, group.Items
		var guards []string
		for _, c := range d.Cells {
			if slices.ContainsFunc(questions, func(q *Question) bool { return q.cell(c.Guard) != nil }) {
				guards = lists.AppendNew(guards, c.Guard)
			}
		}
		all = append(all, v.table(kind, guards, questions))
		if w, err := workloads.Find(kind); err == nil {
			for _, guard := range guards {
				if f, ok := w.Form(guard); ok {
					legend = lists.AppendNew(legend, guardLabel(guard)+": "+f.About)
				}
			}
		}
	}
	const marks = "VIOLATED 9 2/5 means 9 violations, in 2 of 5 trials. ! marks an unexpected result, ? a doubtful one, and · a test that did not run."
	guards := document.List{Title: "\"Safe\" means that these runs found no violation. A guard is a check by the database that stores the protected data (the resource):", Items: document.Items(legend...), Style: document.Aside}
	return append(all, document.Paragraph{Text: marks, Style: document.Aside}, document.Details{From: document.Page, Blocks: []document.Block{guards}})
}

func (v View) table(workload string, guards []string, questions []*Question) document.Table {
	table := document.Table{Corner: workload}
	for _, guard := range guards {
		table.Columns = append(table.Columns, document.Column{Name: guardLabel(guard)})
	}
	if slices.ContainsFunc(questions, func(q *Question) bool { return q.Control != nil }) {
		table.Columns = append(table.Columns, document.Column{Name: noFaults})
	}
	var rows []document.Row
	for _, q := range questions {
		row := document.Row{Label: q.Name, Cells: slices.Repeat([]document.Cell{{Text: "·"}}, len(guards)+1)}
		for i, guard := range guards {
			if c := q.cell(guard); c != nil {
				row.Cells[i] = v.cell(c.Text, c.Shown)
			}
		}
		if t := q.Control; t != nil {
			row.Cells[len(guards)] = v.cell(cellText(t.Assessment), t)
		}
		rows = append(rows, row)
	}
	table.Groups = [][]document.Row{rows}
	return table
}

// cell leads to the most important of its runs. It is not green if that run is unexpected or doubtful.
func (v View) cell(text string, t *RunSummary) document.Cell {
	tone := t.Tone()
	if tone == document.Good && (!t.AsExpected || t.Doubted()) {
		tone = document.Costly
	}
	detail := t.Trouble()
	if detail == "" && t.idleFault() != nil {
		detail = "no work during a fault"
	}
	return document.Cell{Text: text, Detail: detail, Tone: tone, Link: v.link(t.Dir, "")}
}

// noFaults names the control of a scenario.
const noFaults = "no faults"

// cell returns the cell of a guard, or nil.
func (q *Question) cell(guard string) *Cell {
	return lists.Find(q.Cells, func(c *Cell) bool { return c.Guard == guard })
}

// scenario says what happened with each guard, and how to repeat the worst run.
func (v View) scenario(q *Question, withEvidence bool) document.Details {
	const mostTrials = 20
	var list document.List
	trials := document.List{Style: document.Aside}
	worst := q.Control
	for i, c := range q.Cells {
		t := c.Shown
		item := document.Item{Text: guardLabel(c.Guard) + ": " + c.happened() + t.outageSentence() + q.adviceSentences(c)}
		if c.Rate.N > 0 && t.Verdict != nil {
			item.Parts = t.Verdict.Steps.Lines()
		}
		if !v.isBrief() {
			item.Parts = lists.AppendNew(slices.Concat(item.Parts, Problems(t), t.tallies()), latencyWords(t.Verdict))
		}
		if len(c.Runs) > 1 && !v.isBrief() {
			item.Parts = append(item.Parts, c.rateWords())
			for _, t := range c.Runs[:min(len(c.Runs), mostTrials)] {
				if link := v.link(t.Dir, ""); link != "" {
					trials.Items = append(trials.Items, document.Item{Text: t.Key.String() + ": " + t.Outcome(), Link: link})
				}
			}
		}
		if list.Items = append(list.Items, item); i == 0 || t.urgency() < worst.urgency() {
			worst = t
		}
	}
	if q.Control != nil {
		list.Items = append(list.Items, document.Item{Text: noFaults + ": " + q.Control.Outcome()})
	}
	blocks := []document.Block{document.Paragraph{Text: prose.Capital(q.About)}, list}
	if worst != nil {
		blocks = append(blocks, v.command("repeat", worst.Repeat), document.Details{Summary: "Each trial", IsFolded: true, Blocks: []document.Block{trials}})
		if withEvidence {
			blocks = append(blocks, v.evidence(worst))
		}
	}
	return document.Details{Summary: q.Name, IsTight: true, Blocks: blocks}
}

// complaints describes the unexpected runs, and each reason not to trust runs.
func (v View) complaints(d *Digest) (all []document.Block) {
	most := 100
	if v.isBrief() {
		most = 2
	}
	odd, more := first(slices.DeleteFunc(slices.Clone(d.Runs), func(t *RunSummary) bool { return t.AsExpected }), most, "unexpected run")
	for _, t := range odd {
		all = append(all, v.unexpected(t, len(d.Questions) == 1))
	}
	all = append(all, v.hint(more))
	reasons, more := first(doubts(assessmentsOf(d.Runs)), most, "doubt")
	for _, doubt := range reasons {
		hasDoubt := func(t *RunSummary) bool {
			return !t.Replaced && t.Trust != nil && slices.Contains(t.Trust.Doubts, doubt)
		}
		runs := count(lists.Count(d.Runs, hasDoubt), "run")
		all = append(all, document.Paragraph{Lead: "NOT TO BE TRUSTED", Text: runs + " (marked ?): " + doubt, Tone: document.Unclear})
	}
	return append(all, v.hint(more))
}

// unexpected describes a run that is not as expected. isTold is set if the report has the story of a broken run already.
func (v View) unexpected(t *RunSummary, isTold bool) document.Details {
	const mostFaults, mostErrorLines = 5, 30
	var lines []string
	for _, d := range t.Differences {
		lines = append(lines, d.Text)
	}
	lines = append(lines, t.LockBug())
	if x := t.Verdict; x != nil {
		for _, reason := range x.Reasons {
			lines = append(lines, "inconclusive: "+reason)
		}
		if i := x.MainFinding(); i >= 0 && x.Findings[i].ID != checker.NoConclusion && !(isTold && x.Outcome == checker.Violated) {
			lines = append(lines, x.Findings[i].ID+": "+t.Story, t.GuardAdvice())
		}
		faults, more := first(x.Faults, mostFaults, "fault")
		for _, f := range faults {
			lines = append(lines, triesAround(f))
		}
		lines = append(lines, more)
	}
	var failed document.Listing
	if t.Error != "" {
		text, more := first(strings.Split("error: "+t.Error, "\n"), mostErrorLines, "line")
		failed.Text = strings.Join(append(text, more), "\n")
	}
	var evidence document.Block = document.Paragraph{}
	if link := v.link(t.Dir, ""); link != "" {
		evidence = document.Paragraph{Text: "Timeline and evidence", Link: link}
	} else if v.isTerminal() {
		evidence = document.Code{Label: "evidence", Text: t.Dir}
	}
	blocks := []document.Block{failed, document.List{Items: document.Items(lines...)}, evidence, v.command("repeat", t.Repeat)}
	return document.Details{Summary: "NOT AS EXPECTED: " + t.Key.String(), IsTight: true, Blocks: blocks}
}
