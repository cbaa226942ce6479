package answer

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/remedy"
)

// This file has the advice. Each sentence names the rows that it rests on, and keeps their conditions. It ranks no
// lock by its failures: the table does not know how often each fault happens.

// point is one part of the advice.
type point struct {
	Text  string
	Items []string
	// Command is a call that the point asks for.
	Command string
	// isDetail is set if a terminal shows the point only with -v.
	isDetail bool
}

func (p point) String() string {
	return strings.Join(slices.Concat([]string{p.Text}, p.Items, sentences(p.Command)), " ")
}

// advice says how to protect the data, how to choose a lock, and what more machines buy. It is empty if no lock has
// failed, as after an early interrupt.
func advice(t *result.Table) []point {
	if !slices.ContainsFunc(t.Locks, hasFailed) {
		return nil
	}
	all := []point{{Text: dangerAdvice(t) + " " + guardAdvice(t)}, lockAdvice(t), safetyAdvice(t)}
	return where(all, func(p point) bool { return p.Text != "" })
}

func hasFailed(l *result.Lock) bool { return l.Has((*result.Cell).Failed) }

func failsPlainly(c *result.Cell) bool { return c.Failed() && c.Search.Only == nil }

func dangerAdvice(t *result.Table) string {
	const start = "If two holders at once would damage data, "
	if failed := where(t.Locks, hasFailed); len(failed) < len(t.Locks) {
		return start + "do not rely on a lock: " + labels(failed) + " failed here."
	}
	for _, c := range t.Locks[0].PlainestFirst() {
		if len(where(c.Row.Cells, failsPlainly)) == len(t.Locks) {
			return start + "a lock is not enough: each lock failed in the row " + rowName(c) + "."
		}
	}
	return start + "a lock is not enough: each lock has a failure."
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
		return "These runs proved no guard for the data."
	}
	text := "Guard the data with " + guardName(t, g) + ". It stayed right"
	if anyProtection(t, g, func(p result.Protection) bool { return p.State == result.DataOpen || p.State == result.DataUnproved }) {
		return text + " in the runs that were decided." + remedy.LimitsOf(g.Name)
	}
	return text + " in each run." + remedy.LimitsOf(g.Name)
}

// usable returns the columns that can be advised. Each has kept two clients apart, also without a fault, and can use
// the advised guard.
func usable(t *result.Table) []*result.Lock {
	g, _ := advisedGuard(t)
	isDefect := func(c *result.Cell) bool {
		return c.State() == result.NoGrant || c.Row.ID == result.NoFault && c.Failed()
	}
	return where(t.Locks, func(l *result.Lock) bool {
		return l.Has((*result.Cell).Held) && !l.Has(isDefect) && (l.Fenced || !g.Tokens)
	})
}

// hasHardenedTwin reports whether a column also stands hardened.
func hasHardenedTwin(t *result.Table, l *result.Lock) bool {
	wanted := strings.TrimPrefix(l.Variant+":"+column.Hardened, column.Plain+":")
	return slices.ContainsFunc(t.Locks, func(o *result.Lock) bool { return o.Head == l.Head && o.Variant == wanted })
}

// safetyAdvice compares the larger locks with the simplest, each at its best.
func safetyAdvice(t *result.Table) point {
	best := where(usable(t), func(l *result.Lock) bool { return !hasHardenedTwin(t, l) })
	if len(best) < 2 || t.MissedFailures() {
		return point{}
	}
	base := slices.MinFunc(best, func(a, b *result.Lock) int { return a.Size() - b.Size() })
	p := point{Text: "Without a guard, compared with " + base.Label() + ":", isDetail: true}
	for _, l := range where(best, func(l *result.Lock) bool { return l != base }) {
		p.Items = append(p.Items, differences(l, base)...)
	}
	return p
}

// differences names the rows in which a lock does better than another, and those in which it does worse.
func differences(l, base *result.Lock) (all []string) {
	say := func(format string, args ...any) { all = append(all, l.Label()+" "+fmt.Sprintf(format, args...)) }
	withstood := func(c *result.Cell) bool { return c.Safe() && c.State() != result.Impossible } // n/a is no win
	gains := where(l.Cells, func(c *result.Cell) bool { return c.Row.Of(base).Failed() && withstood(c) })
	rarer := grouped(where(l.Cells, func(c *result.Cell) bool { return failsPlainly(c.Row.Of(base)) && c.Failed() }), conditionOf)
	losses := where(l.Cells, func(c *result.Cell) bool { return withstood(c.Row.Of(base)) && c.Failed() })
	further := where(l.Cells, func(c *result.Cell) bool {
		return c.Row.Single && c.Row.Of(base).State() == result.Impossible && c.Failed()
	})
	for _, rows := range conditionalRows(gains, func(c *result.Cell) string { return heldIf(c, c.Row.Of(base)) }) {
		say("is safer: it did not fail in %s.", rows)
	}
	for _, g := range rarer {
		say("is safer in %s: there, it failed only %s.", rowNames(g.items), g.text)
	}
	if gains == nil && rarer == nil {
		say("is safer in no row.")
	}
	for _, rows := range conditionalRows(losses, conditionOf) {
		say("is less safe: it failed in %s.", rows)
	}
	for _, rows := range conditionalRows(further, conditionOf) {
		say("also failed in %s. That fault does not apply to %s.", rows, base.Label())
	}
	return all
}

// heldIf returns the conditions under which a cell is better than a failed one, or "".
func heldIf(held, failed *result.Cell) string {
	var all []string
	if held.Held() && held.HoldsIf != "" {
		all = append(all, "if "+held.HoldsIf)
	}
	if only := conditionOf(failed); only != "" {
		all = append(all, "where "+failed.Column.Label()+" failed only "+only)
	}
	return strings.Join(all, ", and ")
}

// conditionalRows names the rows without a condition, and then the rows of each condition.
func conditionalRows(cells []*result.Cell, condition func(*result.Cell) string) []string {
	parts := sentences(rowNames(where(cells, func(c *result.Cell) bool { return condition(c) == "" })))
	for _, g := range grouped(cells, condition) {
		parts = append(parts, rowNames(g.items)+", "+g.text)
	}
	return parts
}
