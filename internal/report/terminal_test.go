package report

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/golden"
)

func assess(system, experiment, guard string, trial int, o checker.Outcome, findings ...checker.Finding) *results.Assessment {
	name := system + "/" + experiment
	return &results.Assessment{
		Key: results.Key{Scenario: name, Guard: guard, Trial: trial}, World: "local", System: system,
		AsExpected: true, Verdict: &checker.Verdict{Outcome: o, Findings: findings},
		Repeat: "./chaos run " + name, Dir: "results/runs/x",
	}
}

func assessments() []*results.Assessment {
	lost := checker.Finding{ID: checker.LostUpdate, Blame: "resource", Words: "w1 wrote 1 over 1: one increment is lost"}
	stale := checker.Finding{ID: checker.StaleHolder, Blame: "holder", Words: "w1 went on"}
	contained := stale
	contained.Contained = true

	control := assess("single", "pause-after-acquire", "none", 1, checker.Safe)
	control.Control = true
	odd := assess("redlock", "majority-down", "none", 1, checker.Inconclusive)
	odd.AsExpected = false
	odd.Differences = []scenario.Difference{{Kind: scenario.Proof, Text: "the run is inconclusive, but should be safe"}}
	odd.Verdict.Reasons = []string{"a fault without proof"}
	broken := assess("redlock", "baseline", "none", 1, "")
	broken.AsExpected, broken.Verdict = false, nil
	broken.Error = "host w1 printed \x1b[31mred\x00"
	return []*results.Assessment{
		assess("single", "pause-after-acquire", "none", 1, checker.Violated, stale, lost),
		assess("single", "pause-after-acquire", "none", 2, checker.Safe),
		assess("single", "pause-after-acquire", "fence", 1, checker.Safe, contained),
		assess("single", "pause-before-validity-check", "none", 1, checker.Safe,
			checker.Finding{ID: checker.Wedge, Words: "an acquire of w1 ended and nobody knows how; nobody got it any more"}),
		control, odd, broken,
	}
}

// The report names the bug of the lock first, even if the holder did the damage.
func TestWrongLock(t *testing.T) {
	stale := checker.Finding{ID: checker.StaleHolder, Blame: "holder", Words: "w1 went on"}
	lost := checker.Finding{ID: checker.LostUpdate, Blame: "resource", Words: "1 update is lost", Follows: 1}
	extend := checker.Finding{ID: checker.ForeignExtend, Blame: "library", Words: "w1 extended the lock of w2 at 4648.6 ms. w2 had got it at 4640 ms"}
	a := assess("mine", "late-extend", "none", 1, checker.Violated, stale, lost, extend)
	a.AsExpected, a.Differences = false, []scenario.Difference{{Kind: scenario.Safety, Finding: checker.ForeignExtend, Text: "any words"}}
	says := func(want bool) {
		t.Helper()
		var b strings.Builder
		if err := briefly(&b, digestOf(a)); err != nil {
			t.Fatal(err)
		}
		if text := strings.Join(strings.Fields(b.String()), " "); strings.Contains(text, "unfenced: w1 extended the lock of w2 at 4648.6 ms; a correct lock never does. Violated (lost-update): w1 went on. 1 update is lost. Blame: worker that continued without the lock") != want {
			t.Errorf("expected %v:\n%s", want, b.String())
		}
	}
	says(false) // without --lock, the expectation may be wrong
	a.Lock = "python3 mine.py"
	says(true)
	a.Verdict.Findings[1].Follows = 3 // now the story begins with this bug
	says(false)
}

func TestTerminal(t *testing.T) {
	for name, width := range map[string]int{"wide": 0, "narrow": 60} {
		t.Run(name, func(t *testing.T) {
			var b bytes.Buffer
			if err := (View{Format: "verbose", Width: width}).Write(&b, digestOf(assessments()...)); err != nil {
				t.Fatal(err)
			}
			golden.Check(t, "testdata/"+name+".golden", b.String())
			for line := range strings.Lines(b.String()) {
				if strings.ContainsAny(line, "\x1b\x00") {
					t.Errorf("a control character is not replaced: %q", line)
				}
				if width > 0 && utf8.RuneCountInString(line) > width+1 && !strings.Contains(line, "repeat: ") {
					t.Errorf("longer than the terminal: %s", line)
				}
			}
		})
	}
}

// A finding that summarises several violations counts as all of them.
func TestSummarisedFindings(t *testing.T) {
	a := assess("single", "x", "none", 1, checker.Violated, checker.Finding{ID: checker.StaleHolder}, checker.Finding{ID: checker.StaleHolder},
		checker.Finding{ID: checker.StaleHolder, Count: 44, More: 44}, checker.Finding{ID: checker.LostUpdate, Count: 3})
	if n, k := Violations(a.Verdict), kinds(a.Verdict); n != 47 || k != "stale-holder ×46, lost-update" {
		t.Errorf("%d violations, %s; want 47, stale-holder ×46, lost-update", n, k)
	}
}

