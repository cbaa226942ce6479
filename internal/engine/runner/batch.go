package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/sys/standstill"
	"lockchaos/internal/text/program"
)

// Batch is one call of chaos run: many runs, some of them in parallel.
type Batch struct {
	World     World
	WorldName string
	// Around, if set, wraps each run. The simulation uses it to run each one in a bubble of virtual
	// time. Code in the bubble must not use a context from outside.
	Around func(func())
	// WorldFlags follow the world's name in the command that repeats a run.
	WorldFlags string
	Scenarios  []*scenario.Scenario
	Guards     []string // run only these guards; empty means all guards of a scenario
	// Suite is the name of the suite. Canary is a scenario in which the lock must fail, to prove that
	// the checker finds violations. It runs first, with its only guard. Both are absent outside a
	// suite.
	Suite  string
	Canary *scenario.Scenario
	// TrialsOf overrides Trials for some scenarios, by name.
	TrialsOf map[string]int
	Trials   int
	// Shard is the part of the runs to do; nil means all. Each shard also runs the canary.
	Shard    *results.Shard
	Jobs     int // maximum number of runs at a time
	Seed     int64
	Dir      string // the runs are saved here, see results.NewBatch
	Machine  results.Machine
	Progress Progress
	// EndEarly, when it is closed, ends the work of the hosts on real servers. Unlike after the end of the context,
	// each run then reads its resource, so its history is complete.
	EndEarly <-chan struct{}
	// Throttle, if set, may keep the runs of a round below Jobs.
	Throttle *Throttle

	gauge     *gauge                  // nil in the simulation
	stop      context.CancelCauseFunc // ends the batch
	exclusive *sync.RWMutex           // a repeated try locks this for writing, so that no other run disturbs the try
	keepBelow int                     // see results.JudgeAndKeep
}

// Progress receives the progress of a batch. Its methods may be called concurrently.
type Progress interface {
	Planned(runs int)
	Started(k results.Key)
	// Finished reports the result of a try. If a.Replaced is set, another try of the run follows.
	Finished(a *results.Assessment, took time.Duration)
	// Dropped reports a run that was interrupted.
	Dropped(k results.Key)
}

// InterruptedError returns the error of a batch that ctx interrupted before its first run.
func (b Batch) InterruptedError(ctx context.Context) error {
	return cutShort(ctx, 0, len(b.ownRuns(b.plan()))-b.uncounted())
}

func cutShort(ctx context.Context, done, planned int) error {
	return fmt.Errorf("%w: %d of %d runs done", context.Cause(ctx), done, planned)
}

// Run does all runs. It returns the assessments in the order of the plan. A failed run is an
// assessment with an error. An error of Run itself means that the batch is not complete.
func (b Batch) Run(ctx context.Context) ([]*results.Assessment, error) {
	all := b.plan()
	if len(all) == 0 {
		return nil, ErrNothing
	}
	if err := b.savePlan(all); err != nil {
		return nil, err
	}
	plan := b.ownRuns(all)
	b.Progress.Planned(len(plan) - b.uncounted())
	ctx, b.stop = context.WithCancelCause(ctx)
	defer b.stop(nil)
	b.prepareTries(ctx)

	out := make([][]*results.Assessment, len(plan))
	concurrent.Numbers(ctx, b.Jobs, len(plan), func(i int) {
		b := b
		if plan[i].canary && b.uncounted() > 0 {
			b.Progress = NoProgress{}
		}
		b.Progress.Started(plan[i].key)
		out[i] = b.tries(ctx, plan[i])
	})
	return b.finish(ctx, slices.Concat(out...), len(plan))
}

// prepareTries must precede tries. On real servers, it measures the load of the machine until ctx ends.
func (b *Batch) prepareTries(ctx context.Context) {
	b.exclusive = new(sync.RWMutex)
	if !b.IsSimulated() {
		b.gauge = measure(ctx)
	}
}

// finish saves the trust and the summary of a batch. tries has nil for each interrupted try.
func (b Batch) finish(ctx context.Context, tries []*results.Assessment, planned int) ([]*results.Assessment, error) {
	done := slices.DeleteFunc(tries, func(a *results.Assessment) bool { return a == nil })
	whole := len(results.NotReplaced(done))
	var cut error
	if ctx.Err() != nil {
		counted := whole
		if slices.ContainsFunc(done, func(a *results.Assessment) bool { return a.Canary }) {
			counted -= b.uncounted()
		}
		cut = cutShort(ctx, counted, planned-b.uncounted())
	}
	if whole < planned { // the saved results must not look complete
		results.Incomplete(done, cut.Error())
	}
	err := results.SaveTrust(done)
	sum := results.Summarise(b.Suite, b.WorldName, b.LeftOut(), done)
	if sum.Shard = b.Shard; cut != nil {
		sum.ExitCode = results.ExitInterrupted
		if len(done) == 0 { // otherwise Incomplete has added this doubt to each run
			sum.Doubts = []string{cut.Error()}
		}
	}
	return done, errors.Join(cut, err, results.Save(b.Dir, results.SummaryFile, sum))
}

