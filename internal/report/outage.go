package report

import (
	"fmt"

	"lockchaos/checker"
)

// outage returns the long outage of a run, or nil. A wedge has its own story.
func (t *RunSummary) outage() *checker.Outage {
	if t.Verdict == nil || t.Replaced || wedged(t.Assessment) {
		return nil
	}
	return t.Verdict.Outage
}

// outageSentence returns the end of what happened in a run, or "".
func (t *RunSummary) outageSentence() string {
	if o := t.outage(); o != nil {
		return ". Longest outage: " + o.Words
	}
	return ""
}

// longestOutage names the longest outage of all runs, if it is long. The outages of the catalogue are no news.
func (d *Digest) longestOutage() string {
	var longest *RunSummary
	for _, t := range d.Runs {
		if o := t.outage(); o != nil && (longest == nil || o.Length > longest.outage().Length) {
			longest = t
		}
	}
	if longest == nil || d.selfTest() {
		return ""
	}
	return fmt.Sprintf("Longest outage, in %s: %s.", longest.Scenario, longest.outage().Words)
}
