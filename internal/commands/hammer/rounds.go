package hammer

import (
	"context"
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/runner"
)

// This file divides the time of a hammer into rounds. Each round has new servers.

// round is what all locks get in one run each.
type round struct {
	number int           // from 1
	length time.Duration // 0 if the workers end with the faults
	faults []plan.Fault
	// drawn has the faults of one lock, if the round isRandom.
	drawn    []faults.Spec
	isRandom bool
	// repeats is set if each kind of fault has had a round before this one.
	repeats bool
}

// alone returns the kind that has the round to itself, or nil.
func (r round) alone() *plan.Kind {
	if len(r.faults) == 1 && r.faults[0].Kind.Alone {
		return r.faults[0].Kind
	}
	return nil
}

// isOptional reports whether a round only measures an outage that a stretched hold may have hidden.
func (r round) isOptional() bool { return r.alone() != nil && r.faults[0].IsWatched }

func (r round) movesAddress() bool { return r.alone() != nil && r.alone().Moves }

// after returns a round with the faults that follow a try, except those of one kind.
func (r round) after(try int, except *plan.Kind) round {
	rest := round{number: r.number}
	start := r.faults[0].At
	for i := try; i < len(r.faults); i++ {
		f := r.faults[i]
		if f.Kind == except {
			continue
		}
		f.At = start
		if i+1 < len(r.faults) {
			start += r.faults[i+1].At - r.faults[i].At
		}
		rest.faults = append(rest.faults, f)
	}
	return rest
}

func (c *Call) kindsWhere(fits func(*plan.Kind) bool) []*plan.Kind {
	return slices.DeleteFunc(slices.Clone(c.kinds), func(k *plan.Kind) bool { return !fits(k) })
}

// sharing returns the kinds that share their rounds.
func (c *Call) sharing() []*plan.Kind {
	return c.kindsWhere(func(k *plan.Kind) bool { return !k.Alone })
}

func (c *Call) moves() []*plan.Kind { return c.kindsWhere(func(k *plan.Kind) bool { return k.Moves }) }

func (c *Call) hasSharedRounds() bool { return len(c.kinds) == 0 || len(c.sharing()) > 0 }

// timesIn returns the times of a round that a kind has to itself. k may be nil.
func (c *Call) timesIn(k *plan.Kind) plan.Times {
	t := c.times
	if k == plan.LaggingCrash {
		t.TTL = c.result.Settings.LaggingTTL
	}
	if (k == plan.WakingMaster || k == plan.PlannedFailover) && !c.keepsTTL {
		t.TTL = max(t.TTL, plan.BeyondSwitch)
	}
	return t
}

func (c *Call) roundOf(k *plan.Kind, number int) round {
	f := plan.DrawAlone(k, c.result.Settings.Seed, number, c.timesIn(k))
	if k.Moves {
		return round{length: f.End(c.times), faults: []plan.Fault{f}}
	}
	return round{faults: []plan.Fault{f}}
}

const (
	// usualRound is the length of a round, unless its faults need more.
	usualRound = 30 * time.Second
	// usualStart is the time in which the servers and workers of a round start and end.
	usualStart = 3 * time.Second
	// defaultTries is how often a run gets each kind of fault, if the user gives no time.
	defaultTries = 2
	// enoughRuns is the number of guards with which one try each is enough for a fault that needs its own round.
	enoughRuns = 3
)

// roundLength returns a length that has room for each kind of fault that shares it.
func (c *Call) roundLength() time.Duration {
	return max(usualRound, (plan.Needs(c.sharing(), c.times) + time.Second - 1).Truncate(time.Second))
}

func (c *Call) defaultLength() time.Duration {
	s := c.result.Settings
	if s.Every > 0 { // the user has chosen rare faults
		return c.roundLength()
	}
	if c.isSideBySide() {
		return plan.Draw(s.Seed, c.sharing(), c.times, 0).Length(1)
	}
	return max(usualRound, plan.Draw(s.Seed, c.sharing(), c.times, 0).Length(defaultTries))
}

// cycles returns how often the call repeats its rounds, and the length of the round that most faults share. A fault
// that needs its own servers has a further round in each cycle.
func (c *Call) cycles() (n int, length time.Duration) {
	all := c.result.Settings.For
	var alone time.Duration
	for _, k := range c.kindsWhere(func(k *plan.Kind) bool { return k.Alone && !k.Moves }) {
		alone += c.lasts(c.roundOf(k, 1))
	}
	switch {
	case c.isRandom():
		return c.result.Settings.Rounds, c.result.Settings.RoundLength
	case c.isOneCycle:
		return 1, all.Truncate(time.Millisecond)
	case !c.hasSharedRounds(): // isOver ends a call with moves
		return int(max(1, all/max(alone, time.Second))), 0
	case all < c.roundLength()+alone:
		return 1, all.Truncate(time.Millisecond)
	}
	parts := all / (c.roundLength() + alone)
	return int(parts), (all/parts - alone).Truncate(time.Millisecond)
}

// lasts returns the planned time of a round.
func (c *Call) lasts(r round) time.Duration {
	end := r.length
	for _, f := range r.faults {
		end = max(end, f.End(c.timesIn(r.alone())))
	}
	for _, f := range r.drawn {
		end = max(end, f.From.At+(f.AwaitWrite+f.For+f.Down).D())
	}
	return end
}

// estimate returns the plan for the meter.
func (c *Call) estimate(batch runner.Batch) estimate {
	return estimate{planned: c.expectedTime(batch), isSimulated: batch.Around != nil, after: c.expectedYear()}
}

// roundTime is the part of --for that a round of random faults has.
func (c *Call) roundTime() time.Duration {
	return c.result.Settings.For / time.Duration(c.result.Settings.Rounds)
}

