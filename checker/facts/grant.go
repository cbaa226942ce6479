package facts

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/internal/history"
)

// Grant is a successful acquire and everything that its host did with the lock.
type Grant struct {
	Index      int
	Acquire    *Op
	Host, Lock string

	Extends, Checks, Releases []*Op // in the order of their calls
	Nested                    []*Op // re-entries and their releases
	Reads, Writes             []*Op

	lost *history.Event // the host reported that it has lost the lock
	Gone *history.Event // from this event on, the host may be dead
	Exit *history.Event // the event that shows the host's end

	Tenures []*Tenure // the tenures that belong to the grant, in order
	Won     int64     // position of the vote that completed its quorum; 0 if it had too few votes
	Claimed bool      // only the host reports the grant, because the servers were not observed

	// Promise: the servers had given the lock to the grant. Belief: its host relied on the lock.
	Promise, Belief []Interval
}

func newGrant(o *Op) *Grant {
	return &Grant{Acquire: o, Host: o.Call.Host, Lock: o.Call.Lock}
}

func (g *Grant) ID() int64            { return g.Acquire.ID }
func (g *Grant) Token() int64         { return g.Acquire.Ret.Token }
func (g *Grant) Got() time.Duration   { return g.Acquire.Ret.T }
func (g *Grant) Returned() int64      { return Pos(g.Acquire.Ret) }
func (g *Grant) Called() int64        { return Pos(g.Acquire.Call) }
func (g *Grant) Ret() *history.Event  { return g.Acquire.Ret }
func (g *Grant) Call() *history.Event { return g.Acquire.Call }

// Held reports whether enough servers gave the lock to g, or may have given it unobserved.
func (g *Grant) Held() bool { return g.Won > 0 || g.Claimed }

// Confirmed returns the position of the last call that started or renewed the lease of g. Only
// operations that returned before p count.
func (g *Grant) Confirmed(p int64) int64 {
	last := g.Called()
	for _, o := range g.Extends {
		if o.Result() == history.OK && Pos(o.Ret) < p {
			last = max(last, Pos(o.Call))
		}
	}
	return last
}

// KnownAfter reports whether a server changed the lease of g after the position p. That
// server then still stored the lock for g.
func (g *Grant) KnownAfter(p int64) bool {
	return slices.ContainsFunc(g.Terms(), func(t term) bool { return t.Pos > p })
}

// PromisedAt reports whether the lock was promised to g at a position.
func (g *Grant) PromisedAt(p int64) bool {
	return includes(g.Promise, p)
}

// MasterAt returns the node that last gave or renewed the lock of g up to a position, or "". Only a master runs the
// command of a host.
func (g *Grant) MasterAt(p int64) (node string) {
	var last int64
	for _, t := range g.Tenures {
		for _, e := range t.Terms {
			if !ByNobody(e) && Earliest(e) <= p && e.Seq > last {
				node, last = t.Node, e.Seq
			}
		}
	}
	return node
}

// Reader reports whether g may share the lock with other readers.
func (g *Grant) Reader() bool { return g.Call().Mode == history.ModeRead }

// Session reports whether the lock of g ends with the session of its client.
func (g *Grant) Session() bool { return slices.ContainsFunc(g.Tenures, (*Tenure).Session) }

// Released reports whether the last release of g succeeded.
func (g *Grant) Released() bool {
	return len(g.Releases) > 0 && g.Releases[len(g.Releases)-1].Result() == history.OK
}

// Servers returns the number of servers that had the lock of a holder when it began to work.
func (g *Grant) Servers() int {
	nodes := map[string]bool{}
	for _, t := range g.Tenures {
		if t.End == nil || t.End.Seq > g.Ret().Seq { // an earlier try of the same acquire may have had others
			nodes[t.Node] = true
		}
	}
	return len(nodes)
}

func (g *Grant) attach(o *Op) {
	switch o.Call.Do {
	case history.Extend:
		g.Extends = append(g.Extends, o)
	case history.Check:
		g.Checks = append(g.Checks, o)
	case history.Release:
		g.Releases = append(g.Releases, o)
	case history.Reenter, history.Leave:
		g.Nested = append(g.Nested, o)
	case history.Read:
		g.Reads = append(g.Reads, o)
	case history.Write:
		g.Writes = append(g.Writes, o)
	}
}

