package tally

import (
	"cmp"
	"fmt"
	"slices"

	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
	"lockchaos/history"
	"lockchaos/internal/duration"
)

// This file says why a run proves less than it should.

// givenUp returns the step at which the runner gave up the run, or nil.
func (c *counter) givenUp() *history.Event {
	if i := slices.IndexFunc(c.r.Faults, func(f *facts.Fault) bool { return f.ID == history.Deadline }); i >= 0 {
		return c.r.Faults[i].Steps[0]
	}
	return nil
}

// StuckLeases is the time without a grant that makes a lock stuck. A slow run may reach its deadline in a shorter
// outage. The runner gives up a run after twelve leases.
const StuckLeases = 9

// stuck says for how long nobody got the lock at the end of a run that was given up, or returns "". starved is set
// if a busy machine may be the reason: the timeouts of a library can then fail each acquire.
func (c *counter) stuck() (words string, starved bool) {
	end, grants := c.givenUp(), c.lock.Grants
	if end == nil || len(grants) == 0 || c.CutShort { // a lock that never worked is not set up
		return "", false
	}
	last := grants[len(grants)-1].Got()
	for _, e := range c.lock.Resource.Writes { // long work is no outage
		last = max(last, e.Call.T)
	}
	if end.T-last <= StuckLeases*c.History.Header.TTL {
		return "", false
	}
	words = fmt.Sprintf("nobody got the lock from %s on, until the run was given up %s later", duration.Seconds(last), duration.Seconds(end.T-last))
	if stalled := c.stalled(last, end.T); stalled > (end.T-last)/10 {
		return fmt.Sprintf("%s. The busy machine kept a process waiting for %s of that", words, duration.Seconds(stalled)), true
	}
	return words, false
}

// gap says why a run proves less than it should, or returns "".
func (c *counter) gap(n *Counts) string {
	if i := slices.IndexFunc(c.History.Events, func(e history.Event) bool { return e.Kind == history.Shortage }); i >= 0 {
		return c.History.Events[i].Text
	}
	switch x := c.lock.Resource; {
	case n.Holders == oracle.AnswerUnknown || n.Data == oracle.AnswerUnknown:
		return "Porcupine gave up"
	case c.CutShort:
		return ""
	case n.Added == 0:
		return "the resource accepted no write: " + slices.Concat(c.Verdict.Reasons, []string{"nobody wrote"})[0]
	case x.Final == nil || len(x.Accepted) == 0:
		return "the log of the resource is missing"
	case x.Final.Value != x.Accepted[len(x.Accepted)-1].Event.Value && !x.Expires:
		return "the final value of the resource differs from its last write"
	}
	for _, f := range c.faults {
		switch e := f.flaw(); {
		case e == nil:
		case f.failedAtEnd(e):
			return fmt.Sprintf("%s did not end as it should: %s", One(f.kind.Noun), e.Fault.Proof)
		case e.Fault.Step != history.FaultMissed:
			return fmt.Sprintf("%s had no proven effect: %s", One(f.kind.Noun), cmp.Or(e.Fault.Proof, "nothing was observed"))
		case n.Stuck == nil: // a stuck lock has no holder to wait for
			return fmt.Sprintf("%s had found no holder when the run was given up, at %s", One(f.kind.Noun), duration.Seconds(e.T))
		}
	}
	return ""
}
