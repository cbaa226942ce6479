package checker

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/history"
)

// abandoned is a time in which a server kept the lock for a host that did not use it. The host had
// stopped using the lock, or never knew that it had got it.
type abandoned struct {
	t        *facts.Tenure
	from, to facts.Edge
	why      string
	blame    string // "" for the library
	late     bool   // the cause may be a busy machine
}

// orphans finds times in which nobody could get the lock, because servers kept it for a host that no
// longer used it.
func (j *judge) orphans(l *facts.Lock) {
	left := abandonedOf(j.r, l)
	for _, a := range blocking(j.r, left) {
		for _, s := range l.Beliefs { // the time begins only when no host relies on the lock any more
			if s.Start <= a.from.Pos && a.from.Pos < s.End {
				a.from = facts.Edge{Pos: s.End, T: s.EndT, Event: s.Until}
			}
		}
		if a.from.Pos >= a.to.Pos {
			continue
		}
		refused := refusedIn(l, a.from.Pos, a.to.Pos)
		if len(refused) == 0 {
			continue
		}
		last := refused[len(refused)-1]
		f := Finding{
			ID: Orphan, Blame: a.blame, Lock: l.Name, At: a.from.T, Lasted: a.to.T - a.from.T, Count: len(refused),
			Events: seqs(a.from.Event, refused[0].Ret, last.Ret),
		}
		if g := a.t.Holder(a.from.Pos); g != nil {
			f.Grants = ids(g)
		}
		if a.blame == "holder" && tooLong(a.t, j.r.History.Header.TTL) != nil { // a dead holder alone blocks the lock for one TTL at most
			f.Blame = ""
			if a.t.LeaseEnd() == facts.Forever {
				a.why += ", and the lock had no expiry"
			} else {
				a.why += ", and its lease was longer than the TTL"
			}
		}
		extended := func(x facts.Trespass) bool { return x.Tenure == a.t && x.Event.Change.How == history.ChangeExtend }
		if a.blame != "" && f.Lasted > j.r.History.Header.TTL && slices.ContainsFunc(j.r.Trespasses, extended) {
			f.Blame = ""
			a.why += ", and other hosts extended the lock"
		}
		if a.to.Pos >= j.givenUp() && wedges(j.r, l, a.from, refused) {
			f.ID, f.Blame = Wedge, ""
		}
		if f.Excused = a.late && f.ID == Orphan; f.Excused {
			f.Blame = "harness"
			a.why += ", because the machine was busy"
		}
		f.Words = j.tellOrphan(l, f, a.why)
		if c := j.r.LastOf(facts.ClockFaults, facts.Pos(a.t.Set), a.to.Pos, a.t.Node); c != nil && f.Lasted > j.r.History.Header.TTL {
			f.Words += ". A clock fault made this time longer: " + j.strike(c)
		}
		j.add(f)
	}
}

// stuck finds a lock that nobody got until the end of the run, although no server kept it for one
// host all the time. For example, the hosts may split the votes of the servers again and again.
func (j *judge) stuck(l *facts.Lock) {
	if slices.ContainsFunc(j.found[Wedge], func(f Finding) bool { return f.Lock == l.Name }) {
		return
	}
	var since facts.Edge
	for _, s := range slices.Concat(l.Promises, l.Beliefs) {
		if s.End > since.Pos {
			since = facts.Edge{Pos: s.End, T: s.EndT, Event: s.Until}
		}
	}
	refused := refusedIn(l, since.Pos, j.r.Last())
	if slices.ContainsFunc(j.found[Orphan], func(f Finding) bool { return f.Lock == l.Name && f.At+f.Lasted > since.T }) || !wedges(j.r, l, since, refused) {
		return
	}
	last := refused[len(refused)-1]
	f := Finding{
		ID: Wedge, Lock: l.Name, At: since.T, Lasted: last.Ret.T - since.T, Count: len(refused),
		Events: seqs(since.Event, refused[0].Ret, last.Ret),
	}
	f.Words = j.tellOrphan(l, f, "")
	j.add(f)
}

