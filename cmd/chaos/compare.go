package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/explore"
	"lockchaos/internal/nearest"
	"lockchaos/report"
	"lockchaos/report/clean"
	"lockchaos/report/page"
	"lockchaos/results"
	"lockchaos/results/kinds"
	"lockchaos/runner"
)

// compareFormats lists the formats of a comparison, in the order of the help text.
var compareFormats = []struct {
	name  string
	write func(*report.Comparison, io.Writer) error
}{
	{"terminal", (*report.Comparison).Terminal}, {"markdown", (*report.Comparison).Markdown}, {"json", (*report.Comparison).JSON},
	{"html", func(x *report.Comparison, w io.Writer) error { return page.Compare(w, x) }},
}

func compareCommand() *cobra.Command {
	var format, file, failOn, saveTo string
	var names []string
	for _, f := range compareFormats {
		names = append(names, f.name)
	}
	cmd := &cobra.Command{
		Use:   "compare directory directory",
		Short: "Compare two results of the same kind, for example before and after an upgrade",
		Example: "  chaos compare before/ after/ --format markdown -o compare.md\n  chaos compare baseline/ latest --fail-on new\n" +
			"  chaos compare latest latest      # the newest result with the complete one before it",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 {
				return fmt.Errorf("compare needs two directories, such as: chaos compare results/runs/<id> latest (%d given)", len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			format, err := formatOf(cmd, format, file)
			if err != nil {
				return err
			}
			i := slices.Index(names, format)
			if i < 0 {
				return usage(fmt.Errorf("--format %q%s", format, nearest.Instead(format, names)))
			}
			if failOn != "" && failOn != "new" {
				return usage(fmt.Errorf("--fail-on %q: expected new", failOn))
			}
			old, now, err := sidesOf(args[0], args[1])
			if err != nil {
				return usage(err)
			}
			x, err := compare(old, now)
			if err != nil {
				return err
			}
			err = save(cmd.OutOrStdout(), file, func(w io.Writer) error { return compareFormats[i].write(x, w) })
			if err != nil {
				return err
			}
			if saveTo != "" {
				err = saveNewFailures(clean.NewScreen(os.Stderr), x.Failures, saveTo)
			}
			if failOn == "" {
				return err
			}
			if err != nil { // only a new failure has a file, and its exit code matters more
				printError(err)
			}
			return failOnNew(x, old, now)
		},
	}
	cmd.Flags().StringVar(&format, "format", "terminal", strings.Join(names, ", ")+"; the name of the output file can imply it")
	cmd.Flags().StringVar(&failOn, "fail-on", "", "new: end with exit code 1 if the second result has a failure that the first lacks, and with 2 if it is incomplete")
	cmd.Flags().StringVar(&saveTo, "save", "", "a folder that gets one file for each new failure, for chaos replay")
	cmd.Flags().StringVarP(&file, "output", "o", "", "file to write to (default: standard output)")
	return cmd
}

func failOnNew(x *report.Comparison, old, now string) error {
	switch code := x.ExitCode(); {
	case code == results.ExitHarness:
		return harness(fmt.Errorf("--fail-on new: some cells of %s have no result, because their runs failed", now))
	case code == results.ExitInconclusive && x.Missing > 0:
		return &exit{code, fmt.Errorf("--fail-on new: %s is not complete: it lacks %d results of %s", now, x.Missing, old)}
	case code == results.ExitExpected && x.Empty():
		return usage(errors.New("--fail-on new: no scenario has results in both sets, so nothing was compared"))
	default:
		return &exit{code: code}
	}
}

// sidesOf resolves latest in the arguments of compare. It then means a result of the same kind as the other one.
func sidesOf(first, second string) (old, now string, err error) {
	a, unknown := kinds.Gather(first) // after an error, it is latest, or compare reports the error
	newest := func(root string) (string, error) {
		r, err := kinds.Newest(root, func(r *results.Result) bool { return !isRepeat(r) && (unknown != nil || r.Kind == a.Kind) })
		if r == nil || err != nil {
			return results.Latest(root)
		}
		return r.Dir, nil
	}
	now, err = resolveLatest(second, newest)
	if err != nil {
		return "", "", err
	}
	old, err = resolveLatest(first, func(root string) (string, error) { return baseline(root, now) })
	return old, now, err
}

// baseline returns the best result in root to compare another one with. It prefers the same subject, and then a
// complete result.
func baseline(root, other string) (string, error) {
	b, err := kinds.Gather(other)
	if err != nil {
		return "", err
	}
	for _, fits := range []func(*results.Result) bool{
		func(a *results.Result) bool { return a.Series() == b.Series() && a.Complete },
		func(a *results.Result) bool { return a.Series() == b.Series() },
		func(a *results.Result) bool { return a.Kind == b.Kind },
	} {
		a, err := kinds.Newest(root, func(a *results.Result) bool { return fits(a) && !sameFolder(a.Dir, b.Dir) })
		if err != nil {
			return "", err
		}
		if a != nil {
			return a.Dir, nil
		}
	}
	return "", fmt.Errorf("%s has no result to compare with %s (%s)", root, other, b.Title())
}

func sameFolder(a, b string) bool {
	a, errA := filepath.Abs(a)
	b, errB := filepath.Abs(b)
	return errA == nil && errB == nil && a == b
}

// compare compares the results in two directories. The parts of suites are paired by their names.
func compare(old, now string) (*report.Comparison, error) {
	a, errA := kinds.Gather(old)
	b, errB := kinds.Gather(now)
	if err := errors.Join(errA, errB); err != nil {
		return nil, usage(err)
	}
	if a.Parts == nil && b.Parts == nil {
		if !comparableKinds(a.Kind, b.Kind) {
			return nil, usage(fmt.Errorf("%s is a result of chaos %s, but %s of chaos %s: compare two of one kind", old, a.Kind, now, b.Kind))
		}
		return compareLeaves(a, b)
	}
	if err := errors.Join(distinctParts(old, a), distinctParts(now, b)); err != nil {
		return nil, usage(err)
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
			return fmt.Errorf("%s has several results of %s: name one, such as %s (join shards with chaos merge)", path, p.Title(), filepath.Join(path, latest))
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
		return nil, usage(err)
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
		return runsOf(r)
	}
	s, err := runner.OpenSweep(r.Dir)
	if err != nil {
		return nil, readError(err)
	}
	return report.SweepDigest(s), nil
}
