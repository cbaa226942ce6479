package evidence

import (
	"fmt"
	"slices"

	"lockchaos/checker"
	"lockchaos/checker/chain"
	"lockchaos/checker/facts"
	"lockchaos/checker/trial"
	"lockchaos/internal/text/plural"
)

// Exhibit shows one trial, incident or bug.
type Exhibit struct {
	// Story is for a format without lists. It has the words of the steps, if the picture has any.
	Story    string   `json:"story"`
	Timeline Timeline `json:"timeline,omitzero"`
	// Proofs says how each fault was made and proved.
	Proofs []string `json:"proofs,omitempty"`
	// Clash is set if Porcupine confirms two holders.
	Clash *checker.Clash `json:"clash,omitempty"`
	releasedExhibit
}

// Steps returns nil for an exhibit that has only its story.
func (e Exhibit) Steps() chain.Chain {
	if e.Timeline.Timeline == nil {
		return nil
	}
	return e.Timeline.Steps
}

// of draws a chain, and proves its faults.
func (s *Source) of(steps chain.Chain) *Exhibit {
	if steps == nil {
		return new(Exhibit)
	}
	const mostProved = 6
	e := &Exhibit{Story: steps.Words(), Timeline: Timeline{Timeline: s.timelines().Of(steps)}}
	faults := slices.DeleteFunc(slices.Clone(s.r.Faults), func(f *facts.Fault) bool { return !steps.Has(f.ID) })
	e.Proofs = s.proofs(faults[:min(mostProved, len(faults))])
	if more := len(faults) - mostProved; more > 0 {
		e.Proofs = append(e.Proofs, fmt.Sprintf("The history has the proofs of %s.", plural.Count(more, "further fault")))
	}
	return e
}

// OfIncident shows an incident of the verdict.
func (s *Source) OfIncident(x checker.Incident) Exhibit {
	e := s.of(x.Steps)
	e.Story, e.Clash = x.Words, x.Clash
	return *e
}

// OfTrial shows a scripted trial. It returns nil if an incident is the evidence.
func (s *Source) OfTrial(t trial.Trial) *Exhibit {
	if t.Outcome == trial.Broke && !t.StuckFence {
		return nil
	}
	e := s.of(t.Steps)
	if t.Steps != nil && t.Outcome != trial.Broke { // its outage may last into the next trial, whose overlaps those are
		e.Timeline.Overlaps = nil
	}
	e.Proofs = s.proofs(slices.DeleteFunc(slices.Clone(s.r.Faults), func(f *facts.Fault) bool { return !slices.Contains(t.Faults, f.ID) }))
	return e
}

// OfJob shows what a fault of the database did to a job. It returns nil if it hit none.
func (s *Source) OfJob(t trial.Trial) *Exhibit {
	if t.JobSteps == nil {
		return nil
	}
	return s.of(t.JobSteps)
}

// OfStuckFence shows how the tokens fell back before the first stuck fence among random faults.
func (s *Source) OfStuckFence() *Exhibit {
	at := s.v.Progress.StuckFences[0]
	for _, id := range []string{checker.TokenRegression, checker.RefusedHolder} {
		for _, f := range slices.Backward(s.v.Findings) {
			if f.ID == id && f.More == 0 && f.At <= at {
				return s.of(checker.StepsOf(s.r, s.v, f))
			}
		}
	}
	return new(Exhibit)
}

// OfBug shows a bug. Its story is that of the checker.
func (s *Source) OfBug(b checker.Bug) *Exhibit {
	e := s.of(b.Steps)
	e.Story = b.Words + "."
	return e
}
