package search

import (
	"cmp"
	"maps"
	"slices"

	"lockchaos/internal/commands/explore/cause"
)

// considerForRival remembers the simplest example of each bug that could lead to two holders.
func (s *search) considerForRival(e example) {
	if e.shows.Risk != cause.TwoHolders || e.shows.Harm == cause.OldToken || e.job.Skews() {
		return
	}
	key := pairOf(e.shows).bug
	best, known := s.simplest[key]
	if !known || cmp.Or(e.compareNeeds(best), e.compare(best)) < 0 {
		s.simplest[key] = e
	}
}

// invitesRivals reports whether the search looks for the harm of each bug. One that ends early, or repeats a failure, does not.
func (s *search) invitesRivals() bool { return !s.First && s.root == nil }

// inviteRivals lets a rival try wherever a rule has broken, but the schedule had only one holder.
func (s *search) inviteRivals() {
	for _, key := range slices.Sorted(maps.Keys(s.simplest)) {
		e := s.simplest[key]
		if e.shows.Harm == cause.TwoHolders {
			continue
		}
		for _, variant := range e.job.Spelled(s.can, s.Subject.Hosts).WithRivals(s.can, s.Subject.TTL, e.shows.At) {
			job := e.job
			job.Schedule = variant
			if s.rivalGetsIn(job, e.shows) {
				break
			}
		}
	}
}

// rivalGetsIn reports whether a job shows the bug of a cause with two holders. If so, the job becomes an example.
func (s *search) rivalGetsIn(job Job, wanted cause.Cause) bool {
	job, o := s.probe(s.whole, job)
	if o == nil {
		return false
	}
	o.keep(func(c cause.Cause) bool {
		return c.Harm == cause.TwoHolders && c.Bug.Is(wanted.Bug.Identity) && s.report.hasPair(pairOf(c))
	})
	s.consider(job, o)
	return o.Faults != nil
}
