package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/examples/hosts"
	"lockchaos/internal/nearest"
	"lockchaos/internal/program"
)

func initCommand() *cobra.Command {
	kits := hosts.Kits()
	var names []string
	for _, k := range kits {
		names = append(names, k.Name)
	}
	return &cobra.Command{
		Use:   "init " + strings.Join(names, "|"),
		Short: "Write a working example of a lock under test, or of a scenario",
		Long: "init writes a kit and a working example into the current folder, and prints the next command.\n" +
			"The example needs nothing but its language. init overwrites no file.",
		Example:   "  chaos init python\n  chaos init scenario",
		Args:      needsArgs("one of "+strings.Join(names, ", "), 1),
		ValidArgs: names,
		RunE: func(cmd *cobra.Command, args []string) error {
			i := slices.Index(names, args[0])
			if i < 0 {
				return usage(fmt.Errorf("init %q%s", args[0], nearest.Instead(args[0], names)))
			}
			written, err := kits[i].Write(".")
			for _, name := range written {
				fmt.Fprintln(cmd.OutOrStdout(), "wrote", name)
			}
			if err != nil {
				return usage(err)
			}
			_, err = fmt.Fprint(cmd.OutOrStdout(), afterInit(kits[i]))
			return err
		},
	}
}

// afterInit tells the user what to do with a kit.
func afterInit(k hosts.Kit) string {
	if k.Command == "" {
		return fmt.Sprintf("%s works as it is. Then change its lock and its faults.\nnext: %s run %[1]s\n", k.Example, program.Name())
	}
	next := fmt.Sprintf("%s explore --lock %q", program.Name(), k.Command)
	if k.Build != "" {
		next = k.Build + " && " + next
	}
	return fmt.Sprintf("%s has a correct lock. Try it, and then replace it by yours.\nnext: %s\n", k.Example, next)
}

// kitFor returns the kit in the language of a script, or else that for Python.
func kitFor(script string) string {
	switch filepath.Ext(script) {
	case ".js", ".cjs", ".mjs", ".ts":
		return "node"
	case ".php":
		return "php"
	case ".jar":
		return "java"
	}
	return "python"
}
