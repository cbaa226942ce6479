package table

import (
	"slices"
	"time"

	"lockchaos/results"
	"lockchaos/scenario"
	"lockchaos/workloads/workload"
)

// This file decides which runs come next: the lock alone, then the guards where it failed, then the repeats.

// run is one scenario of a cell with one guard.
type run struct {
	scenario *scenario.Scenario
	attempt  *attempt // nil under traffic
	guard    string
	tokens   bool // the guard needs tokens
	isWeak   bool // the guard is known to let some late writes pass
	asked    int  // the number of tries that were asked for
	tries    []*try
}

// A run without a result gets maxTries. It gets more while the machine is the reason.
const (
	maxCloseTries = 4
	maxTries      = 3
	maxBusyTries  = 7
)

func (r *run) key() results.Key {
	return results.Key{Scenario: r.scenario.Name, Guard: r.guard, Trial: 1}
}

// best returns the latest try with a result, or else the latest try, or nil.
func (r *run) best() *try {
	for _, x := range slices.Backward(r.tries) {
		if x.doubt == "" {
			return x
		}
	}
	if len(r.tries) == 0 {
		return nil
	}
	return r.tries[len(r.tries)-1]
}

// again reports whether another try may give a better result.
func (r *run) again() bool {
	x := r.best()
	switch {
	case len(r.tries) < r.asked || x == nil: // this world cannot run the scenario
		return false
	case x.doubt == "":
		return x.close && r.asked < maxCloseTries
	}
	calm := slices.DeleteFunc(slices.Clone(r.tries), func(x *try) bool { return x.busy || x.stalled })
	return len(calm) < maxTries && r.asked < maxBusyTries
}

// Read fills the cells from the tries so far.
func (t *Table) Read(done []*results.Assessment) {
	for c := range t.cellsToRun() {
		for _, r := range c.runs {
			tries := slices.DeleteFunc(slices.Clone(done), func(a *results.Assessment) bool { return a.First() != r.key() })
			for _, a := range tries[len(r.tries):] {
				x := c.examine(r.attempt, a)
				r.tries = append(r.tries, x)
				c.lock.Fenced = c.lock.Fenced || x.tokens && c.lock.External()
			}
			for _, x := range r.tries {
				if x.doubt == "" && x.Doubted() { // the trust is known only at the end
					x.doubt = x.Trust.Doubts[0]
				}
			}
		}
	}
	for c := range t.cellsToRun() {
		c.fill()
	}
	t.fillRemedies()
}

// Next returns the runs that the cells need after the tries so far. They come by rows, so that the heavy runs of one
// lock are spread out. Repeats come only when nothing else is left, because they need a calm machine.
func (t *Table) Next(done []*results.Assessment) (keys []results.Key, repeats bool) {
	t.Read(done)
	var first, again []*run
	for c := range t.cellsToRun() {
		for _, r := range c.runs {
			switch {
			case !c.needs(r):
			case r.asked == 0:
				first = append(first, r)
			case t.World != scenario.Simulation && !c.isSpare(r) && r.again():
				again = append(again, r)
			}
		}
	}
	next := first
	if len(first) == 0 {
		next = again
	}
	for _, r := range next {
		k := r.key()
		r.asked++
		if r.asked > 1 {
			k.Try = r.asked
		}
		keys = append(keys, k)
	}
	return keys, len(first) == 0
}

// Takes estimates how long a run takes on real servers.
func (t *Table) Takes(k results.Key) time.Duration {
	const start = time.Second
	for c := range t.cellsToRun() {
		s := c.lock.settings
		i := slices.IndexFunc(c.attempts, func(a *attempt) bool { return a.scenario.Name == k.Scenario })
		if i >= 0 {
			s = c.attempts[i].settings
		}
		switch {
		case c.traffic != nil && k.Scenario == c.traffic.Name && c.lasting:
			return start + s.lasts() + s.TTL/4 + 3*s.cycle()
		case c.traffic != nil && k.Scenario == c.traffic.Name:
			return start + c.lock.Setup.RestartDelay + time.Duration(s.rounds())*s.cycle()
		case i < 0:
		case c.attempts[i].scenario.Lock.Watchdog:
			return start + s.lasts() + s.TTL
		case k.Guard != workload.None && !c.attempts[i].keptAway:
			return start + s.DownAfter + 2*s.cycle()
		default:
			return start + s.TTL + 2*s.cycle()
		}
	}
	return 0
}

// Unasked estimates the time of the runs of later rounds: the guards where the lock will fail, and elsewhere the further ways.
func (t *Table) Unasked() (sum time.Duration) {
	for c := range t.cells() {
		for _, r := range c.runs {
			isLater := r.attempt != nil && r != c.runs[0] && (!r.isWeak || c.witness == nil)
			mayFail := c.Simulated.failed() || c.attempts[0].keptAway
			if isLater && mayFail == (r.guard != workload.None) && (r.attempt == c.attempts[0] || !mayFail) {
				sum += t.Takes(r.key())
			}
		}
	}
	return sum
}
