package report

import (
	"cmp"
	"slices"
	"strings"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/clean"
)

// revealed marks a failure that the trials of the earlier release could not show.
const revealed = "revealed by the newer release"

// searchedLess is the gap for a failure that either the newer release or a change of the lock can explain.
const searchedLess = "the result before (an earlier release searched less, and with another version or other settings: repeat it)"

// CompareChecks pairs the checks of two results of any kind by their names. a is nil if there is no first result.
func CompareChecks(a, b *results.Result) *Comparison {
	a = cmp.Or(a, &results.Result{Answer: "not run", Complete: true})
	x := &Comparison{A: AnswerWords(a), B: AnswerWords(b)}
	x.pairLocks(a, b)
	was := map[string]results.Check{}
	for _, c := range a.Checks {
		was[c.Name] = c
	}
	fails := func(s results.Status) bool { return s == results.Failed || s == results.Known }
	for _, c := range b.Checks {
		old := was[x.formerName(c.Name, c.Lock)]
		before := old.Status
		paired := (before == results.Passed || fails(before)) && c.Status != results.Unanswered
		if paired {
			x.Compared++
		}
		isNew := fails(c.Status) && before == results.Passed || c.Status == results.Failed && !paired && a.Complete
		mayBeRevealed := isNew && 0 < len(a.Checks) && a.Method < b.Method && !slices.Contains(x.unpaired, c.Lock)
		change := ""
		switch {
		case mayBeRevealed && !x.isReplaced(c.Lock) && slices.Equal(a.Libraries, b.Libraries) && (!paired || old.Tested == c.Tested):
			change = revealed
			x.Revealed++
		case mayBeRevealed:
			change, x.Gap = "only after", searchedLess
		case c.Disturbed && before == results.Passed:
			change, x.Gap = "changed", c.Name+" has failed only in trials that the busy machine disturbed: repeat the test"
		case isNew:
			f := failureOf(b, c)
			f.IsRare = !paired && isRare(c)
			if paired && old.Words != "" {
				f.Words = strings.TrimSuffix(f.Words, ".") + ". Before: " + clean.Line(old.Words, maxWords)
			}
			x.fail(sizeOfOutcome, "new", f)
			continue
		case c.Status == results.Failed && !paired:
			change, x.Gap = "only after", "the result before ("+a.Gap+")"
		case c.Status == results.Passed && fails(before):
			change, c.Words = "gone", ""
		case c.Status == results.Failed:
			change = "still there"
		default:
			continue
		}
		x.list(cmp.Or(map[string]float64{"still there": sizeOfNoChange}[change], sizeOfOutcome), change+": "+checkWords(c))
	}
	x.compareCells(a, b)
	x.compareRates(a, b)
	x.compareOutages(a, b)
	if !a.Complete && x.Compared == 0 {
		x.Gap = "the result before (" + a.Gap + ")"
	}
	if a.Rates != nil && b.Rates != nil && hasRandomFaults(a) != hasRandomFaults(b) {
		x.Gap = "one result has scripted faults, and the other has random faults"
	}
	x.Against(b)
	return x
}
