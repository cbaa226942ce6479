package hammer

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

// followed returns a meter of one run, and a function that adds a text to its history.
func followed(t *testing.T, screen *strings.Builder, columns int, r round) (*meter, func(string)) {
	o := options(0, "pause,crash", "single")
	o.Guards.Value = []string{"none"}
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	c.result.Settings.Faults = o.Faults.Value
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

func TestTheCounterFollowsAGrowingHistory(t *testing.T) {
	testtier.In(t, testtier.Unit, testtier.Race)
	var screen strings.Builder
	m, record := followed(t, &screen, 80, round{length: time.Minute})
	wrote := func(value string) string {
		return `{"kind":"return","do":"write","result":"ok","value":` + value + "}\n"
	}
	for _, step := range []struct{ history, want string }{
		{"", " 0 0 [---"},
		{pauseBegins + wrote("1") + wrote("2") + wrote("1")[:20], " 2 2 ["},
		{wrote("1")[20:], " 3 1 ["},
		{"", "left. Fault: the holder is paused. Ctrl-C"},
	} {
		record(step.history)
		screen.Reset()
		if m.draw(); !strings.Contains(strings.Join(strings.Fields(screen.String()), " "), step.want) {
			t.Errorf("expected %s:\n%s", step.want, &screen)
		}
	}
	if !strings.HasPrefix(screen.String(), "\r"+strings.Repeat("\x1b[A\x1b[2K", strings.Count(screen.String(), "\n"))+"So far") {
		t.Errorf("the meter does not write over its lines: %q", &screen)
	}
}

func TestALowTerminalShowsOnlyTheBar(t *testing.T) {
	if text := answer.SoFar(saved(t).result, answer.Progress{}, 80, 5); !strings.HasPrefix(text, "[---") || strings.Count(text, "\n") != 2 {
		t.Errorf("got:\n%s", text)
	}
}

func TestTheBarFollowsVirtualTimeAndNeitherGoesBackNorStalls(t *testing.T) {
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
		if p := m.progress(); p.Line() != "60 % done, 7 s to 45 s left." {
			t.Errorf("with twice the plan: %+v", p)
		}
	})
}

func TestALogCorrectsItsEstimate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		m, record := followed(t, &log, 0, round{length: 100 * time.Second, faults: []plan.Fault{{Kind: catalogue.Pause, At: 10 * time.Second}, {Kind: catalogue.Crash, At: 40 * time.Second}}})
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

func TestTheTimeLeftIncludesTheRunsWithClientSettings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := withYear(t, options(0, "", "redis-py@5.2.1:nodes=managed"))
		o.World.Value = scenario.Local
		c := planned(t, o)
		running := c.running(t, runner.Batch{})
		plain := []*yearLock{c.yearLockOf(c.locks[0], c.locks[0].Text)}
		if more := running.expectedCures(plain); more != 0 {
			t.Errorf("a client without an outage adds %s", more)
		}
		c.result.Rows[0].Trials = []tally.Trials{{Trial: tally.Trial{Kind: catalogue.Demoted.Name, Outcome: trial.Stuck, Work: trial.Stuck}}}
		m := running.meter
		m.expectLater(running.expectedCures(plain))
		m.followYear("it", time.Second, time.Second)
		m.mu.Lock()
		defer m.mu.Unlock()
		if left := m.progress().Left; left < c.expectedRealYear() {
			t.Errorf("%s are left, but the runs with client settings take %s", left, c.expectedRealYear())
		}
	})
}
