package tally

import (
	"cmp"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/text/lists"
)

// This file counts the scripted trials of a verdict.

// WorstFirst puts Untested last, because any other trial is evidence.
var WorstFirst = []trial.Outcome{trial.Broke, trial.Stuck, trial.Down, trial.Back, trial.Held, trial.Untested}

// Trial has what alike trials have in common. trial.Scripted explains most fields.
type Trial struct {
	Kind       string        `json:"kind"`
	Outcome    trial.Outcome `json:"outcome"`
	Work       trial.Outcome `json:"work"`
	Hold       trial.Hold    `json:"hold,omitempty"`
	StuckFence bool          `json:"stuck_fence,omitempty"`
	LockLost   bool          `json:"lock_lost,omitempty"`
	Reason     trial.Reason  `json:"reason,omitempty"`
	Disturbed  bool          `json:"disturbed,omitempty"`
	// Condition is a sentence that says what a trial needed besides its fault to break the lock, or "". With LockLost, it
	// says why there was no second holder.
	Condition string `json:"condition,omitempty"`
	// IsSearched is set for a run that has confirmed a search.
	IsSearched bool `json:"searched,omitempty"`
}

// SeeksTwoHolders reports whether the trial gives a second holder the time to appear.
func (t Trial) SeeksTwoHolders() bool {
	k := KindNamed(t.Kind)
	return t.Hold != trial.Usual || k.Lasts() || t.Outcome == trial.Broke || k == catalogue.LateCommand
}

// ShowsWork reports whether the trial has measured the whole outage. A stretched hold that has kept the other workers out
// may have hidden a part of it.
func (t Trial) ShowsWork() bool {
	return t.Work != trial.Untested && (t.Hold != trial.Stretched || t.Outcome != trial.Back)
}

// NumberedTrial is a trial with its number in the scenario.
type NumberedTrial struct {
	Number int
	Trial
}

func trialOf(k *catalogue.Fault, s *trial.Scripted) Trial {
	t := Trial{Kind: k.Name, Outcome: s.Outcome, Work: s.Work, Hold: s.Hold, StuckFence: s.StuckFence, LockLost: s.LockLost, Reason: s.Reason, Disturbed: s.Disturbed}
	if k.OfHolder { // the checker cannot know that of a fault that never began
		t.Hold = ""
	}
	switch {
	case s.LockLost:
		t.Condition = "A server gave the lock to a second worker, whose client missed the reply. Only that key kept the others out."
	case (k == catalogue.Crash || k == catalogue.ReturningMaster) && s.Hold == trial.Usual && s.AfterRepair && s.Outcome == trial.Broke:
		t.Condition = "Only if the machine comes back while a client still waits for it."
	}
	return t
}

func (c *counter) countTrials() {
	for _, x := range c.Verdict.Trials {
		k := plan.KindOf(x)
		if x.Scripted == nil || k == nil {
			continue
		}
		if row := c.rowOfViolation(x); row != k { // each row gets its half
			broken, stopped := *x.Scripted, *x.Scripted
			broken.Work, broken.Counted, stopped.Outcome = trial.Untested, 0, stopped.Work
			x.Scripted = &broken
			c.countTrial(row, x)
			x.Scripted = &stopped
		}
		c.countTrial(k, x)
	}
}

// rowOfViolation keeps two holders after the return of a dead master from hiding the outage of its death.
func (c *counter) rowOfViolation(t trial.Trial) *catalogue.Fault {
	k := plan.KindOf(t)
	isDeath := k == catalogue.Crash || k == catalogue.CrashWithSettings
	if isDeath && t.Scripted != nil && t.AfterRepair && c.Scenario.Lock.Topology().Sentinels > 0 {
		return catalogue.ReturningMaster
	}
	return k
}

func (c *counter) countTrial(k *catalogue.Fault, x trial.Trial) {
	n := c.counts
	t := Trials{
		Trial: trialOf(k, x.Scripted), N: 1, Longest: x.Counted, Outages: []time.Duration{}, Unanswered: x.Unanswered, Stalled: x.Stalled,
		WaitedForLease: x.WaitedForLease, ShutOut: x.ShutOut, Saw: x.Saw, Hung: x.Hung, Causes: x.Causes,
		Meanwhile: x.Meanwhile, Errors: x.Errors, Run: c.Dir, Exhibit: c.Evidence.OfTrial(x),
	}
	switch {
	case t.Work != trial.Untested:
		t.Outages = append(t.Outages, t.Longest)
	case t.Reason == trial.NoEffect:
		t.Detail = x.Flaw
	case x.FollowsOverrun:
		t.Detail = ". The work had outlasted its lease, so another worker had the lock already: use a shorter --work, or a longer --ttl"
	}
	n.addTrials(t)
	n.LastTrial = NumberedTrial{x.Number, t.Trial}
	if x.TookEffect && t.SeeksTwoHolders() {
		n.countFault(k.Name, x.Scripted)
	}
	if t.StuckFence {
		return
	}
	n.Outages[t.Kind] = max(n.Outages[t.Kind], t.Longest)
	if t.Longest > n.Outage.Length {
		n.Outage = Outage{t.Longest, t.Kind}
	}
}

func (c *Counts) countFault(kind string, s *trial.Scripted) {
	hasBroken := s.Outcome == trial.Broke
	c.Faults[kind]++
	if hasBroken {
		c.Broken[kind]++
	}
	if s.Disturbed || s.Reason == trial.SlowMachine {
		c.Hindered[kind]++
	}
	if s.Disturbed && hasBroken {
		c.HinderedBroken[kind]++
	}
}

// trialNumbered returns a trial of the verdict, or an empty one.
func (c *counter) trialNumbered(number int) trial.Trial {
	return lists.Find(c.Verdict.Trials, func(t trial.Trial) bool { return t.Number == number })
}

// kindOf returns the row of a trial of the verdict.
func (c *counter) kindOf(number int) *catalogue.Fault {
	t := c.trialNumbered(number)
	return cmp.Or(c.rowOfViolation(t), KindNamed(cmp.Or(t.Label, "fault")))
}
