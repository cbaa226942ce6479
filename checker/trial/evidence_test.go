package trial_test

import (
	"fmt"
	"testing"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/notation"
)

// This file has runs without two holders that must still not read "ok".

// recorded returns the changes of the lock on its server for a job.
func recorded(worker string, from, to int) string {
	return fmt.Sprintf("%d.5 record n1 set %s until=%d by=%[2]s\n%[4]d.5 record n1 delete %[2]s by=%[2]s\n", from-1, worker, from+999, to) + job(worker, from, to)
}

func TestATrialThatLacksEvidenceIsUntested(t *testing.T) {
	const refused = "600-601 w2 acquire refused\n"
	slow, watched := fault("f1", "slow", "n1", 200, 800, "try=1"), fault("f1", "slow", "n1", 200, 800, "try=1 watch")
	before := "ttl=1000\n" + recorded("w1", 10, 20) + recorded("w2", 30, 40)
	for _, c := range []struct {
		name, lines string
		want        trial.Reason
	}{
		{"no server shows the holder", before + job("w1", 100, 900) + refused + recorded("w2", 1000, 1010) + slow, trial.NotSeen},
		{
			"the server loses the lock just after the hold",
			before + "99.5 record n1 set w1 until=1099 by=w1\n99-100 w1 acquire ok\n850 record n1 delete w1 by=\n900-901 w1 release lost\n" + refused + recorded("w2", 950, 960) + slow,
			trial.HoldEnded,
		},
		{"only the holder asks", heldLong + "600-601 w1 acquire refused\n" + slow, trial.NoRival},
		{"the work is back, but no rival has met the hold", "ttl=1000\n" + turns + job("w1", 100, 900) + asks("w2", 950, 9000, "failed") + job("w2", 9000, 9010) + slow, trial.NoRival},
		{"nobody works after the fault", "ttl=1000\n" + turns + job("w1", 100, 150) + watched, trial.NoRival},
		{"the repair fails", heldLong + refused + slow + "810 fault f1 slow " + history.FaultError + " n1\n", trial.NoRepair},
	} {
		if x := judged(t, c.lines).Trials[0]; x.Outcome != trial.Untested || x.Reason != c.want {
			t.Errorf("%s: %+v", c.name, *x.Scripted)
		}
	}
}

func TestARivalThatAsksNoServerIsNoEvidence(t *testing.T) {
	h := notation.Parse(t, "== x\n"+heldLong+fault("f1", "slow", "n1", 200, 800, "try=1")+"600-601 w2 acquire refused\n602 note "+history.CodeAskedNoServer+"\n")[0].H
	var refused int64
	for i, e := range h.Events {
		if e.Result == history.Refused {
			refused = e.Op
		} else if e.Code == history.CodeAskedNoServer {
			h.Events[i].Op = refused
		}
	}
	v, err := checker.Judge(h)
	if err != nil {
		t.Fatal(err)
	}
	if x := v.Trials[0]; x.Outcome != trial.Untested || x.Reason != trial.AskedNoServer {
		t.Errorf("%+v", *x.Scripted)
	}
}

func TestALockThatARivalTookUnawaresIsLost(t *testing.T) {
	lines := "ttl=1000\n" + recorded("w1", 10, 20) + recorded("w2", 30, 40) + "99.5 record n1 set w1 until=1099 by=w1\n99-100 w1 acquire ok\n" +
		"300 record n1 delete w1 by=\n600-700 w2 acquire failed\n650 record n1 set w2 until=1650 by=w2\n900-901 w1 release lost\n1650 record n1 expire w2 by=\n" +
		recorded("w2", 1700, 1710) + fault("f1", "slow", "n1", 200, 800, "try=1")
	if x := judged(t, lines).Trials[0]; !x.LockLost {
		t.Errorf("%+v", *x.Scripted)
	}
}

func TestATrialAfterWhichNobodyWorksIsStuck(t *testing.T) {
	slow := fault("f1", "slow", "n1", 200, 800, "try=1 watch")
	for name, lines := range map[string]string{
		"each acquire fails":            asks("w1", 950, 20_000, "failed") + asks("w2", 300, 20_000, "failed") + "20000 fault deadline deadline error\n",
		"the fence refuses each holder": job("w2", 1000, 1010) + "1100 note " + history.CodeStuckFence + "\n",
	} {
		if x := judged(t, "ttl=1000\n"+turns+job("w1", 100, 900)+slow+lines).Trials[0]; x.Outcome != trial.Stuck {
			t.Errorf("%s: %+v", name, *x.Scripted)
		}
	}
}

func TestARunWithoutItsRecordsHasAGap(t *testing.T) {
	written := "ttl=1000\n" + writingJob("w1", 10, 20, 1) + writingJob("w2", 30, 40, 2)
	for want, lines := range map[trial.Why]string{
		trial.NoWrite:    "ttl=1000\n" + turns,
		trial.WrongFinal: written + "50 final 7\n",
		trial.LockUnseen: written + "1 record n1 found\n",
	} {
		if gap := judged(t, lines).Progress.Gap; gap == nil || gap.Why != want {
			t.Errorf("%+v, expected %s", gap, want)
		}
	}
}

func TestOneLostUpdateIsAWrongWrite(t *testing.T) {
	if p := judged(t, "ttl=1000\n"+writingJob("w1", 10, 20, 1)+writingJob("w2", 30, 40, 1)).Progress; p.WrongWrites != 1 {
		t.Errorf("%d wrong writes", p.WrongWrites)
	}
}
