package versus

import (
	"errors"
	"os"
	"path/filepath"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/results"
)

// trim removes the runs that no failure needs as its evidence. The simulation can make them again.
func (c *Comparison) trim() error {
	var sum results.Summary
	if err := results.Load(c.Dir, results.SummaryFile, &sum); err != nil {
		return err
	}
	evidence := c.unlinkOthers()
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

// unlinkOthers returns the runs that prove a check or a remedy, and removes the links to all others.
func (c *Comparison) unlinkOthers() map[string]bool {
	t, kept := c.plan.Table, map[string]bool{}
	for _, check := range c.Describe().Checks {
		kept[check.Run] = true
	}
	unlink := func(page string) string {
		if kept[result.Run(page)] {
			return page
		}
		return ""
	}
	for cell := range t.Cells() {
		if cell.Remedy != nil {
			kept[result.Run(cell.Remedy.Page)] = true
		}
		cell.Page = unlink(cell.Page)
		for guard, d := range cell.Data {
			d.Page = unlink(d.Page)
			cell.Data[guard] = d
		}
	}
	t.Trimmed = true
	return kept
}
