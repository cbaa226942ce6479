package table

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"lockchaos/cluster"
	"lockchaos/results"
)

// method rises with each release whose search finds failures that the last one missed. Up to 210ee345 it was 0.
const method = 1

// Describe returns the comparison in the shape of all results. It has a check for each cell, and for each guard
// on each lock. A lock that fails is Known: a comparison expects nothing.
func (t *Table) Describe() *results.Result {
	advice := t.advice()
	r := &results.Result{
		Kind: results.KindVersus, World: t.World, Started: t.Started, Complete: true, Page: Suite + ".html",
		Answer: strings.Join(advice[:min(len(advice), 2)], " "),
	}
	var names []string
	for _, l := range t.Locks {
		names = append(names, t.lastingLabel(l))
		r.Checks = append(r.Checks, t.checks(l)...)
	}
	r.Subject = strings.Join(names, ", ")
	if gaps := t.Gaps(); len(gaps) > 0 {
		r.Lacks(gaps[0].Words)
	}
	r.Answer = cmp.Or(r.Answer, fmt.Sprintf("%d of %d checks passed.", r.Count(results.Passed), len(r.Checks)))
	return r
}

func (t *Table) checks(l *Lock) (all []results.Check) {
	label := t.lastingLabel(l)
	for _, r := range t.Rows {
		if c := t.cell(r, l); c.Skip == nil {
			check := c.check()
			check.Name = label + ": one holder, " + r.ID
			all = append(all, check)
		}
	}
	for _, g := range t.Guards {
		check := results.Check{Name: label + ": the data is right, guard " + g.Name, Status: results.Passed}
		switch e := t.data(l, g); e.Text {
		case dataWrong:
			check.Status, check.Words, check.Run = results.Known, "wrong data, "+e.Story, runOf(e.Page)
		case dataRight, rightIfTried:
		default: // the cells have the gaps
			continue
		}
		all = append(all, check)
	}
	tested := t.Settings
	tested.Seeds = 0
	tested.Persistence = cmp.Or(tested.Persistence, cluster.PersistEverySec) // up to 35e96a05, a call without the flag saved this
	for i := range all {
		all[i].Method, all[i].Tested = t.methodOf(l), fmt.Sprint(l.Label(), tested)
	}
	return all
}

// methodOf counts a stock column as one step more. Up to 35e96a05, the same column had safeguards that hid failures.
func (t *Table) methodOf(l *Lock) int {
	if l.Stock {
		return t.Method + 1
	}
	return t.Method
}

func (c *Cell) check() results.Check {
	switch {
	case c.Answer.failed(), c.Answer == NeverGranted:
		what := strings.ReplaceAll(string(c.Answer), "-", " ")
		if c.Search.Only != nil {
			what += ", " + c.Search.Only.seen()
		}
		return results.Check{Status: results.Known, Words: what + ": " + c.Story, Run: runOf(c.Page)}
	case c.failed():
		return results.Check{Status: results.Known, Words: "the lock failed only in the simulation"}
	case c.Answer != OneHolder:
		return results.Check{Status: results.Unanswered, Words: strings.Join(c.Doubts, "; "), Run: runOf(c.Page)}
	}
	return results.Check{Status: results.Passed}
}

// runOf returns the folder of the run with a page, or "".
func runOf(page string) string {
	dir, _ := path.Split(page)
	return strings.TrimSuffix(dir, "/")
}

// Trim removes the links to all runs but the evidence of a check or of the page. It returns the folders of these runs.
func (t *Table) Trim() map[string]bool {
	kept := map[string]bool{}
	for _, c := range t.Describe().Checks {
		kept[c.Run] = true
	}
	for _, page := range t.shownPages() {
		kept[runOf(page)] = true
	}
	unlink := func(page string) string {
		if kept[runOf(page)] {
			return page
		}
		return ""
	}
	for c := range t.cells() {
		if c.Remedy != nil {
			kept[runOf(c.Remedy.Page)] = true
		}
		c.Page = unlink(c.Page)
		for guard, d := range c.Data {
			d.Page = unlink(d.Page)
			c.Data[guard] = d
		}
		if c.Traffic != nil {
			c.Traffic.Page = unlink(c.Traffic.Page)
		}
	}
	t.Trimmed = true
	return kept
}
