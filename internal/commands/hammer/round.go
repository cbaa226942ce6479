package hammer

import (
	"context"
	"slices"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/text/lists"
)

// round is what all locks get in one run each, on new servers.
type round struct {
	number int           // from 1
	length time.Duration // 0 if the workers end with the faults
	faults []plan.Fault
	// drawn has the faults of one lock, if the round isRandom.
	drawn    []faults.Spec
	isRandom bool
	// cycle counts the earlier passes through all kinds of fault.
	cycle int
	// isForFailovers is set if the round exists so that a failover meets new servers. Other locks need only one guard in it.
	isForFailovers bool
	// hasFewWorkers is set if another run of the lock has the whole crowd. A crowd changes the outages, and a guard does not.
	hasFewWorkers bool
}

// roundName is the prefix of the scenarios whose runs count in the table.
const roundName = "hammer"

// alone returns the kind that has the round to itself, or nil.
func (r round) alone() *catalogue.Fault {
	if len(r.faults) == 1 && r.faults[0].Kind.Alone {
		return r.faults[0].Kind
	}
	return nil
}

// isWatched reports whether the round only measures the outage of one fault, on servers that have met no other.
func (r round) isWatched() bool { return len(r.faults) == 1 && r.faults[0].IsWatched }

func (r round) isOnFollower() bool { return len(r.faults) > 0 && r.faults[0].OnFollower }

func (r round) movesAddress() bool { return r.alone() != nil && r.alone().Moves }

// only returns a round with the faults at some indexes. Each keeps the time that follows it.
func (r round) only(keeps func(int) bool) round {
	rest := round{number: r.number, hasFewWorkers: r.hasFewWorkers}
	start := r.faults[0].At
	for i, f := range r.faults {
		if !keeps(i) {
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

func (p *Plan) kindsWhere(fits func(*catalogue.Fault) bool) []*catalogue.Fault {
	return slices.DeleteFunc(slices.Clone(p.kinds), func(k *catalogue.Fault) bool { return !fits(k) })
}

// timesIn returns the times of a round that a kind has to itself. k may be nil.
func (p *Plan) timesIn(k *catalogue.Fault) plan.Times {
	t := p.times
	switch {
	case k == nil:
	case k.Has(catalogue.LaggingCrash):
		t.TTL = p.settings.LaggingTTL
	case k.Has(catalogue.ReturningMaster):
		t.TTL = p.settings.ReturningTTL
	case k.Has(catalogue.HealingPartition): // the Sentinels then need longer to announce the new master
		t.TTL = p.atLeast(plan.BeyondDial)
	case k.Has(catalogue.WakingMaster), k.Has(catalogue.PlannedFailover):
		t.TTL = p.atLeast(plan.BeyondSwitch)
	}
	return t
}

// lasts returns the planned time of a round.
func (p *Plan) lasts(r round) time.Duration {
	end := r.length
	for _, f := range r.faults {
		end = max(end, f.End(p.timesIn(r.alone())))
	}
	for _, f := range r.drawn {
		end = max(end, f.From.At+(f.AwaitWrite+f.For+f.Down).D())
	}
	return end
}

// lengthOf returns the expected time of some jobs. Remote servers may have room for only one run at a time.
func (p *Plan) lengthOf(batch runner.Batch, jobs []*job) time.Duration {
	return p.sideBySide(lists.Map(jobs, p.takes), p.fitAtOnce(batch, jobs[:min(len(jobs), batch.Jobs)]), p.settings.Workers)
}

// takes returns the expected time of a job, without the start of its servers.
func (p *Plan) takes(j *job) time.Duration {
	if p.isSideBySide() {
		return p.lasts(j.round) + queuesOfATrial*queueOf(p.settings)
	}
	return p.lasts(j.round)
}

// fitAtOnce returns how many of the first jobs find servers at the same time. It is at least 1.
func (p *Plan) fitAtOnce(batch runner.Batch, jobs []*job) int {
	world, isLimited := batch.World.(runner.Reserver)
	if !isLimited {
		return max(1, len(jobs))
	}
	withoutWaiting, cancel := context.WithCancel(context.Background())
	cancel()
	for i, j := range jobs {
		alone := lists.Find(p.samples, func(x sample) bool { return x.lock == j.lock }).scenario
		_, free, err := world.Reserve(withoutWaiting, runner.Run{Scenario: alone, Guard: j.guard}.Spec())
		if err != nil {
			return max(1, i)
		}
		defer free()
	}
	return len(jobs)
}
