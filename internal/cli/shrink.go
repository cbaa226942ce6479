package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/cli/replay"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report/progress"
	"lockchaos/internal/sys/standstill"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/program"
)

const shrinkHelp = `shrink reduces a saved simulation run to a minimal scenario, as long as the run still shows the same finding. It removes workers, faults and order rules, and shortens times. It saves the result as a scenario that expects this finding, in the file ` + hostcmd.ShrunkFile + ` in the directory of the run. For a failure file, shrink keeps the failure that the file records, and saves a smaller failure file beside it.

The smaller scenario never has a kind of violation that the original lacked. If you press Ctrl-C, it saves the smallest run so far, and exits with code 130.`

func shrinkCommand() *cobra.Command {
	var kind string
	var budget, seeds int
	cmd := &cobra.Command{
		Use:     "shrink run-directory-or-file",
		Short:   "Reduce a simulated failure to a minimal scenario",
		Long:    shrinkHelp,
		Example: `  chaos shrink results/runs/ID/single.hammer/none/t1`,
		Args:    needsArgs("the directory of one simulated run, or its failure file", 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			s := &shrinking{k: &runner.Shrinker{World: runner.Simulated, Seeds: seeds, Kind: kind, Budget: budget}, out: cmd.OutOrStdout(), progress: show.Progress(cmd.OutOrStdout())}
			if err := s.open(args[0]); err != nil {
				return err
			}
			if budget < 1 {
				return exit.Usage(fmt.Errorf("--runs %d: expected 1 or more", budget))
			}
			if seeds < 1 {
				return exit.Usage(fmt.Errorf("--seeds %d: expected 1 or more", seeds))
			}
			simulateUntil(cmd.Context(), s.end, func(bubble func(func())) int {
				s.k.Bubble = bubble
				return exit.Finish(s.do(cmd.Context()))
			})
			return nil
		},
	}
	cmd.Flags().StringVar(&kind, "finding", "", "the finding to keep, such as double-grant/state-loss, or a cause from the table of chaos hammer, such as state-loss (default: the first cause in the report)")
	cmd.Flags().IntVar(&seeds, "seeds", 10, "how many seeds to try for each smaller run")
	cmd.Flags().IntVar(&budget, "runs", 3000, "the maximum number of runs to try")
	return cmd
}

// shrinking is one call of shrink. Usually it ends when the search ends. If the search does not react
// to a signal in time, for example during a long run, exitAfter ends the call.
type shrinking struct {
	saved    *replay.Saved
	file     string // the failure file to write, or "" for a scenario in the directory of the run
	k        *runner.Shrinker
	out      io.Writer
	progress *progress.Display
	once     sync.Once
	err      error
}

// open reads a run or a failure file, and aims the search.
func (s *shrinking) open(path string) (err error) {
	dir, k := path, s.k
	if failure.Is(path) {
		file, err := openFailure(path)
		if err != nil {
			return err
		}
		defer file.Close()
		dir = file.Run
		if s.file, err = failure.Beside(filepath.Clean(path), "shrunk"); err != nil {
			return exit.Usage(err)
		}
	}
	if s.saved, err = replay.Open(dir); err != nil {
		return exit.Usage(err)
	}
	m := &s.saved.Manifest
	if m.World != scenario.Simulation {
		return exit.Usage(fmt.Errorf("%s is a run on %s: only simulated runs can be shrunk, because only they repeat exactly", path, m.World))
	}
	k.Guard, k.Seed = m.Guard, m.Seed
	if k.Kind == "" && m.Incident != nil {
		k.Kind = m.Incident.Kind
	}
	if k.Kind == "" {
		k.Kind, err = s.saved.Finding()
	} else if found, lacks := failure.Incidents(s.saved.Dir, k.Kind); lacks == nil {
		k.Kind, k.Incidents = found[0].Kind, hammer.IncidentsIn
	} else if err = scenario.CheckFinding(k.Kind); err != nil {
		err = fmt.Errorf("--finding: %w", err)
	}
	return exit.Usage(err)
}

// do runs the search, then saves and prints the result.
func (s *shrinking) do(ctx context.Context) error {
	s.k.Tried = followShrinking(s.progress, s.k.Kind, s.saved.Scenario)
	return s.end(s.k.Shrink(ctx, s.saved.Scenario))
}

