package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/explore"
	"lockchaos/report"
	"lockchaos/results"
	"lockchaos/results/kinds"
	"lockchaos/runner"
)

type mergeFlags struct {
	results      string
	mixedCommits bool
	verbose      bool
}

func mergeCommand() *cobra.Command {
	var f mergeFlags
	cmd := &cobra.Command{
		Use:     "merge directory ...",
		Short:   "Join the shards of run or explore into one result; a directory may hold many shards",
		Example: "  chaos merge /results/nightly --results results/runs\n  chaos merge shard0/ shard1/ shard2/",
		Args:    needsArgs("the directories of all shards", 0),
		RunE:    func(cmd *cobra.Command, args []string) error { return f.merge(cmd.Context(), args, cmd.OutOrStdout()) },
	}
	cmd.Flags().StringVar(&f.results, "results", results.DefaultRoot, "directory for the joined result")
	cmd.Flags().BoolVar(&f.mixedCommits, "mixed-commits", false, "also join shards of different commits of chaos; the result names the commits")
	cmd.Flags().BoolVarP(&f.verbose, "verbose", "v", false, "print the whole matrix and what happened in each broken run")
	return cmd
}

func (f mergeFlags) merge(ctx context.Context, paths []string, out io.Writer) error {
	if err := newRoot(f.results); err != nil {
		return usage(err)
	}
	shards, err := shardsIn(paths)
	switch {
	case err != nil:
		return usage(err)
	case len(shards) > 0 && shards[0].Parts != nil:
		return f.night(ctx, shards, out)
	case len(shards) > 0 && shards[0].Kind == results.KindExplore:
		return f.search(ctx, shards, out)
	}
	found, err := results.FindShards(paths)
	if err != nil {
		return mergeError(err)
	}
	sweep := found[0].Seeds != nil
	state := results.RunsState
	if sweep {
		state = runner.SweepState
	}
	set, err := results.Together(found, f.mixedCommits, state)
	if err != nil {
		return mergeError(err)
	}
	if sweep {
		return f.sweep(set, out)
	}
	return f.runs(set, out)
}

// shardsIn returns the shards at or below the paths. They must be of one kind.
func shardsIn(paths []string) (shards []*results.Result, err error) {
	found, _, err := kinds.Find(paths...)
	for _, r := range found {
		listed := func(s *results.Result) bool { return sameFolder(s.Dir, r.Dir) }
		if r.Shard == nil || slices.ContainsFunc(shards, listed) {
			continue
		}
		shards = append(shards, r)
		isSearch := func(s *results.Result) bool { return s.Kind == results.KindExplore }
		if first := shards[0]; isSearch(first) != isSearch(r) || (first.Parts == nil) != (r.Parts == nil) {
			return nil, fmt.Errorf("%s (%s) and %s (%s) are shards of different kinds: merge them separately", first.Dir, first.Title(), r.Dir, r.Title())
		}
	}
	return shards, err
}

// mergeError returns err as an error of the user if a file of a shard is bad, otherwise as an error
// of the harness.
func mergeError(err error) error {
	var file *results.FileError
	if errors.As(err, &file) {
		return usage(err)
	}
	return harness(fmt.Errorf("merge: %w", err))
}

// runs merges the shards of a call that was not a sweep.
func (f mergeFlags) runs(set *results.Set, out io.Writer) error {
	dir, sum, err := set.Merge(f.results)
	if err != nil {
		return mergeError(err)
	}
	if len(sum.Runs) > 0 {
		if _, err := renderAll(out, dir, sum.Runs, f.verbose); err != nil {
			return harness(err)
		}
	}
	if len(sum.LeftOut) > 0 {
		fmt.Fprintf(out, "\nLeft out because they do not support --on %s: %s\n", sum.World, strings.Join(sum.LeftOut, ", "))
	}
	if err := report.Merged(out, sum.Merged); err != nil {
		return harness(err)
	}
	if sum.ExitCode == results.ExitExpected {
		return nil
	}
	return &exit{code: sum.ExitCode}
}

// search merges the shards of chaos explore.
func (f mergeFlags) search(ctx context.Context, shards []*results.Result, out io.Writer) error {
	whole, err := explore.Merge(dirsOf(shards), f.mixedCommits)
	if err != nil {
		return usage(err)
	}
	if whole == nil {
		return &exit{results.ExitInconclusive, fmt.Errorf("%s: %w", shards[0].Title(), errNoPiece)}
	}
	r := whole.Describe()
	r.Call = shards[0].Call
	if err := begin(r, f.results, ""); err != nil {
		return err
	}
	return end(ctx, r, showSearch(out, nil, whole, r.Dir, "terminal", false))
}

func dirsOf(all []*results.Result) (dirs []string) {
	for _, r := range all {
		dirs = append(dirs, r.Dir)
	}
	return dirs
}

// sweep merges the shards of a sweep.
func (f mergeFlags) sweep(set *results.Set, out io.Writer) error {
	all, err := runner.MergeSweeps(set)
	if err != nil {
		return mergeError(err)
	}
	why := all.Judge()
	dir, err := set.NewBatch(f.results)
	if err != nil {
		return harness(err)
	}
	if err := saveSweep(all, dir, out); err != nil {
		return harness(fmt.Errorf("%s: %w", filepath.Join(dir, results.SweepFile), err))
	}
	return sweepOutcome(all, why)
}
