package hammer

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/commands/hammer/faultcost"
	"lockchaos/internal/commands/odds"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

func TestTheTableShortensALongLeaseAndLongJobs(t *testing.T) {
	for _, x := range []struct {
		ttl, inTable, workInTable time.Duration
		work                      string
	}{
		{30 * time.Second, 30 * time.Second, 6 * time.Second, "6s"},
		{time.Minute, 18 * time.Second, 3 * time.Second, "10s"},
		{30 * time.Second, 3 * time.Second, 4500 * time.Millisecond, "45s"},
		{5 * time.Minute, 10 * time.Second, time.Second, "30s"},
		{24 * time.Hour, 10 * time.Second, 50 * time.Millisecond, "1s"},
		{30 * time.Second, 3 * time.Second, 4500 * time.Millisecond, "1h"},
		{0, time.Second, 250 * time.Millisecond, "exponential,mean=2s"},
	} {
		o := withYear(t, options(0, "", "single"), "jobs=1/month")
		o.TTL, o.Work.Value = given(x.ttl), x.work
		c := planned(t, o)
		if s := c.settings; s.TTL != x.inTable || s.MostWork != x.workInTable || c.year.TTL != o.leaseOfYear() || c.year.MostWork < s.MostWork {
			t.Errorf("%+v: the table has %s and %s, the estimate %s and %s", x, s.TTL, s.MostWork, c.year.TTL, c.year.MostWork)
		}
	}
}

func TestATableOnRealServersDoesNotGrowWithTheJobs(t *testing.T) {
	for _, x := range []struct {
		ttl, inTable, workInTable time.Duration
		work                      string
		workers                   int
	}{
		{30 * time.Second, 30 * time.Second, time.Second, "1s", 10},
		{time.Minute, time.Minute, 1500 * time.Millisecond, "45s", 10},
		{30 * time.Second, 10 * time.Second, 15 * time.Second, "55s", 3},
		{30 * time.Second, 10 * time.Second, 15 * time.Second, "20m", 3},
	} {
		o := withYear(t, options(0, "", "redisson@4.8.0"), "jobs=1/day")
		o.World.Value, o.TTL, o.Work.Value, o.Workers.Value = scenario.Local, given(x.ttl), x.work, 10
		c := planned(t, o)
		if s := c.settings; s.TTL != x.inTable || s.MostWork != x.workInTable || s.Workers != x.workers || c.year.Workers != o.Workers.Value {
			t.Errorf("%+v: the table has %s, %s and %d workers, the estimate %d", x, s.TTL, s.MostWork, s.Workers, c.year.Workers)
		}
		batch, _ := c.Batch()
		if length := c.mode.duration(batch); length < 3*queueOf(c.settings) {
			t.Errorf("%+v: the announced %s leave no time for the jobs around a fault", x, length)
		}
	}
}

func TestWrongInputOfTheEstimate(t *testing.T) {
	for want, change := range map[string]func(*request){
		"with --faults random or --redis, expected at most 1m": func(o *request) { o.TTL, o.Faults.Value = given(time.Hour), []string{"random"} },
		"The nearest test has --workers 50":                    func(o *request) { o.Workers.Value = 200 },
		`--work "p50=2s,p99=1s"`:                               func(o *request) { o.Work.Value = "p50=2s,p99=1s" },
		`--work "missing.txt"`:                                 func(o *request) { o.Work.Value = "missing.txt" },
		"expected a rate and a length":                         func(o *request) { o.Assume.Value = []string{"pauses=p50=1s,p99=5s"} },
		"it needs a managed Redis":                             func(o *request) { o.Assume.Value = []string{"failover=10s"} },
		"lag is given twice":                                   func(o *request) { o.Assume.Value = []string{"lag=1s", "lag=2s"} },
		"expected a time from 1ms to 5m":                       func(o *request) { o.Assume.Value = []string{"maintenance=1h"} },
	} {
		o := withYear(t, options(0, "", "single"))
		change(&o)
		if _, err := planOf(o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("expected %s, got %v", want, err)
		}
	}
}

