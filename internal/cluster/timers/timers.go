// Package timers has the timers of a Sentinel group. Real and simulated servers both take their values from here.
package timers

import (
	"cmp"
	"time"

	"lockchaos/internal/cluster"
)

// Group has the timers of one server in a Sentinel group.
type Group struct {
	// DownAfter, FailoverTimeout and ParallelSyncs are in sentinel.conf.
	DownAfter, FailoverTimeout time.Duration
	ParallelSyncs              int
	// Only SENTINEL DEBUG changes the periods of a Sentinel's messages, and the length of TILT.
	Info, Ping, Ask, Publish, Tilt time.Duration
	// SyncDelay is repl-diskless-sync-delay, and ReplicaPing is repl-ping-replica-period.
	SyncDelay, ReplicaPing time.Duration
}

// Stock has the defaults of Redis 7.
var Stock = Group{
	DownAfter: 30 * time.Second, FailoverTimeout: 3 * time.Minute, ParallelSyncs: 1,
	Info: 10 * time.Second, Ping: time.Second, Ask: time.Second, Publish: 2 * time.Second, Tilt: 30 * time.Second,
	SyncDelay: 5 * time.Second, ReplicaPing: 10 * time.Second,
}

// Short lets a failover take about a second, and lets a group recover from each fault within seconds.
//
// Two periods cannot be shorter:
//   - Ping: while the master is down, a Sentinel queries replicas once a second, and ignores a replica whose last
//     reply is older than five of these periods.
//   - Publish: a Sentinel that has not heard of a failover within four of these periods makes the new master a
//     replica again.
var Short = Group{
	DownAfter: cluster.DefaultDownAfter, FailoverTimeout: 2 * time.Second, ParallelSyncs: 2,
	Info: 100 * time.Millisecond, Ping: 400 * time.Millisecond, Ask: time.Second, Publish: 600 * time.Millisecond, Tilt: 500 * time.Millisecond,
	ReplicaPing: time.Second,
}

// TiltTrigger is the gap between two ticks after which a Sentinel distrusts its own timers.
const TiltTrigger = 2 * time.Second

// TiltPause puts a Sentinel into TILT, as a jump of its clock does.
const TiltPause = TiltTrigger + 100*time.Millisecond

// Quorum is the number of Sentinels that must miss the master.
const Quorum = 2

// Of returns the timer settings for one server of a Sentinel group. number is its index among the servers with the
// same role, from 0.
func Of(n cluster.NodeSpec, number int) Group {
	g := Short
	if n.StockTimers {
		g = Stock
	}
	g.DownAfter = cmp.Or(n.DownAfter, g.DownAfter)
	g.FailoverTimeout = cmp.Or(n.FailoverTimeout, g.FailoverTimeout)
	if n.StockTimers {
		return g
	}
	// With equal times, two Sentinels can split the vote. So Sentinel 1 misses the master first, but cannot act alone.
	// Sentinel 0 is next, asks at once, and wins. The others only vote.
	switch number {
	case 0:
		g.Ask = 50 * time.Millisecond
	case 1:
		g.DownAfter -= 400 * time.Millisecond
	default:
		g.DownAfter += 1500 * time.Millisecond
	}
	return g
}

// Demotion is the longest time for which an old master stays one after it is back, and then loads its data.
func (g Group) Demotion() time.Duration { return 4*g.Publish + g.Info + g.SyncDelay }

// Recovery is how long a group can need after its last fault. A Sentinel leaves TILT, and a failover fails. The second
// one begins after two failover timeouts, and a replica that missed it is corrected after a third.
func (g Group) Recovery() time.Duration {
	return g.Tilt + g.DownAfter + 3*g.FailoverTimeout + g.Demotion()
}
