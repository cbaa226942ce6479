package report

import (
	"io"
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
)

func paused(system, name string, outcome checker.Outcome, findings ...checker.Finding) *results.Saved {
	a := assess(system, name, "none", 1, outcome, findings...)
	a.Verdict.Faults = []checker.FaultOps{{ID: "f1", Name: "pause-host"}}
	return &results.Saved{Assessment: a}
}

func textOf(t *testing.T, write func(io.Writer, *Digest) error, runs ...*results.Saved) string {
	t.Helper()
	var b strings.Builder
	if err := write(&b, NewDigest(runs)); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(b.String()), " ")
}

func TestKnownFaultIsNamedEverywhere(t *testing.T) {
	late, fine := paused("lib", "late", checker.Violated, checker.Finding{ID: checker.FalseLease}), paused("lib", "fine", checker.Safe)
	late.Lock, fine.Lock, late.Known = "lib", "lib", []string{checker.FalseLease}
	for _, write := range []func(io.Writer, *Digest) error{briefly, inMarkdown, asComment, JUnit, JSON} {
		got := textOf(t, write, late, fine)
		if !strings.Contains(got, "known bug") || strings.Contains(got, "no difference") || strings.Contains(got, "as with a correct lock") {
			t.Error(got)
		}
	}
}

func TestLastLineNamesAcceptedDamage(t *testing.T) {
	run := paused("lib", "random", checker.Violated, checker.Finding{ID: checker.LostUpdate})
	run.Lock, run.Manifest = "lib", &results.Manifest{Expect: scenario.Expect{Outcome: scenario.AnyOutcome}}
	if got := textOf(t, briefly, run); !strings.Contains(got, "(1 violated, but the scenario accepts any outcome)") {
		t.Error(got)
	}
}

func TestAnswerNamesTopology(t *testing.T) {
	for lock, want := range map[string]string{
		`"system":"external","nodes":1`: "one node", `"system":"external","nodes":5`: "five nodes",
		`"system":"external","nodes":"sentinel"`: "Sentinel", `"system":"redlock"`: "five nodes", `"system":"sentinel"`: "Sentinel",
	} {
		for _, flag := range []string{"python3 mine.py", ""} { // by --lock, or by a scenario
			run := paused("external", "a", checker.Safe)
			run.Lock, run.Manifest = flag, &results.Manifest{Options: []byte(`{"lock":{` + lock + `}}`)}
			if got := textOf(t, briefly, run); !strings.Contains(got, " on "+want+".") {
				t.Errorf("%s: %s", lock, got)
			}
		}
	}
}

func TestOwnLockPointsToExplore(t *testing.T) {
	for nodes, want := range map[string]bool{"1": true, "5": true, `"sentinel"`: false} {
		run := paused("mine", "a", checker.Safe)
		run.Lock = "nodes=" + nodes + " python3 mine.py"
		run.Manifest = &results.Manifest{Options: []byte(`{"lock":{"nodes":` + nodes + `}}`)}
		if got := textOf(t, briefly, run); strings.Contains(got, "chaos explore --lock '"+run.Lock+"'") != want {
			t.Errorf("nodes %s: %s", nodes, got)
		}
	}
}

func TestLibraryIsNamedOnce(t *testing.T) {
	var runs []*results.Saved
	for _, name := range []string{"a", "b"} {
		run := paused("external", name, checker.Safe)
		run.Manifest = &results.Manifest{Options: []byte(`{"lock":{"system":"external","nodes":1,"command":["chaos","host","redis-py@6.2.0","with"]}}`)}
		runs = append(runs, run)
		if got := textOf(t, briefly, runs...); strings.Count(got, "redis-py 6.2.0") != 1 {
			t.Error(got)
		}
	}
}

func TestAnswerAboutFailovers(t *testing.T) {
	lost, told := paused("lib", "lost-lock", checker.Inconclusive), paused("lib", "told", checker.Violated, checker.Finding{ID: checker.LostUpdate, ByDesign: true})
	lost.Lock, told.Lock = "lib", "lib"
	lost.Verdict.Prevented, lost.Verdict.PreventedBy = true, "it waits"
	lost.Manifest = &results.Manifest{Options: []byte(`{"about":"the master dies; more","faults":[{"fault":"failover"}]}`)}
	got := textOf(t, briefly, lost, told)
	for _, want := range []string{
		"no bug found in 2 runs, it prevented the loss of the lock in 1, a limit of its design showed in 1",
		"What happens in a failover? - lost-lock (the master dies): prevented: it waits",
	} {
		if !strings.Contains(got, want) || strings.Contains(got, "correct lock") {
			t.Errorf("no %q in %s", want, got)
		}
	}
}
