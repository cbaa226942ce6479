package tally

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/internal/commands/hammer/plan"
)

// This file sums up the tries of one kind of fault.

// Tries stands for the tries of a row that had the same result.
type Tries struct {
	Try
	N int `json:"n"`
	// Longest is the longest outage, and Outages has that of each of the first tries. Unanswered is the longest time
	// in which the servers gave a worker no proper answer.
	Longest    time.Duration   `json:"longest"`
	Outages    []time.Duration `json:"outages"`
	Unanswered time.Duration   `json:"unanswered,omitempty"`
	// ShutOut is set if the work was down, and a worker did no job from the strike to the repair.
	ShutOut bool `json:"shut_out,omitempty"`
	// Saw says what the client gave a worker that was still late at the repair. Hung is set if a call had waited for most
	// of the fault then, without an error.
	Saw  string `json:"saw,omitempty"`
	Hung bool   `json:"hung,omitempty"`
	releasedDegrees
	// Run is the folder of the worst try, or of the first that broke. Detail is what the first fault has reported.
	Run    string `json:"run"`
	Detail string `json:"detail,omitempty"`
	// Exhibit shows the try of Run. It is nil if an incident is the evidence.
	Exhibit *Exhibit `json:"exhibit,omitempty"`
}

const mostOutages = 50

// addTries reports whether the counts now refer to the run of the new tries.
func (c *Counts) addTries(more Tries) (keep bool) {
	i := slices.IndexFunc(c.Tries, func(old Tries) bool { return old.Try == more.Try })
	if i < 0 {
		c.Tries = append(c.Tries, more)
		return true
	}
	c.Tries[i].add(more)
	return c.Tries[i].Run == more.Run
}

// isWorse compares the number that a cell shows first.
func (t *Tries) isWorse(other Tries) bool {
	return cmp.Or(t.compare(other.releasedDegrees), cmp.Compare(t.Longest, other.Longest)) > 0
}

// WorstTries returns the entry that gives a cell its number. The cell must not be empty.
func (c Cell) WorstTries() Tries {
	worst := c[0]
	for _, t := range c {
		if t.isWorse(worst) {
			worst = t
		}
	}
	return worst
}

func (t *Tries) add(more Tries) {
	if more.Outcome != Broke && more.isWorse(*t) { // an incident is the evidence of a try that broke
		t.Run, t.Exhibit = more.Run, more.Exhibit
	}
	t.N += more.N
	t.Detail = cmp.Or(t.Detail, more.Detail)
	t.Longest = max(t.Longest, more.Longest)
	t.Unanswered = max(t.Unanswered, more.Unanswered)
	t.ShutOut = t.ShutOut || more.ShutOut
	if t.Saw == "" {
		t.Saw, t.Hung = more.Saw, more.Hung
	}
	t.raise(more.releasedDegrees)
	t.Outages = append(slices.Clip(t.Outages), more.Outages...)
	t.Outages = t.Outages[:min(len(t.Outages), mostOutages)]
}

// Cell is a set of tries.
type Cell []Tries

// Where returns the tries that fit.
func (c Cell) Where(fits func(Try) bool) Cell {
	return slices.DeleteFunc(slices.Clone(c), func(t Tries) bool { return !fits(t.Try) })
}

// With returns the tries with an outcome.
func (c Cell) With(o Outcome) Cell { return c.Where(func(t Try) bool { return t.Outcome == o }) }

// WithWork returns the tries in which the work had one of these outcomes, whether they broke or not.
func (c Cell) WithWork(any ...Outcome) Cell {
	return c.Where(func(t Try) bool { return slices.Contains(any, t.Work) })
}

// LostUnheard returns the tries in which the servers lost the lock, and no second worker learnt of that.
func (c Cell) LostUnheard() Cell {
	return c.Where(func(t Try) bool { return t.Outcome != Broke && t.Condition != "" })
}

// Sum returns the count of the tries, and the highest of each of their numbers.
func (c Cell) Sum() (sum Tries) {
	for _, t := range c {
		sum.add(t)
	}
	return sum
}

