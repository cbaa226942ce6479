package hammer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"lockchaos/internal/commands/hammer/confirm"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/workloads/workload"
)

// searched is the mode of chaos versus. After the scripted trials, which measure the outages, it searches the worst
// case of each fault in the simulation, and confirms that case in the world of the test.
type searched struct {
	scripted
	ways    *search.Plan
	request request
	// whyUnscripted says which setting the scripted trials cannot have, such as a lease of many minutes.
	whyUnscripted string
}

// newSearch plans a search, and the scripted trials of its locks and faults if the settings allow them.
func newSearch(o request) (*Plan, error) {
	ways, err := search.New(o.Experiment)
	if err != nil {
		return nil, err
	}
	m := &searched{ways: ways, request: o}
	var locks, kinds []string
	isScripted := func(c *tally.WorstCase) bool { // a worker without its own clock would end all scripted trials
		return slices.Contains(catalogue.All(), c.Fault) && (c.Skip == nil || !c.Skip.Impossible && !c.Fault.SetsWorkerClock)
	}
	for _, l := range m.ways.Locks {
		if l.Has(isScripted) {
			locks = append(locks, l.Typed)
		}
	}
	for i, c := range m.ways.Locks[0].Cases {
		if slices.ContainsFunc(m.ways.Locks, func(l *tally.Search) bool { return isScripted(l.Cases[i]) }) {
			kinds = append(kinds, c.Fault.Name)
		}
	}
	s := m.ways.Settings
	m.Plan = &Plan{command: o.Repeat, world: m.ways.World, machine: ofThisMachine(), settings: tally.Settings{Workload: s.Workload, Workers: s.Hosts, TTL: s.TTL}}
	switch p, err := m.planTrials(locks, kinds); {
	case kinds == nil:
	case err != nil:
		m.whyUnscripted = err.Error()
	default:
		m.Plan = p
	}
	m.mode = m
	return m.Plan, nil
}

// Search returns the plan of the search, or nil in another mode.
func (p *Plan) Search() *search.Plan {
	if m, isSearched := p.mode.(*searched); isSearched {
		return m.ways
	}
	return nil
}

// planTrials plans scripted trials of the counter, with the lock alone.
func (m *searched) planTrials(locks, kinds []string) (*Plan, error) {
	if m.ways.Settings.TTL > longestInTable { // trials with another lease must not count beside those of the search
		return nil, fmt.Errorf("a lease above %s in its scripted trials", longestInTable)
	}
	e, asked := experiment.For(experiment.Hammer), m.request
	e.Locks.Value, e.Faults.Value, e.Guards.Value, e.World.Value = locks, kinds, []string{workload.None}, m.ways.World
	e.Servers, e.Workers, e.Work = asked.Servers, asked.Workers, asked.Work
	e.DownAfter.Value = e.DownAfter.Or(0) // the trials have a default of their own
	return New(e, asked.Caller)
}

// complete gives the batch the ways of the search. Their runs mostly wait for a lease to end, so a longer one allows
// more of them at once.
func (m *searched) complete(batch *runner.Batch) {
	batch.Scenarios = append(m.ways.Scenarios(), batch.Scenarios...)
	batch.Jobs = 6 * runtime.NumCPU()
	// The nodes of a cluster gossip all the time, and the adapter of a library may start a virtual machine.
	if slices.ContainsFunc(m.ways.Locks, func(l *tally.Search) bool { return l.System.Sharded || l.External() }) {
		batch.Jobs /= 2
	}
	if m.ways.Settings.TTL >= 8*time.Second {
		batch.Jobs *= 2
	}
}

func (m *searched) fit(batch runner.Batch) error {
	if m.kinds == nil {
		return nil
	}
	err := m.scripted.fit(batch)
	if _, isRefused := errors.AsType[*input.FlagError](err); isRefused {
		m.whyUnscripted, m.locks, m.kinds, err = err.Error(), nil, nil, nil
	}
	return err
}

// describe leaves the client to the list of the columns.
func (m *searched) describe(l *lock, s *tally.Setup) {
	m.scripted.describe(l, s)
	s.Client, s.Changed = "", ""
}

// forTrials returns the batch of the scripted trials.
func (m *searched) forTrials(batch runner.Batch) runner.Batch {
	batch.Suite, batch.Canary, batch.Jobs = "", nil, min(batch.Jobs, m.atOnce())
	return batch
}

func (m *searched) duration(batch runner.Batch) time.Duration {
	if m.kinds == nil {
		return 0
	}
	return m.scripted.duration(m.forTrials(batch))
}

