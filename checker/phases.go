package checker

import (
	"slices"
	"sort"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// FaultOps counts the acquires around one fault: answered before its start, under way during it, and
// answered after its end. An acquire that was under way at the end counts twice.
type FaultOps struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	// Lasts is set if the fault was healed. Other faults, such as a kill, are over at once.
	Lasts bool `json:"lasts,omitempty"`
	history.Phases
}

// aroundFaults counts the acquires around each fault that took effect.
func aroundFaults(r *facts.Run) []FaultOps {
	var calls, answers, grants []int64 // positions of the calls, answers and grants, each in order
	for _, o := range r.Ops {
		if o.Call.Do != history.Acquire {
			continue
		}
		calls = append(calls, facts.Pos(o.Call))
		if o.Ret == nil {
			continue
		}
		answers = append(answers, facts.Pos(o.Ret))
		if o.Result() == history.OK {
			grants = append(grants, facts.Pos(o.Ret))
		}
	}
	for _, list := range [][]int64{calls, answers, grants} {
		slices.Sort(list)
	}
	var all []FaultOps
	for _, f := range r.Faults {
		if f.Start == nil || f.Proved == nil {
			continue
		}
		from, to := f.InForce(r)
		f := FaultOps{ID: f.ID, Name: f.Name, Lasts: f.Heal != nil && !f.HitsDatabase()}
		f.Before = history.Ops{Attempts: upTo(answers, from), Grants: upTo(grants, from)}
		f.During = history.Ops{Attempts: upTo(calls, to) - f.Before.Attempts, Grants: upTo(grants, to) - f.Before.Grants}
		f.After = history.Ops{Attempts: len(answers) - upTo(answers, to), Grants: len(grants) - upTo(grants, to)}
		all = append(all, f)
	}
	return all
}

// upTo counts the positions of a sorted list that are not after p.
func upTo(list []int64, p int64) int {
	return sort.Search(len(list), func(i int) bool { return list[i] > p })
}

// doubtFaultOps checks that there were enough acquires before, during and after each fault.
func (d *detector) doubtFaultOps() {
	n := d.r.History.Header.NeedsEach
	for _, f := range d.faultOps {
		for _, x := range []struct {
			when              string
			got, want         history.Ops
			isDuring, isAfter bool
		}{{"answered before", f.Before, n.Before, false, false}, {"under way during", f.During, n.During, true, false}, {"answered after", f.After, n.After, false, true}} {
			if x.isDuring && !f.Lasts {
				continue
			}
			kind := unmet
			if x.isAfter && x.got.Attempts >= x.want.Attempts {
				kind |= unlessWedged
			}
			if x.got.Attempts < x.want.Attempts || x.got.Grants < x.want.Grants {
				d.doubt(kind, nil, "too few acquires %s fault %s (%s): %d, of which %d granted; the scenario needs %d and %d",
					x.when, f.ID, f.Name, x.got.Attempts, x.got.Grants, x.want.Attempts, x.want.Grants)
			}
		}
	}
}

// PhaseLatency is how long the operations of one kind took in one phase.
type PhaseLatency struct {
	Do history.Do `json:"do"`
	// Phase is before, during or after. Operations that were under way when the faults began
	// or ended count as during.
	Phase  string        `json:"phase"`
	N      int           `json:"n"` // number of answered operations
	Median time.Duration `json:"median"`
	P99    time.Duration `json:"p99"`
	Max    time.Duration `json:"max"`
}

// The phases of a run. In a run without faults, every operation counts as before.
const (
	Before = "before"
	During = "during"
	After  = "after"
)

// phaseLatencies summarises how long acquire, extend and release took in each phase.
func phaseLatencies(r *facts.Run) []PhaseLatency {
	took := map[history.Do]map[string][]time.Duration{}
	from, to, faulty := r.During()
	for _, o := range r.Ops {
		if o.Ret == nil {
			continue
		}
		phase := During
		switch {
		case !faulty || facts.Pos(o.Ret) < from:
			phase = Before
		case facts.Pos(o.Call) > to:
			phase = After
		}
		if took[o.Call.Do] == nil {
			took[o.Call.Do] = map[string][]time.Duration{}
		}
		took[o.Call.Do][phase] = append(took[o.Call.Do][phase], o.Took())
	}
	var all []PhaseLatency
	for _, do := range []history.Do{history.Acquire, history.Extend, history.Release} {
		for _, phase := range []string{Before, During, After} {
			if list := took[do][phase]; len(list) > 0 {
				slices.Sort(list)
				all = append(all, PhaseLatency{do, phase, len(list), Quantile(list, 50), Quantile(list, 99), list[len(list)-1]})
			}
		}
	}
	return all
}

// Quantile returns the p-th percentile of durations that are sorted.
func Quantile(sorted []time.Duration, p int) time.Duration {
	return sorted[(len(sorted)*p+99)/100-1]
}
