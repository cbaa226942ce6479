package bug

import (
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/effect"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
)

// whose tells the holds apart that a command can change.
type whose int

const (
	nobodys   whose = iota
	anothers        // of a rival, or a later one with another owner value
	sameOwner       // a later one of its client, with the same owner value
	unseenOwn       // a later one of its client, whose owner value the trace lacks
	itsOwn          // its client still relies on it
)

// meeting is the hold that a command has changed, although it had no right to.
type meeting struct {
	whose
	words string // what the command did
	rival *hold  // set if only the replies tell that it ran during this hold
	was   string // see Identity
}

// met returns the hold that a command has met. The server's record tells it. Without one, the replies show which hold
// was live, and a test must confirm the effect.
func (x *Failure) met(c *command) meeting {
	switch {
	case !x.mayFollowFromChange():
		return meeting{}
	case c.isUnsure:
		return x.metByReplies(c)
	case x.changesRivalsHold(c):
		return meeting{whose: anothers, words: verbs[c.Kind] + " the lock of " + c.taker.Host}
	case !c.removes():
		return meeting{}
	}
	isLater, isScript := c.taker != nil && (x.isOvertaken(c) || c.taker.SentAt > c.SentAt), c.Name == ""
	switch {
	case isLater && isScript && x.removesOldValue(c):
		return meeting{}
	case isLater && isScript && x.isCommonValue(c.Change.Owner):
		return x.overtaken(c)
	case isLater && isScript && strings.Contains(c.Text, c.Change.Owner):
		return meeting{whose: sameOwner, words: "arrived late, and removed a later hold of the same client with the same owner value"}
	case isLater, c.Call == stepping.SecondRelease && !isScript:
		return meeting{whose: anothers, words: "removed a later hold"}
	case x.isReliedOn(c):
		return meeting{whose: itsOwn, words: "removed the lock while its client relied on it"}
	}
	return meeting{}
}

func (x *Failure) metByReplies(c *command) meeting {
	during := func(h *hold) meeting {
		return meeting{whose: anothers, words: c.fate() + " while " + h.host + " had the lock", rival: h}
	}
	if rival := x.extendsBeside(c); rival != nil {
		return during(rival)
	}
	duringHold := len(x.parties) > 0 && happened(x.parties[0].grant, c.After) && !x.parties[0].hasRunOut(c.After, c.RanAt)
	isLaterCopy := x.ranBefore(c) && (x.Can.Permits > 1 || !x.precedesParties(c)) // a permit that came back twice also harms later holds
	switch {
	case duringHold && x.mayTidyUpEarly(c):
		return meeting{whose: itsOwn, words: c.fate() + " while its client relied on the lock. Then " + x.Headline(), was: ignoresHolder.row().name}
	case !x.mayHaveEndedHold(c):
	case c.isLate() && x.isOvertaken(c):
		return x.overtaken(c)
	case isLaterCopy, c.Call == stepping.SecondRelease, c.Call == history.Leave && duringHold:
		return meeting{whose: itsOwn, words: c.fate() + ". Then " + x.Headline()}
	case !duringHold:
	case x.Can.Read, x.parties[0].client != c.Client && (x.Can.Permits <= 1 || c.endsAs(history.Gone)):
		return during(x.parties[0])
	case c.endsAs(history.Gone):
		return meeting{whose: unseenOwn, words: "ran during another hold of the same client"}
	}
	return meeting{}
}

func (x *Failure) overtaken(c *command) meeting {
	m := meeting{whose: unseenOwn, words: "arrived after the next acquire of the same client"}
	if read := x.readBefore(c); read != nil {
		m.words += ". The call had run " + read.title() + " before that acquire"
	}
	return m
}

// changesRivalsHold reports whether a command has changed a lock that somebody else had taken. An acquire may replace
// what is left of a hold that has ended.
func (x *Failure) changesRivalsHold(c *command) bool {
	if c.taker == nil {
		return false
	}
	h := x.holdOf(c.taker.Op)
	isAnswered := h != nil && happened(h.grant, c.After)
	hasEnded := isAnswered && !h.isLive(c.After, c.RanAt) && !x.citesChange(c)
	endedUnanswered := !isAnswered && c.taker.call != nil && c.RanAt-c.taker.call.T >= x.ttl
	takesOver := (hasEnded || endedUnanswered) && c.acquires() && c.Kind == effect.Took
	ofOtherThread := c.removes() && c.Name != "" && c.Op != 0 && c.taker.Host != c.Host
	return c.taker.Client != c.Client && !takesOver || ofOtherThread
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

// removesOldValue reports whether a late release or clean-up has removed just the key that it was meant for: no other
// acquire or later try has used that owner value.
func (t *Trace) removesOldValue(c *command) bool {
	later := t.commands[slices.Index(t.commands, c):]
	usesItAgain := func(o *command) bool {
		takesWithIt := o.acquires() && o.namesOwner(c.Change.Owner) && o.Shape != c.Shape
		return takesWithIt && (o.Op != c.taker.Op || slices.Contains(later, o))
	}
	return !slices.Contains(later, c.taker) && c.passes(c.Change.Owner) && !slices.ContainsFunc(t.commands, usesItAgain)
}

// isOvertaken reports whether the client has called an acquire while a command was on its way.
func (t *Trace) isOvertaken(c *command) bool {
	return slices.ContainsFunc(t.events[min(c.Sent, c.After):c.After], func(e *history.Event) bool {
		return e.Kind == history.Call && e.Do == history.Acquire && t.client(e.Host) == c.Client
	})
}

// isReliedOn reports whether a thread of the client still uses the lock that a command removes, or is about to.
func (x *Failure) isReliedOn(c *command) bool {
	return !x.precedesParties(c) && slices.ContainsFunc(x.holds, func(h *hold) bool {
		if h.client != c.Client || !happened(h.call, c.After) || h.givenUp(c.After) || h.hasRunOut(c.After, c.RanAt) {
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

// mayTidyUpEarly reports whether the first holder's client has written in the background, although that hold needs no renewals.
func (x *Failure) mayTidyUpEarly(c *command) bool {
	h := x.parties[0]
	isAside := c.call == nil && c.Client == h.client && !h.givenUp(c.After)
	return isAside && !h.isOpenEnded() && x.is(checker.DoubleGrant)
}

// mayHaveEndedHold reports whether a release can be the reason of a hold that ended early.
// A hold that needs renewals may have expired instead. Then only a late or repeated release after a fresh renewal counts.
func (x *Failure) mayHaveEndedHold(c *command) bool {
	if !c.releases() || !x.is(checker.DoubleGrant, checker.EarlyLoss, checker.RefusedHolder) {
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

// extendsBeside returns the hold of the only rightful holder, if a command has extended an older hold that was over.
func (x *Failure) extendsBeside(c *command) *hold {
	if c.Call != history.Extend || !c.endsAs(history.OK) || !x.isUnprotected() || x.Can.Read || x.Can.Permits > 1 {
		return nil
	}
	own := x.holdOf(c.answer.Grant)
	return lastOf(x.parties, func(h *hold) bool {
		return slices.Contains(x.parties, own) && own.grant.Seq < h.grant.Seq && !own.isLive(h.grant.Seq, h.grant.T) && h.isLive(c.After, c.RanAt)
	})
}
