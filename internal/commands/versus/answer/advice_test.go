package answer

import (
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report"
)

func TestAdviceFollowsTheTable(t *testing.T) {
	const redlock = 1
	s := search.Defaults()
	s.Workload = "payment"
	base := answered(t, s, "no-fault dies hangs clock-jump paused", isPaused, "single", "redlock")
	type change func(*export.File)
	answer := func(row string, column int, a checker.Exclusion) change {
		return func(table *export.File) { at(table, row, column).Answer = a }
	}
	damage := func(guards ...int) change {
		return func(table *export.File) {
			for _, g := range guards {
				at(table, "paused", redlock).Data[table.Guards[g].Name] = tally.Data{Damage: 1}
			}
		}
	}
	for name, c := range map[string]struct {
		changes     []change
		says, omits string
	}{
		"the guard of the workload":  {nil, `every lock failed in the row "the holder is paused". Protect the data with a unique key for the order`, "fence"},
		"a lock has not failed":      {[]change{answer("paused", redlock, checker.Unclear)}, "do not rely on a lock: single failed here", "every lock failed"},
		"an undecided cell":          {[]change{answer("clock-jump", redlock, checker.Unclear)}, "in every conclusive run", "in each run"},
		"only a fence protects":      {[]change{damage(2, 3)}, "Protect the data with a fence on reads and writes", "unique key"},
		"no guard protects the data": {[]change{damage(1, 2, 3)}, "No guard was shown", "Protect the data"},
	} {
		table := reloaded(t, base)
		for _, change := range c.changes {
			change(table)
		}
		got := advice(table)
		if !strings.Contains(got, c.says) || strings.Contains(got, c.omits) {
			t.Errorf("%s: expected %q and no %q in: %s", name, c.says, c.omits, got)
		}
	}
}

func TestAllChangesGetTheSameSettings(t *testing.T) {
	s := search.Defaults()
	s.TTL, s.Persistence, s.GivenDownAfter = 8*time.Second, "snapshots", s.DownAfter
	a := answered(t, s, "paused", isPaused, "sentinel:stock")
	a.World, a.Locks[0].Mended = scenario.Simulation, "sentinel:stock:wait=1"
	if got := call(a, a.Locks[0].Mended); !strings.HasSuffix(got, " versus --locks 'sentinel:stock:wait=1' --ttl 8s --persistence snapshots --down-after 1s --on sim") {
		t.Error(got)
	}
}

func TestCorrectedCellIsNotNewlyBroken(t *testing.T) {
	made := func(method int, lock, rows string, fails bool) *results.Result {
		a := answered(t, search.Defaults(), rows, func(*tally.WorstCase) bool { return fails }, lock)
		a.Method = method
		if method < export.Method { // these releases saved this without the flag
			a.Settings.Persistence = "everysec"
		}
		return Describe(reloaded(t, a))
	}
	const old, upgraded = "redis-py@5.0.0", "redis-py@6.0.0"
	for name, c := range map[string]struct {
		a, b *results.Result
		code int
	}{
		"210ee345":                         {made(0, upgraded, "restarts", false), made(export.Method, upgraded, "restarts hangs", true), 0},
		"35e96a05":                         {made(1, "single:appendonly=yes", "restarts", false), made(export.Method, "single:appendonly=yes", "restarts", true), 0},
		"an earlier library":               {made(export.Method, old, "restarts", false), made(export.Method, upgraded, "restarts", true), 1},
		"both, so either may be the cause": {made(1, old, "restarts", false), made(export.Method, upgraded, "restarts", true), 2},
	} {
		x := report.CompareChecks(c.a, c.b)
		if x.ExitCode() != c.code || strings.Contains(x.Headline(), "NEWLY BROKEN") != (c.code == 1) {
			t.Errorf("%s: exit code %d: %s", name, x.ExitCode(), x.Headline())
		}
	}
}

func TestEarlierTableLosesItsHarmfulLines(t *testing.T) {
	a := answered(t, search.Defaults(), "dies restarts paused", func(c *tally.WorstCase) bool { return c.Fault.Stored() != "dies" }, "single:stock", "redlock")
	a.Method, a.Edition, a.Conclusion = 1, 0, []string{"Take redlock"}
	at(a, "restarts", 0).Remedy = &tally.Hardening{Lines: []string{"a harmful line"}, Answer: checker.OneHolder}
	at(a, "restarts", 1).Ways.Only = &tally.Condition{Short: "8s", Words: "with a TTL of 8s"}
	for format, text := range allFormats(t, reloaded(t, a)) {
		for words, shown := range map[string]bool{"Take redlock": false, "a harmful line": false, "some of them did harm": true, "a lock is not enough": true, "Not seen with a TTL of 3s": true} {
			if strings.Contains(text, words) != shown {
				t.Errorf("the %s has %q: %t", format, words, !shown)
			}
		}
	}
}

func TestStepsOfAnEarlierEditionAreHidden(t *testing.T) {
	a := answered(t, search.Defaults(), "restarts", func(*tally.WorstCase) bool { return true }, "single:stock")
	a.Edition = 0
	a.Locks[0].Cases[0].Remedy = &tally.Hardening{Answer: checker.OneHolder, Safeguards: []remedy.Remedy{{Steps: []remedy.Step{{Words: "a harmful step"}}}}}
	for format, text := range allFormats(t, reloaded(t, a)) {
		if strings.Contains(text, "a harmful step") || !strings.Contains(text, "Repeat the command to get safe steps") {
			t.Errorf("%s: %s", format, text)
		}
	}
}

func TestUntestedAdviceIsMarked(t *testing.T) {
	a := answered(t, search.Defaults(), "restarts", func(*tally.WorstCase) bool { return true }, "single:stock")
	a.Locks[0].Cases[0].Remedy = &tally.Hardening{Answer: checker.OneHolder, Safeguards: []remedy.Remedy{remedy.RestartDelay(0)}}
	for format, text := range allFormats(t, reloaded(t, a)) {
		if !strings.Contains(text, "Not tested: In the official Docker image") {
			t.Errorf("%s: %s", format, text)
		}
	}
}
