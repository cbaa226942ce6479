package page

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/report"
)

// saved writes a run to a directory, judges it and reads it back.
func saved(tb testing.TB, h *history.History, m results.Manifest) *results.Saved {
	tb.Helper()
	dir := tb.TempDir()
	m.Version, m.Run = results.ManifestVersion, "batch/run"
	f, err := os.Create(filepath.Join(dir, results.HistoryFile))
	if err != nil {
		tb.Fatal(err)
	}
	e := json.NewEncoder(f)
	for _, v := range []any{h.Header} {
		if err := e.Encode(v); err != nil {
			tb.Fatal(err)
		}
	}
	for i := range h.Events {
		if err := e.Encode(h.Events[i]); err != nil {
			tb.Fatal(err)
		}
	}
	if err := f.Close(); err != nil {
		tb.Fatal(err)
	}
	if err := results.Save(dir, results.ManifestFile, m); err != nil {
		tb.Fatal(err)
	}
	if _, err := results.JudgeContext(tb.Context(), dir); err != nil {
		tb.Fatal(err)
	}
	s, err := results.OpenRun(dir)
	if err != nil {
		tb.Fatal(err)
	}
	return s
}

// overrun returns a run of n rounds. Halfway through, a holder overruns its lease.
func overrun(n int, guard string) *history.History {
	h := &history.History{Header: history.Header{
		Format: history.Format, Version: history.Version, Scenario: "single/overrun", World: "local", System: "single",
		TTL: 50 * time.Millisecond, Quorum: 1, Workload: "counter", Guard: guard, Discipline: history.Trusting,
	}}
	var op, value, stored int64
	var ledger []history.Event
	now := time.Duration(0)
	add := func(e history.Event) {
		now += 100 * time.Microsecond
		e.Seq, e.T, e.Lock = int64(len(h.Events))+1, now, "counter"
		h.Events = append(h.Events, e)
	}
	call := func(host string, do history.Do, grant, value int64, r history.Result) int64 {
		op++
		e := history.Event{Kind: history.Call, Do: do, Host: host, Op: op, Grant: grant}
		if do == history.Write {
			e.Value = value
		}
		add(e)
		e.Kind, e.Result, e.Value = history.Return, r, value
		if do == history.Acquire {
			if r == history.OK {
				e.Grant, e.Owner, e.Token = op, fmt.Sprintf("owner%d", op), op
				add(history.Event{Kind: history.Record, Host: host, Node: "n1", Owner: e.Owner, Change: &history.Change{
					How: history.ChangeSet, Until: now + 50*time.Millisecond}})
			}
		}
		if do == history.Write {
			ledger = append(ledger, history.Event{Kind: history.Ledger, Do: do, Host: host, Op: op, Grant: grant, Result: r, Before: stored, Value: value})
			stored = value
		}
		id := op
		add(e)
		return id
	}
	hosts := func(i int) string { return fmt.Sprintf("w%d", i%3+1) }
	for i := range n {
		g := call(hosts(i), history.Acquire, 0, 0, history.OK)
		call(hosts(i), history.Read, g, value, history.OK)
		call(hosts(i+1), history.Acquire, 0, 0, history.Refused)
		if i == n/2 {
			now += 60 * time.Millisecond
			g2 := call(hosts(i+1), history.Acquire, 0, 0, history.OK)
			call(hosts(i+1), history.Read, g2, value, history.OK)
			call(hosts(i+1), history.Write, g2, value+1, history.OK)
			call(hosts(i+1), history.Release, g2, 0, history.OK)
		}
		value++
		call(hosts(i), history.Write, g, value, history.OK)
		call(hosts(i), history.Release, g, 0, history.OK)
	}
	for _, e := range ledger {
		add(e)
	}
	add(history.Event{Kind: history.Final, Value: value})
	add(history.Event{Kind: history.End})
	return h
}

func manifest(guard string) results.Manifest {
	return results.Manifest{
		Key: results.Key{Scenario: "single/overrun", Guard: guard, Trial: 1}, World: "local", System: "single", Seed: 1,
		Started: time.Unix(1e9, 0), Repeat: "./chaos run single/overrun --on local --guard " + guard,
		Options: json.RawMessage(`{"about":"a holder works past its TTL","lock":{"ttl":"50ms"}}`),
		Expect:  scenario.Expect{Outcome: "violated", Findings: []string{"stale-holder", "stale-write", "lost-update"}},
		Machine: results.Machine{Redis: "Redis server v=7.0.15 sha=0", Modules: map[string]string{"redsync": "v4"}},
	}
}