// wedges reports whether nobody got the lock for more than two TTLs until the end of the run,
// although hosts tried to. The time of the faults does not count, because an active fault may be the
// only reason.
func wedges(r *facts.Run, l *facts.Lock, since facts.Edge, refused []*facts.Op) bool {
	if _, to, faulty := r.Period(); faulty && to > since.Pos {
		since = facts.Edge{Pos: to, T: r.TimeOf(to), Event: nil}
	}
	refused = refused[sort.Search(len(refused), func(i int) bool { return facts.Pos(refused[i].Ret) > since.Pos }):]
	n := len(refused)
	return n >= 3 && refused[n-1].Ret.T-since.T > 2*r.History.Header.TTL
}

// abandonedOf lists the times in which servers kept the lock for a host that did not use it, in
// order.
func abandonedOf(r *facts.Run, l *facts.Lock) []abandoned {
	var all []abandoned
	for _, t := range r.Tenures {
		if t.Lock != l.Name || t.Host == "" {
			continue
		}
		a := abandonedSince(r, l, t)
		a.t, a.to = t, r.End()
		if r.FailsOver() {
			a.to = r.MasterUntil(t.Node, facts.Pos(t.Set))
		}
		if t.End != nil && facts.Pos(t.End) < a.to.Pos {
			a.to = facts.AtEvent(t.End)
		}
		if copied := r.FailsOver() && t.Set.Host == ""; copied { // clients do not use a replica before it is the master
			m := r.MasterFrom(t.Node, facts.Pos(t.Set))
			if m.Event == nil {
				continue
			}
			if a.from.Pos < m.Pos {
				a.from = m
			}
		}
		if set := facts.AtEvent(t.Set); a.from.Pos < set.Pos { // the command that took the lock arrived late
			a.from = set
		}
		if a.why == "" || a.from.Pos >= a.to.Pos {
			continue
		}
		if releaseForgotten(r, t) {
			a.late = false
			a.why, a.blame = t.Node+" had lost the release of "+t.Host, "lock service"
		}
		all = append(all, a)
	}
	slices.SortStableFunc(all, func(a, b abandoned) int { return cmp.Compare(a.from.Pos, b.from.Pos) })
	return all
}

// releaseForgotten reports whether a server still has a lock that its host had removed. Either the
// server lost the release in a power loss, or the release had reached only the previous master.
func releaseForgotten(r *facts.Run, t *facts.Tenure) bool {
	restored, copied := t.Set.Change.How == history.ChangeFound, r.FailsOver() && t.Set.Host == ""
	return (restored || copied) && slices.ContainsFunc(r.Tenures, func(o *facts.Tenure) bool {
		before := restored && o.Node == t.Node && o.Set.Seq < t.Set.Seq || copied && o.Node != t.Node && o.Set.Host != ""
		return before && o.Lock == t.Lock && o.Owner == t.Owner && o.End != nil && o.End.Change.How == history.ChangeDelete && facts.By(o.End, t.Host)
	})
}

