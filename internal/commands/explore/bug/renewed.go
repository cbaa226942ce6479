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

// Rule 6: a live hold is renewed, or its holder is told. The facts are what became of its last renewal.
func renewedOrTold(x *Failure) (all []breach) {
	if x.is(checker.EndlessOverlap) {
		return []breach{{fact: ignoresLoss, words: "the server had ended a session. " + x.Headline()}}
	}
	h := x.unrenewed()
	if h == nil {
		return nil
	}
	last := x.lastRenewal(h, nil)
	inHold := last != nil && last.Sent >= h.grant.Seq
	note := func(f fact, step *command, words string) {
		words = fmt.Sprintf("%s still relied on the lock when its lease had ended. %s", h.host, words)
		all = append(all, breach{fact: f, step: step, words: words, unrenewed: last == nil})
	}
	switch fault := x.faultOn(h.host, x.leaseEnded(h)); {
	case fault == stepping.Slow:
		note(fallsBehind, nil, "Each reply took "+duration.Rounded(stepping.Latency(x.ttl)))
	case fault == stepping.Unreachable && x.gaveUp(h, last):
		note(stopsAfterError, last, "A renewal failed during an outage, and its client stopped trying")
	case fault != "":
		note(goesUnnoticed, nil, "A fault held up its messages at that time")
	case inHold && x.keepsFailing(h, last):
		note(hasNoEffect, last, "The server rejected its renewals: the last "+last.fate())
	case inHold && x.failedOrSlow(last), last != nil && last.Replied == 0:
		note(stopsAfterError, last, "The last renewal of its client "+x.mishap(last)+", and none followed in time")
	case x.hitRenewal(h, last):
		note(stopsAfterError, nil, "A fault hit a background task of its client, and no renewal followed in time")
	case x.lostIdleConnection(h):
		note(stopsAfterError, nil, "The server had closed its connection, and got no renewal after that")
	case !inHold:
		note(neverStarts, nil, "No renewal of this lock arrived in time")
	case x.wasIdle(last):
		note(hasNoEffect, last, "Its last renewal "+last.fate()+", and did not keep the lock")
	case !last.isUnsure || x.leaseIsOver(h, last.RanAt):
		note(stopsEarly, last, "Its last renewal ran "+duration.Rounded(last.RanAt-h.grant.T)+" after the grant")
	}
	leave := x.last(func(e *history.Event) bool {
		return e.Kind == history.Call && e.Do == history.Leave && e.Grant == h.grant.Op
	})
	switch {
	case leave == nil, inHold && x.keepsFailing(h, last):
	case leave.Mode == history.ModeRead:
		note(stopsAfterDowngrade, nil, "It had released its write lock, and gone on as a reader")
	case !inHold || leave.Seq > last.Sent:
		note(stopsAfterLeave, nil, "No renewal followed the release of its re-entry")
	}
	return all
}

// unrenewed returns the hold of the finding that has relied on the library's renewals for a whole lease, or nil.
func (x *Failure) unrenewed() *hold {
	if x.AdmitsRivals && x.records == nil { // the grant of a rival does not show that a lease has ended
		return nil
	}
	for _, h := range x.parties {
		began := h.grant.T
		if c := lastOf(x.ran, func(c *command) bool { return c.Op == h.grant.Op && !c.isLate() }); c != nil {
			began = c.RanAt // a wait is no part of the lease
		}
		if x.isUnprotected() && h.isOpenEnded() && !x.cameLate(h.grant) && x.leaseIsOver(h, began) && h.grant.T < x.At {
			return h
		}
	}
	return nil
}

// leaseIsOver reports whether a lease that began at a time has almost run out at the finding.
func (x *Failure) leaseIsOver(h *hold, began time.Duration) bool {
	return x.At-began >= tolerance.OfSearch(h.asked).NearlyOver
}

// lastRenewal returns the last renewal but except that the client of a hold has sent before the failure, or nil. It may
// belong to an earlier hold, because one thread may renew them all.
func (x *Failure) lastRenewal(h *hold, except *command) *command {
	return lastOf(x.commands, func(c *command) bool {
		return c != except && c.Client == h.client && c.Call == stepping.Renewal && c.Writes && c.SentAt <= x.At && !x.tidiesUp(c)
	})
}

