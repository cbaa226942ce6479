package answer

import (
	"fmt"
	"slices"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/program"
)

// This file words the remedies of a column.

// steps has the changes for the user's own columns. A terminal only names those of the hardened ones.
func steps(t *export.File) (all blocks) {
	var plain []*export.Lock
	for _, l := range t.Locks {
		switch remedies := l.Remedies(); {
		case l.IsUsers() && l.Has(func(c *tally.WorstCase) bool { return c.Remedy != nil }):
			all = append(all, document.Details{Summary: "Steps for " + l.Label(), Blocks: stepsOf(t, l)})
		case remedies != nil && t.NoSteps == "":
			titles := lists.Map(remedies, func(r remedy.Remedy) string { return r.Title })
			all = append(all, list("The runs confirmed these fixes for "+l.Label()+". The page and -v have their steps:", titles...))
			all = append(all, folded("Steps for "+l.Label(), stepsOf(t, l)...))
		case l.CanHarden() && !l.Hardened && !l.IsUsers() && hasFailed(l) && !hasHardenedTwin(t, l):
			plain = append(plain, l)
		}
	}
	if plain != nil {
		all = append(all, document.Paragraph{Text: "For advice on how to make " + labels(plain) + " safer, repeat the test with your Redis settings: append :config=FILE to the lock's name. If you run Redis with its defaults, append :stock."})
	}
	return all
}

func hasHardenedTwin(t *export.File, l *export.Lock) bool {
	return slices.ContainsFunc(t.Locks, func(o *export.Lock) bool { return o.Head == l.Head && o.Variant == deployment.Hardened })
}

func stepsOf(t *export.File, l *export.Lock) blocks {
	if t.NoSteps != "" {
		return document.Paragraphs(document.Usual, t.NoSteps)
	}
	intro, remedies := ownTimes(t, l), l.Remedies()
	if remedies == nil {
		return document.Paragraphs(document.Usual, append([]string{intro}, remaining(l)...)...)
	}
	where := "on real servers"
	if t.World == scenario.Simulation {
		where = "in the simulation"
	}
	all := document.Paragraphs(document.Usual, intro+" Runs "+where+" confirmed that each change below fixes the faults that it lists. Weigh the price of a change before you make it. "+priceTogether(t.Counts.Lock(l.Label())), stepsNote)
	for i := range remedies {
		all = append(all, safeguard(l, remedies, i))
	}
	all = append(all, document.Paragraphs(document.Usual, remaining(l)...)...)
	return append(all, document.Code{Label: "all changes together", Text: call(t, l.Mended)})
}

// priceTogether compares the outage of a column with and without all its remedies.
func priceTogether(l *tally.Lock) string {
	dies, mended := l.Death(), l.Search().MendedDeath
	if dies == nil || !mended.IsMeasured() {
		return "No run has measured the downtime with all changes together."
	}
	before, after := outageOf(l.Scripted(dies)), outageOf(mended)
	condition := ""
	if l.Search().Group() != nil {
		condition = " Your servers fail over " + l.Search().Group().Condition() + "."
	}
	if before == after {
		return fmt.Sprintf("In the row %q, the result with all changes together is the same as now: %s.", dies.Title, before) + condition
	}
	return fmt.Sprintf("In the row %q, you now have %s. With all changes together, you have %s.", dies.Title, before, after) + condition
}

// outageOf names the outage of measured trials in a sentence.
func outageOf(trials tally.Cell) string {
	switch trials.WorstWork() {
	case trial.Held:
		return "no outage"
	case trial.Down:
		return "an outage until the repair"
	case trial.Stuck:
		return "an outage that outlasts the repair"
	}
	return "an outage of " + duration.Seconds(trials.WithWork(trial.Back).Longest())
}

