package checker

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/golden"
	"lockchaos/internal/testkit/notation"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/workloads"
	"lockchaos/workloads/counter"
	"lockchaos/workloads/workload"
)

// TestJudge judges the cases in testdata. Each case has its expected outcome and findings. The golden
// file next to the cases has their complete verdicts.
func TestJudge(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal("no cases", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			var out bytes.Buffer
			for _, c := range notation.Parse(t, string(text)) {
				t.Run(c.Name, func(t *testing.T) { judgeCase(t, c, &out) })
			}
			golden.Check(t, strings.TrimSuffix(file, ".txt")+".golden", out.String())
		})
	}
}

// allCases returns the cases of all files in testdata.
func allCases(t *testing.T) (cases []notation.Case) {
	files, _ := filepath.Glob("testdata/*.txt")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		cases = append(cases, notation.Parse(t, string(text))...)
	}
	return cases
}

func judged(t *testing.T, c notation.Case, o Options, rules []rule, runRules []runRule) *Verdict {
	r, err := facts.New(c.H)
	if err != nil {
		t.Fatal(err)
	}
	v, err := judgeBy(r, o, rules, runRules)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// TestEachRuleCounts checks that each rule and each doubt changes the result of at least one case.
func TestEachRuleCounts(t *testing.T) {
	testtier.In(t, testtier.Main)
	cases := allCases(t)
	fails := func(rules []rule, runRules []runRule) bool {
		return slices.ContainsFunc(cases, func(c notation.Case) bool {
			v := judged(t, c, Options{}, rules, runRules)
			return string(v.Outcome) != c.Outcome || !slices.Equal(kindsOf(v), c.Ids)
		})
	}
	for i, r := range rules {
		if !fails(slices.Concat(rules[:i], rules[i+1:]), runRules) {
			t.Errorf("no case fails without the rule %q", r.name)
		}
	}
	for i := range len(runRules) - 1 { // TestPorcupineLimits needs the last one
		if !fails(rules, slices.Concat(runRules[:i], runRules[i+1:])) {
			t.Errorf("no case fails without runRules[%d]", i)
		}
	}
}

func TestOrderOfRulesDoesNotMatter(t *testing.T) {
	rnd, shuffled, shuffledRun := rand.New(rand.NewPCG(4, 0)), slices.Clone(rules), slices.Clone(runRules)
	for _, c := range allCases(t) {
		for _, o := range []Options{{}, {MaxFindings: 1}} {
			want := judged(t, c, o, rules, runRules)
			for range 8 {
				rnd.Shuffle(len(shuffled), reflect.Swapper(shuffled))
				rnd.Shuffle(len(shuffledRun), reflect.Swapper(shuffledRun))
				if got := judged(t, c, o, shuffled, shuffledRun); !reflect.DeepEqual(got, want) {
					t.Fatalf("%s: got %+v, want %+v", c.Name, got.Findings, want.Findings)
				}
			}
		}
	}
}

func judgeCase(t *testing.T, c notation.Case, out *bytes.Buffer) {
	v, err := Judge(c.H)
	if err != nil {
		t.Fatal(err)
	}
	if string(v.Outcome) != c.Outcome {
		t.Errorf("outcome %s, want %s", v.Outcome, c.Outcome)
	}
	if got := kindsOf(v); !slices.Equal(got, c.Ids) {
		t.Errorf("findings %v, want %v", got, c.Ids)
	}
	again, err := JudgeWith(c.H, Options{Limits: oracle.Limits{ChunkOps: 1}})
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(v.Findings, again.Findings) {
		t.Error("the findings depend on the size of the chunks")
	}
	for _, f := range v.Findings {
		hasNamed(t, c.H, f)
	}
	print(out, c.Name, v)
	if c.H.Header.NeedsEach != (history.Phases{}) {
		for _, f := range v.Faults {
			fmt.Fprintf(out, "around %s (lasts: %t): %+v\n", f.ID, f.Lasts, f.Phases)
		}
		fmt.Fprintln(out)
	}
}

var timeInWords = regexp.MustCompile(`(\w+) at ([\d.]+ ms)`)

// hasNamed checks that the finding has an event for every time in its text, except for the
// end of a lease, which has no event.
func hasNamed(t *testing.T, h *history.History, f Finding) {
	t.Helper()
	for _, m := range timeInWords.FindAllStringSubmatch(f.Words, -1) {
		if m[1] != "ended" && !slices.ContainsFunc(f.Events, func(seq int64) bool { return ms(h.Events[seq-1].T) == m[2] }) {
			t.Errorf("%s has no event at %s: %v: %s", f.ID, m[2], f.Events, f.Words)
		}
	}
}

func kindsOf(v *Verdict) []string {
	var kinds []string
	for _, f := range v.Findings {
		if !slices.Contains(kinds, f.ID) {
			kinds = append(kinds, f.ID)
		}
	}
	return kinds
}

func print(w *bytes.Buffer, name string, v *Verdict) {
	fmt.Fprintf(w, "== %s\n%s: lock %s, resource %s", name, v.Outcome, v.Lock, v.Resource)
	if v.Disturbed != "" {
		fmt.Fprint(w, ", disturbed")
	}
	if v.Prevented {
		fmt.Fprint(w, ", prevented")
	}
	if v.PreventedBy != "" {
		fmt.Fprintf(w, " (%s)", v.PreventedBy)
	}
	if v.Margin != nil {
		fmt.Fprintf(w, ", margin %s", ms(*v.Margin))
	}
	fmt.Fprintf(w, "\n%+v\n", v.Counts)
	for _, f := range v.Findings {
		fmt.Fprintf(w, "- %s", f.ID)
		if f.Cause != "" {
			fmt.Fprintf(w, " (%s)", f.Cause)
		}
		fmt.Fprintf(w, ", %s", f.Blame)
		if f.Contained {
			fmt.Fprint(w, ", contained")
		}
		if f.ByDesign {
			fmt.Fprint(w, ", by design")
		}
		if f.Excused {
			fmt.Fprint(w, ", late")
		}
		fmt.Fprintf(w, ", at %s lasted %s count %d grants %v events %v\n  %s\n",
			ms(f.At), ms(f.Lasted), f.Count, f.Grants, f.Events, f.Words)
	}
	for _, x := range v.Incidents {
		fmt.Fprintf(w, "* %s, fault %q, rivals %d, lost %d: %s\n", x.Cause, x.Fault, x.Rivals, x.Lost, x.Words)
	}
	fmt.Fprint(w, "oracles:")
	for _, o := range v.Oracles {
		fmt.Fprintf(w, " %s %s/%s (%d)", o.Property, o.Sweep, o.Porcupine, o.Ops)
	}
	fmt.Fprint(w, "\n\n")
}

func TestMalformed(t *testing.T) {
	call := history.Event{Seq: 1, Kind: history.Call, Do: history.Acquire, Op: 1}
	ret := history.Event{Seq: 2, Kind: history.Return, Do: history.Acquire, Op: 1, Result: history.OK}
	ret3, write, other := ret, ret, call
	ret3.Seq, write.Do, other.Seq = 3, history.Write, 2
	early := ret
	early.T = -1
	for name, events := range map[string][]history.Event{
		"gap in the sequence":       {call, ret3},
		"time goes back":            {call, early},
		"return without call":       {{Seq: 1, Kind: history.Return, Do: history.Acquire, Op: 1}},
		"two returns":               {call, ret, ret3},
		"two calls":                 {call, other},
		"returns as something else": {call, write},
		"ledger without call":       {{Seq: 1, Kind: history.Ledger, Do: history.Write, Op: 1}},
		"fault without step":        {{Seq: 1, Kind: history.Fault}},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Judge(&history.History{Header: history.Header{TTL: 1}, Events: events})
			var m *facts.MalformedError
			if !errors.As(err, &m) {
				t.Errorf("got %v", err)
			}
		})
	}
	if _, err := Judge(&history.History{}); err == nil {
		t.Error("judged a history without a ttl")
	}
}

