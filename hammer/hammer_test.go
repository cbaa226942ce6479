package hammer

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/cluster"
	"lockchaos/cluster/sim"
	"lockchaos/cluster/sim/vtime"
	"lockchaos/hammer/internal/tally"
	"lockchaos/history"
	"lockchaos/results"
	"lockchaos/runner"
	"lockchaos/scenario"
)

// options returns the options of a short simulated call.
func options(length time.Duration, faults string, locks ...string) Options {
	o := Defaults()
	o.World, o.For, o.Locks = scenario.Simulation, length, locks
	if faults != "" {
		o.Faults = strings.Split(faults, ",")
	}
	return o
}

// call plans and runs a hammer. prepare gives the batch its world. It returns the folder, too.
func call(t testing.TB, o Options, prepare func(*runner.Batch)) (*Call, string) {
	t.Helper()
	c, err := Plan(o)
	if err != nil {
		t.Fatal(err)
	}
	batch, _ := c.Batch()
	batch.Dir = t.TempDir()
	prepare(&batch)
	if done, err := c.Run(t.Context(), batch, io.Discard, 0); !done || err != nil {
		t.Fatal(done, err)
	}
	return c, batch.Dir
}

// simulated runs a hammer in the simulation. change may replace parts of each cluster.
func simulated(t *testing.T, o Options, change func(*sim.Cluster, cluster.Spec) runner.Cluster) (*Call, string) {
	t.Helper()
	return call(t, o, func(b *runner.Batch) {
		b.World, b.Jobs, b.Around = runner.Simulated, 1, func(run func()) { vtime.Bubble(t, run) }
		if change != nil {
			b.World = runner.WorldOf(func(_ context.Context, spec cluster.Spec) (runner.Cluster, error) {
				return change(sim.Up(spec, sim.DefaultLatency), spec), nil
			})
		}
	})
}

func said(t testing.TB, c *Call) string {
	t.Helper()
	var text strings.Builder
	if err := c.Write(&text, "terminal", "DIR", 0); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// expect checks the exit code and the answer of a call.
func expect(t *testing.T, c *Call, code int, says ...string) {
	t.Helper()
	text := said(t, c)
	if got := c.Describe().ExitCode; got != code {
		t.Errorf("exit code %d, expected %d:\n%s", got, code, text)
	}
	for _, words := range says {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), words) {
			t.Errorf("the answer lacks %q:\n%s", words, text)
		}
	}
}

// plainReads has the counter of each run, as a client of its own has read it after the run.
type plainReads struct{ sync.Map }

func (p *plainReads) read(run string, client *redis.Client) {
	if value, err := client.Get(context.Background(), "counter").Int64(); err == nil {
		p.Store(run, value)
	}
}

// check checks a call of one round with the default guards.
func (p *plainReads) check(t *testing.T, c *Call) {
	t.Helper()
	expect(t, c, results.ExitExpected, "Each lock got the same faults")
	for _, l := range c.subjects {
		for _, row := range l.rows {
			name := results.Key{Scenario: l.Name + "/hammer", Guard: row.Guard}.String()
			if value, _ := p.Load(name); value != row.Value || row.Added-row.Lost != row.Value {
				t.Errorf("%s: the server has %v, but the table %d added, %d lost and the counter %d", name, value, row.Added, row.Lost, row.Value)
			}
			if row.Guarded != (row.Lost == 0) || row.Guarded != (row.Wrong == nil) {
				t.Errorf("%s lost %d updates: %v", name, row.Lost, row.Wrong)
			}
			var lost int64
			for _, harm := range row.Incidents {
				lost += harm.Lost
			}
			if lost != row.Lost {
				t.Errorf("%s lost %d updates, but its incidents %d", name, row.Lost, lost)
			}
			for _, k := range c.kinds {
				if row.Faults[k.Name] == 0 {
					t.Errorf("%s got no %s", name, k.Noun)
				}
			}
		}
	}
}

// readAtEnd calls read before its cluster ends.
type readAtEnd struct {
	*sim.Cluster
	read func()
}

