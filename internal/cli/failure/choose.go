package failure

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/cli/kinds"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/program"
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
	stories := failuresAt(path, dirs)
	failed := slices.Sorted(maps.Keys(stories))
	switch len(failed) {
	case 0:
		return "", fmt.Errorf("%s has no failure. To save another run, name its directory", path)
	case 1:
		return failed[0], nil
	}
	var list strings.Builder
	for _, dir := range failed {
		fmt.Fprintf(&list, "\n%s\n  %s", dir, clean.Line(stories[dir], 200))
	}
	return "", fmt.Errorf("%s has %d failures, name one of them:%s", path, len(failed), &list)
}

// failuresAt says what went wrong in each failed run. The answer of a hammer counts before the verdicts of its runs,
// because each lock breaks under a pause, and a run without progress is inconclusive.
func failuresAt(path string, dirs []string) map[string]string {
	stories := map[string]string{}
	for _, part := range kinds.Open(path).Leaves() {
		for _, c := range part.ByBug() {
			if dir := filepath.Join(part.Dir, c.Run); c.Status == results.Failed && slices.Contains(dirs, dir) {
				stories[dir] = cmp.Or(stories[dir], c.Name+": "+c.Words)
			}
		}
	}
	if len(stories) > 0 {
		return stories
	}
	var runs []*results.Assessment
	for _, dir := range dirs {
		if run, err := results.OpenRun(dir); err == nil { // a run without a verdict is no failure
			runs = append(runs, run.Assessment)
		}
	}
	for _, a := range worstRuns(runs) {
		stories[a.Dir] = a.Verdict.Failure().Kind() + ": " + a.Verdict.Failure().Words
	}
	return stories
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
