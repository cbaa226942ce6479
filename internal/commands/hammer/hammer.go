// Package hammer is the command chaos hammer. Workers increment a counter, or run another workload, under each of
// several locks. All locks get the same faults, and the package counts what went wrong. Start to read at
// experiment.go.
package hammer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/hammer/year"
	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report/versions"
	"lockchaos/internal/text/input"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// The folder of a hammer has it as JSON in File, and as HTML in Page.
const (
	File = tally.File
	Page = tally.Page
)

// NeverBack is the incident of a worker that never came back after a failover.
const NeverBack = tally.NeverBack

// Call is first a plan, and after Run also its result.
type Call struct {
	// Dir is the folder of the saved runs, which the commands of the page name. Run sets it.
	Dir string

	result   *tally.Result
	workload workload.Workload
	guards   []string
	kinds    []*plan.Kind
	nemeses  []*plan.Nemesis // of the random faults
	times    plan.Times
	locks    []*lock
	servers  column.Settings
	staging  *Staging // nil on servers of ours
	samples  []sample
	year     *yearPlan // nil if the call has none
	toPage   string    // the command that writes the page of a revised year

	machine     capacity
	jobs        int // as in Options
	saveFailure saveFailure
	// named has the kinds of fault that the user has chosen.
	named []string
	// keepsTTL is set if no round may have a longer lease. A user's own lock may have only the one that the user has named.
	keepsTTL bool
	// isOneCycle is set if the call has one shared round, however long. It keeps all its runs.
	isOneCycle bool
	played     int // rounds so far, including those for the faults of a stuck run
}

// Plan checks the options. Its errors are the user's.
func Plan(o Options) (*Call, error) {
	s, err := o.settings()
	if err != nil {
		return nil, err
	}
	if s.Cores, o.Assume, err = year.Cores(o.Assume); err != nil {
		return nil, err
	}
	c := &Call{guards: o.Guards, staging: o.Staging, saveFailure: o.SaveFailure, machine: ofThisMachine(), jobs: o.Jobs}
	c.workload, _ = workloads.Find(s.Workload) // settings has checked it
	if c.kinds, err = o.kinds(); err != nil {
		return nil, err
	}
	if err := o.checkGuards(c.workload); err != nil {
		return nil, err
	}
	if c.locks, err = o.locks(&s); err != nil {
		return nil, err
	}
	if !slices.Equal(o.Faults, Defaults().Faults) {
		c.named = o.Faults
	}
	namesMinority := slices.Contains(c.named, plan.MinorityRestart.Name) || slices.Contains(c.named, plan.MinorityClock.Name)
	for i, l := range c.locks {
		l.isBeside = i < o.Beside
		l.skipsMinority = l.System.Replicas > 0 && !namesMinority
		l.hasOwnTimeouts = o.TTL != 0 || o.DownAfter != 0 || l.Theirs != nil || strings.Contains(l.Text, "down_after=")
	}
	accepted, err := o.accepted()
	if err != nil {
		return nil, err
	}
	if err := c.fitToStaging(&s); err != nil {
		return nil, err
	}
	if err := c.dropKindsWithoutTarget(); err != nil {
		return nil, err
	}
	c.servers = o.servers(s)
	if c.year, err = c.planYear(o, s); err != nil {
		return nil, err
	}
	if err := c.fitWorkers(&s, o.World); err != nil {
		return nil, err
	}
	s.SideBySide = c.triesSideBySide(o, s)
	c.times, c.keepsTTL = timesOf(c.locks, s), o.TTL != 0 && slices.ContainsFunc(c.locks, (*lock).isUsers)
	if slices.Contains(c.kinds, plan.LaggingCrash) {
		s.LaggingTTL = c.laggingTTL()
	}
	if o.isRandom() {
		if err := c.planRandom(&s, o.World); err != nil {
			return nil, err
		}
	}
	c.result = &tally.Result{
		Version: tally.Version, Method: tally.Method, Command: o.Command, World: o.World, Started: time.Now(), Settings: s, Accept: accepted,
	}
	if c.staging != nil {
		c.result.Staging = &tally.Staging{Address: c.staging.Address, Rate: c.staging.Rate}
	}
	if s.For == 0 {
		c.isOneCycle = true
		c.result.Settings.For = c.defaultLength()
		c.result.Settings.FastForward = c.mayFastForward()
	}
	for _, l := range c.locks {
		if err := c.addLock(l, o); err != nil {
			return nil, err
		}
	}
	if shared := c.sharing(); len(shared) > 0 && !slices.Contains(c.plannedKinds(), shared[0]) {
		return nil, input.BadValue("for", "%s: too short for %s. Expected at least %s, or %s for all faults",
			s.For, tally.One(shared[0].Noun), plan.Needs(shared[:1], c.times), c.neededTime())
	}
	return c, nil
}

