package runner

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/sys/standstill"
)

// Shrinker looks for the smallest fault schedule that still reproduces one finding. It runs smaller
// and smaller schedules in the simulation. Each schedule is converted to a scenario file before it
// runs, so the result can always be saved.
type Shrinker struct {
	Bubble func(func())
	World  World
	Guard  string
	// Seed is the seed of the first run. A smaller schedule shifts all later random draws, so it
	// may need another seed for the same finding. Each schedule is tried with up to Seeds seeds.
	Seed   int64
	Seeds  int
	Kind   string // the kind of the finding, with or without a cause: double-grant/state-loss, double-grant
	Budget int    // maximum number of runs
	// Incidents, if set, names what a run shows. Kind is then one of these, and no finding.
	Incidents func(*history.History, *scenario.Scenario) ([]results.Incident, error)
	// Tried is called after each schedule, with the number of runs and the smallest schedule so
	// far.
	Tried func(runs int, best *scenario.Scenario)

	ctx  context.Context
	stop context.CancelCauseFunc
	// firstKinds has the safety findings of the first run. A schedule with other safety findings fails
	// for another reason, even if the damage is the same.
	firstKinds        map[string]bool
	foundAt           time.Duration // time of the finding in the first run
	allowInconclusive bool          // the first run was inconclusive
	seed              int64
	last              Seed
	incidents         []SeedFinding // of last
	// failed has the hashes of scenario files that did not reproduce the finding with any seed. The
	// search often produces the same file again.
	failed map[[sha256.Size]byte]bool
	best   *scenario.Scenario // the smallest schedule so far

	mu    sync.Mutex
	runs  int
	found Shrunk
}

// Shrunk is the result of a Shrinker.
type Shrunk struct {
	// Scenario has the smallest schedule. It is nil if nothing could be removed.
	Scenario *scenario.Scenario
	Seed     int64
	Runs     int

	guard, kind string
	result      Seed
}

// ErrNotReproduced means that the first schedule does not reproduce the finding.
var ErrNotReproduced = errors.New("the run does not have this finding")

// Shrink searches until it finds nothing smaller, the budget is spent, or ctx ends. If ctx ended, it
// returns the cause. Found returns the result.
func (k *Shrinker) Shrink(ctx context.Context, s *scenario.Scenario) error {
	ctx, k.stop = context.WithCancelCause(ctx)
	defer k.stop(nil)
	k.ctx, k.seed, k.allowInconclusive, k.failed = ctx, k.Seed, true, map[[sha256.Size]byte]bool{}
	first, err := k.renamed(s)
	if err != nil {
		return err
	}
	if !k.reproducesWith(first, k.Seed) {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		return fmt.Errorf("%w: %s", ErrNotReproduced, k.Kind)
	}
	k.allowInconclusive, k.firstKinds = k.last.Outcome == checker.Inconclusive, safety(k.last)
	shown := k.shownBy(k.last)
	k.foundAt = shown[slices.IndexFunc(shown, k.wanted)].at
	k.best = first
	k.withoutTimeLimit()
	k.smallerCrowd()
	k.oneFault()
	k.smallerCrowd()
	k.smallest()
	k.rounder()
	k.plainSeed()
	return context.Cause(ctx)
}

// Found returns the smallest schedule so far. It may be called while Shrink runs.
func (k *Shrinker) Found() Shrunk {
	k.mu.Lock()
	defer k.mu.Unlock()
	f := k.found
	f.Runs, f.guard, f.kind = k.runs, k.Guard, k.Kind
	return f
}

// File returns the schedule as a scenario with its own file. The file expects the outcome and the
// findings of the last run, so running the file again gives the expected result.
func (f Shrunk) File() (*scenario.Scenario, error) {
	e := scenario.Expect{Outcome: string(f.result.Outcome)}
	for _, finding := range f.result.Findings {
		if !slices.Contains(e.Findings, finding.Kind) {
			e.Findings = append(e.Findings, finding.Kind)
		}
	}
	return f.Scenario.WithGuard(f.guard, e, fmt.Sprintf("shrunk for %s; run it with: chaos run FILE --on sim --seed %d", f.kind, f.Seed))
}

// shrunkSuffix is added to the name of a shrunk scenario.
const shrunkSuffix = "-shrunk"

