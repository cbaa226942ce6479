package merge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/cli/suiterun"
	"lockchaos/internal/commands/explore"
	"lockchaos/internal/engine/results"
)

// night merges the shards of a suite with parts, one part after the other.
func (f Options) night(ctx context.Context, shards []*results.Result, out io.Writer) error {
	first := slices.MinFunc(shards, func(a, b *results.Result) int { return a.Started.Compare(b.Started) })
	for _, s := range shards {
		if planOf(s) != planOf(first) {
			return exit.Usage(fmt.Errorf("%s has %s, but %s has %s: these shards are not from the same command", s.Dir, planOf(s), first.Dir, planOf(first)))
		}
	}
	whole := &results.Result{Kind: results.KindRun, Subject: first.Subject, World: first.World, Started: first.Started, SuiteFile: first.SuiteFile}
	for _, p := range allParts(first) {
		whole.Parts = append(whole.Parts, &results.Result{Kind: p.Kind, Name: p.Name, Subject: p.Subject, World: p.World, Call: p.Call})
	}
	if err := suiterun.Begin(whole, f.Root); err != nil {
		return err
	}
	for _, p := range whole.Parts {
		if err := f.part(ctx, p, piecesOf(p, shards)); err != nil {
			return errors.Join(err, os.RemoveAll(whole.Dir))
		}
	}
	if err := cmp.Or(call.End(ctx, whole, nil), suiterun.Show(out, whole)); err != nil {
		return exit.Harness(err)
	}
	return exit.Quietly(whole.ExitCode)
}

// allParts returns the parts of all shards, in an order that is the same for each shard.
func allParts(shard *results.Result) []*results.Result {
	unsplit := func(p *results.Result) string {
		if suiterun.Splits(p) {
			return ""
		}
		return p.Folder()
	}
	all := slices.Concat(shard.Parts, shard.Elsewhere)
	slices.SortStableFunc(all, func(a, b *results.Result) int { return strings.Compare(unsplit(a), unsplit(b)) })
	return all
}

// planOf describes what all shards of one call have in common.
func planOf(shard *results.Result) string {
	var titles []string
	for _, p := range allParts(shard) {
		titles = append(titles, p.Title())
	}
	return fmt.Sprintf("%s on %s in %d shards (%s)", shard.Title(), shard.World, shard.Shard.Of, strings.Join(titles, "; "))
}

// piecesOf returns what the shards have of one part.
func piecesOf(p *results.Result, shards []*results.Result) (pieces []*results.Result) {
	for _, s := range shards {
		if i := slices.IndexFunc(s.Parts, func(piece *results.Result) bool { return piece.Folder() == p.Folder() }); i >= 0 {
			pieces = append(pieces, s.Parts[i])
		}
	}
	return pieces
}

// errNoPiece means that no shard has saved anything of a part.
var errNoPiece = errors.New("no shard has a result of it")

// part merges the pieces of one part into its folder.
func (f Options) part(ctx context.Context, p *results.Result, pieces []*results.Result) (err error) {
	switch {
	case slices.ContainsFunc(pieces, hasSplitHammer):
		err = f.joinHammer(ctx, p, pieces)
	case resultstore.Of(p.Kind).Whole:
		err = copyBest(p, pieces)
	case p.Kind == results.KindRun:
		err = f.joinRuns(p, pieces)
	case p.Kind == results.KindExplore:
		err = f.joinSearch(p, pieces)
	default:
		return exit.Usage(fmt.Errorf("%s cannot be a part of a suite", p.Title()))
	}
	if errors.Is(err, errNoPiece) {
		_, err = resultstore.End(p, results.ExitInconclusive, err.Error())
	}
	if err != nil {
		return mergeError(err)
	}
	return nil
}

// setOf returns the pieces that have saved their plan.
func (f Options) setOf(pieces []*results.Result, describe func(results.FoundShard) (*results.Result, error)) (*results.Set, error) {
	var dirs []string
	for _, piece := range pieces {
		if _, err := results.OpenPlan(piece.Dir); !errors.Is(err, os.ErrNotExist) {
			dirs = append(dirs, piece.Dir)
		}
	}
	if dirs == nil {
		return nil, errNoPiece
	}
	found, err := results.FindShards(dirs)
	if err != nil {
		return nil, err
	}
	return results.Together(found, f.MixedCommits, describe)
}

func (f Options) joinRuns(p *results.Result, pieces []*results.Result) error {
	set, err := f.setOf(pieces, results.DescribeRuns)
	if err != nil {
		return err
	}
	sum, err := set.MergeInto(p.Dir)
	if err != nil {
		return err
	}
	return endMerged(p, sum.Runs)
}

func (f Options) joinSearch(p *results.Result, pieces []*results.Result) error {
	whole, err := explore.Merge(dirsOf(pieces), f.MixedCommits)
	if err != nil || whole == nil {
		return cmp.Or(err, errNoPiece)
	}
	runs, err := whole.SaveIn(p.Dir, show.ReplayCommandOf)
	if err != nil {
		return err
	}
	return endMerged(p, runs)
}

func endMerged(p *results.Result, runs []*results.Assessment) (err error) {
	if len(runs) > 0 {
		_, err = show.Batch(io.Discard, p.Dir, runs, false)
	}
	_, unsaved := resultstore.End(p, results.ExitExpected, "")
	return errors.Join(err, unsaved)
}

// copyBest copies a part that only one shard runs. That shard may have run twice.
func copyBest(p *results.Result, pieces []*results.Result) error {
	if len(pieces) == 0 {
		return errNoPiece
	}
	best, err := results.OneCopy(pieces, func(piece *results.Result) (*results.Result, error) { return piece, nil })
	if err != nil {
		return err
	}
	return cmp.Or(os.RemoveAll(p.Dir), os.CopyFS(p.Dir, os.DirFS(best.Dir)))
}
