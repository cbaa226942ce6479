package hammer

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// cellOf returns the text of a row for the only lock of a test.
func cellOf(t *testing.T, c *hammered, faults string) string {
	t.Helper()
	cells := answer.Cells(c.result)
	i := slices.IndexFunc(cells, func(x results.Cell) bool { return x.Row == strings.ReplaceAll(faults, "+", " + ") })
	if i < 0 {
		t.Fatalf("%s has no row:\n%s", faults, said(t, c))
	}
	return cells[i].Text
}

func TestACombinationIsNoSaferThanItsParts(t *testing.T) {
	testtier.In(t, testtier.Main)
	for _, x := range []struct{ lock, faults, cell, says string }{
		{"redlock", "clock-jump+restart", "two holders", "on just three of the five servers"},
		{"redlock", "crash+clock-jump+late-write", "two holders", "mutual exclusion was violated"},
		{"redlock", "restart+reset", "two holders", "on just three of the five servers"},
		{"sentinel", "server-pause+worker-clock", "two holders", "mutual exclusion was violated"},
		{"single", "pause+crash", "down", "Not safe: by itself, a pause gives the lock to a second worker"},
		{"sentinel", "cut-off+planned-failover", "masked", "Not safe: by itself, a planned failover"},
		{"sentinel:wait=1", "returning-master+delay", "ok", "mutual exclusion held"},
		{"single", "partition+delay", "down", "mutual exclusion held"},
		{"single", "crash+reset", "down", "mutual exclusion held"},
		{"single", "clock-skew+power-loss", "two holders", "mutual exclusion was violated"},
	} {
		t.Run(x.lock+"/"+x.faults, func(t *testing.T) {
			t.Parallel()
			o := unguarded(x.faults, x.lock)
			o.Workers.Value, o.TTL = 3, given(3*time.Second)
			c, _ := simulated(t, o, nil)
			expect(t, c, results.ExitExpected, x.says)
			if got := cellOf(t, c, x.faults); got != x.cell {
				t.Errorf("the cell is %q, expected %q", got, x.cell)
			}
		})
	}
}

func TestAViolationShowsEvenIfOneFaultOfItsTrialHadNoEffect(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	c, _ := simulated(t, unguarded("holder-crash+delay", "single"), nil)
	expect(t, c, results.ExitExpected, "mutual exclusion held")
	c.result.Rows[0].Incidents["holder-crash+delay"] = tally.Harm{N: 1}
	expect(t, c, results.ExitExpected, "masked", "Not safe: a trial had two holders")
}

// drawCombination returns a call with two or three faults that hammer accepts.
func drawCombination(rng *rand.Rand) request {
	locks := []string{"single", "single:watchdog=true", "redsync-single", "sentinel", "sentinel:wait=1", "redlock", "redlock:hardened"}
	for {
		entries := catalogue.All()
		rng.Shuffle(len(entries), func(i, j int) { entries[i], entries[j] = entries[j], entries[i] })
		o := unguarded(strings.Join(catalogue.Names(entries[:2+rng.IntN(2)]), "+"), locks[rng.IntN(len(locks))])
		o.TTL = given([]time.Duration{0, 2 * time.Second, 8 * time.Second, 30 * time.Second}[rng.IntN(4)])
		o.Work.Value = []string{"20ms", "200ms", "50ms-400ms"}[rng.IntN(3)]
		o.Workers.Value, o.Seed.Value = 3+rng.IntN(4), rng.Int64N(1000)
		if _, err := newPlan(o); err == nil {
			return o
		}
	}
}

// Promise: an accepted combination is tested, and never reads safe if one of its parts gives two holders.
func TestDrawnCombinationsAreTestedAndHideNoHarm(t *testing.T) {
	testtier.In(t, testtier.Main, testtier.Hammer)
	for i := range testtier.Size(testtier.Hammer, 16, 300) {
		o := drawCombination(rand.New(rand.NewPCG(uint64(*firstSeed), uint64(i))))
		t.Run(fmt.Sprintf("%s %s ttl=%s work=%s workers=%d seed=%d", o.Locks.Value[0], o.Faults.Value[0], o.TTL.Value, o.Work.Value, o.Workers.Value, o.Seed.Value), func(t *testing.T) {
			t.Parallel()
			c, _ := simulated(t, o, nil)
			cell, text := cellOf(t, c, o.Faults.Value[0]), strings.Join(strings.Fields(said(t, c)), " ")
			if cell == "untested" || c.Describe().Count(results.Unanswered) > 0 {
				t.Fatalf("the combination is not tested:\n%s", said(t, c))
			}
			if cell == "two holders" || cell == "lock lost" {
				return
			}
			readsSafe := cell == "ok" || strings.Contains(text, "mutual exclusion held") || !strings.Contains(text, "Not safe: ")
			if readsSafe && hasHarmfulPart(t, o) {
				t.Errorf("the combination reads safer than its parts:\n%s", said(t, c))
			}
		})
	}
}

// hasHarmfulPart injects the parts of a combination in tests of their own. It needs two holders with each of three seeds,
// because any one test can miss a violation that takes luck.
func hasHarmfulPart(t *testing.T, o request) bool {
	o.Faults.Value = strings.Split(o.Faults.Value[0], "+")
	for range 3 {
		c, _ := simulated(t, o, nil)
		if len(c.result.Locks()[0].Trials().With(trial.Broke)) == 0 {
			return false
		}
		o.Seed.Value += 100
	}
	return true
}
