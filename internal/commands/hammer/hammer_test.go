package hammer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/checker/trial"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/report/progress"
	"lockchaos/internal/testkit/testtier"
)

// defaults returns the request of a call without flags.
func defaults() request {
	return request{Experiment: experiment.For(experiment.Hammer)}
}

// given returns a setting of the user, or for zero a setting that the user has left out.
func given[T comparable](value T) experiment.Setting[T] {
	var zero T
	return experiment.Setting[T]{Value: value, Given: value != zero}
}

func newPlan(o request) (*Plan, error) { return New(o.Experiment, o.Caller) }

// options returns the options of a short simulated call.
func options(length time.Duration, faults string, locks ...string) request {
	o := defaults()
	o.World.Value, o.For, o.Locks.Value = scenario.Simulation, given(length), locks
	if faults != "" {
		o.Faults.Value = strings.Split(faults, ",")
	}
	return o
}

// hammered is a plan with its result, which is empty before the run.
type hammered struct {
	*Plan
	*Result
	result *tally.Result
}

func planOf(o request) (*hammered, error) {
	p, err := newPlan(o)
	if err != nil {
		return nil, err
	}
	c := &hammered{Plan: p}
	return c.with(&Result{counts: p.emptyResult()}), nil
}

func (c *hammered) with(r *Result) *hammered {
	c.Result, c.result = r, r.counts
	return c
}

func (c *hammered) Describe() *results.Result { return c.Result.Describe() }

func (c *hammered) scripted() *scripted { return &scripted{c.Plan} }

// Run reports whether the test has an answer.
func (c *hammered) Run(ctx context.Context, batch runner.Batch, progress io.Writer, columns int) (bool, error) {
	r, err := c.Plan.Run(ctx, batch, progress, columns)
	if r != nil {
		c.with(r)
	}
	return r != nil, err
}

// running returns the test before its first round.
func (c *hammered) running(t *testing.T, batch runner.Batch) *test {
	c.with(&Result{Dir: batch.Dir, counts: c.emptyResult()})
	meter := &meter{display: progress.New(io.Discard, 0, progress.Timed)}
	t.Cleanup(meter.forget)
	return &test{Plan: c.Plan, batch: batch, result: c.Result, meter: meter}
}

