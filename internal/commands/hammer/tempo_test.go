package hammer

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/history"
)

func firstHistory(t *testing.T, c *hammered, dir, guard string) *history.History {
	h, err := history.Open(results.HistoryPath(filepath.Join(dir, results.Key{Scenario: c.locks[0].Name + "/hammer", Guard: guard, Trial: 1}.Path())))
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func TestTheTempoFollowsTheRest(t *testing.T) {
	t.Parallel()
	for _, want := range []struct {
		work                  string
		rest                  time.Duration
		workers               int
		added, handovers, all int // in two seconds: at least, at least, and the most tries
	}{
		{defaults().Work.Value, defaults().Rest.Value, 5, 25, 25, 130},
		{"0s", 0, 5, 200, 50, 700},
		{"0s", defaults().Rest.Value, 50, 150, 150, 1100},
	} {
		o := options(2*time.Second, noFaults, "single")
		o.Guards.Value, o.Work.Value, o.Rest.Value, o.Workers.Value = []string{"none"}, want.work, want.rest, want.workers
		c, _ := simulated(t, o, nil)
		row := c.result.Rows[0]
		if row.Added < int64(want.added) || row.Handovers < want.handovers || row.Acquires > want.all {
			t.Errorf("%+v: %d increments, %d handovers and %d tries", want, row.Added, row.Handovers, row.Acquires)
		}
		if want.work != "0s" && 2*row.Held < row.Worked {
			t.Errorf("the lock was held for %s of %s", row.Held, row.Worked)
		}
		if text := said(t, c); strings.Contains(text, "slowed") {
			t.Error(text)
		}
	}
}

func TestSomeWorkersTryAtOnce(t *testing.T) {
	t.Parallel()
	o := options(5*time.Second, noFaults, "single")
	o.Guards.Value = []string{"none"}
	c, dir := simulated(t, o, nil)
	tries, together, last := 0, 0, time.Duration(0)
	for _, e := range firstHistory(t, c, dir, "none").Events {
		if e.Kind == history.Call && e.Do == history.Acquire {
			if e.T-last < 100*time.Microsecond {
				together++
			}
			tries++
			last = e.T
		}
	}
	if together < tries/20 {
		t.Errorf("%d of %d tries came with the one before", together, tries)
	}
}

func TestOnlyAFenceGetsOurToken(t *testing.T) {
	t.Parallel()
	c, dir := simulated(t, options(time.Second, noFaults, "redlock"), nil)
	for guard, want := range map[string]bool{"none": false, "fence-read": true} {
		if got := strings.Contains(string(firstHistory(t, c, dir, guard).Bytes()), `"token":`); got != want {
			t.Errorf("guard %s: tokens %t", guard, got)
		}
	}
}

func TestARoundFitsIntoItsHistory(t *testing.T) {
	t.Parallel()
	o := options(0, "crash", "single")
	o.Guards.Value, o.Work.Value, o.Rest.Value, o.TTL = []string{"none"}, "0s", 0, given(time.Minute)
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	_, length := c.scripted().cycles()
	if tries := o.Workers.Value * int(length/c.spacing(mostEvents)); 16*tries > mostEvents*101/100 {
		t.Errorf("a round of %s allows %d tries", length, tries)
	}

	o.Faults.Value, o.For = []string{noFaults}, given(2*time.Second)
	if c, err = planOf(o); err != nil {
		t.Fatal(err)
	}
	c.settings.Spacing = 100 * time.Millisecond
	batch, _ := c.Batch()
	batch.Dir, batch.World, batch.Around = t.TempDir(), runner.Simulated, func(run func()) { vtime.Bubble(t, run) }
	if err := c.running(t, batch).playRound(t.Context(), c.jobsOf(round{number: 1, length: o.For.Value})); err != nil {
		t.Fatal(err)
	}
	c.result.Unfinished = ""
	expect(t, c, results.ExitExpected, "With one Redis, chaos slowed the workers down")
	if tries := c.result.Rows[0].Acquires; tries < 100 || tries > 110 {
		t.Errorf("five workers tried %d times in two seconds", tries)
	}
}

// outvoted sets the key on some servers for 900 ms of each second. The workers are then refused, although none has the lock.
type outvoted struct {
	*sim.Cluster
	servers int
}

func (c outvoted) Record(ctx context.Context, rec *history.Recorder) error {
	for second := range time.Duration(6) {
		time.AfterFunc(second*time.Second+1, func() {
			for n := range c.servers {
				_, _ = c.Command(ctx, fmt.Sprint("n", n+1), "SET", "counter", "nobody", "NX", "PX", 3500)
			}
		})
	}
	return c.Cluster.Record(ctx, rec)
}

func TestAnOutageWithoutAFaultIsShown(t *testing.T) {
	t.Parallel()
	o := options(6*time.Second, noFaults, "single")
	o.Guards.Value, o.Work.Value = []string{"none"}, "0s"
	c, _ := simulated(t, o, func(c *sim.Cluster, _ cluster.Spec) runner.Cluster { return outvoted{c, 1} })
	if outage := c.result.Locks()[0].Outage(); outage < 2*time.Second {
		t.Errorf("the longest outage is %s:\n%s", outage, said(t, c))
	}
}
