package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/suiterun"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/text/program"
)

// lastResult returns the result that --failed repeats. For the part of a suite, --results names it.
func (f runFlags) lastResult() (*results.Result, error) {
	if f.into != "" {
		return resultstore.Open(f.results), nil
	}
	dir, err := results.Latest(f.results)
	if err != nil {
		return nil, fmt.Errorf("--failed: %w", err)
	}
	return resultstore.Open(dir), nil
}

// repeatParts repeats each part of a result that has not passed. The new result has no subject, so that it is no
// night of the trend.
func (f runFlags) repeatParts(ctx context.Context, last *results.Result, out io.Writer) error {
	if err := f.check(); err != nil {
		return exit.Usage(err)
	}
	if last.Kind == results.KindSweep {
		return exit.Usage(fmt.Errorf("--failed: the latest results (%s) are a sweep. %s report %[1]s shows the command that repeats each finding", last.Dir, program.Name()))
	}
	if last.Status() == results.Passed {
		fmt.Fprintln(out, allAsExpected)
		return nil
	}
	var parts []suiterun.Part
	for _, was := range last.Leaves() {
		if was.Status() == results.Passed {
			continue
		}
		p, err := f.again(was)
		if err == nil {
			p.Call, err = suiterun.CallWithValues(last, p.Result)
		}
		if err != nil {
			return exit.Usage(fmt.Errorf("--failed: the latest results (%s) %w", last.Dir, err))
		}
		parts = append(parts, p)
	}
	if parts == nil {
		return exit.Usage(errIncomplete(last))
	}
	return f.runNight(ctx, suiterun.New(&results.Result{Kind: results.KindRun}, nil, parts), out)
}

const allAsExpected = "the latest results are all as expected"

// again plans the repetition of one result. The error continues a sentence about the latest results.
func (f runFlags) again(was *results.Result) (suiterun.Part, error) {
	p := &results.Result{Kind: was.Kind, Name: cmp.Or(was.Name, "again"), Subject: was.Subject, World: was.World, Call: was.Call}
	from := hostcmd.Origin{Saved: was.Dir, Yes: f.yes}
	switch {
	case was.Kind == results.KindApp && was.Name == "":
		return suiterun.Part{}, errors.New("are those of chaos app, which runs your command with all its side effects: run it again yourself")
	case !resultstore.Of(was.Kind).Repeatable || len(was.Call) == 0 || was.Call[0] != string(was.Kind):
		return suiterun.Part{}, fmt.Errorf("do not say which command made them: run it again yourself. %s report %s shows what failed", program.Name(), was.Dir)
	case was.Kind == results.KindRun && was.Complete && was.Status() == results.Failed:
		p.Call = append([]string{"run", "--failed", "--results=" + was.Dir}, f.given(append([]string{"on", "jobs", "verbose"}, call.RemoteFlags...)...)...)
		from.TypedServers = true
	}
	return suiterun.Part{Result: p, From: from}, nil
}

func errIncomplete(last *results.Result) error {
	return fmt.Errorf("--failed: the latest results (%s) are inconclusive: %s. Repeat the whole command without --failed", last.Dir, last.Gap)
}

// repeatFailed selects the runs of the latest results that were not as expected. It also restores
// their world and seeds.
func (f *runFlags) repeatFailed(last *results.Result) (*selection, error) {
	dir := last.Dir
	var was results.Summary
	if err := results.Load(dir, results.SummaryFile, &was); errors.Is(err, os.ErrNotExist) {
		return nil, errIncomplete(last)
	} else if err != nil {
		return nil, fmt.Errorf("--failed: %w", err)
	}
	f.World.Value = f.World.Or(was.World)
	what := &selection{trials: map[string]int{}}
	guards := map[string][]string{}
	catalogue := scenario.NewCatalogue(scenarios.Files)
	for _, a := range was.Runs {
		if a.AsExpected {
			continue
		}
		var m results.Manifest
		if err := results.Load(filepath.Join(dir, a.Path()), results.ManifestFile, &m); err == nil {
			f.Seed.Value = m.Seed - int64(a.Trial-1)
		} else if !errors.Is(err, os.ErrNotExist) {
			return nil, fmt.Errorf("--failed: %w", err)
		}
		if guards[a.Scenario] == nil {
			list, err := catalogue.Find(runner.ScenarioOfCommand(a.Repeat))
			if err != nil {
				return nil, fmt.Errorf("--failed: %s: %w", a.Key, err)
			}
			if m.Lock != "" {
				lock, err := suiterun.LockWithValues(last, a.Scenario, m.Lock)
				if err != nil {
					return nil, fmt.Errorf("--failed: the latest results (%s) %w", dir, err)
				}
				if list[0], err = list[0].WithLockAs(lock, a.Scenario); err != nil {
					return nil, fmt.Errorf("--failed: %w", err)
				}
			}
			what.scenarios = append(what.scenarios, list...)
		}
		guards[a.Scenario] = append(guards[a.Scenario], a.Guard)
		what.trials[a.Scenario] = max(what.trials[a.Scenario], a.Trial)
	}
	if len(what.scenarios) == 0 && last.Status() != results.Passed {
		return nil, fmt.Errorf("--failed: the latest results (%s) have no unexpected runs, but they are inconclusive. Repeat the whole command without --failed", dir)
	}
	for i, s := range what.scenarios {
		what.scenarios[i] = s.Only(guards[s.Name])
	}
	return what, nil
}
