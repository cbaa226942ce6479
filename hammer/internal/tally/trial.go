package tally

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/history"
	"lockchaos/internal/tolerance"
)

// This file gives each try of a fault its outcome.

// Outcome says how one try of a fault ended.
type Outcome string

// The outcomes.
const (
	Broke    Outcome = "broke"    // two workers had the lock, during the fault or because of it
	Stuck    Outcome = "stuck"    // nobody could work, even after the repair
	Down     Outcome = "down"     // nobody could work until we repaired the fault
	Back     Outcome = "back"     // nobody could work for a while, and then the system healed by itself
	Held     Outcome = "held"     // rivals asked in time, none got the lock wrongly, and the work went on
	Untested Outcome = "untested" // see Reason
)

// worstFirst puts Untested last, because any other try is evidence.
var worstFirst = []Outcome{Broke, Stuck, Down, Back, Held, Untested}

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
	Interrupted   Reason = "interrupted"
)

// Trial is the result of one try.
type Trial struct {
	Kind    string  `json:"kind"`
	Outcome Outcome `json:"outcome"`
	// Work is the outcome for the work alone. It differs from Outcome if the try broke.
	Work Outcome `json:"work"`
	// StuckFence is set if the work was stuck only because the fence refused each holder.
	StuckFence bool   `json:"stuck_fence,omitempty"`
	Reason     Reason `json:"reason,omitempty"`
}

// trial derives the result of a try, and its outage. end is the start of the next try, or the end of the run.
func (c *counter) trial(f *fault, end time.Duration) (Trial, period) {
	t, outage := c.workIn(f, end)
	t.Kind, t.Outcome = f.kind.Name, t.Work
	switch {
	case f.broke && t.Reason != NoEffect:
		t.Outcome, t.Reason = Broke, ""
	case t.Work == Held || t.Work == Back: // these say that the lock kept its rivals out
		t.Reason = c.doubtAbout(f, t.Work, outage)
		if t.Reason != "" {
			t.Outcome, t.Work = Untested, Untested
		}
	}
	return t, outage
}

// workIn says what became of the work during a try.
func (c *counter) workIn(f *fault, end time.Duration) (Trial, period) {
	isLast := end == c.end()
	switch {
	case !f.tookEffect():
		return Trial{Work: Untested, Reason: NoEffect}, period{}
	case isLast && c.CutShort && !c.hasWorked(c.band(f).To+c.ttl(), end):
		return Trial{Work: Untested, Reason: Interrupted}, period{}
	}
	struck := f.strike().Start.T
	gaps := c.gapsIn(f.start().T, c.recovered(f, end))
	longest := slices.MaxFunc(gaps, func(a, b period) int { return cmp.Compare(a.length(), b.length()) })
	switch {
	case c.hasStuckFence(struck, end):
		return Trial{Work: Stuck, StuckFence: true}, longest
	case isLast && c.ending.isStuck:
		return Trial{Work: Stuck}, period{c.lastWork(), end}
	case f.kind.Repaired && c.isDown(f, gaps):
		return Trial{Work: Down}, longest
	case !c.hasWorked(struck, end):
		return Trial{Work: Untested, Reason: NoRival}, longest
	case longest.length() >= c.leastOutage():
		return Trial{Work: Back}, longest
	}
	return Trial{Work: Held}, longest
}

func (c *counter) leastOutage() time.Duration { return tolerance.LeastOutage(c.ttl()) }

// isDown reports whether the work stood still when we repaired a fault. A late holder may come back as soon as a rival
// has the lock, so that rival has had no time to write.
func (c *counter) isDown(f *fault, gaps []period) bool {
	if f.kind.OfHolder && f.broke {
		return false
	}
	long := 2 * max(c.ttl(), time.Second) // a shorter gap may meet the repair by chance
	return slices.ContainsFunc(f.leadingParts(), func(p *facts.Fault) bool {
		repaired := c.r.TimeOf(p.Until(c.r))
		if p.Heal != nil {
			repaired = p.Heal.T
		}
		endsByRepair := func(gap period) bool { return gap.from+long <= repaired && repaired <= gap.to }
		return !c.hasWorked(p.Start.T, repaired) || slices.ContainsFunc(gaps, endsByRepair)
	})
}