func TestOddsAndTheEstimateGiveTheSameNumber(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	in := odds.Input{Lock: "single", TTL: 10 * time.Second, Work: "p50=2s,p99=6s", Pauses: "6/h,p50=80ms,p99=9s", Rate: "8/min", Workers: 24, Keys: 8, Precision: "5%"}
	q, err := in.Question()
	if err != nil {
		t.Fatal(err)
	}
	want := 365 * q.Study(func(odds.Odds) {}).Answer().Rows[0].Day.Value
	o := withYear(t, options(0, "", "single"), only("jobs="+in.Rate, "pauses="+in.Pauses)...)
	o.TTL, o.Work.Value, o.Workers.Value, o.Keys = given(in.TTL), in.Work, in.Workers, given(in.Keys)
	y := &planned(t, o).year.Year
	y.Columns = []annual.Column{{Name: "one"}}
	if err := y.Decide(); err != nil {
		t.Fatal(err)
	}
	if col := y.Columns[0]; math.Abs(col.TwoHolders.Mean/want-1) > 1e-6 || col.Overrun <= 0 || col.Paused <= 0 || math.Abs((col.Overrun+col.Paused)/want-1) > 1e-6 {
		t.Errorf("odds has %g a year, the estimate %g: %g by overruns, and %g by pauses", want, col.TwoHolders.Mean, col.Overrun, col.Paused)
	}
}

func TestASavedEstimateOpensNoFile(t *testing.T) {
	testtier.In(t, testtier.Main)
	o := withYear(t, options(0, "", "single"), only("jobs=1/min")...)
	o.Work.Value = filepath.Join(t.TempDir(), "jobs.txt")
	if err := os.WriteFile(o.Work.Value, []byte(strings.Repeat("1s\n2s\n3s\n1.5s\n9s\n", 20)), 0o600); err != nil {
		t.Fatal(err)
	}
	y := &planned(t, o).year.Year
	y.Columns = []annual.Column{{Name: "one"}}
	if err := y.Decide(); err != nil || y.Columns[0].Overrun == 0 {
		t.Fatalf("%+v, %v", y.Columns[0], err)
	}
	if saved := reopened(t, y); saved.Revise(nil, "99%") != nil || saved.Columns[0].Overrun != y.Columns[0].Overrun {
		t.Error("another budget has lost the overruns")
	}
	if err := reopened(t, y).Revise([]string{"pauses=1/day,10s"}, ""); !errors.Is(err, annual.ErrUnmeasured) {
		t.Errorf("other pauses: %v", err)
	}
}

func TestEveryJobOverrunsItsLease(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := withYear(t, options(0, "restart", "single"), only("deaths=1/year", "jobs=1/h")...)
	o.TTL, o.Work.Value, o.Guards.Value = given(2*time.Second), "3s", []string{"none"}
	c, _ := simulated(t, o, nil)
	expect(t, c, results.ExitExpected, "All of your jobs outlast the lease.", "A lease of 4 s", "A watchdog", "delayed jobs", "Jobs arrive at random and wait for the lock.",
		"no worker would write", "a server restarts empty two holders")
}

func TestTheTableKeepsLongJobsUnlessTheEstimateCountsTheirOverruns(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	for name, x := range map[string]struct {
		lock    string
		inSuite bool
		code    int
	}{
		"a watchdog lets each job end":     {"single:watchdog=true", false, results.ExitExpected},
		"a nightly run stays inconclusive": {"single", true, results.ExitInconclusive},
	} {
		o := withYear(t, options(0, "restart", x.lock), only("deaths=1/year", "jobs=1/h")...)
		o.TTL, o.Work.Value, o.Guards.Value, o.InSuite = given(2*time.Second), "3s", []string{"none"}, x.inSuite
		c, _ := simulated(t, o, nil)
		if work, code := c.result.Settings.MostWork, c.Describe().ExitCode; work != 3*time.Second || code != x.code {
			t.Errorf("%s: jobs of %s and exit code %d, expected 3s and %d", name, work, code, x.code)
		}
	}
}

func TestTheLengthOfAJobIsReadAsPeopleTypeIt(t *testing.T) {
	for text, want := range map[string]jobLength{
		"5 min": {least: 5 * time.Minute, most: 5 * time.Minute}, "1d": {least: 24 * time.Hour, most: 24 * time.Hour}, "1,5 s - 2 min": {least: 1500 * time.Millisecond, most: 2 * time.Minute},
	} {
		if got, err := readWork(text, time.Hour); got != want || err != nil {
			t.Errorf("%q is read as %+v (%v), expected %+v", text, got, err, want)
		}
	}
}

