package sequence

import (
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/history"
)

func TestTransactionHasItsEffectAtItsEnd(t *testing.T) {
	r := newReader(&history.History{})
	r.see(&history.Event{Kind: history.Record, Host: "w1", Change: &history.Change{How: history.ChangeDelete}})
	begin := r.command(&history.Event{Text: "MULTI" + history.Arrow + "queued"})
	end := r.command(&history.Event{Text: "EXEC" + history.Arrow + "[1]"})
	if begin.Reply != "queued" || end.Reply != "[1]: removes the lock" {
		t.Errorf("MULTI has %q, and EXEC %q", begin.Reply, end.Reply)
	}
}

func TestTraceGoesOnToTheEndOfATransaction(t *testing.T) {
	h := &history.History{Events: []history.Event{
		{Seq: 1, Kind: history.Record, Host: "w2", Change: &history.Change{How: history.ChangeExtend}},
		{Seq: 2, Kind: history.Note, Code: history.CodeCommand, Text: "MULTI" + history.Arrow + "queued"},
		{Seq: 3, Kind: history.Note, Code: history.CodeCommand, Text: "EXEC" + history.Arrow + "[1]"},
	}}
	steps := Of(h, &checker.Finding{ID: checker.ForeignExtend, Events: []int64{1}})
	if len(steps) != 2 || !steps[1].Here {
		t.Errorf("EXEC lacks the mark:\n%s", Text(steps))
	}
}
