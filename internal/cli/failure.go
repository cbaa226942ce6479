package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/program"
)

// openFailure unpacks a failure file. The caller closes it.
func openFailure(file string) (*failure.Opened, error) {
	o, err := failure.Open(file, program.Name()+" replay "+program.Quote(file))
	if err != nil {
		return nil, exit.Usage(err)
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
	cmd.PreRunE = func(_ *cobra.Command, args []string) error { return refuseFailureFiles(args...) }
	return cmd
}

func refuseFailureFiles(paths ...string) error {
	if i := slices.IndexFunc(paths, failure.Is); i >= 0 {
		return exit.Usage(fmt.Errorf("%s is a failure file: repeat it with %s replay, or read it with %[2]s report", paths[i], program.Name()))
	}
	return nil
}

// saveFailure saves the run or the violation at path as one file, and lists its contents. A round of a hammer gives a further file
// for each further kind of incident, unless kind names one.
func saveFailure(out io.Writer, path, file, kind string, extras failure.Extras) error {
	if err := refuseFailureFiles(path); err != nil {
		return err
	}
	if dir, err := failure.ChooseApp(path); err != nil {
		return exit.Usage(err)
	} else if dir != "" {
		p, err := failure.PackApp(context.Background(), dir, kind, extras)
		return savePacked(out, p, err, file)
	}
	dir, kind, err := failure.Choose(path, kind)
	if err != nil {
		return exit.Usage(err)
	}
	incidents, err := failure.Incidents(dir, kind)
	if err != nil {
		return exit.Usage(err)
	}
	if len(incidents) == 0 {
		return saveOne(out, dir, file, extras, nil)
	}
	files := []string{file}
	for _, x := range incidents[1:] {
		other, err := failure.Beside(file, x.Kind)
		if err != nil {
			return exit.Usage(err)
		}
		files = append(files, other)
	}
	listing := out
	for i, x := range incidents {
		if err := saveOne(listing, dir, files[i], extras, &x); err != nil {
			return err
		}
		listing = io.Discard // the further files have the same contents
		fmt.Fprintf(out, "%s shows %s: %s\n", files[i], x.Kind, clean.Text(x.Story))
	}
	if filepath.Clean(path) != dir {
		fmt.Fprintln(out, "from the run", dir)
	}
	return nil
}

func saveOne(out io.Writer, dir, file string, extras failure.Extras, about *results.Incident) error {
	p, err := failure.Pack(context.Background(), dir, filepath.Base(file), extras, about)
	return savePacked(out, p, err, file)
}

// savePacked writes a failure file, unless packing it has failed with err.
func savePacked(out io.Writer, p *failure.Packed, err error, file string) error {
	if err != nil {
		return exit.Usage(err)
	}
	if err := show.SaveBytes(file, p.Zip); err != nil {
		return err
	}
	fmt.Fprintf(out, "wrote %s (%s) with:\n%s", file, failure.Size(len(p.Zip)), failure.List(p.Files))
	for _, note := range p.Notes {
		fmt.Fprintln(out, note)
	}
	_, err = fmt.Fprintf(out, "test the file before you send it: %s replay %s\n", program.Name(), program.Quote(file))
	return err
}

// packFailures saves a file for each bug and each cause that random faults have shown, and names them in the result.
func packFailures(r *hammer.Result) error {
	all := r.Failures()
	if len(all) == 0 {
		return nil
	}
	var packers sync.WaitGroup
	turns := make(chan struct{}, runtime.GOMAXPROCS(0))
	for _, f := range all {
		turns <- struct{}{}
		packers.Go(func() {
			file := f.Name + failure.Extension
			f.Packed(file, saveOne(io.Discard, f.Run, file, failure.Extras{}, &f.About)) // the answer has each error
			<-turns
		})
	}
	packers.Wait()
	return r.Save()
}

// saveNewFailures saves each failure of a comparison that has a run as one file in dir, and names it in the comparison.
func saveNewFailures(out io.Writer, x *report.Comparison, dir string) (errs error) {
	for i, f := range x.Failures {
		if f.Dir == "" {
			continue
		}
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return exit.Usage(fmt.Errorf("--save: %w", err))
		}
		name := fmt.Sprintf("%d-%.100s%s", i+1, failure.FileWord(f.Part+" "+f.Name), failure.Extension)
		err := saveFailure(out, f.Dir, filepath.Join(dir, name), f.Incident, failure.Extras{})
		if err == nil {
			x.SavedAs(f, filepath.Join(dir, name))
		}
		errs = errors.Join(errs, err)
	}
	return errs
}
