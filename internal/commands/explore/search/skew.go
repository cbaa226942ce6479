package search

import (
	"slices"
	"time"

	"lockchaos/internal/commands/explore/stepping"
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
			if shown := s.stillShows(s.whole, job, e.shows); shown != nil {
				best, least = *shown, n
			} else {
				harmless = n
			}
		}
	}
	return best
}
