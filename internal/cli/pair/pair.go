// Package pair compares two saved results of any kind.
package pair

import (
	"errors"
	"fmt"
	"path/filepath"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
)

// Compare compares the results in two directories. The parts of suites are paired by their names.
func Compare(old, now string) (*report.Comparison, error) {
	a, errA := resultstore.Gather(old)
	b, errB := resultstore.Gather(now)
	if err := errors.Join(errA, errB); err != nil {
		return nil, exit.Usage(err)
	}
	if a.Parts == nil && b.Parts == nil && !comparableKinds(a.Kind, b.Kind) {
		return nil, exit.Usage(fmt.Errorf("%s is a result of chaos %s, but %s of chaos %s: compare two of one kind", old, a.Kind, now, b.Kind))
	}
	if err := errors.Join(distinctParts(old, a), distinctParts(now, b)); err != nil {
		return nil, exit.Usage(err)
	}
	x, err := resultstore.Compare(a, b, show.RunsOf)
	if _, hasCode := errors.AsType[*exit.Error](err); err != nil && !hasCode {
		return nil, exit.Usage(err)
	}
	return x, err
}

// comparableKinds allows the unknown kind of a result without data.
func comparableKinds(a, b results.Kind) bool {
	hasCells := func(k results.Kind) bool { return k == results.KindRun || k == results.KindSweep }
	return a == b || a == "" || b == "" || hasCells(a) && hasCells(b)
}

func distinctParts(path string, r *results.Result) error {
	for _, p := range r.Leaves() {
		if resultstore.PartLike(r, p) != p {
			return fmt.Errorf("%s has several results of %s: name one, such as %s (join shards with chaos merge)", path, p.Title(), filepath.Join(path, call.Latest))
		}
	}
	return nil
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