// NoProgress reports no progress.
type NoProgress struct{}

func (NoProgress) Planned(int)                                 {}
func (NoProgress) Started(results.Key)                         {}
func (NoProgress) Finished(*results.Assessment, time.Duration) {}
func (NoProgress) Dropped(results.Key)                         {}

// tries does one run, and repeats it while the machine disturbs it. It repeats disturbed runs
// whether they are safe or violated. Otherwise the rate of violated runs would be wrong. The last
// assessment is nil if ctx interrupted the run.
func (b Batch) tries(ctx context.Context, p plannedRun) []*results.Assessment {
	var all []*results.Assessment
	begin, end := b.exclusive.RLock, b.exclusive.RUnlock
	for {
		begin()
		start := time.Now()
		a := b.play(ctx, p)()
		end()
		all = append(all, a)
		if a == nil {
			b.Progress.Dropped(p.key.First())
			return all
		}
		b.Progress.Finished(a, time.Since(start))
		if !a.Replaced {
			return all
		}
		p.key = p.key.Next()
		begin, end = b.exclusive.Lock, b.exclusive.Unlock
	}
}

// play prepares and runs one try. The caller decides when it is judged. judge returns nil if ctx interrupted the run,
// because the errors of such a run mean nothing.
func (b Batch) play(ctx context.Context, p plannedRun) (judge func() *results.Assessment) {
	if ctx.Err() != nil {
		return func() *results.Assessment { return nil }
	}
	dir, m, err := b.prepare(&p)
	if err != nil {
		return func() *results.Assessment { return b.failed(p, err) }
	}
	broken := b.record(ctx, dir, p)
	isRefused := errors.Is(broken, ErrCommand) && (p.spares == nil || !p.spares(p.key))
	if errors.Is(broken, standstill.Err) || isRefused && b.allUse(p.scenario.Lock.Command) {
		b.stop(broken)
	}
	ended := time.Now()
	m.Ended = &ended
	if broken != nil {
		m.Error, m.Dropped = broken.Error(), ctx.Err() != nil
	}
	unsaved := results.Save(dir, results.ManifestFile, m)
	return func() *results.Assessment {
		defer history.Pack(filepath.Join(dir, results.HistoryFile)) // if this fails, the history stays uncompressed
		if unsaved != nil {
			return b.failed(p, errors.Join(broken, unsaved))
		}
		if m.Dropped {
			return nil
		}
		a, err := b.judge(dir, m, p)
		if a == nil {
			return b.failed(p, errors.Join(broken, err))
		}
		return a
	}
}

// allUse reports whether all scenarios use this host command. If the command does not work, the rest of
// the batch cannot succeed.
func (b Batch) allUse(command []string) bool {
	return !slices.ContainsFunc(b.Scenarios, func(s *scenario.Scenario) bool { return !slices.Equal(s.Lock.Command, command) })
}

// failed returns the assessment of a run that could not be completed.
func (b Batch) failed(p plannedRun, err error) *results.Assessment {
	return &results.Assessment{Key: p.key, World: b.WorldName, System: p.scenario.Lock.System, Suite: b.Suite, Canary: p.canary, Error: err.Error()}
}

// prepare draws the random parts of the scenario, adapts the times to the machine, and saves the
// scenario and the manifest.
func (b Batch) prepare(p *plannedRun) (dir string, m *results.Manifest, err error) {
	drawn, err := p.original.Drawn(b.seed(p.key))
	if err != nil {
		return "", nil, err
	}
	if drawn != p.original {
		p.scenario = drawn
		if p.key.Control {
			p.scenario = drawn.WithoutFaults()
		}
	}
	if !p.inRound {
		p.stretch = b.gauge.stretch(p.scenario, p.key.Try)
	}
	p.scenario = p.scenario.Stretched(p.stretch)
	if dir, err = results.Create(b.Dir, p.key); err != nil {
		return "", nil, err
	}
	if m, err = b.manifest(*p); err != nil {
		return "", nil, err
	}
	if len(p.scenario.Lock.Command) > 0 {
		m.SetFolder(dir)
	}
	if err := errors.Join(results.SaveBytes(dir, results.ScenarioFile, p.scenario.Source), results.Save(dir, results.ManifestFile, m)); err != nil {
		return "", nil, fmt.Errorf("write the run's files: %w", err)
	}
	return dir, m, nil
}

// judge judges the saved history. A try that the machine disturbed is marked as replaced, unless no
// further try is allowed.
func (b Batch) judge(dir string, m *results.Manifest, p plannedRun) (*results.Assessment, error) {
	a, err := results.JudgeAndKeep(dir, b.keepBelow)
	if a == nil || a.Error != "" || !a.Disturbed() || m.Key.Try == maxTries || p.inRound {
		return a, err
	}
	if err := replace(a, m); err != nil {
		return nil, err
	}
	return a, nil
}

