package results

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// Shard is one part of the runs of a call of chaos run. The canary is in every shard. Any other run is
// in exactly one shard.
type Shard struct {
	Index int `json:"index"` // starts at 0
	Of    int `json:"of"`
}

// MostShards is the maximum number of shards.
const MostShards = 10_000

// ParseShard parses a shard such as "0/4". It does not check the limit MostShards.
func ParseShard(s string) (Shard, error) {
	index, of, _ := strings.Cut(s, "/")
	i, err1 := strconv.Atoi(index)
	n, err2 := strconv.Atoi(of)
	if err1 != nil || err2 != nil || i < 0 || i >= n {
		return Shard{}, fmt.Errorf("%q: expected I/N with I from 0 to N-1, such as 0/4 for the first of four", s)
	}
	return Shard{i, n}, nil
}

func (s Shard) String() string { return fmt.Sprintf("%d/%d", s.Index, s.Of) }

// Contains reports whether item i is in the shard. The first item is 0.
func (s Shard) Contains(i int) bool { return i%s.Of == s.Index }

// Part splits the shard into equal parts, and returns one of them as a shard.
func (s Shard) Part(part, parts int) Shard { return Shard{s.Index + s.Of*part, s.Of * parts} }

// ItemsOf returns the items of a shard, in order. Items for which forAll returns true are in every
// shard.
func ItemsOf[T any](s Shard, all []T, forAll func(T) bool) []T {
	var mine []T
	n := 0
	for _, x := range all {
		if forAll(x) {
			mine = append(mine, x)
			continue
		}
		if s.Contains(n) {
			mine = append(mine, x)
		}
		n++
	}
	return mine
}

// Plan describes the whole call that a shard belongs to. Each shard saves the plan before its first
// run, so that a merge notices missing runs and missing shards.
type Plan struct {
	Format  string    `json:"format"`
	Version int       `json:"version"`
	Shard   Shard     `json:"shard"`
	Started time.Time `json:"started"`

	World string `json:"world"`
	Suite string `json:"suite,omitempty"`
	// Seeds is the range of seeds of a sweep, otherwise nil. Without a sweep, Seed is the seed of trial 1
	// of each scenario. Trial 2 has the next seed, and so on.
	Seeds     *SeedRange     `json:"seeds,omitempty"`
	Seed      int64          `json:"seed,omitempty"`
	Scenarios []PlanScenario `json:"scenarios"`
	LeftOut   []string       `json:"left_out,omitempty"` // scenarios that this world does not support
	Runs      []PlannedRun   `json:"runs"`               // the runs of all shards; for a sweep, the runs of one seed
	Machine   Machine        `json:"machine"`
	// Settings describe a hammer, which has neither Scenarios nor Runs.
	Settings []string `json:"settings,omitempty"`
}

// The name and version of the format of a plan.
const (
	PlanFormat  = "lockchaos-shard"
	PlanVersion = 1
)

// SeedRange is the range of seeds of a sweep. It includes Last.
type SeedRange struct {
	First int64 `json:"first"`
	Last  int64 `json:"last"`
}

func (r SeedRange) String() string { return fmt.Sprintf("%d-%d", r.First, r.Last) }

// Count returns the number of seeds in the range that belong to shard s.
func (r SeedRange) Count(s Shard) int {
	all := int(r.Last - r.First + 1)
	return (all - s.Index + s.Of - 1) / s.Of
}

// PlanScenario is a scenario and the hash of its file.
type PlanScenario struct {
	Name string `json:"name"`
	Hash string `json:"hash"` // SHA-256, in hexadecimal digits
}

// PlannedRun is one run of a plan.
type PlannedRun struct {
	Key
	// Canary is set for the canary, which is in every shard.
	Canary bool `json:"canary,omitempty"`
}

// OwnRuns returns the runs of the shard that saved the plan.
func (p *Plan) OwnRuns() []PlannedRun {
	return ItemsOf(p.Shard, p.Runs, func(r PlannedRun) bool { return r.Canary })
}

