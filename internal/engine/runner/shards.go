package runner

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
)

// ownRuns returns the runs of the batch's shard.
func (b Batch) ownRuns(whole []plannedRun) []plannedRun {
	if b.Shard == nil {
		return whole
	}
	return results.ItemsOf(*b.Shard, whole, func(p plannedRun) bool { return p.canary })
}

// savePlan saves the list of the runs of all shards. It does nothing without --shard.
func (b Batch) savePlan(whole []plannedRun) error {
	if b.Shard == nil {
		return nil
	}
	plan := results.Plan{
		Shard: *b.Shard, Started: time.Now(), World: b.WorldName, Suite: b.Suite, Seed: b.Seed,
		LeftOut: b.LeftOut(), Machine: b.Machine,
	}
	scenarios := b.Scenarios
	if b.Canary != nil {
		scenarios = append([]*scenario.Scenario{b.Canary}, scenarios...)
	}
	plan.Scenarios = planScenarios(scenarios, b.WorldName)
	for _, p := range whole {
		plan.Runs = append(plan.Runs, results.PlannedRun{Key: p.key, Canary: p.canary})
	}
	return plan.Save(b.Dir)
}

// Plan returns the plan of the whole sweep, for one of its shards.
func (s *Sweep) Plan(list []*scenario.Scenario) *results.Plan {
	plan := &results.Plan{
		Shard: *s.Shard, Started: s.Started, World: s.World, Suite: s.Suite, Seeds: &s.Seeds,
		Scenarios: planScenarios(list, s.World), Machine: s.Machine,
	}
	for _, t := range s.Tallies {
		plan.Runs = append(plan.Runs, results.PlannedRun{Key: results.Key{Scenario: t.Scenario, Guard: t.Guard, Trial: 1}})
	}
	return plan
}

func planScenarios(list []*scenario.Scenario, world string) []results.PlanScenario {
	var all []results.PlanScenario
	for _, s := range list {
		if s.RunsOn(world) {
			hash := sha256.Sum256(s.Source)
			all = append(all, results.PlanScenario{Name: s.Name, Hash: hex.EncodeToString(hash[:])})
		}
	}
	return all
}

// DescribeSweep describes the shard of a sweep for results.OneCopy.
func DescribeSweep(f results.FoundShard) (*results.Result, error) {
	s, err := openShard(f)
	if err != nil || s == nil {
		return &results.Result{Dir: f.Dir}, err
	}
	r := s.Describe()
	r.Dir = f.Dir
	return r, nil
}

// openShard reads the sweep of a shard. It returns nil if the shard ended before it saved anything,
// and an error if the sweep does not match its plan.
func openShard(f results.FoundShard) (*Sweep, error) {
	s, err := OpenSweep(f.Dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, err
	}
	wrong := func(what string, here, there any) error {
		return &results.FileError{Path: filepath.Join(f.Dir, results.SweepFile),
			Err: fmt.Errorf("%s is %v, but %v in %s", what, here, there, filepath.Join(f.Dir, results.ShardFile))}
	}
	planned := f.Seeds.Count(f.Shard) * len(f.Runs)
	switch {
	case s.Shard == nil || *s.Shard != f.Shard:
		return nil, wrong("shard", s.Shard, f.Shard)
	case s.World != f.World:
		return nil, wrong("world", s.World, f.World)
	case s.Seeds != *f.Seeds:
		return nil, wrong("seeds", s.Seeds, f.Seeds)
	case s.Planned != planned:
		return nil, wrong("planned", s.Planned, planned)
	case len(s.Tallies) != len(f.Runs):
		return nil, wrong("the number of tallies", len(s.Tallies), len(f.Runs))
	}
	for i, t := range s.Tallies {
		if k := f.Runs[i].Key; t.Scenario != k.Scenario || t.Guard != k.Guard {
			return nil, wrong(fmt.Sprintf("tallies[%d]", i), t.Scenario+" guard "+t.Guard, k)
		}
		if most := f.Seeds.Count(f.Shard); t.Seeds > most {
			return nil, wrong(fmt.Sprintf("the number of seeds of tallies[%d]", i), t.Seeds, most)
		}
	}
	return s, nil
}

// MergeSweeps merges the shards of a sweep. The result is the same as if one call had done the
// whole sweep.
func MergeSweeps(set *results.Set) (*Sweep, error) {
	first := set.Shards[0]
	all := &Sweep{World: first.World, Suite: first.Suite, Seeds: *first.Seeds, Started: first.Started, Machine: first.Machine}
	all.Planned = first.Seeds.Count(results.Shard{Of: 1}) * len(first.Runs)
	for _, r := range first.Runs {
		all.Tallies = append(all.Tallies, &Tally{Scenario: r.Scenario, Guard: r.Guard})
	}
	var missing []string
	for _, shard := range set.Absent() {
		if n := first.Seeds.Count(shard) * len(first.Runs); n > 0 {
			missing = append(missing, fmt.Sprintf("shard %s is missing: %d of %d runs", shard, n, n))
		}
	}
	for _, f := range set.Shards {
		s, err := openShard(f)
		if err != nil {
			return nil, err
		}
		planned := f.Seeds.Count(f.Shard) * len(f.Runs)
		left := planned
		if s != nil {
			all.Merge(s)
			left = planned - s.Done
			for i, t := range s.Tallies { // all shards have the same scenarios, in the same order
				all.Tallies[i].Expect, all.Tallies[i].System = t.Expect, t.System
			}
		}
		if left > 0 {
			missing = append(missing, fmt.Sprintf("shard %s in %s was interrupted: %d of %d runs missing", f.Shard, filepath.Base(f.Dir), left, planned))
		}
	}
	all.Merged = set.Merged(missing)
	return all, nil
}
