package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/checker"
	"lockchaos/cmd/chaos/internal/failure"
	"lockchaos/internal/program"
	"lockchaos/report"
	"lockchaos/results"
	"lockchaos/scenario"
)

// openFailure unpacks a failure file. The caller closes it.
func openFailure(file string) (*failure.Opened, error) {
	o, err := failure.Open(file, program.Name()+" replay "+program.Quote(file))
	if err != nil {
		return nil, usage(err)
	}
	return o, nil
}

// openFailures replaces each failure file among the paths by a directory of results, until end is called.
func openFailures(paths []string) (dirs []string, end func(), err error) {
	var opened []*failure.Opened
	end = func() {
		for _, o := range opened {
			o.Close()
		}
	}
	for _, p := range paths {
		if failure.Is(p) {
			o, err := openFailure(p)
			if err != nil {
				end()
				return nil, nil, err
			}
			opened, p = append(opened, o), o.Run
		}
		dirs = append(dirs, p)
	}
	return dirs, end, nil
}

// withFailureFiles makes a command that runs nothing accept failure files.
func withFailureFiles(cmd *cobra.Command) *cobra.Command {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		dirs, end, err := openFailures(args)
		if err != nil {
			return err
		}
		defer end()
		return run(cmd, dirs)
	}
	return cmd
}

// refusingFailureFiles makes a command refuse failure files, and name the commands that take them.
func refusingFailureFiles(cmd *cobra.Command) *cobra.Command {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := refuseFailureFiles(args...); err != nil {
			return err
		}
		return run(cmd, args)
	}
	return cmd
}

func refuseFailureFiles(paths ...string) error {
	if i := slices.IndexFunc(paths, failure.Is); i >= 0 {
		return usage(fmt.Errorf("%s is a failure file: repeat it with %s replay, or read it with %[2]s report", paths[i], program.Name()))
	}
	return nil
}

// saveFailure saves the run at path as one file, and lists its contents.
func saveFailure(out io.Writer, path, file string, include []string) error {
	if err := refuseFailureFiles(path); err != nil {
		return err
	}
	dir, err := failedRun(path)
	if err != nil {
		return usage(err)
	}
	p, err := failure.Pack(dir, filepath.Base(file), include)
	if err != nil {
		return usage(err)
	}
	err = save(out, file, func(w io.Writer) error {
		_, err := w.Write(p.Zip)
		return err
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "wrote %s (%s) with:\n%s", file, sizeWords(len(p.Zip)), fileList(p.Files))
	for _, note := range p.Notes {
		fmt.Fprintln(out, note)
	}
	_, err = fmt.Fprintf(out, "try it before you send it: %s replay %s\n", program.Name(), program.Quote(file))
	return err
}

// saveNewFailures saves each failure of a comparison that has a run as one file in dir.
func saveNewFailures(out io.Writer, failures []report.Failure, dir string) (errs error) {
	for i, f := range failures {
		if f.Dir == "" {
			continue
		}
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return usage(fmt.Errorf("--save: %w", err))
		}
		name := fmt.Sprintf("%d-%.100s%s", i+1, fileWord(f.Part+" "+f.Name), failure.Extension)
		errs = errors.Join(errs, saveFailure(out, f.Dir, filepath.Join(dir, name), nil))
	}
	return errs
}

func fileWord(text string) string {
	return strings.Join(strings.FieldsFunc(scenario.Word(text), func(r rune) bool { return r == '-' }), "-")
}

// offerFile says how to save the first of the worst runs as one file.
func offerFile(out io.Writer, runs []*results.Assessment) {
	if failed := worstRuns(runs); len(failed) > 0 {
		name := fileWord(filepath.Base(failed[0].Scenario)) + failure.Extension
		fmt.Fprintf(out, "a failure as one file: %s report %s -o %s\n", program.Name(), program.Quote(failed[0].Dir), name)
	}
}

// worstRuns returns the unexpected failures, or all failures if each is expected.
func worstRuns(runs []*results.Assessment) []*results.Assessment {
	failed := slices.DeleteFunc(slices.Clone(runs), func(a *results.Assessment) bool { return !hasFailed(a) || a.Dir == "" || a.Canary })
	if !slices.ContainsFunc(failed, func(a *results.Assessment) bool { return !a.AsExpected }) {
		return failed
	}
	return slices.DeleteFunc(failed, func(a *results.Assessment) bool { return a.AsExpected })
}

// failedRun returns the only run at or below path, or the only one that has failed.
func failedRun(path string) (string, error) {
	dirs, err := results.Runs(path)
	if err != nil {
		return "", err
	}
	if len(dirs) == 1 {
		return dirs[0], nil
	}
	var runs []*results.Assessment
	for _, dir := range dirs {
		if run, err := results.OpenRun(dir); err == nil { // a run without a verdict is no failure
			runs = append(runs, run.Assessment)
		}
	}
	var failed []string
	for _, a := range worstRuns(runs) {
		failed = append(failed, a.Dir)
	}
	switch len(failed) {
	case 0:
		return "", fmt.Errorf("%s has no failure. To save another run, name its directory", path)
	case 1:
		return failed[0], nil
	}
	return "", fmt.Errorf("%s has %d failures, name one of them:\n%s", path, len(failed), strings.Join(failed, "\n"))
}

func hasFailed(a *results.Assessment) bool {
	if a.Verdict == nil || a.Replaced {
		return false
	}
	f := a.Verdict.Failure()
	return f != nil && (a.Verdict.Outcome == checker.Violated || f.LibraryFault() || !a.AsExpected)
}

// fileList has a line for each file. Many plain files of one folder share a line.
func fileList(files []failure.Entry) string {
	const most = 20
	var b strings.Builder
	for i := 0; i < len(files); i++ {
		f, n := files[i], 1
		for i+n < len(files) && filepath.Dir(files[i+n].Name) == filepath.Dir(f.Name) && files[i+n].Remark == f.Remark {
			n++
		}
		if n > most {
			for _, next := range files[i+1 : i+n] {
				f.Size += next.Size
			}
			f.Name, i = fmt.Sprintf("%s/ (%d files)", filepath.Dir(f.Name), n), i+n-1
		}
		b.WriteString(strings.TrimRight(fmt.Sprintf("  %-28s %7s  %s", f.Name, sizeWords(f.Size), f.Remark), " ") + "\n")
	}
	return b.String()
}

func sizeWords(bytes int) string {
	if bytes >= 1e6 {
		return fmt.Sprintf("%.1f MB", float64(bytes)/1e6)
	}
	return fmt.Sprintf("%d kB", (bytes+999)/1000)
}
