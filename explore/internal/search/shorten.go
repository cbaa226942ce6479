package search

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"lockchaos/explore/internal/cause"
	"lockchaos/explore/internal/stepping"
	"lockchaos/scenario"
)

// example is a schedule that shows a cause.
type example struct {
	job    Job
	length int
}

// compare orders the shorter example first. The order of the runs does not matter.
func (a example) compare(b example) int {
	return cmp.Or(
		a.job.Depth()-b.job.Depth(), lastIf(a.job.Generated(), b.job.Generated()), len(a.job.Deviations)-len(b.job.Deviations),
		a.length-b.length, cmp.Compare(fmt.Sprint(a.job.Schedule), fmt.Sprint(b.job.Schedule)),
	)
}

// consider remembers the shortest example of each cause.
func (s *search) consider(job Job, o *Outcome) {
	for _, c := range o.Faults {
		best, known := s.shortest[c.Name]
		candidate := example{job, c.Length}
		if c.Name == cause.ClockSkew {
			s.skewed = append(s.skewed, candidate)
		}
		if !known || candidate.compare(best) < 0 {
			s.shortest[c.Name] = candidate
		}
	}
}

// shorten replaces each confirmed case by the shortest example, if new processes show the cause there too.
func (s *search) shorten() {
	if s.First || s.root != nil {
		return
	}
	var wg sync.WaitGroup
	room := make(chan struct{}, max(s.Jobs, 1))
	for i, c := range s.report.Cases {
		best, known := s.shortest[c.Cause]
		if !known {
			continue
		}
		s.spawn(&wg, func() {
			job := s.shrink(best.job, c.Cause, room)
			if c.Cause == cause.ClockSkew {
				job = s.leastSkew()
			}
			if fmt.Sprint(job.Schedule) == fmt.Sprint(c.Schedule) {
				return
			}
			job.Warm = c.Warm
			o, err := s.Conclude(s.whole, job)
			if err != nil || !o.conclusive() {
				return
			}
			found, shown := o.shows(c.Cause)
			if shown {
				s.report.Cases[i] = s.caseOf(job, found, o)
			}
		})
	}
	wg.Wait()
}

// spawn runs f beside the caller, unless the search may run only one schedule at a time.
func (s *search) spawn(wg *sync.WaitGroup, f func()) {
	if s.Jobs <= 1 {
		f()
		return
	}
	wg.Go(f)
}

// The work of shrinking one caller. A schedule on real servers takes seconds, so many run side by side.
const (
	shrinkRuns, simulatedShrinkRuns = 100, 2000
	shrinkWave                      = 24
	shrinkTime                      = 2 * time.Minute // on real servers, where a host that spins makes each run slow
)

// shrink removes calls from a generated caller for as long as the cause shows. It tries a wave of edits one by
// one, and then those together that did no harm. room limits the schedules at a time.
func (s *search) shrink(job Job, name string, room chan struct{}) Job {
	ctx, cancel := context.WithTimeout(s.whole, shrinkTime)
	defer cancel()
	runs := shrinkRuns
	if s.Subject.World == scenario.Simulation {
		ctx, runs = s.whole, simulatedShrinkRuns
	}
	try := func(sets [][]stepping.Edit) []*Job {
		runs -= len(sets)
		return s.tryEdits(ctx, job, name, sets, room)
	}
	for from := 0; job.Generated() && runs > 0 && ctx.Err() == nil; {
		edits := job.Edits(s.can)
		if from >= len(edits) {
			break
		}
		edits = edits[from:min(len(edits), from+shrinkWave)]
		alone := try(slices.Collect(slices.Chunk(edits, 1)))
		var harmless []stepping.Edit
		for i, e := range edits {
			if _, legal := job.Edited(s.can, append(slices.Clip(harmless), e)...); legal && alone[i] != nil {
				harmless = append(harmless, e)
			}
		}
		var together [][]stepping.Edit
		for n := len(harmless); n > 1; n = n * 2 / 3 {
			together = append(together, harmless[:n])
		}
		from += shrinkWave
		best := cmp.Or(slices.Concat(try(together), alone)...)
		if best != nil {
			job, from = *best, 0
		}
	}
	return job
}

// tryEdits runs a job once for each set of edits. A result is nil if the edited job does not show the cause.
func (s *search) tryEdits(ctx context.Context, job Job, name string, sets [][]stepping.Edit, room chan struct{}) []*Job {
	found := make([]*Job, len(sets))
	var wg sync.WaitGroup
	for i, edits := range sets {
		next := job
		next.Schedule, _ = job.Edited(s.can, edits...) // the caller has checked them
		s.spawn(&wg, func() {
			room <- struct{}{}
			defer func() { <-room }()
			found[i] = s.stillShows(ctx, next, name)
		})
	}
	wg.Wait()
	return found
}

// stillShows runs a changed job. It returns the job that repeats this run, or nil if the cause is gone.
func (s *search) stillShows(ctx context.Context, job Job, name string) *Job {
	if ctx.Err() != nil {
		return nil
	}
	probe := job
	probe.Trace, probe.AnyOrder, probe.Warm = false, true, false
	probe.Exact = job.Skews() // its result is a figure of the answer
	o, err := s.run(ctx, probe)
	if err != nil || !o.conclusive() {
		return nil
	}
	if _, shown := o.shows(name); !shown {
		return nil
	}
	if o.Reordered != nil {
		job.Deviations = o.Reordered
	}
	return &job
}
