package table

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/column"
)

// Conclude derives the tables and the sentences from the cells. It claims nothing from a cell without an answer.
func (t *Table) Conclude() {
	t.Conclusion = append(t.advice(), t.findings()...)
	t.Tables, t.Notes = append(t.firstGrids(), t.laterGrids()...), t.notes()
}

// findings puts the tables of failures and of guards into sentences.
func (t *Table) findings() []string {
	return sentences(t.protection(), t.ownWeaknesses(), t.withoutSafeguards())
}

// nouns names the rows that fit. A row with two faults is left out if its main fault alone fits, too.
func (t *Table) nouns(fits func(*Row) bool) []string {
	var all []string
	for _, r := range t.Rows {
		implied := slices.ContainsFunc(t.Rows, func(main *Row) bool { return main.ID == r.variantOf && main.ID != "paused" && fits(main) })
		if fits(r) && !implied {
			all = append(all, r.noun)
		}
	}
	return all
}

// weaknesses names the rows in which a lock has failed and that fit, each with the condition of its failure.
func (t *Table) weaknesses(l *Lock, fits func(*Row) bool) []string {
	all := t.nouns(func(r *Row) bool { return t.cell(r, l).failed() && t.cell(r, l).Search.Only == nil && fits(r) })
	for _, r := range t.Rows {
		if only := t.cell(r, l).Search.Only; only != nil && fits(r) {
			all = append(all, fmt.Sprintf("%s (%s)", r.noun, only.seen()))
		}
	}
	return all
}

func breaksAll(r *Row) bool {
	return !slices.ContainsFunc(r.Cells, func(c *Cell) bool { return !c.failed() || c.Search.Only != nil })
}

// results returns a function that reports whether a guard has one of some results on any lock.
func (t *Table) results(g Guard) (has func(texts ...string) bool) {
	entries := t.line("", "", func(l *Lock) Entry { return t.data(l, g) }).Entries
	return func(texts ...string) bool {
		return slices.ContainsFunc(entries, func(e Entry) bool { return slices.Contains(texts, e.Text) })
	}
}

// keepsRight reports whether a guard kept the data right on each lock that can use it.
func (t *Table) keepsRight(g Guard) bool {
	has := t.results(g)
	return has(dataRight, rightIfTried) && !has(dataWrong, undecided, "not run")
}

// protection says which guards kept the data right. It names a guard only if it has a result on each lock that
// can use it.
func (t *Table) protection() string {
	var right, wrong []string
	for _, g := range t.guardsByStrength() {
		has := t.results(g)
		switch {
		case has(dataWrong):
			wrong = append(wrong, g.Words)
		case !t.keepsRight(g):
		case has(noToken):
			right = append(right, g.Words+" (if the lock has tokens)")
		default:
			right = append(right, g.Words)
		}
	}
	switch {
	case wrong == nil:
		return ""
	case right == nil:
		return fmt.Sprintf("The data went wrong with %s.", list(wrong, "and with"))
	}
	return strings.TrimSpace(fmt.Sprintf("The data stayed right with %s, but not with %s. %s", list(right, "or"), list(wrong, "or"), t.refusals()))
}

// refusals says how often a guard kept the data right at the cost of a client that had the lock.
func (t *Table) refusals() string {
	var all []string
	for _, g := range t.guardsByStrength() {
		runs, refusing := t.guardedRuns(g, t.Locks...)
		if refusing != nil && t.results(g)(dataRight, rightIfTried) {
			all = append(all, fmt.Sprintf("In %d of %d runs, %s also refused a rightful holder, whose token had not risen.", len(refusing), len(runs), g.Words))
		}
	}
	return strings.Join(all, " ")
}

// hardenedTwin returns the hardened column of a plain one, or nil.
func (t *Table) hardenedTwin(l *Lock) *Lock {
	wanted := strings.TrimPrefix(l.Variant+":"+column.Hardened, column.Plain+":")
	for _, o := range t.Locks {
		if o.Head == l.Head && o.Variant == wanted {
			return o
		}
	}
	return nil
}

// candidates returns the columns without those that also stand hardened.
func (t *Table) candidates() []*Lock {
	return slices.DeleteFunc(slices.Clone(t.Locks), func(l *Lock) bool { return t.hardenedTwin(l) != nil })
}

// clauses gives each lock a text, and joins the locks with the same one. It leaves out those with "".
func clauses(all []*Lock, text func(*Lock) string) (who, what []string) {
	labels := map[string][]string{}
	for _, l := range all {
		s := text(l)
		if s != "" && labels[s] == nil {
			what = append(what, s)
		}
		labels[s] = append(labels[s], l.Label())
	}
	for _, s := range what {
		who = append(who, list(labels[s], "and"))
	}
	return who, what
}

// ownWeaknesses says what breaks each candidate besides the faults that break all.
func (t *Table) ownWeaknesses() string {
	unclear := func(c *Cell) bool { return c.Answer == Unclear }
	who, what := clauses(t.candidates(), func(l *Lock) string {
		nouns := t.weaknesses(l, func(r *Row) bool { return !breaksAll(r) })
		open, text := t.count(l, (*Cell).open), list(nouns, "or")
		switch {
		case nouns == nil && (t.count(l, (*Cell).held) == 0 || t.count(l, unclear) > 0):
			return ""
		case nouns == nil:
			text = "nothing that was tried"
		}
		if open > 0 {
			text += fmt.Sprintf(" (%d of the faults went untested)", open)
		}
		return text
	})
	if len(who) == 0 {
		return ""
	}
	if t.nouns(breaksAll) == nil {
		return failedOn("In these runs, ", "failed ", who, what)
	}
	return failedOn("Besides the faults that break all, ", "failed ", who, what)
}

// failedOn makes a sentence in which only the first clause has the verb.
func failedOn(start, verb string, who, what []string) string {
	var parts []string
	for i := range who {
		parts, verb = append(parts, who[i]+" "+verb+"on "+what[i]), ""
	}
	return start + strings.Join(parts, "; ") + "."
}

// withoutSafeguards says what the safeguards change, or that a lock ran without them.
func (t *Table) withoutSafeguards() string {
	who, what := clauses(t.Locks, func(l *Lock) string {
		twin := t.hardenedTwin(l)
		if twin == nil {
			return ""
		}
		return list(t.weaknesses(l, func(r *Row) bool { return t.cell(r, twin).safe() }), "or")
	})
	if len(who) == 0 {
		return ""
	}
	return failedOn("Unless hardened, ", "also failed ", who, what)
}

// list joins words: "a, b and c".
func list(words []string, last string) string {
	if n := len(words) - 1; n > 0 {
		return strings.Join(words[:n], ", ") + " " + last + " " + words[n]
	}
	return strings.Join(words, "")
}