// A violated cell with several trials says how many of them were violated.
func TestShare(t *testing.T) {
	bad := assess("single", "x", "none", 1, checker.Violated, checker.Finding{ID: checker.LostUpdate})
	good := assess("single", "x", "none", 2, checker.Safe)
	for want, runs := range map[string][]*results.Assessment{
		"VIOLATED 1":     {bad},
		"VIOLATED 1 1/2": {bad, good},
		"VIOLATED 3 3/3": {bad, bad, bad},
		"safe":           {good, good},
	} {
		if got := cellText(runs...); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
	var b bytes.Buffer
	if err := verbosely(&b, digestOf(good)); err != nil || !strings.Contains(b.String(), "- 1 run on local servers: 1 safe") {
		t.Errorf("%v\n%s", err, b.String())
	}
}

// A dropped run counts neither as running nor as done.
func TestDropped(t *testing.T) {
	var b bytes.Buffer
	p := NewProgress(&b, 70, false)
	p.Planned(2)
	p.Started(assessments()[0].Key)
	p.Dropped(assessments()[0].Key)
	if got := b.String(); !strings.Contains(got, "] 0 of 2 done.\nRunning: single/") || !strings.HasSuffix(got, "\x1b[2K") {
		t.Errorf("%q", got)
	}
}

func TestProgress(t *testing.T) {
	for name, how := range map[string]struct {
		columns int
		verbose bool
	}{"plain": {}, "live": {columns: 80}, "verbose": {verbose: true}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var b bytes.Buffer
				p := NewProgress(&b, how.columns, how.verbose)
				p.Planned(len(assessments()))
				for _, a := range assessments() {
					p.Started(a.Key)
					time.Sleep(15 * time.Second)
					synctest.Wait()
					p.Finished(a, 15*time.Second)
				}
				golden.Check(t, "testdata/"+name+".golden", strings.NewReplacer("\r", "", "\x1b[A\x1b[2K", "").Replace(b.String()))
			})
		})
	}
}

// A brief report has at most 40 lines, including those of the caller, however many results there
// are.
func TestBrief(t *testing.T) {
	many := savedRuns()
	for i := range 300 {
		for _, s := range savedRuns() {
			s.System = fmt.Sprint("system-", i%12)
			s.Scenario = fmt.Sprintf("%s/scenario-%d", s.System, i)
			s.Error = strings.Repeat("a line\n", i)
			many = append(many, s)
		}
	}
	for name, runs := range map[string][]*results.Saved{"brief": savedRuns(), "brief-one": savedRuns()[:3], "brief-many": many} {
		var b bytes.Buffer
		if err := briefly(&b, NewDigest(runs)); err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(b.String(), "\n"); n > 35 {
			t.Errorf("%s has %d lines:\n%s", name, n, b.String())
		}
		golden.Check(t, "testdata/"+name+".golden", b.String())
		b.Reset()
		if err := (View{Format: "terminal", Width: 80}).Write(&b, NewDigest(runs)); err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(b.String()) {
			if utf8.RuneCountInString(line) > 81 && !strings.Contains(line, "repeat: ") {
				t.Errorf("%s: longer than 80 columns: %s", name, line)
			}
		}
	}
}

// The text about an unexpected run explains what the lock did. It does not only name the findings.
func TestComplaintExplains(t *testing.T) {
	const why = "the client of w1 took the lock back by an extend at 2417 ms, and w1 was never told"
	again := checker.Finding{ID: checker.SilentReacquire, Blame: "library", Words: why}
	lost := checker.Finding{ID: checker.LostUpdate, Blame: "resource", Words: "1 update is lost", Follows: 1}
	a := assess("mine", "late-extend", "none", 1, checker.Violated, again, lost)
	a.Lock, a.AsExpected = "python3 mine.py", false
	a.Differences = []scenario.Difference{{Kind: scenario.Safety, Finding: checker.SilentReacquire, Text: "silent-reacquire was found, but the scenario forbids it"}}
	var b strings.Builder
	runs := []*results.Saved{{Assessment: a}, {Assessment: assess("mine", "baseline", "none", 1, checker.Safe)}}
	if err := briefly(&b, NewDigest(runs)); err != nil {
		t.Fatal(err)
	}
	if want := "lost-update: " + why + ". 1 update is lost"; !strings.Contains(strings.Join(strings.Fields(b.String()), " "), want) {
		t.Errorf("%q is missing:\n%s", want, b.String())
	}
}
