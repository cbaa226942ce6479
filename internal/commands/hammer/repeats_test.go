package hammer

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

// stalling reports that a worker waits for a processor for most of its time.
type stalling struct {
	*sim.Cluster
	began time.Time
}

func (c stalling) Waited() (cluster.Waits, error) {
	return cluster.Waits{Hosts: map[string]time.Duration{"w1": time.Since(c.began) * 3 / 4}}, nil
}

// onABusyMachine lets the simulation stand in for real servers. stalls takes the name of a run.
func onABusyMachine(t *testing.T, faults string, stalls func(run string) bool) (*hammered, string) {
	o := options(0, faults, "single")
	o.World.Value, o.Guards.Value = scenario.Local, []string{"none", "version"}
	return call(t, o, func(b *runner.Batch) {
		b.Around = func(run func()) { vtime.Bubble(t, run) }
		b.World = runner.WorldOf(func(_ context.Context, spec cluster.Spec) (runner.Cluster, error) {
			c := sim.Up(spec, sim.DefaultLatency)
			if stalls(spec.Name) {
				return stalling{c, time.Now()}, nil
			}
			return c, nil
		})
	})
}

func TestEachDisturbedTrialIsRepeatedAndSaved(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	c, dir := onABusyMachine(t, "pause,holder-crash", func(run string) bool { return !strings.Contains(run, "repeat") })
	disturbed, all := c.result.DisturbedTrials()
	saved, _ := filepath.Glob(filepath.Join(dir, "*-repeat1", "*", "*", results.ManifestFile))
	if disturbed.N == 0 || c.result.Repeats != disturbed.N || all != 2*disturbed.N || len(saved) != 2 {
		t.Errorf("%d of %d trials are disturbed, with %d repeats in %d runs", disturbed.N, all, c.result.Repeats, len(saved))
	}
	l := c.result.Locks()[0]
	if dead, paused := l.Cell(catalogue.HolderCrash), l.Cell(catalogue.Pause); dead.N() != dead.With(trial.Held).N() || paused.N() != 2*l.UndisturbedRate(catalogue.Pause).Of {
		t.Errorf("the holder dies: %+v\nit is paused: %+v", dead, paused)
	}
	expect(t, c, results.ExitExpected, "the holder is paused two holders", "the holder dies ok", fmt.Sprintf("We ran %d repeats.", disturbed.N))
}

func TestACellThatStaysDisturbedTakesOnlyItselfOutOfTheAnswer(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	c, _ := onABusyMachine(t, "pause,holder-crash", func(string) bool { return true })
	if disturbed, all := c.result.DisturbedTrials(); disturbed.N != all || c.result.Repeats*(1+tally.MostRepeats) != all*tally.MostRepeats {
		t.Errorf("%d of %d trials are disturbed, with %d repeats", disturbed.N, all, c.result.Repeats)
	}
	expect(t, c, results.ExitInconclusive, "the holder is paused two holders *", "No undisturbed trial confirms this: the machine stalled", "the holder dies untested", "Protect the data with compare-and-set")
}

func TestAnUntestedCellKeepsALockFromReadingSafe(t *testing.T) {
	c := saved(t)
	for _, row := range c.result.Rows {
		row.TwoHolders, row.Holders, row.Incidents = 0, "ok", nil
		row.Trials = tally.Cell(row.Trials).Where(func(x tally.Trial) bool { return x.Kind == catalogue.HolderCrash.Name })
	}
	expect(t, c, results.ExitInconclusive, "untested")
	if text := strings.Join(strings.Fields(said(t, c)), " "); strings.Contains(text, "mutual exclusion held") || !strings.Contains(text, "With one Redis, no trial had two holders. That leaves out the untested faults.") {
		t.Error(text)
	}
}

func TestTheEstimateRecommendsNoLockWithAnUntestedCell(t *testing.T) {
	for _, isTaken := range []bool{false, true} {
		r := saved(t).result
		take := r.Year.Take
		for _, l := range r.Locks() {
			for _, row := range l.Rows {
				if (r.LockOf(r.Year.Find(take)).Name == l.Name) == isTaken {
					row.Trials = tally.Cell(row.Trials).Where(func(x tally.Trial) bool { return x.Kind != catalogue.HolderCrash.Name })
				}
			}
		}
		if err := r.Decide(); err != nil || take == "" || r.Year.Take != map[bool]string{false: take}[isTaken] {
			t.Errorf("the untested lock is the best: %t. The choice is %q, and was %q (%v)", isTaken, r.Year.Take, take, err)
		}
	}
}
