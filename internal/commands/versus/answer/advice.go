package answer

import (
	"slices"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/text/lists"
)

// advice says how to protect the data. It is "" if no lock has failed, as after an early interrupt. It ranks no lock:
// the table does not know how often each fault happens.
func advice(t *export.File) string {
	if !slices.ContainsFunc(t.Locks, hasFailed) {
		return ""
	}
	return dangerAdvice(t) + " " + guardAdvice(t)
}

// conclusion has the advice, after the condition of each recovery time if the user's servers differ from ours.
func conclusion(t *export.File) []string {
	return append(byLock(t.Locks, func(l *export.Lock) string { return l.Group().Warning() }), lists.NonZero(advice(t))...)
}

func hasFailed(l *export.Lock) bool { return l.Has((*tally.WorstCase).Failed) }

func failsPlainly(c *tally.WorstCase) bool { return c != nil && c.Failed() && c.Ways.Only == nil }

func dangerAdvice(t *export.File) string {
	const start = "If a violation of mutual exclusion would damage your data, "
	if failed := lists.Where(t.Locks, hasFailed); len(failed) < len(t.Locks) {
		return start + "do not rely on a lock: " + labels(failed) + " failed here."
	}
	for _, c := range t.Locks[0].PlainestFirst() {
		if !slices.ContainsFunc(t.Locks, func(l *export.Lock) bool { return !failsPlainly(l.Case(c.Fault)) }) {
			return start + "a lock is not enough: every lock failed in the row " + rowName(c) + "."
		}
	}
	return start + "a lock is not enough: every lock failed under some fault."
}

// advisedGuard prefers a guard that needs no token, because most locks have none, and a lost counter makes a fence
// refuse rightful holders.
func advisedGuard(t *export.File) (tally.Guard, bool) {
	for _, needsTokens := range []bool{false, true} {
		for _, g := range byStrength(t.Guards)[1:] {
			worked := anyProtection(t, g, func(p tally.Protection) bool { return p.Runs != nil })
			failed := anyProtection(t, g, func(p tally.Protection) bool { return p.State == tally.DataWrong })
			if g.Tokens == needsTokens && worked && !failed {
				return g, true
			}
		}
	}
	return tally.Guard{}, false
}

func anyProtection(t *export.File, g tally.Guard, fits func(tally.Protection) bool) bool {
	return slices.ContainsFunc(t.Locks, func(l *export.Lock) bool { return fits(l.Protection(g)) })
}

func guardAdvice(t *export.File) string {
	g, found := advisedGuard(t)
	if !found {
		return "No guard was shown to protect the data in these runs."
	}
	text := "Protect the data with " + guardName(t, g) + ", which kept our test data correct"
	if anyProtection(t, g, func(p tally.Protection) bool { return p.State == tally.DataOpen || p.State == tally.DataUnproved }) {
		return text + " in every conclusive run." + remedy.LimitsOf(g.Name)
	}
	return text + " in every run." + remedy.LimitsOf(g.Name)
}