// replace saves that another try replaces this one.
func replace(a *results.Assessment, m *results.Manifest) error {
	m.Replaced = true
	a.Replace()
	return errors.Join(results.Save(a.Dir, results.ManifestFile, m), a.SaveVerdict())
}

// maxTries is the maximum number of tries of one run on a machine that disturbs it.
const maxTries = 5

// record writes the history of one run.
func (b Batch) record(ctx context.Context, dir string, p plannedRun) (err error) {
	f, err := os.Create(filepath.Join(dir, results.HistoryFile))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	workDir, err := filepath.Abs(".")
	if err != nil {
		return err
	}
	r := Run{
		Name: p.key.String(), World: b.WorldName, Scenario: p.scenario, Stretch: p.stretch, Guard: p.key.Guard, Seed: b.seed(p.key),
		Dir: workDir, Logs: filepath.Join(dir, results.LogsDir),
	}
	defer os.Remove(r.Logs) // this removes the directory only if it is empty
	if b.Around == nil {
		r.endEarly, r.Ticket = b.EndEarly, p.ticket
		return r.Do(ctx, b.World, f)
	}
	return r.DoIn(b.Around, b.World, untilDone{ctx, f})
}

// untilDone is a writer that fails after its context has ended. Code in virtual time cannot watch a
// context from outside, but a run ends as soon as its history cannot be written.
type untilDone struct {
	ctx context.Context
	to  io.Writer
}

func (u untilDone) Write(p []byte) (int, error) {
	if u.ctx.Err() != nil {
		return 0, context.Cause(u.ctx)
	}
	return u.to.Write(p)
}

func (b Batch) seed(k results.Key) int64 { return b.Seed + int64(k.Trial) - 1 }

func (b Batch) manifest(p plannedRun) (*results.Manifest, error) {
	options, err := p.scenario.JSON()
	if err != nil {
		return nil, fmt.Errorf("options of %s: %w", p.key, err)
	}
	machine := b.Machine
	machine.Services = nil
	if kind := p.scenario.Lock.Topology().Service; b.Machine.Services[kind] != "" {
		machine.Services = map[string]string{kind: b.Machine.Services[kind]}
	}
	if len(p.scenario.Clocks()) == 0 {
		machine.Clock = ""
	}
	return &results.Manifest{
		Version: results.ManifestVersion, Run: filepath.Join(filepath.Base(b.Dir), p.key.Path()), Key: p.key,
		World: b.WorldName, Seed: b.seed(p.key), Started: time.Now(), Repeat: b.repeat(p), Lock: p.original.ReplacementLock,
		Suite: b.Suite, Canary: p.canary, Stretch: p.stretch, Spoilt: max(0, p.key.Try-1),
		System: p.scenario.Lock.System, Client: lockClient(p.scenario), Options: options, LockOptions: lockOptions(p.scenario),
		Expect: p.original.Expected(p.key.Guard, p.key.Control), Machine: machine,
	}, nil
}

// lockClient names the Redis client of a built-in lock system. Saved runs never use the thin client.
func lockClient(s *scenario.Scenario) string {
	if sys, err := locks.Find(s.Lock.System); err != nil || sys.Service != "" {
		return ""
	}
	return "go-redis " + redis.Version()
}

// lockOptions returns the effective options of a built-in lock system.
func lockOptions(s *scenario.Scenario) map[string]any {
	sys, err := locks.Find(s.Lock.System)
	if err != nil { // an external host is not in the list of systems
		return nil
	}
	return s.Lock.Effective(sys)
}

// repeat returns the command that does this run again.
func (b Batch) repeat(p plannedRun) string {
	s := *p.original
	if s.File == "" { // a generated scenario exists only as the copy in the directory of its run
		s.File = filepath.Join(b.Dir, p.key.Path(), results.ScenarioFile)
	}
	return repeat(&s, strings.TrimSpace(b.WorldName+" "+b.WorldFlags), p.key.Guard, b.seed(p.key))
}

func repeat(s *scenario.Scenario, world, guard string, seed int64) string {
	name := cmp.Or(s.OriginalName, s.Name)
	if !strings.HasPrefix(s.File, scenario.CataloguePrefix) {
		name = s.File
	}
	cmd := fmt.Sprintf("%s run %s --on %s --guard %s", program.Name(), program.Quote(name), world, guard)
	if seed != experiment.DefaultSeed {
		cmd += fmt.Sprintf(" --seed %d", seed)
	}
	if s.ReplacementLock != "" {
		cmd += " --lock " + program.Quote(s.ReplacementLock)
	}
	return cmd
}

// ScenarioOfCommand returns the scenario or file in a command that repeats a run.
func ScenarioOfCommand(cmd string) string { return program.ParseCall(cmd).Word(2) }

// IsSimulated reports whether the runs are in virtual time.
func (b Batch) IsSimulated() bool { return b.WorldName == scenario.Simulation }
