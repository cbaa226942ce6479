package bug

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/explore/internal/stepping"
	"lockchaos/history"
	"lockchaos/internal/rediscmd"
)

// This file names the bugs of a library that renews its leases by itself.

// unrenewed returns the grant of the finding that has relied on the library's renewals for a whole lease, or nil.
func (x *failure) unrenewed() *history.Event {
	for _, op := range x.Grants {
		grant := x.returns[op]
		if grant != nil && grant.Validity == 0 && !x.cameLate(grant) && x.leaseIsOver(grant, x.leaseBegan(grant)) && grant.T < x.At {
			return grant
		}
	}
	return nil
}

// leaseIsOver reports whether a lease that began at a time has almost run out at the finding.
func (x *failure) leaseIsOver(grant *history.Event, began time.Duration) bool {
	return x.At-began >= x.leaseOf(grant)*9/10
}

// leaseBegan returns the time of the last write of an acquire. Its wait is no part of the lease.
func (x *failure) leaseBegan(grant *history.Event) time.Duration {
	began := grant.T
	for _, s := range x.ran {
		if s.Op == grant.Op && s.After < grant.Seq {
			began = s.RanAt
		}
	}
	return began
}

func (x *failure) leaseOf(grant *history.Event) time.Duration {
	return cmp.Or(x.calls[grant.Op].TTL, x.ttl)
}

// whyExpired names the bug that let a self-renewing lease expire.
func (x *failure) whyExpired(grant *history.Event) string {
	renewals := x.renewalsOf(grant)
	var last *stepping.Step
	if len(renewals) > 0 {
		last = renewals[len(renewals)-1]
	}
	leave := x.last(func(e *history.Event) bool {
		return e.Kind == history.Call && e.Do == history.Leave && e.Grant == grant.Op
	})
	switch fault := x.faultOn(grant.Host, x.leaseEnded(grant)); {
	case fault == stepping.Slow:
		return nameOf("renewal", fallsBehind)
	case fault != "":
		return nameOf("loss", goesUnnoticed)
	case keepFailing(renewals):
		return nameOf("renewal", hasNoEffect)
	case last != nil && x.failedOrSlow(last), x.hitRenewal(grant, last):
		return nameOf("renewal", stopsAfterError)
	case leave != nil && leave.Mode == history.ModeRead:
		return nameOf("renewal", stopsAfterDowngrade)
	case x.renewsReleased(grant.T, x.client(grant.Host)):
		return nameOf("renewal", outlivesRelease)
	case last != nil && x.wasIdle(last):
		return nameOf("renewal", hasNoEffect)
	case leave != nil && (last == nil || leave.Seq > last.Sent):
		return nameOf("renewal", stopsAfterLeave)
	case last == nil:
		return nameOf("renewal", neverStarts)
	case !stepping.Observed(x.Can) && !x.leaseIsOver(grant, last.RanAt):
		return nameOf("acquire", ignoresHolder)
	}
	return nameOf("renewal", stopsEarly)
}

// renewalsOf returns the renewals of a grant before the failure.
func (x *failure) renewalsOf(grant *history.Event) (all []*stepping.Step) {
	for _, s := range x.Steps {
		renews := s.Client == x.client(grant.Host) && s.Call == stepping.Renewal && s.Writes && !tidiesUp(s)
		if renews && s.Sent >= grant.Seq && s.SentAt <= x.At {
			all = append(all, s)
		}
	}
	return all
}

// keepFailing reports whether the server itself has answered the last two renewals with an error.
func keepFailing(renewals []*stepping.Step) bool {
	isRejected := func(s *stepping.Step) bool { return !s.Ran && s.RanAt != 0 }
	n := len(renewals)
	return n >= 2 && isRejected(renewals[n-1]) && isRejected(renewals[n-2])
}

// tidiesUp reports whether a step removes a key, as some libraries do in the background after a release.
func tidiesUp(s *stepping.Step) bool { return rediscmd.Named(s.Name).Action == rediscmd.Delete }

