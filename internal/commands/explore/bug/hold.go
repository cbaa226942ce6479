package bug

import (
	"cmp"
	"time"

	"lockchaos/internal/history"
)

// hold is the time in which a host thinks that it has the lock.
type hold struct {
	host        string
	client      int
	asked       time.Duration // the lease
	call, grant *history.Event
	successes   []*history.Event // the answers of its acquire, its extends and its checks

	// These are nil if they did not happen. release is a call, and told is the first news of a loss.
	release, told, exit *history.Event
}

func (t *Trace) followHolds(e *history.Event) {
	if isGrant(e) {
		call := t.calls[e.Op]
		t.holds = append(t.holds, &hold{host: e.Host, client: t.client(e.Host), asked: cmp.Or(call.TTL, t.ttl), call: call, grant: e})
	}
	h := lastOf(t.holds, func(h *hold) bool { return h.grant.Op == e.Grant || isExit(e) && h.host == e.Host })
	switch {
	case h == nil:
	case isExit(e):
		h.exit = e
	case e.Kind == history.Call && e.Do == history.Release:
		h.release = cmp.Or(h.release, e)
	case e.Kind == history.Lost, e.Result == history.Gone:
		h.told = cmp.Or(h.told, e)
	case isSuccess(e) && (e.Do == history.Acquire || e.Do == history.Extend || e.Do == history.Check):
		h.successes = append(h.successes, e)
	}
}

// holdOf returns the hold that an acquire has begun, or nil.
func (t *Trace) holdOf(op int64) *hold {
	return lastOf(t.holds, func(h *hold) bool { return h.grant.Op == op })
}

func happened(e *history.Event, by int64) bool { return e != nil && e.Seq <= by }

// givenUp reports whether the host has released the lock or learned of its loss, up to an event.
func (h *hold) givenUp(by int64) bool { return happened(h.release, by) || happened(h.told, by) }

// isLive reports whether the host relies on the lock after an event, at a time.
func (h *hold) isLive(after int64, now time.Duration) bool {
	last := lastOf(h.successes, func(e *history.Event) bool { return e.Seq <= after })
	if last == nil || h.givenUp(after) || happened(h.exit, after) {
		return false
	}
	return last.Validity == 0 || now < last.T+last.Validity
}

// hasRunOut reports whether the last lease that the host was told before an event is over at a time.
func (h *hold) hasRunOut(after int64, now time.Duration) bool {
	last := h.promise(after)
	return last.Validity > 0 && now >= last.T+last.Validity
}

// promise returns the last success of an acquire or an extend up to an event, or else the grant.
func (h *hold) promise(by int64) *history.Event {
	return cmp.Or(lastOf(h.successes, func(e *history.Event) bool { return e.Seq <= by && e.Do != history.Check }), h.grant)
}

// isOpenEnded reports whether the holder was told no end of its lease, and so relies on its library.
func (h *hold) isOpenEnded() bool { return h.grant.Validity == 0 }
