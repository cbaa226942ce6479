package checker

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/history"
)

// leastTries is the number of failed acquires that shows that a lock cannot be had.
const leastTries = 3

// lockouts finds long times in which the lock was free and no fault was in the way, but every acquire
// failed. Such a time is a wedge if it lasts until the end of the run.
func (j *judge) lockouts(l *facts.Lock) {
	least := min(j.r.Tolerance.Wedge, j.r.Tolerance.Unreleased)
	if !countsPermits(j.r) && !longWithoutGrant(l, j.r.End().T, least) {
		return
	}
	for _, v := range j.r.Vacancies(l, least) {
		for _, tries := range failedIn(j.r, l, v) {
			j.lockout(l, v, tries)
		}
	}
}

// longWithoutGrant reports whether more than least passed between two grants, or at either end of the
// run. It spares most runs the search for vacancies.
func longWithoutGrant(l *facts.Lock, end, least time.Duration) bool {
	for _, g := range slices.Backward(l.Grants) {
		if end-g.Got() > least {
			return true
		}
		end = g.Got()
	}
	return end > least
}

// countsPermits reports whether the checker expects a semaphore to grant every free permit. It does so only
// in a stepped history. In other histories, a race between two acquires can explain a refusal.
func countsPermits(r *facts.Run) bool { return r.History.Header.Stepped && r.Permits() > 1 }

// failedIn returns the series of failed acquires in a vacancy. A grant ends a series. With countsPermits,
// it must go to a host of that series, because the other permits may still change hands.
func failedIn(r *facts.Run, l *facts.Lock, v facts.Vacancy) [][]*facts.Op {
	series := [][]*facts.Op{nil}
	for _, o := range facts.ByReturn(l.Acquires) {
		switch {
		case o.Call.T < v.From || o.Ret.T > v.To || o.Ret.Code == history.CodeNoAnswer || !v.Invites(o):
		case o.Result() == history.OK:
			if !countsPermits(r) || slices.ContainsFunc(series[len(series)-1], func(x *facts.Op) bool { return x.Call.Host == o.Call.Host }) {
				series = append(series, nil)
			}
		default:
			series[len(series)-1] = append(series[len(series)-1], o)
		}
	}
	return slices.DeleteFunc(series, func(tries []*facts.Op) bool { return len(tries) == 0 })
}

func (j *judge) lockout(l *facts.Lock, v facts.Vacancy, tries []*facts.Op) {
	first, last := tries[0].Call, tries[len(tries)-1].Ret
	f := Finding{ID: Lockout, Lock: l.Name, At: first.T, Lasted: last.T - first.T, Count: len(tries), Events: seqs(first, last)}
	failures := slices.DeleteFunc(slices.Clone(tries), func(o *facts.Op) bool { return o.Result() == history.Refused })
	limit, needed, until := j.r.Tolerance.Lockout, leastTries, ""
	switch {
	case len(grantsAfter(l, facts.Pos(last))) == 0:
		f.ID, limit, until = Wedge, j.r.Tolerance.Wedge, ", until the end of the run"
	case len(failures) == 0 && nothingLost(j.r, l, last):
		limit, needed = j.r.Tolerance.Unreleased, 2
	}
	if len(failures) > 0 {
		limit = max(limit, j.r.Tolerance.Wedge, j.r.Tolerance.Reconnect)
	}
	told := func(o Finding) bool {
		return o.Lock == l.Name && o.LibraryFault() && o.At < last.T && first.T < o.At+o.Lasted
	}
	unused := len(l.Grants) == 0 && !j.r.History.Header.Stepped // a lock that never worked is not set up, so its run proves nothing
	if f.Lasted <= limit || len(tries) < needed || unused || slices.ContainsFunc(slices.Concat(j.found[Wedge], j.found[Orphan], j.found[Lockout]), told) {
		return
	}
	if _, _, faulty := j.r.Period(); faulty && j.r.Elects() {
		f.Blame = BlameUnknown
	}
	who := "nobody got"
	if len(grantsAfter(l, facts.Pos(first))) > len(grantsAfter(l, facts.Pos(last))) && countsPermits(j.r) {
		who = first.Host + " did not get"
	}
	f.Words = fmt.Sprintf("%s %s for %s%s, although %s. %s failed, the first at %s%s",
		who, j.name(l.Name), ms(f.Lasted), until, free(j.r, "it", v), count(len(tries), "acquire"), j.at(first), commonError(failures))
	if down := j.r.LastOf([]string{history.CutsLinks, history.EndsNode}, facts.Pos(last), facts.Pos(last), ""); down != nil {
		f.Words += ". A majority of the nodes could be reached"
	}
	j.add(f)
}

