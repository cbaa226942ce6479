package answer

import (
	"cmp"
	"fmt"
	"slices"

	"lockchaos/checker/diagnosis"
	"lockchaos/checker/trial"
	"lockchaos/internal/client/locks/redlock"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/lists"
)

// This file shows the settings of a client. A reader gets a snippet only if it is needed, and otherwise a link.

// Only snippet and secondSnippet print the code of an advice, so that no format lacks its conditions.
func snippet(a deployment.Advice, purpose string) []document.Block {
	return slices.Concat(
		decided(purpose+", create a separate client that you use only for locks. With "+a.Client+":"),
		one(document.Listing{Text: a.Code}),
		decided(joined(a.Price, joined(a.Caveats...))),
	)
}

// secondSnippet follows the snippet for the same client, and leaves out the conditions that both have.
func secondSnippet(a, first deployment.Advice) []document.Block {
	caveats := slices.DeleteFunc(slices.Clone(a.Caveats), func(c string) bool { return slices.Contains(first.Caveats, c) })
	return slices.Concat(
		decided("A planned failover needs a second setting. Give that same client the options of this snippet, too:"),
		one(document.Listing{Text: a.Code}),
		decided(joined(a.Price, joined(caveats...))),
	)
}

// onUntried follows a snippet that the estimate has not measured.
func onUntried(l *tally.Lock, a *deployment.Advice) []document.Block {
	if l.Fix != nil && l.Fix.Code == a.Code && l.Cell(catalogue.CrashWithSettings).Worst() != trial.Untested {
		return aside(`Only the row "with client settings" has tested these settings.`)
	}
	return aside("This test has not measured these settings.")
}

// withoutSetting words an advice that has no code.
func withoutSetting(a deployment.Advice) string {
	return fmt.Sprintf("We have no safe snippet for %s against this outage. %s.", a.Client, a.Otherwise)
}

// onWrapper follows a snippet, and says where the code is that it needs.
func (t table) onWrapper(a *deployment.Advice) []document.Block {
	if a.Client != deployment.Redsync {
		return nil
	}
	return aside("The wrapper is in " + t.manual + ".")
}

// onThisPage is the manual of a page, which may be mailed to a reader who lacks our repository.
const onThisPage = "the snippets on this page"

// otherSettings has each snippet to which a page refers, and that is not among the blocks above.
func (t table) otherSettings(above []document.Block) []document.Block {
	var all []document.Block
	var shown []string
	for _, b := range above {
		if listing, ok := b.(document.Listing); ok {
			shown = append(shown, listing.Text)
		}
	}
	needsWrapper := false
	for _, l := range t.locks {
		y := cmp.Or(t.r.Year, &annual.Year{})
		cured := withFixes(y, y.Find(l.Name))
		needsWrapper = needsWrapper || l.Wait == tally.ForEachServer || slices.ContainsFunc(l.Bugs(), tally.Bug.IsOfBuiltIn) ||
			slices.ContainsFunc(slices.Concat(l.Trials().Sum().Causes, l.StuckCauses()), func(d diagnosis.Diagnosis) bool { return d.Cause == diagnosis.WaitedForAll })
		for _, a := range lists.NonZero(l.Fix, cured.Cure, cured.SecondCure) {
			if a.Code != "" && !slices.Contains(shown, a.Code) {
				all, shown = append(all, snippet(*a, "To shorten the outages of "+l.Name)...), append(shown, a.Code)
				needsWrapper = needsWrapper || a.Client == deployment.Redsync
			}
		}
	}
	if needsWrapper {
		all = append(all, folded(document.Page, "Our redsync wrapper, redlock.go", one(document.Listing{Text: redlock.Source}))...)
	}
	return folded(document.Page, "More snippets", all)
}

// clientSettings has a snippet for each lock that needs one.
func (t table) clientSettings() (all []document.Block) {
	for _, l := range t.locks {
		needed, isMeasured := t.neededAdvice(l)
		var first *deployment.Advice
		for _, a := range needed {
			if a == nil || isAmongRemedies(l, a) {
				continue
			}
			if a.Code == "" { // a saved estimate may count on a withdrawn setting
				all = append(all, decided(withoutSetting(*a))...)
				continue
			}
			if first == nil {
				all, first = append(all, snippet(*a, "To shorten the outages of "+t.advisedSize(l))...), a
				all = append(all, t.onWrapper(a)...)
			} else {
				all = append(all, secondSnippet(*a, *first)...)
			}
			if !isMeasured {
				all = append(all, onUntried(l, a)...)
			}
		}
	}
	return all
}

// advisedSize names a lock, with the number of servers that the estimate has chosen for it.
func (t table) advisedSize(l *tally.Lock) string {
	y := cmp.Or(t.r.Year, &annual.Year{})
	isChosen := func(col annual.Column) bool {
		return withFixes(y, col).Name == namedByChoice(y) && t.belongsTo(col, l)
	}
	return cmp.Or(lists.Find(y.Columns, isChosen).Name, l.Name)
}

func (t table) belongsTo(col annual.Column, l *tally.Lock) bool {
	own := t.r.LockOf(col)
	return own != nil && own.Name == l.Name
}

// neededAdvice has only nil unless the choice depends on an advice for the lock, or the estimate has found a needless outage.
func (t table) neededAdvice(l *tally.Lock) (all []*deployment.Advice, isMeasured bool) {
	y := cmp.Or(t.r.Year, &annual.Year{})
	for _, cured := range y.Columns {
		switch {
		case cured.Cure == nil || !t.belongsTo(cured, l):
		case !y.Helps(cured):
			isMeasured = true
		case cured.IsReal || cured.Name == namedByChoice(y):
			return []*deployment.Advice{cured.Cure, cured.SecondCure}, true
		}
	}
	if isMeasured {
		return nil, true
	}
	return []*deployment.Advice{y.Find(l.Name).Untried}, false
}

// namedByChoice returns the lock to take, or else the nearest one, or "".
func namedByChoice(y *annual.Year) string {
	if y.Take == "" && len(y.Candidates()) > 0 && len(y.Missing()) == 0 {
		return nearestToBudget(y).Name
	}
	return y.Take
}

// isAmongRemedies reports whether the paragraph on a failover already deals with an advice.
func isAmongRemedies(l *tally.Lock, a *deployment.Advice) bool {
	m := l.Rows[0].Remedies[a.Against]
	return m != nil && m.Client == a.Client
}
