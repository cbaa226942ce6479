package report

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/oracle"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/document"
	"lockchaos/internal/testkit/golden"
)

// savedRuns returns saved runs of every kind.
func savedRuns() []*results.Saved {
	ended := time.Unix(1e9+2, 5e8).UTC()
	var runs []*results.Saved
	for _, a := range assessments() {
		a.Run = "batch/" + a.Path()
		s := &results.Saved{Assessment: a}
		if a.Verdict != nil {
			v := a.Verdict
			if v.Findings == nil {
				v.Findings = []checker.Finding{}
			}
			v.Lock, v.Resource, v.Oracles = v.Outcome, v.Outcome, []oracle.Report{{Property: oracle.PropertyMutex, Sweep: "ok", Porcupine: "ok", Chunks: 1, Ops: 2}}
			if a.Guard == "fence" {
				v.Counts.Stale = 2
			}
			s.Manifest = &results.Manifest{
				Version: 1, Run: a.Run, Key: a.Key, World: a.World, Seed: 1, Started: time.Unix(1e9, 0).UTC(), Ended: &ended, Repeat: a.Repeat, System: a.System,
				Options: json.RawMessage(`{"about":"the holder is stopped past its TTL","lock":{"ttl":"300ms"}}`),
				Machine: results.Machine{Redis: "Redis server v=7.0.15 sha=0"},
			}
		}
		runs = append(runs, s)
	}
	return runs
}

// withoutResult returns the same runs without a result.
func withoutResult(d *Digest) *Digest {
	var runs []*results.Saved
	for _, t := range d.Runs {
		s, a := *t.Saved, *t.Assessment
		s.Assessment, a.Verdict = &a, nil
		runs = append(runs, &s)
	}
	return NewDigest(runs)
}

var (
	briefly    = View{Format: "terminal"}.Write
	verbosely  = View{Format: "verbose"}.Write
	asComment  = View{Format: "comment"}.Write
	inMarkdown = View{Format: "markdown"}.Write
)

func digestOf(as ...*results.Assessment) *Digest {
	var runs []*results.Saved
	for _, a := range as {
		runs = append(runs, &results.Saved{Assessment: a})
	}
	return NewDigest(runs)
}

func formats() map[string]func(io.Writer, *Digest) error {
	return map[string]func(io.Writer, *Digest) error{
		"markdown": inMarkdown, "comment": asComment, "junit": JUnit, "json": JSON, "terminal": verbosely, "brief": briefly,
		"compare":           func(w io.Writer, d *Digest) error { return NewComparison(d, withoutResult(d)).Write(w, "terminal") },
		"compare, markdown": func(w io.Writer, d *Digest) error { return NewComparison(d, withoutResult(d)).Write(w, "markdown") },
		"compare, json":     func(w io.Writer, d *Digest) error { return NewComparison(d, withoutResult(d)).Write(w, "json") },
	}
}

func TestRenderings(t *testing.T) {
	for _, name := range []string{"markdown", "comment", "junit"} {
		t.Run(name, func(t *testing.T) {
			var b bytes.Buffer
			if err := formats()[name](&b, NewDigest(savedRuns())); err != nil {
				t.Fatal(err)
			}
			golden.Check(t, "testdata/"+name+".golden", b.String())
		})
	}
}

// Runs in different worlds are not trials of the same cell.
func TestMixedWorlds(t *testing.T) {
	here, there := assess("single", "x", "none", 1, checker.Safe), assess("single", "x", "none", 1, checker.Violated)
	there.World = "sim"
	d := NewDigest([]*results.Saved{{Assessment: here}, {Assessment: there}})
	if len(d.Cells) != 2 || d.Cells[0].System != "single on local" || d.Cells[1].System != "single on sim" || len(d.Questions) != 2 {
		t.Errorf("%+v, %d questions", d.Cells, len(d.Questions))
	}
	for _, r := range d.Cells {
		if r.Rate.Of != 1 {
			t.Errorf("%s: %+v", r.System, r.Rate)
		}
	}
}

// Held returns a text only for failures of the lock that did no damage. An orphan is a lock that
// stays taken although no host holds it. It is not a failure of the lock.
func TestHeld(t *testing.T) {
	orphan := checker.Finding{ID: checker.Orphan, Blame: "library", Events: []int64{1}, Words: "nobody held the lock"}
	held := checker.Finding{ID: checker.StaleHolder, Contained: true, Words: "w1 went on"}
	for _, x := range []struct {
		guard string
		f     checker.Finding
		want  string
	}{
		{"none", orphan, "orphan"},
		{"fence", held, "The lock failed, but the guard at the resource prevented damage: stale-holder"},
		{"none", held, "The lock failed, which caused duplicate work but no damage: stale-holder"},
	} {
		d := NewDigest([]*results.Saved{{Assessment: assess("single", "x", x.guard, 1, checker.Safe, x.f)}})
		if got := d.Runs[0].Held() + d.Runs[0].Kinds; got != x.want {
			t.Errorf("%q, expected %q", got, x.want)
		}
	}
}

