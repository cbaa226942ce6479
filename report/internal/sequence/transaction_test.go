package sequence

import (
	"testing"

	"lockchaos/history"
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
