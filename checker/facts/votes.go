package facts

import (
	"cmp"
	"slices"

	"lockchaos/internal/history"
)

// attachTenures finds the tenures of each grant: those of its host that overlap the acquire.
// Later tenures with the same owner value also belong to the grant, until the host's next acquire.
// They come from a late vote, or from an extend that took the lock again.
func (r *Run) attachTenures() {
	r.correctStarts()
	of := map[string]map[place][]*Tenure{} // by host and place, in order
	stored := map[string][]*Tenure{}       // by owner value
	for _, t := range r.Tenures {
		if of[t.Host] == nil {
			of[t.Host] = map[place][]*Tenure{}
		}
		at := place{t.Lock, t.Node}
		of[t.Host][at] = append(of[t.Host][at], t)
		stored[t.Owner] = append(stored[t.Owner], t)
	}
	next := map[*Grant]int64{}    // position of the next acquire by its host
	nextCall := map[place]int64{} // by lock and host
	for _, o := range slices.Backward(r.Ops) {
		if o.Call.Do != history.Acquire {
			continue
		}
		at := place{o.Call.Lock, o.Call.Host}
		if g := r.ByGrant[o.ID]; g != nil {
			next[g] = r.Last()
			if p, ok := nextCall[at]; ok {
				next[g] = p
			}
		}
		nextCall[at] = Pos(o.Call)
	}
	// named is set if the clients report the owner values that are in the keys. Some clients report
	// other values: their tenures are found by host.
	named := slices.ContainsFunc(r.Grants, func(g *Grant) bool { return stored[g.Ret().Owner] != nil })
	for _, g := range r.Grants {
		owner := g.Ret().Owner
		for _, host := range []string{g.Host, ""} {
			for at, list := range of[host] {
				t := r.lastDuring(g.Acquire, list, func(t *Tenure) bool {
					return owner == t.Owner || (host != "" || By(t.Set, g.Host)) && (!named || owner == "")
				})
				if t != nil && at.lock == g.Lock {
					g.Tenures = append(g.Tenures, t)
				}
			}
		}
		guessed := func(t *Tenure) bool { return t.Host == "" && t.Owner != owner && t.from() < g.Called() } // another thread may have set it
		if own := slices.DeleteFunc(slices.Clone(g.Tenures), guessed); len(own) >= r.Quorum() && !r.FailsOver() {
			g.Tenures = own
		}
		if len(g.Tenures) == 0 {
			g.Tenures = r.reentered(g)
		}
		if r.FailsOver() {
			g.keepLastMaster()
		} else {
			g.dropOldValues(r.Quorum())
			g.Won = r.wonAt(g)
		}
		for at, list := range of[g.Host] {
			n, _ := slices.BinarySearchFunc(list, g.Returned(), func(t *Tenure, p int64) int { return cmp.Compare(t.from(), p) })
			for _, t := range list[n:] {
				if at.lock != g.Lock || t.from() > next[g] {
					break
				}
				nested := func(o *Op) bool { return Pos(o.Call) < t.from() && t.from() < r.ReturnPos(o) }
				if slices.ContainsFunc(g.Tenures, func(own *Tenure) bool { return own.Owner == t.Owner }) || slices.ContainsFunc(g.Nested, nested) {
					g.Tenures = append(g.Tenures, t)
				}
			}
		}
		if r.FailsOver() && len(g.Tenures) > 0 {
			g.Tenures = append(g.Tenures, g.namelessCopies(stored[g.Tenures[0].Owner], next[g])...)
		}
		slices.SortFunc(g.Tenures, func(a, b *Tenure) int { return cmp.Compare(a.Set.Seq, b.Set.Seq) })
		for _, t := range g.Tenures {
			t.Grants = append(t.Grants, g)
		}
	}
}

// dropOldValues removes the keys that an earlier hold or try of the host has left on a minority. They are older than
// a quorum of keys with another owner value, and the holder never renews them.
func (g *Grant) dropOldValues(quorum int) {
	differs := func(t *Tenure) bool { return t.Owner != g.Tenures[0].Owner }
	if !slices.ContainsFunc(g.Tenures, differs) {
		return
	}
	g.Tenures = slices.DeleteFunc(slices.Clone(g.Tenures), func(old *Tenure) bool {
		newer, most := map[string]int{}, 0
		for _, t := range g.Tenures {
			if t.Owner != old.Owner && t.Set.Seq > old.Terms[len(old.Terms)-1].Seq {
				newer[t.Owner]++
				most = max(most, newer[t.Owner])
			}
		}
		return most >= quorum
	})
}

// namelessCopies returns the tenures that replicas have of the lock of g, if no record names their host. After a failover,
// such a copy is the lock.
func (g *Grant) namelessCopies(sameOwner []*Tenure, until int64) (copies []*Tenure) {
	first, _ := slices.BinarySearchFunc(sameOwner, g.Called(), func(t *Tenure, p int64) int { return cmp.Compare(Pos(t.Set), p) })
	for _, t := range sameOwner[first:] {
		if Pos(t.Set) > until {
			break
		}
		isCopy := t.Host == "" && ByNobody(t.Set) && t.Lock == g.Lock
		if isCopy && !slices.Contains(g.Tenures, t) {
			copies = append(copies, t)
		}
	}
	return copies
}

