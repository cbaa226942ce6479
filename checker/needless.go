package checker

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// This file finds holders that lose their lock or their life without need. Only a stepped history shows
// that nothing was in their way.

// disturbedBefore reports whether a fault may have troubled a host before an event. The death or the long
// work of another host does not.
func disturbedBefore(r *facts.Run, host string, e *history.Event, bearable ...string) bool {
	return slices.ContainsFunc(r.Faults, func(f *facts.Fault) bool {
		ofAnother := f.Does(history.EndsHost, history.StopsHost) && !slices.Contains(f.Targets, host)
		return f.Acted(r, 0, facts.Pos(e)) && !ofAnother && !f.Does(bearable...)
	})
}

// false-loss: In `explore`, a client treated its lock as expired, although the servers had [only just](#tolerances)
// granted it. For example, the client waited a long time for the lock, and counted the lease from its first attempt.
func (d *detector) falseLosses(l *facts.Lock) {
	if !d.r.History.Header.Stepped {
		return
	}
	for _, g := range l.Grants {
		told := g.LossEvent(0)
		if told == nil || g.Won == 0 || g.Claimed || g.Call().TTL > 0 || told.Do == history.Release || told.Do == history.Reenter {
			continue
		}
		age, left := told.T-d.r.TimeOf(g.Won), d.r.LeaseAt(g, facts.Pos(told))-told.T
		fresh := age < d.r.Tolerance.Fresh && left > d.r.Tolerance.ShortLease
		guessed := !g.Ret().Exact && told.Kind != history.Lost && g.Acquire.Took() > d.r.Tolerance.Fresh
		isTrue := slices.ContainsFunc(g.Tenures, func(t *facts.Tenure) bool {
			return t.End != nil && facts.Pos(t.End) < facts.Pos(told) && !t.RemovedByHost()
		})
		if !fresh || guessed || isTrue || disturbedBefore(d.r, g.Host, told) {
			continue
		}
		d.add(clue{ID: FalseLoss, Grants: ids(g), At: told.T, Events: seqs(g.Ret(), told)}, func(j *judge) string {
			return fmt.Sprintf("%s treated %s as lost at %s, although its lease had %s left. It had acquired the lock at %s, after an acquire that took %s",
				g.Host, j.name(l.Name), j.at(told), ms(left), j.at(g.Ret()), ms(g.Acquire.Took()))
		})
	}
}

// false-lease: Some clients renew the lease in the background. `explore` reports such a client if it lets the lease
// expire although it could have renewed it. The client must keep its lease even if all messages are delayed by a tenth
// of the TTL. After other faults, it may stop renewing, but it must tell your code before the lease ends.
func (d *detector) lapses(l *facts.Lock) {
	if !d.r.History.Header.Stepped {
		return
	}
	for _, g := range l.Grants {
		if g.Claimed || len(g.Promise) == 0 || g.Promise[0].Until != nil || !renewsItself(g) {
			continue
		}
		ended, stop := g.Promise[0].EndT, endOfHold(g)
		if stop == nil || stop.T <= ended || disturbedBefore(d.r, g.Host, stop, history.AddsLatency) {
			continue
		}
		if d.r.Stalls.Disturb(facts.Period{From: ended - d.r.TTL(g), To: ended}, d.r.Tolerance.Lapse) {
			continue
		}
		d.add(clue{ID: FalseLease, Grants: ids(g), At: ended, until: stop.T, Events: seqs(g.Ret(), stop)}, func(j *judge) string {
			return fmt.Sprintf("%s relied on %s until %s, but its lease had run out %s before. Its library renews leases automatically, and no fault blocked the renewals",
				g.Host, j.name(l.Name), j.at(stop), ms(stop.T-ended))
		})
	}
}

// false-lease: A "lock lost" signal may come at most a tenth of the TTL after the end of the lease.
//
// The checks of a holder are too far apart to show each late signal.
func (d *detector) lateSignals(l *facts.Lock) {
	if !d.r.History.Header.Stepped || d.r.Can.SilentLoss {
		return
	}
	for _, g := range l.Grants {
		told := endOfHold(g)
		hasExpired := !g.Claimed && len(g.Promise) > 0 && g.Promise[0].Until == nil
		if !hasExpired || told == nil || told.Kind != history.Lost || tellsLease(g) {
			continue
		}
		ended := d.r.LeaseAt(g, facts.Pos(told))
		isLate := ended < told.T && told.T-ended-d.r.Stalls.In(facts.Period{From: ended, To: told.T}) > d.r.Tolerance.Delay
		if !isLate || disturbedBefore(d.r, g.Host, told, history.DelaysMessages, history.BreaksConnections, history.CutsLinks, history.RefusesWrites) {
			continue
		}
		d.add(clue{ID: FalseLease, Grants: ids(g), At: ended, until: told.T, Events: seqs(g.Ret(), told)}, func(j *judge) string {
			return fmt.Sprintf("%s relied on %s for %s after its lease had run out. Its library reported the loss at %s",
				g.Host, j.name(l.Name), ms(told.T-ended), j.at(told))
		})
	}
}

func tellsLease(g *facts.Grant) bool {
	return slices.ContainsFunc(g.Answers(), func(o *facts.Op) bool { return o.Ret.Validity > 0 })
}

// renewsItself reports whether the client of g tells no lease, and has renewed it outside all calls.
func renewsItself(g *facts.Grant) bool {
	if tellsLease(g) {
		return false
	}
	calls := slices.Concat(g.Extends, g.Nested, g.Releases)
	inBackground := func(e *history.Event) bool {
		during := func(o *facts.Op) bool {
			return o.Call.Seq < e.Seq && (o.Ret == nil || e.Seq < o.Ret.Seq && o.Ret.Code != history.CodeUnsupported)
		}
		return e.Seq > g.Ret().Seq && e.Change.How == history.ChangeExtend && !slices.ContainsFunc(calls, during)
	}
	return slices.ContainsFunc(g.Tenures, func(t *facts.Tenure) bool { return slices.ContainsFunc(t.Terms, inBackground) })
}

// endOfHold returns the first event at which the host of g no longer relied on it, or nil.
func endOfHold(g *facts.Grant) (first *history.Event) {
	ends := []*history.Event{g.LossEvent(0), g.Gone}
	if len(g.Releases) > 0 {
		ends = append(ends, g.Releases[0].Call)
	}
	for _, e := range ends {
		if e != nil && (first == nil || e.Seq < first.Seq) {
			first = e
		}
	}
	return first
}

// crash: In `explore`, a worker process crashed after a fault. For example, the client threw an exception in the
// background, and nothing caught it.
func (d *detector) crashes(l *facts.Lock) {
	if !d.r.History.Header.Stepped {
		return
	}
	for _, x := range d.r.Exits {
		faulted := slices.ContainsFunc(d.r.Faults, func(f *facts.Fault) bool { return f.Acted(d.r, 0, facts.Pos(x)) })
		if x.Result == history.OK || d.r.Killer(x) != nil || !faulted || l != d.r.Locks[0] {
			continue
		}
		d.add(clue{ID: Crash, At: x.T, Events: seqs(x)}, func(j *judge) string {
			return strings.TrimSuffix(fmt.Sprintf("the process of %s exited by itself at %s, after a fault: %s", x.Host, j.at(x), x.Text), ": ")
		})
		return
	}
}
