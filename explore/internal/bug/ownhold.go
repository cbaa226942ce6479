package bug

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/explore/internal/effect"
	"lockchaos/explore/internal/stepping"
	"lockchaos/history"
)

// Rule 1: a command changes only its own hold.
func changesOnlyItsHold(x *Failure) (all []breach) {
	for _, c := range x.ran {
		switch {
		case !x.mayFollowFromChange():
		case !x.observed:
			all = append(all, x.writesDuringOtherHold(c)...)
		case x.changesRivalsHold(c):
			all = append(all, x.trespass(c, "the lock of "+c.taker.Host))
		case x.removesLaterHold(c) && c.Name == "" && x.isCommonValue(c.Change.Owner):
			all = append(all, x.overtaken(c))
		case x.removesLaterHold(c) && c.Name == "" && strings.Contains(c.Text, c.Change.Owner):
			all = append(all, suspected(c, hitsNextHold, "arrived late, and removed a later hold of the same client with the same owner value"))
		case x.removesLaterHold(c), c.removes() && c.Call == stepping.SecondRelease && c.Name != "":
			all = append(all, x.trespass(c, "a later hold"))
		case x.removesLiveHold(c) && x.isRepeated(c): // it is its own hold
		case x.removesLiveHold(c) && c.isLate():
			all = append(all, suspected(c, hitsNextHold, "ran after that call had returned, and removed a lock on which its client relied"))
		case x.removesLiveHold(c):
			all = append(all, suspected(c, removesLock, "removed the lock while its client relied on it"))
		case x.is(checker.SilentReacquire) && x.citesChange(c) && !c.acquires():
			all = append(all, suspected(c, retakesLock, "took the lock anew after another client had had it, and %s was not told", c.Host))
		}
	}
	switch x.ID {
	case checker.ForeignRelease:
		all = append(all, breach{fact: ignoresOwner, call: string(history.Release), words: x.finding(), vague: true})
	case checker.ForeignExtend:
		all = append(all, breach{fact: ignoresOwner, call: string(history.Extend), words: x.finding(), vague: true})
	case checker.SilentReacquire:
		retake := lastOf(x.ran, func(c *command) bool { return c.Kind == effect.Took && !c.acquires() })
		all = append(all, breach{fact: retakesLock, step: retake, words: x.finding()})
	case checker.SharedOwner:
		all = append(all, x.asFound(isShared))
	}
	return all
}

// changesRivalsHold reports whether a command has changed a lock that somebody else had taken. An acquire may replace
// what is left of a hold that has ended.
func (x *Failure) changesRivalsHold(c *command) bool {
	if c.taker == nil {
		return false
	}
	h := x.holdOf(c.taker.Op)
	hasEnded := h != nil && happened(h.grant, c.After) && !h.isLive(c.After, c.RanAt)
	takesOver := hasEnded && c.acquires() && c.Kind == effect.Took && !x.citesChange(c)
	ofOtherThread := c.removes() && c.Name != "" && c.Op != 0 && c.taker.Host != c.Host
	return c.taker.Client != c.Client && !takesOver || ofOtherThread
}

// trespass returns the breach of a command that has changed a hold which is not its own.
func (x *Failure) trespass(c *command, victim string) breach {
	b := suspected(c, ignoresOwner, "%s %s", c.verb(), victim)
	if read := x.readBefore(c); read != nil {
		b.fact = checksTooEarly
		b.words += fmt.Sprintf(". The call had sent %s before, as a separate command", read.title())
		if c.removes() && read.hasRead(c.Change.Owner) {
			b.words += ". The key had the same value at both"
		}
	}
	return b
}

// hitsUnseenOwner returns the breach of a command that ran during a later hold of its client.
// Use it when the trace has no owner values.
func hitsUnseenOwner(c *command, words string) breach {
	b := suspected(c, hitsNextHold, "%s", words)
	b.ownerUnseen = c.job() == string(history.Release)
	return b
}

func (x *Failure) overtaken(c *command) breach {
	b := hitsUnseenOwner(c, "arrived after the next acquire of the same client")
	if read := x.readBefore(c); read != nil {
		b.words += fmt.Sprintf(". The call had run %s before that acquire", read.title())
	}
	return b
}

// isCommonValue reports whether two clients have taken the lock with this value. The owner may then be in another key.
func (t *Trace) isCommonValue(value string) bool {
	clients := map[int]bool{}
	for _, c := range t.writes {
		if c.Kind == effect.Took && c.Change.Owner == value {
			clients[c.Client] = true
		}
	}
	return len(clients) > 1
}

// hasRead reports whether a read has found this owner in the key.
func (read *command) hasRead(owner string) bool {
	return read.Met != nil && owner != "" && read.Met.Owner == owner
}

// readBefore returns the last read of a call before one of its commands, or nil.
func (t *Trace) readBefore(c *command) *command {
	return lastOf(t.commands[:slices.Index(t.commands, c)], func(o *command) bool {
		reads := !o.Writes && o.Name != "WATCH" && !strings.HasSuffix(o.Name, "SUBSCRIBE")
		return reads && o.Op == c.Op && o.Op != 0
	})
}

