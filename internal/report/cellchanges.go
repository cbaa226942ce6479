package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/stats"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

// NewComparison compares two sets of runs.
func NewComparison(a, b *Digest) *Comparison {
	x := &Comparison{A: a.Headline, B: b.Headline, pairing: byCells}
	var others []*Change // changed, without a new problem
	for _, c := range Changes(a, b) {
		if c.A != nil && c.B != nil {
			x.Compared++
			if stats.Fisher(stats.NewRate(0, c.A.Rate.Of), stats.NewRate(c.B.Rate.Of, c.B.Rate.Of)) > 1-stats.Confidence {
				x.Few++
			}
		}
		if c.A != nil && b.Missing != "" {
			x.Missing += max(0, c.A.trials()-c.B.trials())
		}
		switch {
		case (c.A == nil || c.B == nil) && !c.New():
			x.Alone = append(x.Alone, c)
		case c.changed() && !c.New():
			others = append(others, c)
		case c.changed():
			x.Changed = append(x.Changed, c)
		default:
			x.Same = append(x.Same, c)
		}
		if c.New() {
			x.New++
			x.Failures = append(x.Failures, c.failure())
		}
		if c.B != nil && c.B.Mark == "error" {
			x.Failed++
		}
	}
	x.Changed = append(x.Changed, others...)
	if x.Missing > 0 {
		x.gaps = append(x.gaps, "the second set lacks "+count(x.Missing, "result")+" of the first")
	}
	if x.Failed > 0 {
		x.gaps = append(x.gaps, count(x.Failed, "test")+" ended with an error")
	}
	return x
}

// trials returns the number of trials of a cell. c is nil if the cell was not run.
func (c *Cell) trials() int {
	if c == nil {
		return 0
	}
	return c.Rate.Of + c.Unclear
}

// notes names some of the cells that exist in only one set, in a line for each set. It also says
// how many cells had too few trials.
func (x *Comparison) notes() []string {
	var notes, a, b []string
	for _, c := range x.Alone {
		name := clean.Line(c.name(), maxName)
		if c.A == nil {
			a = append(a, name)
		} else {
			b = append(b, name)
		}
	}
	for i, cells := range [][]string{a, b} {
		if len(cells) > 0 {
			shown := cells
			if n := len(cells) - 3; n > 1 {
				shown = append(cells[:3:3], fmt.Sprintf("%d more", n))
			}
			notes = append(notes, fmt.Sprintf("%s: not run in %s: %s.", sides[i], count(len(cells), "test"), strings.Join(shown, "; ")))
		}
	}
	if len(x.Dropped) > 0 {
		notes = append(notes, "after: not run: "+clean.Line(strings.Join(x.Dropped, "; "), maxWords)+".")
	}
	if x.onRates != "" {
		notes = append(notes, x.onRates)
	} else if x.Few > 0 {
		notes = append(notes, "Too few trials to compare how often "+plural.Either(x.Few, "test has a violation", "tests have a violation")+": raise --trials in both sets, to 4 or more.")
	}
	return notes
}

// Story describes the result of a cell in one of the sets. c is nil if the cell was not run.
func (c *Cell) Story() string {
	if c == nil {
		return "not run"
	}
	s := c.rateWords()
	if found := strings.Join(c.kinds(), ", "); found != "" {
		s += "; found: " + found
	}
	return s
}

// Note says whether the cell is newly violated, or whether the change of its rate is significant.
// It returns "" if the cell exists in only one set and has no new problem.
func (c *Change) Note() string {
	switch {
	case c.newlyViolated() && c.Significant:
		return fmt.Sprintf("NEWLY BROKEN, and the change of the rate is significant (p = %.2g)", c.P)
	case c.newlyViolated():
		return "NEWLY BROKEN: no trial had a violation before"
	case c.New():
		return "NEWLY NOT AS EXPECTED"
	case c.A == nil || c.B == nil:
		return ""
	case c.Significant:
		return fmt.Sprintf("a SIGNIFICANT change of the rate (Fisher's exact test, p = %.2g, corrected for the number of tests)", c.P)
	case c.P <= 1-stats.Confidence:
		return fmt.Sprintf("not significant: p = %.2g alone, but with this many tests it can be chance", c.P)
	}
	return fmt.Sprintf("the change of the rate is not significant (Fisher's exact test, p = %.2g)", c.P)
}

// Change compares one cell of two sets of runs.
type Change struct {
	System, Guard, Column string
	A, B                  *Cell // nil if the set has no such cell
	// P is the p-value of Fisher's exact test for the rate of violations.
	P float64
	// Significant is set if P is significant at the 5 % level after Holm's correction for the number
	// of compared cells.
	Significant bool
}

