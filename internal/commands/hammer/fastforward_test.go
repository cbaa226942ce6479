package hammer

import (
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

// tableAt simulates the table of a call without its year. It also returns the number of tries.
func tableAt(t *testing.T, o request, isFast bool) (r *tally.Result, tries int) {
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	c.year, c.settings.FastForward = nil, isFast
	batch, _ := c.Batch()
	batch.Dir, batch.World, batch.Jobs, batch.Around = t.TempDir(), runner.Simulated, 1, func(run func()) { vtime.Bubble(t, run) }
	if done, err := c.Run(t.Context(), batch, io.Discard, 0); !done || err != nil {
		t.Fatal(done, err)
	}
	for _, row := range c.result.Rows {
		tries += row.Acquires
	}
	return c.result, tries
}

// agree reports whether two cells have the same outcome, and the same outage within a quarter or three seconds. Outages
// of that length agree even if a threshold between "ok", "recovers" and "down" separates them.
func agree(want, got tally.Cell) bool {
	isOutage := func(c tally.Cell) bool {
		return slices.Contains([]trial.Outcome{trial.Held, trial.Back, trial.Down}, c.Worst())
	}
	if !isOutage(want) || !isOutage(got) {
		return want.Worst() == got.Worst()
	}
	a, b := want.With(want.Worst()).Sum().Longest, got.With(got.Worst()).Sum().Longest
	return (a - b).Abs() <= max(a/4, 3*time.Second)
}

// compareWithFullPace expects each cell to agree with that of one of three seeds, which also differ among themselves.
func compareWithFullPace(t *testing.T, o request) (shareOfTries float64) {
	full, all := tableAt(t, o, false)
	fast, tries := tableAt(t, o, true)
	references := []*tally.Result{full}
	for i, l := range fast.Locks() {
		for _, k := range fast.Kinds() {
			got := l.Cell(k)
			for !slices.ContainsFunc(references, func(r *tally.Result) bool { return agree(r.Locks()[i].Cell(k), got) }) {
				if len(references) == 3 {
					want := full.Locks()[i].Cell(k)
					t.Errorf("%s, %s: %s with %s, and at the full pace %s with %s", l.Name, k.Name, got.Worst(), got.Longest(), want.Worst(), want.Longest())
					break
				}
				o.Seed.Value += 100
				other, _ := tableAt(t, o, false)
				references = append(references, other)
			}
		}
	}
	t.Logf("%d of %d tries", tries, all)
	return float64(tries) / float64(all)
}

func TestFastForwardLeavesOutMostTries(t *testing.T) {
	t.Parallel()
	o := unguarded("pause,holder-crash,restart,crash", "single")
	o.TTL, o.Work.Value, o.Workers.Value = given(10*time.Second), "200ms", 10
	o.Guards.Value = defaults().Guards.Value
	if share := compareWithFullPace(t, o); share > 0.2 {
		t.Errorf("%.2f of the tries are left", share)
	}
}

func TestFastForwardShowsTheCollapseOfACrowd(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	o := unguarded("server-pause", "redlock:fail_fast=true:context_timeout=true:clean_up=true", "redlock:hardened")
	o.TTL, o.Workers.Value = given(4*time.Second), 50
	r, _ := tableAt(t, o, true)
	cleanUp, recipe := r.Locks()[0].Cell(catalogue.ServerPause).WorstWork(), r.Locks()[1].Cell(catalogue.ServerPause).WorstWork()
	if cleanUp != trial.Down || recipe != trial.Held {
		t.Errorf("with clean_up: %s, with the recipe: %s", cleanUp, recipe)
	}
}

func TestFastForwardKeepsEachCell(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	for seed := range uint64(10) {
		rng := rand.New(rand.NewPCG(seed, 0))
		o := unguarded("", "sentinel", "single", "redlock")
		if seed%3 == 2 {
			o.Locks.Value = []string{"sentinel:hardened", "redlock:hardened"}
		}
		o.Seed.Value, o.TTL, o.Workers.Value = int64(1+seed), given(time.Duration(3+rng.IntN(18))*time.Second), 3+rng.IntN(12)
		o.Work.Value, o.Rest.Value = fmt.Sprintf("%dms", 50+rng.IntN(600)), time.Duration(50+rng.IntN(500))*time.Millisecond
		o.DownAfter = given(time.Duration(rng.IntN(4)) * 5 * time.Second)
		t.Run(fmt.Sprintf("%d/ttl=%s,workers=%d,work=%s,rest=%s,down-after=%s", seed, o.TTL.Value, o.Workers.Value, o.Work.Value, o.Rest.Value, o.DownAfter.Value), func(t *testing.T) {
			compareWithFullPace(t, o)
		})
	}
}

func TestOnlyOneRunOfALockHasTheWholeCrowd(t *testing.T) {
	for workers, want := range map[int][]int{8: {8, 8, 8}, 40: {40, 5, 5}} {
		o := options(0, "pause", "redlock")
		o.Guards.Value, o.TTL, o.Workers.Value = nil, given(10*time.Second), workers
		c := planned(t, o)
		var got []int
		for r := range c.scripted().rounds {
			for _, j := range c.jobsOf(r) {
				got = append(got, c.unsaved(j.lock, j.round, roundName, []string{j.guard}).Hosts)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("the runs have %v workers, expected %v", got, want)
		}
	}
}

func TestAFastForwardRepeats(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	o := unguarded("pause,crash", "sentinel")
	o.TTL, o.Workers.Value = given(5*time.Second), 12
	a, first := tableAt(t, o, true)
	b, second := tableAt(t, o, true)
	if first != second || a.Rows[0].Worked != b.Rows[0].Worked {
		t.Errorf("%d attempts in %s, and then %d in %s", first, a.Rows[0].Worked, second, b.Rows[0].Worked)
	}
}

// Each cost is the mean of the same faults at the same moments, so only the traffic that is left out can change it.
func TestFastForwardKeepsTheEstimate(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	for _, lock := range []string{"sentinel", "sentinel:read_timeout=1s", "redlock:hardened", "single:watchdog=true"} {
		t.Run(lock, func(t *testing.T) {
			o := withYear(t, options(0, "", lock), only("deaths=2/year", "cuts=2/year", "hangs=2/year", "jobs=3/min")...)
			o.TTL, o.Work.Value = given(30*time.Second), "12s"
			c := planned(t, o)
			var columns [2]annual.Column
			for i := range columns {
				lab, err := c.labOf(lock)
				if err != nil {
					t.Fatal(err)
				}
				lab.Run = func(s *scenario.Scenario, seed int64, pilot runner.Pilot, load checker.Load) (*checker.Measurement, error) {
					s.Workload.FastForward = i == 0
					return c.year.simulate(s, seed, pilot, load)
				}
				columns[i].Machines = lab.Lock.Machines
				if err := lab.Measure(&columns[i], c.year.Assumed, func(n int, do func(int) error) error { return eachNumber(t.Context(), 2, n, do) }); err != nil {
					t.Fatal(err)
				}
			}
			fast, full := c.year.Downtime(columns[0]).Mean, c.year.Downtime(columns[1]).Mean
			if t.Logf("%.2f minutes, and %.2f at the full pace", fast, full); math.Abs(fast-full) > max(full/10, 0.2) {
				t.Fail()
			}
		})
	}
}
