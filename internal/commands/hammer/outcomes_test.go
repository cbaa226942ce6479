package hammer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/history"
	"lockchaos/internal/report"
	"lockchaos/internal/testkit/testtier"
	"lockchaos/workloads"
)

// Promise: hammer blames no correct built-in lock.
func TestNoCorrectLockHasAMistake(t *testing.T) {
	testtier.In(t, testtier.CI)
	var guards []string
	for _, form := range workloads.Default().Forms {
		guards = append(guards, form.Name)
	}
	seed := int64(0)
	for _, name := range []string{"single", "redsync-single", "redislock", "sentinel", "redlock"} {
		for _, lock := range []string{name, name + ":hardened"} {
			for _, persistence := range []string{cluster.PersistNone, cluster.PersistEverySec, cluster.PersistAlways} {
				seed++
				o := options(0, "", lock)
				o.Guards.Value, o.Persistence.Value, o.Seed.Value, o.Workers.Value, o.Work.Value = guards, persistence, seed, 3, "150ms"
				if name == "redsync-single" || name == "redislock" { // they have no tokens
					o.Guards.Value = slices.DeleteFunc(slices.Clone(guards), func(g string) bool { return strings.HasPrefix(g, "fence") })
				}
				t.Run(lock+"/"+persistence, func(t *testing.T) {
					t.Parallel()
					c, _ := simulated(t, withEachFaultOnce(t, o), nil)
					l := c.result.Locks()[0]
					hasProblem := slices.ContainsFunc(l.Rows, func(row *tally.Row) bool { return row.Stuck != nil || row.Gap != nil || row.Error != nil })
					isAccused := slices.ContainsFunc(l.Bugs(), func(m tally.Bug) bool { return !m.IsStock })
					if hasProblem || isAccused || len(c.result.Untested(l)) > 0 {
						t.Error(said(t, c))
					}
				})
			}
		}
	}
}

func withEachFaultOnce(t *testing.T, o request) request {
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	o.For = given(plan.Draw(o.Seed.Value, c.scripted().sharing(), c.times, 0).Length(1))
	return o
}

// Promise: each fault meets a guard that accepts writes.
func TestEachFaultMeetsAFenceThatWorks(t *testing.T) {
	t.Parallel()
	o := options(10*time.Second, "restart", "single")
	o.Guards.Value = []string{"fence-read"}
	c, dir := simulated(t, o, nil)
	expect(t, c, results.ExitExpected, "with a fencing token 0, stuck", "raise the token counter above the last accepted token")
	restarts, accepts := 0, false
	for _, e := range firstHistory(t, c, dir, "fence-read").Events {
		if e.Kind == history.Return && e.Do == history.Read {
			accepts = e.Result == history.OK
		}
		if e.Fault != nil && e.Fault.Step == history.FaultStart {
			restarts++
			if !accepts {
				t.Errorf("the restart at %s met a fence that refuses its holder", e.T)
			}
		}
	}
	row := c.result.Rows[0]
	if stuck := row.StuckFences().N(); stuck != restarts || restarts < 3 || len(row.Plot.Downtimes) != stuck || row.Refused == 0 {
		t.Errorf("%d of %d restarts left the fence stuck, and the plot has %v", stuck, restarts, row.Plot.Downtimes)
	}
	if text := said(t, c); strings.Contains(text, "Protect the data with") || !strings.Contains(written(t, c, "html", ""), ">stuck</text>") {
		t.Errorf("the answer advises a stuck fence, or the plot does not label it:\n%s", text)
	}
}

func TestAFenceOnWritesAloneFails(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"pause", "late-write"} {
		o := options(8*time.Second, fault, "single")
		o.Guards.Value = []string{"fence", "fence-read"}
		c, _ := simulated(t, o, nil)
		expect(t, c, results.ExitUnexpected, "Do not rely on a fencing token that only writes check", "Protect the data with a fencing token that is checked on each read and write")
	}
}

func TestWaitGetsItsCreditAndItsOutage(t *testing.T) {
	t.Parallel()
	o := options(6*time.Second, "partition,lagging-crash", "sentinel", "sentinel:wait=2")
	o.Guards.Value = []string{"none"}
	c, _ := simulated(t, o, nil)
	expect(t, c, results.ExitExpected, "With sentinel (wait=2), mutual exclusion held, but the work was down")
	for _, kind := range []string{"partition", "lagging-crash"} {
		if got := worstOf(c, kind); got != "broke down" {
			t.Errorf("%s: %s", kind, got)
		}
	}
}

// idleHosts changes what the client of each worker answers to an acquire. A nil reply leaves it to the client.
type idleHosts struct {
	*sim.Cluster
	instead func(worker string) *host.Reply
}

type idleHost struct {
	host.Host
	instead func() *host.Reply
}

func (c idleHosts) StartHost(ctx context.Context, name string, init host.Init, events func(host.Event)) (host.Host, error) {
	h, err := c.Cluster.StartHost(ctx, name, init, events)
	return idleHost{h, func() *host.Reply { return c.instead(name) }}, err
}