// keepsFailing reports whether the server itself has answered the last two renewals with an error.
func (x *Failure) keepsFailing(h *hold, last *command) bool {
	before := x.lastRenewal(h, last)
	return last.isRejected() && before != nil && before.isRejected()
}

func (x *Failure) mishap(c *command) string {
	if c.Ran && c.Replied != 0 {
		return "took " + duration.Rounded(x.events[c.Replied-1].T-c.SentAt)
	}
	return c.fate()
}

// hitRenewal reports whether a deviation has met the client after its last renewal. It may have kept the next one back.
// A renewal that fails at a read or a handshake sends no write, so only a knock shows it.
func (x *Failure) hitRenewal(h *hold, last *command) bool {
	since := h.grant.T
	if last != nil {
		since = max(since, last.SentAt)
	}
	hits := func(hit stepping.Hit) bool { return hit.During == stepping.Renewal && hit.At >= since }
	knocks := func(k stepping.Knock) bool { return k.Client == h.client && k.At > since && k.At <= x.At }
	return slices.ContainsFunc(x.Hits, hits) || slices.ContainsFunc(x.Knocks, knocks)
}

// gaveUp reports whether a renewal has failed in an outage, and its client has made no try near the end of the lease.
func (x *Failure) gaveUp(h *hold, last *command) bool {
	nearEnd := x.leaseEnded(h) - tolerance.OfSearch(h.asked).LastTry
	stillTries := func(k stepping.Knock) bool {
		return k.Client == h.client && k.At <= x.At && (k.Hangs || k.At > nearEnd)
	}
	return last != nil && !last.Ran && last.SentAt <= nearEnd && !slices.ContainsFunc(x.Knocks, stillTries)
}

// lostIdleConnection reports whether the server closed a holder's connection, and got no command from it afterwards.
// A renewal on a closed connection fails inside the client, so the trace lacks it.
func (x *Failure) lostIdleConnection(h *hold) bool {
	end := x.last(func(e *history.Event) bool {
		endsSession := startsFaultOn(e, h.host) && stepping.Kind(e.Fault.Name) == stepping.SessionEnd
		return endsSession || e.Kind == history.Fault && slices.Contains(e.Fault.Effects, history.EndsNode)
	})
	sentLater := func(c *command) bool { return c.Client == h.client && c.Sent >= end.Seq && c.SentAt <= x.At }
	return end != nil && !slices.ContainsFunc(x.commands, sentLater)
}

func startsFaultOn(e *history.Event, host string) bool {
	return e.Kind == history.Fault && e.Fault.Step == history.FaultStart && hitsLinkOf(e.Fault, host)
}

func hitsLinkOf(f *history.FaultStep, host string) bool {
	return slices.ContainsFunc(f.Targets, func(link string) bool { return strings.HasPrefix(link, host+">") })
}

// wasIdle reports whether a renewal has not extended the lock. Without the server's log, the time must tell.
func (x *Failure) wasIdle(renewal *command) bool {
	return renewal.Change == nil && (x.is(checker.FalseLease, checker.StaleHolder) || x.At-renewal.RanAt < x.ttl)
}

// leaseEnded returns when a server let a hold expire. Without its log, that is the time of the finding.
func (x *Failure) leaseEnded(h *hold) time.Duration {
	for _, e := range x.records {
		if h.grant.Seq < e.Seq && e.Seq <= x.end && e.Change.How == history.ChangeExpire {
			return min(e.T, x.At)
		}
	}
	return x.At
}

// faultOn returns the deviation that delays the messages of a host at a time, or "".
func (x *Failure) faultOn(host string, at time.Duration) stepping.Kind {
	var kind stepping.Kind
	for _, f := range x.openFaults(at) {
		if hitsLinkOf(f, host) {
			kind = max(kind, stepping.Kind(f.Name))
		}
	}
	return kind
}
