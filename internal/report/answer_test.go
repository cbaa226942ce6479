package report

import (
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
)

// With --lock, the answer first compares the lock with a correct one. Only a safety result makes
// the lock worse.
func TestCompared(t *testing.T) {
	lost := checker.Finding{ID: checker.LostUpdate, Blame: "resource"}
	unexpected := func(kind scenario.DifferenceKind, text string) func(*results.Assessment) {
		return func(a *results.Assessment) {
			a.AsExpected, a.Differences = false, []scenario.Difference{{Kind: kind, Text: text}}
		}
	}
	for want, change := range map[string]func(*results.Assessment){
		"no difference from a correct lock in 2 runs":                                         func(*results.Assessment) {},
		"worse than a correct lock in 1 of 2 runs: double-grant":                              unexpected(scenario.Safety, "double-grant was found, and the library is to blame"),
		"no difference from a correct lock in 1 of 2 runs, and the others are inconclusive":   unexpected(scenario.Availability, "fewer acquires than the scenario demands"),
		"no difference from a correct lock in 1 of 2 runs, and the others are inconclusive, ": func(a *results.Assessment) { a.Trust = &results.Trust{Doubts: []string{"x"}} },
	} {
		canary := assess("single", "pause-after-acquire", "none", 1, checker.Violated, lost)
		canary.Canary = true
		as := []*results.Assessment{canary, assess("mine", "a", "none", 1, checker.Violated, lost), assess("mine", "b", "none", 1, checker.Safe)}
		as[1].Lock, as[2].Lock = "python3 mine.py", "python3 mine.py"
		change(as[2])
		var runs []*results.Saved
		for _, a := range as {
			runs = append(runs, &results.Saved{Assessment: a})
		}
		d := NewDigest(runs)
		if all := d.Answers(); len(all) != 1 || all[0].Compared != strings.TrimSuffix(want, ", ") || d.selfTest() {
			t.Errorf("%d answers, %q, expected %q", len(all), all[0].Compared, want)
		}
	}
}

// The verdict counts the locks that broke, and also those without a result. It says whether the
// locks had a guard.
func TestVerdict(t *testing.T) {
	broken := []Harm{{What: checker.LostUpdate, Causes: []string{"a paused worker"}}}
	lock := func(system, guard string, broken []Harm, withstood ...string) *Answer {
		return &Answer{System: system, Guard: guard, Broken: broken, Withstood: withstood, Tried: map[string]*Share{guard: {Broken: len(broken), Of: 3}}}
	}
	bad, good, untested := lock("a", "none", broken), lock("b", "none", nil, "a failover"), lock("c", "none", nil)
	fenced, mine := lock("a", "fence", broken), lock("mine", "none", broken)
	mine.Compared = "no difference from a correct lock in 2 runs"
	for _, x := range []struct {
		all  []*Answer
		want string
	}{
		{nil, "No lock was tested under faults"},
		{[]*Answer{untested}, "No lock was tested under faults"},
		{[]*Answer{bad}, "Alone, the lock a broke in 1 of 3 tests"},
		{[]*Answer{good}, "Alone, the lock b did not break"},
		{[]*Answer{bad, bad}, "Alone, all 2 locks broke"},
		{[]*Answer{good, good}, "Alone, none of 2 locks broke"},
		{[]*Answer{bad, good}, "Alone, 1 of 2 locks broke"},
		{[]*Answer{bad, untested}, "Alone, 1 of 2 locks broke, 1 not tested"},
		{[]*Answer{fenced}, "With the guard fence, the lock a broke in 1 of 3 tests"},
		{[]*Answer{fenced, good}, "1 of 2 locks broke"},
		{[]*Answer{mine}, "mine: no difference from a correct lock in 2 runs"},
	} {
		if got := Verdict(x.all); got != x.want {
			t.Errorf("%q, expected %q", got, x.want)
		}
	}
}

// If all runs had a guard, the answer names the guard, because these runs do not test the lock alone.
func TestBrokenByWithGuard(t *testing.T) {
	runs := []*results.Saved{{Assessment: assess("single", "late", "fence", 1, checker.Violated, checker.Finding{ID: checker.LostUpdate})}}
	if got, want := NewDigest(runs).Answers()[0].BrokenBy(60), "with fence: running late"; got != want {
		t.Errorf("%q, expected %q", got, want)
	}
}

