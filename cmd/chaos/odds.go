package main

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"lockchaos/cmd/chaos/internal/exit"
	"lockchaos/cmd/chaos/internal/show"
	"lockchaos/odds"
	"lockchaos/odds/law"
	"lockchaos/report"
)

// oddsFormats maps each value of --format to its writer.
var oddsFormats = map[string]func(*odds.Answer, io.Writer) error{
	"terminal": func(a *odds.Answer, out io.Writer) error {
		var text strings.Builder
		err := a.Text(&text)
		fmt.Fprint(out, report.Wrapped(text.String(), show.Columns(out)))
		return err
	},
	"markdown": (*odds.Answer).Markdown, "json": (*odds.Answer).JSON,
}

type oddsFlags struct {
	odds.Input
	format, plot string
}

func oddsCommand() *cobra.Command {
	var f oddsFlags
	cmd := &cobra.Command{
		Use:   "odds",
		Short: "Estimate how often two hosts will work under one lock at once",
		Long: "Estimates how often two hosts will work under one lock at once, because work or a pause took\n" +
			"longer than the lease. It compares longer TTLs, a watchdog and a fence at the resource.\n\n" +
			"--work and --pauses take " + strings.ReplaceAll(law.Forms, "a file", "\na file") + ".\n\n" +
			"A file can also be a CSV table, a Prometheus histogram, a GC log of the JVM, or Go's gctrace.\n" +
			"A log gives --pauses its rate, too.\n\n" +
			"chaos pauses measures the pauses of a machine.\nThe manual describes the model: " + manualPage("odds") + ".",
		Example: "  chaos odds --ttl 1s --work p50=40ms,p99=2s --pauses 6/h,p50=80ms,p99=4s --rate 20/s --workers 8\n" +
			"  chaos odds --ttl 30s --work work.txt --pauses 6/h,pauses.txt --rate 2/min --target 1/year --plot odds.svg",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return f.answer(cmd.Context(), cmd.OutOrStdout())
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.Lock, "lock", odds.Locks[0], "lock system: "+strings.Join(odds.Locks, ", "))
	flags.DurationVar(&f.TTL, "ttl", 0, "length of a lease")
	flags.StringVar(&f.Work, "work", "", "how long a job works under the lock")
	flags.StringVar(&f.Pauses, "pauses", "", "how often a host is paused, and for how long: 6/h,p50=80ms,p99=4s (without it, the odds are too low)")
	flags.StringVar(&f.Unit, "unit", "", "unit of the bare numbers in a file: ns, us, ms, s, min or h")
	flags.StringVar(&f.Column, "column", "", "the column of a file that has the times, by name or number; for k6 and Prometheus, the metric")
	flags.StringVar(&f.PausesUnit, "pauses-unit", "", "like --unit, for the file of --pauses if --work is a file too")
	flags.StringVar(&f.PausesColumn, "pauses-column", "", "like --column, for the file of --pauses if --work is a file too")
	flags.StringVar(&f.Decimal, "decimal", "", "the decimal mark in files where 1,234 is ambiguous: point or comma")
	flags.StringVar(&f.Restarts, "restarts", "", "how often one lock server restarts without its locks, such as 2/year")
	flags.StringVar(&f.Failovers, "failovers", "", "with --lock sentinel: how often a replica becomes the master, such as 4/year")
	flags.DurationVar(&f.Lag, "lag", 0, "how far the replica is behind at a failover")
	flags.DurationVar(&f.Downtime, "downtime", 0, "how long nobody gets a lock after a restart or failover (default 0, the worst case)")
	flags.StringVar(&f.Rate, "rate", "", "number of jobs that arrive, such as 20/s")
	flags.IntVar(&f.Workers, "workers", 8, "number of hosts that do the jobs")
	flags.BoolVar(&f.Together, "together", false, "all workers start each job at the same time, like a nightly job, and wait for the lock")
	flags.IntVar(&f.Keys, "keys", 1, "number of locks; each job uses one of them")
	flags.Float64Var(&f.Price, "price", 0, "cost of one double run; adds the cost per year to the answer")
	flags.StringVar(&f.Target, "target", "", "maximum rate of double runs, such as 1/year: finds the shortest TTL for it")
	flags.StringVar(&f.Precision, "precision", "5%", "half the width of the 95 % interval, from 1% to 50% of the value")
	flags.StringVar(&f.format, "format", "terminal", "terminal, markdown or json")
	flags.StringVar(&f.plot, "plot", "", "file for a picture of the odds against the TTL: .svg or .html")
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
	write, ok := oddsFormats[f.format]
	if !ok {
		return exit.Usage(fmt.Errorf("--format %q: expected terminal, markdown or json", f.format))
	}
	if ext := filepath.Ext(f.plot); f.plot != "" && ext != ".svg" && ext != ".html" {
		return exit.Usage(fmt.Errorf("--plot %q: expected a file name that ends in .svg or .html", f.plot))
	}
	exitAfter(ctx, nothingToSave)
	began := time.Now()
	s := q.Study(func(o odds.Odds) {
		if time.Since(began) > time.Second {
			exit.Print(fmt.Errorf("so far %.3g double runs in a million jobs, ±%.0f %%", o.Double.Value*1e6, 100*(o.Double.High/o.Double.Value-1)))
		}
	})
	if err := write(s.Answer(), out); err != nil {
		return exit.Harness(err)
	}
	if f.plot == "" {
		return nil
	}
	return show.Save(nil, f.plot, func(w io.Writer) error { return s.Plot(w, filepath.Ext(f.plot) == ".html") })
}
