package search

import (
	"context"
	"fmt"
	"slices"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/text/numeral"
)

// Scout is a lock with a short lease and scaled timeouts. In real time, it runs each schedule first, because the real
// lease would take hours. We chose its settings, so a finding counts only if it also shows with those of Search.Subject.
type Scout struct {
	Subject stepping.Subject
	Runner  Runner
}

// scouting returns the search that runs a schedule first.
func (s Search) scouting() Search {
	if s.Scout != nil {
		s.Subject, s.Runner, s.Scout = s.Scout.Subject, s.Scout.Runner, nil
	}
	return s
}

// firstLook runs a schedule. A cause that the report lacks comes only from a run with the real lease. The caller must
// call recorded when the report has the outcome.
func (s *search) firstLook(ctx context.Context, job Job) (o *Outcome, recorded func(), err error) {
	recorded = func() {}
	short, err := s.scouting().Conclude(ctx, job)
	if err != nil || s.Scout == nil {
		return short, recorded, err
	}
	short.History = nil // a saved run has the real lease
	if short.Busy && !job.Generated() {
		s.repeats.add("with the real lease, because the machine was too busy for the short one")
		o, err = s.Conclude(ctx, job)
		return o, recorded, err
	}
	if !short.conclusive() {
		return short, recorded, nil
	}
	recorded = s.awaitFirstSight(short)
	if _, isNew := s.newCause(short); !isNew {
		return short, recorded, nil
	}
	o, err = s.withRealLease(job, short)
	return o, recorded, err
}

func (s *search) newCause(o *Outcome) (first pair, isNew bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	open := s.unconfirmed(o)
	if open == nil {
		return pair{}, false
	}
	return pairOf(open[0]), true
}

// awaitFirstSight lets the first schedule with a new cause go ahead. If it confirms the cause, the others need no long
// run. If not, each gets its own, because the cause may be true there.
func (s *search) awaitFirstSight(o *Outcome) (recorded func()) {
	which, isNew := s.newCause(o)
	if !isNew {
		return func() {}
	}
	own := make(chan struct{})
	first, isLater := s.sighted.LoadOrStore(which, own)
	if isLater {
		<-first.(chan struct{})
	}
	return func() { close(own) }
}

// withRealLease repeats a schedule in which the scout has found something.
func (s *search) withRealLease(job Job, short *Outcome) (*Outcome, error) {
	job.Trace, job.Used, job.Scouted = true, true, true
	o, err := s.Conclude(s.whole, job)
	if err != nil {
		return nil, err
	}
	o.Next, o.Deeper = short.Next, short.Deeper // the scout will run them
	o.Scenes = short.Scenes
	switch {
	case o.Diverged:
		o.Doubt = fmt.Sprintf("it showed %s with a lease of %s, but took other steps with the real lease", short.Faults[0].Name, s.Scout.Subject.TTL)
	case o.conclusive() && o.Faults == nil:
		s.mu.Lock()
		s.report.Refuted++
		s.mu.Unlock()
	}
	return o, nil
}

// LacksClock notes why a search on real servers ran in real time. It is incomplete if the user has demanded the
// virtual clock, or has selected a fault that needs it.
func (r *Report) LacksClock(why string, demanded bool) {
	r.NoClock = why
	skews := func(name string) bool { return stepping.Kind(name).Skews() }
	switch {
	case slices.ContainsFunc(r.Only, skews):
		r.Missing = "--only selects a wrong clock, which needs the virtual clock. See chaos doctor."
	case demanded:
		r.Missing = "--clock virtual demands the virtual clock, which has failed. See chaos doctor."
	}
}

// leaseWords names the lease for the first line of the answer, with what real time has left out.
func (r *Report) leaseWords() string {
	words := "lease " + r.Subject.TTL.String()
	if r.Subject.NoLease {
		words = "no lease seen"
	}
	if r.Subject.Round > 0 {
		words = r.electionWords()
	}
	if r.ShortLease > 0 {
		words += fmt.Sprintf(" (searched at %s)", r.ShortLease)
	}
	if r.NoClock != "" {
		words += ", wrong clocks not tried"
	}
	return words
}

func (r *Report) scoutNote() string {
	note := fmt.Sprintf("The search used a lease of %s and scaled timeouts. A finding counts only if it also shows with %s and the real timeouts", r.ShortLease, r.Subject.TTL)
	if r.Refuted > 0 {
		note += ": " + numeral.Commas(r.Refuted) + " did not"
	}
	return note + "."
}
