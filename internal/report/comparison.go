package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

// Comparison has the changes between two results, A and B. CompareChecks, NewComparison and CompareCauses only pair
// their items, and record the failures, gaps and other changes. The headline, the exit code and all formats follow from those.
type Comparison struct {
	A, B string // the headline of each set
	// Changed holds the cells that differ, and Same the cells that do not. Alone holds the cells that
	// exist in only one set, except those with a new problem.
	Changed, Same, Alone []*Change
	New                  int // number of cells with a new problem; they come first in Changed
	Compared             int // number of cells that are in both sets
	Failed               int // number of cells of B whose runs failed
	Few                  int // number of compared cells with too few trials for a significant difference
	Missing              int // number of trials of A that do not exist in B because B is incomplete
	// Causes is set if A and B are searches. They then have no cells.
	Causes *results.SearchChanges
	// Parts has a comparison for each part of B, if A or B is a suite with parts. Each has a Title.
	Parts []*Comparison
	Title string
	// Dropped has the titles of the parts that only A has.
	Dropped []string
	// Gap names a result that is incomplete, and says why.
	Gap string
	// Failures lists all new failures, also those of the parts.
	Failures []Failure
	// Revealed counts the failures that only the newer release of chaos could show. They are not new.
	Revealed int

	pairing  pairing
	lines    []changeLine // the checks or bugs that have changed
	gaps     []string     // the reasons beside Gap why a new failure may be hidden
	remarks  []string     // the last sentences of the headline
	onRates  string       // says what the rates cannot show
	unpaired []string     // the locks that only one hammer has
	// In B, the lock replacement has taken the place of the lock replaced. Otherwise both are "".
	replaced, replacement string
}

// pairing says which items of two results a comparison pairs.
type pairing int

const (
	byChecks pairing = iota // also by the parts of suites
	byCells
	byCauses
)

// wordsOf has the plural for A and B, the noun for a new failure, and the sentences for no new failure and for no common item.
var wordsOf = map[pairing]struct{ sides, failure, notWorse, empty string }{
	byChecks: {"results", "new failure", "Nothing is newly broken.", "Nothing was compared: no check is in both results."},
	byCells:  {"sets of runs", "test", "Nothing is newly broken.", "Nothing was compared: no test is in both sets."},
	byCauses: {"searches", "new bug", "There is no new bug.", ""},
}

// sides has the words for A and B in the output.
var sides = [2]string{"before", "after"}

// Against notes whether the second result is incomplete or inconclusive. It may then hide a new failure.
func (x *Comparison) Against(b *results.Result) {
	saidAlready := x.Missing > 0 || x.Causes != nil && x.Causes.GapB != ""
	open := slices.IndexFunc(b.Checks, func(c results.Check) bool { return c.Status == results.Unanswered })
	switch {
	case saidAlready:
	case !b.Complete:
		x.Gap = "the result after (" + b.Gap + ")"
	case open >= 0 && b.ExitCode != results.ExitExpected:
		x.Gap = "the result after (no result for " + checkWords(b.Checks[open]) + ")"
	}
}

// AddPart adds the comparison of one part of a suite.
func (x *Comparison) AddPart(title string, part *Comparison) {
	part.Title = title
	x.Parts = append(x.Parts, part)
	x.Compared += part.Compared
	x.Revealed += part.Revealed
	for _, f := range part.Failures {
		f.Part = title
		x.Failures = append(x.Failures, f)
	}
}

// ExitCode is 1 for a new failure. Otherwise it is 70 if runs of B failed, and 2 if a gap may hide a new failure.
func (x *Comparison) ExitCode() int {
	code := results.ExitExpected
	switch {
	case len(x.Failures) > 0:
		code = results.ExitUnexpected
	case x.Failed > 0:
		code = results.ExitHarness
	case x.Missing > 0 || x.Gap != "":
		code = results.ExitInconclusive
	case x.Causes != nil:
		code = x.Causes.ExitCode()
	}
	for _, p := range x.Parts {
		code = results.Worse(code, p.ExitCode())
	}
	return code
}

// Empty reports whether A and B have nothing in common that could be compared.
func (x *Comparison) Empty() bool {
	return x.Compared == 0 && x.Causes == nil && !slices.ContainsFunc(x.Parts, func(p *Comparison) bool { return !p.Empty() })
}

// Headline says what is newly broken, and what may hide a new failure.
func (x *Comparison) Headline() string {
	words, alone := x.problems(), x.notCompared()
	switch {
	case words != nil:
	case x.Empty():
		return wordsOf[x.pairing].empty
	case len(alone) > 0:
		words = append(words, "No lock that is in both results has got worse.")
	default:
		words = append(words, wordsOf[x.pairing].notWorse)
	}
	if x.pairing == byCells {
		words = slices.Insert(words, 0, fmt.Sprintf("%s compared, %d the same in both.", count(x.Compared, "test"), len(x.Same)))
	}
	if x.Revealed > 0 {
		words = append(words, "A newer release of chaos has revealed "+count(x.Revealed, "failure")+" that the earlier result could not show.")
	}
	if len(alone) > 0 {
		words = append(words, "Not compared, because only one result has "+plural.Word(len(alone), "it", "them")+": "+clean.Line(strings.Join(alone, "; "), maxWords)+".")
	}
	return strings.Join(append(words, x.remarks...), " ")
}

// problems has a sentence for each kind of new failure, and for each gap.
func (x *Comparison) problems() (words []string) {
	unexpected := x.New - lists.Count(x.Changed[:x.New], (*Change).newlyViolated)
	if n := len(x.Failures) - unexpected; n > 0 {
		words = append(words, "NEWLY BROKEN: "+count(n, wordsOf[x.pairing].failure)+".")
	}
	if unexpected > 0 {
		words = append(words, "NEWLY NOT AS EXPECTED: "+count(unexpected, "test")+".")
	}
	var open []string
	for _, p := range x.Parts {
		if code := p.ExitCode(); code != results.ExitExpected && code != results.ExitUnexpected {
			open = append(open, p.Title)
		}
	}
	for _, gap := range append(slices.Clone(x.gaps), cmp.Or(strings.Join(open, "; "), x.Gap)) {
		if gap != "" {
			words = append(words, "INCONCLUSIVE: "+clean.Line(gap, maxWords)+".")
		}
	}
	return words
}

// onlyIn returns the values that the others lack.
func onlyIn(values, others []string) []string {
	return slices.DeleteFunc(slices.Clone(values), func(v string) bool { return slices.Contains(others, v) })
}