func (c readAtEnd) Close() error {
	c.read()
	return c.Cluster.Close()
}

func TestOnlyUnfencedCountersLoseUpdates(t *testing.T) {
	t.Parallel()
	var plain plainReads
	c, _ := simulated(t, options(18*time.Second, "", Defaults().Locks...), func(c *sim.Cluster, spec cluster.Spec) runner.Cluster {
		return readAtEnd{c, func() { plain.read(spec.Name, c.Direct(cluster.Resource)) }}
	})
	plain.check(t, c)
	for _, row := range c.result.Rows {
		for _, kind := range []string{"pause", "late-write"} {
			if got := row.Incidents[kind].N; got != row.Faults[kind] {
				t.Errorf("%s, %s: %d incidents for %d faults %s", row.Lock, row.Label, got, row.Faults[kind], kind)
			}
		}
	}
	single, sentinel, redlock := c.result.Rows[0], c.result.Rows[2], c.result.Rows[4]
	if single.Outage.Kind != "crash" || single.Outage.Length < 3*time.Second || redlock.Outage.Length > 1100*time.Millisecond {
		t.Errorf("a crash must stop one Redis, and not Redlock: %+v, %+v", single.Outage, redlock.Outage)
	}
	if sentinel.Outage.Length >= single.Outage.Length || sentinel.Incidents["partition"].N == 0 || redlock.Incidents["partition"].N > 0 {
		t.Errorf("Sentinel must fail over, and have two masters: %+v, %v; Redlock: %v", sentinel.Outage, sentinel.Incidents, redlock.Incidents)
	}
}

func TestNothingIsLostWithoutFaults(t *testing.T) {
	t.Parallel()
	c, _ := simulated(t, options(2*time.Second, "none", "single"), nil)
	expect(t, c, results.ExitExpected, "No fault took effect.", "one holder linearizable fenced", "One worker at a time had the lock")
}

// risingTokens sabotages a fence: each operation of a worker arrives with a token above all earlier ones.
type risingTokens struct {
	*sim.Cluster
	last *int64
}

func (c risingTokens) Client(host, node string) *redis.Client {
	client := c.Cluster.Client(host, node)
	client.AddHook(c)
	return client
}

func (risingTokens) DialHook(next redis.DialHook) redis.DialHook { return next }

func (risingTokens) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (c risingTokens) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if args := cmd.Args(); strings.HasPrefix(cmd.Name(), "eval") {
			*c.last++
			args[len(args)-4] = *c.last // see resource.RedisStep
		}
		return next(ctx, cmd)
	}
}

func TestASabotagedFenceFails(t *testing.T) {
	t.Parallel()
	c, _ := simulated(t, options(5*time.Second, "pause", "single"), func(c *sim.Cluster, _ cluster.Spec) runner.Cluster {
		return risingTokens{c, new(int64)}
	})
	expect(t, c, results.ExitUnexpected, "First loss (one Redis, fenced):", "The guard did not keep the data right with one Redis")
	if checks := c.Describe().Checks; checks[0].Status != results.Passed || checks[1].Status != results.Failed || checks[1].Run == "" {
		t.Errorf("%+v", checks)
	}
}

type stillClocks struct{ *sim.Cluster }

func (stillClocks) JumpClock(context.Context, string, time.Duration) (string, error) { return "", nil }

func TestAFaultWithoutEffectIsNotCounted(t *testing.T) {
	t.Parallel()
	c, _ := simulated(t, options(6*time.Second, "pause,clock-jump", "single"), func(c *sim.Cluster, _ cluster.Spec) runner.Cluster {
		return stillClocks{c}
	})
	expect(t, c, results.ExitInconclusive, "The lock got 1 pause.", "a clock jump had no proven effect")
}

type staysDown struct{ *sim.Cluster }

func (staysDown) StartNode(context.Context, string) (string, error) { return "started", nil }

