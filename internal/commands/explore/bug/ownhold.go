package bug

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/effect"
	"lockchaos/internal/history"
)

// Rule 1: a command changes only its own hold.
func changesOnlyItsHold(x *Failure) (all []breach) {
	for _, c := range x.ran {
		switch m := x.met(c); {
		case m.whose == anothers:
			all = append(all, x.trespass(c, m))
		case m.whose == itsOwn && x.isRepeated(c): // rule 2 reports it
		case m.whose == itsOwn && c.isLate():
			all = append(all, suspected(c, hitsNextHold, "ran after that call had returned, and %s", m.words))
		case m.whose == itsOwn:
			b := suspected(c, removesLock, "%s", m.words)
			b.was = m.was
			if sendsValueOfThread(x, b) {
				b.words += ". It sent the owner value of " + c.taker.Host + ", another thread of that client"
			}
			all = append(all, b)
		case m.whose != nobodys:
			b := suspected(c, hitsNextHold, "%s", m.words)
			b.ownerUnseen = m.whose == unseenOwn && c.job() == string(history.Release)
			all = append(all, b)
		case x.is(checker.SilentReacquire) && x.citesChange(c) && !c.acquires() && !c.isUnsure:
			all = append(all, suspected(c, retakesLock, "acquired the lock again after another client had had it, and %s was not told", c.Host))
		}
	}
	switch x.ID {
	case checker.ForeignRelease:
		all = append(all, breach{fact: ignoresOwner, call: string(history.Release), words: x.Headline(), vague: true})
	case checker.ForeignExtend:
		all = append(all, breach{fact: ignoresOwner, call: string(history.Extend), words: x.Headline(), vague: true})
	case checker.SilentReacquire:
		retake := lastOf(x.ran, func(c *command) bool { return c.Kind == effect.Took && !c.acquires() })
		all = append(all, breach{fact: retakesLock, step: retake, words: x.Headline()})
	case checker.SharedOwner:
		all = append(all, x.asFound(isShared))
	}
	return all
}

// trespass returns the breach of a command that has changed a hold which is not its own.
func (x *Failure) trespass(c *command, m meeting) breach {
	b := suspected(c, ignoresOwner, "%s", m.words)
	b.decisive = x.is(checker.ForeignExtend) && x.citesChange(c) && c.acquires() // the next try would spoil a test
	b.suspect = !b.decisive
	if x.meetsOwnValue(c) && x.mayCompareInOneStep(c) {
		b.fact, b.was = isShared, x.identify(b).Name
		b.words += fmt.Sprintf(". Both workers use the owner value %.80q", c.Met.Owner)
		return b
	}
	switch read := x.readBefore(c); {
	case read == nil:
	case c.taker != nil && read.ranAfter(c.taker): // no race: the check has seen the other hold
		b.was = nameOf(b.call, checksTooEarly)
		b.words += ". That hold had begun before the call sent " + read.title()
	case m.rival == nil:
		b.fact = checksTooEarly
		b.words += ". The call had sent " + read.title() + " before, as a separate command"
		if c.removes() && read.Met != nil && c.Change.Owner != "" && read.Met.Owner == c.Change.Owner {
			b.words += ". The key had the same value at both"
		}
	case read.After < m.rival.grant.Seq:
		b.fact, b.was = checksTooEarly, x.identify(b).Name
		b.words += ". The call had run " + read.title() + " before " + m.rival.host + " got it"
	}
	if m.rival != nil && c.Call == history.Extend { // its success is the failure, and a muted statement keeps its reply
		b.suspect, b.was = false, ignoresHolder.row().name
	}
	return b
}

// meetsOwnValue reports whether the lock of a rival has the value with which the client of a command takes the lock too.
// A value that the client has read before may be a copy.
func (t *Trace) meetsOwnValue(c *command) bool {
	return c.taker != nil && c.taker.Client != c.Client && slices.ContainsFunc(t.commands, func(o *command) bool {
		return o.Client == c.Client && o.acquires() && o.Shape == c.taker.Shape && o.passes(c.Met.Owner) && t.readBefore(o) == nil
	})
}

// mayCompareInOneStep reports whether a script has got the stored owner value, or a transaction has watched and read it.
func (t *Trace) mayCompareInOneStep(c *command) bool {
	watches := func(o *command) bool {
		return o.Name == "WATCH" && o.Op == c.Op && o.Client == c.Client && c.ranAfter(o)
	}
	isWatched := slices.ContainsFunc(t.commands, watches) && t.readBefore(c) != nil
	return isWatched || c.Name == "" && c.passes(c.Met.Owner)
}

// readBefore returns the last read of a call before one of its commands, or nil.
func (t *Trace) readBefore(c *command) *command {
	return lastOf(t.commands[:slices.Index(t.commands, c)], func(o *command) bool {
		reads := !o.Writes && o.Name != "WATCH" && !strings.HasSuffix(o.Name, "SUBSCRIBE")
		return reads && o.Op == c.Op && o.Op != 0
	})
}