func (x *Failure) removesLaterHold(c *command) bool {
	return c.removes() && c.taker != nil && (x.isOvertaken(c) || c.taker.SentAt > c.SentAt)
}

// isOvertaken reports whether the client has called an acquire while a command was on its way.
func (t *Trace) isOvertaken(c *command) bool {
	return slices.ContainsFunc(t.events[min(c.Sent, c.After):c.After], func(e history.Event) bool {
		return e.Kind == history.Call && e.Do == history.Acquire && t.client(e.Host) == c.Client
	})
}

// removesLiveHold reports whether a thread of the client still uses the lock that a command removes, or is about to.
func (x *Failure) removesLiveHold(c *command) bool {
	return c.removes() && !x.precedesParties(c) && slices.ContainsFunc(x.holds, func(h *hold) bool {
		if h.client != c.Client || !happened(h.call, c.After) || h.givenUp(c.After) {
			return false
		}
		retakes := func(o *command) bool { return o.Op == h.grant.Op && o.Node == c.Node && o.ranAfter(c) }
		tellsHolder := c.endsAs(history.Gone) && c.answer.Grant == h.grant.Op && !x.isCopy(c)
		return !tellsHolder && !slices.ContainsFunc(x.writes, retakes)
	})
}

// precedesParties reports whether a command ran before any holder of the finding asked for the lock.
func (x *Failure) precedesParties(c *command) bool {
	return len(x.parties) > 0 && !slices.ContainsFunc(x.parties, func(h *hold) bool { return happened(h.call, c.After) })
}

// mayHaveEndedHold reports whether a release can be the reason of a hold that ended early, if no log shows its effect.
// A hold that needs renewals may have expired instead. Then only a late or repeated release after a fresh renewal counts.
func (x *Failure) mayHaveEndedHold(c *command) bool {
	if !c.releases() || c.Idle || !x.is(checker.DoubleGrant, checker.EarlyLoss, checker.RefusedHolder) {
		return false
	}
	h := x.unrenewed()
	if h == nil {
		return true
	}
	last := x.lastRenewal(h, nil)
	followsRenewal := last != nil && last.Ran && !last.Idle && !x.leaseIsOver(h, last.SentAt) && c.ranAfter(last)
	return followsRenewal && (c.isLate() || x.ranBefore(c))
}

// writesDuringOtherHold is the rule for a lock whose holders the server's log does not show. Only the test can tell
// whether the command had an effect.
func (x *Failure) writesDuringOtherHold(c *command) []breach {
	if rival := x.extendsBeside(c); rival != nil {
		b := x.writeDuring(rival, c)
		b.suspect = false // its success is the failure, and a muted statement keeps its reply
		b.was = ignoresHolder.row().name
		return []breach{b}
	}
	if !x.mayHaveEndedHold(c) {
		return nil
	}
	duringHold := len(x.parties) > 0 && happened(x.parties[0].grant, c.After) && !x.parties[0].hasRunOut(c.After, c.RanAt)
	switch {
	case c.isLate() && x.isOvertaken(c):
		return []breach{x.overtaken(c)}
	case x.releasesAgain(c):
	case c.Call == stepping.SecondRelease, c.Call == history.Leave && duringHold:
		return []breach{suspected(c, removesLock, "%s. Then %s", x.fate(c), x.finding())}
	case !duringHold:
	case x.Can.Read, x.parties[0].client != c.Client && (x.Can.Permits <= 1 || c.endsAs(history.Gone)):
		return []breach{x.writeDuring(x.parties[0], c)}
	case c.endsAs(history.Gone):
		return []breach{hitsUnseenOwner(c, "ran during another hold of the same client")}
	}
	return nil
}

func (x *Failure) writeDuring(h *hold, c *command) breach {
	b := suspected(c, ignoresOwner, "%s while %s had the lock", x.fate(c), h.host)
	if read := x.readBefore(c); read != nil && read.After < h.grant.Seq {
		b.was = x.identify(b).Name
		b.fact = checksTooEarly
		b.words += fmt.Sprintf(". The call had run %s before %s got it", read.title(), h.host)
	}
	return b
}

// extendsBeside returns the hold of the only rightful holder, if a command has extended an older hold that was over.
func (x *Failure) extendsBeside(c *command) *hold {
	if c.Call != history.Extend || c.Idle || !c.endsAs(history.OK) || !x.isUnprotected() || x.Can.Read || x.Can.Permits > 1 {
		return nil
	}
	own := x.holdOf(c.answer.Grant)
	return lastOf(x.parties, func(h *hold) bool {
		return slices.Contains(x.parties, own) && own.grant.Seq < h.grant.Seq && !own.isLive(h.grant.Seq, h.grant.T) && h.isLive(c.After, c.RanAt)
	})
}
