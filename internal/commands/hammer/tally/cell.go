package tally

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/checker/diagnosis"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
)

// This file sums up the trials of one kind of fault.

// Trials stands for the trials of a row that had the same result.
type Trials struct {
	Trial
	N int `json:"n"`
	// Longest is the longest outage, and Outages has that of each of the first trials. Unanswered is the longest time
	// in which the servers gave a worker no proper answer.
	Longest    time.Duration   `json:"longest"`
	Outages    []time.Duration `json:"outages"`
	Unanswered time.Duration   `json:"unanswered,omitempty"`
	// Stalled is the highest sum of stalls in the time that decided one of them.
	Stalled time.Duration `json:"stalled,omitempty"`
	// ShutOut is set if the work was down, and a worker did no job from the strike to the repair.
	ShutOut bool `json:"shut_out,omitempty"`
	// Saw says what the client gave a worker that was still late at the repair. Hung is set if a call had waited for most
	// of the fault then, without an error.
	Saw  string `json:"saw,omitempty"`
	Hung bool   `json:"hung,omitempty"`
	// Meanwhile and Errors are as in trial.Scripted, for the worst trial. Results up to 0.12.0 lack them.
	Meanwhile *trial.Grants       `json:"meanwhile,omitempty"`
	Errors    []trial.CommonError `json:"errors,omitempty"`
	// Causes has each cause of an outage once.
	Causes []diagnosis.Diagnosis `json:"causes,omitempty"`
	// WaitedForLease is as in trial.Scripted.
	WaitedForLease bool `json:"waited_for_lease,omitempty"`
	// Run is the folder of the worst trial, or of the first that broke. Detail is what the first fault has reported.
	Run    string `json:"run"`
	Detail string `json:"detail,omitempty"`
	// Exhibit shows the trial of Run. It is nil if an incident is the evidence.
	Exhibit *evidence.Exhibit `json:"exhibit,omitempty"`
}

const mostOutages = 50

// addTrials reports whether the counts now refer to the run of the new trials.
func (c *Counts) addTrials(more Trials) (keep bool) {
	i := slices.IndexFunc(c.Trials, func(old Trials) bool { return old.Trial == more.Trial })
	if i < 0 {
		c.Trials = append(c.Trials, more)
		return true
	}
	c.Trials[i].add(more)
	return c.Trials[i].Run == more.Run
}

// WorstTrials returns the entry that gives a cell its number. The cell must not be empty.
func (c Cell) WorstTrials() Trials {
	return slices.MaxFunc(c, func(a, b Trials) int { return cmp.Compare(a.Longest, b.Longest) })
}

func (t *Trials) add(more Trials) {
	if more.Meanwhile != nil && (t.Meanwhile == nil || more.Longest > t.Longest) {
		t.Meanwhile = more.Meanwhile
	}
	if more.Errors != nil && (t.Errors == nil || more.Longest > t.Longest) {
		t.Errors = more.Errors
	}
	if more.Outcome != trial.Broke && more.Longest > t.Longest { // an incident is the evidence of a trial that broke
		t.Run, t.Exhibit = more.Run, more.Exhibit
		t.Causes = withCauses(more.Causes, t.Causes) // their numbers then fit the exhibit
	}
	t.N += more.N
	t.Detail = cmp.Or(t.Detail, more.Detail)
	t.Longest = max(t.Longest, more.Longest)
	t.Unanswered = max(t.Unanswered, more.Unanswered)
	t.Stalled = max(t.Stalled, more.Stalled)
	t.ShutOut = t.ShutOut || more.ShutOut
	if t.Saw == "" {
		t.Saw, t.Hung = more.Saw, more.Hung
	}
	t.Causes = withCauses(t.Causes, more.Causes)
	t.WaitedForLease = t.WaitedForLease || more.WaitedForLease
	t.Outages = append(slices.Clip(t.Outages), more.Outages...)
	t.Outages = t.Outages[:min(len(t.Outages), mostOutages)]
}

// Cell is a set of trials.
type Cell []Trials

// Where returns the trials that fit.
func (c Cell) Where(fits func(Trial) bool) Cell {
	return slices.DeleteFunc(slices.Clone(c), func(t Trials) bool { return !fits(t.Trial) })
}

// With returns the trials with an outcome.
func (c Cell) With(o trial.Outcome) Cell {
	return c.Where(func(t Trial) bool { return t.Outcome == o })
}

// WithWork returns the trials in which the work had one of these outcomes, whether they broke or not.
func (c Cell) WithWork(any ...trial.Outcome) Cell {
	return c.Where(func(t Trial) bool { return slices.Contains(any, t.Work) })
}

// LockLost returns the trials in which the servers lost the lock, and no second worker learnt of that.
func (c Cell) LockLost() Cell {
	return c.Where(func(t Trial) bool { return t.LockLost })
}

// Sum returns the count of the trials, and the highest of each of their numbers.
func (c Cell) Sum() (sum Trials) {
	for _, t := range c {
		sum.add(t)
	}
	return sum
}

// N counts the trials.
func (c Cell) N() int { return c.Sum().N }

// Longest returns the longest outage.
func (c Cell) Longest() time.Duration { return c.Sum().Longest }

