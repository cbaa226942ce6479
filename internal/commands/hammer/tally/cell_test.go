package tally

import (
	"testing"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/engine/catalogue"
)

// cellOf has each trial once, as one of a dead server.
func cellOf(all ...Trial) (c Cell) {
	for _, t := range all {
		t.Kind = catalogue.Crash.Name
		c = append(c, Trials{Trial: t, N: 1})
	}
	return c
}

func usual(o trial.Outcome) Trial { return Trial{Outcome: o, Work: o, Hold: trial.Usual} }

func stretched(o, work trial.Outcome) Trial {
	return Trial{Outcome: o, Work: work, Hold: trial.Stretched}
}

func TestACellIsItsWorstTrial(t *testing.T) {
	keptOut, untested := stretched(trial.Held, trial.Untested), stretched(trial.Untested, trial.Untested)
	tooLate := untested
	tooLate.Reason = trial.HoldEnded
	for name, c := range map[string]struct {
		cell     Cell
		want     trial.Outcome
		deciding int
	}{
		"no trial":                       {nil, trial.Untested, 0},
		"both halves of the evidence":    {cellOf(keptOut, usual(trial.Held)), trial.Held, 1},
		"an outage":                      {cellOf(keptOut, usual(trial.Held), usual(trial.Back)), trial.Back, 2},
		"a stretched trial is down":      {cellOf(stretched(trial.Down, trial.Down), usual(trial.Back)), trial.Down, 2},
		"stuck":                          {cellOf(keptOut, usual(trial.Down), usual(trial.Stuck)), trial.Stuck, 3},
		"two holders":                    {cellOf(stretched(trial.Broke, trial.Held), usual(trial.Stuck)), trial.Broke, 2},
		"nothing shows the work":         {cellOf(keptOut), trial.Untested, 1},
		"no second holder was sought":    {cellOf(untested, usual(trial.Held)), trial.Untested, 2},
		"a lock was lost after its hold": {cellOf(keptOut, tooLate, usual(trial.Held)), trial.Untested, 3},
	} {
		if got := c.cell.Worst(); got != c.want || c.cell.Deciding(got).N() != c.deciding {
			t.Errorf("%s: %s among %d trials, expected %s among %d", name, got, c.cell.Deciding(got).N(), c.want, c.deciding)
		}
	}
}

func TestAStuckFenceHidesOnlyTheWork(t *testing.T) {
	fenced := func(o trial.Outcome) Trial { return Trial{Outcome: o, Work: trial.Stuck, StuckFence: true} }
	for name, c := range map[string]struct {
		trials        Cell
		outcome, work trial.Outcome
	}{
		"beside another trial":  {cellOf(fenced(trial.Stuck), usual(trial.Back)), trial.Back, trial.Back},
		"with two holders":      {cellOf(fenced(trial.Broke), usual(trial.Back)), trial.Broke, trial.Back},
		"without another trial": {cellOf(fenced(trial.Stuck)), trial.Stuck, trial.Stuck},
	} {
		cell := (&Lock{Rows: []*Row{{Counts: Counts{Trials: c.trials}}}}).Cell(catalogue.Crash)
		if cell.Worst() != c.outcome || cell.WorstWork() != c.work {
			t.Errorf("%s: %s, and for the work %s", name, cell.Worst(), cell.WorstWork())
		}
	}
}

func TestACellShowsItsLongestOutage(t *testing.T) {
	if got := (Cell{{N: 1, Longest: time.Minute}, {N: 1, Longest: time.Second}}).Longest(); got != time.Minute {
		t.Error(got)
	}
}

func TestARowIsStuckWithoutAStuckTrial(t *testing.T) {
	if c := (Counts{Stuck: &Problem{}}); !c.IsStuck() {
		t.Error("it is not stuck")
	}
}

func TestOnlyTwoHoldersExcuseAnUntestedVariant(t *testing.T) {
	for outcome, want := range map[trial.Outcome]bool{trial.Held: true, trial.Down: true, trial.Broke: false} {
		tried := usual(outcome)
		tried.Kind = catalogue.WakingMaster.Of.Name
		l := &Lock{Rows: []*Row{{Counts: Counts{Trials: Cell{{Trial: tried, N: 1}}}}}}
		if got := l.isUntested(catalogue.WakingMaster); got != want {
			t.Errorf("beside %s, untested is %t", outcome, got)
		}
	}
}
