package answer

import (
	"fmt"
	"slices"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/plural"
)

// This file words the remedies of a column.

// changes says what closes the failures of one column.
type changes struct {
	Title      string
	Intro      []string
	Safeguards []safeguard
	// Rest names the failures that stay. Command tries all safeguards together, or is "".
	Rest    []string
	Command string
}

// safeguard is a remedy with the rows that it closes.
type safeguard struct {
	Letter, Title, Price    string
	Closes, Steps, Untested []string
	// Replaces has the letter of a weaker form, or "". Proofs has the run that passed for each of Closes.
	Replaces string
	Proofs   []string
}

// allChanges returns the remedies of the user's own columns, and those of the hardened ones.
func allChanges(t *result.Table) (users, others []changes) {
	for _, l := range t.Locks {
		switch {
		case !l.Has(func(c *result.Cell) bool { return c.Remedy != nil }):
		case l.IsUsers():
			users = append(users, changesOf(t, l, "Steps for "+l.Label()))
		case l.Remedies() != nil:
			others = append(others, changesOf(t, l, "What closes a YES of "+l.Label()))
		}
	}
	return users, others
}

func changesOf(t *result.Table, l *result.Lock, title string) changes {
	if t.Edition < remedy.Edition {
		return changes{Title: title, Intro: []string{"An earlier release proposed changes, and some of them did harm. Repeat the command to get safe steps."}}
	}
	x := changes{Title: title, Rest: remaining(l)}
	if l.IsUsers() {
		x.Intro = ownTimes(t, l)
	}
	remedies := l.Remedies()
	for i := range remedies {
		x.Safeguards = append(x.Safeguards, safeguardOf(l, remedies, i))
	}
	if remedies == nil {
		return x
	}
	x.Command = call(t, result.Suite, []string{l.Mended})
	where := "on real servers"
	if t.World == scenario.Simulation {
		where = "in the simulation"
		x.Command += " --on " + scenario.Simulation
	}
	x.Intro = append(x.Intro, "Runs "+where+" proved that each change closes its rows. Weigh its price first.", priceTogether(t, l))
	return x
}

// priceTogether compares the outage of a column with and without all its remedies.
func priceTogether(t *result.Table, l *result.Lock) string {
	dies := t.Row(result.Dies)
	if dies == nil || l.MendedOutage == nil || !isMeasured(t, dies.Of(l)) || !isMeasured(t, l.MendedOutage) {
		return "No run has measured the outage with all changes together."
	}
	before, after := outageWords(t, dies.Of(l)), outageWords(t, l.MendedOutage)
	if before == after {
		return fmt.Sprintf("If %s, all changes together keep what you have now: %s.", dies.Title, before)
	}
	return fmt.Sprintf("If %s, you now have %s. With all changes together, that becomes %s.", dies.Title, before, after)
}

// ownTimes answers for the user's own TTL.
func ownTimes(t *result.Table, l *result.Lock) []string {
	other := len(where(l.Cells, (*result.Cell).FailedAtOtherTimes))
	own := len(where(l.Cells, (*result.Cell).Failed)) - other
	text := fmt.Sprintf("With a TTL of %s, the lock failed in %d of %d rows.", t.Settings.TTL, own, len(l.Cells))
	if other > 0 {
		text += fmt.Sprintf(" With other times, it failed in %d more.", other)
	}
	if t.Settings.TTL == result.Defaults().TTL {
		text += " If that is not your TTL, repeat the command with --ttl."
	}
	return []string{text}
}

func safeguardOf(l *result.Lock, remedies []remedy.Remedy, i int) safeguard {
	letter := func(r remedy.Remedy) string {
		return string(rune('A' + slices.IndexFunc(remedies, func(other remedy.Remedy) bool { return other.Rank == r.Rank })))
	}
	r := remedies[i]
	s := safeguard{Letter: letter(r), Title: r.Title, Price: r.Price, Untested: r.Untested, Steps: each(r.Steps, func(s remedy.Step) string { return s.Words })}
	s.Replaces = plural.List(each(where(remedies[:i], func(weaker remedy.Remedy) bool { return weaker.Name == r.Name }), letter), "and")
	for _, c := range where(l.Cells, (*result.Cell).Mended) {
		partners := where(c.Remedy.Safeguards, func(other remedy.Remedy) bool { return other.Rank != r.Rank })
		if len(partners) == len(c.Remedy.Safeguards) {
			continue
		}
		words := c.Row.Title
		if partners != nil {
			words += ", together with " + plural.List(each(partners, letter), "and")
		}
		if c.Remedy.HoldsIf != "" {
			words += ", if " + c.Remedy.HoldsIf
		}
		s.Closes = append(s.Closes, words)
		s.Proofs = append(s.Proofs, c.Remedy.Page)
	}
	return s
}

// remaining names the failures that no remedy closes.
func remaining(l *result.Lock) []string {
	open := where(l.Cells, func(c *result.Cell) bool { return c.Failed() && !c.Mended() })
	groups := grouped(open, func(c *result.Cell) string {
		switch {
		case c.Row.ID == result.Flushed:
			return "No run has tried an ACL that forbids FLUSHALL and FLUSHDB, for %s."
		case c.Remedy != nil && c.Remedy.Answer.Failed():
			return "The lock also failed with all safeguards in %s. There, only a guard protects the data."
		}
		return "No run has proved a change for %s."
	})
	return each(groups, func(g group[*result.Cell]) string { return fmt.Sprintf(g.text, rowNames(g.items)) })
}

// stepsNote stands above the steps of each column.
const stepsNote = "Take the steps in their order, and stop at the first error. Put your own values in place of names such as " + remedy.MasterName + "."