func render(tb testing.TB, runs ...*results.Saved) string {
	tb.Helper()
	var b bytes.Buffer
	if err := Write(&b, report.NewDigest(runs), ""); err != nil {
		tb.Fatal(err)
	}
	return b.String()
}

var outside = regexp.MustCompile(`(?i)<script|<link|<iframe|<img|<object|@import|url\((?:"|')?[^#]|(?:src|href|action)="(?:[a-z]+:|//)`)

// The page agrees with the verdict and loads nothing from outside.
func TestPage(t *testing.T) {
	s := saved(t, overrun(6, "none"), manifest("none"))
	page := render(t, s)
	v := s.Verdict
	for _, want := range []string{
		"single/overrun guard none: violated", "Scenario: a holder works past its TTL.", "Redis server v=7.0.15",
		"The worker that continued without the lock is to blame.", s.Repeat, "The lease of w", "both believed for",
		fmt.Sprintf("the final value of the resource is %d, expected %d", v.Counts.Final, v.Counts.Expected), "one kernel and one clock",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page does not say %q", want)
		}
	}
	if bad := outside.FindString(page); bad != "" {
		t.Errorf("the page loads something from outside: %s", bad)
	}
	if n := strings.Count(page, "<svg"); n != 3 { // the timeline has two widths
		t.Errorf("%d pictures", n)
	}
	for _, m := range s.Timeline().Steps.Moments() {
		if !strings.Contains(page, fmt.Sprintf(`class="badgeno">%d</text>`, m.N)) || !strings.Contains(page, m.Sentence()) {
			t.Errorf("moment %d is not drawn and told: %s", m.N, m.Clause)
		}
	}
}

// The page names the bug of the lock first, and then the damage that the holder did.
func TestWrongLock(t *testing.T) {
	s := saved(t, overrun(6, "none"), manifest("none"))
	s.Lock, s.Differences = "python3 mine.py", []scenario.Difference{{Kind: scenario.Safety, Finding: checker.ForeignExtend, Text: "any words"}}
	s.Verdict.Findings = append(s.Verdict.Findings, checker.Finding{ID: checker.ForeignExtend, Blame: "library", Words: "w1 extended the lock of w2 at 5 ms"})
	page := render(t, s)
	wrong, holder := strings.Index(page, "w1 extended the lock of w2 at 5 ms; a correct lock never does"), strings.Index(page, "The worker that continued without the lock is to blame.")
	if wrong < 0 || holder < wrong {
		t.Errorf("the wrong lock at %d, the holder at %d", wrong, holder)
	}
}

func TestFault(t *testing.T) {
	for blame, want := range map[string]string{
		"":                     "",
		"holder":               "The worker that continued without the lock is to blame.",
		"holder or library":    "The holder or library is to blame.",
		"library,lock service": "The library and the lock service are to blame.",
		"library,unknown":      "The library is to blame, and perhaps others.",
		"unknown":              "chaos cannot tell which component is to blame.",
	} {
		if got := fault(strings.FieldsFunc(blame, func(r rune) bool { return r == ',' })); got != want {
			t.Errorf("%q: %q, expected %q", blame, got, want)
		}
	}
}

// A run without a timeline still gets a page. There is no timeline if the run has no history or no
// verdict.
func TestWithoutTimeline(t *testing.T) {
	s := saved(t, overrun(6, "none"), manifest("none"))
	if err := os.Remove(results.HistoryPath(s.Dir)); err != nil {
		t.Fatal(err)
	}
	if page := render(t, s); strings.Contains(page, "<svg") || !strings.Contains(page, "the history of this run is missing") {
		t.Error("the page does not mention the missing timeline")
	}
	failed := &results.Saved{Assessment: &results.Assessment{Key: results.Key{Scenario: "x/y", Guard: "none", Trial: 1}, World: "local", System: "x", Error: "host w1 died"}}
	if page := render(t, failed); !strings.Contains(page, "error: host w1 died") {
		t.Error("the page does not mention the error")
	}
	render(t, failed, s)
}

