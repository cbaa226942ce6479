package checker

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/history"
)

// This file says why two workers had the lock, and which fault explains it.

// The causes of an incident, besides those of a double-grant.
const (
	CausePausedHolder = "paused-holder"
	CauseLateRequest  = "late-request"
	CauseLostLease    = "lost-lease"
	CauseClientBug    = "client-bug"
	CauseFalseClaim   = "false-claim"
	CauseOverrun      = "overrun"
	CauseStall        = "stall"
	CauseUnexplained  = "unexplained"
)

// reason tells conflicts apart: by their cause and their fault. Without a fault, each holder has its own. If neither
// is to blame, each episode has.
type reason struct {
	cause   string
	fault   *facts.Fault
	holder  *facts.Grant
	episode int
}

func (q *inquiry) reasonOf(p pair) reason {
	explain := q.withoutLease
	if p.bothValid() {
		explain = q.withTwoLeases
	}
	why := explain(p)
	why.fault = cmp.Or(why.fault, q.faultOfHolder(p.first, p.first.Returned(), hitsWork))
	_, _, hasTwoMasters := mastersOf(q.r, p.first, p.rival)
	if isUnseen := q.r.History.Header.Unseen && why.cause == CauseUnexplained; why.fault == nil && !hasTwoMasters && !isUnseen {
		why.holder = p.first
	}
	return why
}

func (q *inquiry) withTwoLeases(p pair) reason {
	r, g1, g2 := q.r, p.first, p.rival
	if facts.IsLater(g1, g2) {
		g1, g2 = g2, g1
	}
	both, _, _ := facts.Overlap(g1.Promise, g2.Promise)
	from, to := min(g1.Called(), g2.Called()), max(g1.Returned(), g2.Returned())
	var why reason
	var earlier *facts.Fault // it has ended, but what it did to the servers may last
	node := ""
	if r.ByClaims() || !r.Kept(q.lock.Name) {
		why.cause, earlier = serviceFailure(r, from, both.Pos)
	} else {
		var lost *facts.Tenure
		why.cause, lost = cause(r, g1, g2, both.Pos)
		if lost != nil && !r.FailsOver() {
			node = lost.Node
		}
		if isTrespass(why.cause) {
			earlier = lastingJump(r, g2.Got())
		}
		if why.cause == CauseEarlyExpiry { // the clock may have been wrong for long
			why.fault = r.LastOf(facts.ClockFaults, 0, to, node)
		}
	}
	_, _, differ := mastersOf(r, g1, g2)
	if failover := q.failoverBefore(p.rival); failover != nil && (differ || why.cause == CauseSplit) { // two masters may outlast their fault
		from = facts.Pos(failover)
		to = from
	}
	if some := culprits(r, why.cause, node, from, to); some != nil {
		why.fault = some[len(some)-1]
	}
	why.fault = cmp.Or(why.fault, q.faultOfServers(from, to), earlier)
	if why.cause == "" && r.ByClaims() && !r.History.Header.Unseen {
		why.cause = CauseClientBug
	}
	why.cause = cmp.Or(why.cause, CauseUnexplained)
	return why
}

// withoutLease is for an overlap in which a worker had no valid lease. A fault of the servers counts, unless the worker
// was late by itself.
func (q *inquiry) withoutLease(p pair) reason {
	g, hold := p.first, q.holds[p.first.Index]
	own, active := q.lateByItself(g, p.rival.Got()), q.faultOfServers(g.Called(), p.rival.Returned())
	if q.claimsFalsely(p.rival, p.rival.Got()) || own == CauseFalseClaim && !g.Held() {
		return reason{cause: CauseFalseClaim, fault: cmp.Or(active, q.faultSinceAnswer(p.rival), q.faultSinceAnswer(g))}
	}
	if f := q.faultOfHolder(g, p.rival.Called(), pauses); f != nil {
		return reason{cause: CausePausedHolder, fault: f}
	}
	if f := q.faultOfHolder(g, p.rival.Called(), delaysRequests); f != nil {
		return reason{cause: CauseLateRequest, fault: f}
	}
	ttl, hadNoGrant := q.r.TTL(g), !g.Held() || !p.rival.Held()
	hasLongWork := outage.MayOverrun(hold.EndT-hold.StartT, ttl) && !q.hasRenewals
	delay := cmp.Or(active, q.faultOfHolder(g, g.Called(), hitsWork))
	endedEarly := g.Session() && p.rival.Got() < g.Call().T+ttl // neither long work nor a stall ends a session within its lease
	switch {
	case own == CauseFalseClaim:
		return reason{cause: own, fault: active}
	case q.r.History.Header.Unseen && min(hold.EndT, p.rival.Got())-hold.StartT <= ttl:
		return reason{cause: CauseUnexplained}
	case active != nil && (hadNoGrant || endedEarly), delay != nil && own == CauseOverrun && (!hasLongWork || delay != active):
		return reason{cause: CauseLostLease, fault: delay}
	}
	return reason{cause: own}
}

