package results

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// FoundShard is a shard that was found on disk: its directory and its plan.
type FoundShard struct {
	Dir string
	*Plan
}

// file returns the path of the plan.
func (s FoundShard) file() string { return filepath.Join(s.Dir, ShardFile) }

// Set holds the shards of one call of chaos run, sorted by index. It contains each shard only once.
type Set struct {
	Shards []FoundShard
	// Ignored has the further copies of shards that ran more than once.
	Ignored []FoundShard
}

// Merged describes the shards of a merged result.
type Merged struct {
	Of   int      `json:"of"`
	From []string `json:"from"` // the names of the shards' directories
	// Ignored lists the directories of the further copies of shards that ran more than once.
	Ignored []string `json:"aside,omitempty"`
	// Missing describes the planned runs that do not exist.
	Missing []string `json:"missing,omitempty"`
	// Commits lists the commits of the programs that ran the shards, if they differ.
	Commits []string `json:"commits,omitempty"`
}

// FindShards finds the shards at or below each path, and ignores other directories. It is an error
// if a path has none.
func FindShards(paths []string) ([]FoundShard, error) {
	var all []FoundShard
	seen := map[string]bool{}
	for _, path := range paths {
		dirs, err := dirsWith(path, ShardFile)
		if err != nil {
			return nil, &FileError{path, err}
		}
		if len(dirs) == 0 {
			return nil, &FileError{path, fmt.Errorf("this directory has no shard (no %s): create shards with --shard of chaos run, explore or hammer. To spread comparisons, list them in a suite", ShardFile)}
		}
		for _, dir := range dirs {
			abs, err := filepath.Abs(dir)
			if err != nil {
				return nil, err
			}
			if seen[abs] {
				continue
			}
			seen[abs] = true
			plan, err := OpenPlan(dir)
			if err != nil {
				return nil, err
			}
			all = append(all, FoundShard{dir, plan})
		}
	}
	return all, nil
}

// Together returns the set of the found shards. They must belong to the same call, so their world,
// suite, seeds, scenarios and commit must be equal. describe reads a shard for OneCopy. The
// error is a *FileError.
func Together(found []FoundShard, mixedCommits bool, describe func(FoundShard) (*Result, error)) (*Set, error) {
	first := found[0]
	set := &Set{}
	tries := map[int][]FoundShard{}
	for _, s := range found {
		if what, here, there := s.FirstDifference(first.Plan, mixedCommits); what != "" {
			hint := ""
			if what == "commit" {
				hint = " (--mixed-commits allows this)"
			}
			return nil, &FileError{s.file(), fmt.Errorf("%s is %s, but %s in %s: these shards are not from the same command%s", what, here, there, first.file(), hint)}
		}
		tries[s.Shard.Index] = append(tries[s.Shard.Index], s)
	}
	for i := range first.Shard.Of {
		if len(tries[i]) == 0 {
			continue
		}
		one, err := OneCopy(tries[i], describe)
		if err != nil {
			return nil, err
		}
		set.Shards = append(set.Shards, one)
		set.Ignored = append(set.Ignored, slices.DeleteFunc(tries[i], func(s FoundShard) bool { return s == one })...)
	}
	return set, nil
}

// OneCopy returns the copy that counts of a shard that may have run more than once. Complete copies must have equal
// results, as simulated ones do. An unfinished copy is ignored, unless it has a failure that the merge would lose.
// describe gives the folder of a copy, its checks, and whether it is complete. The error is a *FileError.
func OneCopy[T any](copies []T, describe func(T) (*Result, error)) (one T, err error) {
	if len(copies) == 1 {
		return copies[0], nil
	}
	all := make([]*Result, len(copies))
	for i, c := range copies {
		if all[i], err = describe(c); err != nil {
			return one, err
		}
	}
	best := slices.MaxFunc(all, func(a, b *Result) int { return cmp.Or(a.Count(Failed)-b.Count(Failed), len(a.Checks)-len(b.Checks)) })
	if i := slices.IndexFunc(all, func(r *Result) bool { return r.Complete }); i >= 0 {
		best = all[i]
	}
	isLost := func(c Check) bool {
		return c.Status == Failed && !slices.ContainsFunc(best.Checks, func(kept Check) bool { return kept.Name == c.Name && kept.Status == Failed })
	}
	for _, r := range all {
		differs := r.Complete && !(slices.Equal(r.Checks, best.Checks) && slices.Equal(r.Rates, best.Rates))
		if differs || slices.ContainsFunc(r.Checks, isLost) {
			return one, &FileError{r.Dir, fmt.Errorf("this shard also ran in %s, with other results: merge only one of the two", best.Dir)}
		}
	}
	return copies[slices.Index(all, best)], nil
}

// Merged describes the set. missing describes its missing runs.
func (s *Set) Merged(missing []string) *Merged {
	m := &Merged{Of: s.Shards[0].Shard.Of, Missing: missing}
	for _, one := range s.Shards {
		m.From = append(m.From, filepath.Base(one.Dir))
		if b := one.Machine.Build(); !slices.Contains(m.Commits, b) {
			m.Commits = append(m.Commits, b)
		}
	}
	for _, one := range s.Ignored {
		m.Ignored = append(m.Ignored, filepath.Base(one.Dir))
	}
	if len(m.Commits) == 1 {
		m.Commits = nil
	}
	return m
}

// Absent returns the shards that are not in the set.
func (s *Set) Absent() []Shard {
	var all []Shard
	of := s.Shards[0].Shard.Of
	for i := range of {
		if !slices.ContainsFunc(s.Shards, func(f FoundShard) bool { return f.Shard.Index == i }) {
			all = append(all, Shard{i, of})
		}
	}
	return all
}

// Words describes the missing runs in one line, or returns "" if none are missing.
func (m *Merged) Words() string {
	const most = 5
	n := len(m.Missing)
	if n == 0 {
		return ""
	}
	list := strings.Join(m.Missing[:min(n, most)], "; ")
	if n > most {
		list += fmt.Sprintf("; and %d more", n-most)
	}
	return fmt.Sprintf("%d of %d shards missing or unfinished, so the result is only partial: %s", n, m.Of, list)
}

// firstStarted returns the shard that started first.
func (s *Set) firstStarted() FoundShard {
	return slices.MinFunc(s.Shards, func(a, b FoundShard) int { return a.Started.Compare(b.Started) })
}

// NewBatch creates the directory for the merged batch. The name contains the start time of the
// first shard.
func (s *Set) NewBatch(root string) (string, error) { return NewBatch(root, s.firstStarted().Started) }
