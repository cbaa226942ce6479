package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/serve"
	"lockchaos/internal/cli/share"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/nearest"
	"lockchaos/internal/text/redact"
)

func checkFormat(format string, allowed []string) error {
	if slices.Contains(allowed, format) {
		return nil
	}
	return fmt.Errorf("--format %q%s", format, nearest.Instead(format, allowed))
}

// formatOf returns the value of --format, or the format that the file name implies. It must be one of allowed.
func formatOf(cmd *cobra.Command, format, file string, allowed []string) (string, error) {
	ending := filepath.Ext(file)
	if cmd.Flags().Changed("format") || ending == "" {
		return format, exit.Usage(checkFormat(format, allowed))
	}
	var endings []string
	for _, r := range show.Renderings() {
		if filepath.Ext(r.File) == ending {
			return r.Format, exit.Usage(checkFormat(r.Format, allowed))
		}
		endings = append(endings, filepath.Ext(r.File))
	}
	slices.Sort(endings)
	return "", exit.Usage(fmt.Errorf("-o %s: unknown file extension: use one of %s, or pass --format", file, strings.Join(slices.Compact(endings), ", ")))
}

const reportHelp = `report shows saved results again, in the format that you choose. Name the directory of a result or of one run, or a failure file. The word "latest" stands for the newest result in results/runs.

With -o FILE.zip, report saves one run as a failure file. A colleague can read that file with chaos report, and repeat the run with chaos replay. The file names your commit, and has none of your files unless you name them with --include.

With --copy, report writes a redacted copy of results that you can upload. The copy has no logs, and none of the values in your adapter's flags and variables. compare, report and run --failed still work on it.`

func reportCommand() *cobra.Command {
	var format, file, incident, budget, copyTo string
	var assume []string
	var extras failure.Extras
	var verbose bool
	names := show.Formats()
	cmd := &cobra.Command{
		Use:   "report directory-or-file ...",
		Short: "Show saved results as HTML, Markdown, JUnit, JSON or text",
		Long:  reportHelp + seeManual("nightly"),
		Example: `  chaos report latest
  chaos report latest -o report.html
  chaos report latest --assume deaths=1h --budget 99.9%
  chaos report results/runs --trend -o trend.html
  chaos report latest --incident pause -o failure.zip
  chaos report results/runs --copy shared`,
		Args: needsArgs("a directory with results, or latest", 0),
		RunE: func(cmd *cobra.Command, args []string) error {
			if copyTo != "" {
				return copyResults(cmd, args, copyTo)
			}
			if (assume != nil || budget != "") && (cmd.Flags().Changed("trend") || filepath.Ext(file) == failure.Extension) {
				return exit.Usage(errors.New("--assume and --budget recompute the annual estimate of one hammer result, and do not apply to a trend or a failure file"))
			}
			if extras.Values {
				redact.ShowValues()
			}
			if file != "" && filepath.Ext(file) != failure.Extension {
				redact.SaveScreen()
			}
			if trend, _ := cmd.Flags().GetBool("trend"); trend {
				return writeTrend(cmd, args, file)
			}
			if filepath.Ext(file) == failure.Extension && len(args) == 1 && !cmd.Flags().Changed("format") {
				return saveFailure(cmd.OutOrStdout(), args[0], file, incident, extras)
			}
			if extras.Include != nil {
				return exit.Usage(errors.New("--include needs one run, and -o FILE" + failure.Extension))
			}
			if incident != "" {
				return exit.Usage(errors.New("--incident needs one result of chaos hammer or app, and -o FILE" + failure.Extension))
			}
			args, end, err := openFailures(args)
			if err != nil {
				return err
			}
			defer end()
			format, err := formatOf(cmd, format, file, names)
			if err != nil {
				return err
			}
			r, err := resultstore.Gather(args...)
			if err != nil {
				return exit.Usage(err)
			}
			if assume != nil || budget != "" {
				return writeOtherYear(cmd.OutOrStdout(), r, assume, budget, show.VersusFormat(format, verbose), file)
			}
			form := show.RenderingOf(format)
			form.Verbose = verbose
			return show.Result(cmd.OutOrStdout(), r, form, file)
		},
	}
	cmd.Flags().StringVar(&format, "format", "terminal", "the format of the output: "+strings.Join(names, ", ")+"; without this flag, the extension of the file in --output decides")
	cmd.Flags().StringVarP(&file, "output", "o", "", "the file to write to; a name that ends in .zip saves a failure file (default: standard output)")
	cmd.Flags().StringArrayVar(&extras.Include, "include", nil, "with -o FILE.zip: pack this file or folder of your adapter, but never a hidden file or a private key; may be repeated")
	cmd.Flags().StringVar(&copyTo, "copy", "", "write a redacted copy of the results into this new `folder`")
	cmd.Flags().BoolVar(&extras.Values, "show-values", false, "keep the values of your adapter's flags and variables in the report or the failure file")
	cmd.Flags().StringVar(&incident, "incident", "", "with -o FILE.zip and a result of hammer or app: save the failure under this fault, such as partition (default: the clearest one; for one run, a zip file for each kind of failure)")
	cmd.Flags().BoolVarP(&verbose, "verbose", "v", false, "for a result of run, show each scenario; for a result of explore, show every cause with all its commands; for a result of hammer or versus, show all tables and notes")
	cmd.Flags().StringArrayVar(&assume, "assume", nil, "for a result of hammer: recompute the annual estimate with another assumption, such as deaths=1h; may be repeated")
	cmd.Flags().StringVar(&budget, "budget", "", "for a result of hammer: recompute the annual estimate with another availability target, such as 99.9%")
	cmd.Flags().Bool("trend", false, "write an HTML page that shows how the results in a directory have changed over time")
	return cmd
}