// The simulation stands in for real servers, and with the true lease and jobs it is the reference.
func TestAShortLeaseOnRealServersGivesTheCostOfALongOne(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	for _, fault := range []string{"deaths=20/year", "hangs=40/year"} {
		o := withYear(t, options(0, "none", "single"), only(fault, "jobs=8/min")...)
		o.TTL, o.Work.Value, o.Workers.Value, o.Keys = given(5*time.Minute), "90s", 24, given(800)
		want := yearAlone(t, o).Columns[0]
		c := planned(t, o)
		c.year.servers.TTL.Value = time.Minute
		columns, err := deployment.Parse(o.Locks.Value, c.year.servers)
		if err != nil {
			t.Fatal(err)
		}
		lab, err := c.labFor(columns[0])
		if err != nil {
			t.Fatal(err)
		}
		lab.TrueTTL = o.TTL.Value
		got := played(t, c, lab.PlanReal(c.year.Assumed), 1)
		t.Logf("%s: %.1f minutes, and with the true values %.1f (%.1f to %.1f)", fault, got.Without.Mean, want.Without.Mean, want.Without.Low, want.Without.High)
		if got.Shortened == nil || got.Without.Mean < 0.75*want.Without.Low || got.Without.Mean > 1.25*want.Without.High {
			t.Fail()
		}
	}
}

func played(t *testing.T, c *hammered, p *faultcost.RealPlan, machines int) annual.Column {
	for _, r := range p.All() {
		r.Play()
	}
	c.year.Columns = []annual.Column{{Name: "real", Machines: machines}}
	p.Fill(&c.year.Columns[0])
	if err := c.year.Decide(); err != nil {
		t.Fatal(err)
	}
	return c.year.Columns[0]
}

func TestARunShowsWhetherALockHasAWatchdog(t *testing.T) {
	for lock, want := range map[string]bool{"single": false, "single:watchdog=true": true} {
		c := planned(t, withYear(t, options(0, "none", lock), only()...))
		lab, err := c.labOf(lock)
		if err != nil {
			t.Fatal(err)
		}
		p := lab.PlanReal(c.year.Assumed)
		p.AskForRenewals()
		if col := played(t, c, p, 1); col.Renews != want || col.Unmeasured != "" {
			t.Errorf("%s: %+v", lock, col)
		}
	}
}

func TestALibraryGetsTheViolationsOfItsServers(t *testing.T) {
	for nodes, want := range map[string]string{"1": "single", "sentinel": "sentinel", "cluster": ""} {
		o := withYear(t, options(0, "", "redisson@4.8.0:nodes="+nodes))
		o.World.Value, o.TTL = scenario.Local, given(time.Hour)
		c := planned(t, o)
		x := c.yearLockOf(c.locks[0], c.locks[0].Text)
		x.Renews = true
		lab, err := c.builtInLike(x)
		if err != nil || (lab == nil) != (want == "") || x.lab.Scenario.Lock.TTL.D() != time.Minute {
			t.Fatalf("%s: %v, with a lease of %s on real servers", nodes, err, x.lab.Scenario.Lock.TTL)
		}
		if lab != nil && (lab.Lock.Text != want || !lab.Scenario.RunsOn(scenario.Simulation) || !lab.Scenario.Lock.Watchdog || lab.Scenario.Lock.TTL.D() != o.TTL.Value) {
			t.Errorf("%s: %+v", nodes, lab.Scenario.Lock)
		}
	}
}

func TestALibraryThatFindsTheNewMasterGetsNoViolationsOfOneThatWaits(t *testing.T) {
	o := withYear(t, options(0, "", "redisson@4.8.0:nodes=sentinel"))
	o.World.Value = scenario.Local
	c := planned(t, o)
	for slope, want := range map[float64]string{0: "sentinel:read_timeout=1s:max_retries=-1", 0.1: "sentinel"} {
		x := c.yearLockOf(c.locks[0], c.locks[0].Text)
		x.Costs = []annual.Cost{{Fault: annual.Death.Name, Slope: slope}}
		if lab, err := c.builtInLike(x); err != nil || lab.Lock.Text != want {
			t.Errorf("with a slope of %g: %v, %s", slope, err, lab.Lock.Text)
		}
	}
}