// The report says why a guard broke.
func TestGuardsBroke(t *testing.T) {
	lost := checker.Finding{ID: checker.LostUpdate}
	var runs []*results.Saved
	for _, a := range []*results.Assessment{
		assess("single", "clock", "fence", 1, checker.Violated, checker.Finding{ID: checker.TokenRegression}, lost),
		assess("single", "late", "fence", 1, checker.Violated, lost), assess("single", "late", "atomic", 1, checker.Violated, lost),
		assess("single", "good", "fence", 1, checker.Safe),
	} {
		runs = append(runs, &results.Saved{Assessment: a})
	}
	if got, want := NewDigest(runs).GuardsBroke(), "fence: the token did not grow (1 scenario), or a late write arrived before the higher token (1 scenario); atomic: lost-update with running late"; got != want {
		t.Errorf("%q, expected %q", got, want)
	}
}

// A disturbed try does not count, because the program repeats it.
func TestReplaced(t *testing.T) {
	a := assess("single", "baseline", "none", 1, checker.Inconclusive)
	a.Replaced = true
	if got := NewDigest([]*results.Saved{{Assessment: a}}).expected(); !strings.HasPrefix(got, "the machine disturbed this run") {
		t.Errorf("%q", got)
	}
}

// If two workers get the lock without any fault, no fault is named as the cause. The answer says so
// once for all scenarios.
func TestNoFault(t *testing.T) {
	twice := checker.Finding{ID: checker.DoubleGrant, Blame: "library", Words: "w1 and w2 both had the lock"}
	lost := checker.Finding{ID: checker.LostUpdate, Follows: 1}
	runs := func(names ...string) *Digest {
		var as []*results.Assessment
		for _, name := range names {
			for _, control := range []bool{false, true} {
				a := assess("mine", name, "none", 1, checker.Violated, twice, lost)
				a.Lock, a.Control, a.AsExpected = "python3 mine.py", control, false
				a.Differences = []scenario.Difference{{Kind: scenario.Safety, Text: "the run is broken, but should be safe: " + name}}
				if !control && name != baseline {
					a.Verdict.Faults = []checker.FaultOps{{ID: "f1", Name: "pause-host"}}
				}
				as = append(as, a)
			}
		}
		results.AssessTrust(as)
		var all []*results.Saved
		for _, a := range as {
			all = append(all, &results.Saved{Assessment: a})
		}
		return NewDigest(all)
	}
	const fails = "two workers get the lock even without a fault (baseline)"
	d := runs("kill-holder", baseline, "late")
	a := d.Answers()[0]
	if got := a.BrokenBy(60); got != fails {
		t.Errorf("broken by %q", got)
	}
	if got := a.BrokenBy(42); got != "two workers get it without a fault" {
		t.Errorf("broken by %q", got)
	}
	if got := Verdict(d.Answers()); got != "mine: "+fails {
		t.Errorf("the verdict is %q", got)
	}
	if got := a.Words(); !strings.Contains(got, "Broken: "+fails) || strings.Contains(got, "a paused worker") {
		t.Errorf("the answer is %q", got)
	}
	if got, want := d.SelfTest(), "0 of 6 runs on local servers ended as with a correct lock; 3 do not show what a fault does, because the lock fails without one, too"; got != want {
		t.Errorf("%q, expected %q", got, want)
	}
	if got := doubts(d.Assessments()); len(got) != 1 {
		t.Errorf("%d doubts: %q", len(got), got)
	}
	if got, want := runs("kill-holder").Answers()[0].NoFault, "kill-holder without its faults"; got != want {
		t.Errorf("%q, expected %q", got, want)
	}
	d = runs("kill-holder")
	d.Runs[1].Verdict.Findings[0].Blame = "server" // another component is to blame, so the fault is the cause
	if got := d.Answers()[0].BrokenBy(60); got != "a paused worker" {
		t.Errorf("broken by %q", got)
	}
}
