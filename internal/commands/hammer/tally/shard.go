package tally

import (
	"fmt"
	"slices"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/lists"
)

// This file adds up the shards of a call with random faults.

// Share returns the number of rounds in earlier shards, and that of this one, which may be nil. The rounds of a
// shard follow each other, so the first incident of a sum is that of an unsplit test.
func (s Settings) Share(shard *results.Shard) (before, rounds int) {
	all := s.Rounds
	if shard == nil {
		return 0, all
	}
	before = all * shard.Index / shard.Of
	return before, all*(shard.Index+1)/shard.Of - before
}

// Terms returns what all shards of one call have in common.
func (r *Result) Terms() []string {
	all := []string{fmt.Sprint("method ", r.Method), fmt.Sprint("--accept ", r.Accept)}
	for _, row := range r.Rows {
		all = append(all, row.Lock+" with guard "+row.Guard)
	}
	for _, s := range r.settings() {
		all = append(all, s.Name+" "+s.Words)
	}
	return all
}

// IsShard reports whether a saved result is this shard, in a state that AddShard can use.
func (r *Result) IsShard(s results.Shard) bool {
	isDamaged := func(row *Row) bool { return row.Plot.Length < 0 || row.Service != nil }
	return r.Shard != nil && *r.Shard == s && !slices.ContainsFunc(r.Rows, isDamaged)
}

// WithoutCounts returns the whole call of a shard, before its first round.
func (r *Result) WithoutCounts() *Result {
	whole := r.Copy()
	whole.Shard, whole.Rounds, whole.HasPicture = nil, 0, false
	whole.unread = nil
	for _, row := range whole.Rows {
		row.Counts, row.Dropped, row.Evidence = Counts{}, nil, nil
	}
	return &whole
}

// AddShard adds the next shard. It returns those of its runs to which only now a row refers.
func (r *Result) AddShard(part *Result) (runs []string) {
	r.Rounds += part.Rounds
	r.Skipped = lists.Distinct(slices.Concat(r.Skipped, part.Skipped)) // its machine may lack a kind of fault
	for i, row := range r.Rows {
		earlier, counts := row.savedRuns(), part.Rows[i].Counts
		row.Counts.Add(&counts)
		runs = append(runs, slices.DeleteFunc(row.savedRuns(), func(run string) bool { return slices.Contains(earlier, run) })...)
	}
	return runs
}

// savedRuns returns each run to which the counts refer, once.
func (c *Counts) savedRuns() (all []string) {
	for _, x := range c.Examples {
		all = append(all, x.Run)
	}
	for _, m := range slices.Concat(c.Bugs, c.Doubts, c.Noted) {
		all = append(all, m.Run)
	}
	for _, t := range c.Trials {
		all = append(all, t.Run)
	}
	for _, p := range []*Problem{c.Wrong, c.Stuck, c.Gap, c.Error} {
		if p != nil {
			all = append(all, p.Run)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}
