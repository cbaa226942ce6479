package bug

import (
	"slices"

	"lockchaos/internal/history"
)

// This file finds the harm of a failure. It reads only the answers that the hosts got, and never the key.

// SecondHolder returns the answer after which too many hosts rely on the lock, or 0. A hold of the finding is among them.
func (x *Failure) SecondHolder() int64 {
	for _, e := range x.events {
		if e.T < x.At || !isSuccess(e) {
			continue
		}
		holders, writers, involved := 0, 0, false
		for _, h := range x.holds {
			if !h.isLive(e.Seq, e.T) {
				continue
			}
			holders++
			involved = involved || slices.Contains(x.parties, h)
			if h.call.Mode != history.ModeRead {
				writers++
			}
		}
		if involved && writers > 0 && holders > max(x.Can.Permits, 1) {
			return e.Seq
		}
	}
	return 0
}

// ExtendsBesideRival returns the event at which an extend succeeds during the hold of a rival, or 0.
func (x *Failure) ExtendsBesideRival() int64 {
	if seq := x.SecondHolder(); seq != 0 && x.events[seq-1].Do == history.Extend {
		return seq
	}
	return 0
}

// Loss returns the event at which a host learns that it has lost a hold on which it relied at the finding, or 0.
func (x *Failure) Loss() int64 {
	for _, h := range x.parties {
		if h.told != nil && h.isLive(x.end, x.At) {
			return h.told.Seq
		}
	}
	return 0
}

// LateRefusal returns the first refusal that comes over a lease after the finding, while nobody relies on the lock, or 0.
func (x *Failure) LateRefusal() int64 {
	for _, e := range x.events {
		isRefusal := e.Kind == history.Return && e.Do == history.Acquire && e.Result == history.Refused
		isUsed := func(h *hold) bool { return h.isLive(e.Seq, e.T) }
		if isRefusal && e.T > x.At+x.ttl && !slices.ContainsFunc(x.holds, isUsed) {
			return e.Seq
		}
	}
	return 0
}