// N counts the tries.
func (c Cell) N() int { return c.Sum().N }

// Longest returns the longest outage.
func (c Cell) Longest() time.Duration { return c.Sum().Longest }

// Worst returns the worst outcome. Without a try, it is Untested. So is a good outcome that lacks half of its evidence.
func (c Cell) Worst() Outcome {
	i := slices.IndexFunc(WorstFirst, func(o Outcome) bool { return len(c.With(o)) > 0 })
	if i < 0 || (WorstFirst[i] == Back || WorstFirst[i] == Held) && c.lacksEvidence() {
		return Untested
	}
	return WorstFirst[i]
}

// lacksEvidence reports whether the tries of a server's fault have not looked both for a second holder and at the work.
func (c Cell) lacksEvidence() bool {
	stretched := c.Where(func(t Try) bool { return t.Hold == Stretched })
	if len(stretched) == 0 {
		return false
	}
	cameTooLate := slices.ContainsFunc(stretched, func(t Tries) bool { return t.Reason == HoldEnded })
	lacksWork := c.WorstWork() == Untested && c[0].Kind != plan.WakingMaster.Name // the other hangs show that
	return cameTooLate || stretched.With(Untested).N() == stretched.N() || lacksWork
}

// Deciding returns the tries among which an outcome counts: those that look for a second holder, or else those that
// show the work.
func (c Cell) Deciding(o Outcome) Cell {
	seeking := c.Where(func(t Try) bool { return t.SeeksTwoHolders() && t.Reason != NotBare })
	switch {
	case o == Broke && len(seeking.With(Broke)) > 0:
		return seeking
	case o == Broke || o == Stuck || o == Untested:
		return c
	}
	return c.Where(func(t Try) bool { return t.Hold != Stretched || t.Work != Untested })
}

// WorstWork is like Worst for the work alone.
func (c Cell) WorstWork() Outcome {
	for _, o := range WorstFirst {
		if len(c.WithWork(o)) > 0 {
			return o
		}
	}
	return Untested
}

// Tries returns all tries of a lock.
func (l *Lock) Tries() (all Cell) {
	for _, row := range l.Rows {
		all = append(all, row.Tries...)
	}
	return all
}

// Cell returns the tries of a kind that describe the lock. A stuck fence hides what the lock did to the work, and has
// its own place in the answer. So its tries count only if they broke, or if the lock has no other.
func (l *Lock) Cell(k *plan.Kind) Cell {
	all := l.Tries().Where(func(t Try) bool { return t.Kind == k.Name })
	if len(all.Where(func(t Try) bool { return !t.StuckFence })) == 0 {
		return all
	}
	all = all.Where(func(t Try) bool { return !t.StuckFence || t.Outcome == Broke })
	for i, t := range all {
		if t.StuckFence {
			all[i].Work = Untested
		}
	}
	return all
}

// StuckFences returns the tries after which the fence of a row refused each holder.
func (c *Counts) StuckFences() Cell {
	return Cell(c.Tries).Where(func(t Try) bool { return t.StuckFence })
}

// IsStuck reports whether the work of a row stood still after a repair, for any reason.
func (c *Counts) IsStuck() bool { return c.Stuck != nil || len(Cell(c.Tries).WithWork(Stuck)) > 0 }

// Untested returns the kinds of which no try gives evidence about a lock.
func (r *Result) Untested(l *Lock) []*plan.Kind {
	return slices.DeleteFunc(r.Kinds(), func(k *plan.Kind) bool {
		return !r.HasTries() || !l.Applies(k) || l.Cell(k).Worst() != Untested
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
	case HoldEnded:
		return "the servers lost the lock, but only after the holder had finished, just before the end of its lease. Use a longer --ttl"
	case NotBare:
		return "the holder got more than a bare majority, although we had cut off the other servers" + t.Detail
	case MissedMoment:
		return "the client knew the new master before its worker asked. Use a less busy machine"
	case NoRepair:
		return "chaos could not repair its own fault"
	case Interrupted:
		return "the test was interrupted"
	}
	return "no other worker asked for the lock in time"
}
