package tally

import (
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/history"
)

// This file gives each try of a fault its outcome.

// Outcome says how one try of a fault ended.
type Outcome string

// The outcomes.
const (
	Broke    Outcome = "broke"    // two workers had the lock, during the fault or because of it
	Stuck    Outcome = "stuck"    // nobody could work, even after the repair
	Down     Outcome = "down"     // a worker was still late when we repaired the fault
	Back     Outcome = "back"     // jobs were late for a while, and then the system healed by itself
	Held     Outcome = "held"     // rivals asked in time, none got the lock wrongly, and the work went on
	Untested Outcome = "untested" // see Reason
)

// WorstFirst puts Untested last, because any other try is evidence.
var WorstFirst = []Outcome{Broke, Stuck, Down, slow, partlyDown, Back, Held, Untested}

// NeedsRepair reports whether only our repair has ended the outage.
func (o Outcome) NeedsRepair() bool { return o == Down || o == slow }

// Hold says how long the holder worked whose server failed. It is empty for other tries, and before Method 3.
type Hold string

// The holds.
const (
	Stretched Hold = "stretched" // for most of its lease, so that a second holder can appear
	Usual     Hold = "usual"     // for the user's own time, so that the outage is true
)

// Reason says why a try is Untested.
type Reason string

// The reasons.
const (
	NoEffect      Reason = "no-effect"       // the fault had no proven effect
	NotSeen       Reason = "not-seen"        // no server showed the lock of the holder
	NoServer      Reason = "no-server"       // the lock was given without its only server
	NoRival       Reason = "no-rival"        // no rival asked in time
	AskedNoServer Reason = "asked-no-server" // the clients of the rivals kept them out without a request
	SlowMachine   Reason = "slow-machine"    // this machine left the rivals no time
	HoldEnded     Reason = "hold-ended"      // the fault took the lock only after the holder had finished
	NotBare       Reason = "not-bare"        // the holder had more servers than a bare majority
	MissedMoment  Reason = "missed-moment"   // the holder asked only when its client knew the new master
	NoRepair      Reason = "no-repair"       // our own repair failed
	Interrupted   Reason = "interrupted"
)

// Try is the result of one try.
type Try struct {
	Kind    string  `json:"kind"`
	Outcome Outcome `json:"outcome"`
	// Work is the outcome for the work alone. It differs from Outcome if the try broke, or if its hold hid the outage.
	Work Outcome `json:"work"`
	Hold Hold    `json:"hold,omitempty"`
	// StuckFence is set if the work was stuck only because the fence refused each holder.
	StuckFence bool   `json:"stuck_fence,omitempty"`
	Reason     Reason `json:"reason,omitempty"`
	// Condition is a sentence that says what a try needed besides its fault to break the lock, or "". If the try did not
	// break, it says why the servers lost the lock without a second holder.
	Condition string `json:"condition,omitempty"`
}

// SeeksTwoHolders reports whether the try gives a second holder the time to appear.
func (t Try) SeeksTwoHolders() bool {
	k := KindNamed(t.Kind)
	return t.Hold != Usual || k.Lasts() || k == plan.LateCommand
}

