package hammer

import (
	"context"
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

func randomOptions(length time.Duration, locks ...string) request {
	o := options(length, "random", locks...)
	o.Guards.Value = []string{"none"}
	return o
}

// checkEvidence judges the saved run of each cause again, and counts its faults.
func checkEvidence(t *testing.T, c *hammered, dir string) {
	t.Helper()
	for _, l := range c.result.Locks() {
		if n := l.Incidents(tally.Unexplained.Name); n > 0 {
			t.Errorf("%s has %d incidents without a cause", l.Name, n)
		}
		for _, e := range l.Rows[0].Evidence {
			h, err := history.Open(results.HistoryPath(filepath.Join(dir, e.Run)))
			if err != nil {
				t.Fatal(err)
			}
			s, err := scenario.Load(filepath.Join(dir, e.Run, results.ScenarioFile))
			if err != nil {
				t.Fatal(err)
			}
			if e.Fewest != nil && len(s.Faults) != *e.Fewest { // the history may end before the last of them
				t.Errorf("%s has %d faults, not %d", e.Run, len(s.Faults), *e.Fewest)
			}
			found, err := IncidentsIn(h, s)
			if !slices.ContainsFunc(found, func(x results.Incident) bool { return x.Kind == e.Kind }) {
				t.Errorf("%s lacks %s: %v, %v", e.Run, e.Kind, found, err)
			}
		}
	}
}

func TestRandomFaultsListCauses(t *testing.T) {
	t.Parallel()
	o := randomOptions(3*time.Minute, "single")
	o.Seed.Value = 2
	c, dir := simulated(t, o, nil)
	expect(t, c, results.ExitExpected, "3 min of random faults", "chaos injects a fault into each machine every", "a server lost the lock", "Do not read these counts as rates for production")
	checkEvidence(t, c, dir)
	l := c.result.Locks()[0]
	for _, k := range []string{tally.PausedHolder.Name, tally.StateLoss.Name} {
		if e := l.Evidence(k); e.Run == "" || e.Fewest != nil {
			t.Errorf("%s lacks its whole round:\n%s", k, said(t, c))
		}
	}
	if kept := savedRuns(t, dir); len(kept) > 8 {
		t.Errorf("%d of 12 rounds are on disk", len(kept))
	}
	var text strings.Builder
	var opened Result
	if err := c.Write(&text, "json", "", 0); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal([]byte(text.String()), &opened); err != nil || said(t, new(hammered).with(&opened)) != said(t, c) {
		t.Errorf("the saved result says something else: %v", err)
	}
}

func TestRandomFaultsFindABug(t *testing.T) {
	t.Parallel()
	c, dir := simulated(t, randomOptions(2*time.Minute, "single-bare-del"), nil)
	expect(t, c, results.ExitUnexpected, "has the bug foreign-release")
	checkEvidence(t, c, dir)
	if n := c.result.Locks()[0].Evidence("foreign-release").Fewest; n == nil || *n > 2 {
		t.Errorf("the bug is not shrunk:\n%s", said(t, c))
	}
}

func TestNoRandomFaultIsNoEvidence(t *testing.T) {
	t.Parallel()
	o := randomOptions(15*time.Second, "single")
	o.Every.Value = 100 * time.Hour
	c, _ := simulated(t, o, nil)
	expect(t, c, results.ExitInconclusive, "no fault took effect")
}

func TestAnInterruptKeepsWholeRandomRounds(t *testing.T) {
	t.Parallel()
	c, err := planOf(randomOptions(time.Hour, "single", "single:hardened"))
	if err != nil {
		t.Fatal(err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	batch, _ := c.Batch()
	batch.Dir, batch.Around = t.TempDir(), func(run func()) { vtime.Bubble(t, run) }
	batch.Jobs = 1
	batch.World = runner.WorldOf(func(ctx context.Context, spec cluster.Spec) (runner.Cluster, error) {
		if spec.Name == "single/hammer guard none trial 7" {
			interrupt()
		}
		return runner.Simulated.Up(ctx, spec)
	})
	var progress strings.Builder
	done, err := c.Run(ctx, batch, &progress, 0)
	if !strings.Contains(progress.String(), "Stopping") {
		t.Errorf("the interrupt got the answer %q", &progress)
	}
	rows := c.result.Rows
	if !done || err == nil || c.result.Rounds != 6 || rows[0].Runs != c.result.Rounds || rows[1].Runs != c.result.Rounds {
		t.Errorf("%v, %v after %d rounds:\n%s", done, err, c.result.Rounds, said(t, c))
	}
	expect(t, c, results.ExitInconclusive, "did not finish")
	checkEvidence(t, c, batch.Dir)
}

func TestNoRoundWaitsForASlowOne(t *testing.T) {
	t.Parallel()
	o := randomOptions(5*time.Minute, "single")
	alone, _ := simulated(t, o, nil)
	var begun atomic.Int64
	nearTheEnd := make(chan struct{})
	c, _ := call(t, o, func(b *runner.Batch) {
		b.World, b.Jobs = runner.Simulated, 3
		b.Around = func(run func()) {
			switch begun.Add(1) {
			case 1:
				<-nearTheEnd
			case 19:
				close(nearTheEnd)
			}
			vtime.Bubble(t, run)
		}
	})
	got, _ := json.Marshal(c.result.Rows)
	if want, _ := json.Marshal(alone.result.Rows); string(got) != string(want) {
		t.Errorf("three processors count\n%s\nand one\n%s", got, want)
	}
}

func TestRandomFaultsFindWhatNobodyStaged(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	for _, lock := range []string{"redlock:fail_fast=true:context_timeout=true", "redlock:context_timeout=true"} {
		o := options(0, "random", lock)
		o.TTL = given(8 * time.Second)
		c, _ := simulated(t, o, nil)
		expect(t, c, results.ExitUnexpected, "a late command removed the lock", "the known bug redsync/late-release")
		if x := c.result.Locks()[0].Example(tally.StaleMessage.Name); x == nil || x.Lost == 0 {
			t.Errorf("%s loses no update by a late command", lock)
		}
	}
	c, _ := simulated(t, randomOptions(0, "redlock"), nil)
	expect(t, c, results.ExitExpected)
	if c.result.Locks()[0].Incidents(tally.StateLoss.Name) == 0 {
		t.Error("Redlock never loses its lock")
	}
}

func TestAFewRandomFaultsTellNothing(t *testing.T) {
	t.Parallel()
	o := randomOptions(time.Minute, "single")
	o.Every.Value = time.Minute
	c, _ := simulated(t, o, nil)
	expect(t, c, results.ExitInconclusive, "too few faults to tell", "for any cause untested")
}

// A round is counted with the thin client, and its evidence comes from go-redis.
func TestTheThinClientGivesTheSameRounds(t *testing.T) {
	t.Parallel()
	o := randomOptions(time.Hour, "single", "single:hardened", "single:token=external", "single:token=clock:watchdog=true", "redlock")
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	batch, _ := c.Batch()
	if err := c.fitToWorld(batch); err != nil {
		t.Fatal(err)
	}
	m := c.mode.(*random)
	for number := range testtier.Size(testtier.Long, 2, 100) {
		for _, j := range m.randomJobs(number + 1) {
			if err := m.assignQuickly(j); err != nil {
				t.Fatal(err)
			}
			var thin, real strings.Builder
			run := runner.Run{Name: j.key.String(), World: o.World.Value, Scenario: j.scenario, Guard: j.key.Guard, Seed: int64(number)}
			bubble := func(f func()) { vtime.Bubble(t, f) }
			err := errors.Join(run.Thin().DoIn(bubble, runner.Simulated, &thin), run.DoIn(bubble, runner.Simulated, &real))
			if err != nil || thin.String() != real.String() {
				t.Errorf("%s: the histories differ, or %v", j.key, err)
			}
		}
	}
}
