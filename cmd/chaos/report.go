package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/cmd/chaos/internal/failure"
	"lockchaos/explore"
	"lockchaos/internal/nearest"
	"lockchaos/report"
	"lockchaos/report/page"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/serve"
)

// rendering is one format of a report.
type rendering struct {
	format, file string
	// write renders d. base is the directory of the file, or "" for standard output.
	write func(w io.Writer, d *report.Digest, base string) error
}

// renderings returns all formats. file is the name of the saved report in a batch directory.
func renderings() []rendering {
	plain := func(f func(io.Writer, *report.Digest) error) func(io.Writer, *report.Digest, string) error {
		return func(w io.Writer, d *report.Digest, _ string) error { return f(w, d) }
	}
	return []rendering{
		{"terminal", "report.txt", func(w io.Writer, d *report.Digest, _ string) error { return report.Brief(w, d, columns(w)) }},
		{"html", page.File, page.Write},
		{"markdown", "report.md", plain(report.Markdown)},
		{"comment", "report.comment.md", plain(report.Comment)},
		{"junit", "report.junit.xml", plain(report.JUnit)},
		{"json", "report.json", plain(report.JSON)},
	}
}

// savedForms returns the formats that are saved with every batch. It leaves out JSON, which would
// only repeat the files of the runs.
func savedForms() []rendering {
	return slices.DeleteFunc(renderings(), func(r rendering) bool { return r.format == "json" })
}

// formats returns the names of all formats, terminal first.
func formats() []string {
	var names []string
	for _, r := range renderings() {
		names = append(names, r.format)
	}
	return names
}

// formatOf returns the value of --format, or the format that the file name implies.
func formatOf(cmd *cobra.Command, format, file string) (string, error) {
	ending := filepath.Ext(file)
	if cmd.Flags().Changed("format") || ending == "" {
		return format, nil
	}
	var endings []string
	for _, r := range renderings() {
		if filepath.Ext(r.file) == ending {
			return r.format, nil
		}
		endings = append(endings, filepath.Ext(r.file))
	}
	slices.Sort(endings)
	return "", usage(fmt.Errorf("-o %s: unknown file extension: use one of %s, or pass --format", file, strings.Join(slices.Compact(endings), ", ")))
}

func reportCommand() *cobra.Command {
	var format, file string
	var include []string
	names := formats()
	cmd := &cobra.Command{
		Use:     "report run-or-batch-directory ...",
		Short:   "Show saved runs or sweeps as HTML, Markdown, JUnit, JSON or text",
		Example: "  chaos report results/runs/20261129-201501-3f2a --format html -o report.html",
		Args:    needsArgs("a directory with results, or latest", 0),
		RunE: func(cmd *cobra.Command, args []string) error {
			if trend, _ := cmd.Flags().GetBool("trend"); trend {
				return writeTrend(cmd, args, file)
			}
			if filepath.Ext(file) == failure.Extension && len(args) == 1 && !cmd.Flags().Changed("format") {
				return saveFailure(cmd.OutOrStdout(), args[0], file, include)
			}
			if include != nil {
				return usage(errors.New("--include needs one run, and -o FILE" + failure.Extension))
			}
			args, end, err := openFailures(args)
			if err != nil {
				return err
			}
			defer end()
			format, err := formatOf(cmd, format, file)
			if err != nil {
				return err
			}
			i := slices.IndexFunc(renderings(), func(r rendering) bool { return r.format == format })
			if i < 0 {
				return usage(fmt.Errorf("--format %q%s", format, nearest.Instead(format, names)))
			}
			sweeps, err := sweepsIn(args)
			if err != nil {
				return err
			}
			if len(sweeps) > 0 {
				return reportSweeps(cmd.OutOrStdout(), sweeps, format, file)
			}
			d, err := digest(args)
			if err != nil {
				return err
			}
			r := renderings()[i]
			return render(cmd.OutOrStdout(), r, d, file)
		},
	}
	cmd.Flags().StringVar(&format, "format", "terminal", strings.Join(names, ", ")+"; the name of the output file can imply it")
	cmd.Flags().StringVarP(&file, "output", "o", "", "file to write to (default: standard output); FILE.zip saves one failure, which replays on any machine")
	cmd.Flags().StringArrayVar(&include, "include", nil, "with FILE.zip: a further file or folder that your host needs; may be repeated")
	cmd.Flags().Bool("trend", false, "write an HTML page of all suites in a results directory over time")
	return cmd
}

