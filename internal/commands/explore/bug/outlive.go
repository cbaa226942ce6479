package bug

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/effect"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
)

// Rule 3: nothing outlives its hold. A failed acquire, a dead client and a release leave no lock and no renewals.
func nothingOutlivesItsHold(x *Failure) (all []breach) {
	for _, c := range x.ran {
		if x.mayBlock(c) && !c.endsAs(history.OK) {
			all = append(all, x.leftByAcquire(c)...)
		}
	}
	if x.isBlockage() && !x.sleptThrough() {
		all = slices.Concat(all, x.leftByDeath(), x.leftByCall())
	}
	if x.isBlockage() || x.Hangs() && x.waitsAtServer() {
		all = append(all, x.leftInSession()...)
	}
	if c := x.renewalAfterRelease(); c != nil {
		words := "the client of " + c.Host + " sent a renewal for a hold whose release had returned"
		all = append(all, breach{fact: outlivesRelease, step: c, words: words, was: nameOf(string(history.Release), leavesLock)})
	}
	if release := x.idleRelease(); release != nil && x.Hangs() && x.waitsAtServer() {
		words := x.tellCall(x.returns[release.Op]) + ". The lock stayed, and " + x.Headline()
		all = append(all, breach{fact: leavesLock, call: string(history.Release), step: x.mainCommand(release.Op), words: words, decisive: true, was: x.formerNameOfIdleRelease()})
	}
	return all
}

// waitsAtServer reports whether the call of a hang is an acquire whose last command the server has not answered.
func (x *Failure) waitsAtServer() bool {
	last := lastOf(x.commands, func(c *command) bool { return c.Op == x.events[x.Events[0]-1].Op })
	return last != nil && last.acquires() && last.Blocked && last.Replied == 0
}

// mayBlock reports whether a command of an acquire that has returned may have taken the lock that keeps others out.
func (x *Failure) mayBlock(c *command) bool {
	if !c.acquires() || c.answer == nil {
		return false
	}
	removesIt := func(o *command) bool {
		isInCall := o.Op == c.Op && !o.isLate()
		isInBackground := o.Op == 0 && o.Client == c.Client && o.RanAt-c.answer.T <= x.limits.Slow
		return o.taker == c && o.removes() && (isInCall || isInBackground)
	}
	mayStay := (c.Change != nil && !c.removes() || c.isUnanswered()) && !slices.ContainsFunc(x.writes, removesIt)
	return mayStay && x.isBlockage() && !x.sleptThrough() && x.concernsLeftover(c)
}

// concernsLeftover reports whether a command belongs to the key of an orphan, as far as the record tells. The test of a
// suspect cannot decide that: it also confirms a command that only gave the occasion.
func (x *Failure) concernsLeftover(c *command) bool {
	if !x.is(checker.Orphan) || c.isUnsure {
		return true
	}
	isTake := func(e *history.Event) bool { return e.Kind == history.Record && e.Change.How == history.ChangeSet }
	take := x.cites(isTake)
	if take == nil {
		take = x.last(func(e *history.Event) bool { return isTake(e) && e.Node == c.Node && e.T <= x.At })
	}
	return take != nil && take.Node == c.Node && slices.ContainsFunc(x.writes, func(o *command) bool {
		return o.Op == c.Op && o.Node == c.Node && o.UpTo >= take.Seq
	})
}

// endsFree reports whether the record shows that no server had the lock at the end of the evidence.
func (x *Failure) endsFree() bool {
	isTaken := func(node string) bool { return x.holderOn(node, x.events[x.end-1]) != "" }
	return x.records != nil && !slices.ContainsFunc(stepping.NodeNames, isTaken)
}

func (x *Failure) leftByAcquire(c *command) []breach {
	did := "ran"
	if c.SetsLease() {
		did = "took the lock"
	}
	left := func(f fact, circumstance string) []breach {
		return []breach{suspected(c, f, "%s, but the call %s%s", did, outcome(c.answer), circumstance)}
	}
	switch {
	case slices.ContainsFunc(x.Hits, func(h stepping.Hit) bool { return h.Kind == stepping.Cancel && h.Op == c.Op }):
		return left(outlivesCancel, " after it was cancelled")
	case c.isUnanswered():
		return left(outlivesError, " without the reply")
	case x.isCopy(c):
		return nil
	case x.hitBy(stepping.Lag):
		return left(outlivesLag, " while the replica lagged")
	case x.failedOrSlow(c) && !c.endsAs(history.Refused):
		return left(outlivesError, " after a late reply")
	}
	return left(dropsGrant, "")
}

// sentAfter returns the first command that a host has sent after its exit, or nil. exit may be nil.
func (t *Trace) sentAfter(exit *history.Event) *command {
	// A dead host in a kept process is only cut off. It still sends commands, but they never run.
	return lists.Find(t.commands, func(c *command) bool { return exit != nil && c.Host == exit.Host && c.SentAt > exit.T && c.Ran })
}