// followShrinking returns Shrinker.Tried for a search that starts with first. A log gets a line for each removal.
func followShrinking(d *progress.Display, kind string, first *scenario.Scenario) func(runs int, best *scenario.Scenario) {
	d.Say(fmt.Sprintf("shrinking a run with %s and %s that shows %s", plural.Count(len(first.Faults), "fault"), plural.Count(first.Hosts, "worker"), clean.Text(kind)))
	faults, hosts := len(first.Faults), first.Hosts
	return func(runs int, best *scenario.Scenario) {
		line := fmt.Sprintf("%d of %d faults and %s left after %s", len(best.Faults), len(first.Faults), plural.Count(best.Hosts, "worker"), plural.Count(runs, "run"))
		if len(best.Faults) != faults || best.Hosts != hosts {
			faults, hosts = len(best.Faults), best.Hosts
			d.Log(line)
		}
		d.Show(progress.Status{Doing: line})
	}
}

// end saves and prints the result, but only once. err says why the search ended early.
func (s *shrinking) end(err error) error {
	s.once.Do(func() { s.err = s.printResult(s.k.Found(), err) })
	return s.err
}

func (s *shrinking) printResult(f runner.Shrunk, err error) error {
	s.progress.Clear()
	switch {
	case errors.Is(err, exit.ErrInterrupted):
		err = fmt.Errorf("%w after %d runs", err, f.Runs)
	case err != nil && standstill.In(err.Error()):
		err = exit.Harness(err)
	case err != nil:
		return exit.Usage(err)
	}
	if f.Scenario == nil {
		fmt.Fprintf(s.out, "%s: nothing was removed (runs tried: %d)\n", s.k.Kind, f.Runs)
		return err
	}
	return errors.Join(err, s.save(f, err != nil))
}

// save saves and prints the smaller scenario. cut is set if the search was interrupted.
func (s *shrinking) save(f runner.Shrunk, cut bool) error {
	small, err := f.File()
	if err != nil {
		return exit.Harness(err)
	}
	switch {
	case cut:
		fmt.Fprintf(s.out, "interrupted after %d runs: a smaller run may exist\n", f.Runs)
	case f.Runs >= s.k.Budget:
		fmt.Fprintf(s.out, "stopped at the limit of %d runs: --runs allows more\n", s.k.Budget)
	}
	was := s.saved.Scenario
	fmt.Fprintf(s.out, "%s: %d of %d faults and %d of %d workers are left after %d runs\n", s.k.Kind, len(small.Faults), len(was.Faults), small.Hosts, was.Hosts, f.Runs)
	if s.file != "" {
		return s.saveFailure(small, f.Seed)
	}
	fmt.Fprintf(s.out, "\n%s\n", strings.TrimRight(clean.Text(string(small.Source)), "\n"))
	if err := results.SaveBytes(s.saved.Dir, hostcmd.ShrunkFile, small.Source); err != nil {
		return exit.Harness(err)
	}
	fmt.Fprintf(s.out, "repeat: %s run %s --on sim --seed %d\n", program.Name(), program.Quote(filepath.Join(s.saved.Dir, hostcmd.ShrunkFile)), f.Seed)
	return nil
}

func (s *shrinking) saveFailure(small *scenario.Scenario, seed int64) error {
	dir, err := os.MkdirTemp("", "lockchaos-shrink-*")
	if err != nil {
		return exit.Harness(err)
	}
	defer os.RemoveAll(dir)
	key := results.Key{Scenario: small.Name, Guard: s.k.Guard, Trial: 1}
	b := runner.Batch{World: s.k.World, WorldName: scenario.Simulation, Around: s.k.Bubble, Scenarios: []*scenario.Scenario{small}, Trials: 1, Seed: seed, Dir: dir, Machine: results.ThisMachine("simulated")}
	if _, err := b.RunRound(context.Background(), runner.Round{Keys: []results.Key{key}}); err != nil {
		return exit.Harness(err)
	}
	kind := ""
	if s.k.Incidents != nil {
		kind = s.k.Kind
	}
	return saveFailure(s.out, filepath.Join(dir, key.Path()), s.file, kind, failure.Extras{})
}
