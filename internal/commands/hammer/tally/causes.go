package tally

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/faults"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
)

// This file says why two workers had the lock among random faults. They overlap, so no single one explains an incident.

func newCause(name, row, about string) *plan.Kind {
	return &plan.Kind{Name: name, Row: row, Noun: row, About: about}
}

// The causes.
var (
	PausedHolder = newCause("paused-holder", "the holder was paused", "A worker was paused after it had checked its lease, and then used the data.")
	LateRequest  = newCause("late-request", "its read or write came late", "A request of the holder reached the database after the lease had ended.")
	LostLease    = newCause("lost-lease", "its lease ended unnoticed", "A fault delayed an acquire, or kept a renewal away, and the worker went on.")
	LostLock     = newCause("lost-lock", "a server lost the lock", "A server came back without the lock, or a replica without it took over.")
	EarlyExpiry  = newCause("early-expiry", "a server's clock was wrong", "The lock expired on a server before its lease was over.")
	SplitBrain   = newCause("two-masters", "two masters", "The old master still ran while a new one gave the lock.")
	LateCommand  = newCause("late-command", "a late command removed the lock", "A delayed command of an earlier try removed the lock of a later one.")
	ClientBug    = newCause("client-bug", "a bug of the client", "A client removed or took the lock of another worker.")
	Unexplained  = newCause("unexplained", "for an unknown reason", "The record of the servers does not show why.")
)

// Causes returns the kinds of incident of a hammer with random faults, in the order of an answer.
func Causes() []*plan.Kind {
	return []*plan.Kind{PausedHolder, LateRequest, LostLease, LostLock, EarlyExpiry, SplitBrain, LateCommand, ClientBug, FalseClaim, Overrun, Stall, Unexplained}
}

// randomCause groups the overlaps of one cause that follow each other closely.
func (c *analyser) randomCause(p pair, hold facts.Interval, episodes periods) cause {
	why := cause{episode: slices.IndexFunc(episodes, func(e period) bool { return e.To >= p.rival.Got() })}
	if _, _, bothValid := facts.Overlap(p.first.Promise, p.rival.Promise); bothValid {
		why.kind = c.whyTwoLeases(p)
	} else {
		why.kind = c.whyNoLease(p, hold)
	}
	return why
}

// doubleGrant returns the checker's finding about a pair, or an empty one.
func (c *analyser) doubleGrant(p pair) checker.Finding {
	for _, f := range c.Verdict.Findings {
		if f.ID == checker.DoubleGrant && slices.Contains(f.Grants, p.first.ID()) && slices.Contains(f.Grants, p.rival.ID()) {
			return f
		}
	}
	return checker.Finding{}
}

func (c *analyser) whyTwoLeases(p pair) *plan.Kind {
	f := c.doubleGrant(p)
	from, to := min(p.first.Called(), p.rival.Called()), p.rival.Returned()
	hasEnded := func(node string) bool { return c.r.LastOf([]string{history.EndsNode}, from, to, node) != nil }
	switch {
	case f.Cause == checker.CauseStaleMessage:
		return LateCommand
	case f.Blame == checker.BlameLibrary:
		return ClientBug
	case f.Cause == checker.CauseEarlyExpiry:
		return EarlyExpiry
	case c.hasSplitBrain(p) && !hasEnded(nodeOf(p.first)), f.Cause == checker.CauseSplit:
		return SplitBrain
	case f.Cause == checker.CauseStateLoss, c.r.LastOf(facts.StateLoss, from, to, "") != nil:
		return LostLock
	case c.r.ByClaims() && c.r.LastOf(facts.ClockFaults, from, to, "") != nil:
		return EarlyExpiry
	}
	return Unexplained
}

