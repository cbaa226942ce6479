package cli

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/suiterun"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/engine/scenario/suites"
	"lockchaos/internal/text/nearest"
)

// selection holds the scenarios to run. The fields suite, trials and canary are set only for a
// suite.
type selection struct {
	scenarios []*scenario.Scenario
	suite     string
	suiteFile string // "" for a built-in suite
	trials    map[string]int
	canary    *scenario.Scenario
	parted    *scenario.Suite // the suite, if it also has searches, comparisons or hammers
}

func (s *selection) withCanary() []*scenario.Scenario {
	if s.canary == nil {
		return s.scenarios
	}
	return append(slices.Clone(s.scenarios), s.canary)
}

// findWithLock selects scenarios and replaces their lock. It leaves out scenarios that do not
// support this lock, but it is an error if an argument names one.
func findWithLock(args []string, world, lock string) (*selection, error) {
	l, err := scenario.ParseLock(lock)
	if err == nil && world == scenario.Simulation && len(l.Command) > 0 {
		err = errors.New("a lock in another language needs real servers: use --on local")
	}
	if err != nil {
		return nil, fmt.Errorf("--lock: %w", err)
	}
	standard := len(args) == 0
	if standard {
		args = []string{suites.Lock}
	}
	what, err := find(args, world)
	if err != nil || what.parted != nil { // planNight refuses --lock
		return what, err
	}
	if standard {
		more, err := findScenarios(scenario.NewCatalogue(scenarios.Files), furtherScenarios(l))
		if err != nil {
			return nil, err
		}
		what.scenarios = append(what.scenarios, more...)
	}
	named := func(s *scenario.Scenario) bool { return slices.Contains(args, s.Name) || slices.Contains(args, s.File) }
	if what.scenarios, err = scenario.WithLocks(what.scenarios, []string{lock}, named); err != nil {
		return nil, fmt.Errorf("--lock: %w", err)
	}
	for _, s := range what.scenarios {
		if n, ok := what.trials[s.OriginalName]; ok {
			what.trials[s.Name] = n
		}
	}
	return what, nil
}

// furtherScenarios returns the scenarios that join the suite lock for this lock.
func furtherScenarios(l scenario.Lock) (names []string) {
	if len(l.Command) > 0 { // only a host announces abilities
		names = append(names, "single/abilities*")
	}
	switch sys := l.Topology(); {
	case sys.Quorum() > 1:
		names = append(names, suites.Quorum)
	case sys.Sharded:
		names = append(names, "cluster/lost-lock", "cluster/planned-failover", "cluster/moving-slot")
	case sys.OneAddress:
		names = append(names, "managed/*")
	case sys.Sentinels > 0:
		names = append(names, "sentinel/failover", "sentinel/lost-lock", "sentinel/split", "sentinel/planned-failover")
	}
	return names
}

// find returns the scenarios that the arguments select. Without arguments, it returns the default
// suite of the world.
func find(args []string, world string) (*selection, error) {
	catalogue := scenario.NewCatalogue(scenarios.Files)
	switch {
	case len(args) == 0 && world == scenario.Simulation:
		args = []string{suites.Simulation}
	case len(args) == 0:
		args = []string{suites.Default}
	}
	for _, arg := range args {
		suite, err := scenario.FindSuite(arg, suites.Files)
		switch {
		case suite == nil && err != nil:
			return nil, err
		case suite == nil:
			continue
		case len(args) > 1 && err == nil:
			return nil, fmt.Errorf("%s is a suite: run it without other scenarios", arg)
		}
		sel, unfound := suite.Select(catalogue)
		if err != nil || unfound != nil {
			_, unplanned := suiterun.Plan(suite, world, nil) // the user learns all mistakes at once
			return nil, errors.Join(err, unfound, unplanned)
		}
		what := &selection{scenarios: sel.Scenarios, suite: suite.Name, trials: sel.Trials, canary: sel.Canary}
		if results.Regular(arg) == nil && filepath.Ext(arg) != "" {
			what.suiteFile = arg
		}
		if suite.HasParts() {
			what.parted = suite
		}
		return what, nil
	}
	list, err := findScenarios(catalogue, args)
	if errors.Is(err, scenario.ErrUnknown) && len(args) == 1 {
		names, serr := scenario.SuiteNames(suites.Files)
		if best, edits := nearest.Name(args[0], names); serr == nil && edits <= 2 {
			return nil, fmt.Errorf("unknown suite %q: did you mean %s?", args[0], best)
		}
	}
	return &selection{scenarios: list}, err
}

func findScenarios(catalogue scenario.Catalogue, args []string) ([]*scenario.Scenario, error) {
	var list []*scenario.Scenario
	var errs error
	seen := map[string]string{}
	for _, arg := range args {
		found, err := catalogue.Find(arg)
		if err != nil {
			errs = errors.Join(errs, err)
			continue
		}
		for _, s := range found {
			if file, ok := seen[s.Name]; ok {
				if file == s.File {
					continue
				}
				return nil, fmt.Errorf("two scenarios have the name %s: %s and %s", s.Name, file, s.File)
			}
			seen[s.Name] = s.File
			list = append(list, s)
		}
	}
	if errs != nil {
		return nil, errs
	}
	return list, nil
}

// withLatest makes a command accept latest as an argument.
func withLatest(cmd *cobra.Command) *cobra.Command {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		args = slices.Clone(args)
		for i, arg := range args {
			if filepath.Base(arg) == results.HistoryFile { // a script may name the history without .gz
				args[i] = results.HistoryPath(filepath.Dir(arg))
			}
			dir, err := call.ResolveLatest(args[i], results.Latest)
			if err != nil {
				return exit.Usage(err)
			}
			args[i] = dir
		}
		return run(cmd, args)
	}
	return cmd
}