// Changes pairs the cells of two digests. The cells of a come first, in their order. If each digest has one lock
// system that the other lacks, such as two versions of a user's lock, it compares these two.
func Changes(a, b *Digest) []*Change {
	type key struct{ system, guard, column string }
	by := map[key]*Change{}
	var all []*Change
	namesA, namesB := a.namesIn(b), map[string]string{}
	if one, other := onlyIn(a.systems(), b.systems()), onlyIn(b.systems(), a.systems()); len(namesA) == 0 && len(one) == 1 && len(other) == 1 {
		both := fmt.Sprintf("%s (before) and %s (after)", one[0], other[0])
		namesA[one[0]], namesB[other[0]] = both, both
	}
	take := func(d *Digest, names map[string]string, put func(*Change, *Cell)) {
		for _, c := range d.Cells {
			k := key{cmp.Or(names[c.System], c.System), c.Guard, c.Column}
			if by[k] == nil {
				by[k] = &Change{System: k.system, Guard: c.Guard, Column: c.Column, P: 1}
				all = append(all, by[k])
			}
			put(by[k], c)
		}
	}
	take(a, namesA, func(x *Change, c *Cell) { x.A = c })
	take(b, namesB, func(x *Change, c *Cell) { x.B = c })
	var tested []*Change
	for _, x := range all {
		if x.A != nil && x.B != nil {
			x.P = stats.Fisher(x.A.Rate, x.B.Rate)
			tested = append(tested, x)
		}
	}
	slices.SortStableFunc(tested, func(x, y *Change) int { return cmp.Compare(x.P, y.P) })
	for i, x := range tested { // Holm's method stops at the first cell that is not significant
		if x.P*float64(len(tested)-i) > 1-stats.Confidence {
			break
		}
		x.Significant = true
	}
	return all
}

// namesIn maps each lock system of d to its name in another digest, if the same command has another name there.
func (d *Digest) namesIn(other *Digest) map[string]string {
	names, theirs := map[string]string{}, other.systemsByLock()
	for lock, system := range d.systemsByLock() {
		if name := theirs[lock]; name != "" && name != system {
			names[system] = name
		}
	}
	return names
}

// systemsByLock returns the lock system for each value of --lock, in each world.
func (d *Digest) systemsByLock() map[[2]string]string {
	systems := map[[2]string]string{}
	for _, q := range d.Questions {
		for _, c := range q.Cells {
			if t := c.Shown; t != nil && t.Lock != "" {
				systems[[2]string{t.Lock, t.World}] = c.System
			}
		}
	}
	return systems
}

// systems returns the lock systems, in the order of their cells.
func (d *Digest) systems() (names []string) {
	for _, c := range d.Cells {
		names = lists.AppendNew(names, c.System)
	}
	return names
}

// New reports whether the cell has a new problem. Either it is newly violated, or it had no unexpected result in A
// and now fails: with a violation, or with another finding that A lacks, such as a lock that nobody can get.
func (c *Change) New() bool {
	newlyUnexpected := c.B != nil && c.B.Unexpected && (c.A == nil || !c.A.Unexpected)
	return c.newlyViolated() || newlyUnexpected && (c.B.Mark == violated || c.failsWithNewFinding())
}

func (c *Change) failsWithNewFinding() bool {
	isNew := func(kind string) bool { return c.A == nil || !slices.Contains(c.A.kinds(), kind) }
	return slices.ContainsFunc(c.B.Runs, (*RunSummary).fails) && slices.ContainsFunc(c.B.kinds(), isNew)
}

// fails reports whether a run is proved to differ from its scenario.
func (t *RunSummary) fails() bool {
	return t.ExitCode() == results.ExitUnexpected || t.ExitCode() == results.ExitAvailability
}

const violated = string(checker.Violated)

// newlyViolated reports whether the cell is violated in some trial of B, but in none of A.
func (c *Change) newlyViolated() bool {
	return c.A != nil && c.B != nil && c.A.Rate.Of > 0 && c.A.Mark != violated && c.B.Mark == violated
}

// changed reports whether the cell differs between the two sets.
func (c *Change) changed() bool {
	return c.A == nil || c.B == nil || c.A.Mark != c.B.Mark || c.A.Rate.N*c.B.Rate.Of != c.B.Rate.N*c.A.Rate.Of ||
		c.A.Unexpected != c.B.Unexpected || !slices.Equal(c.A.kinds(), c.B.kinds())
}

// kinds returns the kinds of findings in all trials of a cell.
func (c *Cell) kinds() []string {
	all := slices.Clone(c.found)
	for _, t := range c.Runs {
		if t.Verdict == nil {
			continue
		}
		for _, f := range t.Verdict.Findings {
			if f.ID != checker.NoConclusion && !f.Excused {
				all = append(all, f.Kind())
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}
