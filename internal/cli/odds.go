package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/odds"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/report"
	"lockchaos/internal/report/progress"
	"lockchaos/internal/text/clean"
)

type oddsFlags struct {
	odds.Input
	format, plot string
}

const oddsHelp = `odds estimates how often a lease will expire while its holder still works, so that a second worker gets the lock too: a violation of mutual exclusion. It also shows what would change with a longer TTL, with a watchdog that renews the lease, and with fencing tokens.

You must give --ttl, --work and --rate. Describe the times for --work and --pauses in one of these forms:
  p50=40ms,p99=2s            percentiles
  40ms                       one fixed time
  times.txt                  a file with one time on each line
  exponential,mean=50ms      an exponential distribution
  uniform,min=10ms,max=50ms  a uniform distribution
  lognormal,p50=40ms,p99=2s  a log-normal distribution
  weibull,p50=40ms,p99=2s    a Weibull distribution

In place of times.txt, you can give a CSV table, a Prometheus histogram, a GC log of the JVM, or the output of Go's gctrace. If --pauses names a GC log or gctrace output, odds also reads from it how often the pauses happen.

To measure the pauses of a machine, use chaos pauses.`

func oddsCommand() *cobra.Command {
	var f oddsFlags
	cmd := &cobra.Command{
		Use:   "odds",
		Short: "Estimate how often two workers will have your lock at once",
		Long:  oddsHelp + seeManual("choose"),
		Example: `  chaos odds --ttl 1s --rate 20/s --work p50=40ms,p99=2s --pauses 6/h,p50=80ms,p99=4s
  chaos odds --ttl 30s --rate 2/min --work work.txt --pauses 6/h,pauses.txt --target 1/year --plot odds.svg`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return f.answer(cmd.Context(), cmd.OutOrStdout())
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.Lock, "lock", odds.Locks[0], "the kind of lock: "+strings.Join(odds.Locks, ", "))
	experiment.TimeVar(flags, &f.TTL, "ttl", 0, "the length of a lease")
	flags.StringVar(&f.Work, "work", "", "how long a job works while it has the lock")
	flags.StringVar(&f.Pauses, "pauses", "", "how often a worker is paused, and for how long: 6/h,p50=80ms,p99=4s is six pauses an hour (default: no pauses)")
	flags.StringVar(&f.Unit, "unit", "", "the unit to assume if a file has bare numbers: ns, us, ms, s, min or h")
	flags.StringVar(&f.Column, "column", "", "the name or number of the column that has the times in a file; for k6 and Prometheus, the name of the metric")
	flags.StringVar(&f.PausesUnit, "pauses-unit", "", "the unit of the pauses file, if you give two files")
	flags.StringVar(&f.PausesColumn, "pauses-column", "", "the column of the pauses file, if you give two files")
	flags.StringVar(&f.Decimal, "decimal", "", "point or comma; with comma, 1,234 in a file means 1.234")
	flags.StringVar(&f.Restarts, "restarts", "", "how often one server restarts and loses its locks, such as 2/year")
	flags.StringVar(&f.BareMajority, "bare-majority", "", "with --lock redlock: the share of acquires that reach only 3 of 5 servers, as a percentage or as the fraction on hammer's HTML page (default: 2.2%)")
	flags.StringVar(&f.Failovers, "failovers", "", "with --lock sentinel: how often a replica becomes the master, such as 4/year")
	experiment.TimeVar(flags, &f.Lag, "lag", 0, "how far the replica lags behind the master at a failover")
	experiment.TimeVar(flags, &f.Downtime, "downtime", 0, "how long no worker can get a lock after a restart or a failover (default: 0, which gives the most violations)")
	flags.StringVar(&f.Rate, "rate", "", "how often a new job arrives, such as 20/s")
	flags.IntVar(&f.Workers, "workers", 8, "how many workers do the jobs")
	flags.BoolVar(&f.Together, "together", false, "all workers start each job at the same time and wait for the lock, as with a nightly job")
	flags.IntVar(&f.Keys, "keys", 1, "how many different locks there are; each job uses one of them")
	flags.Float64Var(&f.Price, "price", 0, "what one violation costs you; the output then shows the annual cost")
	flags.StringVar(&f.Target, "target", "", "the highest rate of violations that you accept, such as 1/year; odds finds the shortest TTL that meets it")
	flags.StringVar(&f.Precision, "precision", "5%", "the allowed error of the estimate at 95% confidence, from 1% to 50%; smaller takes longer")
	flags.StringVar(&f.format, "format", "terminal", "the format of the output: terminal, markdown or json")
	flags.StringVar(&f.plot, "plot", "", "a .svg or .html file for a plot of the estimate against the TTL")
	for _, name := range []string{"ttl", "work", "rate"} {
		if err := cmd.MarkFlagRequired(name); err != nil {
			panic(err) // the flag does not exist
		}
	}
	return cmd
}

func (f oddsFlags) answer(ctx context.Context, out io.Writer) error {
	q, err := f.Question()
	if err != nil {
		return exit.Usage(fmt.Errorf("--%w", err))
	}
	if !slices.Contains([]string{"terminal", "markdown", "json"}, f.format) {
		return exit.Usage(fmt.Errorf("--format %q: expected terminal, markdown or json", f.format))
	}
	if ext := filepath.Ext(f.plot); f.plot != "" && ext != ".svg" && ext != ".html" {
		return exit.Usage(fmt.Errorf("--plot %q: expected a file name that ends in .svg or .html", f.plot))
	}
	exitAfter(ctx, nothingToSave)
	display := show.Progress(clean.NewScreen(os.Stderr))
	s := q.Study(func(o odds.Odds) {
		display.Show(progress.Status{Doing: fmt.Sprintf("So far %.3g violations in a million jobs, ±%.0f %%.", o.Double.Value*1e6, 100*(o.Double.High/o.Double.Value-1))})
	})
	display.Clear()
	a := s.Answer()
	if f.format == "json" {
		err = report.WriteJSON(out, a)
	} else {
		err = a.Document().Write(out, f.format, show.Columns(out))
	}
	if err != nil {
		return exit.Harness(err)
	}
	if f.plot == "" {
		return nil
	}
	if filepath.Ext(f.plot) == ".html" {
		return show.Save(nil, f.plot, a.Document(s.Plot()).HTML)
	}
	return show.SaveBytes(f.plot, []byte(s.Plot().SVG))
}
