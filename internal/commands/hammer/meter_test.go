package hammer

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/testkit/testtier"
)

// followed returns a meter of one run, and a function that adds a text to its history.
func followed(t *testing.T, screen *strings.Builder, columns int, r round) (*meter, func(string)) {
	o := options(0, "pause,crash", "single")
	o.Guards = []string{"none"}
	c, err := Plan(o)
	if err != nil {
		t.Fatal(err)
	}
	c.result.Settings.Faults = o.Faults
	now := time.Now()
	m := &meter{to: screen, columns: columns, began: now, shown: now, estimate: estimate{began: now, moved: now}}
	m.follow(c.result, "", c.jobsOf(r), r.length, 1)
	m.tails[0].path = filepath.Join(t.TempDir(), "history")
	file, err := os.Create(m.tails[0].path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { m.forget(); file.Close() })
	return m, func(text string) {
		if _, err := file.WriteString(text); err != nil {
			t.Fatal(err)
		}
	}
}

const pauseBegins = `{"kind":"fault","fault":{"name":"pause-host","step":"start","row":"pause","try":1}}` + "\n"

func TestTheCellsFillInWhileAHistoryGrows(t *testing.T) {
	testtier.In(t, testtier.Unit, testtier.Race)
	var screen strings.Builder
	m, record := followed(t, &screen, 80, round{length: time.Minute})
	got := func(grant string) string {
		return `{"kind":"return","do":"acquire","grant":` + grant + `,"result":"ok"}` + "\n"
	}
	wrote := func(grant string) string {
		return `{"kind":"return","do":"write","grant":` + grant + `,"result":"ok","value":1}` + "\n"
	}
	for _, step := range []struct{ history, want string }{
		{"", "the holder is paused . a server dies . Wrong data so far? with the lock alone . [---"},
		{got("1") + pauseBegins + got("2") + wrote("2") + wrote("1")[:20], "paused not so far a server dies . Wrong data so far? with the lock alone not so far"},
		{wrote("1")[20:], "paused broke a server dies . Wrong data so far? with the lock alone yes"},
		{"", "left. Fault: the holder is paused. Ctrl-C"},
	} {
		record(step.history)
		screen.Reset()
		if m.draw(); !strings.Contains(strings.Join(strings.Fields(screen.String()), " "), step.want) {
			t.Errorf("expected %s:\n%s", step.want, &screen)
		}
	}
	if !strings.HasPrefix(screen.String(), "\r"+strings.Repeat("\x1b[A\x1b[2K", 8)+"Two") {
		t.Errorf("the meter does not write over its eight lines: %q", &screen)
	}
}

func TestATableThatDoesNotFitStillShowsEachLock(t *testing.T) {
	r := saved(t).result
	text := strings.Join(strings.Fields(answer.SoFar(r, answer.Progress{}, 80, 10)), " ")
	for _, want := range []string{"one Redis in 4 ways with the lock alone", "Redlock (5) in 4 ways with the lock alone", "0 % done"} {
		if !strings.Contains(text, want) {
			t.Errorf("expected %s: %s", want, text)
		}
	}
}

func TestTheBarFollowsVirtualTimeAndNeverGoesBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, record := followed(t, new(strings.Builder), 0, round{length: 100 * time.Second})
		m.estimate.isSimulated = true
		time.Sleep(time.Second)
		record(`{"t":50000000000,"kind":"return","do":"write","result":"ok"}` + "\n")
		if p := m.progress(); p.Share != 0.5 || p.Left != time.Second {
			t.Errorf("after half of the run: %+v", p)
		}
		time.Sleep(5 * time.Second)
		m.estimate.planned *= 2
		if p := m.progress(); p.Share != 0.5 || p.Left != 18*time.Second {
			t.Errorf("with twice the plan: %+v", p)
		}
	})
}

func TestALogCorrectsItsEstimate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		m, record := followed(t, &log, 0, round{length: 100 * time.Second, faults: []plan.Fault{{Kind: plan.Pause, At: 10 * time.Second}, {Kind: plan.Crash, At: 40 * time.Second}}})
		record(pauseBegins)
		for range 91 { // the second fault never begins
			m.log()
			time.Sleep(time.Second)
		}
		const fault = " Fault: the holder is paused.\n"
		if want := "30 % done, about 70 s left." + fault + "41 % done, about 85 s left." + fault + "42 % done, about 2 min left." + fault; log.String() != want {
			t.Errorf("got\n%s\nexpected\n%s", &log, want)
		}
	})
}
