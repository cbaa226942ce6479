package show

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/commands/explore"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/report"
	"lockchaos/internal/report/page"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/prose"
)

// Digest reads all runs at or below the given paths.
func Digest(paths []string) (*report.Digest, error) {
	var runs []*results.Saved
	for _, path := range paths {
		dirs, err := results.Runs(path)
		if err != nil {
			return nil, exit.Usage(err)
		}
		for _, dir := range dirs {
			s, err := results.OpenRun(dir)
			if err != nil {
				return nil, exit.OfReading(err)
			}
			if s.Manifest.Dropped && dir != filepath.Clean(path) { // leave out an interrupted run; Trust.Missing of the other runs mentions it
				continue
			}
			runs = append(runs, s)
		}
	}
	if len(runs) == 0 { // all runs were interrupted
		var sum results.Summary
		if err := results.Load(paths[0], results.SummaryFile, &sum); err != nil || len(sum.Doubts) == 0 {
			sum.Doubts = []string{"interrupted before the first run was done"}
		}
		return nil, exit.With(results.ExitInconclusive, fmt.Errorf("%s: %s", paths[0], sum.Doubts[0]))
	}
	return report.NewDigest(runs), nil
}

// Render writes a report to a file, or to out if file is "".
func Render(out io.Writer, r rendering, d *report.Digest, file string) error {
	return Save(out, file, func(w io.Writer) error { return r.Write(w, d, baseOf(file)) })
}

// Batch writes the reports into the directory of a batch, and a page into the directory of each
// run. It prints a summary and the path of the batch's page.
func Batch(out io.Writer, batch string, done []*results.Assessment, verbose bool) (*report.Digest, error) {
	var runs []*results.Saved
	var errs error
	for _, a := range done {
		dir := filepath.Join(batch, a.Path())
		s, err := results.OpenRun(dir)
		if err != nil { // the run failed before its directory was created
			runs = append(runs, &results.Saved{Assessment: a})
			continue
		}
		runs = append(runs, s)
		one := report.NewDigest([]*results.Saved{s})
		errs = errors.Join(errs, Render(nil, RenderingOf("html"), one, filepath.Join(dir, page.File)))
	}
	d := report.NewDigest(runs)
	for _, r := range SavedForms() {
		errs = errors.Join(errs, Render(nil, r, d, filepath.Join(batch, r.File)))
	}
	errs = errors.Join(errs, Print(out, d, verbose))
	if d.Search() != nil { // its first run shows the worst bug
		done = done[:1]
	}
	failure.Offer(out, done)
	if errs == nil {
		_, errs = fmt.Fprintf(out, "report: %s\n", filepath.Join(batch, page.File))
	}
	return d, errs
}

// LeftOut names the scenarios that a world does not support.
func LeftOut(out io.Writer, world string, names []string) {
	if len(names) > 0 {
		text := "Left out because they do not support --on " + world + ": " + strings.Join(names, ", ")
		fmt.Fprintf(out, "\n%s\n", strings.Join(prose.Wrap(text, cmp.Or(Columns(out), len(text))), "\n"))
	}
}

// Search saves a search in a batch, and prints its answer. Another format than terminal goes to stdout.
func Search(out, stdout io.Writer, found *explore.Result, batch, format string, verbose bool) error {
	runs, err := found.SaveIn(batch, ReplayCommandOf)
	if err != nil {
		return exit.Harness(err)
	}
	if len(runs) == 0 {
		return exit.With(results.ExitInconclusive, errors.New(found.Answer()+" "+strings.Join(found.Notes(), " ")))
	}
	d, err := Batch(out, batch, runs, verbose)
	if format != "terminal" {
		err = errors.Join(err, Render(stdout, RenderingOf(format), d, ""))
	}
	if err != nil {
		return exit.Harness(err)
	}
	return exit.Quietly(found.Describe().ExitCode)
}

func ReplayCommandOf(dir string) string { return program.Name() + " replay " + program.Quote(dir) }

// RunsOf reads the saved runs of a result.
func RunsOf(r *results.Result) (*report.Digest, error) {
	paths := r.RunDirs
	if paths == nil {
		paths = []string{r.Dir}
	}
	d, err := Digest(paths)
	if err == nil {
		d.PartOf(r)
	}
	return d, err
}

// SaveSweep prints the result of a sweep, and saves it if dir is not "".
func SaveSweep(s *runner.Sweep, dir string, out io.Writer) error {
	err := RenderingOf("terminal").view(out).Sweep(out, s)
	if dir == "" {
		return err
	}
	if err = errors.Join(err, s.Save(dir)); err == nil {
		_, err = fmt.Fprintf(out, "results: %s\n", filepath.Join(dir, results.SweepFile))
	}
	return err
}

// SweepOutcome returns an error with the exit code of a sweep, or nil. The parameter why lists the
// unexpected results.
func SweepOutcome(s *runner.Sweep, why []error) error {
	if s.ExitCode == results.ExitExpected {
		return nil
	}
	return exit.With(s.ExitCode, errors.Join(why...))
}
