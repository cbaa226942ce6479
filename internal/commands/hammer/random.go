package hammer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history/spare"
	"lockchaos/internal/sys/standstill"
	"lockchaos/internal/sys/vclock"
	"lockchaos/internal/text/input"
)

// This file plans and plays the rounds of --faults random.

// The lengths of a call with random faults, if the user gives none.
const (
	usualRandomTime    = 5 * time.Minute
	usualSimulatedTime = time.Hour
	fewestUsualRounds  = 12
)

// planRandom divides the time into rounds.
func (c *Call) planRandom(s *tally.Settings, world string) error {
	if c.staging != nil {
		return input.BadValue("faults", "%s: with --redis, chaos leaves the servers alone. To test it on private servers, leave out --redis", plan.Random.Name)
	}
	c.nemeses = plan.Nemeses()
	length := min(c.times.RandomRound(), max(c.longestRound(*s), 2*(s.TTL+s.MostWork), 2*c.times.Failover))
	usual, around := usualSimulatedTime, time.Duration(0)
	if world != scenario.Simulation { // there, the start and the quiet end of a round take the user's time
		usual, around = usualRandomTime, usualStart+2*s.TTL
	}
	if s.For == 0 {
		s.For = max(usual, fewestUsualRounds*(length+around))
	}
	rounds := max(1, s.For/(length+around))
	s.Faults = []string{plan.Random.Name}
	s.Rounds = int(rounds)
	s.RoundLength = max(s.For/rounds-around, min(s.For, length)).Truncate(time.Millisecond)
	if least := c.swarm(*s, "").LeastEvery(); s.Every != 0 && s.Every < least {
		return input.BadValue("every", "%s: with random faults, it is the mean time between two faults of one machine. Expected at least %s", s.Every, least)
	}
	return nil
}

func (c *Call) swarm(s tally.Settings, series string) plan.Swarm {
	return plan.Swarm{Seed: s.Seed, Series: series, Nemeses: c.nemeses, Times: c.times, Length: s.RoundLength, Every: s.Every, Workers: s.Workers}
}

func (c *Call) isRandom() bool { return c.result.IsRandom() }

func (c *Call) machinesOf(l *lock) plan.Machines {
	s := l.Scenario()
	s.Hosts = c.result.Settings.Workers
	return plan.Machines{Workers: s.HostNames(), Servers: s.NodeNames(), Stores: s.DataNodes()}
}

// addRandomSamples asks for each nemesis whether a lock can get it.
func (c *Call) addRandomSamples(l *lock) {
	for _, nemesis := range c.nemeses {
		r := round{length: 8 * c.times.TTL, drawn: nemesis.Sample(c.times, c.machinesOf(l), l.target())}
		s, _ := c.experiment(l, r, scenario.Word(nemesis.Noun), l.guards()[0]) // the lock is valid, so only the fault can be refused
		c.samples = append(c.samples, sample{lock: l, nemesis: nemesis, scenario: s})
	}
}

// fitNemeses leaves out each nemesis that one of the locks cannot get here.
func (c *Call) fitNemeses(batch runner.Batch) {
	skip := func(nemesis *plan.Nemesis, why string) {
		if i := slices.Index(c.nemeses, nemesis); i >= 0 {
			c.nemeses = slices.Delete(c.nemeses, i, i+1)
			c.result.Skipped = append(c.result.Skipped, tally.Skip{Kind: nemesis.Noun, Why: why})
		}
	}
	if c.result.World != scenario.Local {
		skip(plan.Toxic, "it needs --on local")
	}
	if c.isRandom() && c.result.World != scenario.Simulation {
		if err := vclock.Probe(); err != nil {
			skip(plan.WorkerClock, err.Error())
		}
	}
	for _, x := range c.samples {
		if x.nemesis != nil && slices.Contains(c.locks, x.lock) && !slices.Contains(batch.Scenarios, x.scenario) {
			skip(x.nemesis, "these servers cannot have it with "+c.nameOf(x.lock))
		}
	}
}

// randomJobs returns the runs of a round, counted from 1. Each guard gets other faults, so that its runs add evidence.
func (c *Call) randomJobs(number int) []*job {
	s := c.result.Settings
	jobs := c.jobsOf(round{number: number, length: s.RoundLength, isRandom: true})
	for _, j := range jobs {
		j.round.drawn = c.swarm(s, j.row.Guard).Config(number-1).Specs(c.machinesOf(j.lock), j.lock.target())
	}
	return jobs
}

