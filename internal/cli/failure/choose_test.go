package failure

import (
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
)

func TestOfferNamesTheWorstRun(t *testing.T) {
	run := func(dir string, outcome, resource checker.Outcome, f checker.Finding) *results.Assessment {
		v := &checker.Verdict{Outcome: outcome, Resource: resource, Findings: []checker.Finding{f}}
		return &results.Assessment{Key: results.Key{Scenario: dir}, Dir: dir, AsExpected: true, Verdict: v}
	}
	runs := []*results.Assessment{
		run("safe", checker.Safe, checker.Safe, checker.Finding{ID: checker.ForeignRelease, Blame: checker.BlameLibrary, Contained: true}),
		run("broken", checker.Violated, checker.Safe, checker.Finding{ID: checker.StaleHolder}),
		run("damaged", checker.Violated, checker.Violated, checker.Finding{ID: checker.LostUpdate}),
	}
	for i, worst := range runs {
		var out strings.Builder
		if Offer(&out, runs[:i+1]); !strings.Contains(out.String(), " report "+worst.Dir+" ") {
			t.Errorf("expected the run %s: %s", worst.Dir, &out)
		}
	}
}
