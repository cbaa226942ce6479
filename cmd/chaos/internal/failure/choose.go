package failure

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/program"
	"lockchaos/results"
	"lockchaos/scenario"
)

// Offer says how to save the first of the worst runs as one file.
func Offer(out io.Writer, runs []*results.Assessment) {
	if failed := worstRuns(runs); len(failed) > 0 {
		slices.SortStableFunc(failed, func(a, b *results.Assessment) int { return harm(b.Verdict) - harm(a.Verdict) })
		name := FileWord(filepath.Base(failed[0].Scenario)) + Extension
		fmt.Fprintf(out, "to share a failure as one file: %s report %s -o %s\n", program.Name(), program.Quote(failed[0].Dir), name)
	}
}

// harm ranks a failure: wrong data is worse than a broken run, and that is worse than a bug in a safe run.
func harm(v *checker.Verdict) int {
	switch {
	case v.Resource == checker.Violated:
		return 2
	case v.Outcome == checker.Violated:
		return 1
	}
	return 0
}

// worstRuns returns the unexpected failures, or all failures if each is expected.
func worstRuns(runs []*results.Assessment) []*results.Assessment {
	failed := slices.DeleteFunc(slices.Clone(runs), func(a *results.Assessment) bool { return !hasFailed(a) || a.Dir == "" || a.Canary })
	if !slices.ContainsFunc(failed, func(a *results.Assessment) bool { return !a.AsExpected }) {
		return failed
	}
	return slices.DeleteFunc(failed, func(a *results.Assessment) bool { return a.AsExpected })
}

// RunAt returns the only run at or below path, or the only one that has failed.
func RunAt(path string) (string, error) {
	dirs, err := results.Runs(path)
	if err != nil {
		return "", err
	}
	if len(dirs) == 1 {
		return dirs[0], nil
	}
	var runs []*results.Assessment
	for _, dir := range dirs {
		if run, err := results.OpenRun(dir); err == nil { // a run without a verdict is no failure
			runs = append(runs, run.Assessment)
		}
	}
	var failed []string
	for _, a := range worstRuns(runs) {
		failed = append(failed, a.Dir)
	}
	switch len(failed) {
	case 0:
		return "", fmt.Errorf("%s has no failure. To save another run, name its directory", path)
	case 1:
		return failed[0], nil
	}
	return "", fmt.Errorf("%s has %d failures, name one of them:\n%s", path, len(failed), strings.Join(failed, "\n"))
}

func hasFailed(a *results.Assessment) bool {
	if a.Verdict == nil || a.Replaced {
		return false
	}
	f := a.Verdict.Failure()
	return f != nil && (a.Verdict.Outcome == checker.Violated || f.LibraryFault() || !a.AsExpected)
}

func FileWord(text string) string {
	return strings.Join(strings.FieldsFunc(scenario.Word(text), func(r rune) bool { return r == '-' }), "-")
}
