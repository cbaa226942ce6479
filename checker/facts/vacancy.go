package facts

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/history"
)

// Vacancy is a time in which a host should get the lock: it had room for one more holder, and no
// fault was in the way.
type Vacancy struct {
	From, To time.Duration
	Readers  bool // only a reader should get the lock
}

// Invites reports whether an acquire should succeed in the vacancy.
func (v Vacancy) Invites(o *Op) bool { return !v.Readers || o.Call.Mode == history.ModeRead }

// occupancy is a change of the number of permits that may be in use.
type occupancy struct {
	at      time.Duration
	permits int
}

// Vacancies returns the vacancies of a lock that are longer than least. They are inner bounds: in doubt,
// the lock counts as taken. In a stepped history, those for readers follow those for all hosts.
func (r *Run) Vacancies(l *Lock, least time.Duration) []Vacancy {
	found := r.vacancies(l, least, false)
	if r.Can.Read && r.History.Header.Stepped {
		found = append(found, r.vacancies(l, least, true)...)
	}
	return found
}

func (r *Run) vacancies(l *Lock, least time.Duration, readers bool) []Vacancy {
	var changes []occupancy
	all, end := r.Permits(), r.End().T
	occupy := func(from, to time.Duration, permits int) {
		changes = append(changes, occupancy{from, permits}, occupancy{max(from, min(to, end)), -permits})
	}
	for _, g := range l.Grants {
		if !readers || !g.Reader() {
			occupy(g.Got(), r.usedUntil(g), 1)
		}
	}
	for _, o := range l.Acquires { // a lock may keep new readers out for a writer that has asked
		if readers && o.Call.Mode != history.ModeRead {
			until := r.TimeOf(r.ReturnPos(o))
			if x := r.EndedIn(o); x != nil {
				until = x.T
			}
			if o.Result() != history.OK {
				until += r.History.Header.TTL
			}
			occupy(o.Call.T, until, all)
		}
	}
	for _, o := range l.Acquires {
		if r.mayHaveTakenUnseen(o) {
			occupy(o.Ret.T, o.Ret.T+r.History.Header.TTL, 1)
		}
	}
	for _, t := range r.Tenures {
		if t.Lock == l.Name && !r.takenBack(l, t) {
			occupy(r.TimeOf(t.from()+1), r.blocksUntil(t), all)
		}
	}
	for _, d := range r.gaps {
		if d.lock == l.Name && d.to == nil {
			occupy(d.from.T, end, all)
		} else if d.lock == l.Name {
			occupy(d.from.T, d.to.T, all)
		}
	}
	for _, f := range r.Faults {
		if f.Start != nil && !r.SparesQuorum(f) {
			occupy(f.Start.T, r.hindersUntil(f), all)
		}
	}
	occupy(end, end, all)
	slices.SortStableFunc(changes, func(a, b occupancy) int { return cmp.Compare(a.at, b.at) })
	var found []Vacancy
	used, since := 0, time.Duration(0)
	for _, c := range changes {
		full := used >= all
		switch used += c.permits; {
		case full:
			since = c.at
		case used >= all && c.at-since > least:
			found = append(found, Vacancy{since, c.at, readers})
		}
	}
	return found
}

// mayHaveTakenUnseen reports whether an acquire failed during a delay, and may still have taken the lock.
// The delay of any host counts, because an acquire can wait behind that host's transaction.
func (r *Run) mayHaveTakenUnseen(o *Op) bool {
	if !r.History.Header.Stepped || !r.ByClaims() || o.Ret == nil || o.Result() != history.Unknown {
		return false
	}
	return slices.ContainsFunc(r.Faults, func(f *Fault) bool {
		return f.Does(history.DelaysMessages) && f.Acted(r, Pos(o.Call), Pos(o.Ret))
	})
}

