package tally

import (
	"slices"

	"lockchaos/checker/trial"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/text/lists"
)

// This file compares a combination of faults with its parts.

// Moments returns the kinds that count in the row of a kind, itself first.
func (r *Result) Moments(l *Lock, k *catalogue.Fault) []*catalogue.Fault {
	worse := lists.Where(r.KindsOn(l), func(m *catalogue.Fault) bool { return m.Of == k && m.SharesRow() })
	return append([]*catalogue.Fault{k}, worse...)
}

// Survived reports whether k is a combination with a row of its own, in which a lock had no second holder.
func (r *Result) Survived(l *Lock, k *catalogue.Fault) bool {
	hasBroken := func(m *catalogue.Fault) bool { return l.Cell(m).Worst() == trial.Broke }
	return k.Combines != nil && l.Applies(k) && !slices.Contains(r.Kinds(), k.Of) && !slices.ContainsFunc(r.Moments(l, k), hasBroken)
}

// Reservations are the reasons why a combination that a lock has survived does not show that the lock is safe. Each list
// has entries of the catalogue.
type Reservations struct {
	// Masked has those that gave the lock to a second worker when they were injected alone.
	Masked []*catalogue.Fault
	// HadPartialViolation is set if a trial of the combination had two holders, but does not count, because one of its faults
	// had no effect.
	HadPartialViolation bool
	// Uncombined has the variants that no trial has had together with the other faults.
	Uncombined []*catalogue.Fault
	// Unchecked has the parts that no trial has had alone.
	Unchecked []*catalogue.Fault
}

// Any reports whether there is a reservation.
func (x Reservations) Any() bool {
	return x.HadPartialViolation || len(x.Masked)+len(x.Uncombined)+len(x.Unchecked) > 0
}

// Reservations returns none unless the lock has survived a combination.
func (r *Result) Reservations(l *Lock, k *catalogue.Fault) (x Reservations) {
	if !r.Survived(l, k) {
		return x
	}
	x.HadPartialViolation = slices.ContainsFunc(r.Moments(l, k), func(m *catalogue.Fault) bool { return l.Incidents(m.Name) > 0 })
	planned := r.KindsOn(l)
	for _, part := range k.Controls() {
		switch alone := l.Cell(part); {
		case alone.Worst() == trial.Broke || len(alone.LockLost()) > 0:
			x.Masked = append(x.Masked, part)
		case k.Has(part) && alone.Worst() == trial.Untested:
			x.Unchecked = append(x.Unchecked, part)
		case !k.Has(part) && slices.Contains(planned, part) && !slices.Contains(planned, k.With(part)):
			x.Uncombined = append(x.Uncombined, part)
		}
	}
	return x
}
