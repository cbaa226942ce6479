// Package hammer is the command chaos hammer. Workers increment a counter, or run another workload, under each of
// several locks. All locks get the same faults, and the package counts what went wrong. Start to read at
// experiment.go.
//
// Rank: the experiment (see docs/architecture.md).
package hammer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"runtime"
	"slices"
	"time"

	"lockchaos/hammer/internal/answer"
	"lockchaos/hammer/internal/plan"
	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/column"
	"lockchaos/internal/input"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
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
	result   *tally.Result
	workload workload.Workload
	guards   []string
	kinds    []*plan.Kind
	times    plan.Times
	whole    bool     // the call is one round, however long
	staging  *Staging // nil on servers of ours
	servers  column.Settings
	columns  []*column.Column
	subjects []*subject
	samples  []*scenario.Scenario // see Batch
}

// Plan checks the options. Its errors are the user's.
func Plan(o Options) (*Call, error) {
	s, err := o.settings()
	if err != nil {
		return nil, err
	}
	c := &Call{guards: o.Guards, staging: o.Staging}
	c.workload, _ = workloads.Find(s.Workload) // settings has checked it
	c.kinds, err = o.kinds()
	if err := cmp.Or(err, o.checkGuards(c.workload)); err != nil {
		return nil, err
	}
	if c.columns, err = o.columns(&s); err != nil {
		return nil, err
	}
	accepted, err := o.accepted()
	if err != nil {
		return nil, err
	}
	if c.staging != nil {
		err = c.fitToStaging(&s)
	}
	if err := cmp.Or(err, c.dropKindsWithoutTarget()); err != nil {
		return nil, err
	}
	c.servers = o.servers(s)
	c.times = timesOf(c.columns, s)
	c.result = &tally.Result{
		Version: tally.Version, Method: tally.Method, Command: o.Command, World: o.World, Started: time.Now(), Settings: s, Accept: accepted,
	}
	if c.staging != nil {
		c.result.Staging = &tally.Staging{Address: c.staging.Address, Rate: c.staging.Rate}
	}
	if s.For == 0 {
		c.whole = true
		c.result.Settings.For = c.defaultLength()
	}
	for _, l := range c.columns {
		if err := c.addSubject(&subject{Column: l}, o); err != nil {
			return nil, err
		}
	}
	if len(c.kinds) > 0 && len(c.plannedKinds()) == 0 {
		return nil, input.BadValue("for", "%s: too short for %s. Expected at least %s", s.For, tally.One(c.kinds[0].Noun), plan.Needs(c.kinds[:1], c.times))
	}
	return c, nil
}

// dropKindsWithoutTarget leaves out each kind that applies to none of the locks.
func (c *Call) dropKindsWithoutTarget() error {
	asked := slices.Clone(c.kinds)
	c.kinds = slices.DeleteFunc(c.kinds, func(k *plan.Kind) bool {
		return !slices.ContainsFunc(c.columns, func(l *column.Column) bool { return k.AppliesTo(targetOf(l)) })
	})
	if len(asked) > 0 && len(c.kinds) == 0 {
		return input.BadValue("faults", "%s: it needs %s", asked[0].Name, asked[0].Needs())
	}
	for _, l := range c.columns {
		if c.hasOnlyMoves() && !l.System.OneAddress { // it would have no run
			return input.BadValue("faults", "%s: it needs %s. The lock %s has none", c.kinds[0].Name, c.kinds[0].Needs(), l.Text)
		}
	}
	return nil
}

func (c *Call) addSubject(l *subject, o Options) error {
	if o.CheckHost != nil {
		if err := o.CheckHost(l.Command); err != nil {
			return err
		}
	}
	c.subjects = append(c.subjects, l)
	if l.Theirs != nil {
		c.result.RedisSettings = append(c.result.RedisSettings, l.SettingsTaken()...)
	}
	if err := c.setRows(l, l.Fenced || l.External()); err != nil { // Run finds out whether an external lock has tokens
		return err
	}
	s, err := c.scenario(l.Column, withoutFaults, round{}, l.guards())
	if err != nil {
		return err
	}
	if !s.RunsOn(o.World) {
		return fmt.Errorf("the lock %s cannot run with --on %s: use --on local", l.Label(), o.World)
	}
	c.samples = append(c.samples, s)
	for _, k := range c.kinds {
		one := round{faults: []plan.Fault{{Kind: k, Size: c.times.TTL}}}
		if k.Moves {
			one = c.moveRound(k, 1)
		}
		if s, err := c.scenario(l.Column, k.Name, one, l.guards()[:1]); err == nil { // otherwise its servers lack this fault
			c.samples = append(c.samples, s)
		}
	}
	return nil
}

// withoutFaults is the name of the sample that has no fault.
const withoutFaults = "no-fault"

// plannedKinds returns the kinds for which the call has time.
func (c *Call) plannedKinds() (kinds []*plan.Kind) {
	for r := range c.rounds {
		for _, f := range r.faults {
			if !slices.Contains(kinds, f.Kind) {
				kinds = append(kinds, f.Kind)
			}
		}
		if len(kinds) == len(c.kinds) {
			break
		}
	}
	return kinds
}

// Batch returns a sample scenario for each lock and each kind of fault. The caller adds their world and their
// directory, and removes the samples that this world cannot run. Without one that is named in needed,
// its lock is left out.
func (c *Call) Batch() (batch runner.Batch, needed []string) {
	for _, l := range c.subjects {
		needed = append(needed, l.Name+"/"+withoutFaults)
	}
	const workersPerProcessor = 40 // they mostly wait
	processors := max(2, runtime.NumCPU())
	jobs := max(1, min(3*processors, workersPerProcessor*processors/c.result.Settings.Workers))
	if c.staging != nil { // all runs must see the user's failover
		jobs = len(c.result.Rows)
	}
	return runner.Batch{WorldName: c.result.World, Scenarios: c.samples, Trials: 1, Jobs: min(jobs, len(c.result.Rows)), Seed: c.result.Settings.Seed}, needed
}

// Write writes the result in the format terminal, html, markdown or json. dir is the folder of the call as
// the reader sees it, or "" for a page without links. columns is the width of a terminal, or 0.
func (c *Call) Write(w io.Writer, format, dir string, columns int) error {
	switch format {
	case "terminal":
		return answer.Terminal(w, c.result, dir, columns)
	case "html":
		return answer.HTML(w, c.result, dir)
	case "markdown":
		return answer.Markdown(w, c.result)
	case "json":
		return json.NewEncoder(w).Encode(c.result)
	}
	return fmt.Errorf("unknown format %q", format)
}

// Describe returns the hammer in the shape of all results, with a check for each lock and guard, and for each mistake.
func (c *Call) Describe() *results.Result { return c.result.Describe() }

// UnmarshalJSON reads File. Only Write and Describe work afterwards.
func (c *Call) UnmarshalJSON(text []byte) error {
	c.result = new(tally.Result)
	return c.result.UnmarshalJSON(text)
}
