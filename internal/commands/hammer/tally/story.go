package tally

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
	"lockchaos/workloads"
)

// story tells an incident in two sentences: how it came about, and what became of the data.
func (c *analyser) story(x *conflict) string {
	slow := x.first
	if x.rival == nil {
		return c.outcome(x)
	}
	if c.isRandom {
		return c.randomStory(x)
	}
	if !x.kind.OfHolder || x.kind == plan.HolderCrash {
		return c.twoHolders(x) + ". " + c.outcome(x)
	}
	how := "was paused"
	if x.kind == plan.LateWrite {
		how = "sent a write that was delayed"
	}
	told := fmt.Sprintf("%s %s, checked its lease, and %s. ", slow.Host, c.read(slow), how)
	switch last := c.lastEntry(slow); {
	case x.wrong != nil && x.wrong.Grant == slow && x.lost < c.harm(x.wrong):
		return told + "It then " + c.wrote(x.wrong) + ". A later write of another worker undid some of that damage."
	case x.wrong != nil && x.wrong.Grant == slow:
		return told + "It then " + c.wrote(x.wrong) + "."
	case x.wrong == nil && last.Event.Result != history.OK:
		return told + "Others got the lock meanwhile, and its write was refused."
	case x.wrong == nil:
		return told + "Others got the lock meanwhile, but no write made the data wrong."
	}
	return told + c.outcome(x)
}

// twoHolders says how two workers came to have the lock, without a full stop.
func (c *analyser) twoHolders(x *conflict) string {
	first, rival := x.first.Host, x.rival.Host
	both := fmt.Sprintf("%s got the lock while the lease of %s was still valid", rival, first)
	hasSplitBrain := c.hasSplitBrain(x.pair)
	if hasSplitBrain {
		both = fmt.Sprintf("two masters gave the lock at once: %s to %s, and %s to %s", nodeOf(x.first), first, nodeOf(x.rival), rival)
	}
	if hasSplitBrain && c.r.LastOf([]string{history.EndsNode}, x.first.Returned(), x.rival.Returned(), nodeOf(x.first)) != nil {
		both = fmt.Sprintf("the new master %s gave the lock to %s while the lease of %s was still valid", nodeOf(x.rival), rival, first)
	}
	late := fmt.Sprintf("%s got the lock while %s still worked after its lease", rival, first)
	switch {
	case x.kind == plan.HolderCrash:
		return fmt.Sprintf("%s got the lock before %s died", rival, first)
	case x.fault != nil && !(x.first.Held() && x.rival.Held()):
		return fmt.Sprintf("%s, and %s and %s worked at once without a lease from the servers", c.struckServer(x.fault), first, rival)
	case x.fault != nil && !x.first.PromisedAt(x.rival.Returned()):
		return c.struckServer(x.fault) + ", and " + late
	case x.fault != nil:
		return c.struckServer(x.fault) + ", and " + both
	case x.kind == NoFault:
		return "No server had failed, and " + both
	case x.kind == Unseen:
		return fmt.Sprintf("%s was told that it had the lock, while %s still had it", rival, first)
	case x.kind == FalseClaim:
		return fmt.Sprintf("%s and %s worked at once, and the client of %s claimed a lease that no server had given", first, rival, x.holder.Host)
	case x.kind == Overrun:
		return late
	case hasSplitBrain:
		return "The master was replaced without a fault, and " + both
	}
	return fmt.Sprintf("This machine kept a process waiting for %s, and %s", duration.Seconds(c.stalled(x.first.Call().T, x.to)), late)
}

// struckServer says what a fault did to a server.
func (c *analyser) struckServer(f *fault) string {
	if f.kind.Moves {
		return "There was " + One(f.kind.Noun)
	}
	if f.kind == plan.Partition {
		return "The network split"
	}
	server := "A server"
	if targets := f.strike().Targets; len(targets) > 0 && f.kind != plan.Delay {
		server = "The server " + targets[0]
	}
	return server + " " + f.kind.Did
}

func (c *analyser) outcome(x *conflict) string {
	if x.wrong == nil {
		return "No write made the data wrong."
	}
	g := x.wrong.Grant
	return fmt.Sprintf("%s %s, and %s.", g.Host, c.read(g), c.wrote(x.wrong))
}

func (c *analyser) isCounter() bool { return c.r.Rules.Name == workloads.Default().Name }

func (c *analyser) read(g *facts.Grant) string {
	if !c.isCounter() || len(g.Reads) == 0 || g.Reads[0].Ret == nil {
		return "read"
	}
	return fmt.Sprintf("read %d", g.Reads[0].Ret.Value)
}

func (c *analyser) wrote(e *facts.Entry) string {
	if words := c.brokenRule(e.Event); words != "" {
		return "wrote: " + words
	}
	return fmt.Sprintf("wrote %d, although the value was already %d", c.r.Rules.Shown(e.Event.Value), c.r.Rules.Shown(e.Event.Before))
}

// lastEntry returns the last operation of a grant that has worked.
func (c *analyser) lastEntry(g *facts.Grant) *facts.Entry {
	for _, e := range slices.Backward(c.r.Ledger) {
		if e.Grant == g {
			return e
		}
	}
	return &facts.Entry{Event: &history.Event{Result: history.OK}}
}

// stalled returns the longest time that one process has waited for a processor, within a period.
func (c *analyser) stalled(from, to time.Duration) (longest time.Duration) {
	waits := map[string]time.Duration{}
	for _, e := range c.r.StallsIn(from+1, to+c.r.Tolerance.StallLag-1) {
		waits[e.Host+e.Node] += time.Duration(e.Value)
		longest = max(longest, waits[e.Host+e.Node])
	}
	return longest
}
