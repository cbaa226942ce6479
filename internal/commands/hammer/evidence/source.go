// Package evidence draws the parts of a history that a verdict names: timelines, plots, and the proofs of faults. A
// result keeps them, so a page reads no history. The package decides nothing.
package evidence

import (
	"cmp"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/text/lists"
)

// Source is a judged run.
type Source struct {
	r      *facts.Run
	v      *checker.Verdict
	lock   *facts.Lock
	holds  []facts.Interval
	faults []*fault
	// isScripted is set if each fault is a scripted one of a hammer.
	isScripted bool
}

// fault is a trial of the verdict, with its parts in the history.
type fault struct {
	trial.Trial
	kind   *catalogue.Fault
	parts  []*facts.Fault
	strike *facts.Fault
}

type period = facts.Period

// Of returns the source of evidence for a judged run. The run must not be a test case of explore.
func Of(r *facts.Run, v *checker.Verdict) *Source {
	s := &Source{r: r, v: v, lock: r.FirstLock()}
	s.holds = r.Holds(s.lock)
	byID := map[string]*facts.Fault{}
	for _, p := range r.Faults {
		byID[p.ID] = p
	}
	for _, t := range v.Trials {
		f := &fault{Trial: t, kind: cmp.Or(plan.KindOf(t), plan.Random), strike: byID[t.Strike]}
		for _, id := range t.Faults {
			f.parts = append(f.parts, byID[id])
		}
		s.faults, s.isScripted = append(s.faults, f), s.isScripted || f.kind != plan.Random
	}
	return s
}

func (s *Source) ttl() time.Duration { return s.r.History.Header.TTL }

// scripted returns the scripted trial of a number, or nil.
func (s *Source) scripted(number int) *fault {
	return lists.Find(s.faults, func(f *fault) bool { return f.Number == number && f.Scripted != nil })
}

func (f *fault) band() Band { return Band{f.kind.Name, f.From, f.End()} }
