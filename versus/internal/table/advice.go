package table

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// This file has the three steps of the advice. It ranks no lock by its failures: the table does not know how often
// each fault happens. It reads only saved fields, so the result of an earlier release gets the same advice.

// advice says how to protect the data, which lock to take, and what more machines buy. It is empty if no lock has
// failed, as after an early interrupt.
func (t *Table) advice() []string {
	if !slices.ContainsFunc(t.Locks, t.hasFailed) {
		return nil
	}
	return sentences(t.dangerAdvice()+" "+t.guardAdvice(), t.lockAdvice(), t.machinesAdvice())
}

// sentences leaves out the empty ones.
func sentences(all ...string) []string {
	return slices.DeleteFunc(all, func(s string) bool { return s == "" })
}

func (t *Table) hasFailed(l *Lock) bool { return t.count(l, (*Cell).failed) > 0 }

func (t *Table) dangerAdvice() string {
	const start = "If a double run damages data, "
	failed := where(t.Locks, t.hasFailed)
	if len(failed) < len(t.Locks) {
		return start + "do not rely on a lock: " + list(t.names(failed), "and") + " failed here."
	}
	i := slices.IndexFunc(t.plainestFirst(), breaksAll)
	if i < 0 {
		return start + "no lock is enough: each one here failed."
	}
	return start + "no lock is enough: " + t.plainestFirst()[i].noun + " broke each one here."
}

// plainestFirst returns the rows in the order in which they serve as examples. A pause needs no word on servers.
func (t *Table) plainestFirst() []*Row {
	isPause := func(r *Row) bool { return r.ID == "paused" }
	return append(where(t.Rows, isPause), slices.DeleteFunc(slices.Clone(t.Rows), isPause)...)
}

// advisedGuard prefers a guard that needs no token, because most locks have none, and a lost counter makes a fence
// refuse rightful holders.
func (t *Table) advisedGuard() (Guard, bool) {
	for _, needsTokens := range []bool{false, true} {
		for _, g := range t.guardsByStrength()[1:] {
			runs, _ := t.guardedRuns(g, t.Locks...)
			if g.Tokens == needsTokens && runs != nil && !t.results(g)(dataWrong) {
				return g, true
			}
		}
	}
	return Guard{}, false
}

func (t *Table) guardAdvice() string {
	g, found := t.advisedGuard()
	if !found {
		return "These runs proved no guard for the data."
	}
	text := "Guard the data with " + t.nounOf(g) + ": it stayed right"
	if !t.keepsRight(g) {
		return text + " in the runs that were decided."
	}
	return text + " in each run."
}

// usable returns the columns that can be advised. Each has kept two clients apart, also without a fault, and can use
// the advised guard.
func (t *Table) usable() []*Lock {
	g, _ := t.advisedGuard()
	isDefect := func(c *Cell) bool { return c.Answer == NeverGranted || c.row.ID == "no-fault" && c.failed() }
	return where(t.Locks, func(l *Lock) bool {
		return t.count(l, (*Cell).held) > 0 && t.count(l, isDefect) == 0 && (l.Fenced || !g.Tokens)
	})
}

// size is the number of machines. Early releases counted only servers.
func (l *Lock) size() int { return cmp.Or(l.Machines, l.Servers) }

// simplest returns the usable columns with the fewest machines.
func (t *Table) simplest() []*Lock {
	usable := t.usable()
	return where(usable, func(l *Lock) bool {
		return !slices.ContainsFunc(usable, func(o *Lock) bool { return o.size() < l.size() })
	})
}

func (t *Table) lockAdvice() string {
	var options []string
	for _, f := range t.families(t.simplest()) {
		options = append(options, fmt.Sprintf("%s (%s)", f.name, f.columns[0].Topology))
	}
	if options == nil {
		return ""
	}
	start, lock := "If", "the simplest lock"
	if _, found := t.advisedGuard(); found {
		start = "With that guard, or if"
	}
	if len(t.usable()) < len(t.Locks) {
		lock += " that these runs support"
	}
	return fmt.Sprintf("%s a double run only wastes work, take %s: %s.", start, lock, list(options, "or"))
}

