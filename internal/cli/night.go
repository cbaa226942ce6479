package cli

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/cli/suiterun"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
)

// scenariosPart is the name of the part with the scenarios.
const scenariosPart = "scenarios"

// given returns those of the flags that the user has set, as arguments.
func (f runFlags) given(names ...string) []string {
	return experiment.Arguments(f.flags, func(name string) bool { return slices.Contains(names, name) })
}

// planNight plans the parts of the suite in a file.
func (f runFlags) planNight(file string, what *selection) (*suiterun.Night, error) {
	if f.Lock.Value != "" || f.seeds != "" {
		return nil, fmt.Errorf("%s has explore, versus, hammer or app tests, so it cannot run with --lock or --seeds", file)
	}
	parts, err := suiterun.Plan(what.parted, f.World.Value, f.given(call.RemoteFlags...))
	if err != nil {
		return nil, err
	}
	for _, p := range parts {
		if p.Kind == results.KindApp { // its call ends with the user's command
			continue
		}
		p.Call = append(p.Call, f.given("jobs")...)
		hasSeed := slices.ContainsFunc(p.Call, func(arg string) bool { return strings.HasPrefix(arg, "--seed=") })
		if p.Kind == results.KindHammer && !hasSeed {
			p.Call = append(p.Call, f.given("seed")...)
		}
	}
	if len(what.scenarios) > 0 {
		args := slices.Concat([]string{"run", file}, f.given("on", "trials", "jobs", "guard", "seed", "verbose"), f.given(call.RemoteFlags...))
		scenarios := &results.Result{Kind: results.KindRun, Name: scenariosPart, Subject: what.suite, World: f.World.Value, Call: args}
		parts = slices.Insert(parts, 0, suiterun.Part{Result: scenarios})
	}
	return suiterun.New(&results.Result{Kind: results.KindRun, Subject: what.suite, World: f.World.Value, Shard: f.part, SuiteFile: what.suiteFile}, what.parted, parts), nil
}

// runNight asks for consent, and runs a night.
func (f runFlags) runNight(ctx context.Context, n *suiterun.Night, out io.Writer) error {
	if err := admitParts(ctx, n.Here); err != nil {
		return exit.Usage(err)
	}
	err := n.Run(ctx, f.results, out)
	if f.report == nil || n.Dir == "" {
		return err
	}
	return exit.JoinSaving(err, show.Result(f.report, n.Result, show.RenderingOf(f.format), ""))
}
