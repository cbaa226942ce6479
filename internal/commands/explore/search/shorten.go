package search

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/bug"
	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/scenario"
)

// example is a schedule that shows a cause.
type example struct {
	job   Job
	shows cause.Cause
}

// compare orders the example first that tells more: it needs no fault, has the worse harm, needs less, and is shorter.
// The order of the runs does not matter.
func (a example) compare(b example) int {
	return cmp.Or(
		lastIf(!a.shows.Harm.IsDaily(a.shows.Trigger), !b.shows.Harm.IsDaily(b.shows.Trigger)),
		a.shows.Harm.Rank()-b.shows.Harm.Rank(), a.compareNeeds(b),
		lastIf(a.job.Generated(), b.job.Generated()), len(a.job.Deviations)-len(b.job.Deviations),
		a.shows.Length-b.shows.Length, cmp.Compare(fmt.Sprint(a.job.Schedule), fmt.Sprint(b.job.Schedule)),
	)
}

// compareNeeds orders the example first that tells its wrong step, and takes fewer and more common faults.
func (a example) compareNeeds(b example) int {
	return cmp.Or(
		lastIf(a.shows.Bug.Test == bug.Unclear, b.shows.Bug.Test == bug.Unclear),
		a.job.Depth()-b.job.Depth(), a.shows.Trigger.Rarity-b.shows.Trigger.Rarity,
	)
}

// consider remembers the best example of each cause.
func (s *search) consider(job Job, o *Outcome) {
	for _, c := range o.Faults {
		best, known := s.shortest[pairOf(c)]
		candidate := example{job, c}
		s.considerForRival(candidate)
		if c.Name == cause.ClockSkew {
			s.skewed = append(s.skewed, candidate)
		}
		if !known || candidate.compare(best) < 0 {
			s.shortest[pairOf(c)] = candidate
		}
	}
}

// tellsBugBest reports whether no other cause of the same bug has a better example. One that fails the search
// goes before an accepted one.
func (s *search) tellsBugBest(e example) bool {
	for p, other := range s.shortest {
		order := cmp.Or(lastIf(s.accepts(other.shows), s.accepts(e.shows)), other.compare(e), cmp.Compare(p.cause, e.shows.Name))
		if p.bug != "" && p.bug == pairOf(e.shows).bug && order < 0 {
			return false
		}
	}
	return true
}

// shorten shrinks the best example of each bug. It replaces the confirmed case if new processes show the cause there
// too. In the simulation, the other causes also get their best examples.
func (s *search) shorten() {
	if !s.invitesRivals() {
		return
	}
	s.inviteRivals()
	var wg sync.WaitGroup
	room := make(chan struct{}, max(s.Jobs, 1))
	for i := range s.report.Cases {
		c := &s.report.Cases[i]
		best, known := s.shortest[c.pair()]
		switch {
		case !known:
		case s.tellsBugBest(best):
			s.spawn(&wg, func() {
				_ = s.replace(c, s.smallest(best, room)) || s.replace(c, best.job)
				c.Shrunk = true
			})
		case s.Subject.World == scenario.Simulation:
			s.spawn(&wg, func() { s.replace(c, best.job) })
		}
	}
	wg.Wait()
}

func (s *search) smallest(e example, room chan struct{}) Job {
	if e.shows.Name == cause.ClockSkew {
		return s.leastSkew()
	}
	if e.shows.Finding == checker.EndlessOverlap { // each try would last until the bound
		return e.job
	}
	return s.shrink(e, room)
}

// replace reports whether a case has the schedule of a job afterwards.
func (s *search) replace(c *Case, job Job) bool {
	if fmt.Sprint(job.Schedule) == fmt.Sprint(c.Schedule) && !c.Unrepeated {
		return true
	}
	job.Warm = c.Warm
	o, err := s.Conclude(s.whole, job)
	if err != nil || !o.conclusive() {
		return false
	}
	found, shown := o.shows(c.pair())
	if shown {
		*c = s.caseOf(job, found, o)
	}
	return shown
}