func (t *Table) machinesAdvice() string {
	simplest := t.simplest()
	larger := where(t.usable(), func(l *Lock) bool { return !slices.Contains(simplest, l) })
	outages := t.afterDeadServer(slices.Concat(simplest, larger))
	switch {
	case larger == nil && outages == "":
		return ""
	case larger == nil:
		return "If a server dies, " + outages + "."
	case outages == "":
		return t.safetyBought(simplest, larger)
	}
	return strings.TrimSpace("What more machines buy: if a server dies, " + outages + ". " + t.safetyBought(simplest, larger))
}

// afterDeadServer gives the outage of each column that has a figure for it.
func (t *Table) afterDeadServer(columns []*Lock) string {
	dies := t.row("dies")
	if dies == nil {
		return ""
	}
	measured := where(columns, func(l *Lock) bool {
		c := t.cell(dies, l)
		return c.Traffic != nil && t.outage(c).Text != busy
	})
	var parts []string
	for _, f := range t.families(measured) {
		var states []string
		for _, l := range f.columns {
			states = append(states, outageWords(t.outage(t.cell(dies, l)).Text))
		}
		state := strings.Join(slices.Compact(states), " or ")
		parts = append(parts, f.name+" "+strings.ReplaceAll(state, " s or is out for", " or"))
	}
	return list(parts, "and")
}

func outageWords(cell string) string {
	switch cell {
	case noOutage:
		return "has no outage"
	case tillFixed:
		return "is out " + tillFixed
	}
	return "is out for " + cell
}

// safetyBought names the faults that broke all the simplest columns, but not a larger one, and then the reverse.
func (t *Table) safetyBought(simplest, larger []*Lock) string {
	if t.Method < method { // its "no" may be wrong
		return ""
	}
	breaks := func(r *Row, columns []*Lock) bool {
		return !slices.ContainsFunc(columns, func(l *Lock) bool { return !t.cell(r, l).failed() })
	}
	who, what := clauses(larger, func(l *Lock) string {
		gains := t.nouns(func(r *Row) bool { return breaks(r, simplest) && t.cell(r, l).safe() })
		losses := t.nouns(func(r *Row) bool {
			return t.cell(r, l).failed() && !slices.ContainsFunc(simplest, func(s *Lock) bool { return !t.cell(r, s).safe() })
		})
		if gains == nil || losses == nil {
			return list(gains, "or")
		}
		return list(gains, "or") + ", but did on " + list(losses, "and")
	})
	var parts []string
	for i := range who {
		parts = append(parts, who[i]+" did not fail on "+what[i])
	}
	if parts != nil {
		return "Unlike " + list(t.names(simplest), "and") + ", " + strings.Join(parts, "; ") + "."
	}
	for _, l := range simplest {
		sparesOne := func(c *Cell) bool { return c.failed() && !breaks(c.row, t.Locks) }
		if t.hasFailed(l) && t.count(l, sparesOne) == 0 {
			return "Each fault that broke " + l.Label() + " broke all."
		}
	}
	return ""
}

// family is a lock in a sentence: all its columns under one name, or one of them.
type family struct {
	name    string
	columns []*Lock
}

// families joins the columns of a lock, if it has no others and they have the same servers.
func (t *Table) families(columns []*Lock) (all []family) {
	for _, l := range columns {
		kin := where(t.Locks, func(o *Lock) bool { return l.Head != "" && o.Head == l.Head })
		differs := func(o *Lock) bool { return !slices.Contains(columns, o) || o.Topology != l.Topology }
		switch {
		case len(kin) < 2 || slices.ContainsFunc(kin, differs):
			all = append(all, family{l.Label(), []*Lock{l}})
		case kin[0] == l:
			all = append(all, family{l.Head, kin})
		}
	}
	return all
}

func (t *Table) names(columns []*Lock) (all []string) {
	for _, f := range t.families(columns) {
		all = append(all, f.name)
	}
	return all
}

// where returns the items that fit, or nil.
func where[T any](all []T, fits func(T) bool) (some []T) {
	for _, x := range all {
		if fits(x) {
			some = append(some, x)
		}
	}
	return some
}
