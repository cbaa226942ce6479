package tally

import (
	"reflect"
	"testing"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/testkit/notation"
)

func TestALockThatARivalGotUnheardIsLost(t *testing.T) {
	const restart = `== restart
ttl=1000
10.5 record n1 set w1 until=1010 owner=a by=w1
10-11 w1 acquire ok owner=a
20 fault f1 crash-node start n1
21 fault f1 crash-node proved n1
40 fault f1 crash-node heal n1
41 fault f1 crash-node healed n1
22 record n1 blind
42 record n1 found
50-150 w2 acquire unknown
200-201 w2 acquire refused
12-13 w1 read ok v=0
790-791 w1 write ok v=1
800-801 w1 release lost
2000.5 record n1 set w2 until=3000 owner=z by=w2
2000-2001 w2 acquire ok owner=z
2003-2004 w2 release ok
2003.5 record n1 delete owner=z by=w2
`
	const set = "160 record n1 set w2 until=1160 owner=b by=w2\n"
	for _, c := range []struct {
		name, more string
		lost       int
	}{
		{"no server gave it", "", 0},
		{"its late command took it", set + "1160 record n1 expire owner=b", 1},
		{"it gave the key back", set + "170 record n1 delete owner=b by=w2", 0},
		{"it came after the hold", "900 record n1 set w2 until=1900 owner=b by=w2\n1900 record n1 expire owner=b", 0},
	} {
		h := notation.Parse(t, restart+c.more)[0].H
		for _, e := range h.Events {
			if e.Fault != nil {
				e.Fault.Row, e.Fault.Try = catalogue.Restart.Name, 1
			}
		}
		counts := countsOf(t, h)
		if tries := Cell(counts.Trials); tries.With(trial.Untested).N() > 0 || tries.LockLost().N() != c.lost {
			t.Errorf("%s: %+v", c.name, tries)
		}
	}
}

// runWithTrials returns a run whose verdict has these trials of one kind.
func runWithTrials(t *testing.T, k *catalogue.Fault, all ...trial.Scripted) Run {
	run := runOf(t, notation.Parse(t, `== one fault
warmup
10-11 w1 acquire ok
20 fault f1 slow start n1 try=1
21 fault f1 slow proved n1
30-31 w1 release ok`)[0].H)
	model := run.Verdict.Trials[0]
	run.Verdict.Trials = nil
	for _, s := range all {
		model.Label, model.Scripted = k.Name, &s
		run.Verdict.Trials = append(run.Verdict.Trials, model)
	}
	return run
}

func TestTheTrialsOfAVerdictAreCounted(t *testing.T) {
	back := func(outage time.Duration) trial.Scripted {
		return trial.Scripted{Outcome: trial.Back, Work: trial.Back, Counted: outage}
	}
	n := Count(runWithTrials(t, catalogue.Restart,
		back(3*time.Second), back(2*time.Second),
		trial.Scripted{Outcome: trial.Broke, Work: trial.Untested},
		trial.Scripted{Outcome: trial.Broke, Work: trial.Untested, Disturbed: true},
		trial.Scripted{Outcome: trial.Held, Work: trial.Held, Disturbed: true},
		trial.Scripted{Outcome: trial.Stuck, Work: trial.Stuck, StuckFence: true, Counted: time.Minute},
	))
	kind, cell := catalogue.Restart.Name, Cell(n.Trials)
	for what, c := range map[string]struct{ got, want any }{
		"trials":                        {cell.N(), 6},
		"faults":                        {n.Faults[kind], 6},
		"broken":                        {n.Broken[kind], 2},
		"hindered":                      {n.Hindered[kind], 2},
		"hindered and broken":           {n.HinderedBroken[kind], 1},
		"outage, without a stuck fence": {n.Outage, Outage{3 * time.Second, kind}},
		"outage of the kind":            {n.Outages[kind], 3 * time.Second},
		"each outage":                   {cell.With(trial.Back).Sum().Outages, []time.Duration{3 * time.Second, 2 * time.Second}},
		"outages of untested work":      {len(cell.With(trial.Broke).Sum().Outages), 0},
	} {
		if !reflect.DeepEqual(c.got, c.want) {
			t.Errorf("%s: %v, expected %v", what, c.got, c.want)
		}
	}
}
