package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/checker"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/report"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/input"
)

const checkHelp = `check judges saved runs again with the rules of this version of chaos, and replaces their saved verdicts. It reads the history of each run, which is the log of all its events, so it needs no servers.

For a result of chaos hammer, check also recomputes the table, the bugs and the exit code. Runs whose histories were not saved keep their old counts.

Name the directory of a result or of one run, or a history file. The word "latest" stands for the newest result in results/runs.`

func checkCommand() *cobra.Command {
	verbose := false
	cmd := &cobra.Command{
		Use:     "check run-directory | history ...",
		Short:   "Judge saved runs again, and save the new verdicts",
		Long:    checkHelp + seeManual("nightly"),
		Example: `  chaos check latest`,
		Args:    needsArgs("the file of a history, or a directory with results", 0),
		RunE: func(cmd *cobra.Command, args []string) error {
			var all []*results.Assessment
			var errs error
			for _, arg := range args {
				as, err := check(cmd.Context(), arg)
				all = append(all, as...)
				errs = errors.Join(errs, err)
				if cmd.Context().Err() != nil {
					break
				}
			}
			errs = errors.Join(errs, exit.Harness(results.SaveTrustByBatch(all)))
			uncounted := all // a hammer decides the exit code for its runs
			if errs == nil { // a run without a new verdict would be missing from the counts
				c := recounter{out: cmd.OutOrStdout(), runs: slices.Clone(all)}
				found, _, _ := resultstore.Find(args...) // check has read these paths
				for _, r := range found {
					_, err := c.recount(r)
					errs = errors.Join(errs, exit.OfReading(err))
				}
				uncounted = c.runs
			}
			if !verbose {
				all = uncounted
			}
			if len(all) > 0 {
				if err := showVerdict(cmd.OutOrStdout(), all, verbose); err != nil {
					return exit.Harness(err)
				}
			}
			if kept := slices.DeleteFunc(slices.Clone(all), func(a *results.Assessment) bool { return !a.Kept }); len(kept) > 0 {
				fmt.Fprintf(cmd.OutOrStdout(), "\nNot judged again: %d of %d runs. Their histories (version 1) have no record of the servers.\nThey keep their saved verdicts, and their files are unchanged.\n", len(kept), len(all))
			}
			code := worstExitCode(uncounted)
			for _, r := range notPassed(args...) {
				words, own := "did not pass: "+r.Answer, r.ExitCode
				if !r.Complete {
					words, own = "is unfinished: "+r.Gap, results.ExitInconclusive
				}
				fmt.Fprintf(clean.NewScreen(cmd.OutOrStdout()), "\n%s %s\n", r.Dir, words)
				code = results.Worse(code, own)
			}
			if errs != nil {
				return errs
			}
			return exit.Quietly(code)
		},
	}
	cmd.Flags().BoolVarP(&verbose, "verbose", "v", false, "print the table of all verdicts, and what happened in each run with a violation")
	return cmd
}

// notPassed returns the results at or below the paths that do not pass even if each saved run is as expected: the
// unfinished ones, and the failed experiments, whose runs expect any outcome.
func notPassed(paths ...string) (all []*results.Result) {
	found, _, _ := resultstore.Find(paths...) // check reports a path that cannot be read
	for _, r := range found {
		if !r.Complete {
			all = append(all, r)
			continue
		}
		for _, part := range r.Leaves() {
			if resultstore.Of(part.Kind).Whole && part.ExitCode != results.ExitExpected {
				all = append(all, part)
			}
		}
	}
	return all
}

// showVerdict prints the results of the judged runs.
func showVerdict(out io.Writer, all []*results.Assessment, verbose bool) error {
	runs := make([]*results.Saved, len(all))
	for i, a := range all {
		s, err := results.OpenRun(a.Dir)
		if err != nil { // a single history has no run directory
			s = &results.Saved{}
		}
		s.Assessment = a
		runs[i] = s
	}
	if err := show.Print(out, report.NewDigest(runs), verbose); err != nil {
		return err
	}
	for _, s := range runs {
		if s.Manifest != nil && s.Verdict != nil && s.Verdict.TwoHolders() && s.Manifest.IsOfHammer() {
			fmt.Fprintf(out, "%s had two holders: %s\n", clean.Text(s.Assessment.Key.String()), strings.Join(s.Verdict.Causes(), ", "))
		}
	}
	return nil
}

// check judges all runs at or below a path, or a single history file.
func check(ctx context.Context, path string) ([]*results.Assessment, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, exit.Usage(err)
	}
	switch m := info.Mode(); {
	case m.IsDir():
	case !m.IsRegular():
		return nil, exit.Usage(fmt.Errorf("%s: expected a run directory or a history file", path))
	case filepath.Ext(path) == ".json":
		return nil, exit.Usage(fmt.Errorf("%s is not a history: name the directory of the run", path))
	case !hasManifest(path):
		return judgeFile(ctx, path)
	default:
		path = filepath.Dir(path)
	}
	dirs, err := results.Runs(path)
	if err != nil && len(notPassed(path)) == 0 { // a call can be killed before its first run
		return nil, exit.Usage(err)
	}
	var all []*results.Assessment
	var errs error
	for i, dir := range dirs {
		if ctx.Err() != nil {
			return all, fmt.Errorf("%w: %d of %d runs judged", context.Cause(ctx), i, len(dirs))
		}
		a, err := results.JudgeContext(ctx, dir)
		if a != nil {
			all = append(all, a)
		}
		if ctx.Err() == nil || !errors.Is(err, context.Cause(ctx)) {
			errs = errors.Join(errs, exit.OfReading(err))
		}
	}
	return all, errors.Join(errs, context.Cause(ctx))
}

// hasManifest reports whether path is the history in a run directory.
func hasManifest(path string) bool {
	return input.Exists(filepath.Join(filepath.Dir(path), results.ManifestFile)) && strings.TrimSuffix(filepath.Base(path), history.Packed) == results.HistoryFile
}

// judgeFile judges a history without a manifest. No verdict is documented for such a run, so safe and
// violated are both as expected. An inconclusive run is not as expected.
func judgeFile(ctx context.Context, path string) ([]*results.Assessment, error) {
	h, err := history.Open(path)
	if err != nil {
		return nil, exit.Usage(err)
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	v, err := results.JudgeHistory(h)
	if err != nil {
		return nil, exit.Harness(fmt.Errorf("%s: %w", path, err))
	}
	a := &results.Assessment{
		Key:   results.Key{Scenario: h.Header.Scenario, Guard: h.Header.Guard, Trial: 1},
		World: h.Header.World, System: h.Header.System, AsExpected: v.Outcome != checker.Inconclusive, Verdict: v,
		Repeat: "unknown (the history has no manifest)",
	}
	if !a.AsExpected {
		a.Differences = []scenario.Difference{{Kind: scenario.Proof, Text: "the history proves nothing"}}
	}
	return []*results.Assessment{a}, nil
}