// attributeEnds names the host that ended a tenure, if the server could not. Some services do not say
// which client removed a lock, and no server can tell threads of one process apart. The holder would
// otherwise seem to have removed its own lock.
func (r *Run) attributeEnds() {
	for _, t := range r.Tenures {
		if host := r.lateReleaser(t); host != "" {
			t.attributeEnd(host)
			r.Trespasses = append(r.Trespasses, Trespass{t.End, t})
		}
	}
	last := map[place]*Tenure{}
	for _, next := range r.Tenures {
		at := place{next.Lock, next.Node}
		if t := last[at]; t != nil && t.takenOverBy(next) {
			t.attributeEnd(next.Grants[0].Host)
		}
		last[at] = next
	}
}

func (t *Tenure) attributeEnd(host string) {
	end, change := *t.End, *t.End.Change // copies, because the history must not change
	end.Host, end.Change, change.Maybe = host, &change, nil
	t.End = &end
}

// lateReleaser returns the host whose late release removed the lock of t, or "". It names a host
// only if all of these are true:
//
//   - The holder had no reason to remove its lock.
//   - The host had lost its own lock before its release, but the release succeeded.
//   - Only one late release was under way when the lock was removed.
func (r *Run) lateReleaser(t *Tenure) string {
	e := t.End
	if e == nil || e.Change.How != history.ChangeDelete || len(t.Grants) != 1 ||
		!slices.Contains(e.Change.Maybe, t.Grants[0].Host) || t.Grants[0].mayHaveRemoved(e) {
		return ""
	}
	var hosts []string
	for _, g := range r.Grants {
		if g.Lock != t.Lock || g.Host == t.Grants[0].Host || !By(e, g.Host) || len(g.Releases) == 0 {
			continue
		}
		o := g.Releases[0]
		held := slices.ContainsFunc(g.Tenures, func(own *Tenure) bool {
			return own.Node == t.Node && (own.End == nil || own.End.Seq > o.Call.Seq)
		})
		if !held && o.Result() == history.OK && Pos(o.Call) < Pos(e) && Earliest(e) < Pos(o.Ret) {
			hosts = append(hosts, g.Host)
		}
	}
	if len(hosts) != 1 {
		return ""
	}
	return hosts[0]
}

// takenOverBy reports whether another thread ended t in the acquire that started next. A separate
// delete counts only after the deadline of the holder, whose client may have sent an earlier one.
func (t *Tenure) takenOverBy(next *Tenure) bool {
	if len(t.Grants) == 0 || len(next.Grants) == 0 {
		return false
	}
	e, last := t.End, t.Terms[len(t.Terms)-1]
	holder, taker := t.Grants[0], next.Grants[0]
	if holder.Host == taker.Host || !slices.Contains(e.Change.Maybe, taker.Host) || Pos(e) < taker.Called() || holder.mayHaveRemoved(e) {
		return false
	}
	return e == next.Set || !last.Change.Session && t.LeaseElsewhere() && t.deadline(last)-Rounding <= e.T
}

// reentered returns the tenures of other hosts that the acquire of g extended. This happens
// with a reentrant lock if owner values are not unique: the server mistakes the host of g for the
// owner.
func (r *Run) reentered(g *Grant) []*Tenure {
	var all []*Tenure
	for _, x := range r.TrespassesIn(g.Acquire) {
		if x.Tenure.Lock == g.Lock && x.Event.Change.How == history.ChangeExtend && By(x.Event, g.Host) {
			all = append(all, x.Tenure)
		}
	}
	return all
}

// lastDuring returns the last tenure in list that overlaps an operation and that the function fits
// accepts, or nil.
func (r *Run) lastDuring(o *Op, list []*Tenure, fits func(*Tenure) bool) *Tenure {
	n, _ := slices.BinarySearchFunc(list, r.ReturnPos(o), func(t *Tenure, p int64) int { return cmp.Compare(t.from(), p) })
	for _, t := range slices.Backward(list[:n]) {
		if t.End != nil && Pos(t.End) < Pos(o.Call) {
			return nil
		}
		if fits(t) {
			return t
		}
	}
	return nil
}

