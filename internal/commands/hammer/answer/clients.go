package answer

import (
	"cmp"
	"fmt"
	"slices"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/report/document"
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

// linkToSettings explains the row of the year that has other settings of a client.
func linkToSettings(y *annual.Year) string {
	if !slices.ContainsFunc(y.Columns, isCured) {
		return ""
	}
	return "The client settings are in " + deployment.Manual + "."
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
				all, first = append(all, snippet(*a, "To shorten the outages of "+l.Name)...), a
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

// neededAdvice has only nil unless the choice depends on an advice for the lock, or the estimate has found a needless outage.
func (t table) neededAdvice(l *tally.Lock) (all []*deployment.Advice, isMeasured bool) {
	y := cmp.Or(t.r.Year, &annual.Year{})
	plain := y.Find(l.Name)
	if plain.Name != "" {
		switch cured := withCure(y, plain); {
		case !isCured(cured):
		case !y.Helps(cured):
			return nil, true
		case plain.IsReal || cured.Name == namedByChoice(y):
			return []*deployment.Advice{cured.Cure, cured.SecondCure}, true
		}
	}
	return []*deployment.Advice{plain.Untried}, false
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