// Worst returns the worst outcome. Without a trial, it is Untested. So is a good outcome that lacks half of its evidence.
func (c Cell) Worst() trial.Outcome {
	i := slices.IndexFunc(WorstFirst, func(o trial.Outcome) bool { return len(c.With(o)) > 0 })
	if i < 0 || (WorstFirst[i] == trial.Back || WorstFirst[i] == trial.Held) && c.lacksEvidence() {
		return trial.Untested
	}
	return WorstFirst[i]
}

// lacksEvidence reports whether the trials of a server's fault have not looked both for a second holder and at the work.
func (c Cell) lacksEvidence() bool {
	stretched := c.Where(func(t Trial) bool { return t.Hold == trial.Stretched })
	if len(stretched) == 0 {
		return false
	}
	cameTooLate := slices.ContainsFunc(stretched, func(t Trials) bool { return t.Reason == trial.HoldEnded })
	lacksWork := len(c.Where(Trial.ShowsWork)) == 0 && !KindNamed(c[0].Kind).IsMomentOfAnother() // the trials of that fault show the work
	return cameTooLate || stretched.With(trial.Untested).N() == stretched.N() || lacksWork
}

// Deciding returns the trials among which an outcome counts: those that look for a second holder, or else those that
// show the work.
func (c Cell) Deciding(o trial.Outcome) Cell {
	seeking := c.Where(func(t Trial) bool { return t.SeeksTwoHolders() && t.Reason != trial.NotBare })
	switch {
	case o == trial.Broke && len(seeking.With(trial.Broke)) > 0:
		return seeking
	case o == trial.Broke || o == trial.Stuck || o == trial.Untested:
		return c
	}
	return c.Where(func(t Trial) bool { return t.Hold != trial.Stretched || t.Work != trial.Untested })
}

// WorstWork is like Worst for the work alone.
func (c Cell) WorstWork() trial.Outcome {
	return cmp.Or(lists.Find(WorstFirst, func(o trial.Outcome) bool { return len(c.WithWork(o)) > 0 }), trial.Untested)
}

// Trials returns all trials that describe a lock.
func (l *Lock) Trials() Cell {
	return Cell(lists.FlatMap(l.Rows, func(row *Row) Cell { return row.Trials })).withoutRepeated()
}

// Cell returns the trials of a kind that describe the lock. A stuck fence hides what the lock did to the work, and has
// its own place in the answer. So its trials count only if they broke, or if the lock has no other.
func (l *Lock) Cell(k *catalogue.Fault) Cell {
	var all Cell
	for _, row := range l.Rows {
		for i := range row.Trials { // An answer asks for thousands of cells, so this copies no other trial.
			if row.Trials[i].Kind == k.Name {
				all = append(all, row.Trials[i])
			}
		}
	}
	all = all.withoutRepeated()
	if !slices.ContainsFunc(all, func(t Trials) bool { return !t.StuckFence }) {
		return all
	}
	all = slices.DeleteFunc(all, func(t Trials) bool { return t.StuckFence && t.Outcome != trial.Broke })
	for i, t := range all {
		if t.StuckFence {
			all[i].Work = trial.Untested
		}
	}
	return all
}

// StuckFences returns the trials after which the fence of a row refused each holder.
func (c *Counts) StuckFences() Cell {
	return Cell(c.Trials).Where(func(t Trial) bool { return t.StuckFence })
}

// IsStuck reports whether the work of a row stood still after a repair, for any reason.
func (c *Counts) IsStuck() bool {
	return c.Stuck != nil || len(Cell(c.Trials).WithWork(trial.Stuck)) > 0
}

// Untested returns the kinds of which no trial gives evidence about a lock.
func (r *Result) Untested(l *Lock) []*catalogue.Fault {
	return lists.Where(r.KindsOn(l), l.isUntested)
}

// isUntested is false for a variant whose row already has two holders, because no trial of it could make that worse.
func (l *Lock) isUntested(k *catalogue.Fault) bool {
	return l.Cell(k).Worst() == trial.Untested && !(k.SharesRow() && l.Cell(k.Of).Worst() == trial.Broke)
}

// Explain words why the first untested trial of a cell is untested.
func (c Cell) Explain() string {
	untested := c.With(trial.Untested)
	if len(untested) == 0 {
		return "the test ended before this fault"
	}
	switch t := untested[0]; t.Reason {
	case trial.NoEffect:
		if t.Detail == "" {
			return "the fault had no proven effect"
		}
		return "the fault had no proven effect (" + t.Detail + ")"
	case trial.NotSeen:
		return "no server showed the lock of the holder"
	case trial.NoServer:
		return "the lock's key is not on the server under test"
	case trial.AskedNoServer:
		return "the other workers gave up or waited without asking a server, as with a file lock or a pause after a refusal. Turn that off for the test"
	case trial.SlowMachine:
		if t.Disturbed {
			return "this machine stalled for up to " + duration.Seconds(untested.Sum().Stalled) + ", which could have changed the outcome. Use a less busy machine, or a longer --ttl"
		}
		return "the server restarted so slowly that no other worker could ask for the lock in time. Use a longer --ttl"
	case trial.HoldEnded:
		return "the servers lost the lock, but only after the holder had finished, just before the end of its lease. Use a longer --ttl"
	case trial.NotBare:
		return "the holder got more than a bare majority, although we had partitioned it from the other servers" + t.Detail
	case trial.MissedMoment:
		return "the client knew the new master before its worker asked. Use a less busy machine"
	case trial.NoRepair:
		return "chaos could not repair its own fault"
	case trial.Interrupted:
		return "the test was interrupted"
	}
	return "no other worker asked for the lock in time"
}
