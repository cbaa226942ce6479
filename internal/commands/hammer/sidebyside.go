package hammer

import (
	"context"
	"fmt"
	"slices"
	"time"

	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
)

// This file saves the hours that a long lease would take on real servers. Each try gets servers of its own, and all
// run side by side.

const (
	longLease = 5 * time.Second
	// triesOfANight let compare tell a fault that newly breaks a lock from chance.
	triesOfANight = 3
	// sideSpacing is the least mean time between two tries of a worker. Dozens of workers then leave each other time.
	sideSpacing = 300 * time.Millisecond
	// sideStart is the time in which each worker has had its first job.
	sideStart = 3 * time.Second
)

// triesSideBySide returns how often each fault is tried, or 0 if the faults follow each other.
func (c *Call) triesSideBySide(o Options, s tally.Settings) int {
	switch {
	case o.World != scenario.Local || s.TTL < longLease || s.For != 0 || s.Every != 0 || len(c.kinds) == 0 || c.staging != nil:
		return 0
	case o.InSuite:
		return triesOfANight
	}
	return 1
}

func (c *Call) isSideBySide() bool { return c.result.Settings.SideBySide > 0 }

// ownRounds gives each fault a round of its own.
func (c *Call) ownRounds(whole round) []round {
	all := c.oneForEachFault(whole)
	for _, r := range all {
		f := &r.faults[0]
		f.IsTight = f.IsTight || f.Kind == plan.Pause // the only try of the guards must have the worst moment
		if c.workload.Size == nil {
			f.At = sideStart
		}
	}
	return all
}

// skipsRound reports whether a guard is spared a round. It meets only a pause, if another row has all faults.
func (c *Call) skipsRound(l *lock, row *tally.Row, r round) bool {
	first := l.rows[max(0, slices.IndexFunc(l.rows, func(row *tally.Row) bool { return !row.Guarded }))]
	return c.isSideBySide() && row != first && slices.Contains(c.kinds, plan.Pause) && r.faults[0].Kind != plan.Pause
}

// allJobs returns the jobs of all rounds, the longest first, and how long they take together.
func (c *Call) allJobs() (jobs []*job, length time.Duration) {
	for r := range c.rounds {
		for range c.result.Settings.SideBySide {
			jobs = append(jobs, c.jobsOf(r)...)
		}
	}
	slices.SortStableFunc(jobs, func(a, b *job) int { return int((c.lasts(b.round) - c.lasts(a.round)).Seconds()) })
	var lengths []time.Duration
	for _, j := range jobs {
		lengths = append(lengths, c.lasts(j.round))
	}
	return jobs, c.sideBySide(lengths, c.result.Settings.Workers, inTable)
}

func (c *Call) playSideBySide(ctx context.Context, batch runner.Batch, meter *meter) error {
	jobs, length := c.allJobs()
	c.played++
	for i, j := range jobs {
		s, err := c.experiment(j.lock, j.round, fmt.Sprint("hammer-", i+1, "-", j.round.faults[0].Kind.Name), j.row.Guard)
		if err != nil {
			return err
		}
		j.assign(s, c.played)
	}
	batch.Jobs, batch.Gate = c.runsAtOnce(c.result.Settings.Workers, inTable), c.gate()
	meter.followWait(fmt.Sprintf("The faults have %d runs, side by side.", len(jobs)), length, c.expectedYear())
	if err := c.runAndCount(ctx, batch, jobs, meter); err != nil {
		return err
	}
	return c.repeatAfterBadLuck(ctx, batch, meter)
}
