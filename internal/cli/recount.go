package cli

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/cli/show"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/plural"
)

// This file lets chaos check count the new verdicts of a hammer's runs.

// recounter has the runs that the checker has judged again. It removes those that a hammer has counted.
type recounter struct {
	out  io.Writer
	runs []*results.Assessment
}

// recount rebuilds each complete hammer in a result, and saves the new exit codes and reports.
func (c *recounter) recount(r *results.Result) (isChanged bool, err error) {
	var ofData int // the exit code that the old counts give
	switch {
	case r.Parts != nil:
		joined := results.Result{Parts: r.Parts}
		joined.Join()
		ofData = joined.ExitCode
		for _, part := range r.Parts {
			changed, err := c.recount(part)
			if err != nil {
				return false, err
			}
			isChanged = isChanged || changed
		}
	case r.Kind == results.KindHammer && r.Complete:
		if ofData, err = c.recountHammer(r.Dir); err != nil {
			return false, err
		}
		isChanged = true
	}
	if !isChanged || r.Unended {
		return isChanged, nil
	}
	code := r.ExitCode // the call may have failed after its runs, such as on a leftover key
	if code == ofData {
		code = results.ExitExpected
	}
	gap := r.Gap
	if r.GapInPart {
		gap = ""
	}
	ended, err := resultstore.End(r, code, gap)
	if err != nil {
		return false, err
	}
	return true, show.SaveReports(ended)
}

// recountHammer prints the new answer, and returns the exit code of the old one.
func (c *recounter) recountHammer(dir string) (was int, err error) {
	r, err := hammer.Open(dir)
	if err != nil {
		return 0, err
	}
	was = r.Describe().ExitCode
	var own []*results.Assessment
	c.runs = slices.DeleteFunc(c.runs, func(a *results.Assessment) bool {
		isOwn := strings.HasPrefix(a.Dir, filepath.Clean(dir)+string(filepath.Separator))
		if isOwn {
			own = append(own, a)
		}
		return isOwn
	})
	retained, err := r.Recount(own)
	if err != nil {
		return 0, err
	}
	if err := r.Write(c.out, "terminal", dir, show.Columns(c.out)); err != nil {
		return 0, err
	}
	words := "The table and the bugs are counted from the new verdicts of all runs."
	if retained > 0 {
		words = fmt.Sprintf("The saved runs have new verdicts. The folder lacks %s, so their old counts and bugs are retained.", plural.Count(retained, "other run"))
	}
	_, err = fmt.Fprintf(clean.NewScreen(c.out), "\n%s: %s\n", dir, words)
	return was, err
}