func TestAManagedRedisGetsASettingAgainstEachFailover(t *testing.T) {
	o := withYear(t, options(0, "", "redis-py@5.2.1:nodes=managed"), "failover=2m")
	o.World.Value, o.TTL = scenario.Local, given(5*time.Minute)
	c := planned(t, o)
	x := c.yearLockOf(c.locks[0], c.locks[0].Text)
	if lease := x.lab.Scenario.Lock.TTL.D(); x.Unmeasured != "" || lease <= 2*time.Minute || lease >= o.TTL.Value {
		t.Fatalf("a lease of %s: %s", lease, x.Unmeasured)
	}
	x.IsManaged, x.Costs = true, []annual.Cost{{Fault: annual.Death.Name, Times: 2, IsEndless: true}, {Fault: annual.Upgrade.Name, Times: 2, IsEndless: true}}
	cured := c.curesOf(x)
	if len(cured) != 1 || cured[0].Cure.Against != deployment.Silent || cured[0].SecondCure.Against != deployment.Demoted {
		t.Fatalf("%+v", cured)
	}
	y := &c.year.Year
	y.Budget, y.Columns = annual.Length/2, []annual.Column{x.Column}
	if err := y.Decide(); err != nil || y.Take != "" {
		t.Errorf("a client that never recovers fits a budget: %v", err)
	}
}

// go-redis needs no setting, so each failover costs about its own time.
func TestTheEstimateOfAManagedRedis(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	testtier.Needs(t, testtier.Redis)
	y := called(t, "--locks", "managed", "--faults", "none", "--guard", "none", "--for", "2s", "--work", "2s", "--ttl", "8s", "--assume", "failover=10s", "--assume", "maintenance=5s").result.Year
	col := y.Columns[0]
	for fault, seconds := range map[*annual.Fault]float64{annual.Death: 10, annual.Crash: 10, annual.Zone: 10, annual.Upgrade: 5} {
		if cost := col.Cost(fault.Name); cost == nil || 2*cost.Without < 0.5*seconds || 2*cost.Without > seconds+20 {
			t.Errorf("a failover of %g s after a %s costs %+v: %s", seconds, fault.Noun, cost, col.Unmeasured)
		}
	}
	if col.ViolationsFrom != annual.ByModel || col.TwoHolders.Mean == 0 || slices.ContainsFunc(col.Costs, func(c annual.Cost) bool { return c.IsEndless }) {
		t.Errorf("%+v", col)
	}
}

// BenchmarkTheSlowestEstimates reports the processor time of a simulated call as a multiple of that of the default one.
func BenchmarkTheSlowestEstimates(b *testing.B) {
	testtier.In(b, testtier.Hammer)
	b.Setenv("LOCKCHAOS_TEST_PROGRAM", testtier.Program(b)) // its build must not count
	cost := func(b *testing.B, flags string) (seconds, megabytes float64) {
		before := processorTime()
		u := measured(b, strings.Fields("--on sim --budget 99.99% "+flags)...)
		return (processorTime() - before).Seconds(), float64(u.memory)
	}
	usual, _ := cost(b, "")
	for name, flags := range map[string]string{
		"long-lease":    "--ttl 24h",
		"long-jobs":     "--ttl 30m --work 10m",
		"watchdog":      "--locks single:watchdog=true --ttl 30s --work 10m",
		"rare-jobs":     "--ttl 30s --assume jobs=1/month",
		"many-keys":     "--ttl 60s --work 19940ms --workers 1433 --keys 25228 --down-after 5s --assume jobs=1.99/s",
		"forty-workers": "--workers 40",
		"crowd":         "--ttl 30s --work 300ms --workers 40",
		"monthly-job":   "--ttl 30m --work 10m --assume jobs=1/month",
		"overruns":      "--ttl 30s --work 45s",
	} {
		b.Run(name, func(b *testing.B) {
			seconds, megabytes := cost(b, flags)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(seconds/usual, "of-default")
			b.ReportMetric(megabytes, "MB")
		})
	}
}
