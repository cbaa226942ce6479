package timeline

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/chain"
	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/golden"
	"lockchaos/internal/testkit/notation"
)

func TestTimeline(t *testing.T) {
	text, err := os.ReadFile("testdata/cases.txt")
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	for _, c := range notation.Parse(t, string(text)) {
		v, tl, err := Examine(c.H)
		if err != nil {
			t.Fatal(err)
		}
		if got := kindsOf(v); string(v.Outcome) != c.Outcome || !slices.Equal(got, c.Ids) {
			t.Errorf("%s: %s %v, want %s %v", c.Name, v.Outcome, got, c.Outcome, c.Ids)
		}
		writeTimeline(&b, c.Name, tl)
	}
	golden.Check(t, "testdata/cases.golden", b.String())
}

func kindsOf(v *checker.Verdict) []string {
	var kinds []string
	for _, f := range v.Findings {
		if !slices.Contains(kinds, f.ID) {
			kinds = append(kinds, f.ID)
		}
	}
	return kinds
}

func ms(d time.Duration) string { return fmt.Sprintf("%g ms", math.Round(d.Seconds()*1e6)/1e3) }

func writeTimeline(b *strings.Builder, name string, tl *Timeline) {
	fmt.Fprintf(b, "== %s\n%s to %s of %s, whole %v: %s\n", name, ms(tl.From), ms(tl.To), ms(tl.End), tl.Whole, tl.Why)
	for _, m := range tl.Steps.Moments() {
		fmt.Fprintf(b, "%3d %-9s %-8s %s\n", m.N, ms(m.At), m.Lane, m.Clause)
	}
	for _, k := range tl.Keys {
		fmt.Fprintf(b, "  %s holds the key of %s from %s to %s\n", k.Node, k.Host, ms(k.From), ms(k.To))
	}
	fmt.Fprintf(b, "  nodes: %s\n", strings.Join(tl.Nodes, " "))
	for _, c := range tl.Clocks {
		fmt.Fprintf(b, "  the clock of %s from %s to %s: %s off, rate %g\n", c.Node, ms(c.From), ms(c.To), ms(c.Offset), c.Rate)
	}
	for _, e := range tl.Effects {
		fmt.Fprintf(b, "  %s %s %d, ok %v, stale %v, %s to %s\n", e.Host, e.Do, e.Value, e.OK, e.Stale, ms(e.From), ms(e.To))
	}
	if c := tl.Closest; c != nil {
		fmt.Fprintf(b, "  closest: %s and %s, %s, at %s\n", c.First, c.Second, ms(c.Gap), ms(c.At))
	}
	for _, l := range tl.Latency {
		fmt.Fprintf(b, "  %s: %d, median %s, longest %s, in %d bars\n", l.Name, l.N, ms(l.P50), ms(l.Max), len(l.Bars))
	}
	b.WriteByte('\n')
}

// For every case, the timeline contains its deciding moments in order, has the same margin as
// the verdict, and survives a round trip through JSON.
func TestTimelineHolds(t *testing.T) {
	files, err := filepath.Glob("../testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal("no cases", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range notation.Parse(t, string(text)) {
			t.Run(c.Name, func(t *testing.T) { examine(t, c.H) })
		}
	}
}

func examine(t *testing.T, h *history.History) {
	v, tl, err := Examine(h)
	if err != nil {
		t.Fatal(err)
	}
	if plain, err := checker.Judge(h); err != nil || !reflect.DeepEqual(plain, v) {
		t.Errorf("Examine and Judge differ: %v", err)
	}
	for i, m := range tl.Steps {
		if m.At < tl.From || m.At > tl.To || i > 0 && m.At < tl.Steps[i-1].At {
			t.Errorf("moment %+v in %s to %s", m, ms(tl.From), ms(tl.To))
		}
	}
	if main := v.MainFinding(); main >= 0 && checker.Safety(v.Findings[main].ID) && len(tl.Steps) == 0 {
		for _, seq := range v.Findings[main].Events {
			if h.Events[seq-1].Kind != history.Final { // the final value has no moment
				t.Errorf("no moments for %+v", v.Findings[main])
			}
		}
	}
	if (v.Margin == nil) != (tl.Closest == nil) || v.Margin != nil && *v.Margin != tl.Closest.Gap {
		t.Errorf("margin %v, closest %+v", v.Margin, tl.Closest)
	}
	for _, k := range tl.Keys {
		if k.To < k.From {
			t.Errorf("key %+v", k)
		}
	}
	b, err := json.Marshal(tl)
	if err != nil {
		t.Fatal(err)
	}
	var back Timeline
	if err := json.Unmarshal(b, &back); err != nil {
		t.Fatal(err)
	}
	if again, _ := json.Marshal(back); string(again) != string(b) {
		t.Errorf("after a round trip through JSON:\n%s\nwant\n%s", again, b)
	}
}

