package search

import (
	"time"

	"lockchaos/internal/commands/explore/bug"
)

// tally counts the schedules of a cause.
type tally struct {
	count, distant int
	seen           time.Duration // when it first counted
	triggers       []string
	toDos          []bug.Advice // see Case.MoreToDo
}

// moveDistant counts each distant schedule for the shorter name of its cause, also if that name showed only later.
// Otherwise the counts would depend on which schedule ended first. A cause with no other schedules is left to foldDistant.
func (s *search) moveDistant() {
	for p, t := range s.tallies {
		stem := s.tallies[p.stem()]
		if stem != nil && t.distant < t.count {
			stem.count += t.distant
			t.count -= t.distant
			t.distant = 0
		}
	}
}
