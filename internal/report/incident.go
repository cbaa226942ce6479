package report

import (
	"fmt"
	"path"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/lists"
)

// Incident names the failure in a failure file from a hammer, with its story if it has no steps, or returns "".
// The verdict of its run cannot tell it,
// because workers that never come back break no rule.
func (d *Digest) Incident() string {
	if len(d.Runs) != 1 || d.Runs[0].Manifest == nil || d.Runs[0].Manifest.Incident == nil {
		return ""
	}
	t := d.Runs[0]
	x := t.Manifest.Incident
	words := fmt.Sprintf("%s failed in chaos hammer (%s, %s)", path.Dir(t.Scenario), x.Kind, guardLabel(t.Guard))
	if x.Steps == nil {
		words += ": " + strings.TrimSuffix(x.Story, ".")
	}
	return clean.Line(words, maxWords)
}

// hasOnlyIncident reports whether the verdict adds nothing to the story of an incident.
func (d *Digest) hasOnlyIncident() bool {
	return d.Incident() != "" && (d.Runs[0].Verdict == nil || d.Runs[0].Verdict.Outcome != checker.Violated && d.Runs[0].LockBug() == "")
}

// incidentAnswer tells the story of an incident, and how to repeat it.
func (d *Digest) incidentAnswer() document.Document {
	t := d.Runs[0]
	blocks := document.Paragraphs(document.Key, d.Incident()+".")
	blocks = append(blocks, document.List{IsNumbered: true, Items: document.Items(t.Manifest.Incident.Steps.Lines()...)})
	if !d.hasOnlyIncident() {
		blocks = append(blocks, document.Paragraph{Text: "The whole round: " + d.Questions[0].Cells[0].happened()})
	}
	versions := lists.AppendNew(nil, d.serverLine())
	for _, version := range t.Manifest.Adapter {
		versions = append(versions, "adapter: "+version)
	}
	blocks = append(blocks, document.Code{Label: "repeat", Text: t.Repeat})
	return document.Document{Blocks: append(blocks, document.Paragraphs(document.Aside, versions...)...)}
}
