package report

import (
	"strings"

	"lockchaos/report/clean"
	"lockchaos/results"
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
			parts = append(parts, "INCOMPLETE: search "+string(rune('A'+i))+" ("+clean.Line(gap, maxWords)+").")
		}
	}
	if x.Gap != "" {
		parts = append(parts, "INCOMPLETE: search "+clean.Line(x.Gap, maxWords)+".")
	}
	switch {
	case len(c.New()) > 0 && c.GapA == "":
		parts = append(parts, "NEWLY BROKEN: B has "+count(len(c.New()), "cause")+" that A lacks.")
	case len(c.New()) > 0:
		parts = append(parts, "B has "+count(len(c.New()), "cause")+" that A did not show.")
	case parts == nil:
		parts = append(parts, "B has no new cause.")
	}
	if len(c.Went) > 0 && c.GapB == "" {
		parts = append(parts, count(len(c.Went), "cause")+" went.")
	}
	return strings.Join(parts, " ")
}

// CauseLines has a line for each cause of two searches, or for each check that has changed.
func (x *Comparison) CauseLines() (lines []string) {
	c := x.Causes
	if c == nil {
		return x.lines
	}
	list := func(change, unsure, gap string, causes []results.Cause) {
		if gap != "" {
			change = unsure
		}
		for _, one := range causes {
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
	list("came", "only in B", c.GapA, c.Came)
	list("went", "only in A", c.GapB, c.Went)
	list("stayed", "", "", c.Stayed)
	if c.Note != "" {
		lines = append(lines, c.Note)
	}
	return lines
}
