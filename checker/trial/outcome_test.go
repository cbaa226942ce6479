package trial_test

import (
	"fmt"
	"testing"

	"lockchaos/checker/trial"
	"lockchaos/internal/history"
)

// heldLong has a hold of w1 from 100 to 900, and then one of w2.
var heldLong = "ttl=1000\n" + turns + job("w1", 100, 900) + job("w2", 1000, 1010)

func TestWhyATrialWithoutTwoHoldersIsNoEvidence(t *testing.T) {
	const refused, failed, stall = "600-601 w2 acquire refused\n", "600-601 w2 acquire failed\n", "580 stall 370\n"
	for _, c := range []struct {
		name, lines string
		reason      trial.Reason
		attempts    int
		isDisturbed bool
	}{
		{"a rival is refused", refused, "", 1, false},
		{"nobody asks", "", trial.NoRival, 0, false},
		{"a rival asks only before the fault", "150-151 w2 acquire refused\n", trial.NoRival, 0, false},
		{"this machine stalls for less than the slack", "580 stall 300\n" + refused, "", 1, false},
		{"it stalls for longer, and a server answers a rival once", stall + refused, trial.SlowMachine, 1, true},
		{"short stalls add up", "300 stall 120\n450 stall 120\n580 stall 120\n" + refused, trial.SlowMachine, 1, true},
		{"it stalls, and no server answers", stall + failed, trial.SlowMachine, 1, true},
	} {
		x, want := judged(t, heldLong+fault("f1", "slow", "n1", 200, 800, "try=1")+c.lines).Trials[0], trial.Untested
		if c.reason == "" {
			want = trial.Held
		}
		if x.Outcome != want || x.Reason != c.reason || x.Attempts != c.attempts || x.Disturbed != c.isDisturbed {
			t.Errorf("%s: %+v", c.name, *x.Scripted)
		}
	}
}

func TestAFaultWithoutAnEffect(t *testing.T) {
	for _, c := range []struct {
		name, steps string
		wasTried    bool
	}{
		{"its proof fails", "200 fault f1 slow start n1 try=1\n210 fault f1 slow " + history.FaultUnproved + " n1\n", true},
		{"the lock has no script to delay", "200 fault f1 hold start w1>n1 try=1\n800 fault f1 hold " + history.FaultIdle + " w1>n1\n", false},
	} {
		x := judged(t, heldLong+c.steps).Trials[0]
		if x.TookEffect || x.Resumed || x.Flaw != "as told" || (x.Scripted != nil) != c.wasTried || c.wasTried && x.Reason != trial.NoEffect {
			t.Errorf("%s: %+v, %+v", c.name, x, x.Scripted)
		}
	}
}

func TestWorkWithoutTheOnlyServerProvesNothing(t *testing.T) {
	lines := "ttl=1000\n9.5 record n1 set w1 until=1009\n20.5 record n1 delete w1\n" + writingJob("w1", 10, 20, 1) +
		fault("f1", "pause-node", "n1", 15, 3000, "try=1 watch") + writingJob("w2", 1000, 1010, 2)
	for more, isGap := range map[string]bool{"": true, "1 record n2 found\n": false} {
		v := judged(t, lines+more)
		if gap := v.Progress.Gap; (gap != nil && gap.Why == trial.OtherServer) != isGap || (v.Trials[0].Reason == trial.NoServer) != isGap {
			t.Errorf("with %q: %+v, %+v", more, gap, *v.Trials[0].Scripted)
		}
	}
}

func TestAnOutageDoesNotHideTwoHolders(t *testing.T) {
	lines := "ttl=5000\n" + turns + job("w1", 100, 4500) + job("w3", 1000, 1010) + asks("w2", 300, 9000, "failed") + job("w2", 9000, 9010)
	x := judged(t, lines+fault("f1", "crash-node", "n1", 200, 8900, "try=1 watch")).Trials[0]
	if x.Outcome != trial.Broke || x.Work != trial.Down || x.Violations != 1 {
		t.Errorf("%d violations, %+v", x.Violations, *x.Scripted)
	}
}

// A lock that survives with all its servers has not shown that it survives with a bare majority.
func TestATrialOfABareMajorityNeedsOne(t *testing.T) {
	hold := func(worker string, from, to int, servers ...string) (lines string) {
		for _, n := range servers {
			lines += fmt.Sprintf("%d.5 record %s set %s until=%d by=%[3]s\n%[5]d.5 record %[2]s delete %[3]s by=%[3]s\n", from-1, n, worker, from+999, to)
		}
		return lines + job(worker, from, to)
	}
	all := []string{"n1", "n2", "n3"}
	others := "ttl=1000 quorum=2\n" + hold("w1", 10, 20, all...) + hold("w2", 30, 40, all...) + hold("w2", 1000, 1010, all...) + "600-601 w2 acquire refused\n" +
		fault("f1", "partition", "w1>n3 w2>n3", 50, 150, "try=1") + fault("f2", "slow", "n1", 200, 800, "try=1")
	for servers, want := range map[int]trial.Reason{2: "", 3: trial.NotBare} {
		x := judged(t, others+hold("w1", 100, 900, all[:servers]...)).Trials[0]
		if x.Reason != want || (x.Outcome == trial.Untested) != (want != "") {
			t.Errorf("with %d servers: %+v", servers, *x.Scripted)
		}
	}
}