// playRandom runs the rounds of random faults. On real servers, it starts no round that would end after --for.
func (c *Call) playRandom(ctx context.Context, batch runner.Batch, meter *meter) error {
	if err := c.beginShard(batch.Dir); err != nil {
		return err
	}
	if batch.Around != nil {
		return c.simulateRandom(ctx, batch, meter)
	}
	began := time.Now()
	before, rounds := c.result.Share()
	for done := 0; done < rounds && ctx.Err() == nil; done++ {
		if done > 0 && time.Since(began)*time.Duration(done+1)/time.Duration(done) > c.expectedTime(batch) {
			break
		}
		if err := c.play(ctx, batch, c.randomJobs(before+done+1), meter); err != nil {
			return err
		}
	}
	return nil
}

// simulateRandom plays a round on each processor, in memory. It repeats only the runs that the answer needs on disk.
func (c *Call) simulateRandom(ctx context.Context, batch runner.Batch, meter *meter) error {
	before, rounds := c.result.Share()
	sum := &orderedSum{call: c, meter: meter, early: map[int][]*job{}}
	return eachNumber(ctx, batch.Jobs, rounds, func(i int) error {
		number := before + 1 + i
		jobs := c.randomJobs(number)
		for _, j := range jobs {
			if ctx.Err() != nil { // a part of a round would favour the first locks
				return nil
			}
			if err := c.assignQuickly(j); err != nil {
				return err
			}
			if err := j.simulate(batch); err != nil {
				return err
			}
		}
		var err error
		kept := sum.add(number, jobs)
		for _, j := range kept {
			err = errors.Join(err, j.repeatOnDisk(context.WithoutCancel(ctx), batch))
		}
		return errors.Join(err, sum.save(batch.Dir, len(kept)))
	})
}

// orderedSum adds rounds to the rows in the order of their numbers, so that the result does not depend on the machine.
type orderedSum struct {
	call  *Call
	meter *meter

	mu      sync.Mutex
	early   map[int][]*job // the rounds that have ended before an earlier one
	unsaved int            // the runs to which a row refers, and that are not on disk yet
	saved   time.Time
}

// add takes a round that has ended. It returns the jobs to which a row now refers.
func (s *orderedSum) add(number int, jobs []*job) (kept []*job) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.call
	s.early[number] = jobs
	for s.early[c.played+1] != nil {
		c.played++
		c.result.Rounds++
		for _, j := range s.early[c.played] {
			if j.row.Add(j.counts) {
				kept = append(kept, j)
			}
		}
		delete(s.early, c.played)
	}
	s.unsaved += len(kept)
	s.meter.follow(c.result, "", nil, c.roundTime(), 1)
	return kept
}

// save notes that some runs are on disk. It saves the counts every few seconds, if all their runs are.
func (s *orderedSum) save(dir string, runs int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unsaved -= runs
	if s.unsaved > 0 || s.call.result.Rounds == 0 || time.Since(s.saved) < 3*time.Second {
		return nil
	}
	s.saved = time.Now()
	return s.call.saveCounts(dir)
}

// assignQuickly leaves the faults out of the scenario's file. To write and read them takes a third as long as their run.
func (c *Call) assignQuickly(j *job) error {
	s := c.unsaved(j.lock, j.round, "hammer", []string{j.row.Guard})
	s.Faults = nil
	s, err := column.AsSaved(s)
	if err != nil {
		return err
	}
	s.Faults = j.round.drawn
	j.assign(s, j.round.number)
	return nil
}

// repeatOnDisk saves a simulated job with its page.
func (j *job) repeatOnDisk(ctx context.Context, batch runner.Batch) (err error) {
	if j.scenario, err = column.AsSaved(j.scenario); err != nil {
		return err
	}
	return errors.Join(runAndCheck(ctx, batch, []*job{j}), j.savePage(batch.Dir))
}

// simulate runs a job in memory, and sets its counts. With the same seed, repeatOnDisk records the same history. It
// returns only an error that ends the call.
func (j *job) simulate(batch runner.Batch) error {
	h, seed := spare.History(), batch.Seed+int64(j.round.number)-1
	run := runner.Run{Name: j.key.String(), World: batch.WorldName, Scenario: j.scenario, Guard: j.key.Guard, Seed: seed, Keep: h}
	err := run.Thin().DoIn(batch.Around, batch.World, io.Discard)
	if errors.Is(err, standstill.Err) {
		return fmt.Errorf("%s, round %d of --seed %d: %w", j.row.Lock, j.round.number, batch.Seed, errors.Unwrap(err))
	}
	defer spare.Return(h)
	if err == nil {
		j.counts, err = tally.Count(j.toCount(h, nil))
	}
	if err != nil {
		j.counts = &tally.Counts{Error: &tally.Problem{Words: err.Error(), Run: j.path()}}
	}
	return nil
}
