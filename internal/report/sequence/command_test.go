package sequence

import (
	"testing"

	"lockchaos/internal/history"
)

func TestMeaningOfAReply(t *testing.T) {
	change := func(node, host, how string) history.Event {
		return history.Event{Kind: history.Record, Node: node, Host: host, Change: &history.Change{How: how}}
	}
	held := change("n1", "w1", history.ChangeSet)
	script := history.Event{Kind: history.Note, Host: "w2", Node: "n1", Text: "EVAL{DEL} lock" + history.Arrow + "0", Script: "return 0"}
	for want, events := range map[string][]history.Event{
		"removes the lock of w1": {held, change("n1", "w2", history.ChangeDelete)},
		"removes a hold":         {{Kind: history.Announce, Can: &history.Abilities{Read: true}}, held, change("n1", "w2", history.ChangeDelete)},
		"returns 0":              {change("n2", "", history.ChangeSet)}, // a replica catches up
	} {
		r := newReader(&history.History{})
		for _, e := range events {
			r.see(&e)
		}
		if got := r.command(&script).Reply; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestScriptKeepsTheNameOfItsJob(t *testing.T) {
	script := func(op int64, do history.Do, text string) history.Event {
		return history.Event{Kind: history.Note, Code: history.CodeCommand, Op: op, Do: do, Script: text}
	}
	h := &history.History{Events: []history.Event{
		script(1, history.Acquire, "take"), script(1, history.Acquire, "drop"), script(1, history.Acquire, "keep"), script(1, history.Acquire, "take"),
		script(0, "renewal", "keep"), script(2, history.Release, "drop"), script(3, history.Leave, "drop"),
	}}
	for i, want := range []history.Do{"acquire", "release", "renewal", "acquire", "renewal", "release", "leave"} {
		if got := newReader(h).jobOf(&h.Events[i]); got != want {
			t.Errorf("command %d is called %s, want %s", i+1, got, want)
		}
	}
}
