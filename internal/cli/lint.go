package cli

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/cli/suiterun"
	"lockchaos/internal/cluster/remote"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/plural"
)

const lintHelp = `lint checks scenario, suite and cluster files for errors, without running them. It lists all errors of a file at once. For a correct scenario, it also prints its guards and where it can run. If a file has an error, the exit code is 64.`

func lintCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "lint file.yaml ...",
		Short:   "Check scenario, suite and cluster files without running them",
		Long:    lintHelp + seeManual("scenario-keys"),
		Example: `  chaos lint my-scenario.yaml`,
		Args:    needsArgs("the file of a scenario or suite", 0),
		RunE: func(cmd *cobra.Command, args []string) error {
			var errs error
			for _, file := range args {
				if info, err := os.Stat(file); err == nil && info.IsDir() {
					errs = errors.Join(errs, fmt.Errorf("%s is a directory: name the files in it, such as %s", file, filepath.Join(file, "*.yaml")))
					continue
				}
				if remote.IsClusterFile(file) {
					errs = errors.Join(errs, lintCluster(cmd.OutOrStdout(), file))
					continue
				}
				what, err := find([]string{file}, scenario.Local)
				if err != nil {
					errs = errors.Join(errs, err)
					continue
				}
				for _, s := range what.scenarios {
					for _, hint := range s.Outdated {
						fmt.Fprintln(cmd.OutOrStdout(), hint)
					}
				}
				if what.parted != nil {
					errs = errors.Join(errs, lintParts(cmd.OutOrStdout(), file, what))
					continue
				}
				if what.suite != "" {
					fmt.Fprintf(cmd.OutOrStdout(), "%s: correct; a suite of %d scenarios\n", file, len(what.scenarios))
					continue
				}
				for _, s := range what.scenarios {
					var worlds []string
					for _, w := range []string{scenario.Local, scenario.Simulation, scenario.Remote} {
						if s.RunsOn(w) {
							worlds = append(worlds, w)
						}
					}
					fmt.Fprintf(cmd.OutOrStdout(), "%s: correct; guards %s; runs on %s\n", file, strings.Join(s.Guards, ", "), strings.Join(worlds, ", "))
					if err := hostcmd.Check(s.Lock.Command); err != nil { // no error, because the command may exist on another machine
						fmt.Fprintf(cmd.OutOrStdout(), "  BUT it cannot run from this directory: %v\n", err)
					}
					laws := s.Laws()
					for _, text := range slices.Sorted(maps.Keys(laws)) {
						fmt.Fprintf(cmd.OutOrStdout(), "  %s: drawn for each run, %s\n", text, laws[text])
					}
				}
			}
			return exit.Usage(errs)
		},
	}
}

func lintCluster(out io.Writer, file string) error {
	members, err := remote.ReadMembers(file)
	if err == nil {
		fmt.Fprintf(out, "%s: correct; a cluster of %s\n", file, plural.Count(len(members.Nodes), "node"))
	}
	return err
}

func lintParts(out io.Writer, file string, what *selection) error {
	parts, err := suiterun.Plan(what.parted, scenario.Local, nil)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%s: correct; a suite of %d scenarios", file, len(what.scenarios))
	for _, p := range parts {
		fmt.Fprintf(out, "; %s", p.Title())
	}
	fmt.Fprintln(out)
	return nil
}
