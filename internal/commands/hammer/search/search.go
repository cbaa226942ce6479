package search

import (
	"fmt"
	"io"
	"iter"
	"slices"

	"lockchaos/checker"
	"lockchaos/faults"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history/spare"
	"lockchaos/workloads/workload"
)

// This file searches a cell for a way that breaks its lock.

// finding is the result of a search.
type finding struct {
	Answer checker.Exclusion
	// Ways counts the ways that had an answer. Picks is the way that broke the lock.
	Ways  int
	Picks []int
}

// ways returns the drafts of all ways of a cell, the nearest to the user's own case first. Among those, the narrow ones
// come first.
func ways(r *row, l *lock) iter.Seq[*draft] {
	return func(yield func(*draft) bool) {
		var conditional []*draft
		for _, wide := range []bool{false, true} {
			for w := new(way); w != nil; w = w.next() {
				w.narrow = !wide
				switch d := worst(r, l, w); {
				case w.wide != wide:
				case d.condition != nil:
					conditional = append(conditional, d)
				case !yield(d):
					return
				}
			}
		}
		slices.SortStableFunc(conditional, func(a, b *draft) int { return a.condition.Distance() - b.condition.Distance() })
		slices.Values(conditional)(yield)
	}
}

// realWays returns the ways for a lock without a simulation. Each takes seconds, so it has only a few.
func realWays(r *row, l *lock) (all []*draft) {
	for d := range ways(r, l) {
		if d.isWorthRealRun(l) {
			all = append(all, d)
		}
	}
	return all
}

// isWorthRealRun accepts the usual way, the two in which a fault most often meets a command, and each other target
// or race. Of the ways with other times, it accepts those in which the user's lease would hide a lost lock.
func (d *draft) isWorthRealRun(column *lock) bool {
	w := d.way
	switch {
	case w.wide:
		return w.inFailover && w.moment == justBeforeAcquire && w.changes() == 2
	case d.lock != column:
		return d.uncoversLag(column) && !w.renews && w.moment == usualMoment
	case w.moment == justBeforeAcquire:
		return !w.renews && w.changes() == 1
	case w.moment == justBeforeNext:
		return w.renews && w.changes() == 2
	case w.moment != usualMoment:
		return false
	case slices.Contains(w.words, withReplica): // only renewals outlast its failover
		return w.renews && w.changes() == 2
	case d.condition.Has(tally.SlowDisk): // Redlock also needs its race
		return !w.renews
	}
	return !w.renews && w.changes() <= 1
}

// uncoversLag reports whether a replica lags, and the lease outlasts its promotion although the user's may not.
func (d *draft) uncoversLag(l *lock) bool {
	lags := slices.ContainsFunc(d.Faults, func(f faults.Spec) bool { return f.Kind == "cut-replication" })
	mayEndFirst := l.settings.TTL < l.settings.DownAfter+l.afterDownAfter()
	return lags && mayEndFirst && l.System.Sentinels > 0 && d.settings.TTL > l.settings.TTL
}

// confirming returns the drafts that repeat a simulated failure. The failover of real servers takes another time, so
// a way that must meet it comes with the other such times.
func confirming(r *row, l *lock, picks []int) []*draft {
	found := worst(r, l, &way{picks: picks})
	all := []*draft{found}
	last := len(found.way.sizes) - 1
	picks = append(slices.Clone(picks), make([]int, last+1)...)
	for i := 0; found.way.inFailover && i < found.way.sizes[last]; i++ {
		other := worst(r, l, &way{picks: append(slices.Clone(picks[:last]), i)})
		if i != picks[last] && other.way.inFailover {
			all = append(all, other)
		}
	}
	return all
}

// search simulates the ways of a cell until one breaks the lock.
func search(simulate simulator, r *row, l *lock) (finding, error) {
	found := finding{Answer: checker.Unclear}
	for d := range ways(r, l) {
		answer, err := simulate(d, experiment.DefaultSeed)
		if err != nil {
			return found, fmt.Errorf("simulate %s (%s): %w", d.Name, d.way, err)
		}
		if answer == checker.Unclear {
			continue
		}
		found.Ways++
		found.Answer = answer
		if answer.Failed() {
			found.Picks = d.way.picks
			break
		}
	}
	return found, nil
}

func (d *draft) simulate(bubble func(func()), seed int64) (checker.Exclusion, error) {
	s, err := d.finishUnsaved()
	if err != nil {
		return checker.Unclear, err
	}
	h := spare.History()
	defer spare.Return(h) // after a standstill, the process ends
	r := runner.Run{Name: s.Name, World: scenario.Simulation, Scenario: s, Guard: workload.None, Seed: seed, Keep: h}
	if err := r.Thin().DoIn(bubble, runner.Simulated, io.Discard); err != nil {
		return checker.Unclear, err
	}
	v, err := checker.Judge(h)
	if err != nil {
		return checker.Unclear, err
	}
	return v.Worst().Answer, nil
}
