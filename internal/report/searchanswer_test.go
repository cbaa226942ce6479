package report

import (
	"fmt"
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
)

func answerOf(t *testing.T, bugs ...results.Bug) string {
	search := &results.Search{Title: "a lock, lease 1s", Answer: strings.Repeat("It ran. ", 30), Bugs: bugs}
	for range 12 {
		search.Notes = append(search.Notes, strings.Repeat("A note. ", 15))
	}
	run := &RunSummary{Saved: &results.Saved{Assessment: &results.Assessment{}, Manifest: &results.Manifest{Search: search}}}
	run.Scenario, run.Verdict = "run", &checker.Verdict{}
	for i := range bugs {
		bugs[i].Run = run.Scenario
	}
	return screenOf(t, run)
}

func screenOf(t *testing.T, run *RunSummary) string {
	var b strings.Builder
	if err := briefly(&b, &Digest{Runs: []*RunSummary{run}}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestAnswerNamesEachBugAndStaysShort(t *testing.T) {
	var bugs []results.Bug
	for n := range 24 {
		text := answerOf(t, bugs...)
		if lines := strings.Count(text, "\n"); lines > 40 {
			t.Fatalf("%d bugs take %d lines:\n%s", n, lines, text)
		}
		if n > 0 && !strings.Contains(text, "1. bug-0: two holders.") || n > 1 && !strings.Contains(text, fmt.Sprintf(": %d bugs.\n", n)) {
			t.Fatalf("%d bugs:\n%s", n, text)
		}
		if n > 0 && !strings.Contains(text, bugs[n-1].Name) {
			t.Fatalf("the last of %d bugs has no name:\n%s", n, text)
		}
		if entries := strings.Count(text, ": two holders."); strings.Count(text, "To do: ") != entries || strings.Count(text, "Then this.") != entries {
			t.Fatalf("one of %d bugs lacks its whole advice:\n%s", n, text)
		}
		long := strings.Repeat("word ", 25)
		bugs = append(bugs, results.Bug{Name: fmt.Sprint("bug-", n), Harm: "two holders", Summary: long, Takes: long, Remedy: "Do that. Then this."})
	}
}

func TestLimitsAndAcceptedBugsStandApart(t *testing.T) {
	text := answerOf(t, results.Bug{Name: "by-design", Known: &results.KnownBug{Kind: "limit"}}, results.Bug{Name: "old", Accepted: true}, results.Bug{Name: "new"})
	for _, want := range []string{": 1 bug, 1 documented limit, 1 accepted.", "1. new:", "2. A documented limit, by-design:"} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
}

// A failure file has one run, although its search may have found several bugs.
func TestOneRunOfASearchSaysWhatToDo(t *testing.T) {
	search := &results.Search{Title: "a lock, lease 1s", Cause: &results.Cause{Bug: "second"}, Bugs: []results.Bug{
		{Name: "first", Run: "absent", Takes: "a crash", Remedy: "Set an expiry."},
		{Name: "second", Run: "run", Takes: "a pause", Remedy: "Compare the owner."},
	}}
	run := &RunSummary{Saved: &results.Saved{Assessment: &results.Assessment{}, Manifest: &results.Manifest{Search: search}}}
	run.Scenario, run.Verdict = "run", &checker.Verdict{}
	text := screenOf(t, run)
	if !strings.Contains(text, "Trigger: a pause.\n   - To do: Compare the owner.\n") || strings.Contains(text, "Set an expiry.") {
		t.Error(text)
	}
}
