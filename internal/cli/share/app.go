package share

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/app"
	"lockchaos/internal/engine/results"
)

// This file keeps the data of an application out of a copy.

// jobsIn returns each result of app --twice without its data, by its folder. It also returns the files that it cannot read.
func jobsIn(found []*results.Result) (jobs map[string]*app.Comparison, damaged []string) {
	jobs = map[string]*app.Comparison{}
	for _, r := range found {
		for _, p := range r.Leaves() {
			if p.Kind != results.KindApp {
				continue
			}
			if c, err := app.OpenComparison(p.Dir); c != nil {
				jobs[filepath.Clean(p.Dir)] = c.ForUpload()
			} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
				damaged = append(damaged, filepath.Join(p.Dir, app.File))
			}
		}
	}
	return jobs, damaged
}

// isOfDamagedJob reports whether a file may have data that withoutAppData cannot remove.
func isOfDamagedJob(damaged []string, file string) bool {
	return filepath.Base(file) != results.ResultFile && slices.Contains(damaged, filepath.Join(filepath.Dir(file), app.File))
}

// withoutAppData writes a file of a job's result anew if it shows data. job is nil for the files of other results.
func withoutAppData(job *app.Comparison, name string, data []byte) ([]byte, error) {
	if job == nil {
		return data, nil
	}
	if name == app.File {
		return json.MarshalIndent(job, "", "\t")
	}
	for _, form := range show.SavedForms() {
		if form.File == name && form.Format != "junit" {
			var b bytes.Buffer
			err := job.Write(&b, form.Format, "", 0)
			return b.Bytes(), err
		}
	}
	return data, nil
}