// LossEvent returns the first event after from that told the host of g that it had lost the lock.
func (g *Grant) LossEvent(from int64) *history.Event {
	first := g.lost
	if first != nil && Pos(first) <= from {
		first = nil
	}
	for _, ops := range [][]*Op{g.Extends, g.Checks, g.Nested, g.Releases} {
		for _, o := range ops {
			if o.Result() == history.Gone && Pos(o.Ret) > from && (first == nil || o.Ret.Seq < first.Seq) {
				first = o.Ret
			}
		}
	}
	return first
}

// latestEnd returns the latest possible end of the promise and of the belief of g. This is the first
// of: the call of its release, the end of its host, the end of the run, and learned, the event by
// which its host learned of the loss.
func (r *Run) latestEnd(g *Grant, learned *history.Event) Edge {
	cut := r.End()
	if len(g.Releases) > 0 {
		cut = earlier(cut, AtEvent(g.Releases[0].Call))
	}
	if learned != nil {
		cut = earlier(cut, AtEvent(learned))
	}
	if g.Gone != nil {
		cut = earlier(cut, AtEvent(g.Gone))
	}
	return cut
}

// promise returns the intervals in which the servers had promised the lock to g. If a server loses
// the lock too early, the promise still lasts until the host learns of the loss or the lease ends.
func (r *Run) promise(g *Grant) []Interval {
	if r.ByClaims() {
		return r.promisedByClaims(g, r.latestEnd(g, g.LossEvent(0)))
	}
	if !g.Claimed || r.Fleeting(g) {
		return r.promisedByServers(g, r.latestEnd(g, g.LossEvent(0)))
	}
	return r.lease(g, r.confirmations(g, func(*Op) time.Duration { return r.History.Header.TTL }), r.latestEnd(g, g.LossEvent(0)))
}

// belief returns the intervals in which the host of g relied on the lock. If it used the resource
// after it was told of the loss, the belief lasts until the end of that use.
func (r *Run) belief(g *Grant) []Interval {
	learned := g.LossEvent(0)
	if last := g.lastUse(); learned != nil && last != nil && last.Call.Seq > learned.Seq {
		learned = last.Ret
	}
	confirmed := r.confirmations(g, r.ReliesFor)
	for _, o := range g.Checks {
		if o.Result() == history.OK && g.Session() { // the client has no deadline, so its host relies on the answer
			confirmed = append(confirmed, confirmation{o, r.ReliesFor(o)})
		}
	}
	return r.lease(g, confirmed, r.endWithLease(g, r.endAtPause(g, r.latestEnd(g, learned))))
}

// endWithLease ends a belief when the lease that the client had reported runs out. There are two
// conditions: the host learned that it had lost the lock, and it did not use the resource after the
// end of the lease. A client may renew the lease by itself, so the belief lasts at least as long as
// the promise.
func (r *Run) endWithLease(g *Grant, end Edge) Edge {
	answers := g.Answers()
	last := answers[len(answers)-1]
	until := last.Call.T + last.Ret.Validity
	if use := g.lastUse(); !r.learnedOfLoss(end) || last.Ret.Validity == 0 || use != nil && (use.Ret == nil || use.Ret.T > until) {
		return end
	}
	stop := r.instant(until)
	if n := len(g.Promise); n > 0 && g.Promise[n-1].End > stop.Pos {
		stop = Edge{g.Promise[n-1].End, g.Promise[n-1].EndT, g.Promise[n-1].Until}
	}
	return earlier(stop, end)
}

// learnedOfLoss reports whether a belief ended because the host learned of its loss. It assumes so
// if the history is cut off before the belief ended.
func (r *Run) learnedOfLoss(end Edge) bool {
	if e := end.Event; e != nil && (e.Kind == history.Lost || e.Result == history.Gone) {
		return true
	}
	return !r.History.Complete && end.Pos >= r.End().Pos
}

// lastUse returns the last operation of g at the resource, or nil.
func (g *Grant) lastUse() *Op {
	var last *Op
	for _, ops := range [][]*Op{g.Reads, g.Writes} {
		if n := len(ops); n > 0 && (last == nil || ops[n-1].Call.Seq > last.Call.Seq) {
			last = ops[n-1]
		}
	}
	return last
}