func TestAStuckLockFails(t *testing.T) {
	t.Parallel()
	o := options(10*time.Second, "crash,pause", "single")
	o.Guards = []string{"none"}
	c, dir := simulated(t, o, func(c *sim.Cluster, _ cluster.Spec) runner.Cluster { return staysDown{c} })
	expect(t, c, results.ExitAvailability, "The lock got 1 crash.", "the lock stayed stuck: nobody got the lock from")

	row := c.result.Rows[0]
	run, err := results.OpenRun(filepath.Join(dir, row.Stuck.Run))
	if err != nil {
		t.Fatal(err)
	}
	h, err := run.History()
	if err != nil {
		t.Fatal(err)
	}
	last := &h.Events[len(h.Events)-1]
	*last = history.Event{Seq: last.Seq, T: last.T, Kind: history.Stall, Host: "w1", Value: int64(10 * time.Second)}
	busy, err := tally.Count(tally.Run{History: h, Verdict: run.Verdict})
	if err != nil {
		t.Fatal(err)
	}
	row.Counts = *busy
	expect(t, c, results.ExitInconclusive, "The busy machine kept a process waiting for 10.0 s")
}

func TestALongCallKeepsOnlyItsFirstEvidence(t *testing.T) {
	t.Parallel()
	o := options(150*time.Second, "pause", "single")
	o.Guards, o.Workers, o.Work = []string{"none"}, 2, "50ms-150ms"
	c, dir := simulated(t, o, nil)
	expect(t, c, results.ExitExpected, "for 150 s in 5 rounds")
	row := c.result.Rows[0]
	if runs, err := results.Runs(dir); err != nil || len(runs) != 1 || len(row.Examples) != 2 || row.Incidents["pause"].N < 45 {
		t.Errorf("the runs %v (%v) and %d examples are kept for %v", runs, err, len(row.Examples), row.Incidents)
	}
	p := row.Plot
	if last := p.Points[len(p.Points)-1]; len(p.Points) > 500 || last.Added() != row.Added || last.Value() != row.Value {
		t.Errorf("the plot has %d points, and ends at %v. The row has %d and %d", len(p.Points), last, row.Added, row.Value)
	}
	if !p.Crowded || p.Bands != nil || len(row.FirstPlot.Bands) < 9 {
		t.Errorf("the plot has %d bands, and that of the first round %d", len(p.Bands), len(row.FirstPlot.Bands))
	}
}

// The data of these workloads is full after a few writes, so each fault needs a round of its own.
func TestOtherWorkloadsMeetEachFault(t *testing.T) {
	t.Parallel()
	for workload, damage := range map[string]string{"payment": "order 1 was charged 2 times", "gift-card": "the card paid for 4 purchases"} {
		o := options(7*time.Second, "pause,late-write", "single")
		o.Workload = workload
		c, _ := simulated(t, o, nil)
		expect(t, c, results.ExitExpected, "in 2 rounds", "The lock got 1 pause, 1 late write.", "First damage:", damage, "a check at the resource did")
	}
}

func TestALockWithoutTokensGetsAVersion(t *testing.T) {
	t.Parallel()
	c, _ := simulated(t, options(4*time.Second, "pause,crash", "redsync-single"), nil)
	expect(t, c, results.ExitExpected, "No crash: --for leaves no time.")
	if row := c.result.Rows[1]; row.Guard != "version" || row.Label != "version" || row.Refused != 1 || row.Lost != 0 {
		t.Errorf("%s", said(t, c))
	}
}

func TestAFaultThatOneLockCannotGetIsLeftOutForAll(t *testing.T) {
	o := Defaults()
	o.Locks = []string{"single", "nats"}
	c, err := Plan(o)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.skipKinds(c.samples); err != nil {
		t.Fatal(err)
	}
	want := []tally.Skip{{Kind: "clock-jump", Why: "chaos does not have this fault for nats"}}
	if !reflect.DeepEqual(c.result.Skipped, want) || len(c.kinds) != len(o.Faults)-1 {
		t.Errorf("%+v", c.result.Skipped)
	}
}