// countedRun lets the checker judge a history of a saved run, and counts the verdict.
func countedRun(t *testing.T, run *results.Assessment, h *history.History) *tally.Counts {
	t.Helper()
	j, err := savedJob(run)
	if err == nil {
		err = j.countHistory(h, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	return j.counts
}

// call plans and runs a hammer. prepare gives the batch its world. It returns the folder, too.
func call(t testing.TB, o request, prepare func(*runner.Batch)) (*hammered, string) {
	t.Helper()
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	batch, _ := c.Batch()
	batch.Dir = t.TempDir()
	prepare(&batch)
	columns := 0
	if batch.Around == nil { // as on a terminal, the meter reads the histories while they grow
		columns = 80
	}
	if done, err := c.Run(t.Context(), batch, io.Discard, columns); !done || err != nil {
		t.Fatal(done, err)
	}
	return c, batch.Dir
}

// simulated runs a hammer in the simulation. change may replace parts of each cluster.
func simulated(t *testing.T, o request, change func(*sim.Cluster, cluster.Spec) runner.Cluster) (*hammered, string) {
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

func said(t testing.TB, c *hammered) string {
	t.Helper()
	var text strings.Builder
	if err := c.Write(&text, "verbose", "DIR", 0); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// expect checks the exit code and the answer of a call.
func expect(t *testing.T, c *hammered, code int, says ...string) {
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

// sum adds the counters of all rounds of a row.
// sum includes the rounds that shared the machine, whose scenarios are numbered.
func (p *plainReads) sum(row results.Key) (sum int64) {
	for run, value := range p.Range {
		if name := run.(string); strings.HasPrefix(name, row.Scenario) && slices.Contains(strings.Fields(name), row.Guard) {
			sum += value.(int64)
		}
	}
	return sum
}

// check checks a call with the default locks, guards and faults, and without --for.
func (p *plainReads) check(t *testing.T, c *hammered, dir string) {
	t.Helper()
	expect(t, c, results.ExitExpected)
	for _, l := range c.locks {
		for _, row := range c.result.Lock(l.name).Rows {
			key := results.Key{Scenario: l.Name + "/hammer", Guard: row.Guard}
			runs, _ := filepath.Glob(filepath.Join(dir, l.Name+".hammer*", row.Guard, "t*"))
			if value := p.sum(key); value != row.Value || row.Added-row.Lost != row.Value {
				t.Errorf("%s: the servers have %v, but the table %d added, %d lost and the counter %d", key, value, row.Added, row.Lost, row.Value)
			}
			if row.Guarded != (row.WrongWrites == 0) || row.Guarded != (row.Wrong == nil) || row.Guarded && row.Lost > 0 {
				t.Errorf("%s lost %d updates by %d writes: %v", key, row.Lost, row.WrongWrites, row.Wrong)
			}
			var lost int64
			for _, harm := range row.Incidents {
				lost += harm.Lost
			}
			if lost != row.Lost {
				t.Errorf("%s lost %d updates, but its incidents %d", key, row.Lost, lost)
			}
			checkRecount(t, row, runs)
			for _, x := range row.Trials {
				if x.Outcome == trial.Broke && slices.Contains(harmless[row.Series], x.Kind) {
					t.Errorf("%s broke %s, but chaos versus says that it cannot", x.Kind, key)
				}
			}
		}
	}
}

// harmless has the faults for which chaos versus says "no".
var harmless = map[string][]string{
	"single": {"crash", "server-pause", "partition"}, "sentinel": {"crash"}, "redlock": {"crash", "server-pause", "partition"},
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

// Promise: the numbers of hammer agree with the data on its servers, and with a second count from the workers' reports.
func TestTheTableTellsTheLocksApart(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	var plain plainReads
	c, dir := simulated(t, options(0, "", defaults().Locks.Value...), func(c *sim.Cluster, spec cluster.Spec) runner.Cluster {
		return readAtEnd{c, func() { plain.read(spec.Name, c.Direct(cluster.Resource)) }}
	})
	plain.check(t, c, dir)
	for kind, want := range map[string]string{ // split votes and late acquires can block a lock for a moment
		"pause": "broke broke broke", "late-write": "broke broke broke", "holder-crash": "held held held", "restart": "broke broke held",
		"minority-restart": "- - broke", "clock-jump": "broke broke held", "minority-clock": "- - broke", "crash": "down down down",
		"lagging-crash": "- broke -", "server-pause": "down down down", "waking-master": "- broke -", "partition": "down broke down",
		"crash-with-settings": "- back held", "returning-master": "- broke -", "healing-partition": "- broke -", "planned-failover": "- broke -", "late-command": "held held broke",
	} {
		if got := worstOf(c, kind); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s: %s, expected %s", kind, got, want)
		}
	}
	expect(t, c, results.ExitExpected, "the holder dies ok ok ok a server restarts empty two holders two holders two holders *",
		"a machine dies down down down † with client settings n/a recovers ok and its replicas lag n/a two holders ‡ n/a and soon returns n/a two holders § n/a a server hangs down two holders down †",
		"a lock command arrives late ok ok two holders ¶", "¶ Known bug redsync/late-release of the client, also seen with one or five Redis", "with a fencing token 0, stuck ‖ 0, stuck ‖ 0 with compare-and-set 0 0 0",
		"* Violated only if the holder has the lock on just three of the five servers. † A majority had answered, but redsync waited", "‡ Violated only if the lease outlasts the failover. Seen with a lease of 4 s.",
		fmt.Sprintf("Updates lost with the lock alone %d of %d", c.result.Rows[0].Lost, c.result.Rows[0].Added),
		"Porcupine confirms two holders with each lock: DIR/porcupine.html",
		"with an idempotency key 0 - -", "loses a reply "+onlyTheKeySurvives,
		"Protect the data with compare-and-set and an idempotency key", "Not tested: db-restart, db-failover and side effects")
	if cause := regexp.MustCompile(`a majority had answered \(4 servers\), but w\d waited for n\d, so its call took`); !cause.MatchString(strings.Join(strings.Fields(said(t, c)), " ")) {
		t.Errorf("the answer lacks %s", cause)
	}
	var order []string
	for _, row := range c.result.Rows[:6] {
		order = append(order, row.Series+" "+row.Guard)
	}
	if got := strings.Join(order, ", "); got != "single none, single fence-read, sentinel none, sentinel fence-read, redlock none, redlock fence-read" {
		t.Errorf("the rows of earlier releases have moved: %s", got)
	}
}

// worstOf returns the worst outcome of each lock.
func worstOf(c *hammered, kind string) string {
	var all []string
	for _, l := range c.result.Locks() {
		if k := plan.Find(kind); l.Applies(k) {
			all = append(all, string(l.Cell(k).Worst()))
		} else {
			all = append(all, "-")
		}
	}
	return strings.Join(all, " ")
}

// The old master gives the lock for seconds after a split has ended.
func TestAFaultEndsWhenOneMasterIsLeft(t *testing.T) {
	t.Parallel()
	o := options(6*time.Second, "partition", "sentinel")
	o.Guards.Value = []string{"none"}
	var masters []int
	c, _ := simulated(t, o, func(c *sim.Cluster, _ cluster.Spec) runner.Cluster {
		return readAtEnd{c, func() {
			roles := ""
			for _, node := range []string{"n1", "n2", "n3"} {
				info, _ := c.Command(context.Background(), node, "INFO", "replication")
				roles += fmt.Sprint(info)
			}
			masters = append(masters, strings.Count(roles, "role:master"))
		}}
	})
	expect(t, c, results.ExitExpected, "a network partition two holders", "replaces n1 as the master", "w1 gets the lock on n1. The lease of w2 is still valid, but its key never reached this server")
	if !slices.Equal(slices.Compact(masters), []int{1}) {
		t.Errorf("the runs ended with %v masters", masters)
	}
}

func TestAHardenedServerRestartsEmptyAfterTheLease(t *testing.T) {
	t.Parallel()
	o := options(4*time.Second, "restart", "single:hardened", "single:persistence=always")
	o.TTL, o.For = given(3*time.Second), given(12*time.Second)
	o.Seed.Value = 2 // with some seeds, an acquire waits out the restart, and leaves its key for a further lease
	o.Guards.Value = []string{"none"}
	c, _ := simulated(t, o, nil)
	expect(t, c, results.ExitExpected, "a server restarts empty back in ", " s two holders")
}

// A folder in the place of the page stands for a full disk.
func TestACallThatCannotSaveHasNoAnswer(t *testing.T) {
	t.Parallel()
	c, err := planOf(options(time.Second, "none", "single"))
	if err != nil {
		t.Fatal(err)
	}
	batch, _ := c.Batch()
	batch.Dir, batch.World = t.TempDir(), runner.Simulated
	batch.Jobs, batch.Around = 1, func(run func()) { vtime.Bubble(t, run) }
	if err := os.MkdirAll(filepath.Join(batch.Dir, Page, "full"), 0o755); err != nil {
		t.Fatal(err)
	}
	if done, err := c.Run(t.Context(), batch, io.Discard, 0); done || err == nil {
		t.Error(done, err)
	}
}

func TestNothingIsLostWithoutFaults(t *testing.T) {
	t.Parallel()
	c, _ := simulated(t, options(2*time.Second, "none", "single"), nil)
	expect(t, c, results.ExitExpected, "both leases were valid never", "with the lock alone 0 ", "mutual exclusion held", "No fault was injected", "add --work 0s --rest 0s")
}

// forgetful loses the lock once, in a hold and without any fault.
type forgetful struct{ *sim.Cluster }

func (c forgetful) Record(ctx context.Context, rec *history.Recorder) error {
	time.AfterFunc(1501*time.Millisecond, func() { _, _ = c.Command(ctx, "n1", "DEL", "counter") })
	return c.Cluster.Record(ctx, rec)
}

// Promise: hammer exits with 1 if two leases overlap although no fault was active.
func TestTwoValidLeasesWithoutAFaultFail(t *testing.T) {
	t.Parallel()
	o := options(3*time.Second, "none", "single")
	o.Guards.Value, o.Work.Value = []string{"none"}, "900ms"
	c, _ := simulated(t, o, func(c *sim.Cluster, _ cluster.Spec) runner.Cluster { return forgetful{c} })
	expect(t, c, results.ExitUnexpected, "both leases were valid 1 time", "FAILED: one Redis has the bug double-grant")
}

// Promise: hammer exits with 1 if a client shows a bug that the user has not accepted.
func TestAMistakeFailsUnlessItIsAccepted(t *testing.T) {
	t.Parallel()
	o := options(4*time.Second, "pause", "single-bare-del")
	o.Guards.Value, o.Work.Value = []string{"none"}, "200ms"
	c, _ := simulated(t, o, nil)
	expect(t, c, results.ExitUnexpected, "FAILED: single-bare-del has the bug foreign-release.")
	o.Accept.Value = filepath.Join(t.TempDir(), "accepted.txt")
	for text, code := range map[string]int{
		"\ufeff# known\r\nForeign-Release-in-release \r\n": results.ExitExpected, "orphan\nacquire-ignores-owner\n": results.ExitUnexpected,
		"del-ignores-owner\ncall-never-returns\nclock-skew\n": results.ExitExpected,
	} {
		if err := os.WriteFile(o.Accept.Value, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		c, _ = simulated(t, o, nil)
		expect(t, c, code, "foreign-release")
	}
	if err := os.WriteFile(o.Accept.Value, []byte("orphan\nforeign-relase\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := planOf(o); err == nil || !strings.Contains(err.Error(), `accepted.txt:2: "foreign-relase" is not the name of a bug, did you mean foreign-release?`) {
		t.Error(err)
	}
}

// slowRestarts needs a whole lease to start a server.
type slowRestarts struct{ *sim.Cluster }

func (c slowRestarts) StartNode(ctx context.Context, name string) (string, error) {
	time.Sleep(time.Second)
	return c.Cluster.StartNode(ctx, name)
}

func TestASlowMachineLeavesATryUntested(t *testing.T) {
	t.Parallel()
	o := options(3*time.Second, "restart", "single")
	o.Guards.Value = []string{"none"}
	c, _ := simulated(t, o, func(c *sim.Cluster, _ cluster.Spec) runner.Cluster { return slowRestarts{c} })
	expect(t, c, results.ExitInconclusive, "restarts empty untested", "the server restarted so slowly")
	if rates := c.Describe().Rates; len(rates) != 1 || rates[0].Faults != 0 {
		t.Errorf("a later night would be compared with %+v", rates)
	}
}

// recounted counts the first run of a call again, after a change of its history.
func recounted(t *testing.T, c *hammered, dir string, change func(*history.History)) {
	t.Helper()
	row := c.result.Rows[0]
	run, err := results.OpenRun(filepath.Join(dir, results.Key{Scenario: c.locks[0].Name + "/hammer", Guard: row.Guard, Trial: 1}.Path()))
	if err != nil {
		t.Fatal(err)
	}
	h, err := run.History()
	if err != nil {
		t.Fatal(err)
	}
	change(h)
	row.Counts = tally.Counts{}
	row.Add(countedRun(t, run.Assessment, h))
}

// replaceFaults puts an event in the place of each step of a fault.
func replaceFaults(by history.Event) func(*history.History) {
	return func(h *history.History) {
		for i, e := range h.Events {
			if e.Fault != nil {
				by.Seq, by.T = e.Seq, e.T
				h.Events[i] = by
			}
		}
	}
}

func TestAnOverlapFromAStallHasItsOwnLine(t *testing.T) {
	t.Parallel()
	stall := history.Event{Kind: history.Stall, Value: int64(400 * time.Millisecond)}
	for _, c := range []struct {
		lock, fault, says string
		by                history.Event
	}{
		{"single", "pause", "this machine stalled 1 time", stall},
		{"single", "pause", "the work outlasted the lease 1 time", history.Event{Kind: history.Note}},
		{"sentinel", "partition", "this machine stalled 1 time", history.Event{Kind: history.Note}},
	} {
		o := options(map[string]time.Duration{"pause": 4 * time.Second, "partition": 6 * time.Second}[c.fault], c.fault, c.lock)
		o.Guards.Value = []string{"none"}
		call, dir := simulated(t, o, nil)
		recounted(t, call, dir, replaceFaults(c.by))
		expect(t, call, results.ExitInconclusive, c.says) // the planned fault is missing now
	}
}

// The record of a remote server is all that shows its end.
func TestAServerThatGoesAwayBlamesNoLock(t *testing.T) {
	testtier.In(t, testtier.Unit, testtier.Race)
	t.Parallel()
	o := options(6*time.Second, "crash", "redlock")
	o.Guards.Value = []string{"none"}
	c, dir := simulated(t, o, func(c *sim.Cluster, _ cluster.Spec) runner.Cluster { return staysDown{c} })
	recounted(t, c, dir, replaceFaults(history.Event{Kind: history.Record, Node: "n1", Lock: "counter", Change: &history.Change{How: history.ChangeBlind}}))
	expect(t, c, results.ExitHarness, "the server n1 stopped, although chaos had injected no such fault")
}

// slowStart refuses each command of the workers for three seconds.
type slowStart struct{ *sim.Cluster }

func (c slowStart) Record(ctx context.Context, rec *history.Recorder) error {
	_, err := c.CrashNode(ctx, "n1")
	time.AfterFunc(3001*time.Millisecond, func() { _, _ = c.StartNode(ctx, "n1") })
	return errors.Join(err, c.Cluster.Record(ctx, rec))
}

func TestTheStartOfTheWorkersIsNoOutage(t *testing.T) {
	t.Parallel()
	o := options(5*time.Second, "none", "single")
	o.Guards.Value = []string{"none"}
	c, _ := simulated(t, o, func(c *sim.Cluster, _ cluster.Spec) runner.Cluster { return slowStart{c} })
	if row := c.result.Rows[0]; row.Outage.Length > time.Second || row.Added == 0 || row.Worked > 4*time.Second {
		t.Errorf("an outage of %s, and %d writes in %s", row.Outage.Length, row.Added, row.Worked)
	}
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

// Promise: hammer exits with 1 if a fence does not work.
func TestASabotagedFenceFails(t *testing.T) {
	t.Parallel()
	c, _ := simulated(t, options(5*time.Second, "pause", "single"), func(c *sim.Cluster, _ cluster.Spec) runner.Cluster {
		return risingTokens{c, new(int64)}
	})
	expect(t, c, results.ExitUnexpected, "First lost update (one Redis with a fencing token):", "it did not keep the counter correct with one Redis")
	if checks := c.Describe().Checks; checks[0].Status != results.Passed || checks[1].Status != results.Failed || checks[1].Run == "" {
		t.Errorf("%+v", checks)
	}
}

type stillClocks struct{ *sim.Cluster }

func (stillClocks) JumpClock(context.Context, string, time.Duration) (string, error) { return "", nil }

// Promise: a fault without effect is untested.
func TestAFaultWithoutEffectIsNotCounted(t *testing.T) {
	t.Parallel()
	c, _ := simulated(t, options(7*time.Second, "pause,clock-jump", "single"), func(c *sim.Cluster, _ cluster.Spec) runner.Cluster {
		return stillClocks{c}
	})
	expect(t, c, results.ExitInconclusive, "the holder is paused two holders a server's clock jumps untested", "the fault had no proven effect")
}

type staysDown struct{ *sim.Cluster }

func (staysDown) StartNode(context.Context, string) (string, error) { return "started", nil }

func TestAStuckLockFails(t *testing.T) {
	t.Parallel()
	o := options(18*time.Second, "crash,clock-jump", "single")
	o.Guards.Value = []string{"none"}
	c, dir := simulated(t, o, func(c *sim.Cluster, _ cluster.Spec) runner.Cluster { return staysDown{c} })
	expect(t, c, results.ExitAvailability, "a server's clock jumps two holders", "a machine dies stuck", "the lock stayed stuck: nobody could work after a dead server")
	recounted(t, c, dir, func(h *history.History) {
		last := &h.Events[slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Fault != nil && e.Fault.ID == history.Deadline })-1]
		*last = history.Event{Seq: last.Seq, T: last.T, Kind: history.Stall, Host: "w1", Value: int64(10 * time.Second)}
	})
	expect(t, c, results.ExitInconclusive, "a machine dies untested", "this machine stalled for up to 10.0 s")
}

func TestALongCallKeepsOnlyItsFirstEvidence(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := options(180*time.Second, "pause", "single")
	o.Guards.Value, o.Workers.Value, o.Work.Value = []string{"none"}, 2, "50ms-150ms"
	c, dir := simulated(t, o, nil)
	expect(t, c, results.ExitExpected)
	row := c.result.Rows[0]
	if runs, err := results.Runs(dir); err != nil || c.result.Rounds != 6 || len(runs) > 2 || len(row.Examples) != 2 || row.Incidents["pause"].N < 45 {
		t.Errorf("the runs %v (%v) and %d examples are kept for %v", runs, err, len(row.Examples), row.Incidents)
	}
	p := row.Plot
	if last := p.Points[len(p.Points)-1]; len(p.Points) > 500 || last.Added() != row.Added || last.Value() != row.Value {
		t.Errorf("the plot has %d points, and ends at %v. The row has %d and %d", len(p.Points), last, row.Added, row.Value)
	}
	if len(p.Wrong) != row.WrongWrites || row.WrongWrites < 40 {
		t.Errorf("the plot marks %d of %d wrong writes", len(p.Wrong), row.WrongWrites)
	}
	if !p.Crowded || p.Bands != nil || len(row.FirstPlot.Bands) < 9 {
		t.Errorf("the plot has %d bands, and that of the first round %d", len(p.Bands), len(row.FirstPlot.Bands))
	}
}

// The data of these workloads is full after a few writes, so each fault needs a round of its own.
func TestOtherWorkloadsMeetEachFault(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	for workload, damage := range map[string]string{"payment": "order 1 was charged 2 times", "gift-card": "the card paid for 4 purchases"} {
		o := options(9*time.Second, "pause,late-write,restart", "single")
		o.Workload.Value = workload
		c, _ := simulated(t, o, nil)
		expect(t, c, results.ExitExpected, "is paused two holders a write arrives late two holders", "restarts empty two holders", "Wrong writes", "First damage:", damage, "Protect the data with")
	}
}

func TestALockWithoutTokensGetsAVersion(t *testing.T) {
	t.Parallel()
	c, _ := simulated(t, options(4*time.Second, "pause,crash", "redsync-single"), nil)
	expect(t, c, results.ExitExpected, "a machine dies down") // although that takes longer than --for
	if row := c.result.Rows[1]; row.Guard != "version" || row.Label != "version" || row.Refused != 1 || row.Lost != 0 {
		t.Errorf("%s", said(t, c))
	}
}

func TestAFaultThatOneLockCannotGetIsLeftOutForAll(t *testing.T) {
	o := defaults()
	o.Locks.Value = []string{"single", "nats"}
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	batch, _ := c.Batch()
	if err := c.fitToWorld(batch); err != nil {
		t.Fatal(err)
	}
	var want []tally.Skip
	for _, kind := range []string{"restart", "clock-jump", "minority-restart", "minority-clock"} {
		want = append(want, tally.Skip{Kind: kind, Why: "chaos does not have this fault for nats"})
	}
	if !reflect.DeepEqual(c.skipped, want) || slices.Contains(c.kinds, catalogue.Restart) {
		t.Errorf("%+v", c.skipped)
	}
}

func TestPostgresGetsNewServersAfterEachFailover(t *testing.T) {
	o := defaults()
	o.Locks.Value = []string{"postgres"}
	c, err := planOf(o)
	if err != nil {
		t.Fatal(err)
	}
	faults := 0
	for r := range c.scripted().rounds {
		if r.alone() != nil {
			continue
		}
		faults += len(r.faults)
		i := slices.IndexFunc(r.faults, func(f plan.Fault) bool { return f.Kind.Replaces })
		if i >= 0 && i < len(r.faults)-1 || r.faults[0].At <= 0 || r.faults[0].At > 2*time.Second {
			t.Errorf("round %d has %+v", r.number, r.faults)
		}
	}
	if faults < 2*len(c.scripted().sharing())+2 { // a restart and a clock jump also get a watched try
		t.Errorf("%d faults of %d kinds", faults, len(c.kinds))
	}
}

func TestWrongOptions(t *testing.T) {
	for want, change := range map[string]func(*request){
		"--rest -1ms: expected 0s to the lease of 1s":              func(o *request) { o.Rest.Value = -time.Millisecond },
		`--for 2s: too short for a pause. Expected at least 3.65s`: func(o *request) { o.For = given(2 * time.Second) },
		`--for -1s: expected 1s to`:                                func(o *request) { o.For = given(-time.Second) },
		`--every -1s: expected`:                                    func(o *request) { o.Every.Value = -time.Second },
		`--workers 1: expected 2 to 50`:                            func(o *request) { o.Workers.Value = 1 },
		`--ttl 100ms: expected whole milliseconds from 500ms`:      func(o *request) { o.TTL = given(100 * time.Millisecond) },
		`--ttl 1s: etcd gives no lease below 2s`:                   func(o *request) { o.TTL, o.Locks.Value = given(time.Second), []string{"etcd"} },
		`--work "2s-1s": expected a time such as 10ms`:             func(o *request) { o.Work.Value = "2s-1s" },
		`--faults "paus"`:                                          func(o *request) { o.Faults.Value = []string{"paus"} },
		`--faults pause: it is listed twice`:                       func(o *request) { o.Faults.Value = []string{"pause", "pause"} },
		`--faults none cannot be combined with a fault`:            func(o *request) { o.Faults.Value = []string{"pause", "none"} },
		`--guard "slots"`:                                          func(o *request) { o.Guards.Value = []string{"slots"} },
		`--guard fence: it needs a fencing token, but redsync-single gives none. Use version`: func(o *request) {
			o.Guards.Value, o.Locks.Value = []string{"fence"}, []string{"redsync-single"}
		},
		`--faults minority-restart: it needs a lock with at least three servers`: func(o *request) {
			o.Faults.Value, o.Locks.Value = []string{"minority-restart"}, []string{"single"}
		},
		`--persistence "alway"`:                  func(o *request) { o.Persistence.Value = "alway" },
		`--workload "countr"`:                    func(o *request) { o.Workload.Value = "countr" },
		`the lock etcd cannot run with --on sim`: func(o *request) { o.World.Value, o.Locks.Value = scenario.Simulation, []string{"etcd"} },
	} {
		o := defaults()
		change(&o)
		if _, err := planOf(o); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("expected %s, got %v", want, err)
		}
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

func TestFencedIsTheFenceThatChecksReads(t *testing.T) {
	for name, fence := range map[string]string{"counter": "fence-read", "gift-card": "fence"} {
		o := options(0, "pause", "single")
		o.Workload.Value, o.Guards.Value = name, []string{"unfenced", "fenced"}
		if p, err := newPlan(o); err != nil || !slices.Equal(p.guards, []string{"none", fence}) {
			t.Errorf("%s: %+v, %v", name, p, err)
		}
		o.Guards.Value = []string{fence, "fenced"}
		if _, err := newPlan(o); err == nil || !strings.Contains(err.Error(), "listed twice") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
