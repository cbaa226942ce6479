package hammer

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/testkit/testtier"
)

// This file tests that the table is true at other settings than ours.

func unguarded(faults string, locks ...string) request {
	o := options(0, faults, locks...)
	o.Guards.Value = []string{"none"}
	return o
}

// Promise: each outage agrees with a slow recount, also with a user's settings.
func TestTheTableAtAUsersSettings(t *testing.T) {
	testtier.In(t, testtier.Main)
	for name, x := range map[string]struct {
		faults, lock string
		change       func(*request)
		code         int
		says         []string
	}{
		"a replica's later expiry is no overwrite": {"clock-jump", "sentinel", func(o *request) { o.Work.Value = "0s-2s" }, 0, []string{"jumps two holders"}},
		"a master without replicas refuses the release": {"lagging-crash", "sentinel:hardened", func(o *request) {
			o.TTL, o.Work.Value, o.Workers.Value, o.DownAfter = given(2*time.Second), "0s-1s", 10, given(5*time.Second)
		}, 0, []string{"replicas lag down", "even before the master dies"}},
		"a rest is no crawl, although the fault comes first": {"partition", "single", func(o *request) {
			o.Workload.Value, o.TTL, o.Work.Value, o.Rest.Value, o.Workers.Value = "payment", given(4*time.Second), "100ms", time.Second, 4
		}, 0, []string{"network partition down"}},
		"work beyond the lease is said": {"holder-crash", "single", func(o *request) {
			o.TTL, o.Work.Value = given(2*time.Second), "0s-4s"
		}, 0, []string{"overlaps with the next holder"}},
		"a slow answer is service": {"delay", "single", func(o *request) {
			o.TTL, o.Work.Value, o.Rest.Value, o.Workers.Value = given(2600*time.Millisecond), "1.5s", 0, 7
		}, 0, []string{"is slow ok"}},
		"a rival slips in before the cut": {"server-pause,minority-restart,late-write", "redlock:retry_delay=20ms", func(o *request) {
			o.Seed.Value, o.Workload.Value, o.TTL, o.Work.Value, o.Workers.Value = 1411, "gift-card", given(4500*time.Millisecond), "90ms", 4
		}, 0, []string{"then restart two holders"}},
		"a renewal on the old master takes nothing again": {"partition", "sentinel:watchdog=true", func(o *request) {
			o.Workload.Value, o.TTL, o.Work.Value, o.Workers.Value = "sessions", given(2*time.Second), "8s", 3
		}, 0, []string{"network partition two holders"}},
		"a new worker knows its stream": {"holder-crash", "single", func(o *request) { o.Workload.Value, o.TTL = "sessions", given(3*time.Second) }, 0, []string{"holder dies ok"}},
		"a resting rival asks": {"restart,clock-jump", "redlock:tries=1", func(o *request) {
			o.Work.Value, o.Rest.Value, o.Workers.Value = "200ms", time.Second, 2
		}, 0, []string{"restarts empty two holders *", "jumps two holders *"}},
		"a greedy worker gives way": {"minority-clock", "redlock", func(o *request) {
			o.TTL, o.Work.Value, o.Rest.Value, o.Workers.Value = given(18*time.Second), "3.8s", 0, 2
		}, 0, []string{"bare majority, then clock jump two holders"}},
		"a failover outlasts the lease":         {"crash", "sentinel:stock", func(o *request) { o.TTL = given(30 * time.Second) }, 0, []string{"a machine dies down with client settings back in 3", "lease 30 s, down-after 30 s"}},
		"the lease outlasts a failover":         {"crash", "sentinel:stock", func(o *request) { o.TTL, o.Workers.Value = given(time.Minute), 2 }, 0, []string{"with client settings back in 5"}},
		"replicas lag for a slow failover":      {"lagging-crash", "sentinel", func(o *request) { o.DownAfter = given(10 * time.Second) }, 0, []string{"replicas lag two holders *", "outlasts the failover. Seen with a lease of 16 s."}},
		"replicas lag for a long lease":         {"lagging-crash", "sentinel", func(o *request) { o.TTL, o.Workers.Value = given(time.Minute), 2 }, 0, []string{"replicas lag two holders Updates"}},
		"a master hangs just before an acquire": {"server-pause", "sentinel", func(o *request) { o.TTL = given(3 * time.Second) }, 0, []string{"a server hangs two holders Updates"}},
		"a planned failover at a long lease":    {"planned-failover", "sentinel:stock", func(o *request) { o.TTL, o.Workers.Value = given(8*time.Second), 2 }, 0, []string{"a planned failover two holders"}},
		"safeguards leave no moment untested":   {"crash,server-pause,planned-failover", "sentinel:hardened", func(o *request) { o.Workers.Value = 2 }, 0, nil},
		"a release on the other master is no bug": {"partition,lagging-crash", "sentinel:hardened", func(o *request) {
			o.TTL, o.DownAfter, o.Workers.Value = given(600*time.Millisecond), given(6*time.Second), 3
		}, 0, nil},
		"a master wakes after a long down-after": {"waking-master", "sentinel", func(o *request) { o.DownAfter = given(30 * time.Second) }, 0, []string{"and wakes two holders"}},
		"a split heals in the failover of a hardened lock": {"partition", "sentinel:hardened", func(o *request) {
			o.TTL, o.DownAfter, o.Work.Value, o.Workers.Value = given(5*time.Second), given(6800*time.Millisecond), "100ms", 3
		}, 0, []string{"network partition two holders"}},
		"a short lease leaves time after the cut":              {"clock-jump", "redlock:hardened", func(o *request) { o.TTL, o.Workers.Value = given(600*time.Millisecond), 3 }, 0, []string{"jumps two holders"}},
		"a split hides no restart":                             {"partition+restart", "single", func(*request) {}, 0, []string{"partition + restart two holders"}},
		"a run that is given up during a job leaves no orphan": {"flush+delay", "single", func(o *request) { o.Work.Value = "2s" }, 2, nil},
		"a power loss meets long work": {"power-loss", "single:persistence=everysec", func(o *request) { o.TTL, o.Work.Value, o.Workers.Value = given(3*time.Second), "1.8s", 2 }, 0,
			[]string{"loses power two holders"}},
		"a stock Redis evicts nothing":         {"evict", "single", func(*request) {}, 0, []string{"memory is full ok *", "Redis refused writes"}},
		"a cache evicts the lock":              {"evict", "single:maxmemory=1gb:maxmemory-policy=allkeys-lru", func(*request) {}, 0, []string{"memory is full two holders"}},
		"a synced write survives a power loss": {"power-loss", "single:persistence=always", func(*request) {}, 0, []string{"loses power ok"}},
		"an unsynced write does not":           {"power-loss", "single:persistence=everysec", func(*request) {}, 0, []string{"loses power two holders"}},
		"a holder that checks its lease is safe": {"early-pause,cut-off,reset,worker-clock", "single", func(*request) {}, 0,
			[]string{"lease check ok the holder is partitioned ok a connection breaks ok a worker's clock jumps ok"}},
		"a suspended holder is not":             {"suspend", "single", func(*request) {}, 0, []string{"is suspended two holders"}},
		"a fast clock breaks only a single key": {"clock-skew", "single", func(*request) {}, 0, []string{"are skewed two holders"}},
		"a fast clock needs a bare majority":    {"clock-skew", "redlock", func(*request) {}, 0, []string{"are skewed two holders", "runs 50 % fast", "just three of the five"}},
		"the recipe survives a late command":    {"late-command", "redlock:hardened", func(*request) {}, 0, []string{"a lock command arrives late ok"}},
		"a late release deletes the next lock":  {"late-command", "single-bare-del", func(*request) {}, 1, []string{"a lock command arrives late two holders"}},
		"a split leaves one worker":             {"partition", "single", func(*request) {}, 0, []string{"network partition down"}},
		"redsync crawls": {"server-pause", "redlock", func(o *request) { o.TTL, o.Work.Value = given(8*time.Second), "200ms" }, 0,
			[]string{"hangs down", "one worker keeps the lock for 6.8 s (--work: 0.2 s)"}},
		"a lock that renews":        {"pause,crash", "single:watchdog=true", func(o *request) { o.Work.Value = "1500ms" }, 0, []string{"paused two holders", "dies down"}},
		"no work fits into a lease": {"pause", "single", func(o *request) { o.Work.Value = "1500ms" }, 2, []string{"--work outlasted each lease of 1 s"}},
		"tokens catch up by luck": {"restart", "single", func(o *request) { o.Workload.Value, o.Guards.Value = "payment", []string{"fence"} }, 0,
			[]string{"caught up only because it was still low", "No fencing token in this test kept the data correct"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := unguarded(x.faults, x.lock)
			x.change(&o)
			c, _ := simulated(t, o, nil)
			expect(t, c, x.code, x.says...)
		})
	}
}

