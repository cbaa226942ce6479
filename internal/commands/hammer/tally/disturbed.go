package tally

import (
	"slices"

	"lockchaos/checker/trial"
	"lockchaos/internal/text/lists"
)

// This file says which disturbed trials count.

// MostRepeats is how often a disturbed trial is repeated at most.
const MostRepeats = 3

// IsCalm reports whether a trial is evidence that no stall can have changed.
func (t Trial) IsCalm() bool { return !t.Disturbed && t.Outcome != trial.Untested }

func isDisturbed(t Trial) bool { return t.Disturbed }

// withoutRepeated leaves out each disturbed trial for which a calm one can stand. A lost or stuck lock stays visible, and
// so do two holders, but not their outage.
func (c Cell) withoutRepeated() (rest Cell) {
	if !slices.ContainsFunc(c, func(t Trials) bool { return t.Disturbed }) {
		return c
	}
	for _, t := range c {
		isLike := func(other Trials) bool { return other.IsCalm() && other.Kind == t.Kind && other.Hold == t.Hold }
		switch {
		case !t.Disturbed || !slices.ContainsFunc(c, isLike) || t.Work == trial.Stuck:
			rest = append(rest, t)
		case t.Outcome == trial.Broke || t.LockLost:
			t.Work, t.Longest, t.Outages, t.Causes = trial.Untested, 0, nil, nil
			rest = append(rest, t)
		}
	}
	return rest
}

// AreDisturbed reports whether the cell has trials, and no undisturbed one.
func (c Cell) AreDisturbed() bool { return len(c) > 0 && len(c.Where(isDisturbed)) == len(c) }

// DisturbedTrials sums up the disturbed trials of all locks. all counts these and the others.
func (r *Result) DisturbedTrials() (disturbed Trials, all int) {
	trials := Cell(lists.FlatMap(r.Rows, func(row *Row) Cell { return row.Trials }))
	return trials.Where(isDisturbed).Sum(), trials.N()
}
