package table

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/cluster/sim/vtime"
	"lockchaos/internal/testtier"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
	"lockchaos/workloads"
)

// planned returns a table with only some rows.
func planned(t *testing.T, s Settings, world, rows string, locks ...string) *Table {
	t.Helper()
	table, err := New(s, world, locks)
	if err != nil {
		t.Fatal(err)
	}
	table.Rows = slices.DeleteFunc(table.Rows, func(r *Row) bool { return !slices.Contains(strings.Fields(rows), r.ID) })
	return table
}

// drive does the runs of a table in the simulation. meddle gets all tries before each round.
func drive(t *testing.T, table *Table, meddle func([]*results.Assessment)) []*results.Assessment {
	t.Helper()
	_, runs, err := runner.Batch{
		World: runner.Simulated, WorldName: scenario.Simulation, Around: func(f func()) { vtime.Bubble(t, f) },
		Scenarios: table.Scenarios(), Trials: 1, Seed: 1, Root: t.TempDir(), Progress: runner.NoProgress{},
	}.RunRounds(context.Background(), func(done []*results.Assessment) runner.Round {
		meddle(done)
		keys, _ := table.Next(done)
		return runner.Round{Keys: keys}
	})
	if err != nil {
		t.Fatal(err)
	}
	table.Conclude()
	return runs
}

func simulate(t *testing.T, s Settings, rows string, locks ...string) *Table {
	t.Helper()
	table := planned(t, s, scenario.Simulation, rows, locks...)
	drive(t, table, func([]*results.Assessment) {})
	return table
}

// searched is like simulate, but searches the cells first.
func searched(t *testing.T, s Settings, rows string, locks ...string) *Table {
	t.Helper()
	table := planned(t, s, scenario.Simulation, rows, locks...)
	var samples []Sample
	for c := range table.cells() {
		found, err := table.search(func(f func()) { vtime.Bubble(t, f) }, c.row, c.lock)
		if err != nil {
			t.Fatal(err)
		}
		found.Cell = c.worst.Name
		samples = append(samples, found)
	}
	if err := table.Count(samples); err != nil {
		t.Fatal(err)
	}
	drive(t, table, func([]*results.Assessment) {})
	return table
}

func TestCellsFollowTheSettings(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	long := func(s *Settings) { s.TTL = 10 * time.Second }
	for _, c := range []struct {
		row, lock, holders, outage string
		set                        func(*Settings)
	}{
		{"loses-power", "single", "no", noOutage, func(s *Settings) { s.Persistence = "always" }},
		{"loses-power", "single:persistence=always", "no", noOutage, nil},
		{"loses-power", "single:restart_delay=3s", "no", "3.0 s", nil},
		{"loses-power", "single:restart_delay=1s", "YES", "1.0 s", nil},
		{"dies", "single", "no", tillFixed, func(s *Settings) { s.Persistence = "none" }},
		{"split", "single", "no", noOutage, nil}, // only the repair lets an abandoned request take the lock
		{"dies", "sentinel", "no", "30.", func(s *Settings) { s.DownAfter = 30 * time.Second }},
		{"dies", "sentinel", "no", "7.", func(s *Settings) { s.TTL, s.Work = 10*time.Second, 2500*time.Millisecond }}, // the work hides no failover
		{"hangs", "sentinel:down_after=3s", "no", "6.", nil},                                                          // a late grant outlasts the fault, but a failover has ended it
		{"dies-unreplicated", "sentinel:down_after=5s", "no", "", nil},                                                // the lease ends first
		{"dies-unreplicated", "sentinel:wait=1", "no", "", nil},
		{"dies-unreplicated", "sentinel:wait=1:wait_checked=false", "YES", "", nil},
		{"split", "sentinel", "YES", noOutage, func(s *Settings) { s.DownAfter = 20 * time.Second }},
		{"split", "sentinel:min_replicas=1:down_after=5s", "no", "", nil},
		{"split", "sentinel:hardened", "no", "", long},
		{"minority-restart", "redlock:hardened:restart_delay=1s", "YES", "", nil},
		{"paused", "redlock", "YES", "18.", func(s *Settings) { s.TTL, s.Work, s.Hosts = 20*time.Second, 2*time.Second, 5 }},
	} {
		s := Defaults()
		if c.set != nil {
			c.set(&s)
		}
		table := simulate(t, s, c.row, c.lock)
		cell := table.Rows[0].Cells[0]
		got, outage := holders(cell).Text, table.outage(cell).Text
		if got != c.holders || !strings.HasPrefix(outage, c.outage) || table.Gaps() != nil {
			t.Errorf("%s, %s: %q and %q, expected %q and %q; gaps: %q", c.row, c.lock, got, outage, c.holders, c.outage, table.Gaps())
		}
	}
}

// A lock must not pass because its holder is more careful, or is hit at a better moment.
func TestAllLocksGetTheSameHolder(t *testing.T) {
	table := planned(t, Defaults(), scenario.Local, "cut-off paused-early paused late-write", "single", "sentinel:hardened", "redlock", "etcd", "postgres", "./host")
	for _, r := range table.Rows {
		first := r.Cells[0].worst
		for _, c := range r.Cells {
			moments := func(s *scenario.Scenario) (all []string) {
				for _, f := range s.Faults {
					all = append(all, f.Kind, f.From.String(), f.Until.String())
				}
				return all
			}
			if !reflect.DeepEqual(c.worst.Workload, first.Workload) || !slices.Equal(moments(c.worst), moments(first)) {
				t.Errorf("%s, %s:\n%s\nbut:\n%s", r.ID, c.Lock, c.worst.Source, first.Source)
			}
		}
	}
	for _, id := range []string{"paused", "late-write"} {
		for _, f := range table.row(id).Cells[0].worst.Faults {
			if f.From.String() != "before w1 writes" {
				t.Errorf("%s: %s starts %s, so the last check of a holder may notice it", id, f.Kind, f.From)
			}
		}
	}
}

// If two holders did no damage, the table would praise guards that were never needed.
func TestEachWorkloadShowsDamage(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	for _, name := range workloads.Names() {
		for _, row := range []string{"paused", "late-write", "clock-jump"} {
			s := Defaults()
			s.Workload = name
			table := simulate(t, s, row, "single")
			for i, g := range table.Guards {
				want := dataRight
				if i == 0 || g.Words == textbookWords {
					want = dataWrong
				}
				if got := table.data(table.Locks[0], g).Text; got != want {
					t.Errorf("%s, %s, %s: %s, expected %s; gaps: %q", name, row, g.Name, got, want, table.Gaps())
				}
			}
		}
	}
}