// whyNoLease is for an overlap in which a worker had no valid lease.
func (c *analyser) whyNoLease(p pair, hold facts.Interval) *plan.Kind {
	g := p.first
	delayed := func(fits func(*facts.Fault) bool) bool {
		return slices.ContainsFunc(c.r.Faults, func(f *facts.Fault) bool { return fits(f) && f.Acted(c.r, p.rival.Called(), hold.End) })
	}
	hasLongWork := c.mayOverrun && outage.MayOverrun(hold.EndT-hold.StartT, c.ttl()) && len(g.Extends) == 0
	switch own := c.lateByItself(g, hold, p.rival.Got()).kind; {
	case c.claimsFalsely(p.rival, p.rival.Got()), own == FalseClaim && !g.Held():
		return FalseClaim
	case delayed(func(f *facts.Fault) bool { return f.Stops(g.Host) }):
		return PausedHolder
	case delayed(func(f *facts.Fault) bool { return slices.Contains(f.Targets, g.Host+">"+cluster.Resource) }):
		return LateRequest
	case own != Overrun || hasLongWork || c.activeFault(g.Called(), p.rival.Returned()) == nil:
		return own
	}
	return LostLease
}

// randomStory tells what both workers did, and which faults were active.
func (c *analyser) randomStory(x *conflict) string {
	words := fmt.Sprintf("%s got the lock while %s still worked without a valid lease", x.rival.Host, x.first.Host)
	if _, _, bothValid := facts.Overlap(x.first.Promise, x.rival.Promise); bothValid {
		words = fmt.Sprintf("%s got the lock while the lease of %s was still valid", x.rival.Host, x.first.Host)
	} else if !x.rival.Held() {
		words = fmt.Sprintf("%s was told that it had the lock, while %s had it", x.rival.Host, x.first.Host)
	}
	return words + c.activeWords(c.takenAt(x.first), x.rival.Got()) + ". " + c.outcome(x)
}

// takenAt returns when the servers gave a grant. Its reply may have come much later.
func (c *analyser) takenAt(g *facts.Grant) time.Duration {
	if g.Won == 0 {
		return g.Got()
	}
	return min(g.Got(), c.r.TimeOf(g.Won))
}

// faultsBetween returns the random faults that acted in a period, the latest first.
func (c *analyser) faultsBetween(from, to time.Duration) []*fault {
	all := slices.DeleteFunc(slices.Clone(c.faults), func(f *fault) bool { return !c.actedBetween(f, from, to) })
	slices.SortStableFunc(all, func(a, b *fault) int { return cmp.Compare(c.band(b).To, c.band(a).To) })
	return all
}

// activeWords returns ". Active faults: …" to append to a sentence, or "" if no fault was active.
func (c *analyser) activeWords(from, to time.Duration) string {
	const most = 3
	var nouns []string
	for _, f := range c.faultsBetween(from, to) {
		if noun := nounOf(f.parts[0]); !slices.Contains(nouns, noun) {
			nouns = append(nouns, noun)
		}
	}
	if len(nouns) > most {
		nouns = append(nouns[:most], fmt.Sprint(len(nouns)-most, " more"))
	}
	if nouns == nil {
		return ""
	}
	return ". Active faults: " + plural.List(nouns, "and")
}

func nounOf(f *facts.Fault) string {
	k, _ := faults.Find(f.Name)
	if f.Start == nil || f.Targets == nil {
		return k.Noun
	}
	switch by := f.Start.Fault.By; {
	case by != 0:
		there, back := "forward", "back"
		if by < 0 {
			there, back = back, there
		}
		return fmt.Sprintf("a jump of the wall clock of %s (%s %s, later %s)", f.Targets[0], duration.Seconds(by.Abs()), there, back)
	case len(f.Targets) == 1:
		return k.Noun + " (" + strings.Replace(f.Targets[0], ">", " to ", 1) + ")"
	case len(f.Targets) > 1 && !k.Link():
		return k.Noun + " (" + plural.List(f.Targets, "and") + ")"
	case len(f.Targets) > 1:
		return k.Noun + " on " + plural.Count(len(f.Targets), "link")
	}
	return k.Noun
}
