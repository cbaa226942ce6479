package answer

import (
	"cmp"
	"fmt"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/lists"
)

// Describe returns the comparison in the shape of all results. It has a check for each cell, and for each guard
// on each lock. A lock that fails is Known: a comparison expects nothing.
func Describe(t *export.File) *results.Result {
	r := &results.Result{
		Kind: results.KindVersus, World: t.World, Started: t.Started, Complete: true, Page: export.Suite + ".html",
		Decision: strings.Join(conclusion(t), " "), Method: t.Method,
	}
	columns := lists.Map(t.Locks, func(l *export.Lock) *deployment.Deployment { return &l.Deployment })
	var names []string
	for _, l := range t.Locks {
		name := l.LastingLabel(columns)
		names = append(names, name)
		r.Checks = append(r.Checks, checks(t, l, name)...)
	}
	r.Subject = strings.Join(names, ", ")
	if gaps := Gaps(t); len(gaps) > 0 {
		r.Lacks(gaps[0].Words)
	}
	r.Answer = cmp.Or(r.Decision, fmt.Sprintf("%d of %d checks passed.", r.Count(results.Passed), len(r.Checks)))
	return r
}

func checks(t *export.File, l *export.Lock, name string) (all []results.Check) {
	for _, c := range l.Cases {
		if c.Skip == nil {
			check := checkOf(c)
			check.Name = name + ": one holder, " + search.LastingID(c.Fault.Stored())
			all = append(all, check)
		}
	}
	for _, g := range t.Guards {
		check := results.Check{Name: name + ": the data is right, guard " + g.Name, Status: results.Passed}
		switch p := l.Protection(g); {
		case p.State == tally.DataWrong:
			check.Status, check.Words, check.Run = results.Known, "wrong data, for example in the row "+rowName(p.Case), tally.RunOf(p.Case.Data[g.Name].Page)
		case !p.IsRight(): // the cells have the gaps
			continue
		}
		all = append(all, check)
	}
	s := t.Settings
	persistence := cmp.Or(s.Persistence, cluster.PersistEverySec) // up to 35e96a05, a call without the flag saved this
	// compare matches this text with that of saved results.
	tested := fmt.Sprintf("%s{%s %s %d %s %s %s 0}", l.Label(), s.TTL, s.Work, s.Hosts, s.Workload, persistence, s.DownAfter)
	for i := range all {
		all[i].Tested = tested
	}
	return all
}

func checkOf(c *tally.WorstCase) results.Check {
	switch {
	case c.Answer.Failed(), c.Answer == checker.NeverGranted && !c.Failed():
		what := cmp.Or(c.Cause, strings.ReplaceAll(string(c.Answer), "-", " "))
		if only := c.Ways.Only; only != nil {
			what += ", seen " + only.Words
		}
		return results.Check{Status: results.Known, Words: what + ": " + c.Story, Run: tally.RunOf(c.Page)}
	case c.Failed():
		return results.Check{Status: results.Known, Words: "the lock failed only in the simulation"}
	case !c.Held():
		return results.Check{Status: results.Unanswered, Words: strings.Join(c.Doubts, "; "), Run: tally.RunOf(c.Page)}
	}
	return results.Check{Status: results.Passed}
}
