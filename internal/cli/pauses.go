package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/odds/pauses"
	"lockchaos/internal/engine/distribution"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/text/program"
)

type pausesFlags struct {
	length, over time.Duration
	file         string
}

const pausesHelp = `pauses measures how often this machine pauses a process, and for how long. It saves the pauses in a file that chaos odds can read. Run it in the same container as your program, under the usual load. If you press Ctrl-C, it saves the pauses that it has seen so far.`

func pausesCommand() *cobra.Command {
	var f pausesFlags
	cmd := &cobra.Command{
		Use:   "pauses",
		Short: "Measure how often and how long this machine pauses a process",
		Long:  pausesHelp + seeManual("choose"),
		Example: `  chaos pauses --for 10m
  chaos pauses --for 24h --over 100ms -o pauses.txt`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return f.measure(cmd.Context(), cmd.OutOrStdout())
		},
	}
	experiment.TimeVar(cmd.Flags(), &f.length, "for", 10*time.Minute, "how long to measure")
	experiment.TimeVar(cmd.Flags(), &f.over, "over", 10*time.Millisecond, "save only pauses of at least this length")
	cmd.Flags().StringVarP(&f.file, "output", "o", "pauses.txt", "the file in which to save the pauses, one on each line")
	return cmd
}

func (f pausesFlags) measure(ctx context.Context, out io.Writer) error {
	if f.length < time.Second {
		return exit.Usage(fmt.Errorf("--for %s: expected 1s or more", f.length))
	}
	if f.over < time.Millisecond {
		return exit.Usage(fmt.Errorf("--over %s: expected 1ms or more", f.over))
	}
	before, _ := pauses.Throttled(os.DirFS("/"))
	began := time.Now()
	timed, cancel := context.WithTimeout(ctx, f.length)
	defer cancel()
	all := pauses.Measure(timed, f.over)
	took := time.Since(began)
	after, limited := pauses.Throttled(os.DirFS("/"))
	text := fmt.Appendf(nil, "# pauses of %s or more in %s\n", f.over, distribution.Text(took))
	for _, d := range all {
		text = fmt.Appendln(text, d)
	}
	if err := show.SaveBytes(f.file, text); err != nil {
		return err
	}
	fmt.Fprintf(out, "%d pauses of %s or more in %s", len(all), f.over, distribution.Text(took))
	if len(all) > 0 {
		fmt.Fprintf(out, ", the longest %s", distribution.Text(slices.Max(all)))
	}
	fmt.Fprintln(out)
	if limited {
		fmt.Fprintf(out, "CPU limits stopped this container %d times, for %s in all\n", after.Times-before.Times, after.Time-before.Time)
	}
	fmt.Fprintf(out, "saved: %s\n", f.file)
	if len(all) < distribution.MinValues {
		fmt.Fprintf(out, "chaos odds needs at least %d pauses: measure for longer\n", distribution.MinValues)
	} else {
		fmt.Fprintf(out, "use: %s odds --pauses %.0f/h,%s …\n", program.Name(), float64(len(all))/took.Hours(), program.Quote(f.file))
	}
	return context.Cause(ctx)
}
