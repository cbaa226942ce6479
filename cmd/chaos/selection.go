package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/cluster"
	"lockchaos/internal/nearest"
	"lockchaos/internal/program"
	"lockchaos/results"
	"lockchaos/scenario"
	"lockchaos/scenarios"
	"lockchaos/suites"
)

// selection holds the scenarios to run. The fields suite, trials and canary are set only for a
// suite.
type selection struct {
	scenarios []*scenario.Scenario
	suite     string
	trials    map[string]int
	canary    *scenario.Scenario
	parted    *scenario.Suite // the suite, if it also has searches or comparisons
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
	case sys.Sentinels > 0:
		names = append(names, "sentinel/failover", "sentinel/lost-lock", "sentinel/split", "sentinel/planned-failover")
	}
	return names
}

const nodesHelp = "the servers for the library or host of --lock: 1 (default), 3 or 5 independent Redis nodes, sentinel, cluster, postgres, etcd or zookeeper"

// applyNodes makes --nodes a part of --lock, so that manifests and repeat commands have it.
func (f *runFlags) applyNodes() (err error) {
	if f.nodes == "" {
		return nil
	}
	if f.lock == "" {
		return errors.New("--nodes needs --lock with a library or the command of a host")
	}
	if f.lock, err = scenario.OnNodes(f.lock, f.nodes); err != nil {
		return fmt.Errorf("--nodes: %w", err)
	}
	return nil
}

// scripts lists the endings of files that need an interpreter.
var scripts = []string{".py", ".js", ".cjs", ".mjs", ".ts", ".php", ".rb", ".sh", ".jar"}

// checkHostCommand checks that the program of a host exists, and also the script that it runs.
func checkHostCommand(command []string) error {
	err := findHostCommand(command)
	if missing, ok := errors.AsType[*fs.PathError](err); ok && missing.Path != command[0] {
		return fmt.Errorf("%w. To begin with a working example, run %s init %s", err, program.Name(), kitFor(missing.Path))
	}
	return err
}

// findHostCommand is checkHostCommand without advice.
func findHostCommand(command []string) error {
	if len(command) == 0 || command[0] == cluster.Self {
		return nil
	}
	if _, err := exec.LookPath(command[0]); err != nil {
		return fmt.Errorf("the command of the lock: %w", err)
	}
	for i, word := range command[1:] {
		isProgramText := i > 0 && command[i] == "-c" // as in sh -c
		if isProgramText || strings.HasPrefix(word, "-") || !slices.Contains(scripts, filepath.Ext(word)) {
			continue
		}
		if _, err := os.Stat(word); err != nil {
			return fmt.Errorf("the command of the lock: %w", err)
		}
	}
	return nil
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
		case err != nil:
			return nil, err
		case suite == nil:
			continue
		case len(args) > 1:
			return nil, fmt.Errorf("%s is a suite: run it without other scenarios", arg)
		}
		sel, err := suite.Select(catalogue)
		if err != nil {
			return nil, err
		}
		what := &selection{scenarios: sel.Scenarios, suite: suite.Name, trials: sel.Trials, canary: sel.Canary}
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
	seen := map[string]string{}
	for _, arg := range args {
		found, err := catalogue.Find(arg)
		if err != nil {
			return nil, err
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
	return list, nil
}

// latest is the argument for the newest results. DIR/latest means the newest results in DIR.
const latest = "latest"

// withLatest makes a command accept latest as an argument.
func withLatest(cmd *cobra.Command) *cobra.Command {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		args = slices.Clone(args)
		for i, arg := range args {
			if filepath.Base(arg) == results.HistoryFile { // a script may name the history without .gz
				args[i] = results.HistoryPath(filepath.Dir(arg))
			}
			dir, err := resolveLatest(args[i], results.Latest)
			if err != nil {
				return usage(err)
			}
			args[i] = dir
		}
		return run(cmd, args)
	}
	return cmd
}

// resolveLatest returns the path that an argument stands for. newest chooses the result for latest.
func resolveLatest(arg string, newest func(root string) (string, error)) (string, error) {
	if _, err := os.Stat(arg); !errors.Is(err, os.ErrNotExist) {
		return arg, nil
	}
	arg = filepath.Clean(arg)
	if filepath.Base(arg) != latest {
		return "", fmt.Errorf("%s does not exist; %s stands for the newest results", arg, latest)
	}
	root := results.DefaultRoot
	if arg != latest {
		root = filepath.Dir(arg)
	}
	dir, err := newest(root)
	if errors.Is(err, os.ErrNotExist) {
		err = fmt.Errorf("there is no directory %s; chaos run writes results into %s", root, results.DefaultRoot)
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", arg, err)
	}
	return dir, nil
}

// newRoot returns an error if the directory for new results has the name "latest".
func newRoot(dir string) error {
	if filepath.Base(dir) == latest {
		return fmt.Errorf("--results %s: %s stands for the newest results, so choose another name", dir, latest)
	}
	return nil
}
