package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/cmd/chaos/internal/exit"
	"lockchaos/cmd/chaos/internal/show"
	"lockchaos/examples/hosts"
	"lockchaos/faults"
	"lockchaos/internal/program"
	"lockchaos/locks"
	"lockchaos/report"
	"lockchaos/scenario"
	"lockchaos/scenarios"
	"lockchaos/suites"
	"lockchaos/workloads"
)

const listHelp = `list prints the names that you can pass to other commands, each with a short description. It covers locks, libraries, workloads, guards, faults, scenarios and suites.`

func listCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: "List the built-in locks, libraries, faults and scenarios",
		Long:  listHelp,
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			out := cmd.OutOrStdout()
			section := func(title string, rows [][]string) {
				fmt.Fprintf(out, "%s\n%s", title, report.Columns(rows, show.Columns(out)))
			}
			var systems, loads, kinds, sets, single [][]string
			for _, s := range locks.Systems() {
				systems = append(systems, []string{s.Name, s.About})
			}
			for _, h := range hosts.All() {
				systems = append(systems, []string{h.Name, h.About + "; only with --lock"})
			}
			section("LOCK SYSTEMS", append(systems, []string{locks.External, "your own program in any language: " + program.Name() + " init writes an example"}))
			section("\nLIBRARIES: --lock NAME@VERSION --option kind=KIND", libraryRows())
			for _, l := range workloads.All() {
				loads = append(loads, []string{l.Name, l.About})
			}
			section("\nWORKLOADS", loads)
			for _, l := range workloads.All() {
				var guards [][]string
				for _, g := range l.Forms {
					guards = append(guards, []string{g.Name, g.About})
				}
				section("\nGUARDS OF "+strings.ToUpper(l.Name), guards)
			}
			for _, k := range faults.Kinds() {
				kinds = append(kinds, []string{k.Name, k.About})
			}
			section("\nFAULTS", kinds)
			names, err := scenario.SuiteNames(suites.Files)
			if err != nil {
				return exit.Harness(err)
			}
			for _, name := range names {
				s, err := scenario.FindSuite(name, suites.Files)
				if err != nil {
					return exit.Harness(err)
				}
				sets = append(sets, []string{s.Name, s.About})
			}
			section("\nSUITES", sets)
			all, err := scenario.NewCatalogue(scenarios.Files).Find("*/*")
			if err != nil {
				return exit.Harness(err)
			}
			for _, s := range all {
				single = append(single, []string{s.Name, s.About})
			}
			section("\nSCENARIOS", single)
			return nil
		},
	}
}
