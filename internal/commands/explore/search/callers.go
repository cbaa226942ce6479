package search

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
)

// CallersDepth stands for the generated callers where a number of deviations is expected.
const CallersDepth = -1

// Callers counts the generated callers of a search. They are a sample, so a verdict does not need them.
type Callers struct {
	// Programs is the number of callers that ran. Level counts their schedules, with and without a deviation.
	Programs int `json:"programs"`
	results.Level
	// Cut is set if the search ended before the fixed set had run.
	Cut bool `json:"cut,omitempty"`
	// Doubt is the reason of the first unclear schedule.
	Doubt string `json:"doubt,omitempty"`
}

func (c *Callers) add(o Callers) {
	c.Level = sumOf(c.Level, o.Level)
	c.Programs, c.Cut, c.Doubt = c.Programs+o.Programs, c.Cut || o.Cut, cmp.Or(c.Doubt, o.Doubt)
}

func (c Callers) notes() (notes []string) {
	if c.Cut {
		notes = append(notes, "The search ended before the fixed set of generated test programs had run.")
	}
	if n := c.Diverged + c.Unclear; n > 0 {
		notes = append(notes, fmt.Sprintf("%s of generated test programs were inconclusive: %s.", counted(n, "test case"), cmp.Or(c.Doubt, "the lock did not repeat its steps")))
	}
	return notes
}

// levelWithCallers runs a level, and the generated callers if it is the last one that a verdict needs.
//
// On real servers, the callers run beside the level, because each is new in its own way. With a time limit they
// follow it, because the verdict comes first.
func (s *search) levelWithCallers(ctx context.Context, depth int) {
	if depth == verdictDepth && s.hasCallers() && s.canOverlap() {
		set := s.fixedSet()
		s.level(ctx, depth, set)
		s.report.Callers.add(Callers{Level: set.Level, Cut: set.cutShort})
		return
	}
	s.level(ctx, depth)
	isLast := depth == verdictDepth || depth == 0 && s.planned == 0
	if isLast && s.hasCallers() {
		s.runCallers(ctx)
	}
}

// callersShare returns the part of a time that went to the generated callers, by their share of the running jobs.
func callersShare(levels []*level, running int, took time.Duration) (share time.Duration) {
	for _, l := range levels {
		if l.generated {
			share += took * time.Duration(l.running) / time.Duration(running)
		}
	}
	return share
}

func (s *search) hasCallers() bool { return s.Callers && s.only.hasCallers() }

func (s *search) canOverlap() bool { return s.For == 0 && s.Subject.World != scenario.Simulation }

// runCallers runs the fixed set of generated callers. If the search has a time limit and goes on, further
// sets get half of the time that is left.
func (s *search) runCallers(ctx context.Context) {
	size := stepping.FixedCallers(s.can)
	began := time.Now()
	s.report.Callers.Cut = !s.runSet(ctx, s.fixedSet())
	if s.For == 0 || s.Depth != 0 || s.only.numbers != nil {
		return
	}
	end := time.Now().Add((s.For - time.Since(s.report.Started)) / 2)
	for sets := 1; ctx.Err() == nil && !s.hasEnough(); sets++ {
		if time.Until(end) < time.Since(began)/time.Duration(sets) {
			return
		}
		s.runSet(ctx, s.setOf(stepping.Span(sets*size+1, (sets+1)*size+1)))
	}
}

func (s *search) fixedSet() *level {
	return s.setOf(s.only.callerNumbers(stepping.FixedCallers(s.can)))
}

// setOf plans the callers with these numbers, each also with its deviations.
func (s *search) setOf(numbers []int) *level {
	l := &level{depth: 1, generated: true}
	for _, n := range numbers {
		if s.Shard == nil || s.Shard.Contains(n) {
			l.roots, l.planned = append(l.roots, stepping.Caller(s.can, n)), l.planned+1
		}
	}
	return l
}

// runSet runs a set of callers alone. It reports whether it came to the end.
func (s *search) runSet(ctx context.Context, set *level) bool {
	s.runLevels(ctx, []*level{set})
	s.report.Callers.add(Callers{Level: set.Level})
	return !set.cutShort
}
