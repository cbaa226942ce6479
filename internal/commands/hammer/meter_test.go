package hammer

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report/progress"
	"lockchaos/internal/testkit/testtier"
)

// followed returns a meter of one run, and a function that adds a text to its history.
func followed(t *testing.T, screen *strings.Builder, columns int, pace progress.Pace, r round) (*meter, func(string)) {
	o := options(0, "pause,crash", "single")
	o.Guards.Value = []string{"none"}
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	c.result.Settings.Faults = o.Faults.Value
	m := &meter{display: progress.New(screen, columns, pace), pace: pace}
	m.follow(c.result, []*tail{{job: c.jobsOf(r)[0], length: r.length, path: filepath.Join(t.TempDir(), "history")}}, r.length)
	file, err := os.Create(m.tails[0].path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { m.display.Clear(); m.forget(); file.Close() })
	return m, func(text string) {
		if _, err := file.WriteString(text); err != nil {
			t.Fatal(err)
		}
	}
}

const pauseBegins = `{"kind":"fault","fault":{"name":"pause-host","step":"start","row":"pause","try":1}}` + "\n"

// frame returns what a meter draws now, in one line.
func frame(m *meter, screen *strings.Builder) string {
	screen.Reset()
	m.refresh()
	m.display.Clear()
	time.Sleep(time.Second) // the display stops its timer, and then draws the next frame at once
	return strings.Join(strings.Fields(screen.String()), " ")
}

func TestTheCounterFollowsAGrowingHistory(t *testing.T) {
	testtier.In(t, testtier.Unit, testtier.Race)
	synctest.Test(t, func(t *testing.T) {
		var screen strings.Builder
		m, record := followed(t, &screen, 80, progress.Timed, round{length: time.Minute})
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
			if got := frame(m, &screen); !strings.Contains(got, step.want) {
				t.Errorf("expected %s:\n%s", step.want, got)
			}
		}
	})
}

func TestTheBarFollowsVirtualTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var screen strings.Builder
		m, record := followed(t, &screen, 80, progress.Simulated, round{length: 100 * time.Second})
		time.Sleep(10 * time.Second)
		record(`{"t":50000000000,"kind":"return","do":"write","result":"ok"}` + "\n")
		if got := frame(m, &screen); !strings.Contains(got, "50 % done, 4 s to 25 s left.") {
			t.Errorf("after half of the run: %s", got)
		}
	})
}

func TestTheUserOfAServerIsInvitedOnceWhenAllRunsHaveBegun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		m, record := followed(t, &log, 0, progress.Timed, round{length: time.Minute})
		m.invites = true
		for i, want := range []int{0, 1, 1} {
			if m.refresh(); strings.Count(log.String(), "Start your failover now.") != want {
				t.Errorf("after %d answers: %q", i, &log)
			}
			record(`{"kind":"return","do":"read"}` + "\n")
		}
	})
}

func TestALogCorrectsItsEstimate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		m, record := followed(t, &log, 0, progress.Timed, round{length: 100 * time.Second, faults: []plan.Fault{{Kind: catalogue.Pause, At: 10 * time.Second}, {Kind: catalogue.Crash, At: 40 * time.Second}}})
		record(pauseBegins)
		time.Sleep(100 * time.Millisecond) // so that no line is due at the instant of a refresh
		m.start(nil)
		time.Sleep(91 * time.Second) // the second fault never begins
		m.stop()
		const fault = " Fault: the holder is paused.\n"
		if want := "29 % done, about 70 s left." + fault + "41 % done, about 85 s left." + fault + "42 % done, about 2 min left." + fault; log.String() != want {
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
		m.followSimulation("Simulating the annual estimate of it.", "", time.Second, time.Second)
		if left := m.work.After; left < c.expectedRealYear() {
			t.Errorf("%s are left, but the runs with client settings take %s", left, c.expectedRealYear())
		}
	})
}
