package trial_test

import (
	"slices"
	"testing"

	"lockchaos/checker/diagnosis"
	"lockchaos/checker/trial"
)

// failsUntil returns a run in which w1 holds the lock from 100 to 4500, and w2 gets errors from 300 on. A fault strikes
// at 200. So w2 is late from 1300 on, and 100 ms of its rest count, too. An outage is the mean of both workers.
func failsUntil(back int) string {
	return "ttl=5000\n" + turns + job("w1", 100, 4500) + asks("w2", 300, back, "failed") + job("w2", back, back+10)
}

func TestTheOutageOfAStretchedTrialCountsUnlessWeCausedIt(t *testing.T) {
	restart := func(keys string) string { return fault("f1", "restart-node", "n1", 200, 250, keys) }
	hang := func(repair int, keys string) string { return fault("f1", "pause-node", "n1", 200, repair, keys) }
	for _, c := range []struct {
		name, lines     string
		outcome, work   trial.Outcome
		oursBy          trial.Interference
		outage, counted int
	}{
		{"late only behind the hold", failsUntil(4600) + restart("try=1"), trial.Held, trial.Untested, trial.Stretch, 1700, 0},
		{
			"the same, and the release comes after the lease",
			"ttl=5000\n" + turns + job("w1", 100, 7000) + asks("w2", 300, 7100, "failed") + job("w2", 7100, 7110) + restart("try=1"),
			trial.Held, trial.Untested, trial.Stretch, 2950, 0,
		},
		{"late behind a usual hold", failsUntil(4600) + restart("try=1 watch"), trial.Back, trial.Back, "", 1700, 1700},
		{"late long after the hold", failsUntil(9000) + restart("try=1"), trial.Back, trial.Back, "", 3900, 2250},
		{"late until a repair after a lease and a timeout", failsUntil(11_000) + hang(10_900, "try=1"), trial.Down, trial.Down, "", 4900, 4900},
		{"late until an earlier repair", failsUntil(9000) + hang(8900, "try=1"), trial.Held, trial.Untested, trial.EarlyRepair, 3900, 0},
		{"the same with a usual hold", failsUntil(9000) + hang(8900, "try=1 watch"), trial.Down, trial.Down, "", 3900, 3900},
		{
			"repaired because a third worker had worked", failsUntil(11_000) + hang(10_900, "try=1") + job("w3", 10_800, 10_810),
			trial.Held, trial.Untested, trial.EarlyRepair, 3263, 0,
		},
	} {
		x := judged(t, c.lines).Trials[0]
		if x.Outcome != c.outcome || x.Work != c.work || x.OursBy != c.oursBy || !near(x.Outage, c.outage) || !near(x.Counted, c.counted) {
			t.Errorf("%s: an outage of %s, %+v", c.name, x.Outage, *x.Scripted)
		}
	}
}

// A server that stays away for a lease before it restarts needs no repair of ours.
func TestADelayedRestartIsNotDown(t *testing.T) {
	for kind, want := range map[string]trial.Outcome{"restart-node": trial.Back, "crash-node": trial.Down} {
		x := judged(t, failsUntil(5400)+fault("f1", kind, "n1", 200, 5300, "try=1 watch")).Trials[0]
		if x.Outcome != want || x.Resumed != (want == trial.Back) || x.ShutOut != (want == trial.Down) || !near(x.Counted, 2100) {
			t.Errorf("%s: resumed %t, %+v", kind, x.Resumed, *x.Scripted)
		}
	}
}

func TestADeadHolderMayCostItsLease(t *testing.T) {
	const killed = "99-100 w1 acquire ok\n200 fault f1 kill-host start w1 try=1\n201 exit w1\n202 fault f1 kill-host proved w1\n"
	for back, want := range map[int]trial.Outcome{5200: trial.Held, 9000: trial.Back} {
		x := judged(t, "ttl=5000\n"+turns+killed+asks("w2", 300, back-100, "refused")+job("w2", back, back+10)).Trials[0]
		if x.Outcome != want || x.WaitedForLease != (want == trial.Held) || x.Hold != "" {
			t.Errorf("w2 is back at %d: %+v", back, *x.Scripted)
		}
	}
}

// The guard refuses w2 after its lease. That still was its turn, if the user's own work takes that long.
func TestOnlyTheTimeUntilTheWriteIsWork(t *testing.T) {
	refused := "2000-2001 w2 acquire ok\n5000-5001 w2 write refused v=2\n5002-5003 w2 release lost\n" +
		asks("w1", 2100, 5000, "refused") + job("w1", 5100, 5110)
	for write, isLate := range map[string]bool{"20-21": true, "960-961": false} {
		first := "ttl=1000 guard=fence\n" + job("w1", 10, 970) + "11-12 w1 read ok v=0\n" + write + " w1 write ok v=1\n"
		if p := judged(t, first+refused).Progress; (p.Downtime > ms(1000)) != isLate {
			t.Errorf("with a first write at %s, jobs were delayed for %s", write, p.Downtime)
		}
	}
}

func TestOnlyAnOutageUntilTheRepairHasCauses(t *testing.T) {
	for kind, want := range map[string]int{"restart-node": 0, "crash-node": 1} {
		x := judged(t, "quorum=1 "+failsUntil(5400)+fault("f1", kind, "n1", 200, 5300, "try=1 watch")).Trials[0]
		if len(x.Causes) != want || want > 0 && (x.Causes[0].Cause != diagnosis.NoServer || !slices.Equal(x.Causes[0].Workers, []string{"w2"})) {
			t.Errorf("%s: %+v", kind, x.Causes)
		}
	}
}

func TestOnlyAShortOutageBehindADeadHolderCostsJustALease(t *testing.T) {
	const killed = "200 fault f1 kill-host start w1 try=1\n201 exit w1\n202 fault f1 kill-host proved w1\n"
	late := asks("w2", 300, 5100, "refused") + job("w2", 5200, 5210)
	for name, lines := range map[string]string{
		"a server has failed":  job("w1", 100, 150) + fault("f1", "restart-node", "n1", 200, 250, "try=1 watch") + asks("w1", 300, 5100, "failed") + job("w1", 5300, 5310) + late,
		"the work stops again": "99-100 w1 acquire ok\n" + killed + late + asks("w2", 5300, 20_000, "failed") + job("w2", 20_000, 20_010),
	} {
		if x := judged(t, "ttl=5000\n"+turns+lines).Trials[0]; x.Work != trial.Back || x.WaitedForLease {
			t.Errorf("%s: %+v", name, *x.Scripted)
		}
	}
}
