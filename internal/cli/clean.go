package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/serve"
	"lockchaos/internal/engine/results"
)

// rangeOf returns the names of the first and the last directory in brackets. It returns "" if there
// are none.
func rangeOf(dirs []string) string {
	switch n := len(dirs); n {
	case 0:
		return ""
	case 1:
		return " (" + filepath.Base(dirs[0]) + ")"
	default:
		return fmt.Sprintf(" (%s to %s)", filepath.Base(dirs[0]), filepath.Base(dirs[n-1]))
	}
}

// withoutLastGreen spares the results with which the trend compares a regression. Finding them compares all results, so
// it is skipped if no folder is to be deleted.
func withoutLastGreen(root string, dirs []string) ([]string, error) {
	if len(dirs) == 0 {
		return nil, nil
	}
	baselines, err := serve.LastGreen(root)
	return slices.DeleteFunc(dirs, func(dir string) bool { return slices.Contains(baselines, dir) }), err
}

const cleanHelp = `clean deletes old results from the results directory. It keeps the newest results of each test, such as each suite or each search, and skips the tests that are still running. If the newest result of a test is not green in the trend, clean also keeps the last green one. It does not ask for confirmation.`

func cleanCommand() *cobra.Command {
	var keep int
	var root string
	cmd := &cobra.Command{
		Use:     "clean",
		Short:   "Delete old results",
		Long:    cleanHelp,
		Example: `  chaos clean --keep 30`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if keep < 1 {
				return exit.Usage(fmt.Errorf("--keep %d: expected 1 or more", keep))
			}
			old, kept, running, err := resultstore.Surplus(root, keep)
			if absent := errors.Is(err, fs.ErrNotExist); err != nil && (!absent || cmd.Flags().Changed("results")) {
				return exit.Usage(err)
			}
			finished := len(old) + kept
			if old, err = withoutLastGreen(root, old); err != nil {
				return exit.Harness(err)
			}
			for _, dir := range old {
				if err := os.RemoveAll(dir); err != nil {
					return exit.Harness(err)
				}
			}
			line := fmt.Sprintf("clean-up of %s: %d removed%s, %d kept", root, len(old), rangeOf(old), finished-len(old))
			if running > 0 {
				line += fmt.Sprintf(", %d still running", running)
			}
			fmt.Fprintln(cmd.OutOrStdout(), line)
			return nil
		},
	}
	cmd.Flags().IntVar(&keep, "keep", 20, "how many of the newest results to keep for each test, such as a suite")
	cmd.Flags().StringVar(&root, "results", results.DefaultRoot, "the directory with the saved results")
	return cmd
}
