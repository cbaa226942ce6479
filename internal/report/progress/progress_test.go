package progress

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"lockchaos/internal/report/document"
	"lockchaos/internal/text/clean"
)

const eraseLine = "\x1b[A\x1b[2K"

func TestTheTimeLeft(t *testing.T) {
	began := time.Unix(0, 0)
	now := began.Add(30 * time.Second)
	for name, c := range map[string]struct {
		pace  Pace
		work  Work
		still time.Duration
		want  time.Duration
	}{
		"nothing is done":              {Counted, Work{Planned: 4, After: time.Minute}, 0, 0},
		"a quarter is done":            {Counted, Work{Done: 1, Planned: 4}, 0, 90 * time.Second},
		"the next unit is under way":   {Counted, Work{Done: 1, Planned: 4}, 10 * time.Second, 50 * time.Second},
		"other steps follow":           {Simulated, Work{Done: 1, Planned: 4, After: time.Minute}, 0, 150 * time.Second},
		"a deadline comes first":       {Counted, Work{Done: 1, Planned: 4, Deadline: now.Add(time.Minute)}, 0, time.Minute},
		"the deadline has passed":      {Counted, Work{Done: 1, Planned: 4, Deadline: began}, 0, 0},
		"the work stands still":        {Counted, Work{Done: 9, Planned: 10}, 20 * time.Second, 20 * time.Second},
		"more is done than planned":    {Counted, Work{Done: 9, Planned: 4}, 0, time.Second},
		"the plan is endless":          {Counted, Work{Done: 1, Planned: 1e18}, 0, 1e9 * time.Second},
		"timed work is late":           {Timed, Work{Done: 10, Planned: 60}, 0, 100 * time.Second},
		"timed work is never early":    {Timed, Work{Done: 50, Planned: 60}, 0, 10 * time.Second},
		"the machine beats the guess":  {Guessed, Work{Done: 61, Planned: 101}, 0, 20 * time.Second},
		"a wait follows the clock":     {Waiting, Work{Planned: 90, After: time.Second}, 0, 61 * time.Second},
		"a wait is about to end":       {Waiting, Work{Planned: 31}, 0, 10 * time.Second},
		"a wait is overdue by a while": {Waiting, Work{Planned: 5}, 0, 25 * time.Second},
	} {
		e := estimate{pace: c.pace, began: began, moved: began}
		e.advance(c.work, now.Add(-c.still))
		if got := e.left(now); got != c.want {
			t.Errorf("%s: %s are left, expected %s", name, got, c.want)
		}
	}
}

func TestTheBarNeitherGoesBackNorStalls(t *testing.T) {
	at := func(seconds int64) time.Time { return time.Unix(seconds, 0) }
	b := bar{began: at(0)}
	if b.fill(at(1), time.Second); b.share != 0.5 {
		t.Errorf("after half of the time: %v", b.share)
	}
	if b.fill(at(6), 15*time.Second); b.share != 0.625 {
		t.Errorf("with a longer plan: %v", b.share)
	}
}

func TestALogGetsALineTwiceAMinuteUntilClear(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		d := New(&log, 0, Waiting)
		d.Log("It begins.")
		d.Show(Status{Planned: 120, Doing: "Waiting.", Hint: "Only for a terminal."})
		time.Sleep(61 * time.Second)
		d.Begin(Simulated)
		time.Sleep(19 * time.Second)
		d.Show(Status{Done: 1, Planned: 2, Counts: "1 of 2 done"})
		time.Sleep(11 * time.Second)
		d.Clear()
		time.Sleep(time.Hour)
		const want = "It begins.\n25 % done, about 90 s left. Waiting.\n50 % done, about 60 s left. Waiting.\n1 of 2 done, 4 s to 25 s left.\n"
		if log.String() != want {
			t.Errorf("got\n%sexpected\n%s", &log, want)
		}
	})
}

func TestATerminalKeepsOnlyWhatIsSaid(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var screen strings.Builder
		d := New(clean.NewScreen(&screen), 40, Counted)
		d.Log("Only for a log.")
		d.Show(Status{Planned: 2, Counts: "0 of 2 done", Doing: "A \x1b[2J " + strings.Repeat("long ", 9)})
		time.Sleep(time.Minute) // the frame stays the same
		d.Show(Status{Doing: "No plan."})
		d.Say("It stays.")
		time.Sleep(time.Second)
		d.Clear()
		want := "[------------------------] 0 of 2 done.\n" + clean.Text("A \x1b[2J long long long long long long l…\n") +
			"\r" + eraseLine + eraseLine + "It stays.\nNo plan.\n\r" + eraseLine
		if screen.String() != want {
			t.Errorf("got\n%q\nexpected\n%q", &screen, want)
		}
	})
}

func TestALowTerminalLeavesOutTheTable(t *testing.T) {
	for rows, fits := range map[int]bool{3: true, 24: false} {
		table := document.Table{Corner: "So far", Columns: []document.Column{{Name: "writes"}}, Groups: [][]document.Row{nil}}
		for range rows {
			table.Groups[0] = append(table.Groups[0], document.Row{Label: "lock", Cells: []document.Cell{{Text: "1"}}})
		}
		d := Display{columns: 80, status: Status{Table: &table}}
		if frame := d.frameWith("0 % done."); strings.HasPrefix(frame, "So far") != fits || !strings.Contains(frame, "-] 0 % done.") {
			t.Errorf("with %d rows:\n%s", rows, frame)
		}
	}
}
