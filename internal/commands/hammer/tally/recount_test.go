package tally

import (
	"testing"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/annual"
)

func TestARowIsCountedAgainFromItsKeptRuns(t *testing.T) {
	for name, c := range map[string]struct {
		hasSecond, dropsSecond bool
		lost                   int64
		retained               int
	}{
		"each run is kept":                {false, false, 100, 0},
		"a run was dropped":               {true, true, 110, 1},
		"a run is gone without its count": {true, false, 11, 1},
	} {
		row := &Row{}
		row.Add(&Counts{Runs: 1, Lost: 1, Bugs: []Bug{{Name: "old", Run: "t1"}}})
		second := &Counts{Runs: 1, Lost: 10}
		if c.hasSecond {
			row.Add(second)
		}
		if c.dropsSecond {
			row.Drop(second)
		}
		retained := row.Recount([]*Counts{{Runs: 1, Lost: 100, Bugs: []Bug{{Name: "new"}}}}, []string{"t1"})
		if retained != c.retained || row.Lost != c.lost || len(row.Bugs) != 1 || row.Bugs[0].Name != "new" {
			t.Errorf("%s: %d runs retained, %d updates lost, %+v", name, retained, row.Lost, row.Bugs)
		}
	}
}

func TestTheEstimateLearnsWhatTheTableFound(t *testing.T) {
	r := &Result{
		Rows: []*Row{
			{Lock: "sound", Counts: Counts{Runs: 1, Trials: cellOf(usual(trial.Held))}},
			{Lock: "buggy", Counts: Counts{Runs: 1, Bugs: []Bug{{Name: "orphan"}}}},
		},
		Year: &annual.Year{TTL: time.Second, Columns: []annual.Column{{Name: "unknown"}, {Name: "sound", IsSuspect: true}, {Name: "buggy"}, {Name: "its cure"}}},
	}
	if err := r.Decide(); err != nil {
		t.Fatal(err)
	}
	for i, want := range []bool{false, false, true, true} {
		if col := r.Year.Columns[i]; col.IsSuspect != want {
			t.Errorf("%s is suspect: %t", col.Name, col.IsSuspect)
		}
	}
}
