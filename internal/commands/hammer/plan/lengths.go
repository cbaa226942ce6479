package plan

import (
	"time"

	"lockchaos/internal/engine/catalogue"
)

// This file says how long a scripted fault takes.

// postgresRestart is the usual time in which a database is killed and comes back.
const postgresRestart = 3 * time.Second

// End returns the time at which the fault and its hold are over, if it finds a holder at once.
func (f Fault) End(t Times) time.Duration {
	longest := f.lasts(f.Kind, t)
	for _, k := range f.Kind.Combines {
		longest = max(longest, f.lasts(k, t))
	}
	return f.At + longest
}

// size is the Size of one entry. In a combination, each has its longest.
func (f Fault) size(k *catalogue.Fault, t Times) time.Duration {
	if k == f.Kind {
		return f.Size
	}
	_, most := k.Length(t.ofCatalogue())
	return most
}

// lasts is the time from the first step of an entry to its end and that of the hold. For a fault that we repair, it is
// the time of a lock that has no failover, and does not come back by itself.
func (f Fault) lasts(k *catalogue.Fault, t Times) time.Duration {
	hold, size := t.Hold(), f.size(k, t)
	if f.IsWatched {
		hold = 0
	}
	switch {
	case k.NeedsPostgres:
		return postgresRestart
	case k.Combines != nil, k.OfDatabase:
		return 0
	case k.OfHolder:
		return size
	case k.Moves:
		return t.lag() + t.Gap + t.TTL
	case k == catalogue.LaggingCrash:
		return t.Hold() + t.linger()
	case k == catalogue.LateCommand:
		return t.Timeout + t.TTL + 2*t.Hold()
	case k == catalogue.ReturningMaster:
		return t.Work + t.Rest + t.Failover + hold
	case k.Leads:
		return t.Failover/2 + hold
	case k.Repaired && (f.IsWatched || f.Kind.OfHolder):
		_, most := t.watch(k)
		return most
	case k.Replaces && t.WatchesApart && !f.Kind.Alone: // the next fault waits for its failover
		_, most := t.watch(k)
		return f.throughHold(k, size, hold) + min(2*t.Failover, most)
	case k.NeedsBareMajority():
		return t.cut() + f.throughHold(k.Of, size, hold)
	}
	return f.throughHold(k, size, hold)
}

func (f Fault) throughHold(k *catalogue.Fault, size, hold time.Duration) time.Duration {
	if k == catalogue.ClockJump || k == catalogue.WorkerClock { // its size is no length
		return hold
	}
	return max(f.Moment+size, hold)
}