func free(r *facts.Run, lock string, v facts.Vacancy) string {
	switch {
	case v.Readers:
		return lock + " was free for readers"
	case r.Permits() > 1:
		return lock + " had a free permit"
	}
	return lock + " was free"
}

// nothingLost reports whether no lease can have been left behind before an event: no fault had begun,
// and no release had failed.
func nothingLost(r *facts.Run, l *facts.Lock, e *history.Event) bool {
	return !slices.ContainsFunc(r.Faults, func(f *facts.Fault) bool { return f.Acted(r, 0, facts.Pos(e)) }) &&
		!slices.ContainsFunc(l.Grants, func(g *facts.Grant) bool {
			return len(g.Releases) > 0 && g.Releases[0].Call.Seq < e.Seq && !g.Released()
		})
}

// sleepingWaiters finds waiting acquires that went on waiting although the lock was free.
func (j *judge) sleepingWaiters(l *facts.Lock) {
	if !j.r.Can.Wait {
		return
	}
	told := map[*facts.Op]bool{} // in a vacancy for all hosts
	for _, v := range j.r.Vacancies(l, j.r.Tolerance.Wakeup) {
		for _, o := range l.Acquires {
			from, to := max(v.From, o.Call.T), min(v.To, o.Call.T+o.Call.Wait, j.r.TimeOf(j.r.ReturnPos(o)))
			if x := j.r.EndedIn(o); x != nil {
				to = min(to, x.T)
			}
			if !v.Invites(o) || v.Readers && told[o] || to-from <= j.r.Tolerance.Wakeup || to-from-worstLease(j.r).total <= wakeupLimit(j.r, l, o, from) {
				continue
			}
			f := Finding{ID: SleepingWaiter, Lock: l.Name, At: from, Lasted: to - from, Events: seqs(o.Call, o.Ret)}
			if _, _, faulty := j.r.Period(); faulty && j.r.Elects() {
				f.Blame = BlameUnknown
			}
			f.Words = fmt.Sprintf("%s went on waiting for %s although %s. It began to wait at %s, and the lock was free from %s on",
				o.Call.Host, ms(f.Lasted), free(j.r, j.name(l.Name), v), j.at(o.Call), ms(from))
			told[o] = true
			j.add(f)
		}
	}
}

// wakeupLimit returns how long a waiter may sleep after the lock became free. It gets more time if a
// lease ran out or a fault may have lost the signal, because it must then look by itself.
func wakeupLimit(r *facts.Run, l *facts.Lock, waiter *facts.Op, free time.Duration) time.Duration {
	since := waiter.Call.T - r.Tolerance.Recheck
	lossy := func(f *facts.Fault) bool {
		return f.Start != nil && r.Lossy(f) && f.Start.T <= free && r.TimeOf(f.Until(r)) >= since
	}
	released := func(g *facts.Grant) bool { // the release freed the lock, not the end of a lease
		return g.Released() && g.Releases[0].Ret.T >= waiter.Call.T && g.Releases[0].Call.T <= free
	}
	expired := func(g *facts.Grant) bool {
		return !g.Released() && len(g.Releases) > 0 && g.Releases[0].Call.T >= since && g.Got() <= free
	}
	if slices.ContainsFunc(r.Faults, lossy) || slices.ContainsFunc(l.Grants, expired) || !slices.ContainsFunc(l.Grants, released) {
		return r.Tolerance.Recheck
	}
	return r.Tolerance.Wakeup
}

// refusedReentries finds holders that could not enter their own lock again, although no fault had
// touched it.
func (j *judge) refusedReentries(l *facts.Lock) {
	for _, g := range l.Grants {
		for _, o := range g.Nested {
			if o.Call.Do == history.Reenter && o.Result() == history.Gone && g.PromisedAt(facts.Pos(o.Ret)-1) && !j.r.Troubled(g, o) {
				j.add(Finding{
					ID: RefusedHolder, Blame: BlameLibrary, Lock: l.Name, Grants: ids(g), At: o.Ret.T,
					Words: fmt.Sprintf("%s could not enter %s again at %s, although it held it. It had got it at %s", g.Host, j.name(l.Name), j.at(o.Ret), j.at(g.Ret())),
				})
			}
		}
	}
}
