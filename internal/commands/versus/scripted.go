package versus

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
	"lockchaos/workloads/workload"
)

// This file lets hammer run the scripted trials, which also measure the outages. It runs the locks alone, and has no year.

// The folders of the hammer for the columns, and of the one for the columns with all their remedies.
const (
	outagesDir  = "outages"
	remediesDir = "outages-with-remedies"
)

func planHammer(t *result.Table, locks, kinds []string) (*hammer.Plan, error) {
	s, e := t.Settings, experiment.For(experiment.Hammer)
	if s.TTL > hammer.LongestLease { // trials with another lease must not count beside those of the search
		return nil, fmt.Errorf("a lease above %s in its scripted trials", hammer.LongestLease)
	}
	e.Locks.Value, e.Faults.Value, e.Guards.Value = locks, kinds, []string{workload.None}
	e.World.Value, e.Workers.Value, e.Work.Value = t.World, s.Hosts, s.Work.String()
	e.Servers = s.OfColumns()
	e.DownAfter.Value = s.GivenDownAfter // hammer has a default of its own
	repeat := fmt.Sprintf("%s --work %s --workers %d --guard %s --faults %s", t.Call("hammer", locks...), s.Work, s.Hosts, workload.None, strings.Join(kinds, ","))
	return hammer.New(e, hammer.Caller{Repeat: repeat})
}

// planScripted returns nil if hammer does not take the settings, such as a lease of many minutes. The table then says so.
func planScripted(t *result.Table) *hammer.Plan {
	var locks, kinds []string
	isScripted := func(c *result.Cell) bool { // hammer refuses all faults if it cannot set the clock of a worker for one
		f := c.Row.Fault
		return slices.Contains(catalogue.All(), f) && (c.Skip == nil || !c.Skip.Impossible && !f.SetsWorkerClock)
	}
	for _, l := range t.Locks {
		if l.Has(isScripted) {
			locks = append(locks, l.Typed)
		}
	}
	for _, r := range t.Rows {
		if slices.ContainsFunc(r.Cells, isScripted) {
			kinds = append(kinds, r.Fault.Name)
		}
	}
	if kinds == nil {
		return nil
	}
	call, err := planHammer(t, locks, kinds)
	if err != nil {
		t.WhyNoOutages = err.Error()
	}
	return call
}

// samplesOf returns the scenarios by which a hammer asks a world what it can run. call may be nil.
func samplesOf(call *hammer.Plan) []*scenario.Scenario {
	if call == nil {
		return nil
	}
	batch, _ := call.Batch()
	return batch.Scenarios
}

// runHammer returns nil if the hammer has no cells. Its batch has only the samples that its world can run.
func (c *Comparison) runHammer(ctx context.Context, call *hammer.Plan, batch runner.Batch, dir string, progress io.Writer) (*hammer.Result, error) {
	own, _ := call.Batch()
	batch.Dir, batch.Progress = filepath.Join(c.Dir, dir), own.Progress
	batch.Suite, batch.Canary = "", nil
	if batch.IsSimulated() || own.Jobs < batch.Jobs {
		batch.Jobs = own.Jobs
	}
	if err := os.MkdirAll(batch.Dir, 0o755); err != nil {
		return nil, err
	}
	return call.Run(ctx, batch, progress, 0)
}

// runScripted returns the result of the scripted trials, or nil.
func (c *Comparison) runScripted(ctx context.Context, batch runner.Batch, progress io.Writer) (*hammer.Result, error) {
	if c.hammer == nil {
		return nil, nil
	}
	fmt.Fprintln(progress, "measuring the downtime with hammer")
	measured, err := c.runHammer(ctx, c.hammer, batch, outagesDir, progress)
	if _, isRefused := errors.AsType[*input.FlagError](err); isRefused {
		c.plan.Table.WhyNoOutages, err = err.Error(), nil
	}
	return measured, err
}

// count sums up the scripted trials, which may be nil, and the runs of the search.
func (c *Comparison) count(scripted *hammer.Result) {
	t := c.plan.Table
	t.Count(func(i int, l *result.Lock) {
		if scripted == nil || c.hammer.Name(l.Typed) == "" {
			return
		}
		name := c.hammer.Name(l.Typed)
		t.Trials.AddScripted(i, scripted, name, outagesDir)
		for _, cell := range l.Cells {
			cell.Hammer = scripted.Cell(name, cell.Row.Fault, outagesDir)
		}
	})
	t.Export()
}

// measureRemedies tries a dead server on each column with all its remedies, because those can cost more than they gain.
func (c *Comparison) measureRemedies(ctx context.Context, batch runner.Batch, progress io.Writer) error {
	t := c.plan.Table
	for _, l := range t.Locks {
		dies := l.Death()
		if l.Mended == "" || !l.IsUsers() || dies == nil || !dies.Hammer.IsMeasured() {
			continue
		}
		call, err := planHammer(t, []string{l.Mended}, []string{dies.Row.Fault.Name})
		if err != nil {
			return err
		}
		batch.Scenarios = samplesOf(call) // the world has run this fault on the same servers
		dir := path.Join(remediesDir, l.Name)
		measured, err := c.runHammer(ctx, call, batch, dir, progress)
		if err != nil || measured == nil {
			return err
		}
		l.MendedOutage = &result.Cell{Lock: l.Name, Answer: result.Unclear, Hammer: measured.Cell(call.Name(l.Mended), dies.Row.Fault, dir)}
	}
	return nil
}
