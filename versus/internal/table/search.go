package table

import (
	"context"
	"fmt"
	"io"
	"iter"
	"slices"
	"sync"

	"lockchaos/checker"
	"lockchaos/faults"
	"lockchaos/history"
	"lockchaos/internal/column"
	"lockchaos/runner"
	"lockchaos/scenario"
	"lockchaos/workloads/workload"
)

// This file searches a cell for a way that breaks its lock.

// Search says how far a cell was searched.
type Search struct {
	// Simulated and Real count the ways whose run had an answer. A search ends at its first failure.
	Simulated int `json:"simulated_ways"`
	Real      int `json:"real_ways"`
	// Way describes the run that broke the lock. It is empty for the usual way.
	Way string `json:"way,omitempty"`
	// Only is set if no way without this condition broke the lock.
	Only *Condition `json:"only,omitempty"`
}

// attempt is a way that runs in the world of the comparison.
type attempt struct {
	scenario  *scenario.Scenario
	settings  Settings
	words     string
	condition *Condition

	mayRefuse  bool // a safeguard or a fault may keep w1 from the lock
	keptAway   bool // a fault, not the end of its lease, decides when w1 writes
	onAllNodes bool // the way assumes that all independent nodes have the lock
}

func attemptOf(d *draft) (a *attempt, err error) {
	a = &attempt{settings: d.settings, words: d.way.String(), condition: d.condition, mayRefuse: d.patience > 0, keptAway: d.hold == 0}
	cutsNodes := slices.ContainsFunc(d.Faults, func(f faults.Spec) bool { return f.Kind == "partition" || f.Kind == "hold" })
	a.onAllNodes = d.lock.System.Quorum() > 1 && !cutsNodes && !a.keptAway && !a.mayRefuse && d.racer == ""
	a.scenario, err = d.finish()
	return a, err
}

// ways returns the drafts of all ways of a cell. Those without a condition come first, and among them the narrow ones.
func (t *Table) ways(r *Row, l *Lock) iter.Seq[*draft] {
	return func(yield func(*draft) bool) {
		var conditional []*draft
		for _, wide := range []bool{false, true} {
			for w := new(way); w != nil; w = w.next() {
				w.narrow = !wide
				switch d := t.worst(r, l, w); {
				case w.wide != wide:
				case d.condition != nil:
					conditional = append(conditional, d)
				case !yield(d):
					return
				}
			}
		}
		slices.Values(conditional)(yield)
	}
}

// realWays returns the ways for a lock without a simulation. Each takes seconds, so it has only a few.
func (t *Table) realWays(r *Row, l *Lock) (all []*draft) {
	for d := range t.ways(r, l) {
		if d.isWorthRealRun(l) {
			all = append(all, d)
		}
	}
	return all
}

// isWorthRealRun accepts the usual way, the two in which a fault most often meets a command, and each other target
// or race. Of the ways with other times, it accepts those in which the user's lease would hide a lost lock.
func (d *draft) isWorthRealRun(column *Lock) bool {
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
	}
	return !w.renews && w.changes() <= 1
}

// uncoversLag reports whether a replica lags, and the lease outlasts its promotion although the user's may not.
func (d *draft) uncoversLag(l *Lock) bool {
	lags := slices.ContainsFunc(d.Faults, func(f faults.Spec) bool { return f.Kind == "cut-replication" })
	mayEndFirst := l.settings.TTL < l.settings.DownAfter+column.FailoverTime
	return lags && mayEndFirst && l.System.Sentinels > 0 && d.settings.TTL > l.settings.TTL
}

// confirming returns the drafts that repeat a simulated failure. The failover of real servers takes another time, so
// a way that must meet it comes with the other such times.
func (t *Table) confirming(c *Cell, picks []int) []*draft {
	found := t.worst(c.row, c.lock, &way{picks: picks})
	all := []*draft{found}
	last := len(found.way.sizes) - 1
	picks = append(slices.Clone(picks), make([]int, last+1)...)
	for i := 0; found.way.inFailover && i < found.way.sizes[last]; i++ {
		other := t.worst(c.row, c.lock, &way{picks: append(slices.Clone(picks[:last]), i)})
		if i != picks[last] && other.way.inFailover {
			all = append(all, other)
		}
	}
	return all
}

// search simulates the ways of a cell until one breaks the lock.
func (t *Table) search(bubble func(func()), r *Row, l *Lock) (Sample, error) {
	found := Sample{Answer: Unclear}
	for d := range t.ways(r, l) {
		run, err := d.simulate(bubble, runner.DefaultSeed)
		if err != nil {
			return found, fmt.Errorf("simulate %s (%s): %w", d.Name, d.way, err)
		}
		if run.answer == Unclear {
			continue
		}
		found.Ways++
		found.Answer = run.answer
		if run.answer.failed() {
			found.Picks = d.way.picks
			break
		}
	}
	return found, nil
}

// outcome is what the table takes from a simulated run that it does not save.
type outcome struct {
	answer      Answer
	hasConflict bool // one fault kept another from starting
}

// histories lends each run the room for its events.
var histories = sync.Pool{New: func() any { return new(history.History) }}

func (d *draft) simulate(bubble func(func()), seed int64) (o outcome, err error) {
	s, err := d.finishUnsaved()
	if err != nil {
		return o, err
	}
	h := histories.Get().(*history.History)
	defer histories.Put(h)
	*h = history.History{Events: h.Events[:0]}
	r := runner.Run{Name: s.Name, World: scenario.Simulation, Scenario: s, Guard: workload.None, Seed: seed, Keep: h}
	bubble(func() { err = r.Thin().Do(context.Background(), runner.Simulated, io.Discard) })
	if err != nil {
		return o, err
	}
	v, err := checker.Judge(h)
	if err != nil {
		return o, err
	}
	one := try{answer: OneHolder}
	if len(v.Reasons) > 0 {
		one.answer = Unclear
	}
	one.note(v, h)
	return outcome{one.answer, hasConflict(h)}, nil
}
