package search

import (
	"context"
	"slices"

	"lockchaos/explore/internal/bug"
	"lockchaos/explore/internal/cause"
)

// identify sets the bug of each cause. If the first guess has held, a search does not test the same guesses for that
// cause again. A refuted guess is no answer for other schedules, because a second bug may have kept the failure.
func (s Search) identify(ctx context.Context, job Job, o *Outcome) error {
	for i := range o.Faults {
		c := &o.Faults[i]
		if c.Guesses == nil {
			continue
		}
		question := c.Name
		for _, g := range c.Guesses {
			question += " " + g.Name
		}
		if s.hasHeld(question) {
			c.Bug = c.Guesses[0]
			continue
		}
		right, err := s.firstThatHolds(ctx, job, *c)
		if err != nil {
			return err
		}
		if right == 0 && s.held != nil {
			s.held.Store(question, true)
		}
		c.Bug = c.Guesses[right]
	}
	return nil
}

func (s Search) hasHeld(question string) (has bool) {
	if s.held != nil {
		_, has = s.held.Load(question)
	}
	return has
}

// firstThatHolds returns the place of the first guess without whose step the finding goes, or comes only later.
func (s Search) firstThatHolds(ctx context.Context, job Job, c cause.Cause) (int, error) {
	last := len(c.Guesses) - 1
	job.Trace, job.Warm = false, false
	job.AnyOrder, job.Leaf = true, true
	for i, guess := range c.Guesses[:last] {
		job.Mute = guess.Mute
		o, err := s.Runner.Run(ctx, job)
		if err != nil {
			return 0, err
		}
		stays := func(again cause.Cause) bool {
			sameBug := slices.ContainsFunc(again.Guesses, func(g bug.Guess) bool { // in another call, try or poll
				return g.Name == guess.Name && (g.Mute == nil || *g.Mute != *guess.Mute)
			})
			return again.Finding == c.Finding && again.At <= c.At+s.Subject.TTL/2 && !sameBug
		}
		if !slices.ContainsFunc(o.Faults, stays) {
			return i, nil
		}
	}
	return last, nil
}

// pair is a cause below one bug. Two bugs can have the same cause.
type pair struct{ cause, bug string }

func pairOf(c cause.Cause) pair { return pair{c.Name, c.Bug.Name} }

func (c Case) pair() pair { return pair{c.Cause, c.Bug} }

func (r *Report) find(p pair) int {
	return slices.IndexFunc(r.Cases, func(c Case) bool { return c.Finding != "" && c.pair() == p })
}

func (r *Report) hasPair(p pair) bool { return r.find(p) >= 0 }

// hasName reports whether a case has a cause or a bug with this name.
func (r *Report) hasName(name string) bool {
	return slices.ContainsFunc(r.Cases, func(c Case) bool { return c.Cause == name || c.Bug == name })
}

func (s Search) accepts(c cause.Cause) bool {
	return slices.Contains(s.Accept, c.Name) || slices.Contains(s.Accept, c.Bug.Name)
}
