package confirm

import (
	"errors"
	"os"
	"path/filepath"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
)

// Trim removes the runs in dir that no failure needs as its evidence, and returns the others. The simulation can make
// them again.
func (t *Rounds) Trim(dir string, runs []*results.Assessment) (kept []*results.Assessment, err error) {
	var sum results.Summary
	if err := results.Load(dir, results.SummaryFile, &sum); err != nil {
		return runs, err
	}
	isEvidence := t.unlinkOthers()
	for _, a := range runs {
		if a.Canary || a.Error != "" || isEvidence[filepath.ToSlash(a.Path())] {
			kept = append(kept, a)
			continue
		}
		run := filepath.Join(dir, a.Path())
		err = errors.Join(err, os.RemoveAll(run))
		guard := filepath.Dir(run)
		_, _ = os.Remove(guard), os.Remove(filepath.Dir(guard)) // these fail while a folder has other runs
	}
	sum.Runs = kept
	return kept, errors.Join(err, results.Save(dir, results.SummaryFile, sum))
}

// unlinkOthers returns the runs that show a failure, a doubt or a remedy, and removes the links to all others.
func (t *Rounds) unlinkOthers() map[string]bool {
	kept := map[string]bool{}
	for _, l := range t.plan.Locks {
		for _, g := range t.plan.Guards {
			if p := l.Protection(g); p.State == tally.DataWrong {
				kept[tally.RunOf(p.Case.Data[g.Name].Page)] = true
			}
		}
	}
	unlink := func(page string) string {
		if kept[tally.RunOf(page)] {
			return page
		}
		return ""
	}
	for _, c := range t.cells {
		if c.Answer.Failed() || !c.Failed() && !c.Held() {
			kept[tally.RunOf(c.Page)] = true
		}
		if c.Remedy != nil {
			kept[tally.RunOf(c.Remedy.Page)] = true
		}
		c.Page = unlink(c.Page)
		for guard, d := range c.Data {
			d.Page = unlink(d.Page)
			c.Data[guard] = d
		}
	}
	return kept
}