// renamed returns the first schedule with a new scenario name. With the old name, a report would put
// it into the same column as the original.
func (k *Shrinker) renamed(s *scenario.Scenario) (*scenario.Scenario, error) {
	c := *s
	if !strings.HasSuffix(s.Name, shrunkSuffix) {
		c.Name = s.Name + shrunkSuffix
	}
	if c.Name != s.Name && s.MadeBy == "" { // a command may read the text that it wrote
		c.About = fmt.Sprintf("the part of %s that leads to %s", s.Name, k.Kind)
	}
	return k.file(c)
}

// file converts a scenario to a scenario file and parses it. It returns an error if a file cannot
// describe the scenario.
func (k *Shrinker) file(s scenario.Scenario) (*scenario.Scenario, error) {
	return s.WithGuard(k.Guard, scenario.Expect{Outcome: scenario.AnyOutcome}, "tried")
}

// mustStop reports whether to stop: the budget is spent, or ctx has ended.
func (k *Shrinker) mustStop() bool { return k.runs >= k.Budget || k.ctx.Err() != nil }

// reproduces runs a scenario and reports whether it has the finding. It tries the seed that worked
// last, and then the first few seeds.
func (k *Shrinker) reproduces(s *scenario.Scenario) bool {
	sum := sha256.Sum256(s.Source)
	if k.failed[sum] {
		return false
	}
	if k.reproducesWith(s, k.seed) {
		return true
	}
	for seed := range int64(k.Seeds - 1) {
		if seed+1 != k.seed && k.reproducesWith(s, seed+1) {
			k.seed = seed + 1
			return true
		}
	}
	if !k.mustStop() {
		k.failed[sum] = true
	}
	return false
}

func (k *Shrinker) reproducesWith(s *scenario.Scenario, seed int64) bool {
	if k.mustStop() {
		return false
	}
	k.incidents = nil
	k.last = runSeed(k.Bubble, k.World, s, k.Guard, seed, k.noteIncidents)
	if standstill.In(k.last.Error) {
		k.stop(errors.New(k.last.Error))
	}
	k.mu.Lock()
	k.runs++
	k.mu.Unlock()
	if k.last.Outcome == checker.Inconclusive && !k.allowInconclusive {
		return false // an inconclusive run proves nothing
	}
	return k.same(k.last)
}

func (k *Shrinker) noteIncidents(h *history.History, s *scenario.Scenario) {
	if k.Incidents == nil {
		return
	}
	all, _ := k.Incidents(h, s) // a run that cannot be judged shows nothing
	for _, x := range all {
		k.incidents = append(k.incidents, SeedFinding{Kind: x.Kind, at: x.To})
	}
}

func (k *Shrinker) shownBy(last Seed) []SeedFinding {
	if k.Incidents != nil {
		return k.incidents
	}
	return last.Findings
}

// same reports whether a run has the finding, and no safety finding that the first run did not have.
func (k *Shrinker) same(s Seed) bool {
	there := slices.ContainsFunc(k.shownBy(s), k.wanted)
	if k.firstKinds == nil { // this is the first run
		return there
	}
	for kind := range safety(s) {
		there = there && k.firstKinds[kind]
	}
	return there
}

// wanted reports whether a finding has the kind in k.Kind, which may leave out the cause.
func (k *Shrinker) wanted(f SeedFinding) bool { return scenario.Names(k.Kind, f.Kind) }

func id(f SeedFinding) string {
	name, _, _ := strings.Cut(f.Kind, "/")
	return name
}

// safety returns the kinds of the safety findings of a run, with their causes.
func safety(s Seed) map[string]bool {
	kinds := map[string]bool{}
	for _, f := range s.Findings {
		if checker.Safety(id(f)) {
			kinds[f.Kind] = true
		}
	}
	return kinds
}

// tryKeep accepts a smaller scenario if a file can describe it and it still reproduces the finding.
// It reports whether it accepted the scenario.
func (k *Shrinker) tryKeep(s scenario.Scenario) bool {
	if k.mustStop() {
		return false
	}
	c, err := k.file(s)
	smaller := err == nil && k.reproduces(c)
	if smaller {
		k.accept(c)
	}
	if k.Tried != nil {
		k.Tried(k.runs, k.best)
	}
	return smaller
}

// accept stores s as the smallest schedule so far. s must be the scenario that ran last.
func (k *Shrinker) accept(s *scenario.Scenario) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.best = s
	k.found = Shrunk{Scenario: s, Seed: k.last.Seed, result: k.last}
}
