package merge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report"
)

// hasSplitHammer reports whether a result or one of its parts is a shard of a hammer.
func hasSplitHammer(r *results.Result) bool {
	return r.Kind == results.KindHammer && r.Shard != nil || slices.ContainsFunc(r.Parts, hasSplitHammer)
}

// hammer merges the shards of chaos hammer.
func (f Options) hammer(ctx context.Context, shards []*results.Result, out io.Writer) error {
	r := call.Heading(shards[0], shards[0].Call)
	r.Started, r.Shard = shards[0].Started, nil
	if err := call.Begin(r, f.Root, ""); err != nil {
		return err
	}
	whole, about, err := f.addHammers(ctx, r.Dir, shards)
	if errors.Is(err, errNoPiece) {
		return errors.Join(exit.With(results.ExitInconclusive, fmt.Errorf("%s: %w", r.Title(), err)), os.RemoveAll(r.Dir))
	}
	if whole == nil {
		return errors.Join(mergeError(err), os.RemoveAll(r.Dir))
	}
	outcome := exit.Quietly(whole.Describe().ExitCode)
	if err := errors.Join(err, whole.Write(out, "terminal", r.Dir, show.Columns(out)), report.Merged(out, about)); err != nil {
		outcome = exit.Harness(err)
	}
	return call.EndWithReports(ctx, r, outcome)
}

func (f Options) joinHammer(ctx context.Context, p *results.Result, pieces []*results.Result) error {
	if _, _, err := f.addHammers(ctx, p.Dir, pieces); err != nil {
		return err
	}
	ended, err := resultstore.End(p, results.ExitExpected, "")
	return cmp.Or(err, show.SaveReports(ended))
}

// addHammers saves the sum of the shards in dir.
func (f Options) addHammers(ctx context.Context, dir string, shards []*results.Result) (*hammer.Result, *results.Merged, error) {
	set, err := f.setOf(shards, func(s results.FoundShard) (*results.Result, error) { return resultstore.Open(s.Dir), nil })
	if err != nil {
		return nil, nil, err
	}
	var missing []string
	for _, s := range set.Absent() {
		missing = append(missing, fmt.Sprintf("shard %s is missing", s))
	}
	for _, s := range set.Shards {
		if r := resultstore.Open(s.Dir); !r.Complete {
			missing = append(missing, fmt.Sprintf("shard %s is unfinished: %s", s.Shard, r.Gap))
		}
	}
	about := set.Merged(missing)
	batch := runner.Batch{World: runner.Simulated, WorldName: scenario.Simulation, Around: f.bubble, Dir: dir}
	whole, err := hammer.Merge(ctx, batch, set.Shards, about)
	if whole == nil {
		return nil, about, cmp.Or(err, errNoPiece)
	}
	return whole, about, errors.Join(err, f.PackFailures(whole))
}