// endAtPause ends a belief at the start of a pause if the host did no harm after it: it learned
// of the loss right after it resumed and did not use the resource.
func (r *Run) endAtPause(g *Grant, end Edge) Edge {
	if !r.learnedOfLoss(end) {
		return end
	}
	for _, f := range r.Faults {
		if !f.Stops(g.Host) || f.Start == nil || Pos(f.Start) > end.Pos ||
			f.Heal != nil && (Pos(f.Heal) > end.Pos || end.T-f.Heal.T > r.Tolerance.Delay) {
			continue
		}
		since := r.callsBefore(g.Host, end.Pos)[len(r.callsBefore(g.Host, Pos(f.Start))):]
		busy := slices.ContainsFunc(since, func(o *Op) bool { return o.Call.Do == history.Read || o.Call.Do == history.Write })
		if !busy {
			return AtEvent(f.Start)
		}
	}
	return end
}

// ReliesFor returns how long a host relies on the lease that an operation started or renewed,
// counted from its call. A host that checks its lease relies on the validity that its client
// reported, or else on the TTL. Any other host relies on the lease for ever.
func (r *Run) ReliesFor(o *Op) time.Duration {
	if r.History.Header.Discipline != history.ChecksLease {
		return Forever
	}
	if o.Ret.Validity == 0 {
		if g := r.ByGrant[o.Grant()]; g != nil {
			return r.TTL(g)
		}
		return r.History.Header.TTL
	}
	return r.leaseFromCall(o, o.Ret.Validity)
}

// leaseFromCall returns how long a lease lasts, counted from the call of the operation that started
// or renewed it. A real answer may be old when it arrives, so the reported time counts from the call.
// A simulated answer arrives at once, so the reported time counts from the return.
func (r *Run) leaseFromCall(o *Op, lease time.Duration) time.Duration {
	if r.History.Header.World != "sim" {
		return lease
	}
	return max(lease, o.Took()+min(o.Ret.Validity, r.History.Header.TTL))
}

func (r *Run) confirmations(g *Grant, lasts func(*Op) time.Duration) []confirmation {
	confirmed := []confirmation{{g.Acquire, lasts(g.Acquire)}}
	for _, o := range g.Extends {
		if o.Result() == history.OK {
			confirmed = append(confirmed, confirmation{o, lasts(o)})
		}
	}
	return confirmed
}

// IsLater reports whether g2 certainly got the lock after g1.
func IsLater(g2, g1 *Grant) bool {
	if g1.Won > 0 && g2.Won > 0 {
		return g2.Won > g1.Won
	}
	return g2.Held() && g2.Called() > g1.Returned()
}

// successor returns the first grant that got the lock after g and had returned before the
// position p, or nil.
func (r *Run) successor(g *Grant, p int64) *Grant {
	order := r.inOrder[g.Lock]
	i, _ := slices.BinarySearchFunc(order, g.Order(), func(x *Grant, at int64) int { return cmp.Compare(x.Order(), at) })
	for _, next := range order[i:] {
		if next.Order() >= p {
			return nil
		}
		if next.Returned() < p && IsLater(next, g) {
			return next
		}
	}
	return nil
}

// Order returns the position at which g got the lock, or the call of its acquire if no server
// shows that.
func (g *Grant) Order() int64 {
	if g.Won > 0 {
		return g.Won
	}
	return g.Called()
}

// Minted reports whether g got a token of its own: a server gave the lock, and no earlier
// acquire of the host shares its lease and token. Readers may share a token.
func (g *Grant) Minted() bool {
	shares := func(t *Tenure) bool {
		return slices.ContainsFunc(t.Grants, func(o *Grant) bool { return o.Index < g.Index && o.Host == g.Host && o.Token() == g.Token() })
	}
	return g.Token() != 0 && g.Held() && !g.Reader() && !slices.ContainsFunc(g.Tenures, shares)
}

// Answers returns the operations in which the client of g said that it holds the lock.
func (g *Grant) Answers() []*Op {
	all := []*Op{g.Acquire}
	for _, o := range slices.Concat(g.Extends, g.Checks) {
		if o.Result() == history.OK {
			all = append(all, o)
		}
	}
	return ByReturn(all)
}