// spawn runs f beside the caller, unless the search may run only one schedule at a time.
func (s *search) spawn(wg *sync.WaitGroup, f func()) {
	if s.Jobs <= 1 {
		f()
		return
	}
	wg.Go(f)
}

// The work of shrinking one schedule. A schedule on real servers takes seconds, so many run side by side.
const (
	shrinkRuns, simulatedShrinkRuns = 60, 2000
	shrinkWave                      = 16
	shrinkTime                      = 2 * time.Minute // on real servers, where a host that spins makes each run slow
)

// shrink removes calls and deviations for as long as the cause shows. It tries a wave of edits one by
// one, and then those together that did no harm. room limits the schedules at a time.
func (s *search) shrink(e example, room chan struct{}) Job {
	job, smallest := e.job, e.job
	job.Schedule = job.Spelled(s.can, s.Subject.Hosts)
	ctx, cancel := context.WithTimeout(s.whole, shrinkTime)
	defer cancel()
	runs := shrinkRuns
	if s.Subject.World == scenario.Simulation {
		ctx, runs = s.whole, simulatedShrinkRuns
	}
	try := func(sets [][]stepping.Edit) []*Job {
		runs -= len(sets)
		return s.tryEdits(ctx, job, e.shows, sets, room)
	}
	for from := 0; job.Generated() && runs > 0 && ctx.Err() == nil; {
		edits := job.Edits(s.can)
		if from >= len(edits) {
			break
		}
		edits = edits[from:min(len(edits), from+shrinkWave)]
		alone := try(slices.Collect(slices.Chunk(edits, 1)))
		var harmless []stepping.Edit
		for i, edit := range edits {
			if _, legal := job.Edited(s.can, append(slices.Clip(harmless), edit)...); legal && alone[i] != nil {
				harmless = append(harmless, edit)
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
			smallest = job
		}
	}
	return smallest
}

// tryEdits runs a job once for each set of edits. A result is nil if the edited job does not show the cause.
func (s *search) tryEdits(ctx context.Context, job Job, wanted cause.Cause, sets [][]stepping.Edit, room chan struct{}) []*Job {
	found := make([]*Job, len(sets))
	var wg sync.WaitGroup
	for i, edits := range sets {
		next := job
		next.Schedule, _ = job.Edited(s.can, edits...) // the caller has checked them
		s.spawn(&wg, func() {
			room <- struct{}{}
			defer func() { <-room }()
			found[i] = s.stillShows(ctx, next, wanted)
		})
	}
	wg.Wait()
	return found
}

// stillShows runs a changed job. It returns the job that repeats this run, or nil if the cause is gone.
func (s *search) stillShows(ctx context.Context, job Job, wanted cause.Cause) *Job {
	job, o := s.probe(ctx, job)
	if o == nil {
		return nil
	}
	c, shown := o.shows(pairOf(wanted))
	isVaguer := c.Bug.Test == bug.Unclear && wanted.Bug.Test != bug.Unclear
	if !shown || isVaguer || c.Harm != wanted.Harm || c.Trigger.Rarity > wanted.Trigger.Rarity {
		return nil
	}
	return &job
}

// probe runs a changed job, and returns the job that repeats this run. The outcome is nil if it proves nothing.
func (s *search) probe(ctx context.Context, job Job) (Job, *Outcome) {
	if ctx.Err() != nil {
		return job, nil
	}
	probe := job
	probe.Trace, probe.AnyOrder, probe.Warm = false, true, false
	probe.Exact = job.Skews() // its result is a figure of the answer
	o, err := s.scouting().run(ctx, probe)
	if err != nil || !o.conclusive() {
		return job, nil
	}
	if o.Reordered != nil {
		job.Deviations = o.Reordered
	}
	return job, o
}