func (x *failure) failedOrSlow(s *stepping.Step) bool {
	return !s.Ran || s.Replied == 0 || x.events[s.Replied-1].T-s.SentAt > x.ttl/10
}

// hitRenewal reports whether a deviation has met the client after its last renewal. It may have kept the next one back.
func (x *failure) hitRenewal(grant *history.Event, last *stepping.Step) bool {
	return slices.ContainsFunc(x.Hits, func(h stepping.Hit) bool {
		return h.During == stepping.Renewal && h.At >= grant.T && (last == nil || h.At >= last.SentAt)
	})
}

// wasIdle reports whether a renewal has not extended the lock. Without the server's log, the time must tell.
func (x *failure) wasIdle(renewal *stepping.Step) bool {
	made, _ := x.change(renewal)
	return made == nil && (x.is(checker.FalseLease, checker.StaleHolder) || x.At-renewal.RanAt < x.ttl)
}

// leaseEnded returns when a server let a grant expire. Without its log, that is the time of the finding.
func (x *failure) leaseEnded(grant *history.Event) time.Duration {
	if !stepping.Observed(x.Can) {
		return x.At
	}
	for _, e := range x.events[grant.Seq:max(grant.Seq, x.end)] {
		if e.Kind == history.Record && e.Change.How == history.ChangeExpire {
			return min(e.T, x.At)
		}
	}
	return x.At
}

// faultOn returns the deviation that delays the messages of a host at a time, or "".
func (x *failure) faultOn(host string, at time.Duration) stepping.Kind {
	open := map[string]stepping.Kind{}
	for _, e := range x.events {
		switch {
		case e.Kind != history.Fault || e.T >= at:
		case e.Fault.Step == history.FaultHealed:
			delete(open, e.Fault.ID)
		case e.Fault.Step == history.FaultStart && slices.Contains(e.Fault.Targets, host+">"+stepping.NodeNames[0]):
			open[e.Fault.ID] = stepping.Kind(e.Fault.Name)
		}
	}
	var first stepping.Kind
	for _, kind := range open {
		first = max(first, kind)
	}
	return first
}

const anyClient = -1

// renewsReleased reports whether a client sent a renewal after since, for an owner that had already released the lock.
func (x *failure) renewsReleased(since time.Duration, client int) bool {
	return slices.ContainsFunc(x.Steps, func(s *stepping.Step) bool {
		if s.SentAt <= since || client != anyClient && s.Client != client || !x.isRenewal(s) {
			return false
		}
		held := map[int64]bool{}
		for _, e := range x.events[:s.Sent] {
			switch {
			case isGrant(&e) && e.Owner != "" && namesOwner(s, e.Owner):
				held[e.Op] = true
			case e.Kind == history.Return && e.Do == history.Release && held[e.Grant]:
				held[e.Grant] = e.T >= s.SentAt // the renewal may have been under way
			}
		}
		return len(held) > 0 && !slices.Contains(slices.Collect(maps.Values(held)), true)
	})
}

// namesOwner reports whether a step has an owner value, perhaps with a suffix such as ":write".
func namesOwner(s *stepping.Step, owner string) bool {
	return strings.Contains(s.Text+" ", owner+" ") || strings.Contains(s.Text, owner+":")
}

// isRenewal reports whether a step renews a lease. It may seem to belong to a call that is under way.
func (x *failure) isRenewal(s *stepping.Step) bool { return s.Ran && x.renewalShapes[s.ID.Shape] }

// findRenewals notes the commands that write in the background, and are no retries of an acquire or a release.
func (x *failure) findRenewals() {
	x.renewalShapes = map[string]bool{}
	for _, s := range x.Steps {
		if s.Op == 0 && s.Writes {
			x.renewalShapes[s.ID.Shape] = true
		}
	}
	for _, s := range x.Steps {
		if call := x.calls[s.Op]; call != nil && call.Do != history.Extend && s.Sent == call.Seq {
			delete(x.renewalShapes, s.ID.Shape)
		}
	}
}
