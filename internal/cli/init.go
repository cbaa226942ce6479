package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/engine/kits"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/text/nearest"
	"lockchaos/internal/text/program"
)

func initCommand() *cobra.Command {
	offered := kits.Kits()
	var kitNames []string
	for _, k := range offered {
		kitNames = append(kitNames, k.Name)
	}
	names := func() []string { // each start of the program builds this command, and reading the libraries takes time
		all := append(slices.Clone(kitNames), "github", "gitlab", remedy.PlannedFailover, remedy.AppendOnly)
		for _, l := range libraries.Installable() {
			all = append(all, l.Name)
		}
		return all
	}
	var nodes string
	var election bool
	cmd := &cobra.Command{
		Use:   "init LANGUAGE | scenario | suite | github | gitlab | LIBRARY[@VERSION] | SCRIPT",
		Short: "Create example files for your own test",
		Long: `init writes a working example into the current folder, and prints the command
that runs it. It overwrites no file.

  python, node, php, java, go  an adapter with a correct lock, to replace with yours
  scenario                     one experiment with its faults
  suite                        a list of tests for a nightly job
  github, gitlab               the nightly CI job; run init in your repository's root
  LIBRARY[@VERSION]            a program in lockhost/ that tests this library;
                               edit it to call your own lock code
  planned-failover             a script for a planned Sentinel failover
  append-only                  a script that makes Redis sync each write

Add :kind=KIND to a library to choose one of its locks. The example locks for
Redis need no packages. Those for PostgreSQL need a driver.`,
		Example: `  chaos init python
  chaos init python --nodes postgres
  chaos init go --election
  chaos init redis-py@8.2.1
  chaos init suite`,
		Args: func(cmd *cobra.Command, args []string) error {
			return needsArgs("one of "+strings.Join(names(), ", "), 1)(cmd, args)
		},
		ValidArgsFunction: func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			isOther := func(name string) bool { return len(args) > 0 || !strings.HasPrefix(name, typed) }
			return slices.DeleteFunc(names(), isOther), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			kit, err := findKit(args[0], names())
			if election || nodes != "" {
				kit, err = findKitOn(args[0], nodes, election)
			}
			if err != nil {
				return exit.Usage(err)
			}
			written, err := kit.Write(".")
			for _, name := range written {
				fmt.Fprintln(cmd.OutOrStdout(), "wrote", name)
			}
			if err != nil {
				return exit.Usage(err)
			}
			_, err = fmt.Fprint(cmd.OutOrStdout(), afterInit(kit, election))
			return err
		},
	}
	cmd.Flags().StringVar(&nodes, "nodes", "", "postgres: keep the lock in PostgreSQL, not in Redis")
	cmd.Flags().BoolVar(&election, "election", false, "write a leader election (python, node, java or go)")
	return cmd
}

func findKitOn(language, nodes string, election bool) (kits.Kit, error) {
	offered, typed := kits.PostgresKits(), "init "+language
	if election {
		offered, typed = slices.Concat(kits.ElectionKits(), kits.PostgresElectionKits()), typed+" --election"
	}
	if i := slices.IndexFunc(offered, func(k kits.Kit) bool { return k.Name == language && k.Nodes == nodes }); i >= 0 {
		return offered[i], nil
	}
	if nodes != "" {
		return kits.Kit{}, fmt.Errorf("%s --nodes %s: expected python, node, java or go with --nodes postgres", typed, nodes)
	}
	return kits.Kit{}, fmt.Errorf("%s: expected python, node, java or go", typed)
}

// findKit returns an example, a script or the host of a library. names has all that the user may ask for.
func findKit(text string, names []string) (kits.Kit, error) {
	offered := kits.Kits()
	if i := slices.IndexFunc(offered, func(k kits.Kit) bool { return k.Name == text }); i >= 0 {
		return offered[i], nil
	}
	if script := remedy.Script(text); script != nil {
		kit := kits.Kit{Name: text}
		return kit.With("", map[string][]byte{text + ".sh": script}), nil
	}
	if ciPlaces[text] != nil {
		files, err := ciJobs(text)
		return kits.Kit{Name: text}.With("", files), err
	}
	spec, _ := lockspec.Parse(text) // a wrong text has no name
	forms := spec.Settings.Values(lockspec.Kind)
	if !slices.Contains(names, spec.Name) || len(spec.Settings) > len(forms) {
		return kits.Kit{}, fmt.Errorf("init %q%s\nIn any other language, an adapter of about 30 lines speaks our protocol of JSON lines: see %s",
			text, nearest.Instead(cmp.Or(spec.Name, text), names), manualPage("adapters"))
	}
	options := map[string]any{}
	for _, form := range forms {
		options[lockspec.Kind] = form
	}
	library, err := libraries.Choose(spec.Release(), options)
	if err != nil {
		return kits.Kit{}, err
	}
	return library.Kit()
}

// afterInit tells the user what to do with a kit.
func afterInit(k kits.Kit, election bool) string {
	if call := remedy.Call(k.Name); call != "" {
		return fmt.Sprintf("%s.sh changes live servers. Read its first comment, and try it on staging first.\nnext: %s\n", k.Name, call)
	}
	if ciPlaces[k.Name] != nil {
		return "The jobs run locks/suite.yaml. locks/setup.sh installs your packages, and downloads chaos from the address in the CI variable CHAOS_URL.\n" +
			map[string]string{"gitlab": "Add \"include: locks/gitlab-ci.yml\" to .gitlab-ci.yml, or the file to its list of includes. For the nightly job, follow the first comment of locks/gitlab-nightly.yml.\n"}[k.Name] +
			fmt.Sprintf("next: python3 locks/night.py %s run locks/suite.yaml\n", program.Name())
	}
	if k.Command == "" {
		return fmt.Sprintf("%s works as it is. Run it, and then replace its lock with your own.\nnext: %s run %[1]s\n", k.Example, program.Name())
	}
	next := fmt.Sprintf("%s explore --lock %q", program.Name(), k.Command)
	if k.Nodes != "" {
		next += " --nodes " + k.Nodes
	}
	if k.Build != "" {
		next = k.Build + " && " + next
	}
	if slices.ContainsFunc(libraries.Installable(), func(l libraries.Library) bool { return l.Name == k.Name }) {
		return fmt.Sprintf("%s calls the library directly. Run it, and then edit it to call your own lock code.\nnext: %s\n", k.Example, next)
	}
	what := "lock"
	if election {
		what = "election"
	}
	return fmt.Sprintf("%s has a correct %s. Run it, and then replace it with your own.\nnext: %s\n", k.Example, what, next)
}
