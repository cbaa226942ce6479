package hammer

import (
	"slices"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

// This file tests that a hammer says only what the verdicts of its runs say.

func savedVerdicts(t *testing.T, dir string) (all []*results.Assessment) {
	t.Helper()
	dirs, err := results.Runs(dir)
	if err != nil {
		t.Fatal(err)
	}
	schema := jsonschema.NewCompiler().MustCompile(repo.Path("docs/verdict.schema.json"))
	for _, dir := range dirs {
		run, err := results.OpenRun(dir)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, run.Assessment)
		var saved any
		if err = results.Load(dir, results.VerdictFile, &saved); err == nil {
			err = schema.Validate(saved)
		}
		if err != nil {
			t.Errorf("%s: %v", run.Key, err)
		}
	}
	return all
}

// isBetter ignores Untested, which is no outcome.
func isBetter(cell, verdict trial.Outcome) bool {
	rank := func(o trial.Outcome) int { return slices.Index(tally.WorstFirst, o) }
	isGood := verdict == trial.Held || verdict == trial.Back // a cell that lacks other evidence need not show these
	return rank(cell) > rank(verdict) && (cell != trial.Untested || !isGood)
}

func TestNoCellIsBetterThanAVerdictAndEachBugHasOne(t *testing.T) {
	eachDraw(t, 8, func(t *testing.T, seed int64, d dice) {
		o, _ := drawFlags(5000 + seed)
		o.Guards.Value, o.Workers.Value = []string{"none"}, min(o.Workers.Value, 5)
		if seed%4 == 0 {
			o.Locks.Value = []string{"single-bare-del"}
			o.Faults.Value = []string{"pause"}
		}
		t.Log(commandOf(o))
		c, dir := simulated(t, o, nil)
		l, runs := c.result.Locks()[0], savedVerdicts(t, dir)
		var judged []checker.Bug
		for _, run := range runs {
			judged = append(judged, run.Verdict.Bugs...)
			if run.Verdict.Holders() == checker.NotLinearizable && l.Rows[0].Holders != checker.NotLinearizable {
				t.Errorf("%s has two holders by Porcupine, but the table says %s", run.Key, l.Rows[0].Holders)
			}
			for _, x := range run.Verdict.Trials {
				if x.Scripted == nil {
					continue
				}
				cell := l.Cell(plan.KindOf(x))
				if isBetter(cell.Worst(), x.Outcome) || isBetter(cell.WorstWork(), x.Work) || cell.Longest() < x.Counted {
					t.Errorf("%s, trial %d: the verdict has %+v, but the cell %s with %s", run.Key, x.Number, *x.Scripted, cell.Worst(), cell.Longest())
				}
			}
		}
		for _, b := range slices.Concat(l.Bugs(), c.result.OpenDoubts(l), c.result.Noted(l)) {
			if !slices.ContainsFunc(judged, func(x checker.Bug) bool { return x.Name == b.Name }) {
				t.Errorf("no verdict has the bug %s", b.Name)
			}
		}
		if seed%4 == 0 && len(l.Bugs()) == 0 {
			t.Errorf("the faulty lock shows no bug:\n%s", said(t, c))
		}

		before := said(t, c)
		if _, err := c.Recount(runs); err != nil || said(t, c) != before {
			t.Errorf("the same verdicts give another answer (%v):\n%s\nbefore:\n%s", err, said(t, c), before)
		}
	})
}

func TestALostLockCountsLikeTwoHolders(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	c, _ := simulated(t, unguarded("restart", "single:restart_delay=2s"), nil)
	expect(t, c, results.ExitExpected, "mutual exclusion held")
	before := c.Describe()
	for i := range c.result.Rows[0].Trials {
		c.result.Rows[0].Trials[i].LockLost = true
	}
	expect(t, c, results.ExitExpected, "lock lost", "Only lucky timing prevented a violation")
	if x := report.CompareChecks(before, c.Describe()); len(x.Failures) != 1 {
		t.Errorf("the new failures are %v", x.Failures)
	}
}
