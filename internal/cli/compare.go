package cli

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/pair"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/redact"
)

func compareCommand() *cobra.Command {
	var format, file, failOn, saveTo string
	names := []string{"terminal", "markdown", "json", "html"}
	cmd := &cobra.Command{
		Use:   "compare BEFORE AFTER",
		Short: "Show what changed between two saved results",
		Long: `compare shows what changed between two saved results of the same kind, for example before and after an upgrade.

Each argument is a folder with results, a failure file, or "latest". "compare latest latest" compares the newest result with the previous one, and prefers a finished result of the same test.`,
		Example: `  chaos compare latest latest
  chaos compare before/ latest --fail-on new --save failures/
  chaos compare before/ after/ -o changes.md`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 {
				return fmt.Errorf("compare needs two directories, such as: chaos compare results/runs/<id> latest (%d given)", len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			format, err := formatOf(cmd, format, file, names)
			if err != nil {
				return err
			}
			if failOn != "" && failOn != "new" {
				return exit.Usage(fmt.Errorf("--fail-on %q: expected new", failOn))
			}
			if file != "" {
				redact.SaveScreen()
			}
			old, now, err := pair.SidesOf(args[0], args[1])
			if err != nil {
				return exit.Usage(err)
			}
			x, err := pair.Compare(old, now)
			if err != nil {
				return err
			}
			if saveTo != "" {
				err = saveNewFailures(clean.NewScreen(os.Stderr), x, saveTo)
			}
			if err := show.Save(cmd.OutOrStdout(), file, func(w io.Writer) error { return x.Write(w, format) }); err != nil {
				return err
			}
			if failOn == "" {
				return err
			}
			if err != nil { // only a new failure has a file, and its exit code matters more
				exit.Print(err)
			}
			return pair.FailOnNew(x, old, now)
		},
	}
	cmd.Flags().StringVar(&format, "format", "terminal", strings.Join(names, ", "))
	cmd.Flags().StringVar(&failOn, "fail-on", "", "with \"new\", exit with 1 if AFTER has a new failure")
	cmd.Flags().StringVar(&saveTo, "save", "", "write a file for each new failure into this `folder`")
	cmd.Flags().StringVarP(&file, "output", "o", "", "write to this `file`; its ending sets the format")
	return cmd
}
