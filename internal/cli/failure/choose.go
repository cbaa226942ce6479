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
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/nearest"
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

// Choose returns the run at or below path that goes into a failure file, and the kind of incident that the file is
// about, or "". kind is the user's choice, or "". A hammer without a failed check gives its most telling violation.
func Choose(path, kind string) (dir, incident string, err error) {
	dirs, err := results.Runs(path)
	if err != nil {
		return "", "", err
	}
	if len(dirs) == 1 {
		return dirs[0], kind, nil
	}
	result := resultstore.Open(path)
	stories := failedChecks(result, dirs)
	if kind != "" || len(stories) == 0 {
		all, err := incidentsOfHammers(result, dirs)
		if err != nil {
			return "", "", err
		}
		if len(all) > 0 {
			failed := slices.DeleteFunc(slices.Clone(all), func(x hammer.Violation) bool { return stories[x.Run] == "" })
			x, err := ofKind(append(failed, all...), kind)
			return x.Run, x.Kind, err
		}
	}
	if len(stories) == 0 {
		stories = failedRuns(dirs)
	}
	dir, err = onlyFailure(path, stories)
	return dir, kind, err
}

// incidentsOfHammers returns the bugs and then the violations that the hammers of a result have in one of dirs.
func incidentsOfHammers(result *results.Result, dirs []string) (all []hammer.Violation, err error) {
	for _, part := range result.Leaves() {
		if part.Kind != results.KindHammer || part.Unended {
			continue
		}
		for _, c := range part.Checks {
			if c.Incident != "" {
				all = append(all, hammer.Violation{Kind: c.Incident, Run: filepath.Join(part.Dir, c.Run)})
			}
		}
		r, err := hammer.Open(part.Dir)
		if err != nil {
			return nil, err
		}
		all = append(all, r.Violations()...)
	}
	return slices.DeleteFunc(all, func(x hammer.Violation) bool { return !slices.Contains(dirs, x.Run) }), nil
}

// ofKind returns the first violation of a kind, or the very first for "".
func ofKind(all []hammer.Violation, kind string) (hammer.Violation, error) {
	var names []string
	for _, x := range all {
		names = append(names, x.Kind)
	}
	if i := hammer.IndexOfIncident(names, cmp.Or(kind, names[0])); i >= 0 {
		return all[i], nil
	}
	slices.Sort(names)
	return hammer.Violation{}, input.BadValue("incident", "%q%s", kind, nearest.Instead(kind, slices.Compact(names)))
}

// onlyFailure returns the only run that has a story.
func onlyFailure(path string, stories map[string]string) (string, error) {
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

// failedChecks says what went wrong in each run that has failed a check. These count before the verdicts of the runs,
// because each lock breaks under a pause, and a run without progress is inconclusive.
func failedChecks(result *results.Result, dirs []string) map[string]string {
	stories := map[string]string{}
	for _, part := range result.Leaves() {
		for _, c := range part.ByBug() {
			if dir := filepath.Join(part.Dir, c.Run); c.Status == results.Failed && slices.Contains(dirs, dir) {
				stories[dir] = cmp.Or(stories[dir], c.Title()+": "+c.Words)
			}
		}
	}
	return stories
}

// failedRuns says what went wrong in each of the worst runs.
func failedRuns(dirs []string) map[string]string {
	stories := map[string]string{}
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
