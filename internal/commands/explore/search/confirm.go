package search

import (
	"context"
	"errors"
	"math/bits"
	"slices"
	"sync"
	"time"

	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/scenario"
)

const maxAttempts, sampleAttempts = 5, 2

// busyAttempts is how often a schedule may run while the machine is too busy.
const busyAttempts = 8

// attempts is how often a schedule may run until it is conclusive. In the simulation, only a diverged one
// runs again, because the lock may pause for a random time.
func (s Search) attempts() int {
	if s.Subject.World == scenario.Simulation {
		return 1
	}
	return maxAttempts
}

// Conclude runs one job, and repeats it a few times while it diverges or is unclear. A job with a trace
// repeats a known run, so it must keep the order of its grants.
func (s Search) Conclude(ctx context.Context, job Job) (o *Outcome, err error) {
	exact, most, mostUnclear := job.Trace, maxAttempts, s.attempts()
	if job.Generated() && !exact && s.Subject.World != scenario.Simulation { // a verdict does not need it, and its long runs would hold up the end of the search
		most = sampleAttempts
		mostUnclear = s.repetitions()
	}
	for failed, busy := 0, 0; failed < most && (failed < mostUnclear || o.Diverged) && busy < busyAttempts; {
		s.repeats.addAfter(o)
		job.AnyOrder = job.Scouted || !exact && failed >= most/2
		job.NewClients = failed%2 == 1 && o.Diverged
		job.Trace = exact || failed >= 3 && !job.NewClients || o != nil && o.Crashed // a used process may be the reason
		o, err = s.run(ctx, job)
		switch {
		case err != nil || o.conclusive() || o.Unseen:
			return o, err
		case o.RealTime != "" && job.Skews(): // real time has no wrong clocks
			return o, nil
		case o.Busy:
			busy++
		default:
			failed++
		}
	}
	return o, nil
}

// run runs a job once.
func (s Search) run(ctx context.Context, job Job) (*Outcome, error) {
	o, err := s.Runner.Run(ctx, job)
	if err == nil && o.needsNewClients {
		s.repeats.add("with new clients, because an earlier test case may have harmed the old ones")
		job.NewClients = true
		o, err = s.Runner.Run(ctx, job)
	}
	if err == nil && s.sought != "" {
		o.keep(func(c cause.Cause) bool { return FindingID(c.Finding) == FindingID(s.sought) })
	}
	if err == nil && o.conclusive() {
		err = s.identify(ctx, job, o)
	}
	if err == nil && job.inherited != nil {
		o.keep(func(c cause.Cause) bool { return !job.inherits(c) })
	}
	return o, err
}

// try runs a schedule, and keeps the runs that the report shows.
func (s *search) try(ctx context.Context, job Job) (*Outcome, error) {
	example := len(job.Deviations) == 0 && job.Situation == stepping.Contention
	job.Trace = example
	if s.First && s.hasFault() { // this also waits while a fault is confirmed
		return nil, errEnough
	}
	o, recorded, err := s.firstLook(ctx, job)
	defer recorded()
	if err == nil {
		defer s.lockNewCause(o)()
	}
	if err == nil && s.needsExactTimers(o) {
		exact := job
		exact.Exact = true
		exact.Used = o.conclusive() && o.Reordered == nil
		exact.Trace = exact.Used
		o, err = s.Conclude(ctx, exact)
	}
	if err != nil {
		return o, err
	}
	if nothingToShow := o.Faults == nil && o.Doubt == "" && !example; nothingToShow {
		return o, nil
	}
	return s.record(ctx, job, o, example)
}

// lockNewCause lets one schedule at a time check a new cause with exact timers. Most others then need no such run.
func (s *search) lockNewCause(o *Outcome) (unlock func()) {
	s.mu.Lock()
	open := s.unconfirmed(o)
	s.mu.Unlock()
	if open == nil || s.Subject.Clock != stepping.VirtualClock {
		return func() {}
	}
	stored, _ := s.checking.LoadOrStore(pairOf(open[0]), new(sync.Mutex))
	turn := stored.(*sync.Mutex)
	turn.Lock()
	return turn.Unlock
}