func TestWrongOptions(t *testing.T) {
	for want, change := range map[string]func(*Options){
		`--for 2s: too short for a pause. Expected at least 4.11s`: func(o *Options) { o.For = 2 * time.Second },
		`--for -1s: expected 1s to`:                                func(o *Options) { o.For = -time.Second },
		`--every -1s: expected`:                                    func(o *Options) { o.Every = -time.Second },
		`--workers 1: expected 2 to 50`:                            func(o *Options) { o.Workers = 1 },
		`--ttl 100ms: expected whole milliseconds from 500ms`:      func(o *Options) { o.TTL = 100 * time.Millisecond },
		`--ttl 1s: etcd gives no lease below 2s`:                   func(o *Options) { o.TTL, o.Locks = time.Second, []string{"etcd"} },
		`--work "2s-1s": expected a time such as 10ms`:             func(o *Options) { o.Work = "2s-1s" },
		`--work 1s: expected less than the lease of 1s`:            func(o *Options) { o.Work = "1s" },
		`--faults "paus"`:                                          func(o *Options) { o.Faults = []string{"paus"} },
		`--faults pause: it is listed twice`:                       func(o *Options) { o.Faults = []string{"pause", "pause"} },
		`--faults none: expected it alone`:                         func(o *Options) { o.Faults = []string{"pause", "none"} },
		`--guard "slots"`:                                          func(o *Options) { o.Guards = []string{"slots"} },
		`--guard fence: it needs a fencing token, but redsync-single gives none. Use version`: func(o *Options) {
			o.Guards, o.Locks = []string{"fence"}, []string{"redsync-single"}
		},
		`--workload "countr"`:                    func(o *Options) { o.Workload = "countr" },
		`the lock etcd cannot run with --on sim`: func(o *Options) { o.World, o.Locks = scenario.Simulation, []string{"etcd"} },
	} {
		o := Defaults()
		change(&o)
		if _, err := Plan(o); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("expected %s, got %v", want, err)
		}
	}
}

func TestTheMeterCountsAHistoryWhileItGrows(t *testing.T) {
	c, err := Plan(options(0, "", "single"))
	if err != nil {
		t.Fatal(err)
	}
	var screen strings.Builder
	dir, m := t.TempDir(), &meter{result: c.result, to: &screen, columns: 80, began: time.Now()}
	m.follow(dir, []*job{{}})
	defer m.forget()
	m.tails[0].path = filepath.Join(dir, results.HistoryFile)
	const wrote = `{"kind":"return","do":"write","result":"ok","value":7}` + "\n"
	for _, step := range []struct{ history, want string }{
		{wrote + wrote[:20], "unfenced 1 7 -"},
		{wrote + wrote + `{"kind":"return","do":"read","result":"refused"}` + "\n", "unfenced 2 7 1"},
	} {
		if err := os.WriteFile(m.tails[0].path, []byte(step.history), 0o644); err != nil {
			t.Fatal(err)
		}
		screen.Reset()
		if m.draw(); !strings.Contains(strings.Join(strings.Fields(screen.String()), " "), step.want) {
			t.Errorf("expected %s:\n%s", step.want, &screen)
		}
	}
	if !strings.HasPrefix(screen.String(), "\r\x1b[5A") {
		t.Errorf("the meter does not write over its five lines: %q", &screen)
	}
}

// With the 50 ms of redsync's default, no try ends in time if each round trip is as slow as on a starved machine.
func TestRedlockWorksOnASlowMachine(t *testing.T) {
	for lock, want := range map[string]int{"redlock": results.ExitExpected, "redlock:timeout_factor=0.05": results.ExitInconclusive} {
		c, _ := simulated(t, options(2*time.Second, noFaults, lock), func(c *sim.Cluster, spec cluster.Spec) runner.Cluster {
			for _, worker := range spec.Hosts {
				for _, node := range spec.Nodes {
					if err := c.Link(worker.Name, node.Name).Delay(t.Context(), "slow", 30*time.Millisecond, 0); err != nil {
						t.Error(err)
					}
				}
			}
			return c
		})
		expect(t, c, want)
	}
}
