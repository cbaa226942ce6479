package hammer

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
	"lockchaos/internal/report/page"
	"lockchaos/internal/text/lists"
)

// keepEvidence counts the runs of a round, and adds them to their rows in their order. A long test keeps only the runs to
// which a row refers, the disturbed ones and their repeats. Each run that stays gets its page.
func (t *test) keepEvidence(atOnce int, jobs []*job) error {
	added := lists.Map(jobs, func(*job) chan struct{} { return make(chan struct{}) })
	err := eachNumber(context.Background(), atOnce, len(jobs), func(i int) error {
		j := jobs[i]
		defer j.forgetHistory()
		err := j.count()
		if i > 0 {
			<-added[i-1]
		}
		keep := err == nil && j.counts != nil && t.add(j)
		close(added[i])
		switch {
		case err != nil:
			return err
		case keep:
			return j.savePage(t.batch.Dir)
		}
		return os.RemoveAll(filepath.Join(t.batch.Dir, j.key.Path()))
	})
	if slices.ContainsFunc(jobs, func(j *job) bool { return j.counts != nil }) {
		t.result.counts.Rounds++
	}
	return err
}

// forgetHistory frees much memory.
func (j *job) forgetHistory() {
	j.history = nil
	if j.run != nil {
		j.run.Indexed = nil
	}
}

// add adds the counts of a job to its row. It reports whether the run must be kept.
func (t *test) add(j *job) (keep bool) {
	row := t.rowOf(j)
	if j.repeats > 0 {
		t.result.counts.Repeats += max(1, tally.Cell(j.counts.Trials).N()) // its run may have ended before its first fault
	}
	keep = row.Add(j.counts) || t.isOneCycle || j.repeats > 0 || len(j.disturbed()) > 0
	if !keep {
		row.Drop(j.counts)
	}
	return keep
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
	if j.run != nil {
		run.Indexed = j.run.Indexed
	}
	digest := report.NewDigest([]*results.Saved{run})
	return results.SaveWritten(dir, page.File, func(w io.Writer) error { return page.Write(w, digest, dir) })
}
