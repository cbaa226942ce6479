package confirm

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/versus/answer"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
)

// trial is a comparison that a test drives.
type trial struct {
	*Rounds
	*export.File
}

// planned returns a comparison with only some rows.
func planned(t *testing.T, s search.Settings, world, rows string, locks ...string) *trial {
	t.Helper()
	e := experiment.For(experiment.Versus)
	e.World, e.Locks.Value, e.Workers.Value, e.Seeds.Value = experiment.Given(world), locks, s.Hosts, s.Seeds
	e.Workload.Value, e.Work.Value, e.Persistence.Value = s.Workload, s.Work.String(), s.Persistence
	e.TTL.Value, e.DownAfter.Value, e.DownAfter.Given = s.TTL, s.DownAfter, s.GivenDownAfter != 0
	ids := strings.Fields(rows)
	e.Faults.Value = slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return id == search.NoFault })
	p, err := search.New(e)
	if err != nil { // --faults refuses a row that the locks lack
		e.Faults.Value = nil
		p, err = search.New(e)
	}
	if err != nil {
		t.Fatal(err)
	}
	isOther := func(c *tally.WorstCase) bool { return !slices.Contains(ids, c.Fault.Stored()) }
	p.Cells = slices.DeleteFunc(p.Cells, func(c *search.Cell) bool { return isOther(c.WorstCase) })
	for _, l := range p.Locks {
		l.Cases = slices.DeleteFunc(l.Cases, isOther)
	}
	return &trial{New(p), export.New(p)}
}

// drive does the runs of a table in the simulation. meddle gets all tries before each round.
func drive(t *testing.T, table *trial, meddle func([]*results.Assessment)) []*results.Assessment {
	t.Helper()
	runs, err := runner.Batch{
		World: runner.Simulated, WorldName: scenario.Simulation, Around: func(f func()) { vtime.Bubble(t, f) },
		Scenarios: table.plan.Scenarios(), Trials: 1, Seed: 1, Dir: t.TempDir(), Progress: runner.NoProgress{},
	}.RunRounds(context.Background(), func(done []*results.Assessment) runner.Round {
		meddle(done)
		runs, _ := table.next(done)
		return runner.Round{Keys: ask(runs)}
	})
	if err != nil {
		t.Fatal(err)
	}
	return runs
}

func simulate(t *testing.T, s search.Settings, rows string, locks ...string) *trial {
	t.Helper()
	table := planned(t, s, scenario.Simulation, rows, locks...)
	drive(t, table, func([]*results.Assessment) {})
	return table
}

// searched is like simulate, but searches the cells first.
func searched(t *testing.T, s search.Settings, rows string, locks ...string) *trial {
	t.Helper()
	table := planned(t, s, scenario.Simulation, rows, locks...)
	for _, l := range table.Locks {
		l.Changed = false // the search for a remedy would take most of the time
	}
	return searchAndRun(t, table)
}

// mended also searches the remedies.
func mended(t *testing.T, rows string, locks ...string) *trial {
	t.Helper()
	return searchAndRun(t, planned(t, search.Defaults(), scenario.Simulation, rows, locks...))
}

func searchAndRun(t *testing.T, table *trial) *trial {
	t.Helper()
	for _, c := range table.plan.Cells {
		if err := c.Simulate(t.Context(), func(f func()) { vtime.Bubble(t, f) }); err != nil {
			t.Fatal(err)
		}
	}
	table.Rounds = New(table.plan)
	drive(t, table, func([]*results.Assessment) {})
	return table
}

// shown returns the answer of the first cell, with the needs of its failure.
func (x *trial) shown() string {
	c := x.Locks[0].Cases[0]
	if c.Ways.Only != nil {
		return fmt.Sprintf("%s (%s)", c.Answer, c.Ways.Only.Short)
	}
	return string(c.Answer)
}

func (x *trial) gaps() []answer.Gap { return answer.Gaps(x.File) }

func terminal(t *testing.T, table *trial) string {
	t.Helper()
	return written(t, table, "terminal")
}

func written(t *testing.T, table *trial, format string) string {
	t.Helper()
	var b strings.Builder
	counts := &tally.Result{Settings: tally.Settings{Workload: table.Settings.Workload}}
	for _, l := range table.plan.Locks {
		counts.Rows = append(counts.Rows, &tally.Row{Lock: l.Label(), Search: l})
	}
	counts.CountSearches()
	table.Fill(counts)
	answer.Conclude(table.File)
	if err := answer.Write(&b, table.File, format, "", 0); err != nil {
		t.Fatal(err)
	}
	return b.String()
}
