package table

import (
	"encoding/json"
	"strings"
	"testing"

	"lockchaos/internal/testtier"
	"lockchaos/report"
	"lockchaos/scenario"
)

// filled gives each cell of a planned table an answer. Each guard but the lock alone keeps the data right.
func filled(table *Table, fails func(*Cell) bool) *Table {
	for c := range table.cells() {
		c.Answer, c.Data = OneHolder, map[string]Data{table.Guards[0].Name: {}}
		c.Traffic = &Traffic{Whole: c.lock.Machines == 1}
		if !fails(c) {
			continue
		}
		c.Answer = TwoHolders
		for _, g := range table.Guards {
			c.Data[g.Name] = Data{}
		}
		c.Data[table.Guards[0].Name] = Data{Damage: 1}
	}
	return table
}

func isPaused(c *Cell) bool { return c.row.ID == "paused" }

func reloaded(t *testing.T, table *Table) *Table {
	t.Helper()
	saved := new(Table)
	if err := json.Unmarshal([]byte(written(t, table.JSON)), saved); err != nil {
		t.Fatal(err)
	}
	return saved
}

func TestAdviceFollowsTheTable(t *testing.T) {
	const single, redlock = 0, 1
	s := Defaults()
	s.Workload = "payment"
	base := filled(planned(t, s, scenario.Simulation, "no-fault dies clock-jump paused", "single", "redlock"), isPaused)
	answer := func(row string, column int, a Answer) func(*Table) {
		return func(table *Table) { table.row(row).Cells[column].Answer = a }
	}
	damage := func(guards ...int) func(*Table) {
		return func(table *Table) {
			for _, g := range guards {
				table.row("paused").Cells[redlock].Data[table.Guards[g].Name] = Data{Damage: 1}
			}
		}
	}
	for name, c := range map[string]struct {
		change      func(*Table)
		says, omits string
	}{
		"the guard of the workload": {damage(), "no lock is enough: a paused holder broke each one here. Guard the data with a unique key for the order", "fence"},
		"machines buy no safety":    {damage(), "single is out till fixed and redlock has no outage. Each fault that broke single broke all.", "did not fail on"},
		"machines buy safety":       {answer("clock-jump", single, TwoHolders), "Unlike single, redlock did not fail on a clock jump.", "broke all"},
		"machines also cost safety": {func(table *Table) {
			answer("clock-jump", single, TwoHolders)(table)
			answer("dies", redlock, TwoHolders)(table)
		}, "did not fail on a clock jump, but did on a dead server.", "broke all"},
		"failures choose no lock":    {answer("clock-jump", single, TwoHolders), "take the simplest lock: single (one Redis).", "less often"},
		"it fails without a fault":   {answer("no-fault", single, TwoHolders), "that these runs support: redlock", "one Redis"},
		"nobody gets the lock":       {answer("dies", single, NeverGranted), "that these runs support: redlock", "one Redis"},
		"a lock has not failed":      {answer("paused", redlock, Unclear), "do not rely on a lock: single failed here", "broke all"},
		"an undecided cell":          {answer("clock-jump", redlock, Unclear), "in the runs that were decided", "each run"},
		"only a fence protects":      {damage(2, 3), "Guard the data with a fence on reads and writes", "unique key"},
		"no guard protects the data": {damage(1, 2, 3), "These runs proved no guard", "With that guard"},
	} {
		table := reloaded(t, base)
		c.change(table)
		got := strings.Join(table.advice(), " ")
		if !strings.Contains(got, c.says) || strings.Contains(got, c.omits) {
			t.Errorf("%s: expected %q and no %q in: %s", name, c.says, c.omits, got)
		}
	}
}

func TestCorrectedCellIsNotNewlyBroken(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	made := func(method int, library, rows string, fails bool) *Table {
		table := filled(planned(t, Defaults(), scenario.Local, rows, library), func(*Cell) bool { return fails })
		table.Method = method
		return reloaded(t, table)
	}
	const old, upgraded = "redis-py@5.0.0", "redis-py@6.0.0"
	b := made(method, upgraded, "restarts hangs", true)
	for name, c := range map[string]struct {
		a    *Table
		code int
	}{
		"an earlier release":               {made(0, upgraded, "restarts", false), 0},
		"an earlier library":               {made(method, old, "restarts", false), 1},
		"both, so either may be the cause": {made(0, old, "restarts", false), 2},
	} {
		x := report.CompareChecks(c.a.Describe(), b.Describe())
		if x.ExitCode() != c.code || strings.Contains(x.Headline(), "NEWLY BROKEN") != (c.code == 1) {
			t.Errorf("%s: exit code %d: %s", name, x.ExitCode(), x.Headline())
		}
	}
}

func TestEarlierTableGetsNewAdvice(t *testing.T) {
	table := filled(planned(t, Defaults(), scenario.Simulation, "dies paused", "single", "redlock"), isPaused)
	table.Method, table.Conclusion = 0, []string{"Take redlock"}
	for _, text := range []string{terminal(t, table), written(t, table.HTML), written(t, table.Markdown)} {
		if strings.Contains(text, "Take redlock") || !strings.Contains(text, "the simplest lock") || !strings.Contains(text, "An earlier release") {
			t.Error(text)
		}
	}
}