func TestDecides(t *testing.T) {
	want := map[string]string{
		"none": "no-grant false-lease foreign-release double-grant token-regression " +
			"silent-reacquire endless-overlap stopped-leader stale-holder stale-write lost-update",
		"fence":      "token-regression stale-write lost-update",
		"fence-read": "token-regression stale-write lost-update",

		"fence-greater":          "token-regression stale-write lost-update",
		"fence-greater-or-equal": "token-regression stale-write lost-update",

		"version": "lost-update",
		"atomic":  "lost-update",
	}
	rules := []string{RepeatedJob, LostJob} // further damage, which decides the outcome under every guard
	for _, w := range workloads.All() {
		for _, i := range w.Invariants {
			if !i.Cost {
				rules = append(rules, i.ID)
			}
		}
	}
	for guard, ids := range want {
		form, _ := counter.Workload().Form(guard)
		var got []string
		for _, id := range IDs() {
			if decides(form, id) {
				got = append(got, id)
			}
		}
		if want := append(strings.Fields(ids), rules...); !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", guard, got, want)
		}
	}
	for _, id := range IDs() {
		if decides(workload.Form{Relies: workload.Nothing}, id) {
			t.Errorf("%s decides although the work relies on nothing", id)
		}
	}
}

// TestManyFindings checks that findings beyond the limit are counted.
func TestManyFindings(t *testing.T) {
	text := "== many\nwant violated:\nttl=100000\nwarmup\n"
	for i := range 30 {
		text += fmt.Sprintf("%d-%d w%d acquire ok\n", 10+2*i, 11+2*i, i+1)
	}
	for _, o := range []Options{{MaxFindings: 7}, {MaxFindings: 1}} {
		v, err := JudgeWith(notation.Parse(t, text)[0].H, o)
		if err != nil {
			t.Fatal(err)
		}
		told := 0
		for _, f := range v.Findings {
			if f.ID != DoubleGrant {
				continue
			}
			told += f.Number()
		}
		if told != 30*29/2 {
			t.Errorf("%+v: %d pairs are reported or counted, want %d", o, told, 30*29/2)
		}
	}
}

