package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/program"
	"lockchaos/internal/worker"
	"lockchaos/report/clean"
	"lockchaos/report/page"
	"lockchaos/results"
	"lockchaos/results/kinds"
	"lockchaos/scenario"
)

// night is a call of chaos run with several parts: scenarios, searches and comparisons. Each part runs as a child
// process, one after the other, so that no part disturbs or ends another.
type night struct {
	*results.Result
	parts []part
	suite *scenario.Suite // nil for --failed
}

// scenariosPart is the name of the part with the scenarios.
const scenariosPart = "scenarios"

var remoteFlagNames = []string{"cluster", "node", "token-file", ownFlag}

// given returns those of the flags that the user has set, as arguments.
func (f runFlags) given(names ...string) []string {
	return givenFlags(f.flags, func(name string) bool { return slices.Contains(names, name) })
}

// planNight plans the parts of the suite in a file.
func (f runFlags) planNight(file string, what *selection) (*night, error) {
	if f.lock != "" || f.seeds != "" {
		return nil, fmt.Errorf("%s has searches or comparisons, so it cannot run with --lock or --seeds", file)
	}
	parts, err := partsOf(what.parted, f.on, f.given(remoteFlagNames...))
	if err != nil {
		return nil, err
	}
	for _, p := range parts {
		p.Call = append(p.Call, f.given("jobs")...)
	}
	if len(what.scenarios) > 0 {
		call := slices.Concat([]string{"run", file}, f.given("on", "trials", "jobs", "guard", "seed", "verbose"), f.given(remoteFlagNames...))
		scenarios := &results.Result{Kind: results.KindRun, Name: scenariosPart, Subject: what.suite, World: f.on, Call: call}
		parts = slices.Insert(parts, 0, part{Result: scenarios})
	}
	n := &night{Result: &results.Result{Kind: results.KindRun, Subject: what.suite, World: f.on, Shard: f.part}, suite: what.parted}
	n.deal(parts)
	return n, nil
}

// deal takes the parts of this shard. Scenarios and searches split themselves. A comparison goes to one shard.
func (n *night) deal(all []part) {
	n.parts = all
	if n.Shard != nil {
		n.parts = results.ItemsOf(*n.Shard, all, func(p part) bool { return p.Kind != results.KindVersus })
	}
	n.Parts = []*results.Result{}
	for _, p := range all {
		if slices.Contains(n.parts, p) {
			n.Parts = append(n.Parts, p.Result)
		} else {
			n.Elsewhere = append(n.Elsewhere, p.Result)
		}
	}
}

// runNight runs all parts, even after one has failed. It saves and prints their common answer.
func (f runFlags) runNight(ctx context.Context, n *night, out io.Writer) error {
	if err := admitParts(ctx, n.parts); err != nil {
		return usage(err)
	}
	if err := beginParts(n.Result, f.results); err != nil {
		return err
	}
	var wrong error
	for _, p := range n.parts {
		wrong = errors.Join(wrong, n.run(ctx, p, out))
	}
	err := end(ctx, n.Result, context.Cause(ctx))
	shown := showParts(out, n.Result)
	if f.report != nil {
		shown = errors.Join(shown, showResult(f.report, n.Result, renderingOf(f.format), ""))
	}
	if err == nil && n.ExitCode != results.ExitExpected {
		err = &exit{n.ExitCode, wrong}
	}
	return joinSaving(err, shown)
}

// beginParts creates the folders of a result and its parts. It also saves the reports, which say "incomplete" if
// the call is killed.
func beginParts(r *results.Result, root string) error {
	if err := begin(r, root, ""); err != nil {
		return err
	}
	r.LiesIn(r.Dir)
	for _, p := range r.Parts {
		if err := errors.Join(os.Mkdir(p.Dir, 0o755), kinds.Begin(p)); err != nil {
			return harness(err)
		}
	}
	return saveReports(kinds.Open(r.Dir))
}

// showParts saves the reports of a result with parts, and prints its answer.
func showParts(out io.Writer, r *results.Result) error {
	if err := errors.Join(saveReports(r), showResult(out, r, renderingOf("terminal"), "")); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "report: %s\n", filepath.Join(r.Dir, page.File))
	return err
}

// run runs one part, and makes sure that its folder says how it has ended. The error names the line of a wrong value.
func (n *night) run(ctx context.Context, p part, out io.Writer) error {
	code, gap := results.ExitInterrupted, "interrupted before it began"
	if ctx.Err() == nil {
		code, gap = n.call(ctx, p, out)
	}
	r := kinds.Open(p.Dir)
	if !kinds.Ended(r) {
		if _, err := kinds.End(r, code, gap); err != nil {
			return err
		}
	} else if r.ExitCode == results.ExitUsage && p.at != "" {
		return errorOfPart(n.suite, p.at, r.Gap)
	}
	return nil
}

// call runs the command of a part. It returns the exit code and the gap for a command that has not recorded its own.
func (n *night) call(ctx context.Context, p part, out io.Writer) (code int, gap string) {
	args := slices.Clone(p.Call)
	if n.Shard != nil && p.Kind != results.KindVersus {
		args = append(args, "--shard="+n.Shard.String())
	}
	fmt.Fprintf(out, "== %s: %s\n", p.Title(), commandLine(args))
	defer fmt.Fprintln(out)
	screen := out
	if s, ok := out.(*clean.Screen); ok { // the child shows live progress only if it writes to the terminal itself
		screen = s.To
	}
	code, err := worker.Call(ctx, append(args, "--"+intoFlag+"="+p.Dir), screen)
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

// commandLine returns a call of this program for a shell.
func commandLine(args []string) string {
	words := []string{program.Name()}
	for _, arg := range args {
		if flag, value, ok := strings.Cut(arg, "="); ok && strings.HasPrefix(flag, "--") {
			words = append(words, flag+"="+program.Quote(value))
		} else {
			words = append(words, program.Quote(arg))
		}
	}
	return strings.Join(words, " ")
}
