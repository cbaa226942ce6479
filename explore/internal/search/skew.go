package search

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/explore/internal/cause"
	"lockchaos/explore/internal/stepping"
)

// skewSteps is the number of skews that the search tells apart, up to stepping.MostSkew.
const skewSteps = 20

// leastSkew returns the job with the smallest skew that shows the cause, among all schedules that have shown it.
// It assumes that a larger skew does no less harm.
func (s *search) leastSkew() Job {
	step := stepping.MostSkew * s.Subject.TTL / skewSteps
	slices.SortFunc(s.skewed, example.compare)
	best, least := s.skewed[0].job, skewSteps
	for _, e := range s.skewed {
		harmless := 0
		for n := least - 1; n > harmless; n = (harmless + least) / 2 { // most schedules end after one try
			job := e.job
			job.Deviations = slices.Clone(job.Deviations)
			job.Deviations[0].By = time.Duration(n) * step
			if shown := s.stillShows(s.whole, job, cause.ClockSkew); shown != nil {
				best, least = *shown, n
			} else {
				harmless = n
			}
		}
	}
	return best
}

// skewNotes names the smallest skew that has broken the lock.
func (r *Report) skewNotes() (notes []string) {
	for _, c := range r.Faults() {
		if c.Cause == cause.ClockSkew && c.Skews() {
			by := c.Deviations[0].Skew(r.Subject.TTL)
			notes = append(notes, fmt.Sprintf("The lock needs equal wall clocks on its hosts. The smallest skew that broke it was %s, with a lease of %s.", by, r.Subject.TTL))
		}
	}
	return notes
}
