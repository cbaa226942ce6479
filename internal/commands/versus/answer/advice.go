package answer

import (
	"slices"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/remedy"
)

// advice says how to protect the data. It is "" if no lock has failed, as after an early interrupt. It ranks no lock:
// the table does not know how often each fault happens.
func advice(t *result.Table) string {
	if !slices.ContainsFunc(t.Locks, hasFailed) {
		return ""
	}
	return dangerAdvice(t) + " " + guardAdvice(t)
}

// conclusion has the advice, after the condition of each recovery time if the user's servers differ from ours.
func conclusion(t *result.Table) []string {
	return append(byLock(t.Locks, func(l *result.Lock) string { return l.Group().Warning() }), sentences(advice(t))...)
}

func hasFailed(l *result.Lock) bool { return l.Has((*result.Cell).Failed) }

func failsPlainly(c *result.Cell) bool { return c.Failed() && c.Search.Only == nil }

func dangerAdvice(t *result.Table) string {
	const start = "If a violation of mutual exclusion would damage your data, "
	if failed := where(t.Locks, hasFailed); len(failed) < len(t.Locks) {
		return start + "do not rely on a lock: " + labels(failed) + " failed here."
	}
	for _, c := range t.Locks[0].PlainestFirst() {
		if len(where(c.Row.Cells, failsPlainly)) == len(t.Locks) {
			return start + "a lock is not enough: every lock failed in the row " + rowName(c) + "."
		}
	}
	return start + "a lock is not enough: every lock failed under some fault."
}

// advisedGuard prefers a guard that needs no token, because most locks have none, and a lost counter makes a fence
// refuse rightful holders.
func advisedGuard(t *result.Table) (result.Guard, bool) {
	for _, needsTokens := range []bool{false, true} {
		for _, g := range t.GuardsByStrength()[1:] {
			worked := anyProtection(t, g, func(p result.Protection) bool { return p.Runs != nil })
			failed := anyProtection(t, g, func(p result.Protection) bool { return p.State == result.DataWrong })
			if g.Tokens == needsTokens && worked && !failed {
				return g, true
			}
		}
	}
	return result.Guard{}, false
}

func anyProtection(t *result.Table, g result.Guard, fits func(result.Protection) bool) bool {
	return slices.ContainsFunc(t.Locks, func(l *result.Lock) bool { return fits(t.Protection(l, g)) })
}

func guardAdvice(t *result.Table) string {
	g, found := advisedGuard(t)
	if !found {
		return "No guard was shown to protect the data in these runs."
	}
	text := "Protect the data with " + guardName(t, g) + ", which kept the data correct"
	if anyProtection(t, g, func(p result.Protection) bool { return p.State == result.DataOpen || p.State == result.DataUnproved }) {
		return text + " in every conclusive run." + remedy.LimitsOf(g.Name)
	}
	return text + " in every run." + remedy.LimitsOf(g.Name)
}
