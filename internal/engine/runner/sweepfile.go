package runner

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
)

// Sweep is the result of a sweep through seeds of the simulation. It is saved as sweep.json, which
// docs/internals/formats.md and docs/sweep.schema.json describe.
type Sweep struct {
	Format  string            `json:"format"`
	Version int               `json:"version"`
	World   string            `json:"world"`
	Suite   string            `json:"suite,omitempty"`
	Seeds   results.SeedRange `json:"seeds"`
	// Shard is set if this is only one part of a sweep. Merged lists the parts that were merged. Both
	// are absent if one call did the whole sweep.
	Shard   *results.Shard  `json:"shard,omitempty"`
	Merged  *results.Merged `json:"merged,omitempty"`
	Started time.Time       `json:"started"`
	Took    float64         `json:"took"`    // in seconds; for a merged sweep, the sum of all parts
	Planned int             `json:"planned"` // number of runs: each seed with each scenario and guard
	Done    int             `json:"done"`
	// Simulated is how long all runs took in virtual time, in seconds.
	Simulated float64         `json:"simulated"`
	ExitCode  int             `json:"exit_code"`
	Machine   results.Machine `json:"machine"`
	// Tallies has the findings for each scenario and guard.
	Tallies []*Tally `json:"tallies"`
}

// The name and version of the format of a sweep.
const (
	SweepFormat  = "lockchaos-sweep"
	SweepVersion = 1
)

// NewSweep returns a sweep with no runs done. guardsOf returns the guards of a scenario. A nil shard
// means all seeds.
func NewSweep(list []*scenario.Scenario, guardsOf func(*scenario.Scenario) []string, seeds results.SeedRange, shard *results.Shard) *Sweep {
	s := &Sweep{World: scenario.Simulation, Seeds: seeds, Shard: shard, Started: time.Now()}
	for _, one := range list {
		for _, g := range guardsOf(one) {
			s.Tallies = append(s.Tallies, &Tally{Scenario: one.Name, System: one.Lock.System, Guard: g, Expect: one.Expect[g]})
		}
	}
	slices.SortFunc(s.Tallies, func(a, b *Tally) int {
		return cmp.Or(cmp.Compare(a.Scenario, b.Scenario), cmp.Compare(a.Guard, b.Guard))
	})
	s.Planned = seeds.Count(*cmp.Or(shard, &results.Shard{Of: 1})) * len(s.Tallies)
	return s
}

// Add counts one run.
func (s *Sweep) Add(seed Seed) {
	if t := s.Tally(seed.Scenario, seed.Guard); t != nil {
		t.Add(seed)
		s.Done++
		s.Simulated += seed.Simulated
	}
}

// Merge adds another part of the same sweep.
func (s *Sweep) Merge(o *Sweep) {
	for _, theirs := range o.Tallies {
		if t := s.Tally(theirs.Scenario, theirs.Guard); t != nil {
			t.Merge(theirs)
		}
	}
	s.Took, s.Done, s.Simulated = s.Took+o.Took, s.Done+o.Done, s.Simulated+o.Simulated
	if o.Started.Before(s.Started) {
		s.Started = o.Started
	}
}

// Tally returns the tally of a scenario with a guard, or nil if there is none.
func (s *Sweep) Tally(scenario, guard string) *Tally {
	i := slices.IndexFunc(s.Tallies, func(t *Tally) bool { return t.Scenario == scenario && t.Guard == guard })
	if i < 0 {
		return nil
	}
	return s.Tallies[i]
}

// Judge sets the exit code and returns an error for each unexpected result.
func (s *Sweep) Judge() []error {
	code := results.ExitExpected
	var why []error
	for _, t := range s.Tallies {
		if t.Failed > 0 || len(t.Unstable) > 0 {
			code = results.Worse(code, results.ExitHarness)
		}
		if t.Inconclusive > 0 && t.Expect.Outcome != string(checker.Inconclusive) {
			code = results.Worse(code, results.ExitInconclusive)
		}
		for _, d := range s.Differences(t) {
			code = results.Worse(code, results.ExitOf(d.Kind))
			why = append(why, fmt.Errorf("NOT AS EXPECTED: %s guard %s: %s", t.Scenario, t.Guard, d.Text))
		}
	}
	if s.Done < s.Planned {
		code = results.Worse(code, results.ExitInconclusive)
	}
	s.ExitCode = code
	return why
}

// Save writes the sweep into dir.
func (s *Sweep) Save(dir string) error {
	s.Format, s.Version = SweepFormat, SweepVersion
	return results.Save(dir, results.SweepFile, s)
}

// OpenSweep reads the sweep in dir. The error is a *results.FileError, or one of the file system.
func OpenSweep(dir string) (*Sweep, error) {
	var s Sweep
	if err := results.Load(dir, results.SweepFile, &s); err != nil {
		return nil, err
	}
	wrong := func(format string, args ...any) error {
		return &results.FileError{Path: filepath.Join(dir, results.SweepFile), Err: fmt.Errorf(format, args...)}
	}
	switch {
	case s.Format != SweepFormat:
		return nil, wrong("format %q, expected %s", s.Format, SweepFormat)
	case s.Version < 1 || s.Version > SweepVersion:
		return nil, wrong("version %d, this program reads up to %d", s.Version, SweepVersion)
	}
	done := 0
	for i, t := range s.Tallies {
		if t == nil {
			return nil, wrong("tallies[%d] is null", i)
		}
		for kind, k := range t.Kinds {
			if k == nil || k.Kind != kind {
				return nil, wrong("tallies[%d]: the entry %q has the wrong kind", i, kind)
			}
		}
		done += t.Seeds
	}
	if done != s.Done {
		return nil, wrong("it reports %d runs, but its tallies have %d", s.Done, done)
	}
	return &s, nil
}
