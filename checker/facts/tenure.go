package facts

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"lockchaos/internal/history"
)

// collectReporters finds the host that reported each owner value. A value that several hosts
// reported belongs to none of them. It also notes which operations will be refused.
func (r *Run) collectReporters() {
	for i := range r.History.Events {
		e := &r.History.Events[i]
		if e.Kind == history.Return && e.Result == history.Refused {
			r.refusals[e.Op] = true
		}
		if e.Kind != history.Return || e.Do != history.Acquire || e.Result != history.OK || e.Owner == "" {
			continue
		}
		if u, ok := r.reporters[e.Owner]; !ok {
			r.reporters[e.Owner] = e.Host
		} else if u != e.Host {
			r.reporters[e.Owner] = ""
		}
	}
}

// changing reports whether an acquire or a release of host is under way at this point of the
// history.
func (r *Run) changing(host string) bool {
	o := r.lastCall(host)
	return o != nil && (o.Call.Do == history.Acquire || o.Call.Do == history.Release) && o.Ret == nil
}

// fromAcquire reports whether a change belongs to an acquire of its own host that was not refused.
func (r *Run) fromAcquire(e *history.Event) bool {
	o := r.lastCall(e.Host)
	return o != nil && o.Call.Do == history.Acquire && o.Ret == nil && !r.refusals[o.ID]
}

// refusedIn reports whether a change belongs to an acquire that its host reported as refused. With
// GETSET, for example, a client may write its value and then see that another client was faster.
func (r *Run) refusedIn(e *history.Event) bool {
	o := r.lastCall(e.Host)
	return o != nil && o.Call.Do == history.Acquire && o.Ret == nil && r.refusals[o.ID]
}

// Tenure is a period in which one server stored the lock for one owner.
type Tenure struct {
	Node, Lock, Owner string
	Host              string // the host whose command took the lock; "" if unknown
	reused            bool   // its host had taken the lock with this owner value before
	run               *Run
	Set               *history.Event // the change that started it
	earlierStart      int64          // position of the real start if Set was recorded too late; otherwise 0
	// Terms holds the events that set the end of the lease: Set, and each extend by its own host.
	Terms []*history.Event
	Cut   *history.Event // the change by which another host shortened the lease
	End   *history.Event // the change that ended it; nil if the run ended first
	// Grants lists the grants that belong to this tenure, in order. There are several if a
	// client shares one lease among its acquires.
	Grants []*Grant
}

// HostName returns the host that had the lock. If the server could not tell threads of one process
// apart, it is the last host that reported the lock.
func (t *Tenure) HostName() string {
	if t.Host == "" && len(t.Grants) > 0 {
		return t.Grants[len(t.Grants)-1].Host
	}
	return t.Host
}

// from returns the start of the tenure. If the lock was only found when the server was
// observed again, this is the earliest possible start.
func (t *Tenure) from() int64 {
	if t.Set.Change.How == history.ChangeFound {
		return Earliest(t.Set)
	}
	if t.earlierStart > 0 {
		return t.earlierStart
	}
	return Pos(t.Set)
}

// correctStarts moves the start of a tenure that was recorded only after its acquire had returned. On
// a very busy machine, a client may get the server's answer before the observer does.
func (r *Run) correctStarts() {
	of := map[[2]string][]*Grant{} // by lock and owner value, and also by lock and host
	for _, g := range r.Grants {
		for _, who := range []string{g.Ret().Owner, g.Host} {
			of[[2]string{g.Lock, who}] = append(of[[2]string{g.Lock, who}], g)
		}
	}
	for _, t := range r.Tenures {
		for _, who := range []string{t.Owner, t.Host} {
			list := of[[2]string{t.Lock, who}]
			i := sort.Search(len(list), func(i int) bool { return list[i].Returned() > Pos(t.Set) })
			if i > 0 && list[i-1].Returned() > Earliest(t.Set) {
				t.earlierStart = list[i-1].Returned() - 1
				break
			}
		}
	}
}

// Earliest returns the earliest position at which a change can have happened: after the last
// observation without it, and after its command was sent.
func Earliest(e *history.Event) int64 {
	if e.Change.After == 0 {
		return Pos(e) - 1
	}
	return 2*max(e.Change.After, e.Change.Sent) + 1
}

