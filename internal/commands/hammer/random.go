package hammer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history/spare"
	"lockchaos/internal/sys/standstill"
	"lockchaos/internal/sys/vclock"
	"lockchaos/internal/text/input"
)

// This file plans and plays the rounds of --faults random.

// The lengths of a test with random faults, if the user gives none.
const (
	usualRandomTime    = 5 * time.Minute
	usualSimulatedTime = time.Hour
	fewestUsualRounds  = 12
)

// random is the mode in which faults overlap, and aim at nobody.
type random struct {
	*Plan
	nemeses []*plan.Nemesis
}

// plan divides the time into rounds.
func (m *random) plan(o request) error {
	if err := cmp.Or(o.refuseYearFlags(), m.fitWorkers()); err != nil {
		return err
	}
	s := &m.settings
	m.times = timesOf(m.locks, *s)
	length := min(m.times.RandomRound(), max(m.longestRound(*s), 2*(s.TTL+s.MostWork), 2*m.times.Failover))
	usual, around := usualSimulatedTime, time.Duration(0)
	if m.world != scenario.Simulation { // there, the start and the quiet end of a round take the user's time
		usual, around = usualRandomTime, usualStart+2*s.TTL
	}
	if s.For == 0 {
		s.For = max(usual, fewestUsualRounds*(length+around))
	}
	rounds := max(1, s.For/(length+around))
	s.Faults = []string{plan.Random.Name}
	s.Rounds = int(rounds)
	s.RoundLength = max(s.For/rounds-around, min(s.For, length)).Truncate(time.Millisecond)
	if least := m.swarm(*s, "").LeastEvery(); s.Every != 0 && s.Every < least {
		return input.BadValue("every", "%s: with random faults, it is the mean time between two faults of one machine. Expected at least %s", s.Every, least)
	}
	return nil
}

func (m *random) swarm(s tally.Settings, series string) plan.Swarm {
	return plan.Swarm{Seed: s.Seed, Series: series, Nemeses: m.nemeses, Times: m.times, Length: s.RoundLength, Every: s.Every, Workers: s.Workers}
}

func (m *random) machinesOf(l *lock) plan.Machines {
	s := l.Scenario()
	s.Hosts = m.settings.Workers
	return plan.Machines{Workers: s.HostNames(), Servers: s.NodeNames(), Stores: s.DataNodes()}
}

func (m *random) samples(l *lock) (all []sample) {
	for _, nemesis := range m.nemeses {
		r := round{length: 8 * m.times.TTL, drawn: nemesis.Sample(m.times, m.machinesOf(l), l.target())}
		s, _ := m.experiment(l, r, scenario.Word(nemesis.Noun()), l.guards[0]) // the lock is valid, so only the fault can be refused
		all = append(all, sample{lock: l, nemesis: nemesis, scenario: s})
	}
	return all
}

func (m *random) fit(batch runner.Batch) error {
	skip := func(nemesis *plan.Nemesis, why string) {
		if i := slices.Index(m.nemeses, nemesis); i >= 0 {
			m.nemeses = slices.Delete(m.nemeses, i, i+1)
			m.skipped = append(m.skipped, tally.Skip{Kind: nemesis.Noun(), Why: why})
		}
	}
	if m.world != scenario.Local {
		skip(plan.Toxic, "it needs --on local")
	}
	if !batch.IsSimulated() {
		if err := vclock.Probe(); err != nil {
			for _, nemesis := range slices.Clone(m.nemeses) {
				if nemesis.Of[0].SetsWorkerClock {
					skip(nemesis, err.Error())
				}
			}
		}
	}
	for _, x := range m.refused(batch) {
		skip(x.nemesis, "these servers cannot have it with "+x.lock.name)
	}
	const eventsEachSecond = 10_000 // a test has many rounds, and several of them in memory
	m.settings.Spacing = m.spacing(min(mostEvents, eventsEachSecond*int(m.roundLength().Seconds())))
	m.fitSpacingTo(m.roundLength())
	return nil
}

func (m *random) describe(l *lock, s *tally.Setup) {
	if !l.target().FailsOver {
		s.NotApplicable = []string{tally.Split.Name}
	}
}

func (m *random) roundLength() time.Duration { return m.settings.RoundLength }

// roundTime is the part of --for that a round has.
func (m *random) roundTime() time.Duration { return m.settings.For / time.Duration(m.settings.Rounds) }

func (m *random) duration(runner.Batch) time.Duration {
	_, rounds := m.settings.Share(m.shard)
	return m.roundTime() * time.Duration(rounds)
}

// randomJobs returns the runs of a round, counted from 1. Each guard gets other faults, so that its runs add evidence.
func (m *random) randomJobs(number int) []*job {
	s := m.settings
	jobs := m.jobsOf(round{number: number, length: s.RoundLength, isRandom: true})
	for _, j := range jobs {
		j.round.drawn = m.swarm(s, j.guard).Config(number-1).Specs(m.machinesOf(j.lock), j.lock.target())
	}
	return jobs
}

