package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/faults"
	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/kits"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/engine/scenario/suites"
	"lockchaos/internal/report"
	"lockchaos/internal/text/nearest"
	"lockchaos/internal/text/program"
	"lockchaos/workloads"
)

const listHelp = `list prints the names that you can pass to other commands. Without an argument, it shows the locks and libraries in one screen. Name a list to see all its entries in full.`

var listNames = []string{"locks", "libraries", "workloads", "guards", "faults", "suites", "scenarios"}

func listCommand() *cobra.Command {
	return &cobra.Command{
		Use:       "list [" + strings.Join(listNames, "|") + "]",
		Short:     "List the built-in locks, libraries, faults and scenarios",
		Long:      listHelp,
		ValidArgs: listNames,
		Args:      cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			out := cmd.OutOrStdout()
			if len(args) == 0 {
				_, err := fmt.Fprint(out, listOverview(show.Columns(out)))
				return err
			}
			if !slices.Contains(listNames, args[0]) {
				return exit.Usage(fmt.Errorf("unknown list %q%s", args[0], nearest.Instead(args[0], listNames)))
			}
			if args[0] == "faults" {
				_, err := fmt.Fprint(out, listFaults(show.Columns(out)))
				return err
			}
			rows, err := listRows(args[0])
			if err != nil {
				return exit.Harness(err)
			}
			_, err = fmt.Fprint(out, report.Columns(rows, show.Columns(out)))
			return err
		},
	}
}

// listOverview fits one screen. It shortens each description, and only names the variants of a lock.
func listOverview(width int) string {
	var builtIn, installable [][]string
	var variants []string
	for _, l := range libraries.Installable() {
		installable = append(installable, []string{l.Name + "@" + l.Version, l.About})
	}
	for _, row := range lockRows() {
		name, about := row[0], row[1]
		switch {
		case slices.ContainsFunc(installable, func(l []string) bool { return strings.HasPrefix(l[0], name+"@") }):
		case slices.ContainsFunc(builtIn, func(l []string) bool { return strings.HasPrefix(name, l[0]+"-") }):
			variants = append(variants, name)
		default:
			builtIn = append(builtIn, []string{name, about[:strings.IndexAny(about+";", ":;")]})
		}
	}
	return "Built-in locks (--lock NAME):\n" + report.Columns(builtIn, width) +
		report.Columns([][]string{{"Variants: " + strings.Join(variants, ", ")}}, helpWidth) +
		"\nLibraries that chaos installs for you (--lock NAME@VERSION):\n" + report.Columns(installable, width) +
		"\nTo test your own lock: " + program.OutsideContainers() + " init --help\n" +
		"More details and lists: " + program.Name() + " list " + strings.Join(listNames, "|") + "\n"
}

// listFaults describes the values of --faults, and then the faults that they consist of.
func listFaults(width int) string {
	var byDefault, onRequest, ofScenarios [][]string
	for _, f := range catalogue.WithDatabase() {
		row := []string{f.Name, f.About}
		if f.Of != nil {
			row[1] += " --faults " + f.Of.Name + " includes this variant."
		}
		if f.OfDatabase {
			row[1] += " Only for hammer, with the counter."
		}
		if f.Default {
			byDefault = append(byDefault, row)
		} else {
			onRequest = append(onRequest, row)
		}
	}
	for _, k := range faults.Kinds() {
		ofScenarios = append(ofScenarios, []string{k.Name, k.About})
	}
	return "Faults for hammer and versus (--faults NAME). By default, hammer injects\nthose of the following that apply to the lock:\n" + report.Columns(byDefault, width) +
		"\nFurther faults for --faults:\n" + report.Columns(onRequest, width) +
		"\nFaults for scenario files (fault: NAME):\n" + report.Columns(ofScenarios, width)
}

func lockRows() (rows [][]string) {
	for _, s := range locks.Systems() {
		rows = append(rows, []string{s.Name, s.About})
	}
	for _, h := range kits.All() {
		rows = append(rows, []string{h.Name, h.About + "; only with --lock"})
	}
	return rows
}

// listRows returns the names and descriptions in one of listNames, except for the faults.
func listRows(list string) (rows [][]string, err error) {
	add := func(cells ...string) { rows = append(rows, cells) }
	switch list {
	case "locks":
		rows = append(lockRows(), []string{locks.External, "your own adapter in any language: " + program.OutsideContainers() + " init writes an example"})
	case "libraries":
		rows = libraryRows()
	case "workloads":
		for _, w := range workloads.All() {
			add(w.Name, w.About)
		}
	case "guards":
		for _, w := range workloads.All() {
			for _, g := range w.Forms {
				add(w.Name, g.Name, g.About)
			}
		}
	case "suites":
		names, err := scenario.SuiteNames(suites.Files)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			s, err := scenario.FindSuite(name, suites.Files)
			if err != nil {
				return nil, err
			}
			add(s.Name, s.About)
		}
	case "scenarios":
		all, err := scenario.NewCatalogue(scenarios.Files).Find("*/*")
		if err != nil {
			return nil, err
		}
		for _, s := range all {
			add(s.Name, s.About)
		}
	}
	return rows, nil
}
