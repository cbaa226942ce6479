package hammer

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

func TestAPartitionWithClockSkewBreaksRedlockButNotTheFence(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := options(20*time.Second, "partition+clock-skew", "redlock")
	o.Guards.Value = []string{"unfenced", "fenced"}
	c, _ := simulated(t, o, nil)
	expect(t, c, results.ExitExpected, "two holders", "porcupine.html")
	unfenced, fenced := c.result.Rows[0], c.result.Rows[1]
	if unfenced.Lost == 0 || fenced.Lost != 0 || fenced.TwoHolders == 0 {
		t.Errorf("%d updates are lost without the fence, and %d with it, in %d violations", unfenced.Lost, fenced.Lost, fenced.TwoHolders)
	}
}

// pairs returns each fault of the holder with each fault of a server, and a partition with a restart, a death or a clock fault.
func pairs() (all []string) {
	for _, holder := range catalogue.All() {
		for _, server := range catalogue.All() {
			if holder.OfHolder && (server.HitsServer() || server == catalogue.LateCommand) && server != catalogue.CrashWithSettings {
				all = append(all, holder.Name+"+"+server.Name)
			}
		}
	}
	return append(all, "partition+restart", "partition+crash", "partition+clock-jump", "partition+clock-skew")
}

// leavesTrace has a fault of a scenario that each entry must leave in a history, written without the catalogue.
var leavesTrace = map[string]string{
	"pause": "pause-host", "early-pause": "pause-host", "suspend": "pause-host", "late-write": "hold", "holder-crash": "kill-host", "cut-off": "partition",
	"restart": "restart-node", "minority-restart": "restart-node", "restart-with-disk": "restart-node", "power-loss": "power-loss", "evict": "evict",
	"flush": "flush", "clock-jump": "clock-jump", "minority-clock": "clock-jump", "clock-skew": "clock-rate", "minority-skew": "clock-rate", "crash": "crash-node",
	"lagging-crash": "cut-replication", "returning-master": "crash-node", "server-pause": "pause-node", "waking-master": "pause-node", "healing-partition": "partition", "delay": "delay",
	"partition": "partition", "planned-failover": "failover", "late-command": "hold",
}

func TestPairsOfFaultsTakeEffectAndAccuseNoCorrectLock(t *testing.T) {
	testtier.In(t, testtier.Main, testtier.Hammer)
	t.Parallel()
	var all [][2]string
	for _, lock := range []string{"single", "sentinel", "redlock", "redsync-single", "redislock"} {
		for _, pair := range pairs() {
			if _, err := newPlan(unguarded(pair, lock)); err == nil {
				all = append(all, [2]string{lock, pair})
			} else if !strings.Contains(err.Error(), "it needs") {
				t.Errorf("%s is refused for %s without a need: %v", pair, lock, err)
			}
		}
	}
	rand.New(rand.NewPCG(uint64(*firstSeed), 0)).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	for _, x := range all[:testtier.Size(testtier.Hammer, 8, len(all))] {
		t.Run(x[0]+"/"+x[1], func(t *testing.T) {
			t.Parallel()
			c, dir := simulated(t, unguarded(x[1], x[0]), nil)
			if code := c.Describe().ExitCode; code != results.ExitExpected {
				t.Errorf("exit code %d:\n%s", code, said(t, c))
			}
			provesBoth := func(h *history.History) bool {
				return !slices.ContainsFunc(strings.Split(x[1], "+"), func(name string) bool {
					return !slices.ContainsFunc(h.Events, func(e history.Event) bool {
						return e.Fault != nil && e.Fault.Name == leavesTrace[name] && e.Fault.Step == history.FaultProved
					})
				})
			}
			if !slices.ContainsFunc(savedRuns(t, dir), provesBoth) {
				t.Error("no run has proved both faults")
			}
			for _, k := range []*catalogue.Fault{tally.NoFault, tally.FalseClaim, tally.Unexplained} {
				if n := c.result.Locks()[0].Incidents(k.Name); n > 0 {
					t.Errorf("%d violations count as %s", n, k.Title)
				}
			}
		})
	}
}

func TestTheTrialsOfACombinationVaryTheirOrderAndTargets(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	_, dir := simulated(t, unguarded("partition+restart", "redlock"), nil)
	var seen []string
	for _, h := range savedRuns(t, dir) {
		var steps []string
		for _, e := range h.Events {
			if f := e.Fault; f != nil && f.Step == history.FaultStart {
				steps = append(steps, strings.TrimSpace(f.Name+" "+f.How+" "+f.Targets[len(f.Targets)-1][max(0, len(f.Targets[len(f.Targets)-1])-2):]))
			}
		}
		seen = append(seen, strings.Join(strings.Fields(strings.Join(steps, ", ")), " "))
	}
	for _, want := range []string{"partition n5, restart-node n1", "partition split n1, restart-node n1", "restart-node n1, partition split n2", "partition n5, restart-node n2"} {
		if !slices.Contains(seen, want) {
			t.Errorf("no trial has %q:\n%s", want, strings.Join(seen, "\n"))
		}
	}
}

func TestATrialOfACombinationCountsOnlyIfEachFaultTookEffect(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	_, dir := simulated(t, unguarded("clock-jump+flush", "single"), nil)
	for _, name := range []string{"clock-jump", "flush"} {
		h := savedRuns(t, dir)[0]
		for _, e := range h.Events {
			if f := e.Fault; f != nil && f.Name == name && f.Step == history.FaultProved {
				f.Step = history.FaultUnproved
			}
		}
		v, err := checker.Judge(h)
		if err != nil {
			t.Fatal(err)
		}
		if x := v.Trials[0]; x.TookEffect || x.Outcome != trial.Untested {
			t.Errorf("without the proof of %s, the trial is %s", name, x.Outcome)
		}
	}
}

func TestADeadMachineTakesItsSentinelAndItsReturnHidesNoOutage(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	c, dir := simulated(t, unguarded("crash", "sentinel"), nil)
	l := c.result.Locks()[0]
	for k, want := range map[*catalogue.Fault]trial.Outcome{catalogue.Crash: trial.Down, catalogue.CrashWithSettings: trial.Back, catalogue.ReturningMaster: trial.Broke} {
		if got := l.Cell(k).Worst(); got != want {
			t.Errorf("%s is %s, expected %s:\n%s", k.Name, got, want, said(t, c))
		}
	}
	expect(t, c, results.ExitExpected, "with client settings", "Lease 5 s, down-after 1 s")
	for _, h := range savedRuns(t, dir) {
		deaths := slices.DeleteFunc(slices.Clone(h.Events), func(e history.Event) bool {
			return e.Fault == nil || e.Fault.Name != "crash-node" || e.Fault.Step != history.FaultStart
		})
		for _, e := range deaths {
			if f := e.Fault; f.Watch && (len(deaths) > 1 || !slices.Equal(f.Targets, []string{"n1", "s1"})) || !f.Watch && len(f.Targets) > 1 {
				t.Errorf("one of %d deaths of a run hits %v, and measures the outage: %t", len(deaths), f.Targets, f.Watch)
			}
		}
	}
}

// redsync retries inside one acquire, so the next holder may have asked long before its lease began.
func TestAFastClockMeetsAFullHoldAfterALongWait(t *testing.T) {
	o := unguarded("clock-skew", "redsync-single")
	o.TTL, o.Work.Value, o.Workers.Value, o.Seed.Value = given(3*time.Second), "480ms", 4, 6
	c, _ := simulated(t, o, nil)
	expect(t, c, results.ExitExpected, "the clocks are skewed two holders")
}
