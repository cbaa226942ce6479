package hammer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/cluster/ownredis"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/text/input"
)

// This file fits a test to the user's own Redis. It is one round, because new workers would hide one that never comes back.

// Staging is a Redis of the user, on which the user causes the faults.
type Staging struct {
	// Address is shown and saved, so it must have no password.
	Address string
	// Rate is the most tries a second, of all workers together.
	Rate int
}

const (
	usualStaging   = 5 * time.Minute
	longestStaging = 2 * time.Hour
	highestRate    = 10_000
)

// onUsersRedis is the mode in which the user causes a failover. It has only those scripted faults that hit a worker.
type onUsersRedis struct{ scripted }

func (m *onUsersRedis) plan(o request) error {
	s := &m.settings
	m.staging = &tally.Staging{Address: o.Staging.Address, Rate: o.Staging.Rate}
	s.For = cmp.Or(s.For, usualStaging)
	if s.For > longestStaging {
		return input.BadValue("for", "%s: expected at most %s with --redis, because the test is a single run", s.For, longestStaging)
	}
	if rate := m.staging.Rate; rate < 1 || rate > highestRate {
		return input.BadValue("rate", "%d: expected 1 to %d", rate, highestRate)
	}
	if slices.Contains(o.Faults.Value, plan.Random.Name) {
		return input.BadValue("faults", "%s: with --redis, chaos injects no fault into the servers. To test this fault on private servers, leave out --redis", plan.Random.Name)
	}
	if i := slices.IndexFunc(m.kinds, func(k *catalogue.Fault) bool { return k != catalogue.Pause && k != catalogue.LateWrite }); i >= 0 {
		return input.BadValue("faults", "%s: with --redis, chaos injects no fault into the servers. Expected pause, late-write or none. To test this fault on private servers, leave out --redis", m.kinds[i].Name)
	}
	if m.workload.Size != nil {
		return input.BadValue("workload", "%s: its data is full after a few writes, so it cannot run with --redis", m.workload.Name)
	}
	for _, l := range m.locks {
		if scenario := l.Scenario(); !l.Lock.OnOneRedis() || len(scenario.NodeNames()) > 1 {
			return fmt.Errorf("the lock %s needs its own servers, but --redis has one address: use single, a library or your adapter, without nodes=.%s", l.Text, ownredis.Instead(l.Text))
		}
		if l.ChangesServers() {
			return fmt.Errorf("the lock %s has settings of servers, but chaos changes none with --redis: remove them, or leave out --redis to test them on private servers", l.Text)
		}
		l.KeepOwnTimeouts()
		l.name = l.Label() // the user's Redis may be more than one
	}
	if err := o.refuseYearFlags(); err != nil {
		return err
	}
	m.isOneCycle, m.awaitsFailover = true, true
	return m.planRounds(o)
}

// fit keeps all workers together within the rate.
func (m *onUsersRedis) fit(batch runner.Batch) error {
	if err := m.fitKinds(batch); err != nil {
		return err
	}
	workers := time.Duration(m.settings.Workers * len(m.rows()))
	m.fitRounds(max(m.spacing(mostEvents), workers*time.Second/time.Duration(m.staging.Rate)))
	return nil
}

// describe leaves out what only holds for servers of ours.
func (m *onUsersRedis) describe(l *lock, s *tally.Setup) {
	s.Machines, s.Voters = 0, 0
	s.Settings, s.Persistence = nil, ""
	s.OurClient = !l.External()
}

// play runs the rounds. If a client has not recovered from the user's failover, it adds the setting that helps.
func (m *onUsersRedis) play(ctx context.Context, t *test) error {
	err := m.scripted.play(ctx, t)
	for _, l := range m.locks {
		counted := t.counted(l)
		if end := counted.End(); end != nil && end.Cause == trial.Client {
			k := counted.FailoverMet()
			counted.SetRemedy(k, untriedRemedy(counted, k))
		}
	}
	if d := t.result.counts.Rows[0].Journal; d != nil {
		for _, at := range d.NameMoves {
			m.staging.NameMoved = append(m.staging.NameMoved, d.Began.Add(at))
		}
	}
	return err
}