// needsExactTimers reports whether the cheap timers of the virtual clock may be the reason of a doubt or a new cause.
// They can also turn the refusal of a waiter into an error, which would hide that it came too early.
func (s *search) needsExactTimers(o *Outcome) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	wasCheap := s.Subject.Clock == stepping.VirtualClock && o.RealTime == "" && o.History == nil
	return wasCheap && (o.Doubt != "" || o.Erred || s.unconfirmed(o) != nil)
}

// record adds a schedule to the report if it is the example, the first unclear one, or a confirmed fault.
func (s *search) record(ctx context.Context, job Job, o *Outcome, example bool) (_ *Outcome, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	job.Trace = true
	if o.Reordered != nil {
		job.Deviations = o.Reordered
	}
	if o.Faults != nil && o.conclusive() {
		o, err = s.confirm(ctx, job, o)
		if err != nil || o.Faults != nil {
			return o, err
		}
	}
	unclear := o.Doubt != "" && !job.Generated()
	if (example || unclear) && !s.report.has(Case{Unclear: unclear}) {
		if o.History == nil {
			traced, err := s.Runner.Run(ctx, job)
			if errors.Is(err, errEnough) {
				return o, nil
			}
			if err != nil {
				return nil, err
			}
			o = traced
		}
		s.report.Cases = append(s.report.Cases, Case{Schedule: job.Schedule, Unclear: unclear, RealTime: o.RealTime != "", History: o.History})
	}
	return o, nil
}

func (s *search) hasFault() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(s.confirming) > 0 {
		s.confirmed.Wait()
	}
	return len(s.report.Faults()) > 0
}

// maxUnrepeated is how many unconfirmed sightings of one cause are ignored. Further ones make the search unclear.
const maxUnrepeated = 3

// confirm repeats the first schedule of each cause in new processes. A cause counts if it shows there.
// If it never does, an earlier schedule or the machine has caused it. The caller holds s.mu.
func (s *search) confirm(ctx context.Context, job Job, first *Outcome) (o *Outcome, err error) {
	open := s.awaitTurn(first)
	if open == nil || s.First && len(s.report.Faults()) > 0 {
		s.consider(job, first)
		return first, nil
	}
	if s.onlyNewCauses(first, open) {
		used := job
		used.Used = true
		s.adopt(used, first, open)
		s.consider(job, first)
		return first, nil
	}
	name, which := open[0].Name, pairOf(open[0])
	s.unrepeated[which]++
	n := s.unrepeated[which]
	often := &Outcome{Doubt: "several test cases showed " + name + ", but new processes did not repeat it"}
	if skipsRepeat(ctx, n) {
		s.report.Unrepeated++
		return often, nil
	}
	s.confirming[which] = true
	defer s.confirmed.Broadcast()
	defer delete(s.confirming, which)
	sometimes := false
	for _, warm := range []bool{false, true}[:min(2, s.attempts())] {
		job.Warm = warm
		var unsteady bool
		s.mu.Unlock()
		o, unsteady, err = s.repeat(job)
		s.mu.Lock()
		if errors.Is(err, errEnough) {
			return &Outcome{Doubt: "it showed " + name + ", but the time ended before new processes could repeat that"}, nil
		}
		if err != nil || !o.conclusive() {
			return o, err
		}
		s.adopt(job, o, open)
		sometimes = sometimes || unsteady
		if s.unconfirmed(first) == nil {
			s.consider(job, o)
			return o, nil
		}
	}
	s.report.Unrepeated++
	switch {
	case sometimes:
		o.Doubt = "a test case showed " + name + " only in some of its runs"
	case n > maxUnrepeated:
		o.Doubt = often.Doubt
	}
	return o, nil
}

// onlyNewCauses reports whether new processes have already shown the bug of each open cause. On the virtual clock, a
// trace with exact timers is then enough. So is one with the real lease after a scout.
func (s *search) onlyNewCauses(o *Outcome, open []cause.Cause) bool {
	isNewBug := func(c cause.Cause) bool { return !s.report.hasBug(c.Bug.Identity) }
	steady := s.Subject.Clock == stepping.VirtualClock && o.RealTime == "" || s.Scout != nil
	return steady && o.History != nil && !slices.ContainsFunc(open, isNewBug)
}

