package sequence

import (
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/history"
)

func TestBriefEndsAtTheSecondHolder(t *testing.T) {
	h := &history.History{Events: []history.Event{
		{Seq: 1, Kind: history.Return, Host: "w1", Do: history.Acquire, Result: history.OK},
		{Seq: 2, Kind: history.Return, Host: "w2", Do: history.Acquire, Result: history.OK},
		{Seq: 3, Kind: history.Return, Host: "w2", Do: history.Release, Result: history.OK},
		{Seq: 4, Kind: history.Fault, Fault: &history.FaultStep{Step: history.FaultProved, Proof: "w3 dies"}},
	}}
	for name, c := range map[string]struct {
		finding checker.Finding
		last    string
	}{
		"the harm is shown":         {checker.Finding{ID: checker.DoubleGrant, Events: []int64{1, 2}}, "w2 acquire: ok"},
		"the harm can still follow": {checker.Finding{ID: checker.ForeignRelease, Events: []int64{1, 3}}, "w3 dies"},
	} {
		steps := Brief(h, &c.finding, 0, 10)
		if last := steps[len(steps)-1]; strings.TrimSpace(last.Host+" "+last.Words) != c.last {
			t.Errorf("%s: the trace does not end with %q:\n%s", name, c.last, Text(steps))
		}
	}
}

func TestBriefFoldsTheFloodOfACallThatHangs(t *testing.T) {
	h := &history.History{Events: []history.Event{{Seq: 1, Kind: history.Call, Host: "w1", Op: 1, Do: history.Release}}}
	add := func(statement, line string) {
		h.Events = append(h.Events, history.Event{
			Seq: int64(len(h.Events) + 1), Kind: history.Note, Code: history.CodeCommand, Host: "w1", Node: "n1", Op: 1, Script: statement, Text: line,
		})
	}
	add("select pg_catalog.version()", "SELECT version → 1 row")
	add("show standard_conforming_strings", "SHOW → SHOW")
	for range 1000 {
		add("DELETE FROM locks", "DELETE locks → 0 rows")
	}
	got := Text(Brief(h, &checker.Finding{ID: checker.Wedge, Events: []int64{1}}, 0, 10))
	if want := "  w1  DELETE locks → 0 rows (1000 times)   ← here\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