// abandonedSince returns when a host stopped using the lock that a server kept for it, and why. The
// field why is "" if the host used the lock to the end.
func abandonedSince(r *facts.Run, l *facts.Lock, t *facts.Tenure) abandoned {
	if len(t.Grants) == 0 {
		o := acquireOf(l, t)
		switch {
		case setByRelease(l, t): // the value is only a mark that the lock is free
			return abandoned{}
		case o == nil && cutOff(r, l, t):
			return abandoned{from: facts.AtEvent(t.Set), why: "a fault had held back a command of " + t.Host, blame: "network"}
		case o == nil: // a late command, or an extend, took the lock
			return abandoned{from: facts.AtEvent(t.Set), why: "a late command of " + t.Host + " had taken the lock"}
		case o.Ret == nil || o.Result() == history.Unknown && exitOf(r, t.Host, facts.Pos(o.Call)) != nil:
			if x := exitOf(r, t.Host, facts.Pos(o.Call)); x != nil {
				return abandoned{from: facts.AtEvent(x), why: t.Host + " had ended during its acquire", blame: "holder"}
			}
			return abandoned{}
		case r.Interrupted(o) && !(o.Result() == history.Refused && r.Quorum() == 1 && r.Restored(o, t)):
			return abandoned{from: facts.AtEvent(o.Ret), why: "a fault had delayed or cut off an answer to " + t.Host + ", or its release", blame: "network"}
		case r.ReadOnly(o, t.Node):
			return abandoned{from: facts.AtEvent(o.Ret), why: t.Node + " was read-only when " + t.Host + " removed the lock", blame: "lock service"}
		case r.Hung(o, t.Node):
			return abandoned{from: facts.AtEvent(t.Set), why: t.Node + " was paused or slow, and gave the lock to " + t.Host + " too late", blame: "lock service"}
		case o.Result() == history.Refused:
			return abandoned{from: facts.AtEvent(o.Ret), why: "the acquire of " + t.Host + " was refused, but left the lock on " + t.Node, late: starved(r, o, t.Node)}
		case o.Result() == history.OK && facts.Pos(t.Set) > facts.Pos(o.Ret):
			return abandoned{from: facts.AtEvent(t.Set), why: "a late command of " + t.Host + " had taken the lock"}
		}
		return abandoned{from: facts.AtEvent(t.Set), why: t.Host + " had got the lock and did not know it", late: starved(r, o, t.Node)}
	}
	g := t.Grants[len(t.Grants)-1]
	switch n := len(g.Releases); {
	case g.Exit != nil && (n == 0 || g.Releases[0].Call.Seq > g.Gone.Seq):
		return abandoned{from: facts.AtEvent(g.Exit), why: g.Host + " had ended while it held the lock", blame: "holder"}
	case n > 0:
		o := g.Releases[n-1]
		removed := t.End != nil && facts.Gone(t.End) && facts.By(t.End, t.Host)
		if o.Ret == nil && removed || o.Result() == history.OK && t.ShortenedIn(o) { // the client kept the lock on purpose, for a minimum time
			return abandoned{}
		}
		if removed && o.Ret != nil && t.End.T-o.Ret.T <= r.NormalDelay() { // a thread of the client may remove the lock after the answer
			return abandoned{}
		}
		a := abandoned{from: facts.AtEvent(o.Call), why: "the release of " + g.Host + " had not removed the lock"}
		switch {
		case r.Interrupted(o), removed && r.Withheld(o):
			a.why, a.blame = "the release of "+g.Host+" had not reached "+t.Node, "network"
		case stopped(r, o):
			a.why, a.blame = g.Host+" was paused before it released the lock", "holder"
		case r.ReadOnly(o, t.Node):
			a.why, a.blame = t.Node+" was read-only when it got the release of "+g.Host, "lock service"
		case r.Hung(o, t.Node):
			a.why, a.blame = t.Node+" was paused or slow when it got the release of "+g.Host, "lock service"
		case o.Result() == history.OK && r.Withheld(o): // the client may not have waited for the answer of the server
			a.why, a.blame = "a fault may have held back the release of "+g.Host, "unknown"
		default:
			a.late = starved(r, o, t.Node)
		}
		if o.Ret != nil && (removed || o.Took() <= r.NormalDelay()) {
			a.from = facts.AtEvent(o.Ret)
		}
		return a
	case len(g.Belief) > 0 && g.Belief[len(g.Belief)-1].End < r.Last():
		s := g.Belief[len(g.Belief)-1]
		return abandoned{from: facts.Edge{Pos: s.End, T: s.EndT, Event: s.Until}, why: g.Host + " had stopped using the lock without a release"}
	}
	return abandoned{}
}

// cutOff reports whether a tenure comes from an acquire that got no answer because of a fault. The
// server ran the command of that acquire later.
func cutOff(r *facts.Run, l *facts.Lock, t *facts.Tenure) bool {
	var last *facts.Op
	for _, o := range l.Acquires {
		if o.Call.Host == t.Host && facts.Pos(o.Call) < facts.Pos(t.Set) {
			last = o
		}
	}
	return last != nil && last.Result() == history.Unknown && r.Interrupted(last)
}