// try derives the result of a try. end is the start of the next try, or the end of the run.
func (c *analyser) try(f *fault, end time.Duration) (Tries, period) {
	t, late := c.workIn(f, end)
	t.Kind, t.Hold, t.Outcome = f.kind.Name, f.hold(), t.Work
	t.N, t.Run = 1, c.Dir
	if f.kind == plan.LaggingCrash && t.Hold == Stretched && t.Work == Down && !t.Hung { // we repair it after the first rival
		t.Work, t.Outcome, t.ShutOut, t.Saw = Back, Back, false, ""
	}
	isHidden := t.Work != Stuck && c.hidesOutage(f)
	if isHidden && t.Work != Untested {
		t.Outcome = Held
	}
	switch {
	case f.broke && t.Reason != NoEffect:
		t.Outcome, t.Reason = Broke, ""
		if f.kind == plan.Crash && f.hold() == Usual && t.Work == Down {
			t.Condition = "Only if the machine comes back while a client still waits for it."
		}
	case t.Outcome == Held || t.Outcome == Back: // these say that the lock kept its rivals out
		t.Reason = c.doubtAbout(f, t.Work, late)
		if t.Reason == "" && c.wasLostUnheard(f) {
			t.Condition = "A server gave the lock to a second worker, whose client missed the reply. Only that key kept the others out."
		}
	}
	if t.Reason != "" {
		t.Outcome = Untested
	}
	if t.Reason == NotBare && c.followsOverrun(f) {
		t.Detail = ". The work had outlasted its lease, so another worker had the lock already: use a shorter --work, or a longer --ttl"
	}
	if t.Reason != "" || isHidden {
		t = Tries{Try: t.Try, N: t.N, Run: t.Run, Detail: t.Detail, Outages: []time.Duration{}}
		t.Work = Untested
		return t, period{}
	}
	t.Outages = []time.Duration{t.Longest}
	return t, late
}

// followsOverrun reports whether the last release before a fault came after the end of its lease.
func (c *analyser) followsOverrun(f *fault) bool {
	for _, o := range slices.Backward(c.r.Ops) {
		if o.Call.Do == history.Release && o.Ret != nil && o.Ret.Seq < f.start().Seq {
			return o.Result() == history.Gone
		}
	}
	return false
}

// hidesOutage reports whether a stretched hold may have kept workers waiting who would otherwise have met the fault. In
// a round of its own, a try shows its outage if the hold kept nobody out, or if workers never came back.
func (c *analyser) hidesOutage(f *fault) bool {
	return f.hold() == Stretched && !(f.kind.HasWatchedRound() && (f.broke || c.hasStrandedWorker()))
}

// doubtAbout says why a try without two holders is no evidence, or returns "".
func (c *analyser) doubtAbout(f *fault, work Outcome, late period) Reason {
	g := f.holder(c.lock.Grants)
	switch {
	case g == nil, !c.r.ByClaims() && g.Won == 0 && !c.r.Fleeting(g):
		return NotSeen
	case c.worksWithoutServer():
		return NoServer
	case !f.seeksTwoHolders(), f.hold() == Usual && !f.kind.Leads: // the stretched try looks for a second holder
		return ""
	case c.isHindered(f) && !c.wasHeard(g, f.strike().Proved.T):
		return SlowMachine
	case !f.kind.OfHolder && c.wasLostAfterHold(g):
		return HoldEnded
	case f.kind.Prepares() && !f.kind.Alone && c.r.Quorum() > 1 && g.Servers() > c.r.Quorum():
		return NotBare
	}
	if c.hasMissedOldMaster(f, g) {
		return MissedMoment
	}
	window := period{From: max(f.strike().Start.T, g.Got()), To: c.holds[g.Index].EndT}
	if f.kind.OfHolder { // the lock of a dead holder must keep rivals out until it ends
		window.To = max(window.To, late.To, g.Got()+c.ttl())
	}
	rivals := c.rivalsIn(window, g.Host)
	switch {
	case rivals == nil || c.hasSlowRivals():
		return NoRival
	case work != Held && (f.kind.Moves || f.kind.Replaces): // a client may wait for its next connection
	case !slices.ContainsFunc(rivals, func(o *facts.Op) bool { return !c.silent[o.ID] }):
		return AskedNoServer
	}
	return ""
}