// Until returns the end of the lease that an event set. The lease of a session ends when the service
// says so. Any other lease without an expiry normally has no end.
//
// But some clients keep the deadline themselves, for example in the value of the key. Until assumes
// this if another host took the lock after the deadline that the client had reported. Such a key
// may also have an expiry well beyond the TTL, only for cleanup.
func (t *Tenure) Until(e *history.Event) time.Duration {
	if given, isSkewed := t.run.skewed[e]; isSkewed && !t.mayHaveServed(e) {
		return given
	}
	replaced := t.End != nil && Gone(t.End) && t.End.T < e.Change.Until
	if cleanup := replaced && e.Change.Until-e.T > t.run.History.Header.TTL+t.run.Tolerance.Expiry; e.Change.Until != 0 && !cleanup {
		return e.Change.Until
	}
	if e.Change.Session && t.End != nil && t.End.Change.How == history.ChangeExpire && !t.endedByRelease() {
		return t.End.T
	}
	if t.endedByRival() {
		if named := t.deadline(e); named-Rounding <= t.End.T {
			return min(max(named, t.deadlineAfterWait(e)), t.End.T)
		}
	}
	return cmp.Or(e.Change.Until, Forever)
}

// noteSkew finds a copy of a lease that outlasts the original after a clock fault. Only the master expires a key, so
// the clock of a replica counts only if it takes over.
func (r *Run) noteSkew(e *history.Event) {
	key, until := [2]string{e.Lock, e.Owner}, e.Change.Until
	switch given := r.given[key]; {
	case until == 0:
	case !ByNobody(e):
		r.given[key] = until
	case given > 0 && until > given+r.Tolerance.Expiry && r.FailsOver() && r.LastOf(ClockFaults, 0, Pos(e), "") != nil:
		r.skewed[e] = given
	}
}

// mayHaveServed reports whether the node of t may have been a master while it had the lease of e. A replica gets no
// command of a host, and expires no key by its own clock.
func (t *Tenure) mayHaveServed(e *history.Event) bool {
	if t.End == nil || !ByNobody(t.Set) || !ByNobody(t.End) {
		return true
	}
	promoted := t.run.MasterFrom(t.Node, Pos(t.Set))
	return promoted.Event != nil && promoted.Pos < Pos(t.End) || t.End.Change.How == history.ChangeExpire && t.End.T >= e.Change.Until
}

// endedByRival reports whether another host removed or overwrote the lock.
func (t *Tenure) endedByRival() bool {
	return t.End != nil && Gone(t.End) && !ByNobody(t.End) && !By(t.End, t.Host) && !t.releasedByThread()
}

// deadlineAfterWait returns one TTL after e, if a waiting acquire made that change and reported no lease. Otherwise
// it returns 0. The lease of such an acquire begins with its last try, and not with its call.
func (t *Tenure) deadlineAfterWait(e *history.Event) time.Duration {
	for _, g := range t.Grants {
		if g.Call().Wait > 0 && g.Ret().Validity == 0 && e.Seq < g.Ret().Seq {
			return e.T + t.run.TTL(g)
		}
	}
	return 0
}

// releasedByThread reports whether a client with several threads deleted the lock while its holder was releasing it.
func (t *Tenure) releasedByThread() bool {
	isDelete := t.Host == "" && t.End.Change.How == history.ChangeDelete
	return isDelete && slices.ContainsFunc(t.Grants, func(g *Grant) bool {
		during := func(o *Op) bool { return o.Call.Seq < t.End.Seq && Pos(t.End) < t.run.ReturnPos(o) }
		return By(t.End, g.Host) && slices.ContainsFunc(g.Releases, during)
	})
}

// endedByRelease reports whether the tenure ended after its holder had begun a release that did not fail. A release
// may close its session, and a server reports that as an expiry.
func (t *Tenure) endedByRelease() bool {
	return slices.ContainsFunc(t.Grants, func(g *Grant) bool {
		began := len(g.Releases) > 0 && g.Releases[0].Call.Seq < t.End.Seq
		return began && (g.Released() || g.Releases[0].Ret == nil)
	})
}

// LeaseElsewhere reports whether the client keeps its lease in another key: the lock itself has no
// expiry, but the client reported one.
func (t *Tenure) LeaseElsewhere() bool {
	last := t.Terms[len(t.Terms)-1]
	return last.Change.Until == 0 && len(t.Grants) > 0 && t.deadline(last) != Forever
}

