package search

import (
	"cmp"
	"context"
	"slices"

	"lockchaos/internal/commands/explore/bug"
	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history/tolerance"
)

// identify sets the bug of each cause. If a test has confirmed the first suspect, a search repeats it for the same cause
// only in the runs that it may save. No other result carries over, because a second bug may have kept the failure.
func (s Search) identify(ctx context.Context, job Job, o *Outcome) (err error) {
	for i := range o.Faults {
		c := &o.Faults[i]
		if c.Breaches == nil {
			continue
		}
		question := c.Name
		for _, b := range c.Breaches {
			question += " " + b.Name
		}
		if s.hasHeld(question) && !job.Trace {
			c.Bug = c.Breaches[0]
			continue
		}
		c.Bug, err = s.firstUnrefuted(ctx, job, *c)
		if err != nil {
			return err
		}
		if c.Bug.Test == bug.Confirmed && c.Bug.Mute == c.Breaches[0].Mute && s.held != nil {
			s.held.Store(question, true)
		}
	}
	return nil
}

func (s Search) hasHeld(question string) (has bool) {
	if s.held != nil {
		_, has = s.held.Load(question)
	}
	return has
}

// firstUnrefuted tests the suspects of a cause in their order. An unclear one yields to a sure step of the same bug.
func (s Search) firstUnrefuted(ctx context.Context, job Job, c cause.Cause) (_ bug.Breach, err error) {
	last := len(c.Breaches) - 1
	for _, suspect := range c.Breaches[:last] {
		suspect.Test, err = s.test(ctx, job, c, suspect)
		hasSurerStep := suspect.Test == bug.Unclear && c.Breaches[last].Name == suspect.Name && c.Breaches[last].Test != bug.Unclear
		if err != nil || suspect.Test != bug.Refuted && !hasSurerStep {
			return suspect, err
		}
	}
	return c.Breaches[last], nil
}

// test runs a schedule in which the step of a suspect has no effect. That confirms the suspect if the finding goes, or
// comes only later. A run that missed the step or a fault, or that has no verdict, proves nothing.
func (s Search) test(ctx context.Context, job Job, c cause.Cause, suspect bug.Breach) (bug.Test, error) {
	job.Trace, job.Warm = false, false
	job.AnyOrder, job.Leaf = true, true
	job.Mute = suspect.Mute
	o, err := s.Runner.Run(ctx, job)
	if err != nil || o.MissedMute {
		return bug.Unclear, err
	}
	result := bug.Confirmed
	if !o.conclusive() {
		result = bug.Unclear
	}
	takesItsPlace := func(b bug.Breach) bool { return b.Name == suspect.Name && (b.Mute == nil || *b.Mute != *suspect.Mute) }
	for _, again := range o.Faults {
		switch {
		case again.Finding != c.Finding || again.At > c.At+tolerance.OfSearch(s.Subject.TTL).SameHarm:
		case slices.ContainsFunc(again.Breaches, takesItsPlace): // in another call, try or poll
			result = bug.Unclear
		case o.Doubt == "":
			return bug.Refuted, nil
		}
	}
	return result, nil
}

// pair is a cause below one bug. Two bugs can have the same cause.
type pair struct{ cause, bug string }

func pairOf(c cause.Cause) pair { return pair{c.Name, cmp.Or(c.Bug.Key, c.Bug.Name)} }

func (c Case) pair() pair { return pair{c.Cause, cmp.Or(c.Key, c.Bug)} }

func (p pair) stem() pair { return pair{cause.Stem(p.cause), p.bug} }

// Identity returns the names of the bug of a case.
func (c Case) Identity() bug.Identity { return bug.Identity{Name: c.Bug, Key: c.Key, Was: c.Was} }

func (r *Report) find(p pair) int {
	return slices.IndexFunc(r.Cases, func(c Case) bool { return c.Finding != "" && c.pair() == p })
}

func (r *Report) hasPair(p pair) bool { return r.find(p) >= 0 }

// hasName reports whether a case has a cause or a bug with this name.
func (r *Report) hasName(name string) bool {
	return slices.ContainsFunc(r.Cases, func(c Case) bool {
		return c.Cause == name || c.Identity().AnswersTo(name) || c.Identity().ShowsAs(name)
	})
}

func (s Search) accepts(c cause.Cause) bool {
	return slices.Contains(s.Accept, c.Name) || slices.ContainsFunc(s.Accept, c.Bug.AnswersTo) || slices.ContainsFunc(s.Accept, c.Bug.ShowsAs)
}

func (r *Report) hasBug(id bug.Identity) bool {
	return slices.ContainsFunc(r.Cases, func(c Case) bool { return c.Identity().Is(id) })
}

// inherits reports whether a cause follows from an accepted one that the schedule shows without its last deviation.
func (j Job) inherits(c cause.Cause) bool {
	near := cause.EarlierSchedule
	if slices.ContainsFunc(j.Deviations, func(d stepping.Deviation) bool { return bug.TestsDesign(d.Kind) }) {
		near = cause.BeforeDesignTest
	}
	return slices.ContainsFunc(j.inherited, func(o cause.Cause) bool { return c.Follows(o, near) })
}
