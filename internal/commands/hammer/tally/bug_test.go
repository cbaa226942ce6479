package tally

import (
	"fmt"
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/notation"
)

// neverReleases returns a history in which each of n releases leaves its lock, and the machine stalls at these times.
func neverReleases(n int, stalls ...int) string {
	lines := []string{"warmup"}
	for i := range n {
		at := 1000 * (i + 1)
		lines = append(lines,
			fmt.Sprintf("%d.5 record n1 set w1 until=%d owner=o%d by=w1", at, at+300, i), fmt.Sprintf("%d record n1 expire owner=o%d", at+301, i),
			fmt.Sprintf("%d-%d w1 acquire ok owner=o%d", at, at+1, i), fmt.Sprintf("%d-%d w1 release ok", at+10, at+11),
			fmt.Sprintf("%d-%d w2 acquire refused", at+50, at+51))
	}
	for _, at := range stalls {
		lines = append(lines, fmt.Sprintf("%d stall 200", at))
	}
	return strings.Join(lines, "\n")
}

func TestABusyMachineLeavesOnlyADoubt(t *testing.T) {
	for _, c := range []struct {
		name, history string
		accept        []string
		code          int
	}{
		{"a calm machine", neverReleases(1), nil, results.ExitUnexpected},
		{"a stall at another time", neverReleases(1, 3000), nil, results.ExitInconclusive},
		{"a stall at that time", neverReleases(1, 1100), nil, results.ExitExpected},
		{"a stall at each of three times", neverReleases(3, 1100, 2100, 3100), nil, results.ExitInconclusive},
		{"the same, accepted", neverReleases(3, 1100, 2100, 3100), []string{checker.Orphan}, results.ExitExpected},
	} {
		h := notation.Parse(t, "== "+c.name+"\n"+c.history)[0].H
		counts := countsOf(t, h)
		row := &Row{Lock: "mine"}
		row.Add(counts)
		if d := (&Result{Rows: []*Row{row}, Accept: c.accept}).Describe(); d.ExitCode != c.code {
			t.Errorf("%s: exit code %d, want %d: %+v", c.name, d.ExitCode, c.code, d.Checks)
		}
	}
}

func TestAnOrphanIsAListedBugOnlyAfterATimeout(t *testing.T) {
	redisson := []string{"chaos", "host", "redisson@4.8.0", "watchdog"}
	for _, c := range []struct {
		followsTimeout bool
		known          string
		command        []string
		code           int
	}{
		{true, "redisson/late-acquires", redisson, results.ExitExpected},
		{false, "", redisson, results.ExitUnexpected},
		{true, "", nil, results.ExitUnexpected},
	} {
		run := calmRun(t)
		run.Scenario.Lock.Command = c.command
		run.Verdict.Bugs = []checker.Bug{{Name: checker.Orphan, Certainty: checker.Proved, FollowsTimeout: c.followsTimeout, Words: "the key stayed"}}
		row := &Row{Lock: "mine"}
		row.Add(Count(run))
		d, m := (&Result{Rows: []*Row{row}}).Describe(), row.Bugs
		if d.ExitCode != c.code || len(m) != 1 || m[0].Known != c.known || !strings.Contains(m[0].Words, "the key stayed") {
			t.Errorf("%+v: exit code %d: %+v, %+v", c, d.ExitCode, m, d.Checks)
		}
	}
}

func TestAListedBugIsKnownOnlyInATrialThatAimsAtIt(t *testing.T) {
	for _, c := range []struct {
		kind       *catalogue.Fault
		bug, known string
	}{
		{catalogue.LateCommand, "double-grant-stale-message", "redisson/late-unlock"},
		{catalogue.LateCommand, "early-loss-stale-message", "redisson/late-unlock"},
		{catalogue.LateCommand, checker.TokenRegression, ""},
		{catalogue.Restart, "double-grant-stale-message", ""},
	} {
		run := runWithTrials(t, c.kind, trial.Scripted{Outcome: trial.Held, Work: trial.Held})
		run.Scenario.Lock.Command = []string{"chaos", "host", "redisson@4.8.0", "watchdog"}
		run.Verdict.Bugs = []checker.Bug{{Name: c.bug, Certainty: checker.Proved}}
		if got := Count(run).Bugs[0]; got.Known != c.known || got.IsStock != (c.known != "") {
			t.Errorf("%s in %s: known as %q, expected %q", c.bug, c.kind.Name, got.Known, c.known)
		}
	}
}

func TestABugCountsItsRuns(t *testing.T) {
	row := &Row{Lock: "mine"}
	for _, times := range []int{3, 1} {
		row.Add(countsOf(t, notation.Parse(t, "== a run\n"+neverReleases(times))[0].H))
	}
	if len(row.Bugs) != 1 || row.Bugs[0].Runs != 2 {
		t.Errorf("the bugs are %+v", row.Bugs)
	}
}

// The user has chosen the settings that make the bug likelier, and can take them back.
func TestAKnownBugFailsTheTestWithOtherSettings(t *testing.T) {
	for isStock, code := range map[bool]int{true: results.ExitExpected, false: results.ExitUnexpected} {
		run := calmRun(t)
		run.Scenario.Lock.System, run.Scenario.Lock.FailFast = "redlock", !isStock
		run.Verdict.Bugs = []checker.Bug{{Name: "double-grant-stale-message", Cause: checker.CauseStaleMessage, Certainty: checker.Proved}}
		row := &Row{Lock: "mine"}
		row.Add(Count(run))
		if got := (&Result{Rows: []*Row{row}}).Describe().ExitCode; got != code || row.Bugs[0].Known != "late-release" {
			t.Errorf("exit code %d, expected %d: %+v", got, code, row.Bugs)
		}
	}
}