func (m *random) play(ctx context.Context, t *test) error {
	play := m.playOnServers
	if t.batch.IsSimulated() {
		play = m.simulate
	}
	if err := t.beginShard(); err != nil {
		return err
	}
	if err := play(ctx, t); err != nil {
		return err
	}
	return t.result.chooseEvidence(ctx, t.batch)
}

// playOnServers starts no round that would end after --for.
func (m *random) playOnServers(ctx context.Context, t *test) error {
	began := time.Now()
	before, rounds := m.settings.Share(m.shard)
	for done := 0; done < rounds && ctx.Err() == nil; done++ {
		if done > 0 && time.Since(began)*time.Duration(done+1)/time.Duration(done) > m.duration(t.batch) {
			break
		}
		if err := t.playRound(ctx, m.randomJobs(before+done+1)); err != nil {
			return err
		}
	}
	return nil
}

// simulate plays a round on each processor, in memory. It repeats only the runs that the answer needs on disk.
func (m *random) simulate(ctx context.Context, t *test) error {
	batch := t.batch
	before, rounds := m.settings.Share(m.shard)
	sum := &orderedSum{test: t, roundTime: m.roundTime(), early: map[int][]*job{}}
	return eachNumber(ctx, batch.Jobs, rounds, func(i int) error {
		number := before + 1 + i
		jobs := m.randomJobs(number)
		for _, j := range jobs {
			if ctx.Err() != nil { // a part of a round would favour the first locks
				return nil
			}
			if err := m.assignQuickly(j); err != nil {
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
		return errors.Join(err, sum.save(len(kept)))
	})
}

// orderedSum adds rounds to the rows in the order of their numbers, so that the result does not depend on the machine.
type orderedSum struct {
	test      *test
	roundTime time.Duration

	mu      sync.Mutex
	early   map[int][]*job // the rounds that have ended before an earlier one
	unsaved int            // the runs to which a row refers, and that are not on disk yet
	saved   time.Time
}

// add takes a round that has ended. It returns the jobs to which a row now refers.
func (s *orderedSum) add(number int, jobs []*job) (kept []*job) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.test
	s.early[number] = jobs
	for s.early[t.played+1] != nil {
		t.played++
		t.result.counts.Rounds++
		for _, j := range s.early[t.played] {
			if t.add(j) {
				kept = append(kept, j)
			}
		}
		delete(s.early, t.played)
	}
	s.unsaved += len(kept)
	t.meter.follow(t.result.counts, nil, s.roundTime)
	return kept
}

// save notes that some runs are on disk. It saves the counts every few seconds, if all their runs are.
func (s *orderedSum) save(runs int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unsaved -= runs
	if s.unsaved > 0 || s.test.result.counts.Rounds == 0 || time.Since(s.saved) < 3*time.Second {
		return nil
	}
	s.saved = time.Now()
	return s.test.result.saveSoFar()
}

// assignQuickly leaves the faults out of the scenario's file. To write and read them takes a third as long as their run.
func (m *random) assignQuickly(j *job) error {
	s := m.unsaved(j.lock, j.round, roundName, []string{j.guard})
	s.Faults = nil
	s, err := deployment.AsSaved(s)
	if err != nil {
		return err
	}
	s.Faults = j.round.drawn
	j.assign(s, j.round.number)
	return nil
}

// repeatOnDisk saves a simulated job with its page.
func (j *job) repeatOnDisk(ctx context.Context, batch runner.Batch) (err error) {
	if j.scenario, err = deployment.AsSaved(j.scenario); err != nil {
		return err
	}
	return errors.Join(runAndCheck(ctx, batch, []*job{j}), j.savePage(batch.Dir))
}

// simulate runs a job in memory, and sets its counts. With the same seed, repeatOnDisk records the same history. It
// returns only an error that ends the test.
func (j *job) simulate(batch runner.Batch) error {
	h, seed := spare.History(), batch.Seed+int64(j.round.number)-1
	run := runner.Run{Name: j.key.String(), World: batch.WorldName, Scenario: j.scenario, Guard: j.key.Guard, Seed: seed, Keep: h}
	err := run.Thin().DoIn(batch.Around, batch.World, io.Discard)
	if errors.Is(err, standstill.Err) {
		return fmt.Errorf("%s, round %d of --seed %d: %w", j.lock.name, j.round.number, batch.Seed, errors.Unwrap(err))
	}
	defer spare.Return(h)
	if err == nil {
		err = j.countHistory(h, nil)
	}
	if err != nil {
		j.counts = &tally.Counts{Error: &tally.Problem{Words: err.Error(), Run: j.path()}}
	}
	return nil
}
