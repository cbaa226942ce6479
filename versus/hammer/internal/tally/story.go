package tally

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/history"
	"lockchaos/versus/internal/plan"
	"lockchaos/workloads"
)

// story tells an incident in two sentences: how it came about, and what became of the data.
func (c *counter) story(x *clash) string {
	slow := c.r.Grants[x.slow.Grant]
	if x.fault == nil || !x.fault.kind.OfHolder {
		return c.twoHolders(x) + c.outcome(x)
	}
	how := "was paused"
	if x.fault.kind == plan.LateWrite {
		how = "sent a write that was held up"
	}
	told := fmt.Sprintf("%s %s, checked its lease, and %s. ", slow.Host, c.read(slow), how)
	switch last := c.lastEntry(slow); {
	case x.wrong != nil && x.wrong.Grant == slow && x.lost < c.harm(x.wrong):
		return told + "It then " + c.wrote(x.wrong) + ", and a rival's write raised the value again."
	case x.wrong != nil && x.wrong.Grant == slow:
		return told + "It then " + c.wrote(x.wrong) + "."
	case x.wrong == nil && last.Event.Result != history.OK:
		return told + "Others got the lock meanwhile, and its write was refused."
	case x.wrong == nil:
		return told + "Others got the lock meanwhile, but no write made the data wrong."
	}
	return told + c.outcome(x)
}

func (c *counter) twoHolders(x *clash) string {
	if x.rival == nil {
		return ""
	}
	slow := c.r.Grants[x.slow.Grant]
	both := fmt.Sprintf("%s got the lock while %s still worked as a holder", c.r.Grants[x.rival.Grant].Host, slow.Host)
	switch stalled := c.stalled(x.slow.StartT, x.slow.EndT); {
	case x.fault != nil && x.fault.Heal != nil && x.rival.Start < facts.Pos(x.fault.Heal):
		return fmt.Sprintf("During a %s, %s. ", x.fault.kind.Noun, both)
	case x.fault != nil:
		return fmt.Sprintf("After a %s, %s. ", x.fault.kind.Noun, both)
	case stalled > c.r.Tolerance.Busy:
		return fmt.Sprintf("The busy machine kept a process waiting for %s, and %s. ", Seconds(stalled), both)
	}
	return both + ". "
}

func (c *counter) outcome(x *clash) string {
	if x.wrong == nil {
		return "No write made the data wrong."
	}
	g := x.wrong.Grant
	return fmt.Sprintf("%s %s, and %s.", g.Host, c.read(g), c.wrote(x.wrong))
}

func (c *counter) isCounter() bool { return c.r.Rules.Name == workloads.Default().Name }

func (c *counter) read(g *facts.Grant) string {
	if !c.isCounter() || len(g.Reads) == 0 || g.Reads[0].Ret == nil {
		return "read"
	}
	return fmt.Sprintf("read %d", g.Reads[0].Ret.Value)
}

func (c *counter) wrote(e *facts.Entry) string {
	if words := c.brokenRule(e.Event); words != "" {
		return "wrote: " + words
	}
	return fmt.Sprintf("wrote %d over %d", c.r.Rules.Shown(e.Event.Value), c.r.Rules.Shown(e.Event.Before))
}

// lastEntry returns the last operation of a grant that has worked.
func (c *counter) lastEntry(g *facts.Grant) *facts.Entry {
	for _, e := range slices.Backward(c.r.Ledger) {
		if e.Grant == g {
			return e
		}
	}
	return &facts.Entry{Event: &history.Event{Result: history.OK}}
}

// stalled returns the longest time that one process has waited for a processor, within a period.
func (c *counter) stalled(from, to time.Duration) (longest time.Duration) {
	waits := map[string]time.Duration{}
	for _, e := range c.r.Stalls {
		if e.T > from && e.T < to+c.r.Tolerance.StallLag {
			waits[e.Host+e.Node] += time.Duration(e.Value)
			longest = max(longest, waits[e.Host+e.Node])
		}
	}
	return longest
}
