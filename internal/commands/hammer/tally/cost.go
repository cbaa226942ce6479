package tally

import (
	"time"

	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/year"
)

// CostOf turns the worst outage of a kind into the cost of an assumed fault. The tries hit a server that has the lock,
// so without votes, only the faults of the master count.
func (l *Lock) CostOf(k *plan.Kind, a year.Assumption) (cost year.Cost, isKnown bool) {
	work := l.Cell(k).WorstWork()
	longest := l.Cell(k).WithWork(work).Longest()
	cost = year.Cost{Fault: a.Fault, Times: max(1, l.Voters), Tries: l.Cell(k).N(), Horizon: max(longest, time.Millisecond)}
	switch work {
	case Untested, Stuck:
		return cost, false
	case Down:
		cost.Slope.Without = 1
	}
	if work != Held {
		cost.AtHorizon.Without = longest.Seconds()
	}
	cost.Loss = cost.AtHorizon
	beyond := (a.Length - cost.Horizon).Seconds()
	switch {
	case a.Kind() == year.Jump:
	case !k.Repaired: // the server was back at once, so a longer fault adds what a dead server costs
		dead, isKnown := l.CostOf(plan.Crash, a)
		dead.Without = max(dead.Without, cost.Without)
		return dead, isKnown
	case beyond < 0:
		cost.Without = min(cost.Without, a.Length.Seconds())
	default:
		cost.Without += beyond * cost.Slope.Without
	}
	return cost, true
}