// laggingTTL outlasts a failover.
func (c *Call) laggingTTL() time.Duration {
	if c.keepsTTL {
		return c.times.TTL
	}
	return c.times.BeyondFailover().TTL
}

func (c *Call) hasTarget(k *plan.Kind) bool {
	return slices.ContainsFunc(c.locks, func(l *lock) bool { return k.AppliesTo(l.target()) })
}

// dropKindsWithoutTarget leaves out each kind that applies to none of the locks.
func (c *Call) dropKindsWithoutTarget() error {
	asked := c.kinds
	c.kinds = c.kindsWhere(c.hasTarget)
	if len(asked) > 0 && len(c.kinds) == 0 {
		return input.BadValue("faults", "%s: it needs %s", asked[0].Name, asked[0].Needs)
	}
	for _, l := range c.locks {
		hasRun := c.hasSharedRounds() || slices.ContainsFunc(c.kinds, func(k *plan.Kind) bool { return k.AppliesTo(l.target()) })
		if !hasRun {
			return input.BadValue("faults", "%s: it needs %s. The lock %s has none", c.kinds[0].Name, c.kinds[0].Needs, l.Text)
		}
	}
	return nil
}

func (c *Call) addLock(l *lock, o Options) error {
	if o.CheckHost != nil {
		if err := o.CheckHost(l.Command); err != nil {
			return err
		}
	}
	if l.Theirs != nil {
		c.result.RedisSettings = append(c.result.RedisSettings, l.SettingsTaken()...)
	}
	if err := c.setRows(l, l.Fenced || l.External()); err != nil { // Run finds out whether an external lock has tokens
		return err
	}
	s, err := c.addSamples(l)
	if err == nil && !s.RunsOn(o.World) {
		return fmt.Errorf("the lock %s cannot run with --on %s: use --on local", l.Label(), o.World)
	}
	return err
}

// Batch returns a sample scenario for each lock and each kind of fault. The caller adds their world and their
// directory, and removes the samples that this world cannot run. Without one that is named in needed,
// its lock is left out.
func (c *Call) Batch() (batch runner.Batch, needed []string) {
	batch = runner.Batch{WorldName: c.result.World, Trials: 1, Seed: c.result.Settings.Seed}
	for _, x := range c.samples {
		if x.scenario != nil {
			batch.Scenarios = append(batch.Scenarios, x.scenario)
		}
		if x.isAlone() {
			needed = append(needed, x.scenario.Name)
		}
	}
	const runsPerProcessor, workersPerProcessor = 5, 40 // they mostly wait
	processors := max(2, runtime.NumCPU())
	fit := max(1, min(runsPerProcessor*processors, workersPerProcessor*processors/c.result.Settings.Workers))
	batch.Jobs = min(fit, len(c.result.Rows))
	if c.staging != nil { // all runs must see the user's failover
		batch.Jobs = len(c.result.Rows)
	}
	if c.result.World == scenario.Simulation {
		batch.Jobs = c.processors()
	}
	return batch, needed
}

// Write writes the result in the format terminal, verbose, comment, markdown, html or json. dir is the folder of the
// call as the reader sees it, or "". columns is the width of a terminal, or 0.
func (c *Call) Write(w io.Writer, format, dir string, columns int) error {
	const widest = 80
	switch format {
	case "json":
		return json.NewEncoder(w).Encode(c.result)
	case "html":
		c.result.AddExhibits(cmp.Or(c.Dir, dir))
		page := answer.Page(c.result, cmp.Or(c.Dir, dir))
		page.IsAlone = true
		return page.HTML(w)
	case "terminal", "verbose":
		return answer.Of(c.result, filepath.Join(dir, Page), c.toPage).Write(w, format, min(cmp.Or(columns, widest), widest))
	}
	return answer.Review(c.result).Write(w, format, 0)
}

// Describe returns the hammer in the shape of all results, with a check for each lock and guard, and for each mistake.
func (c *Call) Describe() *results.Result {
	d := c.result.Describe()
	d.Decision = answer.Decision(c.result)
	d.Table = answer.Cells(c.result)
	d.Program = versions.Commit(c.result.Machine)
	return d
}

// UnmarshalJSON reads File. Only Write and Describe work afterwards.
func (c *Call) UnmarshalJSON(text []byte) error {
	c.result = new(tally.Result)
	return c.result.UnmarshalJSON(text)
}
