package hammer

import (
	"context"
	"fmt"
	"time"

	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/hammer/year"
	"lockchaos/internal/engine/runner"
)

// This file gives a year to the locks that cannot be simulated.

// whyNoRealYear returns "" if real servers can measure the year of a lock.
func (c *Call) whyNoRealYear(l *lock) string {
	switch {
	case l.System.OneAddress:
		return "its vendor decides how long a failover takes"
	case l.Lock.TTL.D() != c.year.TTL || l.System.Sentinels > 0 && l.Setup.DownAfter != c.year.servers.DownAfter:
		return "it cannot be simulated, and this test had short timeouts. Pass --ttl and --down-after"
	}
	return ""
}

// cellFor has the staged fault that comes nearest to each fault of the year.
var cellFor = map[*year.Fault]*plan.Kind{
	year.Death: plan.Crash, year.Crash: plan.Restart, year.Hang: plan.ServerPause, year.Cut: plan.ServerPause,
	year.Split: plan.Partition, year.Jump: plan.ClockJump, year.Upgrade: plan.Crash, year.Zone: plan.Crash,
}

// measureOnServers takes the worst outage of each cell.
func (c *Call) measureOnServers(_ context.Context, _ runner.Batch, _ *meter, _ []*year.Lab, cols []*year.Column) {
	for _, col := range cols {
		col.IsReal = true
		l := c.result.Lock(col.Name)
		for _, a := range year.Measured(c.year.Assumed, col.Machines) {
			k := cellFor[a.Kind()]
			work := l.Cell(k).WorstWork()
			if work == tally.Untested || work == tally.Stuck {
				col.Unmeasured = fmt.Sprintf("it cannot be simulated, and this test has no outage for %s", tally.One(k.Noun))
			}
			longest := l.Cell(k).WithWork(work).Longest()
			cost := year.Cost{Fault: a.Fault, Times: max(1, l.Voters), Tries: l.Cell(k).N(), Curve: []year.Point{{Length: longest, Seconds: longest.Seconds()}}}
			if work == tally.Down {
				cost.Slope = 1
			}
			col.Costs = append(col.Costs, cost)
		}
	}
}

func (c *Call) expectedRealYear() time.Duration { return 0 }
