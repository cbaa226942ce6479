package bug

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/text/duration"
)

// Rule 4: the lease is the one that was asked for.
func leaseIsAsAsked(x *Failure) (all []breach) {
	all = x.measuredLease()
	for _, c := range x.ran {
		switch {
		case c.isUnsure || !c.SetsLease() || !x.keepsOthersOut(c):
		case c.until() == 0:
			all = append(all, breach{fact: setsNoLease, call: c.job(), step: c, suspect: x.isBlockage(), words: x.tellNoLease(c)})
		case c.lease() > x.limits.WrongUnit:
			all = append(all, x.wrongLease(c, mixesUnits))
		case c.lease() > tolerance.Of(tolerance.Run{TTL: x.ttl}).LongLease:
			all = append(all, x.wrongLease(c, setsLongLease))
		}
	}
	for _, h := range x.parties {
		if c := x.shortLease(h); c != nil {
			all = append(all, x.wrongLease(c, setsShortLease))
		}
	}
	if all == nil && x.is(checker.LongLease) {
		all = append(all, breach{fact: setsLongLease, call: string(history.Acquire), words: x.Headline(), vague: true})
	}
	return all
}

// measuredLease reports a wrong lease that rivals have measured before the search. They do so if no record shows it.
func (x *Failure) measuredLease() []breach {
	b := breach{call: string(history.Acquire)}
	h := lastOf(x.holds, func(h *hold) bool { return h.grant.T <= x.At })
	hasEnded := func(h *hold) bool { return x.At-x.calls[h.promise(x.end).Op].T >= x.WrongLease }
	switch {
	case x.WrongLease == 0:
		return nil
	case x.WrongLease > x.ttl && x.isBlockage() && x.idleRelease() == nil:
		b.fact, b.was = setsLongLease, nameOf("dead-holder", blocksOthers)
		b.decisive = true // with the right lease, the leftover of a failed acquire would be no finding
	case x.WrongLease < x.ttl && x.isUnprotected() && slices.ContainsFunc(x.parties, hasEnded):
		b.fact, b.was = setsShortLease, ignoresHolder.row().name
		h = lastOf(x.parties, hasEnded)
	default:
		return nil
	}
	lasted := "about " + duration.Rounded(x.WrongLease)
	if x.WrongLease == stepping.TinyLease {
		lasted = "hardly any time"
	}
	if h != nil { // a failed acquire can leave the first lease
		b.step = x.mainCommand(h.grant.Op)
	}
	b.words = fmt.Sprintf("we asked for %s, and the lock of a dead holder lasted %s. %s", duration.Rounded(x.ttl), lasted, sentence(x.Headline()))
	return []breach{b}
}

// lease returns the lease that a command has set. The server's log rounds it, so an argument that fits is more exact.
func (c *command) lease() time.Duration {
	logged := c.until() - c.Change.T
	for _, word := range slices.Backward(strings.Fields(c.Text)) {
		named, err := time.ParseDuration(word + "ms")
		if err == nil && (named-logged).Abs() < tolerance.Rounding {
			return named
		}
	}
	return logged
}

func (x *Failure) wrongLease(c *command, f fact) breach {
	asked := x.ttl
	if c.call != nil && c.call.TTL != 0 {
		asked = c.call.TTL
	}
	words := fmt.Sprintf("%s asked for %s, and %s in its %s set %s", c.Host, duration.Rounded(asked), c.title(), subjectWords[c.job()], duration.Rounded(max(c.lease(), 0)))
	return breach{fact: f, call: c.job(), step: c, suspect: x.isBlockage(), words: words}
}

// keepsOthersOut reports whether the lease of a command can be the reason of the finding. A waiter may sleep for a
// lease that it has read, even if that is gone.
func (x *Failure) keepsOthersOut(c *command) bool {
	if !x.isBlockage() {
		return x.is(checker.LongLease) && x.citesChange(c)
	}
	endless := c.until() == 0
	ends := func(e *history.Event) bool {
		return e.Kind == history.Record && e.Node == c.Node && e.T <= x.At && (endless || e.Change.How == history.ChangeDelete)
	}
	inForce := !slices.ContainsFunc(x.events[c.Change.Seq:], ends)
	if endless {
		return inForce && x.Lasted > x.ttl && !x.wasTakenOver(c)
	}
	return inForce || x.is(checker.SleepingWaiter, checker.Orphan)
}

// wasTakenOver reports whether another acquire has replaced the lock of a command in time. Its value may have the lease.
func (x *Failure) wasTakenOver(c *command) bool {
	return slices.ContainsFunc(x.writes, func(o *command) bool {
		return o.taker == c && o.Op != c.Op && o.acquires() && o.endsAs(history.OK) && o.RanAt-c.RanAt < x.limits.TakenOver
	})
}

// tellNoLease says what became of the command after one that has set no expiry.
func (x *Failure) tellNoLease(c *command) string {
	words := c.String() + " left the lock without an expiry"
	later := x.commands[slices.Index(x.commands, c)+1:]
	i := slices.IndexFunc(later, func(o *command) bool { return o.Op == c.Op && o.Host == c.Host && o.Node == c.Node && o.Writes })
	died := x.last(func(e *history.Event) bool { return isExit(e) && e.Host == c.Host }) != nil
	switch {
	case i < 0 && c.isUnanswered():
		return words + ". The call ended without the reply"
	case i < 0:
		return words
	case later[i].Ran:
		return fmt.Sprintf("%s. Then %s ran %s later", words, later[i].title(), duration.Rounded(later[i].RanAt-c.RanAt))
	case died && c.answer == nil:
		return fmt.Sprintf("%s. %s died between %s and %s", words, c.Host, c.title(), later[i].title())
	}
	return fmt.Sprintf("%s. Then %s %s", words, later[i].title(), later[i].fate())
}

// shortLease returns the command that has set the last lease of a hold, if that was too short for its holder.
func (x *Failure) shortLease(h *hold) *command {
	if !x.isUnprotected() && !x.is(checker.NoGrant) {
		return nil
	}
	promise := h.promise(x.end)
	c := lastOf(x.ran, func(c *command) bool {
		return c.SetsLease() && c.Client == h.client && c.Sent >= x.calls[promise.Op].Seq && !h.givenUp(c.Sent)
	})
	wasHindered := x.cameLate(promise) || h.isOpenEnded() && x.hasFault() // a library that renews may choose its lease
	if c == nil || c.isUnsure || c.until() == 0 || wasHindered {
		return nil
	}
	began := c.SentAt
	if c.call != nil { // a client may name the end of the lease, and count from its call
		began = c.call.T
	}
	if c.until()-began >= tolerance.OfSearch(h.asked).WholeLease {
		return nil
	}
	return c
}