// faultSinceAnswer returns the latest fault of the servers since they last answered an acquire of the worker of g, or nil.
// A client may reconnect long after the repair.
func (q *inquiry) faultSinceAnswer(g *facts.Grant) *facts.Fault {
	const mostOps = 5000 // a client that never asks a server must not cost quadratic time
	ops := q.r.OpsOf(g.Host)
	next := sort.Search(len(ops), func(i int) bool { return ops[i].Call.Seq > g.Call().Seq })
	for _, o := range slices.Backward(ops[max(0, next-mostOps):next]) {
		if own := q.r.ByGrant[o.ID]; own != nil && own.Held() || o.Call.Do == history.Acquire && o.Result() == history.Refused {
			return q.faultOfServers(facts.Pos(o.Ret), g.Returned())
		}
	}
	return nil
}

// wasRenewed reports whether the worker or its client extended the lease of a grant.
func (q *inquiry) wasRenewed(g *facts.Grant) bool {
	return len(g.Extends) > 0 || lastPromise(g, q.holds[g.Index].End).EndT > g.Got()+q.r.TTL(g)
}

// lateByItself returns the cause for a holder that worked without a lease at some time, if no fault had delayed it.
func (q *inquiry) lateByItself(g *facts.Grant, at time.Duration) string {
	switch {
	case q.claimsFalsely(g, at):
		return CauseFalseClaim
	case q.r.Stalls.Disturb(facts.Period{From: max(g.Call().T, g.Got()-q.r.TTL(g)), To: q.holds[g.Index].EndT}, q.r.Tolerance.Delay): // an acquire may hang for many leases
		return CauseStall
	}
	return CauseOverrun
}

// claimsFalsely reports whether a client that was caught at false claims told of a lease that g lacked at some time.
func (q *inquiry) claimsFalsely(g *facts.Grant, at time.Duration) bool {
	n := len(g.Promise)
	return q.hasFalseClaims && (n == 0 || g.Promise[n-1].EndT <= at && at < g.Got()+g.Ret().Validity)
}

// failoverBefore returns the first report of the last failover before a grant, or nil. A client may hear of it before
// the history does.
func (q *inquiry) failoverBefore(g *facts.Grant) (first *history.Event) {
	for _, e := range q.r.Masters {
		isNew := first == nil || first.Node != e.Node
		if isNew && e.T <= g.Got()+q.r.Tolerance.Busy {
			first = e
		}
	}
	return first
}

func pauses(f *facts.Fault, host string) bool { return f.Stops(host) }

func delaysRequests(f *facts.Fault, host string) bool {
	return slices.Contains(f.Targets, host+">"+history.Resource)
}

// hitsWork reports whether a fault keeps a host from finishing its work.
func hitsWork(f *facts.Fault, host string) bool {
	return delaysRequests(f, host) || f.Does(history.StopsHost, history.EndsHost) && slices.Contains(f.Targets, host)
}

// faultOfHolder returns the latest fault that hit the host of g between a position and the end of its hold, or nil.
func (q *inquiry) faultOfHolder(g *facts.Grant, from int64, hits func(*facts.Fault, string) bool) *facts.Fault {
	for _, f := range q.activeFaults(from, q.holds[g.Index].End) {
		if hits(f, g.Host) {
			return f
		}
	}
	return nil
}

// faultOfServers returns the latest fault of the lock's servers or their links between two positions, or nil.
func (q *inquiry) faultOfServers(from, to int64) *facts.Fault {
	isBeyondResource := func(target string) bool { return !strings.HasSuffix(target, history.Resource) }
	for _, f := range q.activeFaults(from, to) {
		if !f.Does(history.StopsHost, history.EndsHost) && (f.Targets == nil || slices.ContainsFunc(f.Targets, isBeyondResource)) {
			return f
		}
	}
	return nil
}

// activeFaults returns the faults that acted between two positions, the latest first.
func (q *inquiry) activeFaults(from, to int64) (all []*facts.Fault) {
	for _, f := range slices.Backward(q.r.Faults) {
		if f.Name != history.Deadline && f.Acted(q.r, from, to) {
			all = append(all, f)
		}
	}
	return all
}
