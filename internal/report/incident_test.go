package report

import (
	"io"
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
)

// Workers that never come back break no rule, so the verdict of their run is inconclusive.
func TestEachReportTellsTheIncident(t *testing.T) {
	const story = "5 of 5 workers never came back"
	d := NewDigest([]*results.Saved{{
		Manifest:   &results.Manifest{Incident: &results.Incident{Kind: "never-came-back", Story: story + "."}},
		Assessment: &results.Assessment{Verdict: &checker.Verdict{Outcome: checker.Inconclusive}},
	}})
	for name, write := range map[string]func(io.Writer, *Digest) error{"terminal": briefly, "markdown": inMarkdown, "comment": asComment} {
		var b strings.Builder
		if err := write(&b, d); err != nil || !strings.Contains(b.String(), story) || strings.Contains(b.String(), "inconclusive") {
			t.Errorf("%s: %v\n%s", name, err, &b)
		}
	}
}

func TestAComparisonOfNothingSaysSo(t *testing.T) {
	only := func(name string) *results.Result {
		return &results.Result{Complete: true, Checks: []results.Check{{Name: name, Status: results.Passed}}}
	}
	part, suite := CompareChecks(only("a"), only("b")), &Comparison{}
	suite.AddPart("hammer", part)
	for _, x := range []*Comparison{part, suite} {
		if !strings.HasPrefix(x.Headline(), "Nothing was compared") {
			t.Error(x.Headline())
		}
	}
}
