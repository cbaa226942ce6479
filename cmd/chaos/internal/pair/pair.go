// Package pair compares two saved results of any kind.
package pair

import (
	"errors"
	"fmt"
	"path/filepath"

	"lockchaos/cmd/chaos/internal/call"
	"lockchaos/cmd/chaos/internal/exit"
	"lockchaos/cmd/chaos/internal/show"
	"lockchaos/explore"
	"lockchaos/report"
	"lockchaos/results"
	"lockchaos/results/kinds"
	"lockchaos/runner"
)

// Compare compares the results in two directories. The parts of suites are paired by their names.
func Compare(old, now string) (*report.Comparison, error) {
	a, errA := kinds.Gather(old)
	b, errB := kinds.Gather(now)
	if err := errors.Join(errA, errB); err != nil {
		return nil, exit.Usage(err)
	}
	if a.Parts == nil && b.Parts == nil {
		if !comparableKinds(a.Kind, b.Kind) {
			return nil, exit.Usage(fmt.Errorf("%s is a result of chaos %s, but %s of chaos %s: compare two of one kind", old, a.Kind, now, b.Kind))
		}
		return compareLeaves(a, b)
	}
	if err := errors.Join(distinctParts(old, a), distinctParts(now, b)); err != nil {
		return nil, exit.Usage(err)
	}
	x := &report.Comparison{A: report.AnswerWords(a), B: report.AnswerWords(b), Parts: []*report.Comparison{}}
	for _, leaf := range b.Leaves() {
		part, err := compareLeaves(partLike(a, leaf), leaf)
		if err != nil {
			return nil, err
		}
		x.AddPart(leaf.Title(), part)
	}
	for _, leaf := range a.Leaves() {
		if partLike(b, leaf) == nil {
			x.Dropped = append(x.Dropped, leaf.Title())
		}
	}
	x.Against(b)
	return x, nil
}

// comparableKinds allows the unknown kind of a result without data.
func comparableKinds(a, b results.Kind) bool {
	hasCells := func(k results.Kind) bool { return k == results.KindRun || k == results.KindSweep }
	return a == b || a == "" || b == "" || hasCells(a) && hasCells(b)
}

// partLike returns the first part of r that answers the same question as another one, or nil.
func partLike(r, other *results.Result) *results.Result {
	for _, p := range r.Leaves() {
		if p.Kind == other.Kind && (p.Kind == results.KindRun || p.Title() == other.Title()) {
			return p
		}
	}
	return nil
}

func distinctParts(path string, r *results.Result) error {
	for _, p := range r.Leaves() {
		if partLike(r, p) != p {
			return fmt.Errorf("%s has several results of %s: name one, such as %s (join shards with chaos merge)", path, p.Title(), filepath.Join(path, call.Latest))
		}
	}
	return nil
}

// ownComparisons has the comparisons that say more about a kind than its checks do.
var ownComparisons = map[results.Kind]func(a, b *results.Result) (*report.Comparison, error){
	results.KindRun:     compareCells,
	results.KindSweep:   compareCells,
	results.KindExplore: compareCauses,
}

// compareLeaves compares two results without parts. a may be nil. An incomplete result may lack files, and is then
// compared by its checks.
func compareLeaves(a, b *results.Result) (*report.Comparison, error) {
	own := ownComparisons[b.Kind]
	if own == nil || a == nil {
		return report.CompareChecks(a, b), nil
	}
	x, err := own(a, b)
	if err != nil && (!a.Complete || !b.Complete) {
		return report.CompareChecks(a, b), nil
	}
	if err == nil {
		x.Against(b)
	}
	return x, err
}

func compareCauses(a, b *results.Result) (*report.Comparison, error) {
	causes, err := explore.Compare(a.Dir, b.Dir)
	if err != nil {
		return nil, exit.Usage(err)
	}
	return report.CompareCauses(causes, b), nil
}

func compareCells(a, b *results.Result) (*report.Comparison, error) {
	old, err := cellsOf(a)
	if err != nil {
		return nil, err
	}
	now, err := cellsOf(b)
	if err != nil {
		return nil, err
	}
	return report.NewComparison(old, now), nil
}

func cellsOf(r *results.Result) (*report.Digest, error) {
	if r.Kind != results.KindSweep {
		return show.RunsOf(r)
	}
	s, err := runner.OpenSweep(r.Dir)
	if err != nil {
		return nil, exit.OfReading(err)
	}
	return report.SweepDigest(s), nil
}

func FailOnNew(x *report.Comparison, old, now string) error {
	switch code := x.ExitCode(); {
	case code == results.ExitHarness:
		return exit.Harness(fmt.Errorf("--fail-on new: some tests of %s have no result, because their runs failed", now))
	case code == results.ExitInconclusive && x.Missing > 0:
		return exit.With(code, fmt.Errorf("--fail-on new: %s is not complete: it lacks %d results of %s", now, x.Missing, old))
	case code == results.ExitExpected && x.Empty():
		return exit.Usage(errors.New("--fail-on new: no scenario has results in both sets, so nothing was compared"))
	default:
		return exit.Quietly(code)
	}
}