// TestManyCauses checks that each cause has its own limit, and its own count of the findings beyond
// that limit.
func TestManyCauses(t *testing.T) {
	text := "== many\nwant violated:\nwarmup\n"
	for i := range 20 {
		at := 10 + 400*i
		lost := fmt.Sprintf("%d.6 record n1 found\n", at+1) // the server loses the lock; in every second round, w2 overwrites it instead
		if i%2 == 1 {
			lost = ""
		}
		text += fmt.Sprintf("%d-%d w1 acquire ok\n%d.5 record n1 set w1 until=%d\n%s%d-%d w2 acquire ok\n%d.5 record n1 set w2 until=%d\n%d-%d w1 release lost\n%d-%d w2 release ok\n%d.5 record n1 delete w2\n",
			at, at+1, at, at+300, lost, at+2, at+3, at+2, at+302, at+4, at+5, at+6, at+7, at+6)
	}
	h := notation.Parse(t, text)[0].H
	for most, want := range map[int]string{
		100: "10 10", 3: "3 3 7 7", 1: "1 1 9 9",
	} {
		v, err := JudgeWith(h, Options{MaxFindings: most})
		if err != nil {
			t.Fatal(err)
		}
		count := map[string]int{}
		for _, f := range v.Findings {
			if f.ID != DoubleGrant {
				continue
			}
			kind := f.Kind()
			if f.More > 0 {
				kind += " more"
			}
			count[kind] += f.Number()
		}
		var got []string
		for _, more := range []string{"", " more"} {
			for _, cause := range []string{CauseStateLoss, CauseOverwrite} {
				if n := count[DoubleGrant+"/"+cause+more]; n > 0 {
					got = append(got, fmt.Sprint(n))
				}
			}
		}
		if strings.Join(got, " ") != want || count[DoubleGrant] > 0 {
			t.Errorf("at most %d: %s, want %s: %v", most, got, want, count)
		}
	}
}