// copyResults writes a redacted copy of a folder with results.
func copyResults(cmd *cobra.Command, args []string, to string) error {
	if len(args) != 1 || cmd.Flags().NFlag() > 1 {
		return exit.Usage(errors.New("--copy needs one folder with results, and no other flag"))
	}
	if err := refuseFailureFiles(args[0]); err != nil {
		return err
	}
	if info, err := os.Stat(args[0]); err != nil || !info.IsDir() {
		return exit.Usage(fmt.Errorf("%s: expected a folder with results", args[0]))
	}
	if _, err := os.Lstat(to); err == nil {
		return exit.Usage(fmt.Errorf("--copy %s: it exists already: name a new folder", to))
	}
	damaged, err := share.Copy(args[0], filepath.Clean(to))
	if err != nil {
		return exit.Harness(err)
	}
	for _, file := range damaged {
		fmt.Fprintln(cmd.OutOrStdout(), "left out, because it is damaged:", file)
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "wrote a redacted copy of %s to %s\n", args[0], to)
	return err
}

// writeOtherYear writes the answer of a hammer for other assumptions or another budget. The saved result stays as it is.
func writeOtherYear(out io.Writer, r *results.Result, assume []string, budget, format, file string) error {
	if r.Kind != results.KindHammer || r.Unended {
		return exit.Usage(errors.New("--assume and --budget need one finished result of chaos hammer"))
	}
	if format != "verbose" && !slices.Contains(versusFormats, format) {
		return exit.Usage(fmt.Errorf("--format %s: with --assume or --budget, expected one of %s", format, strings.Join(versusFormats, ", ")))
	}
	c, err := hammer.Open(r.Dir)
	if err != nil {
		return exit.OfReading(err)
	}
	switch err := c.Revise(assume, budget); {
	case errors.Is(err, hammer.ErrUnmeasured):
		return exit.With(results.ExitInconclusive, err)
	case err != nil:
		return exit.Usage(err)
	}
	return show.Save(out, file, func(w io.Writer) error {
		return show.Answer(w, format, func(w io.Writer) error { return c.Write(w, format, r.Dir, show.Columns(w)) })
	})
}

// writeTrend writes the trend of the suites in a results directory.
func writeTrend(cmd *cobra.Command, args []string, file string) error {
	if len(args) != 1 || cmd.Flags().Changed("format") {
		return exit.Usage(errors.New("--trend needs one results directory, such as results/runs, and no --format"))
	}
	if _, err := os.Stat(args[0]); err != nil {
		return exit.Usage(err)
	}
	if err := refuseFailureFiles(args[0]); err != nil {
		return err
	}
	base := args[0]
	if file != "" {
		base = filepath.Dir(file)
	}
	return show.Save(cmd.OutOrStdout(), file, func(w io.Writer) error { return serve.TrendFrom(w, args[0], base) })
}
