package plan

import (
	"time"

	"lockchaos/faults"
	"lockchaos/internal/cluster"
	"lockchaos/internal/history"
)

// This file has the faults that come just before the hold that they aim at. Their moments last for milliseconds, so the
// workers take fixed turns: w1 gets that hold, and its rivals begin to ask when it has read.

// BeyondSwitch is a lease whose stretched hold lasts from a promotion until the clients know of it. A shorter one breaks,
// too, but only if its holder asks later, at a moment that we cannot see.
const BeyondSwitch = 2 * time.Second

const w1, w2 = "w1", "w2"

func before(worker string, do history.Do, nth int) faults.Point {
	return faults.Point{Host: worker, Do: do, Before: true, Nth: nth}
}

func readOf(worker string, nth int) faults.Point {
	return faults.Point{Host: worker, Do: history.Read, Nth: nth}
}

// Orders returns the turns of the workers. Each wait has a limit, so that a worker that never gets the lock stops no other.
func (f Fault) Orders(workers []string, t Times, on Target) (all []faults.Order) {
	patience := 2*(t.Failover+t.TTL+t.Work+t.Timeout) + grace
	wait := func(step, after faults.Point) { all = append(all, faults.Until(step, after, patience)) }
	for _, worker := range workers {
		begins := before(worker, history.Acquire, 1)
		switch {
		case f.Kind == LaggingCrash:
			all = append(all, faults.NotBefore(begins, f.At/2))
		case f.Kind == LateCommand && worker == w1:
			wait(begins, readOf(w2, 1))
		case f.Kind == LateCommand && worker == w2: // it keeps the lock until w1 has been refused
			all = append(all, faults.Until(before(w2, history.Release, 1), readOf(w1, 1), min(t.TTL/3, time.Second).Round(time.Millisecond)))
			wait(before(w2, history.Acquire, 2), readOf(w1, 1))
		case f.Kind == LateCommand:
			wait(begins, readOf(w1, 1))
		case (f.Kind == WakingMaster || f.Kind == PlannedFailover && f.meetsPromotion(on)) && worker != w1:
			wait(begins, readOf(w1, 2))
		}
	}
	return all
}

// meetsPromotion reports whether a planned failover has an old master that still takes writes after the promotion.
func (f Fault) meetsPromotion(on Target) bool {
	return on.HasSentinel && !on.PausesWrites && !f.IsWatched
}

// atPromotion lets w1 ask as soon as a replica is promoted. Its first job has connected it to the old master.
func atPromotion(s spec, t Times) []spec {
	s.From, s.Work = faults.On(before(w1, history.Acquire, 2)), duration(t.Hold())
	s.AwaitPromotion, s.Settle = true, true
	return []spec{s}
}

func wakingMaster(_ Fault, t Times, _ Target) []spec {
	return atPromotion(spec{Kind: "pause-node", Nodes: holder, For: duration(5 * time.Millisecond)}, t)
}

func plannedFailover(f Fault, t Times, on Target) []spec {
	move := spec{Kind: "failover", How: "command", For: duration(t.Hold())}
	switch {
	case f.meetsPromotion(on):
		return atPromotion(move, t)
	case on.EndsWithConnection: // a switchover of PostgreSQL stops the primary, and then promotes the standby
		return []spec{f.untilRival(spec{Kind: "crash-node"}, t, on)}
	case on.PausesWrites:
		move.How = "handover"
	}
	f.Moment /= 4 // the failover needs most of the hold
	move = f.untilRival(move, t, on)
	move.Nodes = nil
	if f.IsWatched { // at a step, a holder would wait for the whole failover
		move.From = faults.At(f.At)
	}
	return []spec{move}
}

// lateCommand has two tries. A late script can be the acquire of w1, or the clean-up of its refused try. Its client may
// give it up, and try again. The late release then shows whether the work goes on.
func lateCommand(f Fault, t Times, on Target) []spec {
	release := spec{Kind: "hold", Hosts: []string{w1}, Direction: string(cluster.Requests), Work: duration(t.Hold())}
	script := release
	release.From, release.Until = faults.On(before(w1, history.Release, 1)), nextRead
	release.For, release.Watch = duration(f.Size+time.Second), true
	if !on.IsRedis {
		return []spec{release}
	}
	script.Commands, script.Once = []string{"EVAL", "EVALSHA"}, true
	script.From, script.Until = faults.On(before(w1, history.Acquire, 1)), faults.On(readOf(w1, 1))
	script.For = duration(t.Timeout + t.Work + grace)
	release.Try = 1
	return []spec{script, release}
}
