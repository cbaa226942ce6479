package report

import (
	"fmt"
	"path"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/text/clean"
)

// incident tells the story of a failure file from a hammer, or returns "". The verdict of its run cannot tell it,
// because workers that never come back break no rule.
func (d *Digest) incident() string {
	if len(d.Runs) != 1 || d.Runs[0].Manifest == nil || d.Runs[0].Manifest.Incident == nil {
		return ""
	}
	t := d.Runs[0]
	x := t.Manifest.Incident
	return clean.Line(fmt.Sprintf("%s failed in chaos hammer (%s, %s): %s", path.Dir(t.Scenario), x.Kind, guardLabel(t.Guard), strings.TrimSuffix(x.Story, ".")), maxWords)
}

// hasOnlyIncident reports whether the verdict adds nothing to the story of an incident.
func (d *Digest) hasOnlyIncident() bool {
	return d.incident() != "" && (d.Runs[0].Verdict == nil || d.Runs[0].Verdict.Outcome != checker.Violated && d.Runs[0].LockBug() == "")
}

func briefIncident(d *Digest, width int) string {
	text := hanging(width, "", 0, d.incident()+".") + "\n"
	if !d.hasOnlyIncident() {
		text += hanging(width, "", 0, "The whole round: "+clean.Line(d.Questions[0].Cells[0].happened(), maxWords)) + "\n"
	}
	return text + "repeat: " + clean.Line(d.Runs[0].Repeat, maxWords) + "\n" + d.serverLine()
}