// deadline returns the end of the lease that the client reported after an event. It reads the
// answers before the next change of the lock. If there are none, it reads the next answer, because
// a client may renew its lease in another key. Of several ends, the latest counts.
//
// The reported time starts at the call, or at the change that gave the lease, because an answer may
// be old when it arrives. Without a timely answer, the lease lasts one TTL from the call.
func (t *Tenure) deadline(e *history.Event) time.Duration {
	if len(t.Grants) == 0 {
		return t.run.askedAt(e) + t.run.History.Header.TTL
	}
	next := slices.IndexFunc(t.Terms, func(n *history.Event) bool { return n.Seq > e.Seq })
	last := Forever
	for _, g := range t.Grants {
		for _, o := range g.Answers() {
			until := max(o.Call.T, e.T) + o.Ret.Validity
			tooLate := o.Ret.Validity == 0 && o.Call.Do != history.Check && o.Took() >= t.run.TTL(g)
			if tooLate {
				until = o.Call.T + t.run.TTL(g)
			}
			if o.Ret.Seq < e.Seq || o.Ret.Validity == 0 && !tooLate {
				continue
			}
			if last != Forever && next >= 0 && o.Ret.Seq > t.Terms[next].Seq {
				return last
			}
			if last == Forever || until > last {
				last = until
			}
		}
	}
	if g := t.Grants[0]; last == Forever && g.Ret().Validity > 0 {
		return t.run.askedAt(e) + t.run.TTL(g)
	}
	return last
}

// askedAt returns when the host of a change began the operation that sent its command. A client may
// calculate its deadline then, however late the command arrives.
func (r *Run) askedAt(e *history.Event) time.Duration {
	sent := cmp.Or(e.Change.Sent, e.Seq)
	if called := r.callsBefore(e.Host, 2*sent+1); len(called) > 0 {
		return called[len(called)-1].Call.T
	}
	return e.T
}

// Session reports whether the lock ends with the session of its client, and has no lease of its own.
func (t *Tenure) Session() bool { return t.Set.Change.Session }

// TakenOver reports whether another host ended the lock after the deadline of its client, although the
// key had not expired.
func (t *Tenure) TakenOver() bool {
	return t.LeaseEnd() != cmp.Or(t.Terms[len(t.Terms)-1].Change.Until, Forever)
}

// Overdue returns the least time after its last renewal at which t lasts too long. limit applies to the
// expiry of a key.
func (t *Tenure) Overdue(limit time.Duration) time.Duration {
	if t.Terms[len(t.Terms)-1].Change.Until != 0 && !t.TakenOver() {
		return limit
	}
	return max(limit, t.run.History.Header.TTL+t.run.Tolerance.Deadline)
}

// ShortenedIn reports whether an operation set an end of the lease that is no later than before.
func (t *Tenure) ShortenedIn(o *Op) bool {
	for i, e := range t.Terms {
		if i > 0 && Pos(o.Call) < Pos(e) && Pos(e) < Pos(o.Ret) {
			return t.Until(e) <= t.Until(t.Terms[i-1])
		}
	}
	return false
}

// Remaining returns how much of the lease was left when the lock ended. It counts only the part that
// the host can have relied on.
func (t *Tenure) Remaining() time.Duration {
	until := t.LeaseEnd()
	if until == Forever {
		until = min(t.deadline(t.Terms[len(t.Terms)-1]), t.End.T+t.run.History.Header.TTL)
	}
	return until - t.End.T
}

// LeaseEnd returns the end of the last lease that the server gave.
func (t *Tenure) LeaseEnd() time.Duration { return t.Until(t.Terms[len(t.Terms)-1]) }

// By reports whether a command of host made a change, or may have made it.
func By(e *history.Event, host string) bool {
	return host != "" && (e.Host == host || slices.Contains(e.Change.Maybe, host))
}

// ByNobody reports whether no host's command made a change.
func ByNobody(e *history.Event) bool { return e.Host == "" && len(e.Change.Maybe) == 0 }

// Trespass is a change that a host made to the lock of another host.
type Trespass struct {
	Event  *history.Event
	Tenure *Tenure
}

// place is one lock at one server.
type place struct{ lock, Node string }

// serverLock is the state of a lock on one server, as observed so far.
type serverLock struct {
	now *Tenure
	gap *observationGap // nil while the server is observed
}

// observationGap is a time in which the changes of a lock on a server were not observed. to is nil
// if it did not end.
type observationGap struct {
	place
	from, to *history.Event
}

