package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/prose"
	"lockchaos/workloads/workload"
)

// This file has the words for the findings of a run.

// wedged reports whether the lock became free, but nobody could get it any more.
func wedged(a *results.Assessment) bool {
	return a.Verdict != nil && slices.ContainsFunc(a.Verdict.Findings, func(f checker.Finding) bool { return f.ID == checker.Wedge })
}

// kinds lists the findings that decide the outcome, by kind and with their number.
func kinds(v *checker.Verdict) string { return tally(v, decides) }

func tally(v *checker.Verdict, which func(checker.Finding) bool) string {
	var parts []string
	for _, kind := range lists.GroupBy(lists.Where(v.Findings, which), checker.Finding.Kind) {
		part := kind.Key
		if n := lists.Sum(kind.Items, checker.Finding.Number); n > 1 {
			part += fmt.Sprintf(" ×%d", n)
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}

// blameWords explains the names in a verdict that a new reader does not understand.
var blameWords = map[string]string{checker.BlameHolder: "worker that continued without the lock", checker.BlameClock: "clock of a worker"}

// Blamed returns the components to blame for the first causes, such as checker.BlameLibrary.
func Blamed(v *checker.Verdict) []string {
	who := map[string]bool{}
	for _, f := range v.Findings {
		if !decides(f) {
			continue
		}
		if f.Follows > 0 { // blame the cause of f, even if the cause itself did no damage
			f = v.Findings[f.Follows-1]
		}
		who[f.Blame] = true
	}
	return slices.Sorted(maps.Keys(who))
}

// BlameWords names each component for a reader.
func BlameWords(blamed []string) []string {
	return lists.Map(blamed, func(name string) string { return cmp.Or(blameWords[name], name) })
}

// LockBug describes the first error of the user's lock (--lock) that a correct lock never makes. It
// returns "" if there is none, or if the story of the run begins with it.
func (t *RunSummary) LockBug() string {
	if t.Lock == "" || t.Verdict == nil {
		return ""
	}
	main := t.Verdict.MainFinding()
	for i, f := range t.Verdict.Findings {
		odd := func(d scenario.Difference) bool { return d.Kind == scenario.Safety && d.Finding == f.ID }
		if !f.LibraryFault() || !slices.ContainsFunc(t.Differences, odd) {
			continue
		}
		if main >= 0 && (i == main || t.Verdict.Findings[main].Follows == i+1) {
			return ""
		}
		return f.Headline() + "; a correct lock never does"
	}
	return ""
}

// tallies lists all findings of a run: those that did damage, those that a guard contained, and extra or missing work.
func (t *RunSummary) tallies() (lines []string) {
	v := t.Verdict
	if v == nil {
		return nil
	}
	if what := kinds(v); what != "" {
		lines = append(lines, "found: "+what)
	}
	if what := tally(v, t.MadeHarmless); what != "" {
		lines = append(lines, fmt.Sprintf("made harmless by the guard: %s; stale operations refused: %d", what, v.Counts.Stale))
	}
	if what := tally(v, t.LedToDamage); what != "" {
		lines = append(lines, "not stopped by the guard: "+what)
	}
	if what := tally(v, func(f checker.Finding) bool { return checker.Cost(f.ID) || f.Contained && t.Guard == workload.None }); what != "" {
		lines = append(lines, fmt.Sprintf("extra or missing work: %s; two workers had the lock for %s ms, none for %s ms", what, millis(v.SeveralHolders), millis(v.NoHolder)))
	}
	return lines
}

// Problems lists the problems of a run except its findings: an error, unexpected results, known
// faults, and reasons why the run proves nothing.
func Problems(t *RunSummary) []string {
	var all []string
	if t.Error != "" {
		all = append(all, "error: "+t.Error)
	}
	for _, d := range t.Differences {
		all = append(all, "not as expected: "+d.Text)
	}
	if len(t.Known) > 0 {
		all = append(all, "a known bug of this lock: "+strings.Join(t.Known, ", "))
	}
	if t.Verdict != nil {
		for _, r := range t.Verdict.Reasons {
			all = append(all, "proves nothing: "+r)
		}
	}
	return all
}

// harm names the damage in a cell, or returns "" if there is none.
func (c *Cell) harm() string {
	if c.Rate.N == 0 {
		return ""
	}
	if i := c.Shown.Verdict.MainFinding(); i >= 0 {
		return c.Shown.Verdict.Findings[i].ID
	}
	return ""
}

// happened says what happened in the trials of a cell.
func (c *Cell) happened() string {
	t, s, blame := c.Shown, c.Mark, ""
	if words := t.prevented(); words != "" {
		return words
	}
	if c.Rate.N == 0 {
		s = t.Outcome()
		if n := c.troubled(); n > 0 && len(c.Runs) > 1 {
			s += fmt.Sprintf(", in %d of %d trials", n, len(c.Runs))
		}
	} else if harm := c.harm(); harm != "" {
		s = violated + " (" + harm + ")"
		if t.Blame != "" {
			blame = ". Blame: " + t.Blame
		}
		if c.Rate.Of > 1 {
			s += fmt.Sprintf(", in %d of %d trials", c.Rate.N, c.Rate.Of)
		}
	}
	if words := t.LockBug(); words != "" {
		s = words + ". " + prose.Capital(s)
	}
	switch {
	case t.held && c.Guard != workload.None:
		return s + ": the lock failed, but the guard prevented damage"
	case c.Rate.N > 0 && t.Story != "" && t.Verdict.Steps != nil: // the steps follow
		s += ": " + t.Gist
	case t.Story != "":
		s += ": " + t.Story
	}
	return s + blame
}