func (m *searched) play(ctx context.Context, t *test) (err error) {
	batch := t.batch
	if batch.IsSimulated() {
		batch.Jobs = m.processors()
	}
	t.batch, t.result.WhyUnscripted = m.forTrials(batch), m.whyUnscripted
	if m.kinds != nil {
		err = m.scripted.play(ctx, t)
	}
	counts := t.result.counts
	counts.Rows = m.rowsOfAll(t)
	if err == nil {
		err = m.playWays(ctx, t, batch)
	} else {
		confirm.New(m.ways) // it counts each run as missing
	}
	counts.CountSearches()
	counts.CountScripted()
	for _, l := range counts.Locks() {
		if err == nil && ctx.Err() == nil {
			err = m.measureRemedies(ctx, t, l)
		}
	}
	return err
}

// rowsOfAll returns a row for each lock of the search, with its scripted trials if it had any.
func (m *searched) rowsOfAll(t *test) (rows []*tally.Row) {
	for _, s := range m.ways.Locks {
		row := &tally.Row{Guard: workload.None}
		if i := slices.IndexFunc(m.locks, func(l *lock) bool { return l.Text == s.Typed }); i >= 0 {
			row = t.counted(m.locks[i]).Rows[0]
		}
		row.Lock, row.Series, row.Search = s.Label(), s.Typed, s
		rows = append(rows, row)
	}
	return rows
}

// laterRounds is about how many times the guards and the repeats take the time of the first round of a search.
const laterRounds = 2

// expectedSearch is a first guess for the meter.
func (p *Plan) expectedSearch(batch runner.Batch) time.Duration {
	if p.Search() == nil {
		return 0
	}
	return guessOf(p.Search().Simulated()) + (1+laterRounds)*confirm.Length(p.Search(), batch)
}

func guessOf(cells []*search.Cell) time.Duration {
	return lists.Sum(cells, (*search.Cell).Guess) / time.Duration(runtime.GOMAXPROCS(0))
}

// simulate searches the cells that the simulation has.
func (m *searched) simulate(ctx context.Context, t *test) error {
	const step = "Searching for failures in the simulation."
	cells, bubble := m.ways.Simulated(), m.request.Bubble
	if t.batch.IsSimulated() {
		bubble = t.batch.Around
	}
	var mu sync.Mutex
	var done []*search.Cell
	show := func(ended ...*search.Cell) { // one search can take most of the time, so a percentage would mislead
		mu.Lock()
		defer mu.Unlock()
		done = append(done, ended...)
		t.meter.followSimulation(step, fmt.Sprintf("%d of %d searches done", len(done), len(cells)), guessOf(done), guessOf(cells))
	}
	show()
	return onAllProcessors(ctx, runtime.GOMAXPROCS(0), cells, func(c *search.Cell) error {
		defer show(c)
		return c.Simulate(ctx, bubble)
	})
}

// playWays searches in the simulation, and runs the chosen ways.
func (m *searched) playWays(ctx context.Context, t *test, batch runner.Batch) (err error) {
	planned, later := m.ways.Scenarios(), (1+laterRounds)*confirm.Length(m.ways, batch)
	t.meter.expectLater(later)
	unfinished := m.simulate(ctx, t)
	isRefused := func(s *scenario.Scenario) bool { // by the world
		isSame := func(other *scenario.Scenario) bool { return other.Name == s.Name }
		return slices.ContainsFunc(planned, isSame) && !slices.ContainsFunc(batch.Scenarios, isSame)
	}
	batch.Scenarios = slices.DeleteFunc(m.ways.Scenarios(), isRefused)
	rounds, r := confirm.New(m.ways), t.result
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	r.Searched, err = rounds.Run(ctx, batch, func(runs int, length time.Duration) {
		later = max(0, later-length)
		t.meter.expectLater(later)
		t.meter.followWait("Confirming the worst cases in "+plural.Count(runs, "run")+".", length)
	})
	if batch.IsSimulated() && !m.request.KeepRuns.Value && len(r.Searched) > 0 {
		var untrimmed error
		r.Searched, untrimmed = rounds.Trim(batch.Dir, r.Searched)
		err = errors.Join(err, untrimmed)
	}
	return cmp.Or(err, unfinished)
}

// measureRemedies lets a server of a user's lock die with all its remedies, because those can cost more than they gain.
func (m *searched) measureRemedies(ctx context.Context, t *test, l *tally.Lock) error {
	s, death := l.Search(), l.Death()
	if s.Mended == "" || !s.IsUsers() || death == nil {
		return nil
	}
	p, err := m.planTrials([]string{s.Mended}, []string{death.Name})
	if err != nil {
		return err
	}
	p.locks[0].Name = s.Name + "-with-remedies"
	batch, _ := p.Batch() // the world has run this fault on the same servers
	t.batch.Scenarios = batch.Scenarios
	if err := errors.Join(p.fitToWorld(t.batch), p.learnLocks(ctx, t.batch)); err != nil {
		return err
	}
	mended := &test{Plan: p, batch: t.batch, meter: t.meter, result: &Result{counts: p.emptyResult(), isExported: true}}
	err = p.mode.play(ctx, mended)
	s.MendedDeath = mended.counted(p.locks[0]).Cell(death)
	return err
}
