package tally

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
)

// This file says why a run proves less than it should.

// OnTooFewServers explains a lock with votes that nobody got, because its requests reached no majority of the servers.
func OnTooFewServers(r *facts.Run) string {
	servers := map[string]bool{}
	for _, t := range r.Tenures {
		servers[t.Node] = true
	}
	if len(servers) == 0 || len(servers) >= r.Quorum() {
		return ""
	}
	return fmt.Sprintf(". Only %s ever had its key, and it needs %d servers. Check that each of its clients has another address",
		plural.List(slices.Sorted(maps.Keys(servers)), "and"), r.Quorum())
}

// gap says why a run proves less than it should, or returns "".
func (c *analyser) gap(n *Counts) string {
	if e := c.shortage(); e != nil {
		return e.Text
	}
	switch x := c.lock.Resource; {
	case n.Holders == oracle.AnswerUnknown || n.Data == oracle.AnswerUnknown:
		return "Porcupine gave up"
	case c.CutShort:
		return ""
	case n.Added == 0 && c.outlastsEachLease() && c.r.History.Header.System == locks.External:
		return fmt.Sprintf("no worker wrote, because --work outlasted each lease of %s. Use a shorter --work, or a longer --ttl. If the lock renews itself, "+
			"say so in your adapter: pass a function lost to the kit, or declare silent_loss for a block", duration.Exact(c.ttl()))
	case n.Added == 0 && c.outlastsEachLease():
		return fmt.Sprintf("no worker wrote, because --work outlasted each lease of %s. Use a shorter --work, a longer --ttl, or a lock that renews its lease, "+
			"such as single:watchdog=true", duration.Exact(c.ttl()))
	case n.Added == 0:
		return "the resource accepted no write: " + slices.Concat(c.Verdict.Reasons, []string{"nobody wrote"})[0] + OnTooFewServers(c.r) + c.onLastError()
	case x.Final == nil || len(x.Accepted) == 0:
		return "the log of the resource is missing"
	case x.Final.Value != x.Accepted[len(x.Accepted)-1].Event.Value && !x.Expires:
		return "the final value of the resource differs from its last write"
	case !c.r.ByClaims() && !c.r.Kept(c.lock.Name):
		return "no server ever showed the lock"
	case c.worksWithoutServer():
		return "workers got the lock while its only server was away, so the lock is not on that server"
	case !c.isOnUsersServer() && c.move() == nil && c.hasSlowRivals():
		return fmt.Sprintf("the free lock usually waited %s for a rival, so no rival asked in time", duration.Seconds(c.usualHandover()))
	}
	for _, f := range c.faults {
		isHarmless := c.isRandom && c.givenUp() == nil // other faults often hide the end, and each worker has worked again
		if e := f.failedEnd(); e != nil && !isHarmless {
			return fmt.Sprintf("%s did not end as it should: %s", One(f.kind.Noun), cmp.Or(e.Fault.Proof, "nothing was observed"))
		}
	}
	return ""
}
