package checker

import (
	"slices"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// This file finds the masters behind a double grant. Only a master runs the command of a host, so the record shows
// them. Sentinels announce a master up to seconds after it has begun to give the lock.

// mastersOf returns the masters of two grants when the second one began. differ is false if one is unknown.
func mastersOf(r *facts.Run, g1, g2 *facts.Grant) (first, second string, differ bool) {
	p := max(g1.Returned(), g2.Returned())
	first, second = g1.MasterAt(p), g2.MasterAt(p)
	return first, second, r.FailsOver() && first != "" && second != "" && first != second
}

// onBystander reports whether a loss explains nothing: a replica dropped its copy when it followed another master.
func onBystander(r *facts.Run, g1, g2 *facts.Grant, x loss) bool {
	first, second, differ := mastersOf(r, g1, g2)
	return differ && x.cause == CauseStateLoss && x.t.Node != first && x.t.Node != second
}

// masterWasDead reports whether the master of g1 was down when another one gave g2 the lock.
func masterWasDead(r *facts.Run, g1, g2 *facts.Grant) bool {
	node, _, differ := mastersOf(r, g1, g2)
	return differ && slices.ContainsFunc(r.Faults, func(f *facts.Fault) bool {
		kills := f.Does(history.EndsNode) && slices.Contains(f.Targets, node)
		isHealing := f.Heal != nil && facts.Pos(f.Heal) < g2.Returned()
		return kills && !isHealing && f.Acted(r, g2.Returned(), g2.Returned())
	})
}
