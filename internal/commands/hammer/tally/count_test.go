package tally

import (
	"testing"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/notation"
)

// runOf lets the checker judge a history.
func runOf(t *testing.T, h *history.History) Run {
	t.Helper()
	r, err := facts.New(h)
	if err != nil {
		t.Fatal(err)
	}
	v, err := checker.JudgeRun(r, checker.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return Run{Scenario: &scenario.Scenario{}, Verdict: v, Evidence: evidence.Of(r, v)}
}

// countsOf judges and counts a history.
func countsOf(t *testing.T, h *history.History) *Counts {
	t.Helper()
	return Count(runOf(t, h))
}

// calmRun has one job, and no fault.
func calmRun(t *testing.T) Run {
	t.Helper()
	return runOf(t, notation.Parse(t, "== calm\nwarmup\n")[0].H)
}

func TestARunWithADeadServerDoesNotCount(t *testing.T) {
	run := calmRun(t)
	run.Verdict.Progress.DeadServer = "n1"
	if c := Count(run); c.Runs != 0 || c.Error == nil {
		t.Errorf("%d runs, and the error %v", c.Runs, c.Error)
	}
}

func TestPorcupinesAnswerCountsWithoutAFinding(t *testing.T) {
	for answer, want := range map[string]struct{ isUnchecked, isWrong bool }{
		checker.Linearizable: {}, checker.Undecided: {isUnchecked: true}, checker.NotLinearizable: {isWrong: true},
	} {
		run := calmRun(t)
		for i := range run.Verdict.Oracles {
			run.Verdict.Oracles[i].Porcupine = answer
		}
		if c := Count(run); (c.Unchecked > 0) != want.isUnchecked || (c.Wrong != nil) != want.isWrong {
			t.Errorf("%s: %d unchecked runs, wrong data: %v", answer, c.Unchecked, c.Wrong)
		}
	}
}