func (c *counter) hasStuckFence(from, to time.Duration) bool {
	return slices.ContainsFunc(c.stuckFences, func(e *history.Event) bool { return from <= e.T && e.T <= to })
}

// doubtAbout says why a try without two holders is no evidence, or returns "".
func (c *counter) doubtAbout(f *fault, work Outcome, outage period) Reason {
	g := f.holder(c.lock.Grants)
	switch {
	case g == nil, !c.r.ByClaims() && g.Won == 0 && !c.r.Fleeting(g):
		return NotSeen
	case c.worksWithoutServer():
		return NoServer
	case c.isHindered(f) && !c.wasHeard(g, f.strike().Proved.T):
		return SlowMachine
	}
	window := period{f.strike().Start.T, c.holds[g.Index].EndT}
	if f.kind.OfHolder { // the lock of a dead holder must keep rivals out until it ends
		window.to = max(window.to, outage.to, g.Got()+c.ttl())
	}
	rivals := c.rivalsIn(window, g.Host)
	switch {
	case rivals == nil || c.hasSlowRivals():
		return NoRival
	case work == Back && (f.kind.Moves || f.kind.Replaces): // a client may wait for its next connection
	case !slices.ContainsFunc(rivals, func(o *facts.Op) bool { return !c.silent[o.ID] }):
		return AskedNoServer
	}
	return ""
}

// worksWithoutServer reports whether workers took turns while the only server of the lock was dead or hung.
func (c *counter) worksWithoutServer() bool {
	return c.HasOneServer && slices.ContainsFunc(c.faults, func(f *fault) bool {
		strike := f.strike()
		tookTheServer := f.kind.Replaces && f.tookEffect() && strike.Heal != nil && strike.Does(history.EndsNode, history.StopsNode)
		return tookTheServer && !f.broke && c.hasWorked(strike.Proved.T+c.ttl()/2, strike.Heal.T)
	})
}

// wasHeard reports whether a server answered a rival between a time and the end of a hold: with a vote, or a refusal.
func (c *counter) wasHeard(holder *facts.Grant, from time.Duration) bool {
	to := c.holds[holder.Index].EndT
	isVote := func(t *facts.Tenure) bool {
		return t.Set.Host != "" && t.Set.Host != holder.Host && from < t.Set.T && t.Set.T < to
	}
	isRefusal := func(o *facts.Op) bool { return o.Result() == history.Refused && from < o.Call.T && o.Ret.T < to }
	return slices.ContainsFunc(c.r.Tenures, isVote) || slices.ContainsFunc(c.lock.Acquires, isRefusal)
}

// rivalsIn returns the acquires of rivals that were under way in a period. A worker that never gets the lock is no rival.
func (c *counter) rivalsIn(in period, holder string) (all []*facts.Op) {
	for _, o := range c.lock.Acquires {
		isUnderWay := o.Call.T < in.to && (o.Ret == nil || o.Ret.T > in.from)
		if isUnderWay && o.Call.Host != holder && c.lastGrant[o.Call.Host] != nil {
			all = append(all, o)
		}
	}
	return all
}

func (c *counter) hasSlowRivals() bool { return c.usualHandover() > c.ttl()/2 }

// usualHandover returns the median time for which the lock was free before a rival took it. A rival that needs long
// for a free lock would also miss a lost one.
func (c *counter) usualHandover() time.Duration {
	var free []time.Duration
	var missed time.Duration // while one worker took the lock again and again
	for i := 1; i < len(c.lock.Grants); i++ {
		before, g := c.lock.Grants[i-1], c.lock.Grants[i]
		switch {
		case len(before.Releases) == 0:
		case g.Host == before.Host:
			missed += g.Got() - before.Releases[0].Call.T
		default:
			free = append(free, missed+g.Got()-max(before.Releases[0].Call.T, g.Call().T))
			missed = 0
		}
	}
	if free == nil {
		return 0
	}
	slices.Sort(free)
	return free[len(free)/2]
}