// With workers that ask at once, many holders have a bare majority by themselves.
func TestARowOfRedlockHasItsCondition(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := unguarded("restart,minority-restart", "redlock:tries=1")
	o.Workers.Value, o.Rest.Value = 10, 0
	c, _ := simulated(t, o, nil)
	expect(t, c, results.ExitExpected, "restarts empty two holders *", "* Violated only if the holder has the lock on just three of the five servers.", "only 3 of 5 servers, a bare majority")
	if row := c.result.Rows[0]; row.Bare == 0 || row.Bare >= row.Won {
		t.Errorf("%d of %d holders had a bare majority", row.Bare, row.Won)
	}
	if text := said(t, c); strings.Contains(text, " wrong\n") || strings.Contains(text, "a second") && strings.Contains(text, "Increments") {
		t.Errorf("with faults, the counts belong on the page:\n%s", text)
	}
}

// The server comes back empty after the stretched hold, but within the lease.
func TestAHoldThatEndsTooSoonIsNoEvidence(t *testing.T) {
	t.Parallel()
	o := unguarded("restart", "single:restart_delay=8600ms")
	o.TTL, o.Workers.Value = given(10*time.Second), 2
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	early := plan.Fault{Kind: catalogue.Restart, At: time.Second, Moment: 100 * time.Millisecond}
	batch, _ := c.Batch()
	batch.Dir, batch.World = t.TempDir(), runner.Simulated
	batch.Jobs, batch.Around = 1, func(run func()) { vtime.Bubble(t, run) }
	if err := c.running(t, batch).playRound(t.Context(), c.jobsOf(round{faults: []plan.Fault{early, early.Watched()}})); err != nil {
		t.Fatal(err)
	}
	expect(t, c, results.ExitInconclusive, "restarts empty untested", "only after the holder had finished")
}

