package runner

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"lockchaos/internal/client/host"
	"lockchaos/internal/history"
)

// renewals finds out from the record of the servers whether a lock renews itself.
type renewals struct {
	ttl       time.Duration
	idleSince map[string]history.Event // for each holder, the last return of an acquire or extend
	areSeen   atomic.Bool
	announce  sync.Once
}

// see takes the events of a run in order.
func (r *renewals) see(e *history.Event) {
	switch {
	case e.Kind == history.Call && (e.Do == history.Acquire || e.Do == history.Extend || e.Do == history.Release):
		delete(r.idleSince, e.Host)
	case e.Kind == history.Return && e.Result == history.OK && (e.Do == history.Acquire || e.Do == history.Extend):
		r.idleSince[e.Host] = *e
	case e.Kind == history.Record && e.Change.How == history.ChangeExtend:
		mayBeOf := func(host string) bool { // a late command of the acquire, or one that only sets the first expiry, is no renewal
			ret, isIdle := r.idleSince[host]
			return isIdle && (e.Host == "" || e.Change.Sent >= ret.Seq) && e.Change.Until > ret.T+r.ttl+r.ttl/10
		}
		if mayBeOf(e.Host) || slices.ContainsFunc(e.Change.Maybe, mayBeOf) {
			r.areSeen.Store(true)
		}
	}
}

// countLease corrects a successful reply of a host with the ability block, which cannot see its library's renewals.
// Its worker stops after one lease. If the lock renews itself, the worker trusts it until the host reports a loss.
func (s *session) countLease(ret *history.Event, asked time.Time, isExact bool) {
	hasLease := s.leaseEnd.Load() != nil
	switch {
	case ret.Do == history.Acquire && isExact:
		s.leaseEnd.Store(nil)
	case ret.Do == history.Acquire, ret.Do == history.Extend && hasLease:
		s.leaseEnd.Store(new(asked.Add(s.ttl)))
	case ret.Do != history.Check || !hasLease:
	case s.can.SilentLoss || s.renewals.areSeen.Load():
		ret.Validity = 0
		s.renewals.announce.Do(func() {
			can := s.can
			can.SilentLoss = true
			s.rec.Add(history.Event{Kind: history.Announce, Can: &can})
		})
	case !time.Now().Before(*s.leaseEnd.Load()):
		ret.Result, ret.Code, ret.Text, ret.Validity = history.Gone, host.CodeLost, "the lease is over", 0
	}
}