// usedUntil returns until when g may have occupied the lock. Without a record of the servers, a lease
// that was not released may last for one more TTL.
func (r *Run) usedUntil(g *Grant) time.Duration {
	var rest time.Duration
	if g.Claimed {
		rest = r.History.Header.TTL
	}
	switch n := len(g.Releases); {
	case g.Released():
		return g.Releases[n-1].Ret.T
	case n > 0 && g.Releases[n-1].Ret != nil:
		return g.Releases[n-1].Ret.T + rest
	case g.Exit != nil:
		return g.Exit.T + rest
	}
	return Forever
}

// takenBack reports whether t is a vote that its acquire removed again, because it got too few.
func (r *Run) takenBack(l *Lock, t *Tenure) bool {
	if len(t.Grants) > 0 || !t.RemovedByHost() {
		return false
	}
	o := acquireOf(l, t)
	return o != nil && (o.Ret == nil || t.End.T <= o.Ret.T+r.NormalDelay())
}

// blocksUntil returns until when t is a reason to refuse other hosts. A lease that is not in the
// expiry of the key must end one TTL after its last renewal.
func (r *Run) blocksUntil(t *Tenure) time.Duration {
	last, end := t.Terms[len(t.Terms)-1], Forever
	if t.End != nil {
		end = t.End.T
	}
	if last.Change.Session {
		return end
	}
	renewed := last.T
	if n := len(t.Grants); n > 0 {
		renewed = max(renewed, r.usedUntil(t.Grants[n-1]))
	}
	return min(end, cmp.Or(last.Change.Until, later(renewed, r.History.Header.TTL)))
}

// hindersUntil returns until when a fault may keep hosts from the lock.
func (r *Run) hindersUntil(f *Fault) time.Duration {
	end := r.TimeOf(f.FeltUntil(r))
	switch {
	case f.Does(history.ShiftsClock): // the clock may stay wrong, and leases with it
		return Forever
	case r.ByClaims() && r.Lossy(f): // an acquire may have taken the lock unseen
		return end + r.History.Header.TTL
	}
	return end
}

// Lossy reports whether a fault may have lost a message, a host or data, and did not only delay them.
func (r *Run) Lossy(f *Fault) bool {
	if o := r.ByOp[f.Op]; o != nil && o.Result() == history.Unknown {
		return true
	}
	return !r.History.Header.Stepped || slices.ContainsFunc(f.Effects, func(e string) bool { return e != history.DelaysMessages && e != history.StopsHost })
}

// Veto returns how many nodes it takes to prevent a grant. That is a quorum, or half of an even number.
func (r *Run) Veto() int {
	if r.History.Header.Stepped && len(r.lockNodes) == 2*(r.Quorum()-1) {
		return max(len(r.lockNodes)/2, 1)
	}
	return r.Quorum()
}

// SparesQuorum reports whether a fault, together with those at the same time, leaves a quorum of the
// nodes untouched. It applies to stepped histories only: a scenario states its own demand.
func (r *Run) SparesQuorum(f *Fault) bool {
	if !r.History.Header.Stepped || r.Quorum() == 1 || !f.Does(history.CutsLinks, history.EndsNode) {
		return false
	}
	hit := map[string]bool{}
	for _, o := range r.Faults {
		if !o.Does(history.CutsLinks, history.EndsNode) || !o.Acted(r, Pos(f.Start), f.Until(r)) {
			continue
		}
		for _, target := range o.Targets {
			hit[target[strings.LastIndexByte(target, '>')+1:]] = true
		}
	}
	return len(hit) < r.Veto()
}

// Elects reports whether the servers may have to agree on a leader or a session after a fault. The
// history does not show how long that takes.
func (r *Run) Elects() bool {
	members := func(f *Fault) bool {
		return len(f.Targets) > 1 && f.Does(history.EndsNode, history.StopsNode, history.SlowsNode)
	}
	if r.History.Header.Stepped { // a search promotes the replica itself
		return false
	}
	return r.FailsOver() || slices.ContainsFunc(r.Tenures, (*Tenure).Session) || r.Quorum() == 1 && slices.ContainsFunc(r.Faults, members)
}