func TestPorcupineLimits(t *testing.T) {
	text := "== long\nwant safe:\nttl=100\nwarmup\n"
	for i := range 40 {
		text += fmt.Sprintf("%d-%d w%d acquire ok token=%d\n", 10+4*i, 11+4*i, i+1, i+1)
		text += fmt.Sprintf("%d-%d w%d release ok\n", 12+4*i, 13+4*i, i+1)
	}
	h := notation.Parse(t, text)[0].H
	v, err := JudgeWith(h, Options{Limits: oracle.Limits{ChunkOps: 1000, MaxChunkOps: 10}})
	if err != nil {
		t.Fatal(err)
	}
	if v.Outcome != Inconclusive || v.Oracles[0].Porcupine != oracle.AnswerUnknown {
		t.Errorf("%s %+v", v.Outcome, v.Oracles)
	}
	if v, err = JudgeWith(h, Options{Limits: oracle.Limits{ChunkOps: 10, MaxChunkOps: 10}}); err != nil || v.Outcome != Safe {
		t.Errorf("%+v %v", v, err)
	}
	if v.Oracles[0].Chunks < 8 {
		t.Errorf("%+v", v.Oracles)
	}
}

// TestDisagreement checks that contradicting oracles are an error. Unsorted intervals mislead the
// sweep but not Porcupine.
func TestDisagreement(t *testing.T) {
	r, err := facts.New(notation.Parse(t, "== x\nwant safe:\nwarmup\n10-11 w1 acquire ok\n12-13 w1 release ok\n")[0].H)
	if err != nil {
		t.Fatal(err)
	}
	slices.Reverse(r.Locks[0].Promises)
	_, err = JudgeRun(r, Options{})
	var d *oracle.DisagreementError
	if !errors.As(err, &d) || d.Report.Property != oracle.PropertyMutex {
		t.Fatalf("got %v", err)
	}
}

// TestPartOfAChunk checks that a chunk that is too large for Porcupine is illegal if its first part is
// illegal.
func TestPartOfAChunk(t *testing.T) {
	text := "== long\nwant violated:\nttl=1000\nwarmup\n"
	for i := range 40 {
		text += fmt.Sprintf("%d-%d w%d acquire ok\n", 10+4*i, 11+4*i, i+1)
	}
	v, err := JudgeWith(notation.Parse(t, text)[0].H, Options{Limits: oracle.Limits{MaxChunkOps: 10}})
	if err != nil || v.Outcome != Violated || v.Oracles[0].Porcupine != oracle.AnswerIllegal || len(v.Reasons) > 0 {
		t.Fatalf("%+v %v", v, err)
	}
}

func TestVisualise(t *testing.T) {
	text := "== x\nwant violated:\nwarmup\n10-12 w1 acquire ok token=7\n20-22 w2 acquire ok token=7\n" +
		"23-24 w1 write ok v=2\n25-26 w2 write ok v=2\n"
	h := notation.Parse(t, text)[0].H
	for _, property := range []string{oracle.PropertyMutex, oracle.PropertyBeliefs, oracle.PropertyTokens, oracle.PropertyResource} {
		var out bytes.Buffer
		found, err := oracle.Visualise(h, property, oracle.Limits{}, &out)
		if err != nil || !found || !bytes.Contains(out.Bytes(), []byte("w1")) {
			t.Errorf("%s: %v %v, %d bytes", property, found, err, out.Len())
		}
	}
	found, err := oracle.Visualise(notation.Parse(t, "== y\nwant safe:\nwarmup\n")[0].H, oracle.PropertyMutex, oracle.Limits{}, &bytes.Buffer{})
	if found || err != nil {
		t.Error(found, err)
	}
}

// If a scenario extends the lock but the client has no extend, the verdict must set Prevented.
func TestCannotExtend(t *testing.T) {
	for _, code := range []string{"", history.CodeUnsupported} {
		c := notation.Parse(t, "== x\nwarmup\n10-11 w1 acquire ok\n20-21 w1 extend failed\n311-312 w2 acquire ok\n330-331 w2 release ok\n340-341 w1 release lost\n")[0]
		for i := range c.H.Events {
			if e := &c.H.Events[i]; e.Do == history.Extend && e.Kind == history.Return {
				e.Code = code
			}
		}
		v, err := Judge(c.H)
		if err != nil || v.Prevented != (code != "") {
			t.Errorf("code %q: prevented %t, %v", code, v.Prevented, err)
		}
	}
}