// writeTrend writes the trend of the suites in a results directory.
func writeTrend(cmd *cobra.Command, args []string, file string) error {
	if len(args) != 1 || cmd.Flags().Changed("format") {
		return usage(errors.New("--trend needs one results directory, such as results/runs, and no --format"))
	}
	if _, err := os.Stat(args[0]); err != nil {
		return usage(err)
	}
	return save(cmd.OutOrStdout(), file, func(w io.Writer) error { return serve.Trend(w, args[0]) })
}

// digest reads all runs at or below the given paths.
func digest(paths []string) (*report.Digest, error) {
	var runs []*results.Saved
	for _, path := range paths {
		dirs, err := results.Runs(path)
		if err != nil {
			return nil, usage(err)
		}
		for _, dir := range dirs {
			s, err := results.OpenRun(dir)
			if err != nil {
				return nil, readError(err)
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
		return nil, &exit{results.ExitInconclusive, fmt.Errorf("%s: %s", paths[0], sum.Doubts[0])}
	}
	return report.NewDigest(runs), nil
}

// render writes a report to a file, or to out if file is "".
func render(out io.Writer, r rendering, d *report.Digest, file string) error {
	dir := "" // standard output has no directory
	if file != "" {
		dir = filepath.Dir(file)
	}
	return save(out, file, func(w io.Writer) error { return r.write(w, d, dir) })
}

// renderAll writes the reports into the directory of a batch, and a page into the directory of each
// run. It prints a summary and the path of the batch's page.
func renderAll(out io.Writer, batch string, done []*results.Assessment, verbose bool) (*report.Digest, error) {
	var runs []*results.Saved
	var errs error
	for _, a := range done {
		dir := filepath.Join(batch, a.Path())
		s, err := results.OpenRun(dir)
		if err != nil { // the run failed before its directory was created
			s = &results.Saved{Assessment: a}
			runs = append(runs, s)
			continue
		}
		runs = append(runs, s)
		one := report.NewDigest([]*results.Saved{s})
		errs = errors.Join(errs, render(nil, rendering{write: page.Write}, one, filepath.Join(dir, page.File)))
	}
	d := report.NewDigest(runs)
	for _, r := range savedForms() {
		errs = errors.Join(errs, render(nil, r, d, filepath.Join(batch, r.file)))
	}
	if verbose {
		errs = errors.Join(errs, report.Terminal(out, done, batch, columns(out)))
	} else {
		errs = errors.Join(errs, report.Brief(out, d, columns(out)))
	}
	if errs == nil {
		_, errs = fmt.Fprintf(out, "report: %s\n", filepath.Join(batch, page.File))
	}
	return d, errs
}

// compareFormats lists the formats of a comparison, in the order of the help text.
var compareFormats = []struct {
	name  string
	write func(*report.Comparison, io.Writer) error
}{
	{"terminal", (*report.Comparison).Terminal}, {"markdown", (*report.Comparison).Markdown}, {"json", (*report.Comparison).JSON},
	{"html", func(x *report.Comparison, w io.Writer) error { return page.Compare(w, x) }},
}

func compareCommand() *cobra.Command {
	var format, file, failOn string
	var names []string
	for _, f := range compareFormats {
		names = append(names, f.name)
	}
	cmd := &cobra.Command{
		Use:     "compare directory directory",
		Short:   "Compare two sets of runs, sweeps or searches, for example before and after an upgrade",
		Example: "  chaos compare before/ after/ --format markdown -o compare.md\n  chaos compare baseline/ latest --fail-on new",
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
				return usage(fmt.Errorf("--format %q%s", format, nearest.Instead(format, names)))
			}
			if failOn != "" && failOn != "new" {
				return usage(fmt.Errorf("--fail-on %q: expected new", failOn))
			}
			x, err := compare(args[0], args[1])
			if err != nil {
				return err
			}
			err = save(cmd.OutOrStdout(), file, func(w io.Writer) error { return compareFormats[i].write(x, w) })
			switch {
			case err != nil || failOn == "":
				return err
			case x.Causes != nil:
				return &exit{code: x.Causes.ExitCode()}
			case x.New > 0:
				return &exit{code: results.ExitUnexpected}
			case x.Failed > 0:
				return harness(fmt.Errorf("--fail-on new: %d cells of %s have no result, because their runs failed", x.Failed, args[1]))
			case x.Missing > 0:
				return &exit{results.ExitInconclusive, fmt.Errorf("--fail-on new: %s is not complete: it lacks %d results of %s", args[1], x.Missing, args[0])}
			case x.Compared == 0:
				return usage(errors.New("--fail-on new: no scenario has results in both sets, so nothing was compared"))
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&format, "format", "terminal", strings.Join(names, ", ")+"; the name of the output file can imply it")
	cmd.Flags().StringVar(&failOn, "fail-on", "", "new: end with exit code 1 if a cell is newly broken, or newly not as expected, or if a search has a new cause")
	cmd.Flags().StringVarP(&file, "output", "o", "", "file to write to (default: standard output)")
	return cmd
}

// compare compares two searches, two sets of runs or two sweeps.
func compare(old, now string) (*report.Comparison, error) {
	causes, err := explore.Compare(old, now)
	if err != nil {
		return nil, usage(err)
	}
	if causes != nil {
		return &report.Comparison{A: causes.A, B: causes.B, Causes: causes}, nil
	}
	a, err := readSet(old)
	if err != nil {
		return nil, err
	}
	b, err := readSet(now)
	if err != nil {
		return nil, err
	}
	return report.NewComparison(a, b), nil
}

// save writes a file atomically, or to out if file is "".
func save(out io.Writer, file string, write func(io.Writer) error) error {
	if file == "" {
		if err := write(out); err != nil {
			return harness(err)
		}
		return nil
	}
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return harness(fmt.Errorf("write %s: %w", file, err))
	}
	err := results.SaveBytes(filepath.Dir(file), filepath.Base(file), b.Bytes())
	switch {
	case errors.Is(err, os.ErrNotExist):
		return usage(fmt.Errorf("cannot write %s: there is no directory %s", file, filepath.Dir(file)))
	case err != nil:
		return harness(err)
	}
	return nil
}

// sweepsIn reads the sweeps at or below the paths. It returns none if there are also saved runs.
func sweepsIn(paths []string) ([]*runner.Sweep, error) {
	var sweeps []*runner.Sweep
	for _, path := range paths {
		if _, err := results.Runs(path); err == nil {
			return nil, nil
		}
		dirs, err := results.Sweeps(path)
		if err != nil {
			return nil, usage(err)
		}
		for _, dir := range dirs {
			s, err := runner.OpenSweep(dir)
			if err != nil {
				return nil, readError(err)
			}
			sweeps = append(sweeps, s)
		}
	}
	return sweeps, nil
}

// reportSweeps writes sweeps to a file, or to out if file is "".
func reportSweeps(out io.Writer, sweeps []*runner.Sweep, format, file string) error {
	var b bytes.Buffer
	switch {
	case format == "terminal":
		for _, s := range sweeps {
			if err := report.Sweep(&b, s); err != nil {
				return harness(err)
			}
		}
	case format == "json" && len(sweeps) == 1:
		e := json.NewEncoder(&b)
		e.SetIndent("", "  ")
		if err := e.Encode(sweeps[0]); err != nil {
			return harness(err)
		}
	case format == "json":
		return usage(errors.New("--format json works only for a single sweep"))
	default:
		return usage(fmt.Errorf("--format %q: expected terminal or json for a sweep", format))
	}
	return save(out, file, func(w io.Writer) error {
		_, err := w.Write(b.Bytes())
		return err
	})
}

// readSet reads one side of a comparison: saved runs, or one sweep.
func readSet(path string) (*report.Digest, error) {
	sweeps, err := sweepsIn([]string{path})
	switch {
	case err != nil:
		return nil, err
	case len(sweeps) > 1:
		return nil, usage(fmt.Errorf("%s: %d sweeps in this directory, expected one (join shards with chaos merge)", path, len(sweeps)))
	case len(sweeps) == 1:
		return report.SweepDigest(sweeps[0]), nil
	}
	return digest([]string{path})
}