// leftByDeath reports a host that has died while it had or wanted the lock.
func (x *Failure) leftByDeath() []breach {
	exit := x.last(isExit)
	failsByItself := x.lastingError() != nil && (x.records == nil || x.staysFree()) || lacksScript(x, breach{})
	hasOtherReason := x.records == nil && len(x.openFaults(x.harmEnds())) > 0 // only a record could tell them apart
	isOtherFault := func(h stepping.Hit) bool { return h.Kind != stepping.Death && h.Kind != stepping.Switch }
	isUnproven := x.endsFree() && slices.ContainsFunc(x.Hits, isOtherFault) // a place in a queue would also block without it
	if exit == nil || failsByItself || hasOtherReason || isUnproven || x.endedWithSessions(x.client(exit.Host), x.end) {
		return nil
	}
	if c := x.sentAfter(exit); c != nil {
		return []breach{{fact: outlivesProgram, step: c, words: "the program of " + exit.Host + " ended, but its process went on sending commands for the lock"}}
	}
	tookOver := x.last(func(e *history.Event) bool { return isGrant(e) && e.Seq > exit.Seq && e.T <= x.At }) != nil
	call := x.last(func(e *history.Event) bool {
		return e.Host == exit.Host && e.Kind == history.Call && (e.Do == history.Acquire || e.Do == history.Release)
	})
	isCleared := tookOver && (x.records != nil || x.idleRelease() != nil) // otherwise it may keep a permit, or a place in a queue
	if isCleared || call == nil || call.Do == history.Release && x.returns[call.Op] != nil {
		return nil
	}
	role, moment := "dead-holder", "after"
	switch {
	case call.Wait > 0 && x.returns[call.Op] == nil:
		role = "dead-waiter"
	case call.Mode == history.ModeRead:
		role = "dead-reader"
	}
	if x.returns[call.Op] == nil {
		moment = "during"
	}
	words := fmt.Sprintf("%s died %s its %s. Others were still kept out %s later, although we had asked for %s",
		exit.Host, moment, call.Do, duration.Rounded(x.events[x.end-1].T-exit.T), duration.Rounded(x.ttl))
	return []breach{{fact: blocksOthers, call: role, words: words}}
}

// leftByCall reports the call after which the lock has stayed.
func (x *Failure) leftByCall() []breach {
	left := breach{fact: leavesLock}
	e := x.cites(func(e *history.Event) bool { return e.T == x.At && e.Do != "" })
	switch release := x.idleRelease(); {
	case release != nil:
		e, left.was = release, x.formerNameOfIdleRelease()
	case e == nil, !x.is(checker.Orphan, checker.Wedge), x.is(checker.Wedge) && x.endsFree(), x.lastingError() != nil:
		return nil
	case x.returns[e.Op] == nil, x.mayBeBystander(e):
		return []breach{{fact: leavesLock, call: string(e.Do), words: x.Headline(), vague: true}}
	}
	left.call, left.step = string(e.Do), x.mainCommand(e.Op)
	left.answer = x.returns[e.Op]
	left.words = x.tellCall(left.answer) + ". The lock stayed"
	return []breach{left}
}

// formerNameOfIdleRelease returns Identity.Was for a release that has left a lock without a record.
func (x *Failure) formerNameOfIdleRelease() string {
	switch {
	case x.Hangs():
		return neverReturns.row().name
	case x.is(checker.Wedge):
		return nameOf(string(history.Acquire), leavesLock)
	}
	return failsWhileFree.row().name
}

// mayBeBystander reports whether the call at the start of a blockage may have no part in it. An acquire may be only the
// first victim. Without a record, a later call that met a fault may have left the lock.
func (x *Failure) mayBeBystander(e *history.Event) bool {
	hitsLaterCall := func(h stepping.Hit) bool { return h.Op > e.Op }
	if x.records == nil {
		return e.Do == history.Acquire || slices.ContainsFunc(x.Hits, hitsLaterCall)
	}
	return e.Do == history.Acquire && e.Kind == history.Call
}

// idleRelease returns the release before a blockage, if no log shows the lock, but its replies show that it changed nothing.
func (x *Failure) idleRelease() *history.Event {
	h := lastOf(x.holds, func(h *hold) bool { return h.grant.T <= x.At })
	if x.records != nil || h == nil || h.release == nil || x.returns[h.release.Op] == nil {
		return nil
	}
	wasHit := slices.ContainsFunc(x.Hits, func(hit stepping.Hit) bool { return hit.Op == h.release.Op })
	result := x.returns[h.release.Op].Result
	failedAfterFault := result != history.OK && result != history.Gone && x.hasFault()
	if wasHit || failedAfterFault || !h.isLive(h.release.Seq-1, h.release.T) || !x.changedNothing(h.release.Op) {
		return nil
	}
	return h.release
}

// renewalAfterRelease returns a renewal for a released hold that has kept the lock taken, or that came in place of
// the renewal for a live hold.
func (x *Failure) renewalAfterRelease() *command {
	starved := x.unrenewed()
	return lists.Find(x.commands, func(c *command) bool {
		blocks := x.is(checker.Wedge) && c.SentAt > x.At
		replaces := starved != nil && c.Client == starved.client && c.SentAt > starved.grant.T
		return c.renews && (blocks || replaces) && x.namesOnlyReleased(c)
	})
}

func (t *Trace) namesOnlyReleased(c *command) (names bool) {
	for _, h := range t.holds {
		extendsIt := c.Kind == effect.Extended && c.taker != nil && c.taker.Op == h.grant.Op && h.grant.Owner == ""
		if !happened(h.grant, c.Sent) || !c.namesOwner(h.grant.Owner) && !extendsIt {
			continue
		}
		released := h.release != nil && t.returns[h.release.Op] != nil && t.returns[h.release.Op].T < c.SentAt
		if !released {
			return false
		}
		names = true
	}
	return names
}

// namesOwner reports whether a command has an owner value, perhaps with a suffix such as ":write".
func (c *command) namesOwner(owner string) bool {
	return owner != "" && (strings.Contains(c.Text+" ", owner+" ") || strings.Contains(c.Text, owner+":"))
}
