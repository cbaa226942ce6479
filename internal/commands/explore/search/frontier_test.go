package search

import (
	"slices"
	"testing"

	"lockchaos/internal/commands/explore/stepping"
)

// Schedules end in any order. That order must not decide where a recovery is tried first.
func TestEarliestRecoveryGoesFirst(t *testing.T) {
	failure := func(situation string, host, act int) branch {
		failed := stepping.Deviation{Point: stepping.Point{Host: host, Act: act, At: "SET"}, Kind: stepping.LostReply}
		recovery := stepping.Deviation{Point: stepping.Point{Host: host, Act: act, At: "DEL"}, Kind: stepping.LostRequest}
		return branch{from: stepping.Schedule{Situation: situation}.With(failed), next: []stepping.Deviation{recovery}}
	}
	earliest := failure(stepping.Contention, 0, 0)
	others := []branch{failure("waiter", 0, 0), failure(stepping.Contention, 1, 0), failure(stepping.Contention, 0, 2)}
	for at := range len(others) + 1 {
		q := newQueues(slices.Insert(slices.Clone(others), at, earliest))
		first, _ := q.pop()
		if !slices.Equal(first.place(), earliest.place()) || len(q[anyOther]) != len(others) {
			t.Errorf("with the earliest failure at %d, the first is %+v, and %d follow", at, first.from, len(q[anyOther]))
		}
	}
}