// expectedTime is how long the rounds take if no lock gets stuck.
func (c *Call) expectedTime(batch runner.Batch) (sum time.Duration) {
	if c.isRandom() {
		_, rounds := c.result.Share()
		return c.roundTime() * time.Duration(rounds)
	}
	if c.isSideBySide() {
		_, sum = c.allJobs()
		return sum
	}
	for r := range c.rounds {
		if c.isOver(r, sum) {
			break
		}
		if !r.isOptional() {
			sum += time.Duration(c.waves(batch, c.jobsOf(r))) * (usualStart + c.lasts(r))
		}
	}
	return sum
}

// waves returns how many groups of runs must follow each other. Remote servers may have room for only one run at a time.
func (c *Call) waves(batch runner.Batch, jobs []*job) (n int) {
	for ; len(jobs) > 0; n++ {
		jobs = jobs[c.fitAtOnce(batch, jobs[:min(len(jobs), batch.Jobs)]):]
	}
	return n
}

// fitAtOnce returns how many of the first jobs find servers at the same time. It is at least 1.
func (c *Call) fitAtOnce(batch runner.Batch, jobs []*job) int {
	world, isLimited := batch.World.(runner.Reserver)
	if !isLimited {
		return len(jobs)
	}
	withoutWaiting, cancel := context.WithCancel(context.Background())
	cancel()
	for i, j := range jobs {
		alone := c.samples[slices.IndexFunc(c.samples, func(x sample) bool { return x.lock == j.lock })].scenario
		_, free, err := world.Reserve(withoutWaiting, runner.Run{Scenario: alone, Guard: j.row.Guard}.Spec())
		if err != nil {
			return max(1, i)
		}
		defer free()
	}
	return len(jobs)
}

// isOver reports whether the time of a call is up before a round. A round in which an address moves lasts until its
// workers are back, so only the clock can tell.
func (c *Call) isOver(r round, worked time.Duration) bool {
	return r.repeats && len(c.moves()) > 0 && worked >= c.result.Settings.For
}

// rounds yields the rounds of the call.
func (c *Call) rounds(yield func(round) bool) {
	s := c.result.Settings
	stream, number := plan.Draw(s.Seed, c.sharing(), c.times, s.Every), 0
	alone := c.kindsWhere(func(k *plan.Kind) bool { return k.Alone })
	hasFewRuns := slices.ContainsFunc(c.locks, func(l *lock) bool { return len(l.rows) < enoughRuns })
	if c.isOneCycle && !c.isSideBySide() && hasFewRuns && slices.Contains(alone, plan.LaggingCrash) { // as often as the kinds of the shared round
		alone = append(slices.Repeat([]*plan.Kind{plan.LaggingCrash}, defaultTries-1), alone...)
	}
	n, length := c.cycles()
	for i := range n {
		var cycle []round
		if c.hasSharedRounds() {
			cycle = c.divided(round{length: length, faults: stream.Round(length)})
		}
		for _, k := range alone {
			cycle = append(cycle, c.roundOf(k, number+len(cycle)+1))
		}
		for _, k := range c.kindsWhere((*plan.Kind).HasWatchedRound) {
			r := c.roundOf(k, 0)
			r.faults[0] = r.faults[0].Watched()
			cycle = append(cycle, r)
		}
		for _, r := range cycle {
			number++
			r.number, r.repeats = number, i > 0
			if !yield(r) {
				return
			}
		}
	}
}

// plannedKinds returns the kinds for which the call has time.
func (c *Call) plannedKinds() []*plan.Kind {
	seen := map[*plan.Kind]bool{}
	for r := range c.rounds {
		for _, f := range r.faults {
			seen[f.Kind] = true
		}
		if len(seen) == len(c.kinds) {
			break
		}
	}
	return c.kindsWhere(func(k *plan.Kind) bool { return seen[k] })
}

// divided splits a round if its servers, its data or its history cannot take all its faults.
func (c *Call) divided(whole round) []round {
	switch {
	case len(c.sharing()) == 0:
		return []round{whole}
	case c.isSideBySide():
		return c.ownRounds(whole)
	case c.workload.Size != nil:
		return c.oneForEachFault(whole)
	case slices.ContainsFunc(c.locks, func(l *lock) bool { return l.Lock.Standby }):
		// The old primary of PostgreSQL never takes over again, so a later fault would hit an idle server.
		return c.splitAfter(whole, func(last, _ plan.Fault) bool { return last.Kind.Replaces })
	}
	longest := c.longestRound(c.result.Settings)
	return c.splitAfter(whole, func(_, next plan.Fault) bool { return next.End(c.times) > longest })
}

// oneForEachFault gives each fault its own round. Some workloads end after a few writes, so a second fault would find
// no holder. Each fault hits the write at which a rival can do harm.
func (c *Call) oneForEachFault(whole round) (all []round) {
	for _, f := range whole.faults {
		f.At = 0
		f.Rounds, f.Writes = c.workload.Race.Rounds, c.workload.Race.Writes
		all = append(all, round{faults: []plan.Fault{f}})
	}
	return all
}

// splitAfter begins a new round between two faults for which ends holds. Their times count from the start of the current one.
func (c *Call) splitAfter(whole round, ends func(last, next plan.Fault) bool) (all []round) {
	var next round
	var start time.Duration
	for i, f := range whole.faults {
		f.At -= start
		next.faults = append(next.faults, f)
		if i+1 == len(whole.faults) {
			break
		}
		following := whole.faults[i+1]
		following.At -= start
		if ends(f, following) {
			next.length = f.End(c.times)
			all, next = append(all, next), round{}
			start = whole.faults[i+1].At - whole.faults[0].At
		}
	}
	next.length = max(0, whole.length-start)
	return append(all, next)
}
