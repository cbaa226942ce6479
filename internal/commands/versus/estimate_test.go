package versus

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"lockchaos/internal/commands/versus/rounds"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
)

// When the first of many long runs ends, the others are about to end, too.
func TestEstimateCountsRunsUnderWay(t *testing.T) {
	o := experiment.For(experiment.Versus)
	o.Locks.Value, o.TTL = []string{"single"}, experiment.Given(30*time.Second)
	c, err := Plan(o, "", nil)
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	table := rounds.New(c.plan)
	e := newEstimate(runner.NoProgress{}, table)
	e.now = func() time.Time { return now }
	keys, _ := table.Next(nil)
	e.begin(runner.Round{Keys: keys, Jobs: len(keys)})
	for _, k := range keys {
		e.Started(k)
	}
	slices.SortFunc(keys, func(a, b results.Key) int { return cmp.Compare(table.Takes(b), table.Takes(a)) })
	before, first := e.left(), keys[len(keys)-1]
	now = now.Add(table.Takes(first))
	e.Finished(&results.Assessment{Key: first}, table.Takes(first))
	if longest := table.Takes(keys[0]); before < longest || before > 3*longest || e.left() >= before {
		t.Errorf("%s left, then %s; the longest run takes %s", before, e.left(), longest)
	}
}