// addChange applies one change of a lock on a server.
func (r *Run) addChange(e *history.Event) error {
	if e.Change == nil {
		return &MalformedError{e.Seq, "a record without its change"}
	}
	r.lockNodes[e.Node], r.recorded = true, Pos(e)
	if r.ByClaims() {
		return nil
	}
	r.noteSkew(e)
	at := place{e.Lock, e.Node}
	s := r.ServerLocks[at]
	if s == nil {
		s = &serverLock{}
		r.ServerLocks[at] = s
	}
	t, gap := s.now, s.gap
	if gap != nil && e.Change.How != history.ChangeBlind {
		gap.to, s.gap = e, nil
	}
	switch e.Change.How {
	case history.ChangeFound:
		if gap == nil && e.Change.After > 0 && e.Change.Start > 1 { // not observed while the server restarted
			r.gaps = append(r.gaps, &observationGap{at, &r.History.Events[e.Change.After-1], e})
		}
		if t != nil && t.Owner == e.Owner { // the server has kept the lock
			t.Terms = append(t.Terms, e)
			return nil
		}
		s.close(e)
		if e.Owner != "" {
			r.open(s, e)
		}
	case history.ChangeSet:
		if t != nil && By(e, t.Host) && !r.changing(t.Host) && r.reporters[e.Owner] == "" {
			t.Terms = append(t.Terms, e) // the host renews with a new owner value
			return nil
		}
		if t != nil && t.Host != "" && !ByNobody(e) && !By(e, t.Host) {
			last := t.Terms[len(t.Terms)-1]
			over := last.Change.Until == 0 && e.T >= r.askedAt(last)+t.run.History.Header.TTL-Rounding // the value may hold a deadline
			if r.refusedIn(e) && !over {
				t.Terms = append(t.Terms, e) // the host did not get the lock, and the lock stays taken
				return nil
			}
			r.Trespasses = append(r.Trespasses, Trespass{e, t})
		}
		s.close(e)
		r.open(s, e)
	case history.ChangeExtend:
		switch {
		case t == nil:
		case t.Host == "" || ByNobody(e) || By(e, t.Host) || r.addsExpiry(t, e):
			t.Terms = append(t.Terms, e)
		default:
			r.Trespasses = append(r.Trespasses, Trespass{e, t})
			if last := t.Terms[len(t.Terms)-1].Change.Until; e.Change.Until > 0 && (last == 0 || e.Change.Until < last-r.Tolerance.Expiry) {
				t.Cut = e
			}
		}
	case history.ChangeDelete, history.ChangeExpire:
		if t != nil && t.Host != "" && !ByNobody(e) && !By(e, t.Host) {
			r.Trespasses = append(r.Trespasses, Trespass{e, t})
		}
		s.close(e)
	case history.ChangeBlind:
		if gap == nil {
			s.close(e)
			s.gap = &observationGap{place: at, from: e}
			r.gaps = append(r.gaps, s.gap)
		}
	}
	return nil
}

// addsExpiry reports whether another host only gave a full TTL to a lock without an expiry. This does
// the holder no harm. It is also true if the holder had set the same expiry just before.
func (r *Run) addsExpiry(t *Tenure, e *history.Event) bool {
	n, slack := len(t.Terms), r.Tolerance.Expiry
	last := t.Terms[n-1]
	if last.Change.Until == 0 {
		return e.Change.Until >= last.T+r.History.Header.TTL-slack
	}
	return n > 1 && t.Terms[n-2].Change.Until == 0 && (e.Change.Until-last.Change.Until).Abs() <= slack
}

func (s *serverLock) close(e *history.Event) {
	if s.now != nil {
		s.now.End, s.now = e, nil
	}
}

// open starts a tenure. A change on a replica or after a restart names no host. The host is
// then the first one that took a lock with this owner value.
func (r *Run) open(s *serverLock, e *history.Event) {
	t := &Tenure{Node: e.Node, Lock: e.Lock, Owner: e.Owner, Host: e.Host, Set: e, Terms: []*history.Event{e}, run: r}
	if next := r.reporters[e.Owner]; next != "" && !r.fromAcquire(e) { // a fair lock passes to the next host in the queue
		t.Host = next
	}
	t.reused = r.seen[[3]string{t.Node, t.Owner, t.Host}]
	r.seen[[3]string{t.Node, t.Owner, t.Host}] = true
	if ByNobody(e) && t.Host == "" {
		t.Host = r.firstHosts[e.Owner]
	} else if t.Host != "" && r.firstHosts[e.Owner] == "" {
		r.firstHosts[e.Owner] = t.Host
	}
	s.now = t
	r.Tenures = append(r.Tenures, t)
}

// CutOff reports whether the history ends before the servers can have reported a grant.
func (r *Run) CutOff(g *Grant) bool { return !r.History.Complete && r.recorded < g.Returned() }

// Kept reports whether any server ever stored this lock.
func (r *Run) Kept(lock string) bool {
	return slices.ContainsFunc(r.Tenures, func(t *Tenure) bool { return t.Lock == lock })
}

// Holder returns the grant to which a tenure belongs at a position. It is nil if no acquire of the
// host succeeded. Hosts that use the same owner value share a tenure.
func (t *Tenure) Holder(p int64) *Grant {
	var last *Grant
	for _, g := range t.Grants {
		if last == nil || g.Called() < p && (g.Host == t.Host || last.Host != t.Host) {
			last = g
		}
	}
	return last
}
