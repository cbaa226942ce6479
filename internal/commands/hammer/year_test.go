package hammer

import (
	"encoding/json"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/sim/vtime"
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
		col := year.Column{Name: c.nameOf(l), Machines: l.Machines}
		lab, err := c.labOf(l.Text)
		if err == nil {
			err = lab.Measure(&col, c.year.Assumed, true, func(n int, do func(int) error) error { return eachNumber(t.Context(), runtime.GOMAXPROCS(0), n, do) })
		}
		if err != nil {
			t.Fatalf("%s: %v", col.Name, err)
		}
		c.year.Columns = append(c.year.Columns, col)
	}
	if err := c.year.Decide(); err != nil {
		t.Fatal(err)
	}
	return &c.year.Year
}

func inTerminal(t *testing.T, c *Call) string {
	return strings.Join(strings.Fields(written(t, c, "terminal", "DIR")), " ")
}

// The budget is the only setting that differs, so the costs are measured once.
func TestEachLockCanBeTheAnswer(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := withYear(t, options(0, "pause,restart", "single", "sentinel", "redlock"), only("deaths=2/year", "hangs=2/year")...)
	o.Guards = []string{"none", "version"}
	c, _ := simulated(t, o, nil)
	y := c.result.Year
	for budget, says := range map[time.Duration][]string{
		y.Budget:         {"Take one Redis: its minutes of outage, 31 a year, fit a budget of 53 (99.99 %).", "For 99.995 %, take Sentinel.", "takes about 26 min or more to replace, take Sentinel."},
		10 * time.Minute: {"Take Sentinel:", "SENTINEL RESET"},
		time.Minute:      {"Take Redlock (5) with our recipe:", "docs/redsync.md"},
		time.Millisecond: {"No measured lock keeps", "(99.999999997 %)"},
		0:                {"within a budget of 0 (100 %) a year. The nearest is Redlock (5) with our recipe"},
	} {
		y.Budget = budget
		if err := y.Decide(); err != nil {
			t.Fatal(err)
		}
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

// With one core, go-redis gives up a dead server within half a minute.
func TestTheYearHasTheUsersTimeoutsOrStockOnes(t *testing.T) {
	t.Parallel()
	for given, want := range map[time.Duration]struct{ ttl, downAfter time.Duration }{0: {8 * time.Second, 30 * time.Second}, 5 * time.Second: {5 * time.Second, 5 * time.Second}} {
		o := withYear(t, options(0, "", "sentinel"), only("deaths=1/year", "cores=1")...)
		o.TTL, o.DownAfter = given, given
		y := yearAlone(t, o)
		if got := time.Duration(y.Columns[0].Without.Mean * float64(time.Minute)); y.TTL != want.ttl || got < want.downAfter || got > want.downAfter+35*time.Second {
			t.Errorf("lease %s, and a dead master costs %s, expected %+v", y.TTL, got, want)
		}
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
	o := withYear(t, options(0, "restart", "redlock"), only("deaths=1/year")...)
	o.Work, o.Guards = "2s", []string{"none"}
	c, _ := simulated(t, o, nil)
	expect(t, c, results.ExitInconclusive, "with the settings below", "so it gives no advice")
	for _, format := range []string{"json", "terminal", "markdown", "html"} {
		if advice := regexp.MustCompile(`"take"|"nearest|Take |take this`).FindString(written(t, c, format, "")); advice != "" {
			t.Errorf("the %s has %s", format, advice)
		}
	}
}
