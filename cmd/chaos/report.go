package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/cmd/chaos/internal/failure"
	"lockchaos/internal/nearest"
	"lockchaos/report"
	"lockchaos/report/page"
	"lockchaos/results"
	"lockchaos/results/kinds"
	"lockchaos/serve"
)

// rendering is one format of a report.
type rendering struct {
	format, file string
	// write renders d. base is the directory of the file, or "" for standard output.
	write func(w io.Writer, d *report.Digest, base string) error
	// overview renders a result of any kind. listsRuns is set if it needs the saved runs of the parts.
	overview  func(w io.Writer, o report.Overview, base string) error
	listsRuns bool
}

// renderings returns all formats. file is the name of the saved report in a batch directory.
func renderings() []rendering {
	return []rendering{
		{
			format: "terminal", file: "report.txt",
			write:    func(w io.Writer, d *report.Digest, _ string) error { return report.Brief(w, d, columns(w)) },
			overview: func(w io.Writer, o report.Overview, _ string) error { return o.Terminal(w, columns(w)) },
		},
		{
			format: "html", file: page.File, write: page.Write,
			overview: func(w io.Writer, o report.Overview, base string) error { return page.Overview(w, o.Result, base) },
		},
		textRendering("markdown", "report.md", report.Markdown, report.Overview.Markdown, false),
		textRendering("comment", "report.comment.md", report.Comment, report.Overview.Comment, false),
		textRendering("junit", "report.junit.xml", report.JUnit, report.Overview.JUnit, true),
		textRendering("json", "report.json", report.JSON, report.Overview.JSON, true),
	}
}

// textRendering returns a format without links.
func textRendering(format, file string, runs func(io.Writer, *report.Digest) error, overview func(report.Overview, io.Writer) error, listsRuns bool) rendering {
	return rendering{
		format: format, file: file, listsRuns: listsRuns,
		write:    func(w io.Writer, d *report.Digest, _ string) error { return runs(w, d) },
		overview: func(w io.Writer, o report.Overview, _ string) error { return overview(o, w) },
	}
}

// renderingOf returns one of the formats.
func renderingOf(format string) rendering { return renderings()[slices.Index(formats(), format)] }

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
	var verbose bool
	names := formats()
	cmd := &cobra.Command{
		Use:     "report run-or-batch-directory ...",
		Short:   "Show saved results as HTML, Markdown, JUnit, JSON or text",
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
			if !slices.Contains(names, format) {
				return usage(fmt.Errorf("--format %q%s", format, nearest.Instead(format, names)))
			}
			r, err := kinds.Gather(args...)
			if err != nil {
				return usage(err)
			}
			form := renderingOf(format)
			if verbose && format == "terminal" {
				form.write = writeCauses
			}
			return showResult(cmd.OutOrStdout(), r, form, file)
		},
	}
	cmd.Flags().StringVar(&format, "format", "terminal", strings.Join(names, ", ")+"; the name of the output file can imply it")
	cmd.Flags().StringVarP(&file, "output", "o", "", "file to write to (default: standard output); FILE.zip saves one failure, which replays on any machine")
	cmd.Flags().StringArrayVar(&include, "include", nil, "with FILE.zip: a further file or folder that your host needs; may be repeated")
	cmd.Flags().BoolVarP(&verbose, "verbose", "v", false, "for a search: show all commands of each cause")
	cmd.Flags().Bool("trend", false, "write an HTML page of all suites, searches and comparisons in a results directory over time")
	return cmd
}

func writeCauses(w io.Writer, d *report.Digest, _ string) error {
	if d.Search() == nil {
		return report.Brief(w, d, columns(w))
	}
	return report.Causes(w, d, columns(w))
}

// writeTrend writes the trend of the suites in a results directory.
func writeTrend(cmd *cobra.Command, args []string, file string) error {
	if len(args) != 1 || cmd.Flags().Changed("format") {
		return usage(errors.New("--trend needs one results directory, such as results/runs, and no --format"))
	}
	if _, err := os.Stat(args[0]); err != nil {
		return usage(err)
	}
	if err := refuseFailureFiles(args[0]); err != nil {
		return err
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
	return save(out, file, func(w io.Writer) error { return r.write(w, d, baseOf(file)) })
}

// baseOf returns the directory of a report, or "" for standard output.
func baseOf(file string) string {
	if file == "" {
		return ""
	}
	return filepath.Dir(file)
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
	switch {
	case verbose && d.Search() != nil:
		errs = errors.Join(errs, report.Causes(out, d, columns(out)))
	case verbose:
		errs = errors.Join(errs, report.Terminal(out, done, batch, columns(out)))
	default:
		errs = errors.Join(errs, report.Brief(out, d, columns(out)))
	}
	offerFile(out, done)
	if errs == nil {
		_, errs = fmt.Fprintf(out, "report: %s\n", filepath.Join(batch, page.File))
	}
	return d, errs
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
