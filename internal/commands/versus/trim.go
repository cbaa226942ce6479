package versus

import (
	"errors"
	"os"
	"path/filepath"

	"lockchaos/internal/commands/versus/answer"
	"lockchaos/internal/engine/results"
)

// trim removes the runs that no failure needs as its evidence. The simulation can make them again.
func (c *Comparison) trim() error {
	var sum results.Summary
	if err := results.Load(c.Dir, results.SummaryFile, &sum); err != nil {
		return err
	}
	evidence := answer.Trim(c.plan.Table)
	var kept []*results.Assessment
	var err error
	for _, a := range c.Runs {
		if a.Canary || a.Error != "" || evidence[filepath.ToSlash(a.Path())] {
			kept = append(kept, a)
			continue
		}
		dir := filepath.Join(c.Dir, a.Path())
		err = errors.Join(err, os.RemoveAll(dir))
		guard := filepath.Dir(dir)
		_, _ = os.Remove(guard), os.Remove(filepath.Dir(guard)) // these fail while a folder has other runs
	}
	c.Runs, sum.Runs = kept, kept
	return errors.Join(err, results.Save(c.Dir, results.SummaryFile, sum))
}
