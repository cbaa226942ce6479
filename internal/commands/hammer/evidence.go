package hammer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/report"
	"lockchaos/internal/report/page"
)

// keepEvidence counts the runs of a round, and adds them to their rows. A long call keeps only the runs to which a row
// refers. Each run that stays gets its page.
func (c *Call) keepEvidence(batch runner.Batch, jobs []*job) error {
	atOnce := batch.Jobs
	if c.isSideBySide() { // otherwise no two jobs have the same row
		atOnce = 1
	}
	err := onAllProcessors(context.Background(), atOnce, jobs, func(j *job) error {
		defer func() { j.history = nil }() // it takes much memory
		if err := j.count(); err != nil {
			return err
		}
		if j.counts != nil && (j.row.Add(j.counts) || c.isOneCycle) {
			return j.savePage(batch.Dir)
		}
		return os.RemoveAll(filepath.Join(batch.Dir, j.key.Path()))
	})
	if slices.ContainsFunc(jobs, func(j *job) bool { return j.counts != nil }) {
		c.result.Rounds++
	}
	return err
}

func (j *job) savePage(dirOfCall string) error {
	dir := filepath.Join(dirOfCall, j.key.Path())
	run, err := results.OpenRun(dir)
	if errors.Is(err, os.ErrNotExist) { // the run has failed before it had a folder
		return nil
	}
	if err != nil {
		return err
	}
	run.Loaded = j.history
	digest := report.NewDigest([]*results.Saved{run})
	return results.SaveWritten(dir, page.File, func(w io.Writer) error { return page.Write(w, digest, dir) })
}

// finish saves the result and its pages. why is the reason for an early end, or nil. done is set if there is an answer.
func (c *Call) finish(dir string, why error) (done bool, err error) {
	c.result.Unfinished = ""
	if why != nil {
		c.result.Unfinished = why.Error()
	}
	if c.staging != nil && c.staging.NameMoved != nil {
		c.result.Staging.NameMoved = c.staging.NameMoved()
	}
	hasUnseen := slices.ContainsFunc(c.locks, func(l *lock) bool { return l.isUnseen })
	if c.result.Rounds == 0 && !hasUnseen {
		return false, nil
	}
	if err := c.save(dir); err != nil {
		return false, err
	}
	if hasUnseen || slices.ContainsFunc(c.result.Locks(), (*tally.Lock).HasRun) {
		return true, nil
	}
	row := c.result.Rows[slices.IndexFunc(c.result.Rows, func(row *tally.Row) bool { return row.Error != nil })]
	return false, fmt.Errorf("%s, %s: %s", row.Lock, row.Label, row.Error.Words)
}

// saveCounts saves the result so far, so that a call that is killed leaves one.
func (c *Call) saveCounts(dir string) error {
	c.result.Unfinished = "it has not ended"
	return c.saveJSON(dir)
}

func (c *Call) save(dir string) error {
	unsaved := c.result.SavePicture(dir)
	if err := errors.Join(c.saveJSON(dir), unsaved); err != nil {
		return err
	}
	return errors.Join(results.SaveWritten(dir, Page, answer.Page(c.result, dir).HTML), results.SaveBytes(dir, tally.Plots, []byte(answer.Figure(c.result))))
}

func (c *Call) saveJSON(dir string) error {
	return results.SaveWritten(dir, File, func(w io.Writer) error { return c.Write(w, "json", dir, 0) })
}