type cannotRepair struct{ *sim.Cluster }

func (cannotRepair) StartNode(context.Context, string) (string, error) {
	return "", errors.New("the agent is gone")
}

func TestOurFailedRepairBlamesNoLock(t *testing.T) {
	t.Parallel()
	o := unguarded("crash", "single")
	o.For = given(4 * time.Second)
	c, _ := simulated(t, o, func(c *sim.Cluster, _ cluster.Spec) runner.Cluster { return cannotRepair{c} })
	expect(t, c, results.ExitInconclusive, "a machine dies untested", "the agent is gone")
	if c.result.Rows[0].IsStuck() || c.result.Locks()[0].Cell(catalogue.Crash).WorstWork() != trial.Untested {
		t.Error(said(t, c))
	}
}

// oneAtATime is a world with servers for only one run.
type oneAtATime struct {
	runner.World
	isTaken *bool
}

func (w oneAtATime) Reserve(ctx context.Context, _ cluster.Spec) (runner.World, func(), error) {
	if *w.isTaken {
		return nil, nil, ctx.Err()
	}
	*w.isTaken = true
	return w.World, func() { *w.isTaken = false }, nil
}

func TestRunsThatWaitForServersTakeLonger(t *testing.T) {
	o := defaults()
	o.Faults.Value = []string{"pause"}
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	batch, _ := c.Batch()
	together := c.mode.duration(batch)
	batch.World = oneAtATime{isTaken: new(bool)}
	round := c.mode.roundLength()
	if apart := c.mode.duration(batch); together < round || together > 3*round/2 || apart < 9*round || apart > 9*together {
		t.Errorf("nine runs take %s at once, and %s one after the other", together, apart)
	}
}

func TestAnInterruptKeepsARealError(t *testing.T) {
	stop, broken := errors.New("interrupted"), errors.New("disk full")
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(stop)
	for _, err := range []error{nil, context.Canceled, stop} {
		if got := withInterrupt(ctx, err); got.Error() != stop.Error() {
			t.Errorf("%v becomes %q", err, got)
		}
	}
	if got := withInterrupt(ctx, broken); !errors.Is(got, stop) || !errors.Is(got, broken) {
		t.Error(got)
	}
}