// wonAt returns the position of the vote that completed the quorum of a grant, or 0 if it
// never had enough votes. A vote that has ended may belong to an earlier try of the same acquire. So
// it counts only if the grant never had a quorum without it. An acquire that loses its quorum and wins it
// again has won at the later vote, because another host may have had the lock in between.
func (r *Run) wonAt(g *Grant) int64 {
	votes := make([]int64, len(g.Tenures))
	for i, t := range g.Tenures {
		votes[i] = t.from()
	}
	if len(votes) < r.Quorum() {
		return 0
	}
	slices.Sort(votes)
	var won int64
	for _, at := range votes[r.Quorum()-1:] {
		standing := 0
		for _, t := range g.Tenures {
			if t.from() == at || t.from() < at && (t.End == nil || Pos(t.End) > at) && t.LeaseEnd() > r.TimeOf(at) {
				standing++
			}
		}
		winsAgain := standing == r.Quorum() && at < g.Returned()
		if standing >= r.Quorum() && (won == 0 || winsAgain) {
			won = at
		}
	}
	return cmp.Or(won, votes[r.Quorum()-1])
}

// keepLastMaster sets Won in a group that fails over. Its nodes do not vote: the master that the acquire
// reached last gave the lock. A former master or a late replica may still have an earlier lock with the
// same owner value, which is then no tenure of g.
func (g *Grant) keepLastMaster() {
	var taken, stored int64
	for _, t := range g.Tenures {
		stored = max(stored, t.from())
		if !ByNobody(t.Set) && t.from() > g.Called() {
			taken = max(taken, t.from())
		}
	}
	g.Won = cmp.Or(taken, stored)
	if taken > 0 {
		g.Tenures = slices.DeleteFunc(g.Tenures, func(t *Tenure) bool { return t.from() < g.Called() })
	}
}

func (r *Run) Quorum() int { return max(r.History.Header.Quorum, 1) }

// onlyClaimed reports whether servers that were not observed may have given g its missing votes.
// It is also true if no server ever had the lock, because the client then keeps it elsewhere.
func (r *Run) onlyClaimed(g *Grant) bool {
	if g.Won > 0 {
		return false
	}
	votes := 0
	for _, t := range g.Tenures { // g.Tenures also has votes that came after the answer
		if t.from() < g.Returned() {
			votes++
		}
	}
	for _, d := range r.gaps {
		if d.lock == g.Lock && Pos(d.from) < g.Returned() && (d.to == nil || Pos(d.to) > g.Called()) && !r.cannotHaveGranted(d, g) {
			votes++
		}
	}
	return !r.Kept(g.Lock) || r.Fleeting(g) || votes >= r.Quorum() && !r.claimsForeignLock(g)
}

// Fleeting reports whether the session of g may have got the lock and ended between two looks of an
// observer that polls. Such an observer records no offsets.
func (r *Run) Fleeting(g *Grant) bool {
	ends := func(f *Fault) bool {
		return f.Does(history.BreaksConnections, history.EndsNode) && f.Acted(r, g.Called(), g.Returned())
	}
	if len(g.Tenures) > 0 || !r.polled {
		return false
	}
	return slices.ContainsFunc(r.Faults, ends) || r.FailedOverBefore(g) // the sessions of an old primary are ended
}

// FailedOverBefore reports whether there was a new master when the acquire of g returned.
func (r *Run) FailedOverBefore(g *Grant) bool {
	return len(r.Masters) > 0 && Pos(r.Masters[0]) < g.Returned()
}

// claimsForeignLock reports whether g claims the lock of another host: only that host has taken the
// lock with this owner value.
func (r *Run) claimsForeignLock(g *Grant) bool {
	by := ""
	for _, t := range r.TenuresOf(g.Ret().Owner) {
		if t.Lock == g.Lock && t.Owner != "" {
			if t.Set.Host == "" || t.Set.Host == g.Host {
				return false
			}
			by = t.Set.Host
		}
	}
	return by != ""
}

// cannotHaveGranted reports whether a server cannot have given the lock to g while it was not
// observed: it had stopped before the acquire of g, and had no lock when it came back.
func (r *Run) cannotHaveGranted(d *observationGap, g *Grant) bool {
	if d.to == nil || d.to.Owner != "" || Pos(d.to) > g.Returned() {
		return false
	}
	f := r.LastOf([]string{history.EndsNode}, Pos(d.from), Pos(d.to), d.Node)
	return f != nil && f.Proved != nil && Pos(f.Proved) < g.Called()
}

// FromRefusedAcquire reports whether g uses a lock that a refused acquire of the same host left behind.
// A quorum must still have that lock when g returns.
func (r *Run) FromRefusedAcquire(g *Grant) bool {
	nodes := map[string]bool{}
	for t := range r.ungranted[g.Host].meeting(g.Returned(), g.Returned()) {
		if t.Lock == g.Lock && !r.mayBeResent(t.Set) {
			sent := t.from()
			if n := t.Set.Change.Sent; n > 0 { // the server may have run the command after the answer
				sent = 2*n + 1
			}
			refused := false // whether the last acquire before the command was refused
			for _, o := range slices.Backward(r.callsBefore(g.Host, sent)) {
				if o.Call.Do == history.Acquire {
					refused = o.Result() == history.Refused
					break
				}
			}
			nodes[t.Node] = nodes[t.Node] || refused
		}
	}
	n := 0
	for _, refused := range nodes {
		if refused {
			n++
		}
	}
	return n >= r.Quorum()
}
