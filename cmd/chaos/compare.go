package main

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/cmd/chaos/internal/exit"
	"lockchaos/cmd/chaos/internal/pair"
	"lockchaos/cmd/chaos/internal/show"
	"lockchaos/internal/nearest"
	"lockchaos/report"
	"lockchaos/report/clean"
	"lockchaos/report/page"
)

// compareFormats lists the formats of a comparison, in the order of the help text.
var compareFormats = []struct {
	name  string
	write func(*report.Comparison, io.Writer) error
}{
	{"terminal", (*report.Comparison).Terminal}, {"markdown", (*report.Comparison).Markdown}, {"json", (*report.Comparison).JSON},
	{"html", func(x *report.Comparison, w io.Writer) error { return page.Compare(w, x) }},
}

func compareCommand() *cobra.Command {
	var format, file, failOn, saveTo string
	var names []string
	for _, f := range compareFormats {
		names = append(names, f.name)
	}
	cmd := &cobra.Command{
		Use:   "compare directory directory",
		Short: "Compare two results of the same kind, for example before and after an upgrade",
		Example: "  chaos compare before/ after/ --format markdown -o compare.md\n  chaos compare baseline/ latest --fail-on new\n" +
			"  chaos compare latest latest      # the newest result with the complete one before it",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 {
				return fmt.Errorf("compare needs two directories, such as: chaos compare results/runs/<id> latest (%d given)", len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			format, err := formatOf(cmd, format, file)
			if err != nil {
				return err
			}
			i := slices.Index(names, format)
			if i < 0 {
				return exit.Usage(fmt.Errorf("--format %q%s", format, nearest.Instead(format, names)))
			}
			if failOn != "" && failOn != "new" {
				return exit.Usage(fmt.Errorf("--fail-on %q: expected new", failOn))
			}
			old, now, err := pair.SidesOf(args[0], args[1])
			if err != nil {
				return exit.Usage(err)
			}
			x, err := pair.Compare(old, now)
			if err != nil {
				return err
			}
			err = show.Save(cmd.OutOrStdout(), file, func(w io.Writer) error { return compareFormats[i].write(x, w) })
			if err != nil {
				return err
			}
			if saveTo != "" {
				err = saveNewFailures(clean.NewScreen(os.Stderr), x.Failures, saveTo)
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
	cmd.Flags().StringVar(&format, "format", "terminal", strings.Join(names, ", ")+"; the name of the output file can imply it")
	cmd.Flags().StringVar(&failOn, "fail-on", "", "new: end with exit code 1 if the second result has a failure that the first lacks, and with 2 if it is incomplete")
	cmd.Flags().StringVar(&saveTo, "save", "", "a folder that gets one file for each new failure, for chaos replay")
	cmd.Flags().StringVarP(&file, "output", "o", "", "file to write to (default: standard output)")
	return cmd
}