// The page of many runs has the answer and the matrix before all details. Each cell has a link.
func TestBatch(t *testing.T) {
	var runs []*results.Saved
	for _, guard := range []string{"none", "fence"} {
		s := saved(t, overrun(6, guard), manifest(guard))
		for i := range 200 {
			other, a := *s, *s.Assessment
			a.Scenario = fmt.Sprintf("single/s%d", i)
			other.Assessment = &a
			runs = append(runs, &other)
		}
	}
	page := render(t, runs...)
	answer, table, details := strings.Index(page, `<h1 id="top">Self-test of chaos: `), strings.Index(page, "<table"), strings.Index(page, "<section")
	if answer < 0 || table < answer || details < table {
		t.Errorf("answer at %d, table at %d, details at %d", answer, table, details)
	}
	var linked strings.Builder
	if err := Write(&linked, report.NewDigest(runs), filepath.Dir(runs[0].Dir)); err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(linked.String(), `/report.html"><span class="tag`); n != len(runs) {
		t.Errorf("%d of %d cells have a link", n, len(runs))
	}
	if len(page) > 400_000 {
		t.Errorf("%d bytes", len(page))
	}
}

// Hostile names, words and paths are shown as harmless text.
func TestHostile(t *testing.T) {
	evil := `</style></title><script>alert(1)</script><img src=x onerror=alert(1)>` + "\x1b[31m\x00\u202e\u009b" + strings.Repeat("A", 10_000)
	m := manifest("none")
	m.System, m.Repeat, m.Guard = evil, evil, evil
	m.Options, _ = json.Marshal(map[string]any{"about": evil, "lock": map[string]string{"ttl": evil}})
	m.LockOptions = map[string]any{evil: evil}
	m.Machine.Redis, m.Machine.OS, m.Machine.Modules = evil, evil, map[string]string{evil: evil}
	h := overrun(6, "none")
	for i := range h.Events {
		if h.Events[i].Host != "" {
			h.Events[i].Host += evil
		}
	}
	s := saved(t, h, m)
	s.Scenario = evil + "/" + evil
	s.Verdict.Findings[0].Words, s.Verdict.Reasons = evil, []string{evil}
	failed, a := *s, *s.Assessment
	failed.Assessment, a.Verdict = &a, nil
	var compared, alone bytes.Buffer
	for page, b := range map[*bytes.Buffer][]*results.Saved{&compared: {&failed}, &alone: nil} {
		if err := report.NewComparison(report.NewDigest([]*results.Saved{s}), report.NewDigest(b)).Write(page, "html"); err != nil {
			t.Fatal(err)
		}
	}
	for _, page := range []string{render(t, s), render(t, s, saved(t, overrun(6, "none"), manifest("none"))), compared.String(), alone.String()} {
		if bad := outside.FindString(page); bad != "" {
			t.Errorf("the page contains active text: %s", bad)
		}
		if strings.ContainsAny(page, "\x1b\x00\u202e\u009b") {
			t.Error("a control character is not replaced")
		}
		if !strings.Contains(page, "&lt;script&gt;") {
			t.Error("the name is not shown")
		}
		if len(page) > 1_000_000 {
			t.Errorf("%d bytes", len(page))
		}
	}
}

// Links are relative to the directory of the page, and lead only to files that exist.
func TestLinks(t *testing.T) {
	s := saved(t, overrun(6, "none"), manifest("none"))
	var b bytes.Buffer
	if err := Write(&b, report.NewDigest([]*results.Saved{s}), s.Dir); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"history.jsonl", "porcupine-resource.html"} {
		if !strings.Contains(b.String(), `href="./`+name+`"`) {
			t.Errorf("no link to %s", name)
		}
	}
	if len(s.Pages) != 1 { // Porcupine finds several properties illegal, but savePage saves only one page
		t.Errorf("Porcupine's pages: %v", s.Pages)
	}
}

// BenchmarkPage renders the page of a run of 100,000 operations from its saved files: 8 ms and 0.07
// MB.
func BenchmarkPage(b *testing.B) {
	n := 20_000
	s := saved(b, overrun(n, "none"), manifest("none"))
	if s.Verdict.Outcome != checker.Violated || s.Verdict.Counts.Acquires < 2*n {
		b.Fatalf("%+v", s.Verdict)
	}
	for b.Loop() {
		again, err := results.OpenRun(s.Dir)
		if err != nil {
			b.Fatal(err)
		}
		page := render(b, again)
		b.ReportMetric(float64(len(page))/1e6, "MB")
	}
}
