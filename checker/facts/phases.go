package facts

import (
	"slices"

	"lockchaos/internal/history"
)

// gradual lists the effects that reach their targets one after the other. They are complete only at
// the proof.
var gradual = []string{history.EndsNode, history.StopsNode, history.RefusesWrites}

// InForce returns the positions between which a fault certainly acted on all its targets. It ends
// where the healing begins: a node that starts again may grant locks long before that is proved.
// The fault must have begun.
func (f *Fault) InForce(r *Run) (from, to int64) {
	switch {
	case f.Heal == nil:
		return Pos(f.Start), Pos(f.last)
	case f.Proved != nil && f.Struck == f.Start && f.Does(gradual...):
		return Pos(f.Proved), Pos(f.Heal)
	}
	return Pos(f.Start), Pos(f.Heal)
}

// During returns the phase "during": from the first position at which a fault was in force to the
// last. ok is false in a run without faults.
func (r *Run) During() (from, to int64, ok bool) {
	for _, f := range r.Faults {
		if f.Start == nil {
			continue
		}
		begin, end := f.InForce(r)
		if !ok || begin < from {
			from = begin
		}
		to, ok = max(to, end), true
	}
	return from, to, ok
}

// Phases counts the acquires of each phase. Before and After count the acquires that returned in the
// phase. During counts the acquires that were under way in it. An acquire that waits for the end of
// the last fault counts as an attempt in both During and After.
//
// A grant between two faults counts only if an earlier fault is never healed, such as a kill.
func (r *Run) Phases() history.Phases {
	var p history.Phases
	from, to, faulty := r.During()
	for _, o := range r.Ops {
		if o.Call.Do != history.Acquire {
			continue
		}
		if faulty && Pos(o.Call) <= to && r.ReturnPos(o) > from {
			p.During.Attempts++
		}
		if o.Ret == nil {
			continue
		}
		granted := 0
		if o.Result() == history.OK {
			granted = 1
		}
		switch at := Pos(o.Ret); {
		case !faulty || at <= from:
			p.Before.Attempts++
			p.Before.Grants += granted
		case at > to:
			p.After.Attempts++
			p.After.Grants += granted
		case granted > 0 && r.underFault(at):
			p.During.Grants++
		}
	}
	return p
}

func (r *Run) underFault(p int64) bool {
	return slices.ContainsFunc(r.Faults, func(f *Fault) bool {
		if f.Start == nil {
			return false
		}
		from, to := f.InForce(r)
		return from < p && (p < to || f.Heal == nil)
	})
}
