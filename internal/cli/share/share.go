// Package share copies results for others to read, such as the artifacts and the cache of a CI job.
package share

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/commands/app"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/redact"
)

// Note is the file that marks a result as a redacted copy. The CI jobs look for it.
const Note = "redacted.txt"

const noteText = "This is a copy of a result without its logs, and with " + redact.Mark + " in place of each value of the adapter.\n"

const maxFile input.Limit = 1 << 30

// Copy writes a redacted copy of the folder from, which has one result or several, as the new folder to. That folder
// appears only when it is complete. Copy leaves out the logs, and each other file that it cannot redact. It returns
// the paths of the damaged ones.
func Copy(from, to string) (damaged []string, err error) {
	found, _, err := resultstore.Find(from)
	if err != nil {
		return nil, err
	}
	files, err := filesIn(from)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return nil, err
	}
	half, err := os.MkdirTemp(filepath.Dir(to), ".copy-*")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(half)
	learnAdapters(from, files)
	names := renamingsOf(found)
	jobs, damaged := jobsIn(found)
	files = slices.DeleteFunc(files, func(name string) bool { return isOfDamagedJob(damaged, filepath.Join(from, name)) })
	for _, name := range files {
		file := filepath.Join(from, name)
		data, err := maxFile.ReadRegular(file)
		if err != nil {
			return nil, err
		}
		if data, err = withoutAppData(jobs[filepath.Dir(file)], filepath.Base(file), data); err != nil {
			return nil, err
		}
		data, err = redact.FileWith(name, data, func(text []byte) []byte { return []byte(names.in(file, string(text))) })
		switch {
		case errors.Is(err, redact.ErrFormat):
		case err != nil: // it may quote the file
			damaged = append(damaged, file)
		default:
			if err := save(filepath.Join(half, names.in(file, name)), data); err != nil {
				return nil, err
			}
		}
	}
	for _, r := range found {
		name, _ := filepath.Rel(from, r.Dir) // Find has joined them
		if err := finish(r.Dir, filepath.Join(half, name)); err != nil {
			return nil, err
		}
	}
	return damaged, cmp.Or(os.Chmod(half, 0o755), os.Rename(half, to))
}

// learnAdapters reads the manifests, because a history does not say which values its adapter was given.
func learnAdapters(dir string, files []string) {
	for _, name := range files {
		var m results.Manifest
		if filepath.Base(name) == results.ManifestFile && results.Load(filepath.Join(dir, filepath.Dir(name)), results.ManifestFile, &m) == nil {
			redact.LearnJSON(m.Options)
		}
	}
}

// filesIn lists the files to copy. The data comes before the pages, because redact learns from it what they may quote.
func filesIn(dir string) (files []string, err error) {
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && d.Name() == results.LogsDir && results.Regular(filepath.Join(dir, filepath.Dir(name), results.ManifestFile)) == nil:
			return fs.SkipDir
		case d.Type().IsRegular() && d.Name() != app.RoundsFile:
			files = append(files, name)
		}
		return nil
	})
	turn := func(name string) int {
		isAt := []bool{strings.Contains(name, ".jsonl"), filepath.Base(name) == results.ManifestFile, filepath.Ext(name) == ".json", true}
		return slices.Index(isAt, true)
	}
	slices.SortStableFunc(files, func(a, b string) int { return turn(a) - turn(b) })
	return files, err
}

func save(file string, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, data, 0o644)
}

// finish marks the copy of a result. It keeps the time of the folder, which orders the results of one second.
func finish(original, copied string) error {
	info, err := os.Stat(original)
	if err != nil {
		return err
	}
	return cmp.Or(save(filepath.Join(copied, Note), []byte(noteText)), os.Chtimes(copied, info.ModTime(), info.ModTime()))
}