// JUnit counts a run as failed if and only if its exit code is not ExitExpected.
func TestJUnitCounts(t *testing.T) {
	var b bytes.Buffer
	if err := JUnit(&b, NewDigest(savedRuns())); err != nil {
		t.Fatal(err)
	}
	var got junitSuites
	if err := xml.Unmarshal(b.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	failed := 0
	for _, s := range savedRuns() {
		if s.ExitCode() != results.ExitExpected {
			failed++
		}
	}
	if got.Tests != len(savedRuns()) || got.Failures+got.Errors != failed || failed == 0 {
		t.Errorf("%d tests, %d failures, %d errors; %d are not as expected", got.Tests, got.Failures, got.Errors, failed)
	}
}

// Every format shows hostile names, words and paths as harmless text.
func TestHostileContent(t *testing.T) {
	evil := "<script>alert(1)</script>|`*[x](http://evil.example)@all #1 ]]>\x1b[31m\x00\x07\u202e\u009b\xff" + strings.Repeat("A", 10_000)
	runs := savedRuns()
	for _, s := range runs {
		s.Scenario, s.System, s.Guard, s.Repeat = evil+s.Scenario, evil, evil+s.Guard, evil
		if s.Verdict != nil {
			s.Verdict.Reasons = []string{evil}
			for i := range s.Verdict.Findings {
				s.Verdict.Findings[i].Words, s.Verdict.Findings[i].Blame = evil, evil
			}
		} else {
			s.Error = evil
		}
	}
	for name, write := range formats() {
		t.Run(name, func(t *testing.T) {
			var b bytes.Buffer
			if err := write(&b, NewDigest(runs)); err != nil {
				t.Fatal(err)
			}
			s := b.String()
			if strings.ContainsAny(s, "\x1b\x00\x07\u009b\u202e") {
				t.Error("a control character is not replaced")
			}
			if !strings.Contains(s, "alert") {
				t.Error("the name is not shown")
			}
			switch name {
			case "markdown", "comment", "compare, markdown":
				s = regexp.MustCompile("(?ms)^```\n.*?^```$").ReplaceAllString(s, "") // code shows no markup
				for _, bad := range []string{"<script", "](http", "@all", "#1", "http:"} {
					if strings.Contains(s, bad) {
						t.Errorf("%q is not escaped", bad)
					}
				}
			case "junit":
				d := xml.NewDecoder(&b)
				for {
					if _, err := d.Token(); errors.Is(err, io.EOF) {
						break
					} else if err != nil {
						t.Fatal(err)
					}
				}
			case "json", "compare, json":
				if !json.Valid(b.Bytes()) || strings.Contains(s, "<script") {
					t.Error("no harmless JSON")
				}
			}
			if !strings.HasSuffix(name, "json") && len(s) > 200_000 {
				t.Errorf("%d bytes", len(s))
			}
		})
	}
}

// Markdown stays below its size limit, however many runs there are.
func TestMarkdownIsShort(t *testing.T) {
	var runs []*results.Saved
	for i := range 3000 {
		s := savedRuns()[0]
		s.Scenario = fmt.Sprintf("system/scenario-%d", i)
		runs = append(runs, s)
	}
	var b bytes.Buffer
	if err := inMarkdown(&b, NewDigest(runs)); err != nil {
		t.Fatal(err)
	}
	if b.Len() > document.MaxMarkdown || !strings.Contains(b.String(), "left out") {
		t.Errorf("%d bytes, and it ends: %s", b.Len(), b.String()[b.Len()-200:])
	}
	b.Reset()
	if err := formats()["compare, markdown"](&b, NewDigest(runs)); err != nil {
		t.Fatal(err)
	}
	if b.Len() > document.MaxMarkdown || strings.Contains(b.String(), "left out") == (strings.Count(b.String(), "\n| ") > 3000) {
		t.Errorf("the comparison has %d bytes, and ends: %s", b.Len(), b.String()[b.Len()-200:])
	}
}

// trials returns runs of one cell. The first n of them are violated.
func trials(experiment string, n, of int) []*results.Saved {
	var runs []*results.Saved
	for i := range of {
		a := assess("single", experiment, "none", i+1, checker.Safe)
		if i < n {
			a = assess("single", experiment, "none", i+1, checker.Violated, checker.Finding{ID: checker.LostUpdate, Blame: "resource", Words: "one is lost"})
		}
		runs = append(runs, &results.Saved{Assessment: a})
	}
	return runs
}

func TestCompare(t *testing.T) {
	a := append(append(append(trials("better", 18, 20), trials("same", 2, 20)...), trials("noise", 1, 3)...), append(trials("gone", 0, 1), trials("broke", 0, 1)...)...)
	b := append(append(append(trials("better", 1, 20), trials("same", 2, 20)...), trials("noise", 2, 3)...), append(trials("new", 0, 1), trials("broke", 1, 1)...)...)
	x := NewComparison(NewDigest(a), NewDigest(b))
	if x.New != 1 || x.Changed[0].Column != "broke" {
		t.Errorf("%d newly violated cells, expected 1; the first change is %s, expected broke", x.New, x.Changed[0].Column)
	}
	for name, format := range map[string]string{"compare": "terminal", "compare-markdown": "markdown", "compare-json": "json"} {
		var out bytes.Buffer
		if err := x.Write(&out, format); err != nil {
			t.Fatal(err)
		}
		golden.Check(t, "testdata/"+name+".golden", out.String())
	}
	for _, c := range Changes(NewDigest(a), NewDigest(b)) {
		if c.Significant != (c.Column == "better") {
			t.Errorf("%s: significant %v, p %g", c.Column, c.Significant, c.P)
		}
	}
}

// A result is newly unexpected if a violated lock gets worse, or if a new scenario fails.
func TestNewlyUnexpected(t *testing.T) {
	documented, worse := trials("pause", 1, 1), trials("pause", 1, 1)
	documented[0].AsExpected, worse[0].AsExpected = true, false
	added := trials("added", 1, 1)
	added[0].AsExpected = false
	for _, c := range []struct {
		what string
		a, b []*results.Saved
		want string
	}{
		{"worse", documented, worse, "NEWLY NOT AS EXPECTED: 1 test."},
		{"the same", worse, worse, "Nothing is newly broken."},
		{"mended", worse, documented, "Nothing is newly broken."},
		{"added", documented, append(documented, added...), "NEWLY NOT AS EXPECTED: 1 test."},
	} {
		if x := NewComparison(NewDigest(c.a), NewDigest(c.b)); !strings.HasSuffix(x.Headline(), " the same in both. "+c.want) || (x.New > 0) != (c.want[0] == 'N' && c.want[1] == 'E') {
			t.Errorf("%s: %s, %d new", c.what, x.Headline(), x.New)
		}
	}
}

// If two sets differ in one lock system, such as two locks of the user, the comparison pairs these two
// systems.
func TestCompareTwoLocks(t *testing.T) {
	named := func(lock string, runs []*results.Saved) []*results.Saved {
		for _, s := range runs {
			s.System = lock
		}
		return runs
	}
	canary := trials("canary", 1, 1)
	a := append(named("old.py", trials("pause", 0, 1)), canary...)
	b := append(named("new.py", trials("pause", 1, 1)), canary...)
	x := NewComparison(NewDigest(a), NewDigest(b))
	if x.Compared != 2 || x.New != 1 || x.Changed[0].System != "old.py (before) and new.py (after)" {
		t.Errorf("%d cells compared, %d new: %+v", x.Compared, x.New, x.Changed)
	}
	if x := NewComparison(NewDigest(a), NewDigest(canary)); x.Compared != 1 || len(x.Alone) != 1 {
		t.Errorf("only one set has another lock: %d cells compared, %d alone", x.Compared, len(x.Alone))
	}
}

// One small p-value among many cells is not significant.
func TestCompareCorrects(t *testing.T) {
	var a, b []*results.Saved
	for i := range 20 {
		n := 0
		if i == 7 {
			n = 5 // p = 0.008 by itself
		}
		a, b = append(a, trials(fmt.Sprint("x", i), 0, 5)...), append(b, trials(fmt.Sprint("x", i), n, 5)...)
	}
	for _, c := range Changes(NewDigest(a), NewDigest(b)) {
		if c.Significant {
			t.Errorf("%s: p %g of 20 cells counts as significant", c.Column, c.P)
		}
	}
}

// The first line says how many cells are in both sets. For each set, one more line lists the cells
// that this set lacks.
func TestCompareFew(t *testing.T) {
	a, b := trials("both", 0, 1), trials("both", 0, 1)
	for i := range 9 {
		a = append(a, trials(fmt.Sprint("a", i), 0, 1)...)
	}
	b = append(b, trials("b", 1, 1)...)
	for want, with := range map[string][]*results.Saved{
		"1 test compared, 1 the same in both. Nothing is newly broken.\n": b,
		"Nothing was compared: no test is in both sets.\n":                b[1:],
	} {
		var out strings.Builder
		if err := NewComparison(NewDigest(a), NewDigest(with)).Write(&out, "terminal"); err != nil {
			t.Fatal(err)
		}
		if s := out.String(); !strings.HasPrefix(s, want) || strings.Count(s, "not run") != 2 || !strings.Contains(s, "\nbefore: not run in 1 test: single × none, b.\n") {
			t.Errorf("expected %q first:\n%s", want, s)
		}
	}
}
