package results

import (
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
	// Interrupted lists interrupted copies of shards that were run again.
	Interrupted []FoundShard
}

// Merged describes the shards of a merged result.
type Merged struct {
	Of   int      `json:"of"`
	From []string `json:"from"` // the names of the shards' directories
	// Interrupted lists the directories of interrupted shards that were run again.
	Interrupted []string `json:"aside,omitempty"`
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

// State is the progress of a shard.
type State struct {
	Complete bool
	// Unexpected is set if at least one run is not as expected.
	Unexpected bool
}

// Together returns the set of the found shards. They must belong to the same call, so their world,
// suite, seeds, scenarios and commit must be equal. A shard may exist twice if one copy is complete
// and the other was interrupted without unexpected results. The set then uses the complete one. The
// error is a *FileError.
func Together(found []FoundShard, mixedCommits bool, state func(FoundShard) (State, error)) (*Set, error) {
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
		one, interrupted, err := choose(tries[i], state)
		if err != nil {
			return nil, err
		}
		set.Shards, set.Interrupted = append(set.Shards, one), append(set.Interrupted, interrupted...)
	}
	return set, nil
}

// choose returns the copy of a shard to use, and the interrupted copies. If there are several copies,
// exactly one of them must be complete.
func choose(tries []FoundShard, state func(FoundShard) (State, error)) (one FoundShard, interrupted []FoundShard, err error) {
	if len(tries) == 1 {
		return tries[0], nil, nil
	}
	var complete []FoundShard
	for _, s := range tries {
		st, err := state(s)
		switch {
		case err != nil:
			return one, nil, err
		case st.Complete:
			complete = append(complete, s)
		case st.Unexpected:
			return one, nil, &FileError{s.file(), fmt.Errorf("shard %s was interrupted here and repeated in %s, but this try has unexpected results: merge only one of the two", s.Shard, otherTry(tries, s).Dir)}
		default:
			interrupted = append(interrupted, s)
		}
	}
	if len(complete) != 1 {
		s := tries[1]
		return one, nil, &FileError{s.file(), fmt.Errorf("shard %s is also in %s: merge only one of the two", s.Shard, tries[0].Dir)}
	}
	return complete[0], interrupted, nil
}

func otherTry(tries []FoundShard, s FoundShard) FoundShard {
	return tries[slices.IndexFunc(tries, func(t FoundShard) bool { return t.Dir != s.Dir })]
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
	for _, one := range s.Interrupted {
		m.Interrupted = append(m.Interrupted, filepath.Base(one.Dir))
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