// call returns the command for a lock with the times of the table.
func call(t *export.File, lock string) string {
	s := t.Settings
	text := fmt.Sprintf("%s %s --locks %s --ttl %s", program.Name(), export.Suite, program.Quote(program.CommaList([]string{lock})), s.TTL)
	if s.Persistence != "" {
		text += " --persistence " + s.Persistence
	}
	if s.GivenDownAfter != 0 || s.DownAfter != search.Defaults().DownAfter {
		text += " --down-after " + s.DownAfter.String()
	}
	if t.World == scenario.Simulation {
		text += " --on " + scenario.Simulation
	}
	return text
}

// ownTimes answers for the user's own TTL.
func ownTimes(t *export.File, l *export.Lock) string {
	other := len(lists.Where(l.Cases, (*tally.WorstCase).FailedAtOtherTimes))
	own := len(lists.Where(l.Cases, (*tally.WorstCase).Failed)) - other
	tried := lists.Where(l.Cases, func(c *tally.WorstCase) bool { return c.Skip == nil })
	text := fmt.Sprintf("With a TTL of %s, the lock failed in %d of %d tests.", t.Settings.TTL, own, len(tried))
	if other > 0 {
		text += fmt.Sprintf(" With another TTL or down-after, the lock failed in %d more.", other)
	}
	if t.Settings.TTL == search.Defaults().TTL {
		text += " If that is not your TTL, repeat the command with --ttl."
	}
	return text
}

// safeguard has the steps of one remedy, with the rows that it closes.
func safeguard(l *export.Lock, remedies []remedy.Remedy, i int) document.Details {
	letter := func(r remedy.Remedy) string {
		return string(rune('A' + slices.IndexFunc(remedies, func(other remedy.Remedy) bool { return other.Rank == r.Rank })))
	}
	r := remedies[i]
	var facts []string
	for _, c := range lists.Where(l.Cases, (*tally.WorstCase).Mended) {
		partners := lists.Where(c.Remedy.Safeguards, func(other remedy.Remedy) bool { return other.Rank != r.Rank })
		if len(partners) == len(c.Remedy.Safeguards) {
			continue
		}
		words := c.Fault.Title
		if partners != nil {
			words += ", together with " + plural.List(lists.Map(partners, letter), "and")
		}
		if c.Remedy.HoldsIf != "" {
			words += ", if " + c.Remedy.HoldsIf
		}
		facts = append(facts, "Fixes: "+words)
	}
	if weaker := lists.Where(remedies[:i], func(other remedy.Remedy) bool { return other.Name == r.Name }); weaker != nil {
		facts = append(facts, "Replaces: "+plural.List(lists.Map(weaker, letter), "and"))
	}
	content := blocks{
		document.List{Items: document.Items(append(facts, "Price: "+r.Price)...), HasCode: true, Style: document.Aside},
		document.List{Items: document.Items(lists.Map(r.Steps, func(s remedy.Step) string { return s.Words })...), IsNumbered: true, HasCode: true},
	}
	for _, words := range r.Untested {
		content = append(content, document.Paragraph{Text: "Not tested: " + words, HasCode: true})
	}
	return document.Details{Summary: letter(r) + ". " + r.Title, Blocks: content}
}

// remaining names the failures that no remedy closes.
func remaining(l *export.Lock) []string {
	open := lists.Where(l.Cases, func(c *tally.WorstCase) bool { return c.Failed() && !c.Mended() })
	groups := lists.GroupBy(open, func(c *tally.WorstCase) string {
		switch {
		case c.Fault == catalogue.Flush:
			return "An ACL that forbids FLUSHALL and FLUSHDB may help against %s, but no run has tested one."
		case c.Remedy != nil && c.Remedy.Answer.Failed():
			return "Even with all safeguards, the lock failed in %s. Against those faults, only a guard such as compare-and-set protects the data."
		}
		return "No run has confirmed a fix for %s."
	})
	return lists.Map(groups, func(g lists.Group[string, *tally.WorstCase]) string { return fmt.Sprintf(g.Key, rowNames(g.Items)) })
}

// stepsNote stands above the steps of each column.
const stepsNote = "Take the steps in their order, and stop at the first error. Put your own values in place of names such as " + remedy.MasterName + "."