// acquireOf returns the acquire that started a tenure, or nil.
func acquireOf(l *facts.Lock, t *facts.Tenure) *facts.Op {
	for _, o := range l.Acquires {
		if sent := t.Set.Change.Sent; o.Call.Host == t.Host && o.Call.Seq <= sent && (o.Ret == nil || o.Ret.Seq > sent) {
			return o
		}
	}
	for _, o := range l.Acquires {
		if o.Call.Host == t.Host && facts.Pos(o.Call) < facts.Pos(t.Set) && (o.Ret == nil || facts.Pos(o.Ret) > facts.Earliest(t.Set)) {
			return o
		}
	}
	return nil
}

func exitOf(r *facts.Run, host string, p int64) *history.Event {
	for _, x := range r.Exits {
		if x.Host == host && facts.Pos(x) > p {
			return x
		}
	}
	return nil
}

// blocking returns the times in which so many servers keep an abandoned lock that no other host can
// get a quorum: one of one server, or three of five.
func blocking(r *facts.Run, left []abandoned) []abandoned {
	need := r.Quorum() // with an odd number of servers, it takes as many servers to block a grant as to give one
	if need == 1 {
		return left
	}
	var all, open []abandoned
	for _, a := range left {
		open = slices.DeleteFunc(open, func(o abandoned) bool { return o.to.Pos <= a.from.Pos })
		open = append(open, a)
		if len(open) < need {
			continue
		}
		slices.SortFunc(open, func(a, b abandoned) int { return cmp.Compare(b.to.Pos, a.to.Pos) })
		x := a
		x.to = open[need-1].to
		if n := len(all); n > 0 && all[n-1].to.Pos >= x.from.Pos {
			all[n-1].to = edgeAfter(all[n-1].to, x.to)
			continue
		}
		all = append(all, x)
	}
	return all
}

func edgeAfter(a, b facts.Edge) facts.Edge {
	if b.Pos > a.Pos {
		return b
	}
	return a
}

// refusedIn returns the acquires that were called and refused between two positions, in the
// order of their answers.
func refusedIn(l *facts.Lock, from, to int64) []*facts.Op {
	i := sort.Search(len(l.Acquires), func(i int) bool { return facts.Pos(l.Acquires[i].Call) > from })
	var refused []*facts.Op
	for _, o := range l.Acquires[i:] {
		if facts.Pos(o.Call) >= to {
			break
		}
		if o.Result() == history.Refused && facts.Pos(o.Ret) < to {
			refused = append(refused, o)
		}
	}
	slices.SortFunc(refused, func(a, b *facts.Op) int { return cmp.Compare(a.Ret.Seq, b.Ret.Seq) })
	return refused
}

// grantsAfter returns the grants of l that returned after the position p.
func grantsAfter(l *facts.Lock, p int64) []*facts.Grant {
	i := sort.Search(len(l.Grants), func(i int) bool { return l.Grants[i].Returned() > p })
	return l.Grants[i:]
}

// availability finds phases with fewer answered or granted acquires than the scenario demands.
func (j *judge) availability() {
	p, d := j.r.Phases(), j.r.History.Header.Demand
	for _, x := range []struct {
		name      string
		got, want history.Ops
	}{{"before", p.Before, d.Before}, {"during", p.During, d.During}, {"after", p.After, d.After}} {
		if x.got.Attempts < x.want.Attempts || x.got.Grants < x.want.Grants {
			j.add(Finding{
				ID: Unavailable, Count: x.got.Grants, At: j.phaseEnd(x.name), Words: tellUnavailable(x.name, x.got, x.want),
			})
		}
	}
}

// phaseEnd returns the time at which a phase ended.
func (j *judge) phaseEnd(phase string) time.Duration {
	from, to, faulty := j.r.During()
	p := j.r.Last()
	switch {
	case faulty && phase == "before":
		p = from
	case faulty && phase == "during":
		p = to
	}
	return j.r.TimeOf(p)
}