// inTurn returns a history of n rounds with three hosts that take turns. Each round has a
// refused acquire. In the middle a holder outlives its lease.
func inTurn(n int) *history.History {
	h := &history.History{Complete: true, Header: history.Header{
		Format: history.Format, Version: history.Version, World: "sim", TTL: 50 * time.Millisecond, Quorum: 1,
		Workload: "counter", Guard: "none", Discipline: history.Trusting,
	}}
	var op int64
	now := time.Duration(0)
	add := func(e history.Event) {
		now += 100 * time.Microsecond
		e.Seq, e.T, e.Lock = int64(len(h.Events))+1, now, "lock"
		h.Events = append(h.Events, e)
	}
	do := func(host string, do history.Do, grant, value int64, r history.Result) int64 {
		op++
		e := history.Event{Kind: history.Call, Do: do, Host: host, Op: op, Grant: grant}
		if do == history.Write {
			e.Value = value
		}
		add(e)
		e.Kind, e.Result, e.Value = history.Return, r, value
		if do == history.Acquire && r == history.OK {
			e.Grant = op
		}
		id := op
		add(e)
		return id
	}
	for i := range n {
		host, other := fmt.Sprintf("w%d", i%3+1), fmt.Sprintf("w%d", (i+1)%3+1)
		g := do(host, history.Acquire, 0, 0, history.OK)
		if i == n/2 {
			now += 60 * time.Millisecond
			g2 := do(other, history.Acquire, 0, 0, history.OK)
			do(other, history.Release, g2, 0, history.OK)
		}
		do(other, history.Acquire, 0, 0, history.Refused)
		do(host, history.Read, g, int64(i), history.OK)
		do(host, history.Write, g, int64(i)+1, history.OK)
		do(host, history.Release, g, 0, history.OK)
	}
	add(history.Event{Kind: history.Final, Value: int64(n)})
	add(history.Event{Kind: history.End})
	return h
}

// The timeline of a long run keeps only the window around the moments, within the size limit.
func TestTimelineOfALongRun(t *testing.T) {
	v, tl, err := Examine(inTurn(4000))
	if err != nil {
		t.Fatal(err)
	}
	if v.Story() == "" || tl.Whole || tl.To-tl.From > time.Second || len(tl.Steps) < 3 {
		t.Errorf("story %v, window %s to %s, moments %v", v.Story(), ms(tl.From), ms(tl.To), tl.Steps)
	}
	b, err := json.Marshal(tl)
	if err != nil {
		t.Fatal(err)
	}
	if len(b) > 100_000 {
		t.Errorf("%d bytes", len(b))
	}
}

// A crowded window counts what it does not draw. An operation that the chain names is always drawn.
func TestCrowds(t *testing.T) {
	r, err := facts.New(inTurn(4000))
	if err != nil {
		t.Fatal(err)
	}
	last := r.Ops[len(r.Ops)-2] // a write
	tl := New(r).Of(append(chain.Chain{r.GrantStep(r.Grants[0])}, r.EffectSteps(last)...))
	holds, writes := len(tl.Grants), 0
	for _, c := range tl.Crowds {
		if c.Lane == history.Resource {
			writes += c.N
		} else {
			holds += c.N
		}
	}
	if len(tl.Effects) != 1 || tl.Effects[0].Op != last.ID || holds != 4001 || writes != 3999 || len(tl.Crowds) > 20 {
		t.Errorf("%d holds and %d writes in %d crowds, and the effects %+v", holds, writes, len(tl.Crowds), tl.Effects)
	}
}
