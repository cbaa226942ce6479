// Package suiterun runs a suite that has searches, comparisons, hammers or apps.
package suiterun

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report/page"
	"lockchaos/internal/sys/worker"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/redact"
)

// Night is a call of chaos run with several parts: scenarios, searches, comparisons and hammers. Each runs as a child
// process, one after the other, so that no part disturbs or ends another.
type Night struct {
	*results.Result
	Here  []Part          // the parts of this shard
	suite *scenario.Suite // nil for --failed
}

// Splits reports whether each shard does a piece of a part. Any other part goes whole to one shard.
func Splits(p *results.Result) bool { return !resultstore.Of(p.Kind).Whole || p.Shard != nil }

// fewestRounds is what each shard must get of a hammer. With fewer, chance could make a shard inconclusive.
const fewestRounds = 4

// New takes the parts of this shard.
func New(heading *results.Result, suite *scenario.Suite, all []Part) *Night {
	n := &Night{Result: heading, Here: all, suite: suite}
	if n.Shard != nil {
		for _, p := range all {
			if p.hammer != nil && p.hammer.Split(n.Shard.Part(0, fewestRounds)) == nil {
				p.Shard = n.Shard
			}
		}
		n.Here = results.ItemsOf(*n.Shard, all, func(p Part) bool { return Splits(p.Result) })
	}
	n.Parts = []*results.Result{}
	for _, p := range all {
		if slices.Contains(n.Here, p) {
			n.Parts = append(n.Parts, p.Result)
		} else {
			n.Elsewhere = append(n.Elsewhere, p.Result)
		}
	}
	return n
}

// Run runs all parts, even after one has failed. It saves their common answer below root, and prints it.
func (n *Night) Run(ctx context.Context, root string, out io.Writer) error {
	if err := Begin(n.Result, root); err != nil {
		return err
	}
	var wrong error
	for _, p := range n.Here {
		wrong = errors.Join(wrong, n.runPart(ctx, p, out))
	}
	err := call.End(ctx, n.Result, context.Cause(ctx))
	if err == nil && n.ExitCode != results.ExitExpected {
		err = exit.With(n.ExitCode, wrong)
	}
	return exit.JoinSaving(err, Show(out, n.Result))
}

// Begin creates the folders of a result and its parts. It also saves the reports, which say "incomplete" if
// the call is killed.
func Begin(r *results.Result, root string) error {
	if err := call.Begin(r, root, ""); err != nil {
		return err
	}
	r.LiesIn(r.Dir)
	for _, p := range r.Parts {
		if err := errors.Join(os.Mkdir(p.Dir, 0o755), resultstore.Begin(p)); err != nil {
			return exit.Harness(err)
		}
	}
	return show.SaveReports(resultstore.Open(r.Dir))
}

// Show saves the reports of a result with parts, and prints its answer.
func Show(out io.Writer, r *results.Result) error {
	if err := errors.Join(show.SaveReports(r), show.Result(out, r, show.RenderingOf("terminal"), "")); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "report: %s\n", filepath.Join(r.Dir, page.File))
	return err
}

// runPart runs one part, and makes sure that its folder says how it has ended. The error names the line of a wrong value.
func (n *Night) runPart(ctx context.Context, p Part, out io.Writer) error {
	code, gap := results.ExitInterrupted, "interrupted before it began"
	if ctx.Err() == nil {
		code, gap = n.call(ctx, p, out)
	}
	r := resultstore.Open(p.Dir)
	if r.Unended {
		if _, err := resultstore.End(r, code, gap); err != nil {
			return err
		}
	} else if r.ExitCode == results.ExitUsage && p.entry != nil && r.WrongFlag != "" {
		return errorOfPart(n.suite, *p.entry, r.WrongFlag, input.WithoutFlag(r.WrongFlag, r.Gap))
	} else if r.ExitCode == results.ExitUsage && p.entry != nil {
		return errorOfPart(n.suite, *p.entry, "", "it did not run, and the output above says why")
	}
	return nil
}

// call runs the command of a part. It returns the exit code and the gap for a command that has not recorded its own.
func (n *Night) call(ctx context.Context, p Part, out io.Writer) (code int, gap string) {
	args := slices.Clone(p.Call)
	if n.Shard != nil && Splits(p.Result) {
		args = append(args, "--shard="+n.Shard.String())
	}
	fmt.Fprintf(out, "== %s: %s\n", p.Title(), redact.OnScreen(call.Line(redact.CallOnScreen(args))))
	defer fmt.Fprintln(out)
	screen := clean.Behind(out) // the child shows live progress only if it writes to the terminal itself
	code, err := worker.Call(ctx, slices.Insert(args, 1, "--"+call.IntoFlag+"="+p.Dir), screen)
	switch {
	case ctx.Err() != nil:
		return results.ExitInterrupted, context.Cause(ctx).Error()
	case err != nil:
		return results.ExitHarness, err.Error()
	}
	gap = fmt.Sprintf("chaos %s ended with exit code %d and no result: see its output", p.Kind, code)
	if code != results.ExitUsage {
		code = results.ExitHarness
	}
	return code, gap
}
