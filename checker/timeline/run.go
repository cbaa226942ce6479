package timeline

import (
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// This file chooses what the timeline of a whole run shows.

// wholeOps is the most operations of a run without a chain that is drawn whole.
const wholeOps = 90

// Examine judges a history like Judge and also returns the data for drawing it.
func Examine(h *history.History) (*checker.Verdict, *Timeline, error) {
	r, err := facts.New(h)
	if err != nil {
		return nil, nil, err
	}
	v, err := checker.JudgeRun(r, checker.Options{})
	if err != nil {
		return nil, nil, err
	}
	return v, OfRun(r, v), nil
}

// FromVerdict returns the timeline of a history whose verdict is known.
func FromVerdict(h *history.History, v *checker.Verdict) (*Timeline, error) {
	r, err := facts.New(h)
	if err != nil {
		return nil, err
	}
	return OfRun(r, v), nil
}

// OfRun is like FromVerdict for an indexed history. It shows the main finding, or else the longest outage, or else the
// closest handover.
func OfRun(r *facts.Run, v *checker.Verdict) *Timeline {
	s, closest := New(r), closestOf(r, v)
	var t, outage *Timeline
	if v.Outage != nil && v.Outage.Steps != nil {
		outage = s.Of(v.Outage.Steps)
	}
	switch steps := checker.MainSteps(r, v); {
	case steps != nil:
		t = s.Of(steps)
		t.Outage = outage
	case outage != nil:
		t = outage
	default:
		t = s.withoutSteps(closest)
	}
	t.Closest, t.Latency, t.Faults = closest, latencies(r), nil
	for _, f := range r.Faults {
		if f.Start != nil && len(t.Faults) < maxDrawn {
			t.Faults = append(t.Faults, withProof(r, f))
		}
	}
	return t
}

func closestOf(r *facts.Run, v *checker.Verdict) *Closest {
	a, b, gap := r.Closest()
	if a == nil {
		return nil
	}
	first, second := r.Grants[a.Grant], r.Grants[b.Grant]
	if slices.ContainsFunc(v.Findings, func(f checker.Finding) bool { return slices.Equal(f.Grants, []int64{second.ID(), first.ID()}) }) {
		first, second = second, first // use the order of the finding: the order in which the servers gave the lock
	}
	return &Closest{gap, b.StartT, first.Host, second.Host}
}

func (s *Source) withoutSteps(closest *Closest) *Timeline {
	r := s.r
	whole := Interval{firstCall(r), r.End().T}
	at, why := whole.From, "at the beginning"
	if i := slices.IndexFunc(r.Faults, func(f *facts.Fault) bool { return f.Start != nil }); i >= 0 {
		at, why = r.Faults[i].Start.T, "around the first fault"
	}
	if closest != nil {
		at, why = closest.At, "around the shortest time between two holders"
	}
	ttl := r.History.Header.TTL
	window := Interval{max(at-ttl, whole.From), min(at+ttl, whole.To)}
	if len(r.Ops) <= wholeOps || 10*(window.To-window.From) >= 9*(whole.To-whole.From) {
		window, why = whole, "the whole run"
	}
	t := s.within(window, nil)
	t.Whole, t.Why = window == whole, why
	return t
}

// firstCall returns the time of the first call.
func firstCall(r *facts.Run) time.Duration {
	if len(r.Ops) == 0 {
		return 0
	}
	return r.Ops[0].Call.T
}

func withProof(r *facts.Run, f *facts.Fault) Fault {
	drawn := faultOf(r, f)
	drawn.Targets = f.Targets
	for _, e := range f.Steps {
		if e.Fault.Proof != "" {
			drawn.Proof = append(drawn.Proof, e.Fault.Step+": "+e.Fault.Proof)
		}
	}
	return drawn
}
