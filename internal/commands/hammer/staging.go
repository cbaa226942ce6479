package hammer

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lockchaos/internal/cluster/ownredis"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/text/input"
)

// This file fits a call to the user's own Redis. It is one round, because new workers would hide one that never comes back.

// Staging is a Redis of the user, on which the user causes the faults.
type Staging struct {
	// Address is shown and saved, so it must have no password.
	Address string
	// Rate is the most tries a second, of all workers together.
	Rate int
	// NameMoved returns the times at which the name in Address began to lead to other IP addresses. It may be nil.
	NameMoved func() []time.Time
}

const (
	usualStaging   = 5 * time.Minute
	longestStaging = 2 * time.Hour
	highestRate    = 10_000
)

// fitToStaging checks what the user's Redis allows.
func (c *Call) fitToStaging(s *tally.Settings) error {
	if c.staging == nil {
		return nil
	}
	s.For = cmp.Or(s.For, usualStaging)
	if s.For > longestStaging {
		return input.BadValue("for", "%s: expected at most %s with --redis, because the test is a single run", s.For, longestStaging)
	}
	if rate := c.staging.Rate; rate < 1 || rate > highestRate {
		return input.BadValue("rate", "%d: expected 1 to %d", rate, highestRate)
	}
	if i := slices.IndexFunc(c.kinds, func(k *plan.Kind) bool { return k != plan.Pause && k != plan.LateWrite }); i >= 0 {
		return input.BadValue("faults", "%s: with --redis, chaos leaves the servers alone. Expected pause, late-write or none. To test it on private servers, leave out --redis", c.kinds[i].Name)
	}
	if c.workload.Size != nil {
		return input.BadValue("workload", "%s: its data is full after a few writes, so it cannot run with --redis", c.workload.Name)
	}
	for _, l := range c.locks {
		if scenario := l.Scenario(); !l.Lock.OnOneRedis() || len(scenario.NodeNames()) > 1 {
			return fmt.Errorf("the lock %s needs its own servers, but --redis has one address: use single, a library or your adapter, without nodes=.%s", l.Text, ownredis.Instead(l.Text))
		}
		if l.ChangesServers() {
			return fmt.Errorf("the lock %s has settings of servers, but chaos changes none with --redis: remove them, or leave out --redis to test them on private servers", l.Text)
		}
		l.KeepOwnTimeouts()
	}
	c.isOneCycle = true
	return nil
}

// stagingSpacing returns the time between two tries of a worker that keeps all of them within the rate.
func (c *Call) stagingSpacing() time.Duration {
	if c.staging == nil {
		return 0
	}
	workers := time.Duration(c.result.Settings.Workers * len(c.result.Rows))
	return workers * time.Second / time.Duration(c.staging.Rate)
}