// Save writes the plan into the directory of its shard.
func (p *Plan) Save(dir string) error {
	p.Format, p.Version = PlanFormat, PlanVersion
	return Save(dir, ShardFile, p)
}

// OpenPlan reads the plan of the shard in dir. The error is a *FileError or an error of the
// file system.
func OpenPlan(dir string) (*Plan, error) {
	var p Plan
	if err := Load(dir, ShardFile, &p); err != nil {
		return nil, err
	}
	wrong := func(format string, args ...any) error {
		return &FileError{filepath.Join(dir, ShardFile), fmt.Errorf(format, args...)}
	}
	s := p.Shard
	switch {
	case p.Format != PlanFormat:
		return nil, wrong("format %q, expected %s", p.Format, PlanFormat)
	case p.Version < 1 || p.Version > PlanVersion:
		return nil, wrong("version %d, this program reads up to %d", p.Version, PlanVersion)
	case s.Index < 0 || s.Index >= s.Of || s.Of > MostShards:
		return nil, wrong("shard %s: expected I/N with I from 0 to N-1, N at most %d", s, MostShards)
	case len(p.Runs)+len(p.Settings) == 0:
		return nil, wrong("no runs are planned")
	case p.Seeds != nil && p.Seeds.Last < p.Seeds.First:
		return nil, wrong("seeds %s: the first seed is larger than the last", p.Seeds)
	}
	seen := map[string]bool{}
	for _, r := range p.Runs {
		if path := r.Path(); !filepath.IsLocal(path) || seen[path] {
			return nil, wrong("run %q: its name is invalid or used twice", r.Key)
		}
		seen[r.Path()] = true
	}
	return &p, nil
}

// FirstDifference returns the first difference between two plans: the name of the property and both
// values. If the plans are equal, the name is "". mixedCommits allows different commits.
func (p *Plan) FirstDifference(other *Plan, mixedCommits bool) (what, here, there string) {
	seeds := func(p *Plan) string {
		if p.Seeds == nil {
			return "no sweep"
		}
		return p.Seeds.String()
	}
	for _, v := range []struct{ what, here, there string }{
		{"shard count", strconv.Itoa(p.Shard.Of), strconv.Itoa(other.Shard.Of)},
		{"world", p.World, other.World},
		{"suite", cmp.Or(p.Suite, "none"), cmp.Or(other.Suite, "none")},
		{"seeds", seeds(p), seeds(other)},
		{"seed", strconv.FormatInt(p.Seed, 10), strconv.FormatInt(other.Seed, 10)},
	} {
		if v.here != v.there {
			return v.what, v.here, v.there
		}
	}
	if here, there := p.Machine.Build(), other.Machine.Build(); here != there && !mixedCommits {
		return "commit", here, there
	}
	if n, here, there := firstDifference(p.Settings, other.Settings, strconv.Quote); n > 0 {
		return "a setting", here, there
	}
	withHash := func(s PlanScenario) string { return s.Name + " with hash " + s.Hash[:min(12, len(s.Hash))] }
	if n, here, there := firstDifference(p.Scenarios, other.Scenarios, withHash); n > 0 {
		return fmt.Sprintf("scenario %d", n), here, there
	}
	if n, here, there := firstDifference(p.Runs, other.Runs, PlannedRun.String); n > 0 {
		return fmt.Sprintf("planned run %d", n), here, there
	}
	return "", "", ""
}

// Build returns the commit of the program, with a + if there were uncommitted changes.
func (m Machine) Build() string {
	switch {
	case m.Commit == "":
		return "unknown"
	case m.Dirty:
		return m.Commit + "+"
	}
	return m.Commit
}

// firstDifference returns the first place at which two lists differ, from 1, and their items there. It is 0 for equal lists.
func firstDifference[T comparable](a, b []T, words func(T) string) (n int, inA, inB string) {
	for i := range max(len(a), len(b)) {
		switch {
		case i == len(a):
			return i + 1, "none", words(b[i])
		case i == len(b):
			return i + 1, words(a[i]), "none"
		case a[i] != b[i]:
			return i + 1, words(a[i]), words(b[i])
		}
	}
	return 0, "", ""
}
