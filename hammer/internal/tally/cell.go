package tally

import (
	"slices"
	"time"

	"lockchaos/hammer/internal/plan"
)

// This file sums up the tries of one kind of fault.

// Trials stands for the tries of a row that had the same result.
type Trials struct {
	Trial
	N int `json:"n"`
	// Longest is the longest time without work, and Outages has that time for each of the first tries.
	Longest time.Duration   `json:"longest"`
	Outages []time.Duration `json:"outages"`
	// Run is the folder of the first try, and Detail what its fault has reported.
	Run    string `json:"run"`
	Detail string `json:"detail,omitempty"`
}

const mostOutages = 50

// addTrials reports whether the result is new.
func (c *Counts) addTrials(more Trials) (isNew bool) {
	i := slices.IndexFunc(c.Trials, func(old Trials) bool { return old.Trial == more.Trial })
	if i < 0 {
		c.Trials = append(c.Trials, more)
		return true
	}
	sum := &c.Trials[i]
	sum.N += more.N
	sum.Longest = max(sum.Longest, more.Longest)
	sum.Outages = slices.Concat(sum.Outages, more.Outages)
	sum.Outages = sum.Outages[:min(len(sum.Outages), mostOutages)]
	return false
}

// Cell is a set of tries.
type Cell []Trials

// Where returns the tries that fit.
func (c Cell) Where(fits func(Trial) bool) Cell {
	return slices.DeleteFunc(slices.Clone(c), func(t Trials) bool { return !fits(t.Trial) })
}

// With returns the tries with an outcome.
func (c Cell) With(o Outcome) Cell { return c.Where(func(t Trial) bool { return t.Outcome == o }) }

// WithWork returns the tries in which the work had one of these outcomes, whether they broke or not.
func (c Cell) WithWork(any ...Outcome) Cell {
	return c.Where(func(t Trial) bool { return slices.Contains(any, t.Work) })
}

// N counts the tries.
func (c Cell) N() (n int) {
	for _, t := range c {
		n += t.N
	}
	return n
}

// Longest returns the longest time without work.
func (c Cell) Longest() (longest time.Duration) {
	for _, t := range c {
		longest = max(longest, t.Longest)
	}
	return longest
}

// Worst returns the worst outcome. Without a try, it is Untested.
func (c Cell) Worst() Outcome {
	for _, o := range worstFirst {
		if len(c.With(o)) > 0 {
			return o
		}
	}
	return Untested
}

// WorstWork is like Worst for the work alone.
func (c Cell) WorstWork() Outcome {
	for _, o := range worstFirst {
		if len(c.WithWork(o)) > 0 {
			return o
		}
	}
	return Untested
}

// Trials returns all tries of a lock.
func (l *Lock) Trials() (all Cell) {
	for _, row := range l.Rows {
		all = append(all, row.Trials...)
	}
	return all
}

// Cell returns the tries of a kind that describe the lock. A stuck fence hides what the lock did to the work, and has
// its own place in the answer. So its tries count only if they broke, or if the lock has no other.
func (l *Lock) Cell(k *plan.Kind) Cell {
	all := l.Trials().Where(func(t Trial) bool { return t.Kind == k.Name })
	if len(all.Where(func(t Trial) bool { return !t.StuckFence })) == 0 {
		return all
	}
	all = all.Where(func(t Trial) bool { return !t.StuckFence || t.Outcome == Broke })
	for i, t := range all {
		if t.StuckFence {
			all[i].Work = Untested
		}
	}
	return all
}

// StuckFences returns the tries after which the fence of a row refused each holder.
func (c *Counts) StuckFences() Cell {
	return Cell(c.Trials).Where(func(t Trial) bool { return t.StuckFence })
}

// IsStuck reports whether the work of a row stood still after a repair, for any reason.
func (c *Counts) IsStuck() bool { return c.Stuck != nil || len(Cell(c.Trials).WithWork(Stuck)) > 0 }

// Untested returns the kinds of which no try gives evidence about a lock.
func (r *Result) Untested(l *Lock) []*plan.Kind {
	return slices.DeleteFunc(r.Kinds(), func(k *plan.Kind) bool {
		return !r.HasTrials() || !l.Applies(k) || l.Cell(k).Worst() != Untested
	})
}

// Explain words why the first untested try of a cell is untested.
func (c Cell) Explain() string {
	untested := c.With(Untested)
	if len(untested) == 0 {
		return "the test ended before this fault"
	}
	switch t := untested[0]; t.Reason {
	case NoEffect:
		if t.Detail == "" {
			return "the fault had no proven effect"
		}
		return "the fault had no proven effect (" + t.Detail + ")"
	case NotSeen:
		return "no server showed the lock of the holder"
	case NoServer:
		return "the lock is not on its server"
	case AskedNoServer:
		return "the other workers gave up or waited without asking a server, as with a file lock or a pause after a refusal. Turn that off for the test"
	case SlowMachine:
		return "this machine was so slow that no other worker asked for the lock in time. Use a less busy machine, or a longer --ttl"
	case Interrupted:
		return "the test was interrupted"
	}
	return "no other worker asked for the lock in time"
}
