package sequence

import (
	"slices"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/history"
)

// The trace of a false lease marks the command that removed the lock. Without one, it marks the host's answer.
func TestMarkOfFalseLease(t *testing.T) {
	for how, want := range map[string]int{history.ChangeDelete: 1, history.ChangeExtend: 2, history.ChangeExpire: 2} {
		h := &history.History{Events: []history.Event{
			{Kind: history.Record, Change: &history.Change{How: history.ChangeSet}},
			{Kind: history.Record, Change: &history.Change{How: how}},
			{Kind: history.Return},
		}}
		steps := []Step{{First: 1, Last: 1, Nodes: []string{"n1"}}, {First: 2, Last: 2, Nodes: []string{"n1"}}, {First: 3, Last: 3}}
		steps = mark(steps, h, &checker.Finding{ID: checker.FalseLease, Events: []int64{2, 3}}, 0)
		if got := slices.IndexFunc(steps, func(s Step) bool { return s.Here }); got != want {
			t.Errorf("%s: step %d is marked, want %d", how, got, want)
		}
	}
}
