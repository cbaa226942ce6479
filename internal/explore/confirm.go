package explore

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"lockchaos/internal/explore/stepping"
	"lockchaos/scenario"
)

// attempts is how often a schedule may run until it is conclusive.
func (s Search) attempts() int {
	if s.Subject.World == scenario.Simulation {
		return 1
	}
	return 4
}

// Conclude runs one job, and repeats it a few times while it diverges or is unclear.
func (s Search) Conclude(ctx context.Context, job Job) (o *Outcome, err error) {
	const busyAttempts = 8
	for failed, busy := 0, 0; failed < s.attempts() && busy < busyAttempts; {
		job.Trace = job.Trace || failed >= 2 // a used process may be the reason
		switch o, err = s.Runner.Run(ctx, job); {
		case err != nil || o.conclusive():
			return o, err
		case o.Busy:
			busy++
		default:
			failed++
			job.Phase = cmp.Or(job.Phase, job.parent)
		}
	}
	return o, nil
}

// try runs a schedule, and keeps the runs that the report shows.
func (s *search) try(ctx context.Context, job Job) (*Outcome, error) {
	example := len(job.Deviations) == 0 && job.Situation == stepping.Contention
	job.Trace = example
	if s.First && s.hasFault() { // this also waits while a fault is confirmed
		return nil, errEnough
	}
	o, err := s.Conclude(ctx, job)
	if err != nil || o.Faults == nil && o.Doubt == "" && !example {
		return o, err
	}
	s.confirming.Lock()
	defer s.confirming.Unlock()
	job.Trace = true
	if o.Faults != nil && o.conclusive() {
		job.Phase = o.Phase
		s.consider(job, o)
		if o, err = s.confirm(job, o); err != nil || o.Faults != nil {
			return o, err
		}
	}
	if unclear := o.Doubt != ""; (example || unclear) && !s.report.has(Case{Unclear: unclear}) {
		if o.History == nil {
			if o, err = s.Runner.Run(ctx, job); err != nil {
				return nil, err
			}
		}
		s.report.Cases = append(s.report.Cases, Case{Schedule: job.Schedule, Unclear: unclear, History: o.History})
	}
	return o, nil
}

func (s *search) hasFault() bool {
	s.confirming.Lock()
	defer s.confirming.Unlock()
	return len(s.report.Faults()) > 0
}

// confirm repeats the first schedule with each kind of fault in new processes. The fault counts if it
// shows there twice. If it never does, an earlier schedule or the machine has caused it.
func (s *search) confirm(job Job, first *Outcome) (o *Outcome, err error) {
	found := Case{Schedule: job.Schedule, Phase: job.Phase, Finding: first.Faults[0]}
	if s.report.has(found) || s.First && len(s.report.Faults()) > 0 {
		return first, nil
	}
	needed := min(2, s.attempts())
	for shown, missed := 0, 0; missed < needed; {
		if o, err = s.Conclude(s.whole, job); err != nil || !o.conclusive() {
			return o, err
		}
		if !slices.Contains(o.Faults, found.Finding) {
			missed++
		} else if shown++; shown == needed {
			found.History = o.History
			if s.report.Cases = append(s.report.Cases, found); s.First {
				s.stop(errEnough)
			}
			return o, nil
		}
		if missed == needed && (shown > 0 || o.Faults != nil) {
			o.Faults, o.Doubt = nil, "a schedule showed "+found.Finding+" only in some of its runs"
		}
	}
	s.report.Unrepeated++
	return o, nil
}

// example is a schedule that shows a fault.
type example struct {
	job    Job
	length int
}

// consider remembers the shortest example of each kind. The order of the runs does not matter.
func (s *search) consider(job Job, o *Outcome) {
	best, ok := s.shortest[o.Faults[0]]
	if !ok || cmp.Or(job.Depth()-best.job.Depth(), len(job.Deviations)-len(best.job.Deviations), o.Length-best.length, cmp.Compare(fmt.Sprint(job), fmt.Sprint(best.job))) < 0 {
		s.shortest[o.Faults[0]] = example{job, o.Length}
	}
}

// shorten replaces each confirmed case by the shortest example, if new processes show the fault there too.
func (s *search) shorten() {
	for i, c := range s.report.Cases {
		if best, ok := s.shortest[c.Finding]; ok && !s.First && fmt.Sprint(best.job.Schedule) != fmt.Sprint(c.Schedule) {
			if o, err := s.Runner.Run(s.whole, best.job); err == nil && o.conclusive() && slices.Contains(o.Faults, c.Finding) {
				s.report.Cases[i] = Case{Schedule: best.job.Schedule, Phase: best.job.Phase, Finding: c.Finding, History: o.History}
			}
		}
	}
}