func (h idleHost) Do(ctx context.Context, r host.Request) (host.Reply, error) {
	if r.Op != host.OpAcquire {
		return h.Host.Do(ctx, r)
	}
	if reply := h.instead(); reply != nil {
		r.OnReply(*reply)
		return *reply, nil
	}
	return h.Host.Do(ctx, r)
}

// Promise: hammer passes no lock that does nothing.
func TestALockThatDoesNothingIsNoPass(t *testing.T) {
	t.Parallel()
	refusal := &host.Reply{Error: &host.Error{Code: host.CodeRefused, Definite: true}}
	for says, x := range map[string]struct {
		code    int
		instead func(worker string, age time.Duration) *host.Reply
	}{
		"never got the lock": {results.ExitInconclusive, func(worker string, _ time.Duration) *host.Reply {
			return map[bool]*host.Reply{true: refusal}[worker != "w1"]
		}},
		"no other worker asked for the lock in time": {results.ExitInconclusive, func(string, time.Duration) *host.Reply {
			time.Sleep(2 * time.Second)
			return nil
		}},
		"the lock stayed stuck": {results.ExitAvailability, func(_ string, age time.Duration) *host.Reply {
			return map[bool]*host.Reply{true: refusal}[age > 3*time.Second]
		}},
		"accepted no write": {results.ExitInconclusive, func(string, time.Duration) *host.Reply { return refusal }},
	} {
		o := options(5*time.Second, "restart", "single")
		o.Guards.Value, o.Workers.Value = []string{"none"}, 2
		c, _ := simulated(t, o, func(c *sim.Cluster, _ cluster.Spec) runner.Cluster {
			began := time.Now()
			return idleHosts{c, func(worker string) *host.Reply { return x.instead(worker, time.Since(began)) }}
		})
		expect(t, c, x.code, says, "gives no reason to trust one Redis")
	}
}

// An interrupt leaves the locks that have had no turn, and the fault that is under way, untested.
func TestAnInterruptedTestGivesNoAdvice(t *testing.T) {
	testtier.In(t, testtier.Unit, testtier.Race)
	t.Parallel()
	o := options(8*time.Second, "crash", "single", "redlock")
	o.Guards.Value = []string{"none"}
	c, dir := simulated(t, o, nil)
	h := firstHistory(t, c, dir, "none")
	healed := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Fault != nil && e.Fault.Step == history.FaultHealed })
	h.Events, h.Complete = h.Events[:healed+1], false
	last := h.Events[healed]
	h.Events = append(h.Events, history.Event{Seq: last.Seq + 1, T: last.T, Kind: history.Note, Code: history.CodeEndedEarly})
	run, err := results.OpenRun(dir + "/" + c.result.Rows[0].Trials[0].Run)
	if err != nil {
		t.Fatal(err)
	}
	counts := countedRun(t, run.Assessment, h)
	c.result.Rows[0].Counts, c.result.Rows[1].Counts = *counts, tally.Counts{}
	c.result.Unfinished = "interrupted"
	expect(t, c, results.ExitInconclusive, "a machine dies untested untested", "the test was interrupted", "gives no advice")
}

func TestCompareReportsWorkThatGotWorse(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	night := func(lock string, seed int64, change func(*request)) *results.Result {
		o := options(40*time.Second, "crash", lock)
		o.Guards.Value, o.Seed.Value, o.Workers.Value = []string{"none", "fence-read"}, seed, 3
		change(&o)
		c, _ := simulated(t, o, nil)
		return c.Describe()
	}
	same := func(*request) {}
	for _, x := range []struct {
		before, after *results.Result
		want          string
	}{
		{night("single", 1, func(o *request) { o.Persistence.Value = "always" }), night("single", 1, same), "[single, guard fence-read: keeps working]"},
		{night("sentinel", 1, same), night("sentinel", 1, func(o *request) { o.DownAfter = given(10 * time.Second) }), "[sentinel: crash-with-settings, outage]"},
		{night("sentinel", 2, same), night("sentinel", 3, same), "[]"},
	} {
		var names []string
		for _, f := range report.CompareChecks(x.before, x.after).Failures {
			names = append(names, f.Name)
		}
		if fmt.Sprint(names) != x.want {
			t.Errorf("the new failures are %v, expected %s", names, x.want)
		}
	}
}

func TestTheFirstLineSaysHowLongItTakes(t *testing.T) {
	o := defaults()
	o.For = given(13 * time.Minute)
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	batch, _ := c.Batch()
	var said strings.Builder
	c.newMeter(c.result, batch, &said, 0)
	if want := c.result.Settings.For.Minutes(); c.mode.duration(batch).Minutes() < want || !strings.HasPrefix(said.String(), "This test takes about ") {
		t.Errorf("for %.0f minutes of work, it says %q", want, &said)
	}
}

func TestASeedRepeatsInTheSimulation(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := options(14*time.Second, "holder-crash,restart,crash,late-write", "sentinel")
	o.Guards.Value = []string{"fence-read"}
	var histories []string
	for range 2 {
		c, dir := simulated(t, o, nil)
		histories = append(histories, string(firstHistory(t, c, dir, "fence-read").Bytes()))
	}
	if histories[0] != histories[1] {
		t.Error("the two histories differ")
	}
}
