package resultstore

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"lockchaos/internal/commands/app"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/page"
)

// IsResult reports whether a folder has a result, even an incomplete one.
func IsResult(dir string) bool {
	has := func(file string) bool {
		_, err := os.Lstat(filepath.Join(dir, file))
		return err == nil
	}
	hasData := func(x Traits) bool {
		if x.File == app.File && has(x.File) { // a user's report of runs may have this name, too
			return x.readIn(os.DirFS(dir), ".").Page != ""
		}
		return has(x.File)
	}
	return has(results.ResultFile) && isOurs(dir) || slices.ContainsFunc(table, hasData)
}

// isOurs is false only for a result.json that another program has clearly written.
func isOurs(dir string) bool {
	var head struct{ Format string }
	return results.Load(dir, results.ResultFile, &head) != nil || head.Format == results.ResultFormat
}

// Find reads the results at or below the paths. It also returns the folders of runs that lie in no result.
func Find(paths ...string) (found []*results.Result, runs []string, err error) {
	visit := func(dir string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.Name() == results.ManifestFile && !d.IsDir():
			runs = append(runs, filepath.Dir(dir))
		case d.IsDir() && IsResult(dir):
			found = append(found, Open(dir))
			return fs.SkipDir
		}
		return nil
	}
	for _, path := range paths {
		err = errors.Join(err, filepath.WalkDir(path, visit))
	}
	return found, runs, err
}

// Gather reads all that lies at or below the paths as one result. The runs of several calls of chaos run count
// together. Any other results become parts.
func Gather(paths ...string) (*results.Result, error) {
	found, runs, err := Find(paths...)
	switch {
	case err != nil:
		return nil, err
	case len(found) == 1 && runs == nil:
		return found[0], nil
	case found == nil && runs == nil:
		return nil, fmt.Errorf("%s has no runs (no %s), and no other result", paths[0], results.ManifestFile)
	}
	scenarios := &results.Result{Kind: results.KindRun, Complete: true, Page: page.File, RunDirs: runs}
	addRuns(scenarios, resultOfRuns(runs))
	all := &results.Result{Kind: results.KindRun, Complete: true, Page: page.File}
	for _, r := range found {
		if r.Kind != results.KindRun || r.Parts != nil {
			all.Parts = append(all.Parts, r)
			continue
		}
		addRuns(scenarios, r)
	}
	if all.Parts == nil {
		scenarios.RunDirs = paths
		return scenarios, nil
	}
	if scenarios.RunDirs != nil || !scenarios.Complete {
		all.Parts = slices.Insert(all.Parts, 0, scenarios)
	}
	all.Join()
	return all, nil
}

// resultOfRuns describes runs that lie in no result. The reader of the runs reports one that is damaged.
func resultOfRuns(dirs []string) *results.Result {
	r := &results.Result{Complete: true}
	for _, dir := range dirs {
		run, err := results.OpenRun(dir)
		if err != nil {
			r.EndsWith(results.ExitInconclusive)
			continue
		}
		c := checkOfRun(run.Assessment)
		c.Run = dir
		r.Checks = append(r.Checks, c)
		r.EndsWith(run.ExitCode())
	}
	return r
}

func addRuns(to, r *results.Result) {
	if r.Page != "" {
		to.RunDirs = append(to.RunDirs, r.Dir)
	}
	for _, c := range r.Checks {
		c.Run = filepath.Join(r.Dir, c.Run)
		to.Checks = append(to.Checks, c)
	}
	to.Answer = fmt.Sprintf("%d of %d runs as expected.", to.Count(results.Passed), len(to.Checks))
	to.EndsWith(r.ExitCode)
	if !r.Complete {
		to.Unended = to.Unended || to.Gap == "" && r.Unended
		to.Lacks(r.Gap)
	}
}

// Newest returns the newest result in root that fits, or nil.
func Newest(root string, fits func(*results.Result) bool) (*results.Result, error) {
	dirs, err := results.Batches(root)
	for _, dir := range slices.Backward(dirs) {
		if !IsResult(dir) {
			continue
		}
		if r := Open(dir); fits(r) {
			return r, nil
		}
	}
	return nil, err
}

// Surplus returns the folders in root beyond the newest ones of each series, the oldest first. It also returns
// the number of the others. A running test is never surplus, and takes the place of no finished one.
func Surplus(root string, keep int) (old []string, kept, running int, err error) {
	dirs, err := results.Batches(root)
	newer := map[results.Series]int{}
	for _, dir := range slices.Backward(dirs) {
		if results.IsInUse(dir) {
			running++
			continue
		}
		series := Open(dir).Series()
		newer[series]++
		if newer[series] > keep {
			old = append(old, dir)
		}
	}
	slices.Reverse(old)
	return old, len(dirs) - len(old) - running, running, err
}
