package hammer

import (
	"encoding/json"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/hammer/year"
	"lockchaos/internal/commands/odds"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// only sets the rate of each other fault to zero.
func only(assumptions ...string) []string {
	for _, f := range year.Faults() {
		if !slices.ContainsFunc(assumptions, func(a string) bool { return strings.HasPrefix(a, f.Name+"=") }) {
			assumptions = append(assumptions, f.Name+"=0")
		}
	}
	return assumptions
}

func withYear(t *testing.T, o Options, assume ...string) Options {
	o.Bubble, o.Assume = func(run func()) { vtime.Bubble(t, run) }, assume
	return o
}

// yearAlone measures a year without the cells.
func yearAlone(t *testing.T, o Options) *year.Year {
	t.Helper()
	c, err := Plan(o)
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range c.locks {
		col := c.yearOf(t.Context(), l, l.Text)
		if col.Unmeasured != "" {
			t.Fatalf("%s: %s", col.Name, col.Unmeasured)
		}
		c.year.Columns = append(c.year.Columns, col)
	}
	c.year.Decide()
	return &c.year.Year
}

func inTerminal(t *testing.T, c *Call) string {
	return strings.Join(strings.Fields(written(t, c, "terminal", "DIR")), " ")
}

// The budget is the only setting that differs, so the costs are measured once.
func TestEachLockCanBeTheAnswer(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := withYear(t, options(0, "pause,crash", "single", "sentinel", "redlock"), only("deaths=2/year", "hangs=2/year")...)
	o.Guards = []string{"none", "version"}
	c, _ := simulated(t, o, nil)
	y := c.result.Year
	for budget, says := range map[time.Duration][]string{
		y.Budget:         {"Take one Redis: its minutes of outage, 31 a year, fit a budget of 53 (99.99 %).", "If a dead server takes over 26 min to replace, take Sentinel."},
		10 * time.Minute: {"Take Sentinel:", "If a dead server takes under 4.5 min to replace, take one Redis."},
		time.Minute:      {"Take Redlock (5) with our recipe:", "docs/redsync.md"},
		time.Millisecond: {"No measured lock keeps", "(99.999999997 %)"},
		0:                {"within a budget of 0 (100 %) a year. The nearest is Redlock (5) with our recipe"},
	} {
		y.Budget = budget
		y.Decide()
		for _, words := range says {
			if text := inTerminal(t, c); !strings.Contains(text, words) || c.Describe().ExitCode != results.ExitExpected {
				t.Errorf("a budget of %s: the answer lacks %q, or fails:\n%s", budget, words, text)
			}
		}
	}
	var saved Call
	if err := json.Unmarshal([]byte(written(t, c, "json", "")), &saved); err != nil || said(t, &saved) != said(t, c) {
		t.Errorf("the saved year reads differently (%v):\n%s", err, said(t, &saved))
	}
	checks := c.Describe().Checks
	if c.result.Year = nil; !reflect.DeepEqual(c.Describe().Checks, checks) {
		t.Error("the year has changed what compare reads")
	}
}

func TestTheCoresOfAWorkerReachEachScenario(t *testing.T) {
	c, err := Plan(withYear(t, options(0, "crash", "redlock"), "cores=3"))
	if err != nil {
		t.Fatal(err)
	}
	lab, err := c.labOf("redlock")
	if err != nil || lab.Scenario.Cores != 3 || c.locks[0].Scenario().Cores != 3 || c.year.Cores != 3 {
		t.Errorf("the year or the table lacks the cores: %v", err)
	}
}

func TestTheHeadingNamesADownAfterThatTheYearLacks(t *testing.T) {
	c := saved(t)
	c.result.Year.TTL = c.result.Settings.TTL
	if heading := inTerminal(t, c)[:100]; !strings.Contains(heading, "lease 1 s, down-after 1 s.") {
		t.Error(heading)
	}
}

func TestATieForTheFewestTwoHoldersNamesEachLock(t *testing.T) {
	const plain, recipe = "Redlock (5)", "Redlock (5) with our recipe"
	for says, safest := range map[string][]string{
		"work, Redlock (5) has clearly":                 {plain, recipe},
		"work, Redlock (5) with our recipe has clearly": {recipe},
		"work, Sentinel and Redlock (5) have clearly":   {"Sentinel", plain},
	} {
		c := saved(t)
		c.result.Year.Safest = safest
		if text := inTerminal(t, c); !strings.Contains(text, says) {
			t.Errorf("expected %q: %s", says, text)
		}
	}
}

func TestTheYearHasTheUsersTimeoutsOrStockOnes(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	for downAfter, says := range map[time.Duration][]string{
		0:               {"lease 8 s, down-after 30 s", "a server dies back in", "replicas lag not at 1 s"},
		5 * time.Second: {"lease 6 s, down-after 5 s", "a server dies back in", "replicas lag broke at 10 s"},
	} {
		o := withYear(t, options(0, "crash,lagging-crash", "sentinel"), only("deaths=1/year")...)
		o.Guards, o.DownAfter = []string{"version"}, downAfter
		if downAfter > 0 {
			o.TTL = downAfter + time.Second
		}
		c, _ := simulated(t, o, nil)
		for _, words := range says {
			if text := inTerminal(t, c); !strings.Contains(text, words) {
				t.Errorf("the answer lacks %q:\n%s", words, text)
			}
		}
		y := c.result.Year
		if got := 60 * y.Columns[0].Without.Mean; got < y.DownAfter.Seconds()-1 || got > y.DownAfter.Seconds()+4 {
			t.Errorf("a dead master costs %.1f s with a down-after of %s", got, y.DownAfter)
		}
	}
}

func TestOnlyStagedFaultsOfServersHaveAYear(t *testing.T) {
	for _, faults := range []string{"pause", "none", "random"} {
		o := options(5*time.Second, faults, "single")
		o.Guards = []string{"version"}
		if c, _ := simulated(t, withYear(t, o), nil); c.result.Year != nil {
			t.Errorf("--faults %s has a year", faults)
		}
		o.Budget = "99%"
		if _, err := Plan(o); err == nil || !strings.Contains(err.Error(), "only a test with staged faults of servers has a year") {
			t.Errorf("--faults %s with a budget: %v", faults, err)
		}
	}
}

func TestALockOnRealServersTakesItsCells(t *testing.T) {
	o := withYear(t, options(0, "", "etcd"))
	o.World, o.Command = "local", "chaos hammer --locks etcd"
	columnWith := func(tries ...tally.Tries) year.Column {
		c, err := Plan(o)
		if err != nil {
			t.Fatal(err)
		}
		c.result.Rows[0].Tries = tries
		c.year.Columns = []year.Column{c.yearOf(t.Context(), c.locks[0], "etcd")}
		c.year.Decide()
		return c.year.Columns[0]
	}
	if col := columnWith(); col.Command != "chaos hammer --locks etcd --ttl 8s" || col.Unmeasured == "" {
		t.Errorf("short timeouts give %+v", col)
	}
	o.TTL = 8 * time.Second
	if col := columnWith(); !strings.Contains(col.Unmeasured, "no outage for a dead server") {
		t.Errorf("a lock without tries gives %+v", col)
	}
	try := func(k *plan.Kind, work tally.Outcome, longest time.Duration) tally.Tries {
		return tally.Tries{Try: tally.Try{Kind: k.Name, Work: work}, N: 1, Longest: longest}
	}
	o.Assume = only("deaths=2/year,15m", "hangs=3/year,1m", "upgrades=6/year,2s")
	col := columnWith(try(plan.Crash, tally.Back, 3*time.Second), try(plan.ServerPause, tally.Down, 20*time.Second))
	if want := (2*3 + 3*60 + 6*2) / 60.0; math.Abs(col.Without.Mean-col.Overlap-want) > 1e-9 || col.TwoHolders != nil {
		t.Errorf("%+v, expected %g minutes, and two holders not measured", col, want)
	}
}

func TestOddsAndTheYearAgreeOnRestarts(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	for _, x := range []struct{ work, jobs string }{{"2s", "0.1/s"}, {"5s", "0.1/s"}, {"20s", "1/min"}} {
		o := withYear(t, options(0, "", "single"), only("crashes=2/year", "jobs="+x.jobs)...)
		o.Work, o.TTL, o.Workers = x.work, 30*time.Second, 8
		got := yearAlone(t, o).Columns[0].TwoHolders
		want := restartsByOdds(t, odds.Input{Lock: "single", TTL: o.TTL, Work: x.work, Rate: x.jobs, Workers: o.Workers, Restarts: "2/year", Downtime: 100 * time.Millisecond})
		t.Logf("work %s, %s: the year has %.3f (%.3f to %.3f), odds %.3f", x.work, x.jobs, got.Mean, got.Low, got.High, want)
		if got.Low == 0 || want < got.Low || want > got.High {
			t.Error("they disagree")
		}
	}
}

func restartsByOdds(t *testing.T, in odds.Input) (inAYear float64) {
	in.Keys, in.Precision = 1, "5%"
	q, err := in.Question()
	if err != nil {
		t.Fatal(err)
	}
	return 365 * q.Study(func(odds.Odds) {}).Answer().Causes.Restarts
}

// The column of our recipe has no runs of its own, which could be inconclusive.
func TestAnInconclusiveTestGivesNoAdvice(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := withYear(t, options(0, "crash", "redlock"), only("deaths=1/year")...)
	o.Work, o.Guards = "2s", []string{"none"}
	c, _ := simulated(t, o, nil)
	expect(t, c, results.ExitInconclusive, "with our recipe", "so it gives no advice")
	for _, format := range []string{"json", "terminal", "markdown", "html"} {
		if advice := regexp.MustCompile(`"take"|"nearest"|"safest"|Take |take this`).FindString(written(t, c, format, "")); advice != "" {
			t.Errorf("the %s has %s", format, advice)
		}
	}
}