// maxConfirming is how many causes new processes repeat at a time. They take memory beyond the limit of the pool.
const maxConfirming = 3

// awaitTurn returns the unconfirmed causes of an outcome, as soon as the first of them may be repeated.
func (s *search) awaitTurn(o *Outcome) []cause.Cause {
	room := maxConfirming
	if s.First {
		room = 1
	}
	for {
		open := s.unconfirmed(o)
		if open == nil || !s.isConfirming(open[0]) && len(s.confirming) < room {
			return open
		}
		s.confirmed.Wait()
	}
}

func (s *search) isConfirming(c cause.Cause) bool {
	for other := range s.confirming {
		if other == pairOf(c) || other.bug != "" && other.bug == pairOf(c).bug {
			return true
		}
	}
	return false
}

// repetitions is how often new processes must show a cause.
func (s Search) repetitions() int {
	if s.Subject.InRealTime() && s.Scout == nil { // after a scout, it has already shown twice
		return 2
	}
	return 1
}

// repeat runs a job in new processes, and keeps the causes that each run has. unsteady is set if there were others.
func (s *search) repeat(job Job) (o *Outcome, unsteady bool, err error) {
	var last *Outcome
	for range s.repetitions() {
		o, err = s.Conclude(s.whole, job)
		if err != nil || !o.conclusive() {
			return o, false, err
		}
		if last != nil {
			shown := max(len(o.Faults), len(last.Faults))
			o.keep(func(c cause.Cause) bool { _, again := last.shows(pairOf(c)); return again })
			unsteady = len(o.Faults) < shown
		}
		if o.Faults == nil {
			break
		}
		last = o
	}
	return o, unsteady, nil
}

// unconfirmed gives the causes of an outcome the names that new processes have found, and returns those
// that the report lacks.
func (s *search) unconfirmed(o *Outcome) (open []cause.Cause) {
	for i := range o.Faults {
		c := &o.Faults[i]
		s.rename(c)
		if !s.report.hasPair(pairOf(*c)) {
			open = append(open, *c)
		}
	}
	return open
}

// adopt adds the causes that new processes have confirmed. A used process may meet the same finding in another
// way, for example on an open connection. The name from new processes then stands for both.
func (s *search) adopt(job Job, o *Outcome, open []cause.Cause) {
	for _, c := range o.Faults {
		if !s.report.hasPair(pairOf(c)) {
			s.report.Cases = append(s.report.Cases, s.caseOf(job, c, o))
		}
		for _, earlier := range open {
			if earlier.Finding == c.Finding {
				s.aliases[pairOf(earlier)] = pairOf(c)
			}
		}
	}
	if s.First && o.Faults != nil {
		s.stop(errEnough)
	}
}

// skipsRepeat reports whether the nth unconfirmed sighting of a cause does not run again. Beyond maxUnrepeated,
// only the 4th, 8th, 16th, … do, or the search would stall.
func skipsRepeat(ctx context.Context, n int) bool {
	return n > maxUnrepeated && (bits.OnesCount(uint(n)) > 1 || ctx.Err() != nil)
}

func (s *search) caseOf(job Job, c cause.Cause, o *Outcome) Case {
	var phase time.Duration
	if s.Subject.World != scenario.Simulation {
		phase = job.UsualPhase()
	}
	return Case{
		Schedule: job.Schedule, Phase: phase, Warm: job.Warm, RealTime: o.RealTime != "", History: o.History,
		Finding: c.Finding, Cause: c.Name, Harm: c.Harm, At: c.At, Accepted: s.accepts(c),
		Bug: c.Bug.Name, Key: c.Bug.Key, Was: c.Bug.Was, Rule: c.Bug.Rule, Facts: c.Bug.Facts, Test: c.Bug.Test,
		Step: c.Bug.Note, HarmEvent: c.HarmEvent, Trigger: c.Trigger, Unrepeated: job.Used,
		OwnerUnseen: c.Bug.OwnerUnseen, LikelyKey: c.Bug.LikelyKey, ToDo: c.Bug.ToDo,
	}
}
