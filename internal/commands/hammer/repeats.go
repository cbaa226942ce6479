package hammer

import (
	"context"
	"slices"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
)

// This file gives scripted faults a further run: after a stuck lock, after stalls of this machine, and after bad luck.

// playToTheEnd plays some jobs, and then the faults that their runs have not reached, or that this machine has disturbed.
func (t *test) playToTheEnd(ctx context.Context, jobs []*job) error {
	for len(jobs) > 0 && ctx.Err() == nil {
		if err := t.playRound(ctx, jobs); err != nil {
			return err
		}
		jobs = lists.NonZero(slices.Concat(lists.Map(jobs, leftOver), lists.Map(jobs, t.repeatOf))...)
	}
	return nil
}

// with returns a job for some faults of this one, or nil if none applies to its lock.
func (j *job) with(keeps func(int) bool) *job {
	rest := j.round.only(keeps)
	if !slices.ContainsFunc(rest.faults, func(f plan.Fault) bool { return f.Kind.AppliesTo(j.lock.target()) }) {
		return nil
	}
	if len(j.round.faults) == 1 { // its length and its times belong together
		rest = j.round
	}
	return &job{lock: j.lock, guard: j.guard, round: rest, repeats: j.repeats}
}

// leftOver returns a job for the faults that a stuck run has not reached, or nil. A kind that has left the lock itself stuck
// has shown enough.
func leftOver(j *job) *job {
	if j.counts == nil || j.counts.LastTrial.Number == 0 || j.counts.Stuck == nil && j.counts.LastTrial.Work != trial.Stuck {
		return nil
	}
	last := j.counts.LastTrial
	return j.with(func(i int) bool {
		return i >= last.Number && (last.StuckFence || j.round.faults[i].Kind != plan.Find(last.Kind))
	})
}

// disturbed returns the trials of a counted job that this machine has disturbed.
func (j *job) disturbed() []trial.Trial {
	if j.counts == nil || j.counts.Error != nil || j.run == nil {
		return nil
	}
	return lists.Where(j.run.Verdict.Trials, func(x trial.Trial) bool { return x.Scripted != nil && x.Disturbed })
}

// repeatOf returns a job for the disturbed trials of a run, whatever their outcomes, or nil. A repeat is repeated only while
// its cell has too few undisturbed trials. On the user's own Redis, new workers would miss the failover.
func (t *test) repeatOf(j *job) *job {
	disturbed := j.disturbed()
	if len(disturbed) == 0 || j.repeats == tally.MostRepeats || t.awaitsFailover {
		return nil
	}
	again := map[int]bool{}
	for _, x := range disturbed {
		i := min(x.Number, len(j.round.faults)) - 1 // the only fault of a round may have two trials
		calm := t.counted(j.lock).Cell(j.round.faults[i].Kind).Where(func(other tally.Trial) bool { return other.IsCalm() && other.Hold == x.Hold })
		again[i] = again[i] || j.repeats == 0 || calm.N() < enoughRuns
	}
	gap := j.run.Verdict.Progress.Gap
	next := j.with(func(i int) bool { return again[i] || gap != nil && gap.Excused && i >= j.counts.LastTrial.Number })
	if next != nil {
		next.repeats++
	}
	return next
}

// forRepeats returns a batch that has fewer runs at a time for each repeat.
func forRepeats(batch runner.Batch, jobs []*job) runner.Batch {
	for range slices.Max(lists.Map(jobs, func(j *job) int { return j.repeats })) {
		batch.Jobs, batch.Throttle = max(1, batch.Jobs/2), batch.Throttle.Stricter()
	}
	return batch
}

// repeatAfterBadLuck gives a lock further rounds of each kind that chance has left untested.
func (m *scripted) repeatAfterBadLuck(ctx context.Context, t *test) error {
	const mostRounds = 8
	for _, k := range m.kinds {
		for repeats := range mostRounds {
			f := plan.DrawAlone(k, m.settings.Seed, t.played, m.times)
			r := m.divided(round{faults: []plan.Fault{f}})[0]
			if k.Alone {
				r = m.roundOf(k, t.played)
			}
			jobs := slices.DeleteFunc(m.jobsOf(r), func(j *job) bool {
				return !m.hadBadLuck(k, t.counted(j.lock).Cell(k)) && !lacksBareMajority(k, t.counted(j.lock).Cell(k), repeats)
			})
			if len(jobs) == 0 || ctx.Err() != nil {
				break
			}
			if err := t.playToTheEnd(ctx, jobs); err != nil {
				return err
			}
		}
	}
	return nil
}

// lacksBareMajority reports whether the other trials of a combination may hide that none has cut a minority off in time.
func lacksBareMajority(k *catalogue.Fault, trials tally.Cell, repeats int) bool {
	missed := trials.Where(func(t tally.Trial) bool { return t.Reason == trial.NotBare })
	return k.Combines != nil && missed.N() > repeats && trials.Worst() != trial.Broke
}

// hadBadLuck reports whether a cell is untested for a reason that another trial may not have. Its holder had more than a
// bare majority or came too late for the old master, a real server restarted slowly, or all other workers were still at work
// that had outlasted their lease. In a combination, one fault may also have kept a competing worker away until the hold had ended.
func (m *scripted) hadBadLuck(k *catalogue.Fault, trials tally.Cell) bool {
	missed := trials.Where(func(t tally.Trial) bool {
		cameTooLate := t.Reason == trial.MissedMoment || t.Reason == trial.HoldEnded && k.Combines != nil
		wasSlow := t.Reason == trial.SlowMachine && !t.Disturbed && m.world != scenario.Simulation
		return t.Reason == trial.NotBare || cameTooLate || wasSlow || t.Reason == trial.NoRival && m.settings.MostWork > m.settings.TTL
	})
	return len(missed) > 0 && trials.Worst() == trial.Untested
}
