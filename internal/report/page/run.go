package page

import (
	"fmt"
	"path/filepath"
	"time"

	"lockchaos/checker/timeline"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/drawing"
	"lockchaos/internal/text/duration"
)

// run is the page of a single run.
func (f folder) run(d *report.Digest) document.Document {
	t := d.Runs[0]
	all := document.Paragraphs(document.Key, d.Incident(), d.Missing)
	where := "Run " + report.WorldWords(t) + "."
	if about := t.Options().About; about != "" {
		where = "Scenario: " + about + ". " + where
	}
	all = append(all, document.Paragraph{Text: where, Style: document.Aside})
	return document.Document{Title: t.Key.String() + ": " + t.Outcome(), Blocks: append(all, f.Evidence(t)...), CSS: drawing.CSS}
}

// Evidence returns what happened in a run, its timeline, and all that its verdict rests on.
func (f folder) Evidence(t *report.RunSummary) []document.Block {
	tl := t.Timeline()
	all := []document.Block{
		document.Paragraph{Lead: "bug in the lock", Tone: document.Bad, Text: t.LockBug()},
		document.Paragraph{Lead: t.Outcome(), Tone: t.Tone(), Text: story(t, tl)},
		course(tl),
		document.Paragraph{Text: onData(t)},
		document.Paragraph{Text: t.GuardAdvice()},
		document.Paragraph{Text: porcupine(t.Verdict)},
	}
	for _, name := range t.Pages {
		if link := f.Link(t.Dir, name); link != "" {
			all = append(all, document.Paragraph{Text: "Porcupine's picture of the illegal operations", Link: link})
		}
	}
	if t.Verdict != nil && t.Verdict.Outage != nil {
		all = append(all, document.Paragraph{Text: "Longest outage: " + t.Verdict.Outage.Words + "."})
	}
	if tl != nil {
		all = append(all, course(tl.Outage), document.Paragraph{Text: margin(tl)})
	}
	for _, problem := range report.Problems(t) {
		all = append(all, document.Paragraph{Lead: "note", Text: problem, Tone: document.Unclear})
	}
	if tl == nil && t.Mark != "error" {
		all = append(all, document.Paragraph{Text: "There is no picture, because the history of this run is missing or cannot be read.", Style: document.Aside})
	}
	files := document.List{Title: "Files:", Style: document.Aside}
	for _, name := range []string{filepath.Base(results.HistoryPath(t.Dir)), results.VerdictFile, results.ManifestFile, results.ScenarioFile} {
		if link := f.Link(t.Dir, name); link != "" {
			files.Items = append(files.Items, document.Item{Text: name, Link: link})
		}
	}
	return append(all, otherFindings(t), document.Code{Label: "repeat", Text: t.Repeat}, latencies(tl),
		folded("Assumptions, checks and limits of this run",
			document.List{Title: "Assumed and checked:", Items: document.Items(trust(t)...)}, document.List{Title: "Not proved:", Items: document.Items(limits(t)...)}),
		folded("Manifest", document.List{Items: document.Items(facts(t)...)}), files)
}

func folded(summary string, blocks ...document.Block) document.Details {
	return document.Details{Summary: summary, IsFolded: true, Blocks: blocks}
}

// story tells the main finding and who is at fault, or returns "". The steps of the timeline have the details. tl may be nil.
func story(t *report.RunSummary, tl *timeline.Timeline) string {
	text := t.Story
	if text == "" {
		return ""
	}
	if tl != nil && tl.Steps != nil {
		text = t.Gist
	}
	return fmt.Sprintf("%s%s. %s (%s)", t.Held(), text, fault(report.Blamed(t.Verdict)), t.Kinds)
}

// course draws a timeline with its steps. tl may be nil.
func course(tl *timeline.Timeline) document.Details {
	switch {
	case tl == nil || tl.Steps != nil:
		return drawing.Story(tl, "")
	case tl.Whole:
		return drawing.Story(tl, "The whole run.")
	}
	return drawing.Story(tl, fmt.Sprintf("A part of a run of %s, %s.", duration.Rough(tl.End), tl.Why))
}

func figure(svg, caption string) document.Figure {
	return document.Figure{Pictures: []document.Picture{{SVG: svg}}, Caption: caption, IsWide: true}
}

func otherFindings(t *report.RunSummary) document.List {
	const most = 12
	list := document.List{Title: "Other findings:"}
	if len(t.Rest) > most {
		list.Title = fmt.Sprintf("The first %d of %d other findings:", most, len(t.Rest))
	}
	for _, f := range t.Rest[:min(len(t.Rest), most)] {
		about := f.Blame
		if t.MadeHarmless(f) {
			about += "; made harmless by the guard"
		} else if t.LedToDamage(f) {
			about += "; the guard did not stop it"
		}
		if f.Excused {
			about += "; the machine may have caused it"
		}
		list.Items = append(list.Items, document.Item{Text: fmt.Sprintf("%s (%s): %s", f.Kind(), about, f.Words)})
	}
	return list
}

// latencies shows how long the operations took. tl may be nil.
func latencies(tl *timeline.Timeline) document.Details {
	if tl == nil || len(tl.Hosts) == 0 {
		return document.Details{}
	}
	var rows []document.Row
	for _, l := range tl.Latency {
		row := document.Row{Label: l.Name, Cells: []document.Cell{{Text: fmt.Sprint(l.N)}}}
		for _, took := range []time.Duration{l.P50, l.P90, l.P99, l.Max} {
			row.Cells = append(row.Cells, document.Cell{Text: drawing.Time(took)})
		}
		rows = append(rows, row)
	}
	columns := []document.Column{{Name: "calls"}, {Name: "median"}, {Name: "90 %"}, {Name: "99 %"}, {Name: "longest"}}
	return folded("How long operations took", document.Table{Corner: "operation", Columns: columns, Groups: [][]document.Row{rows}},
		figure(drawing.Latency(tl), "Latency over time, on a logarithmic scale. Dark marks are medians, light marks are maxima, and shaded periods are faults."))
}
