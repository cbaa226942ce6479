package trial_test

import (
	"fmt"
	"testing"

	"lockchaos/checker/trial"
)

func TestADisturbedTrialDoesNotDependOnItsOutcome(t *testing.T) {
	lost := "ttl=1000\n" + turns + job("w1", 100, 900) + job("w2", 600, 610) + fault("f1", "restart", "n1", 200, 300, "try=1")
	kept := heldLong + fault("f1", "restart", "n1", 200, 300, "try=1") + "600-601 w2 acquire refused\n"
	for stall, isDisturbed := range map[int]bool{0: false, 330: false, 340: true} {
		line := fmt.Sprintf("590 stall %d\n", stall)
		broke, held := judged(t, lost+line).Trials[0], judged(t, kept+line).Trials[0]
		for _, x := range []trial.Trial{broke, held} {
			if x.Disturbed != isDisturbed || x.Stalled != ms(stall) {
				t.Errorf("a stall of %d ms: %+v", stall, *x.Scripted)
			}
		}
		if broke.Outcome != trial.Broke || (held.Outcome == trial.Untested) != isDisturbed {
			t.Errorf("a stall of %d ms: the outcomes are %s and %s", stall, broke.Outcome, held.Outcome)
		}
	}
}

// steady returns alternating jobs of two workers, which raise the counter from a value on.
func steady(from, to, value int) (lines string) {
	for at := from; at < to; at += 100 {
		value++
		lines += writingJob(fmt.Sprint("w", 1+value%2), at, at+10, value)
	}
	return lines
}

func TestAnOutageThatAStallExplainsIsUntested(t *testing.T) {
	for name, c := range map[string]struct {
		outage      int
		stalls      string
		work        trial.Outcome
		isDisturbed bool
	}{
		"no stall":                      {3000, "", trial.Back, false},
		"a stall as long as it":         {3000, "3990 stall 2900\n", trial.Untested, true},
		"a stall in a long outage":      {8000, "3990 stall 900\n", trial.Back, true},
		"scattered stalls":              {3000, "1500 stall 300\n2600 stall 300\n3700 stall 300\n", trial.Back, false},
		"a stall before the trial":      {3000, "900 stall 800\n", trial.Back, false},
		"a stall, but the work went on": {100, "1900 stall 800\n", trial.Held, true},
	} {
		back := 1000 + c.outage
		lines := "ttl=1000\n" + steady(100, 1000, 0) + fault("f1", "slow", "n1", 950, 12_000, "try=1 watch") +
			fmt.Sprintf("960-%d w1 acquire failed error=timeout\n960-%[1]d w2 acquire failed error=timeout\n", back-20) + steady(back, 14_000, 9)
		if x := judged(t, lines+c.stalls).Trials[0]; x.Work != c.work || x.Disturbed != c.isDisturbed {
			t.Errorf("%s: %+v", name, *x.Scripted)
		}
	}
}

func TestAFailedRepairInADisturbedTrialCostsOnlyThatTrial(t *testing.T) {
	lines := "ttl=1000\n" + steady(100, 3000, 0) + "1005 fault f1 slow start n1 try=1 watch\n1006 fault f1 slow proved n1\n2000 fault f1 slow heal n1\n2500 fault f1 slow error n1\n"
	for stall, isExcused := range map[string]bool{"": false, "2400 stall 700\n": true} {
		v := judged(t, lines+stall)
		if gap := v.Progress.Gap; gap == nil || gap.Why != trial.FailedRepair || gap.Excused != isExcused || v.Trials[0].Outcome != trial.Untested {
			t.Errorf("%q: %+v, %+v", stall, gap, *v.Trials[0].Scripted)
		}
	}
}

func TestAStandstillOnABusyMachineCostsOnlyItsTrial(t *testing.T) {
	timeouts := asks("w1", 1100, 20_000, "failed error=timeout") + asks("w2", 1150, 20_000, "failed error=timeout")
	v := judged(t, "ttl=1000\n"+steady(100, 1000, 0)+fault("f1", "slow", "n1", 950, 2000, "try=1 watch")+timeouts+"15000 stall 2000\n20000 fault deadline deadline error\n")
	if gap, x := v.Progress.Gap, v.Trials[0]; gap == nil || gap.Why != trial.BusyMachine || !gap.Excused || x.Outcome != trial.Untested || !x.Disturbed {
		t.Errorf("%+v, %+v", gap, *x.Scripted)
	}
}
