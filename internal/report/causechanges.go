package report

import (
	"cmp"
	"slices"
	"strings"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/plural"
)

// Sides says in the plural what A and B are.
func (x *Comparison) Sides() string {
	switch {
	case x.Causes != nil:
		return "searches"
	case x.HasCells():
		return "sets of runs"
	}
	return "results"
}

func (x *Comparison) causesHeadline() string {
	c := x.Causes
	var parts []string
	for i, gap := range []string{c.GapA, c.GapB} {
		if gap != "" {
			parts = append(parts, "INCONCLUSIVE: the search "+sides[i]+" ("+clean.Line(gap, maxWords)+").")
		}
	}
	if x.Gap != "" {
		parts = append(parts, "INCONCLUSIVE: "+clean.Line(x.Gap, maxWords)+".")
	}
	came := len(oneForEachBug(c.New()))
	switch {
	case came > 0 && c.GapA == "":
		parts = append(parts, "NEWLY BROKEN: "+count(came, "new bug")+".")
	case came > 0:
		parts = append(parts, "The search before did not show "+count(came, "bug")+".")
	case parts == nil:
		parts = append(parts, "There is no new bug.")
	}
	if len(c.Went) > 0 && c.GapB == "" {
		parts = append(parts, plural.Either(len(oneForEachBug(c.Went)), "bug is", "bugs are")+" gone.")
	}
	return strings.Join(parts, " ")
}

// oneForEachBug returns the first cause of each bug under the name of that bug, with the count of all.
func oneForEachBug(causes []results.Cause) (all []results.Cause) {
	for _, c := range causes {
		c.Name = cmp.Or(c.Bug, c.Name)
		if i := slices.IndexFunc(all, func(o results.Cause) bool { return o.Name == c.Name }); i >= 0 {
			all[i].Count += c.Count
		} else {
			all = append(all, c)
		}
	}
	return all
}

// CauseLines has a line for each bug of two searches, or for each check that has changed.
func (x *Comparison) CauseLines() (lines []string) {
	c := x.Causes
	if c == nil {
		return x.lines
	}
	list := func(change, unsure, gap string, causes []results.Cause) {
		if gap != "" {
			change = unsure
		}
		for _, one := range oneForEachBug(causes) {
			line := change + ": " + causeWords(one)
			if one.Accepted {
				line += "; accepted"
			}
			if one.Known != nil {
				line += clean.Line("; known as "+one.Known.Label()+" "+one.Known.Address, maxWords)
			}
			lines = append(lines, line)
		}
	}
	list("new", "only after", c.GapA, c.Came)
	list("gone", "only before", c.GapB, c.Went)
	list("still there", "", "", c.Stayed)
	if c.Note != "" {
		lines = append(lines, c.Note)
	}
	return lines
}
