package checker

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// lockout: The lock was free and no fault was active, but every acquire failed for [several TTLs](#tolerances).
// Unlike a wedge, a lockout ends: a worker got the lock again later.
//
// In `explore`, an unreachable minority of the nodes is no excuse, and the lock is free for a reader while
// only readers want it. A lockout that never ends is a wedge.
func (d *detector) lockouts(l *facts.Lock) {
	least := min(d.r.Tolerance.Wedge, d.r.Tolerance.Unreleased)
	if !countsPermits(d.r) && !longWithoutGrant(l, d.r.End().T, least) {
		return
	}
	for _, v := range d.r.Vacancies(l, least) {
		for _, tries := range failedIn(d.r, l, v) {
			d.lockout(l, v, tries)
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

func (d *detector) lockout(l *facts.Lock, v facts.Vacancy, tries []*facts.Op) {
	first, last := tries[0].Call, tries[len(tries)-1].Ret
	f := clue{ID: Lockout, why: election(d.r), At: first.T, Lasted: last.T - first.T, Count: len(tries), Events: seqs(first, last)}
	failures := slices.DeleteFunc(slices.Clone(tries), func(o *facts.Op) bool { return o.Result() == history.Refused })
	if lostFunctions(d.r, tries[len(tries)-1]) {
		f.why = functionsLost
	}
	limit, needed := d.r.Tolerance.Lockout, tolerance.LeastTries
	switch {
	case len(grantsAfter(l, facts.Pos(last))) == 0:
		f.ID, limit = Wedge, d.r.Tolerance.Wedge
	case len(failures) == 0 && nothingLost(d.r, l, first, last):
		limit, needed = d.r.Tolerance.Unreleased, tolerance.LeastRefusals
	}
	if len(failures) > 0 {
		limit = max(limit, d.r.Tolerance.Wedge, d.r.Tolerance.Reconnect)
	}
	unused := len(l.Grants) == 0 && !d.r.History.Header.Stepped // a lock that never worked is not set up, so its run proves nothing
	if f.Lasted <= limit || len(tries) < needed || unused {
		return
	}
	d.add(f, func(j *judge) string { return j.tellLockout(l, v, f, tries, failures) })
}

// election returns whether the servers may have been electing a leader.
func election(r *facts.Run) circumstance {
	if _, _, faulty := r.Period(); faulty && r.Elects() {
		return electing
	}
	return plain
}

func (j *judge) tellLockout(l *facts.Lock, v facts.Vacancy, f clue, tries, failures []*facts.Op) string {
	first, last := tries[0].Call, tries[len(tries)-1].Ret
	who, until := "nobody got", ""
	if len(grantsAfter(l, facts.Pos(first))) > len(grantsAfter(l, facts.Pos(last))) && countsPermits(j.r) {
		who = first.Host + " did not get"
	}
	if f.ID == Wedge {
		until = ", until the end of the run"
	}
	exclusive, stepped := !v.Readers && j.r.Permits() <= 1, j.r.History.Header.Stepped
	dead := slices.IndexFunc(l.Grants, func(g *facts.Grant) bool {
		wasReplaced := !j.r.Shared() && len(grantsAfter(l, g.Returned())) > len(grantsAfter(l, facts.Pos(first)))
		return stepped && g.Exit != nil && len(g.Releases) == 0 && g.Exit.Seq < first.Seq && !wasReplaced
	})
	state := free(j.r, "it", v)
	switch {
	case exclusive && dead >= 0:
		state = "no live worker had it"
	case exclusive && stepped && j.r.ByClaims(): // no record shows that it was free
		state = "no worker had it"
	}
	s := fmt.Sprintf("%s %s for %s%s, although %s. %s failed, the first at %s%s",
		who, j.name(l.Name), ms(f.Lasted), until, state, count(len(tries), "acquire"), j.at(first), commonError(failures))
	if down := j.r.LastOf([]string{history.CutsLinks, history.EndsNode}, facts.Pos(last), facts.Pos(last), ""); down != nil {
		s += ". A majority of the nodes could be reached"
	}
	if f.why == functionsLost {
		s += ". The server had lost the client's Redis functions with its data, so the application must load them again"
	}
	if dead >= 0 {
		s += fmt.Sprintf(". The lock of %s, which had died at %s, may have outlasted its lease", l.Grants[dead].Host, j.at(l.Grants[dead].Exit))
	}
	return s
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

// nothingLost reports whether no lease can have been left behind before an event: no release had failed, and
// no fault had begun. The death of a host does not count once its lease is surely over.
func nothingLost(r *facts.Run, l *facts.Lock, first, e *history.Event) bool {
	mayLeave := func(f *facts.Fault) bool {
		longDead := r.History.Header.Stepped && f.Does(history.EndsHost) && f.Start != nil && f.Start.T+r.Tolerance.DeadLease < first.T
		return f.Acted(r, 0, facts.Pos(e)) && !longDead
	}
	return !slices.ContainsFunc(r.Faults, mayLeave) &&
		!slices.ContainsFunc(l.Grants, func(g *facts.Grant) bool {
			return len(g.Releases) > 0 && g.Releases[0].Call.Seq < e.Seq && !g.Released()
		})
}

// sleeping-waiter: A blocking acquire kept waiting for [too long](#tolerances), although the lock was free and no
// fault was active. Either it missed the notification of a release, or it waited for a release from a holder that
// had died.
func (d *detector) sleepingWaiters(l *facts.Lock) {
	if !d.r.Can.Wait {
		return
	}
	told := map[*facts.Op]bool{} // in a vacancy for all hosts
	for _, v := range d.r.Vacancies(l, d.r.Tolerance.Wakeup) {
		for _, o := range l.Acquires {
			from, to := max(v.From, o.Call.T), min(v.To, o.Call.T+o.Call.Wait, d.r.TimeOf(d.r.ReturnPos(o)))
			if x := d.r.EndedIn(o); x != nil {
				to = min(to, x.T)
			}
			invited := v.Invites(o) && !(v.Readers && told[o])
			slept := to - from
			if !invited || slept <= d.r.Tolerance.Wakeup || slept-d.r.Stalls.In(facts.Period{From: from, To: to}) <= wakeupLimit(d.r, l, o, from) {
				continue
			}
			told[o] = true
			why := election(d.r)
			if d.r.Permits() > 1 && restartedEmpty(d.r, facts.Pos(o.Call), d.r.ReturnPos(o)) {
				why = permitsLost
			}
			d.add(clue{ID: SleepingWaiter, why: why, At: from, Lasted: slept, Events: seqs(o.Call, o.Ret)}, func(j *judge) string {
				return fmt.Sprintf("%s went on waiting for %s although %s. It began to wait at %s, and the lock was free from %s on",
					o.Call.Host, ms(slept), free(j.r, j.name(l.Name), v), j.at(o.Call), ms(from))
			})
		}
	}
}

// wakeupLimit returns how long a waiter may sleep after the lock became free. It gets more time if a
// lease ran out or a fault may have lost the signal, because it must then look by itself.
func wakeupLimit(r *facts.Run, l *facts.Lock, waiter *facts.Op, free time.Duration) time.Duration {
	since := waiter.Call.T - r.Tolerance.Recheck
	lossy := func(f *facts.Fault) bool {
		return f.Start != nil && r.Lossy(f) && f.Start.T <= free && r.TimeOf(f.FeltUntil(r)) >= since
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
