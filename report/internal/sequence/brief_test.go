package sequence

import (
	"strings"
	"testing"

	"lockchaos/checker"
	"lockchaos/history"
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