// hasMissedOldMaster reports whether the acquire that should meet a promotion went straight to the new master.
func (c *analyser) hasMissedOldMaster(f *fault, g *facts.Grant) bool {
	const straight = 125 * time.Millisecond
	strike := f.strike()
	isAimed := f.kind.Leads && f.kind != plan.LateCommand && g.Call().Seq > strike.Proved.Seq
	hasTried := slices.ContainsFunc(c.lock.Acquires, func(o *facts.Op) bool { return strike.Proved.Seq < o.Call.Seq && o.Call.Seq < g.Call().Seq })
	isOnOldMaster := func(t *facts.Tenure) bool { return slices.Contains(strike.Targets, t.Node) && !facts.ByNobody(t.Set) }
	return isAimed && !hasTried && g.Acquire.Took() < straight && !slices.ContainsFunc(g.Tenures, isOnOldMaster)
}

// wasLostAfterHold reports whether a rival got the lock within the lease of a holder, whose release had reached no
// server. A longer hold would have met that rival.
func (c *analyser) wasLostAfterHold(g *facts.Grant) bool {
	next := slices.Index(c.lock.Grants, g) + 1
	if next == len(c.lock.Grants) || g.Released() || g.Session() || c.r.ByClaims() {
		return false
	}
	isInLease := c.lock.Grants[next].Got() < g.Call().T+c.ttl()-c.r.Tolerance.Resumed
	return isInLease && !slices.ContainsFunc(g.Tenures, (*facts.Tenure).RemovedByHost)
}

// wasLostUnheard reports whether a rival had the key at the end of a hold, without knowing it.
// It is false for Redlock, where one key is only a vote.
func (c *analyser) wasLostUnheard(f *fault) bool {
	g := f.holder(c.lock.Grants)
	end := min(c.holds[g.Index].EndT, g.Call().T+c.ttl()-c.r.Tolerance.Resumed)
	return c.r.Quorum() <= 1 && !c.r.ByClaims() && !f.kind.OfHolder && slices.ContainsFunc(c.r.Tenures, func(t *facts.Tenure) bool {
		isRivals := t.Set.Host != "" && t.Set.Host != g.Host && len(t.Grants) == 0
		return isRivals && g.Got() < t.Set.T && t.Set.T < end && (t.End == nil || t.End.T > end)
	})
}

// worksWithoutServer reports whether workers took turns while the only server of the lock was dead or hung.
func (c *analyser) worksWithoutServer() bool {
	return c.HasOneServer && slices.ContainsFunc(c.faults, func(f *fault) bool {
		strike := f.strike()
		tookTheServer := f.kind.Replaces && f.tookEffect() && strike.Heal != nil && strike.Does(history.EndsNode, history.StopsNode)
		return tookTheServer && !f.broke && c.hasWorked(strike.Proved.T+c.ttl()/2, strike.Heal.T)
	})
}

// wasHeard reports whether a server answered a rival between a time and the end of a hold: with a vote, or a refusal.
func (c *analyser) wasHeard(holder *facts.Grant, from time.Duration) bool {
	to := c.holds[holder.Index].EndT
	isVote := func(t *facts.Tenure) bool {
		return t.Set.Host != "" && t.Set.Host != holder.Host && from < t.Set.T && t.Set.T < to
	}
	isRefusal := func(o *facts.Op) bool { return o.Result() == history.Refused && from < o.Call.T && o.Ret.T < to }
	return slices.ContainsFunc(c.r.Tenures, isVote) || slices.ContainsFunc(c.lock.Acquires, isRefusal)
}

// rivalsIn returns the acquires of rivals that were under way in a period. A worker that never gets the lock is no rival.
func (c *analyser) rivalsIn(in period, holder string) (all []*facts.Op) {
	for _, o := range c.lock.Acquires {
		isUnderWay := o.Call.T < in.To && (o.Ret == nil || o.Ret.T > in.From)
		if isUnderWay && o.Call.Host != holder && c.lastGrant[o.Call.Host] != nil {
			all = append(all, o)
		}
	}
	return all
}

func (c *analyser) hasSlowRivals() bool { return !c.hasFixedTurns() && c.usualHandover() > c.ttl()/2 }

