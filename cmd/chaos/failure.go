package main

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"lockchaos/checker"
	"lockchaos/cmd/chaos/internal/failure"
	"lockchaos/internal/program"
	"lockchaos/results"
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
	for _, path := range paths {
		if failure.Is(path) {
			o, err := openFailure(path)
			if err != nil {
				end()
				return nil, nil, err
			}
			opened, path = append(opened, o), o.Run
		}
		dirs = append(dirs, path)
	}
	return dirs, end, nil
}

// saveFailure saves the run at path as one file, and lists its contents.
func saveFailure(out io.Writer, path, file string, include []string) error {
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
	_, err = fmt.Fprintf(out, "repeat it anywhere: %s replay %s\n", program.Name(), program.Quote(file))
	return err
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
	var failed []string
	for _, dir := range dirs {
		run, err := results.OpenRun(dir)
		if err == nil && hasFailed(run.Assessment) {
			failed = append(failed, dir)
		}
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
	return a.Verdict != nil && !a.Replaced && (a.Verdict.Outcome == checker.Violated || len(a.Verdict.LibraryFaults()) > 0 || !a.AsExpected && a.Verdict.Failure() != nil)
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
