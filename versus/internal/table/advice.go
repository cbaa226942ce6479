package table

import (
	"cmp"
	"fmt"
	"slices"
)

// This file has the first two sentences: how to protect the data, and which lock to take.

// guardAdvice prefers a guard that needs no token, because most locks have none, and a lost counter breaks a fence.
func (t *Table) guardAdvice() string {
	weakness := t.nouns(breaksAll)
	if weakness == nil {
		return ""
	}
	why := fmt.Sprintf("each lock here lets two clients work at once after %s.", list(weakness, "or"))
	for _, needsTokens := range []bool{false, true} {
		for _, g := range t.Guards[1:] {
			if g.Tokens == needsTokens && t.keepsRight(g) {
				return fmt.Sprintf("Protect the data with %s: %s", cmp.Or(g.noun, g.Words), why)
			}
		}
	}
	return "Do not rely on the lock alone: " + why
}

// lockAdvice names the lock that the fewest faults break, and the one with the fewest machines. It counts only the
// rows that have an answer for each candidate.
func (t *Table) lockAdvice() string {
	candidates := t.candidates()
	compared := slices.DeleteFunc(slices.Clone(t.Rows), func(r *Row) bool {
		return slices.ContainsFunc(candidates, func(l *Lock) bool { return t.cell(r, l).open() })
	})
	if len(candidates) < 2 || len(compared) == 0 {
		return ""
	}
	weight := func(l *Lock) (sum int) {
		for _, r := range compared {
			sum += t.cell(r, l).weight()
		}
		return sum
	}
	byWeight := func(a, b *Lock) int { return cmp.Compare(weight(a), weight(b)) }
	byMachines := func(a, b *Lock) int { return cmp.Compare(a.Machines, b.Machines) }
	safest := slices.MinFunc(candidates, func(a, b *Lock) int { return cmp.Or(byWeight(a, b), byMachines(a, b)) })
	smallest := slices.MinFunc(candidates, func(a, b *Lock) int { return cmp.Or(byMachines(a, b), byWeight(a, b)) })
	text := "Take " + safest.inWords() + ": no other lock failed less often"
	if len(compared) < len(t.Rows) {
		text += fmt.Sprintf(" under the %d of %d faults that were tried on all", len(compared), len(t.Rows))
	}
	if other := t.outlasting(candidates, safest); other != nil {
		return text + "; take " + other.inWords() + " if work must go on when a server dies."
	}
	if smallest.Machines < safest.Machines && t.guardAdvice() != "" {
		return text + "; with protected data, " + smallest.inWords() + " is enough" + t.ifItMayWait(smallest) + "."
	}
	return text + "."
}

// weight is how much a cell speaks against its lock. A failure that needs a condition or a second fault counts less.
func (c *Cell) weight() int {
	switch {
	case !c.failed():
		return 0
	case c.Search.Only != nil || c.row.hasRace && !c.row.hasMoment:
		return 1
	}
	return 3
}

func (t *Table) waitsForRepair(l *Lock) bool {
	dies := t.row("dies")
	return dies != nil && t.outage(t.cell(dies, l)).Text == tillFixed
}

func (t *Table) ifItMayWait(l *Lock) string {
	if t.waitsForRepair(l) {
		return " if work can wait for a dead server"
	}
	return ""
}

// outlasting returns the candidate with the fewest failures that outlasts a dead server, if the chosen one does not.
func (t *Table) outlasting(candidates []*Lock, chosen *Lock) *Lock {
	if !t.waitsForRepair(chosen) {
		return nil
	}
	others := slices.DeleteFunc(slices.Clone(candidates), func(l *Lock) bool { return t.waitsForRepair(l) || t.cell(t.row("dies"), l).Traffic == nil })
	if len(others) == 0 {
		return nil
	}
	return slices.MinFunc(others, func(a, b *Lock) int { return cmp.Compare(t.count(a, (*Cell).failed), t.count(b, (*Cell).failed)) })
}

// inWords names a column for a reader who has not seen the legend.
func (l *Lock) inWords() string {
	if l.Variant == hardened {
		return fmt.Sprintf("%s (%s, with safeguards)", l.Head, l.Topology)
	}
	return fmt.Sprintf("%s (%s)", l.Label(), l.Topology)
}