func (c *analyser) hasFixedTurns() bool { return len(c.faults) > 0 && c.faults[0].kind.Leads }

// usualHandover returns the median time for which the lock was free before a rival took it. A rival that needs long
// for a free lock would also miss a lost one.
func (c *analyser) usualHandover() time.Duration {
	var free []time.Duration
	var missed []period // while one worker took the lock again and again
	wanted := c.firstTries()
	for i := 1; i < len(c.lock.Grants); i++ {
		before, g := c.lock.Grants[i-1], c.lock.Grants[i]
		switch {
		case len(before.Releases) == 0, c.activeFault(before.Returned(), g.Returned()) != nil, c.stayedTaken(before.Releases[0], g):
			missed = nil
		case g.Host == before.Host:
			missed = append(missed, period{From: before.Releases[0].Call.T, To: g.Got()})
		default:
			sum := g.Got() - max(before.Releases[0].Call.T, g.Call().T)
			for _, p := range missed {
				sum += max(0, p.To-max(p.From, wanted[g.Acquire]))
			}
			free, missed = append(free, sum), nil
		}
	}
	return outage.Median(free)
}

// stayedTaken reports whether a release failed, and a worker was then refused before the next grant.
func (c *analyser) stayedTaken(release *facts.Op, next *facts.Grant) bool {
	return release.Result() != history.OK && slices.ContainsFunc(c.lock.Acquires, func(o *facts.Op) bool {
		return o.Result() == history.Refused && release.Call.Seq < o.Call.Seq && o.Call.Seq < next.Call().Seq
	})
}

// firstTries returns for each successful acquire when its worker began to ask, after its last grant.
func (c *analyser) firstTries() map[*facts.Op]time.Duration {
	all, asking := map[*facts.Op]time.Duration{}, map[string]time.Duration{}
	for _, o := range c.lock.Acquires {
		if _, isAsking := asking[o.Call.Host]; !isAsking {
			asking[o.Call.Host] = o.Call.T
		}
		if o.Result() == history.OK {
			all[o] = asking[o.Call.Host]
			delete(asking, o.Call.Host)
		}
	}
	return all
}

// tries yields each try that began, with the start of the next one or the end of the run.
func (c *analyser) tries(yield func(*fault, time.Duration) bool) {
	begun := slices.DeleteFunc(slices.Clone(c.faults), func(f *fault) bool { return !f.wasTried() })
	for i, f := range begun {
		end := c.end()
		if i+1 < len(begun) {
			end = c.beginOf(begun[i+1])
		}
		if !yield(f, end) {
			return
		}
	}
}

// beginOf returns when a try began. A stretched hold keeps the rivals waiting even before its fault strikes.
func (c *analyser) beginOf(f *fault) time.Duration {
	first := f.parts[0].Steps[0].T
	if f.hold() == Stretched && f.tookEffect() && !c.isRandom {
		if g := f.holder(c.lock.Grants); g != nil {
			return min(first, g.Got())
		}
	}
	return first
}

// countTries adds the result of each try, and marks in the plot where the work was down or stuck.
func (c *analyser) countTries(n *Counts) {
	for f, end := range c.tries {
		t, late := c.try(f, end)
		t.Exhibit = c.exhibitOfTry(f, t.Try, late)
		n.addTries(t)
		n.LastTry = NumberedTry{f.try, t.Try}
		if t.Work == Down || t.Work == Stuck {
			n.Plot.Downtimes = append(n.Plot.Downtimes, Downtime{t.Work, late.From, late.To})
		}
		if t.StuckFence {
			continue
		}
		n.Outages[t.Kind] = max(n.Outages[t.Kind], t.Longest)
		if t.Longest > n.Outage.Length {
			n.Outage = Outage{t.Longest, t.Kind}
		}
	}
}

// NumberedTry is a try with its number in the scenario.
type NumberedTry struct {
	Number int
	Try
}
