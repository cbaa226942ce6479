// Package merge joins the shards of a call into one result.
package merge

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/explore"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/report"
)

type Options struct {
	Root         string
	MixedCommits bool
	Verbose      bool
	// Simulate calls its argument in a process that has virtual time, and ends the program. PackFailures saves the
	// failure files of a hammer. Only the shards of a hammer need the two.
	Simulate     func(func(bubble func(func())) (exitCode int))
	PackFailures func(*hammer.Result) error

	bubble func(func()) // nil outside Simulate
}

func (f Options) Run(ctx context.Context, paths []string, out io.Writer) error {
	if err := call.CheckRoot(f.Root); err != nil {
		return exit.Usage(err)
	}
	shards, err := shardsIn(paths)
	switch {
	case err != nil:
		return exit.Usage(err)
	case f.bubble == nil && slices.ContainsFunc(shards, hasSplitHammer):
		f.Simulate(func(bubble func(func())) int {
			f.bubble = bubble
			return exit.Finish(f.Run(ctx, paths, out))
		})
	}
	for _, s := range shards {
		if err := results.CheckHistories(s.Dir); err != nil {
			return exit.Usage(err)
		}
	}
	switch {
	case len(shards) > 0 && shards[0].Parts != nil:
		return f.night(ctx, shards, out)
	case len(shards) > 0 && shards[0].Kind == results.KindHammer:
		return f.hammer(ctx, shards, out)
	case len(shards) > 0 && shards[0].Kind == results.KindExplore:
		return f.search(ctx, shards, out)
	}
	found, err := results.FindShards(paths)
	if err != nil {
		return mergeError(err)
	}
	sweep := found[0].Seeds != nil
	describe := results.DescribeRuns
	if sweep {
		describe = runner.DescribeSweep
	}
	set, err := results.Together(found, f.MixedCommits, describe)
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
	found, _, err := resultstore.Find(paths...)
	for _, r := range found {
		listed := func(s *results.Result) bool { return call.SameFolder(s.Dir, r.Dir) }
		if r.Shard == nil || slices.ContainsFunc(shards, listed) {
			continue
		}
		shards = append(shards, r)
		hasRuns := func(s *results.Result) bool { return s.Kind == results.KindRun || s.Kind == results.KindSweep }
		if first := shards[0]; first.Kind != r.Kind && !(hasRuns(first) && hasRuns(r)) || (first.Parts == nil) != (r.Parts == nil) {
			return nil, fmt.Errorf("%s (%s) and %s (%s) are shards of different kinds: merge them separately", first.Dir, first.Title(), r.Dir, r.Title())
		}
	}
	return shards, err
}

// mergeError returns err as an error of the user if a file of a shard is bad, otherwise as an error
// of the harness.
func mergeError(err error) error {
	if _, isBad := errors.AsType[*results.FileError](err); isBad {
		return exit.Usage(err)
	}
	return exit.Harness(fmt.Errorf("merge: %w", err))
}

// runs merges the shards of a call that was not a sweep.
func (f Options) runs(set *results.Set, out io.Writer) error {
	dir, sum, err := set.Merge(f.Root)
	if err != nil {
		return mergeError(err)
	}
	if len(sum.Runs) > 0 {
		if _, err := show.Batch(out, dir, sum.Runs, f.Verbose); err != nil {
			return exit.Harness(err)
		}
	}
	show.LeftOut(out, sum.World, sum.LeftOut)
	if err := report.Merged(out, sum.Merged); err != nil {
		return exit.Harness(err)
	}
	return exit.Quietly(sum.ExitCode)
}

// search merges the shards of chaos explore.
func (f Options) search(ctx context.Context, shards []*results.Result, out io.Writer) error {
	whole, err := explore.Merge(dirsOf(shards), f.MixedCommits)
	if err != nil {
		return exit.Usage(err)
	}
	if whole == nil {
		return exit.With(results.ExitInconclusive, fmt.Errorf("%s: %w", shards[0].Title(), errNoPiece))
	}
	r := whole.Describe()
	r.Call = shards[0].Call
	if err := call.Begin(r, f.Root, ""); err != nil {
		return err
	}
	return call.End(ctx, r, show.Search(out, nil, whole, r.Dir, "terminal", false))
}

func dirsOf(all []*results.Result) (dirs []string) {
	for _, r := range all {
		dirs = append(dirs, r.Dir)
	}
	return dirs
}

// sweep merges the shards of a sweep.
func (f Options) sweep(set *results.Set, out io.Writer) error {
	all, err := runner.MergeSweeps(set)
	if err != nil {
		return mergeError(err)
	}
	why := all.Judge()
	dir, err := set.NewBatch(f.Root)
	if err != nil {
		return exit.Harness(err)
	}
	if err := show.SaveSweep(all, dir, out); err != nil {
		return exit.Harness(fmt.Errorf("%s: %w", filepath.Join(dir, results.SweepFile), err))
	}
	return show.SweepOutcome(all, why)
}
