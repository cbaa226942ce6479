package answer

import (
	"strings"
	"testing"
	"time"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report"
)

func TestAdviceFollowsTheTable(t *testing.T) {
	const single, redlock = 0, 1
	s := result.Defaults()
	s.Workload = "payment"
	base := answered(t, s, "no-fault dies hangs clock-jump paused", isPaused, "single", "redlock")
	type change func(*result.Table)
	answer := func(row string, column int, a result.Answer) change {
		return func(table *result.Table) { table.Row(row).Cells[column].Answer = a }
	}
	damage := func(guards ...int) change {
		return func(table *result.Table) {
			for _, g := range guards {
				table.Row("paused").Cells[redlock].Data[table.Guards[g].Name] = result.Data{Damage: 1}
			}
		}
	}
	inARace := func(table *result.Table) {
		c := table.Row("clock-jump").Cells[redlock]
		c.Answer, c.Search.Only = result.TwoHolders, result.When(result.Race, "with a bare majority")
	}
	jump := answer("clock-jump", single, result.TwoHolders)
	for name, c := range map[string]struct {
		changes     []change
		says, omits string
	}{
		"the guard of the workload":  {nil, `each lock failed in the row "holder checks, then pauses". Guard the data with a unique key for the order`, "fence"},
		"hammer chooses the lock":    {nil, "hammer --locks 'single,redlock' --ttl 3s", "that these runs support"},
		"machines buy no safety":     {nil, "redlock is safer in no row.", "did not fail"},
		"machines buy safety":        {[]change{jump}, `redlock is safer: it did not fail in "a server's clock jumps".`, "no row"},
		"a failure keeps its need":   {[]change{jump, inARace}, `redlock is safer in "a server's clock jumps": there, it failed only with a bare majority.`, "no row"},
		"so does a further failure":  {[]change{inARace}, `redlock is less safe: it failed in "a server's clock jumps", with a bare majority.`, "only with"},
		"failures choose no lock":    {[]change{jump}, "hammer --locks 'single,redlock' ", "take redlock"},
		"it fails without a fault":   {[]change{answer("no-fault", single, result.TwoHolders)}, "hammer --locks redlock ", "single,"},
		"nobody gets the lock":       {[]change{answer("dies", single, result.NeverGranted)}, "hammer --locks redlock ", "single,"},
		"a lock has not failed":      {[]change{answer("paused", redlock, result.Unclear)}, "do not rely on a lock: single failed here", "each lock failed"},
		"an undecided cell":          {[]change{jump, answer("clock-jump", redlock, result.Unclear)}, "in the runs that were decided", "did not fail"},
		"only a fence protects":      {[]change{damage(2, 3)}, "Guard the data with a fence on reads and writes", "unique key"},
		"no guard protects the data": {[]change{damage(1, 2, 3)}, "These runs proved no guard", "With that guard"},
	} {
		table := reloaded(t, base).Table
		for _, change := range c.changes {
			change(table)
		}
		got := strings.Join(each(advice(table), point.String), " ")
		if !strings.Contains(got, c.says) || strings.Contains(got, c.omits) {
			t.Errorf("%s: expected %q and no %q in: %s", name, c.says, c.omits, got)
		}
	}
}

func TestHammerGetsTheSameSettings(t *testing.T) {
	s := result.Defaults()
	s.TTL, s.Work, s.Persistence, s.GivenDownAfter = 8*time.Second, time.Second, "snapshots", s.DownAfter
	a := answered(t, s, "dies paused", isPaused, "single", "sentinel:stock")
	a.World = scenario.Simulation
	const want = "hammer --locks 'single,sentinel:stock' --ttl 8s --persistence snapshots --down-after 1s --work 1s --on sim\n"
	if text := terminal(t, reloaded(t, a), false); !strings.Contains(text, want) {
		t.Error(text)
	}
	if text := terminal(t, answered(t, s, "dies paused", isPaused, "single"), false); strings.Contains(text, "which lock") {
		t.Errorf("one lock is no choice:\n%s", text)
	}
}

func TestCorrectedCellIsNotNewlyBroken(t *testing.T) {
	made := func(method int, lock, rows string, fails bool) *results.Result {
		a := answered(t, result.Defaults(), rows, func(*result.Cell) bool { return fails }, lock)
		a.Method = method
		if method < result.Method { // these releases saved this without the flag
			a.Settings.Persistence = "everysec"
		}
		return Describe(reloaded(t, a).Table)
	}
	const old, upgraded = "redis-py@5.0.0", "redis-py@6.0.0"
	for name, c := range map[string]struct {
		a, b *results.Result
		code int
	}{
		"210ee345":                         {made(0, upgraded, "restarts", false), made(result.Method, upgraded, "restarts hangs", true), 0},
		"35e96a05":                         {made(1, "single:appendonly=yes", "restarts", false), made(result.Method, "single:appendonly=yes", "restarts", true), 0},
		"an earlier library":               {made(result.Method, old, "restarts", false), made(result.Method, upgraded, "restarts", true), 1},
		"both, so either may be the cause": {made(1, old, "restarts", false), made(result.Method, upgraded, "restarts", true), 2},
	} {
		x := report.CompareChecks(c.a, c.b)
		if x.ExitCode() != c.code || strings.Contains(x.Headline(), "NEWLY BROKEN") != (c.code == 1) {
			t.Errorf("%s: exit code %d: %s", name, x.ExitCode(), x.Headline())
		}
	}
}

func TestEarlierTableLosesItsHarmfulLines(t *testing.T) {
	a := answered(t, result.Defaults(), "dies restarts paused", func(c *result.Cell) bool { return c.Row.ID != result.Dies }, "single:stock", "redlock")
	a.Method, a.Edition, a.Conclusion = 1, 0, []string{"Take redlock"}
	restarts := a.Row("restarts")
	restarts.Cells[0].Remedy = &result.Remedy{Lines: []string{"a harmful line"}, Answer: result.OneHolder}
	restarts.Cells[1].Search.Only = &result.Condition{Short: "8s", Words: "with a TTL of 8s"}
	for format, text := range allFormats(t, reloaded(t, a)) {
		for words, shown := range map[string]bool{"Take redlock": false, "a harmful line": false, "some of them did harm": true, "the fewest machines": true, "Not seen with a TTL of 3s": true} {
			if strings.Contains(text, words) != shown {
				t.Errorf("the %s has %q: %t", format, words, !shown)
			}
		}
	}
}

func TestStepsOfAnEarlierEditionAreHidden(t *testing.T) {
	a := answered(t, result.Defaults(), "restarts", func(*result.Cell) bool { return true }, "single:stock")
	a.Edition = 0
	a.Rows[0].Cells[0].Remedy = &result.Remedy{Answer: result.OneHolder, Safeguards: []remedy.Remedy{{Steps: []remedy.Step{{Words: "a harmful step"}}}}}
	for format, text := range allFormats(t, reloaded(t, a)) {
		if strings.Contains(text, "a harmful step") || !strings.Contains(text, "Repeat the command to get safe steps") {
			t.Errorf("%s: %s", format, text)
		}
	}
}

func TestUntestedAdviceIsMarked(t *testing.T) {
	a := answered(t, result.Defaults(), "restarts", func(*result.Cell) bool { return true }, "single:stock")
	a.Rows[0].Cells[0].Remedy = &result.Remedy{Answer: result.OneHolder, Safeguards: []remedy.Remedy{remedy.RestartDelay(0)}}
	for format, text := range allFormats(t, reloaded(t, a)) {
		if !strings.Contains(text, "Not tested: In the official Docker image") {
			t.Errorf("%s: %s", format, text)
		}
	}
}