// findWork returns the time from the grant to the effect of each accepted write, in the order of the grants. The work
// of a holder ends where a fault stops it.
func (c *counter) findWork() (all []period) {
	for _, e := range c.r.Ledger {
		if e.Grant == nil || e.Event.Result != history.OK {
			continue
		}
		p := period{e.Grant.Got(), c.timeOfEffect(e)}
		switch {
		case c.MayOverrun && len(e.Grant.Releases) > 0 && e.Grant.Releases[0].Call.T-p.from >= c.ttl():
			p.to = p.from + c.ttl()
		case !c.r.Rules.IsWork(e.Event.Do):
			continue
		}
		for _, f := range c.faults {
			if f.struck(e.Grant) {
				p.to = min(p.to, f.start().T)
			}
		}
		all = append(all, p)
	}
	slices.SortStableFunc(all, func(a, b period) int { return cmp.Compare(a.from, b.from) })
	return all
}

func (c *counter) workAfter(t time.Duration) []period {
	return c.work[sort.Search(len(c.work), func(i int) bool { return c.work[i].from > t }):]
}

// hasWorked reports whether a write both began and was accepted in a period.
func (c *counter) hasWorked(from, to time.Duration) bool {
	return slices.ContainsFunc(c.workAfter(from), func(p period) bool { return p.to <= to })
}

func (c *counter) lastWork() (last time.Duration) {
	for _, p := range c.work {
		last = max(last, p.to)
	}
	return last
}

// recovered returns when the first work began after a fault and the hold that it met. It is at most end.
func (c *counter) recovered(f *fault, end time.Duration) time.Duration {
	over := c.band(f).To
	if g := f.holder(c.lock.Grants); g != nil {
		over = max(over, c.holds[g.Index].EndT)
	}
	if next := c.workAfter(over); len(next) > 0 {
		return min(next[0].from, end)
	}
	return end
}

// gapsIn returns the times of a period in which workers asked for the lock, and nobody worked. It returns at least one.
func (c *counter) gapsIn(from, to time.Duration) []period {
	gaps := c.between(from, to)
	for i, gap := range gaps {
		gaps[i] = c.sinceAsked(gap)
	}
	return gaps
}

// between returns the times of a period without work. The last one ends with the period, and may be empty.
func (c *counter) between(from, to time.Duration) (gaps []period) {
	for _, p := range c.work {
		if p.from >= to {
			break
		}
		if p.from > from {
			gaps = append(gaps, period{from, p.from})
		}
		from = max(from, p.to)
	}
	return append(gaps, period{min(from, to), to})
}

// sinceAsked leaves out the start of a long gap, in which all workers rested.
func (c *counter) sinceAsked(gap period) period {
	if gap.length() < c.leastOutage() {
		return gap
	}
	i := slices.IndexFunc(c.r.Ops, func(o *facts.Op) bool { return o.Call.Do == history.Acquire && (o.Ret == nil || o.Ret.T > gap.from) })
	if i >= 0 {
		gap.from = min(max(gap.from, c.asked(c.r.Ops[i])), gap.to)
	}
	return gap
}

// countTrials adds the result of each try that began, and marks in the plot where the work stood still.
func (c *counter) countTrials(n *Counts) {
	begun := slices.DeleteFunc(slices.Clone(c.faults), func(f *fault) bool { return !f.wasTried() })
	for i, f := range begun {
		end := c.end()
		if i+1 < len(begun) {
			end = begun[i+1].parts[0].Steps[0].T
		}
		t, outage := c.trial(f, end)
		group := Trials{Trial: t, N: 1, Run: c.Dir, Longest: outage.length(), Outages: []time.Duration{outage.length()}}
		if t.Reason == NoEffect {
			group.Detail = f.flaw().Fault.Proof
		}
		n.addTrials(group)
		n.LastTry = Try{f.try, t}
		if t.Work == Down || t.Work == Stuck {
			n.Plot.Standstills = append(n.Plot.Standstills, Standstill{t.Work, outage.from, outage.to})
		}
	}
}

// Try is a trial with its number in the scenario.
type Try struct {
	Number int
	Trial
}
