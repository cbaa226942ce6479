package versus

import (
	"context"
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/versus/rounds"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
)

// fewNodes is a world that only counts its free nodes.
type fewNodes struct {
	runner.World
	free int
}

func (w *fewNodes) Reserve(ctx context.Context, spec cluster.Spec) (runner.World, func(), error) {
	if len(spec.Nodes) > w.free {
		<-ctx.Done()
		return nil, nil, ctx.Err()
	}
	w.free -= len(spec.Nodes)
	return w, func() { w.free += len(spec.Nodes) }, nil
}

// Twelve runs start at once, but the nodes hold only one. The times are virtual.
func TestEstimateCountsTheQueueAndAllPhases(t *testing.T) {
	o := experiment.For(experiment.Versus)
	o.Locks.Value, o.World.Value = []string{"redlock"}, scenario.Remote
	c, err := Plan(o, "", nil)
	if err != nil {
		t.Fatal(err)
	}
	const nodes, jobs = 7, 12
	world := &fewNodes{free: nodes}
	batch := c.Batch()
	batch.World, batch.Jobs = world, jobs
	now := time.Now()
	table := rounds.New(c.plan)
	e := newEstimate(runner.NoProgress{}, table)
	e.now = func() time.Time { return now }
	e.room, e.after = roomOf(batch), time.Minute
	if e.room != 1 || world.free != nodes {
		t.Fatalf("room for %v runs, and %d nodes are free afterwards", e.room, world.free)
	}

	keys, _ := table.Next(nil)
	runs := table.Unasked()
	for _, k := range keys {
		runs += table.Takes(k)
	}
	end := now.Add(runs + runs/runsPerRepeat + e.after)
	e.begin(runner.Round{Keys: keys, Jobs: jobs})
	started := 0
	for i, k := range keys {
		for ; started < min(i+jobs, len(keys)); started++ {
			e.Started(keys[started])
		}
		if got, want := e.left(), end.Sub(now); (got - want).Abs() > time.Second {
			t.Fatalf("after %d runs: %s left, expected %s", i, got, want)
		}
		now = now.Add(table.Takes(k))
		e.Finished(&results.Assessment{Key: k}, now.Sub(e.running[k].at))
	}
}
