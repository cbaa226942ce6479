package servers

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/simulated"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

func TestMain(m *testing.M) {
	if slices.Equal(os.Args[1:], []string{"host"}) {
		host.Main(context.Background())
		return
	}
	m.Run()
}

const python = "python3 ../../../../examples/hosts/testdata/locks/"

func open(tb testing.TB, lock string, nodes int) search.Search {
	return openWith(tb, lock, stepping.Subject{World: scenario.Local, Nodes: nodes})
}

func openWith(tb testing.TB, lock string, settings stepping.Subject) search.Search {
	subject, err := search.NewSubject(lock, settings)
	if err != nil {
		tb.Fatal(err)
	}
	testtier.Needs(tb, testtier.Redis)
	if strings.Contains(lock, "python3") {
		testtier.Needs(tb, testtier.Python)
	}
	machine, err := local.Open(tb.Context())
	if err != nil {
		tb.Fatal(err)
	}
	pool := NewPool(tb.Context(), machine, subject, 0)
	tb.Cleanup(func() { pool.Close(); machine.Close() })
	return search.Search{Subject: subject, Runner: logged{pool, tb}, Jobs: Jobs, Depth: 1, Callers: true}
}

// logged logs each run that proves nothing, because the search itself repeats such runs.
type logged struct {
	*Pool
	tb testing.TB
}

func (l logged) Run(ctx context.Context, job search.Job) (*search.Outcome, error) {
	o, err := l.Pool.Run(ctx, job)
	unclear := err == nil && (o.Doubt != "" || o.Diverged)
	if unclear {
		l.tb.Logf("%v proved nothing: busy machine %t, diverged %t: %s", job.Schedule, o.Busy, o.Diverged, o.Doubt)
	}
	return o, err
}

func withoutSkew(all []stepping.Deviation) []stepping.Deviation {
	return slices.DeleteFunc(slices.Clone(all), func(d stepping.Deviation) bool { return d.Kind.Skews() })
}

func inRealTime() stepping.Subject {
	return stepping.Subject{Clock: search.RealClock, TTL: stalltest.Lease(time.Second)}
}

// A release script reaches its DEL only while the lock is its own.
func TestOnlyAWriteIsRefused(t *testing.T) {
	t.Parallel()
	s := open(t, "single", 1)
	sim := simulated.Runner{Subject: s.Subject, Bubble: func(f func()) { vtime.Bubble(t, f) }}
	for _, runner := range []search.Runner{s.Runner, sim} {
		run := func(schedule stepping.Schedule) *search.Outcome {
			o, err := runner.Run(t.Context(), search.Job{Job: stepping.Job{Schedule: schedule, Trace: true}})
			if err != nil {
				t.Fatal(err)
			}
			return o
		}
		with := func(schedule stepping.Schedule, kind stepping.Kind, at string) stepping.Schedule {
			for _, d := range run(schedule).Next {
				if d.Host == 0 && d.Kind == kind && strings.Contains(d.At, at) {
					return schedule.With(d)
				}
			}
			t.Fatalf("%s offers no %s at %s", schedule.Describe(), kind, at)
			return schedule
		}
		isRefused := func(schedule stepping.Schedule) bool {
			return bytes.Contains(run(with(schedule, stepping.OutOfMemory, "DEL")).History, []byte("MISCONF"))
		}
		root := stepping.Schedule{Situation: stepping.Contention}
		if own, expired := isRefused(root), isRefused(with(root, stepping.Overrun, "")); !own || expired {
			t.Errorf("%T refuses the release of a held lock: %t, and of an expired one: %t", runner, own, expired)
		}
	}
}

// Both transports derive the same schedules, also after a deviation of each kind.
func TestSameAsSimulation(t *testing.T) {
	t.Parallel()
	oneRetry := map[string]any{"max_retries": 1} // with more, the random pauses of go-redis can outlast a lease
	s := openWith(t, "single-bare-del", stepping.Subject{World: scenario.Local, Options: oneRetry})
	compare := func(schedule stepping.Schedule) *search.Outcome {
		job := search.Job{Job: stepping.Job{Schedule: schedule}}
		want, err := simulated.Runner{Subject: s.Subject, Bubble: func(f func()) { vtime.Bubble(t, f) }}.Run(t.Context(), job)
		if err != nil {
			t.Fatal(err)
		}
		got, err := s.Conclude(t.Context(), job)
		if err != nil {
			t.Fatal(err)
		}
		got.Next = withoutSkew(got.Next)
		same := !got.Diverged && slices.EqualFunc(got.Faults, want.Faults, func(a, b cause.Cause) bool { return a.Name == b.Name }) && slices.Equal(got.Next, want.Next)
		if !same {
			t.Errorf("%v:\nservers    %+v\nsimulation %+v", schedule, got, want)
		}
		return want
	}
	root, seen := stepping.Schedule{Situation: stepping.Contention}, map[stepping.Kind]bool{}
	for _, d := range compare(root).Next {
		if d.Act == 1 && !seen[d.Kind] {
			seen[d.Kind] = true
			compare(root.With(d))
		}
	}
	if len(seen) != 14 {
		t.Errorf("only these kinds were offered: %v", seen)
	}
}

func TestBlockedWaiter(t *testing.T) {
	testtier.In(t, testtier.Long)
	for code, lock := range []string{"wakeup.py fixed", "wakeup.py"} {
		t.Run(lock, func(t *testing.T) {
			t.Parallel()
			s := open(t, python+lock, 1)
			s.Callers = false
			s.Jobs, s.Allow = 1, func(d stepping.Deviation) bool { return d.Kind == stepping.Switch && d.At == "BLPOP" && d.Nth == 0 }
			expect(t, s, code)
		})
	}
}

func TestReplicaTakesOver(t *testing.T) {
	testtier.In(t, testtier.Long)
	for code, lock := range []string{"replica.py fixed", "replica.py"} {
		t.Run(lock, func(t *testing.T) {
			t.Parallel()
			settings := inRealTime()
			settings.Replica = true
			s := openWith(t, python+lock, settings)
			s.Only = []string{stepping.Contention, "lag", "takeover"}
			s.Allow = func(d stepping.Deviation) bool { return d.Host == 0 && d.Act == 0 }
			expect(t, s, code)
		})
	}
}

// The search finds a downgrade that drops the read lock, and passes a correct one.
func TestDowngrade(t *testing.T) {
	testtier.In(t, testtier.Long)
	for code, lock := range []string{"downgrade.py fixed", "downgrade.py"} {
		t.Run(lock, func(t *testing.T) {
			t.Parallel()
			s := open(t, python+lock, 1)
			s.Only, s.Callers = []string{"callers"}, true
			s.Allow = func(stepping.Deviation) bool { return false }
			expect(t, s, code)
		})
	}
}

// The search goes on if a client sends a command on a connection that Redis has closed.
func TestCommandOnClosedConnection(t *testing.T) {
	t.Parallel()
	s := open(t, python+"quits.py", 1)
	o, err := s.Conclude(t.Context(), search.Job{Job: stepping.Job{Schedule: stepping.Schedule{Situation: stepping.Contention}}})
	if err != nil || o.Doubt != "" || o.Faults != nil {
		t.Errorf("%+v, %v", o, err)
	}
}

// node-redis 4.5 opens two connections for each one that is reset during its login.
func TestFloodOfConnections(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	s := open(t, "env NODE_PATH=/usr/share/nodejs node ../../../../examples/hosts/my_lock.js", 1)
	run := func(schedule stepping.Schedule) *search.Outcome {
		o, err := s.Conclude(t.Context(), search.Job{Job: stepping.Job{Schedule: schedule}})
		if err != nil || o.Doubt != "" || o.Diverged || o.Faults != nil {
			t.Fatalf("%s: %+v, %v", schedule.Describe(), o, err)
		}
		return o
	}
	root := stepping.Schedule{Situation: stepping.Contention}
	for _, d := range run(root).Next {
		if d.Kind == stepping.Unreachable && d.Host == 0 && d.Act == 0 { // at the start, and in the acquire
			run(root.With(d))
		}
	}
}

// A host that spins takes a processor, but the machine is not to blame.
func TestCallThatWaitsForNoReply(t *testing.T) {
	testtier.In(t, testtier.Long)
	for lock, want := range map[string][]string{"runaway.py": {"wedge-in-busy-loop-after-failed-acquire"}, "runaway.py fixed": nil} {
		t.Run(lock, func(t *testing.T) {
			s := open(t, python+lock, 1)
			s.Only = []string{stepping.Contention, "out-of-memory"}
			s.Allow = func(d stepping.Deviation) bool { return d.Host == 0 && d.Act == 0 }
			r, err := s.Run(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, c := range r.Faults() {
				got = append(got, c.Cause)
			}
			if !slices.Equal(got, want) || !r.Complete(1) {
				t.Errorf("causes %q: %s %s", got, r.Answer(), r.Notes())
			}
		})
	}
}

// w3 has reserved the lock of the dead w1. If only the polls of w2 passed, the lock would stay free.
func TestWaitersTakeTurns(t *testing.T) {
	testtier.In(t, testtier.Long)
	s := open(t, python+"eager.py", 1)
	schedule := stepping.Schedule{Situation: stepping.CallerPrefix + "1", Calls: "acquire die; work acquire+wait release; acquire+wait release"}
	o, err := s.Conclude(t.Context(), search.Job{Job: stepping.Job{Schedule: schedule}})
	if err != nil {
		t.Fatal(err)
	}
	if o.Faults != nil || o.Doubt != "" {
		t.Errorf("causes %v, doubt %q", o.Faults, o.Doubt)
	}
}

// A search that never reaches a part of the lock must not pass it.
func TestHostThatDoesNotWork(t *testing.T) {
	for lock, says := range map[string]string{"TypoInAcquire": "does not work: the adapter sent no command for the lock: its acquire failed: AttributeError", "TypoInExtend": "without any fault: AttributeError"} {
		t.Run(lock, func(t *testing.T) {
			t.Parallel()
			s := open(t, python+"mistakes.py "+lock, 1)
			o, err := s.Conclude(t.Context(), search.Job{Job: stepping.Job{Schedule: stepping.Schedule{Situation: stepping.Contention}}})
			if got := fmt.Sprint(o, err); !strings.Contains(got, says) {
				t.Error(got)
			}
		})
	}
}

func expect(tb testing.TB, s search.Search, code int) {
	s.First = true
	r, err := s.Run(tb.Context())
	if err != nil || r.ExitCode() != code {
		tb.Errorf("exit code %d, %v, want %d", r.ExitCode(), err, code)
	}
	for _, c := range r.Faults() {
		tb.Log(c.Finding, c.Schedule)
	}
	tb.Log(r.Answer(), r.Notes())
}

// TestEveryLock finds each faulty lock in each of several calls, and accuses no correct one.
func TestEveryLock(t *testing.T) {
	testtier.In(t, testtier.Explore)
	calls := testtier.Explore.Count(t, "TIMES", 10)
	locks := strings.Fields("single-bare-del single-bare-expire single-set-then-expire single-mint-after single-mint-before redsync-single")
	for name := range strings.FieldsSeq("reentry takeover wakeup quorum scripts readers downgrade semaphore fair") {
		locks = append(locks, name+".py", name+".py fixed")
	}
	for name := range strings.FieldsSeq(`ExpiryApart LookThenSet LookThenDelete DeleteByClock ExtendAnyOwner ExtendTakesAnew ExtendHidesError OwnerOfProcess
		Retry RetryAssumesSuccess DeleteAfterError WatchdogDies ReleaseThenRetry GoodRetry GoodAbsoluteExpiry GoodTransaction GoodBackgroundRelease GoodWatchdog`) {
		locks = append(locks, "mistakes.py "+name)
	}
	for _, lock := range locks {
		group, code, times, nodes := "faulty/", 1, calls, 1
		if strings.Contains(lock, "fixed") || strings.Contains(lock, "Good") {
			group, code, times = "correct/", 0, 1
		}
		if strings.HasPrefix(lock, "quorum") {
			nodes = 5
		}
		command := lock
		if strings.Contains(lock, ".py") {
			command = python + lock
		}
		for range times {
			t.Run(group+lock, func(t *testing.T) {
				s := open(t, command, nodes)
				if code == 1 { // the default limits of the command
					s.Depth, s.Spare = 0, 30*time.Second
				}
				expect(t, s, code)
			})
		}
	}
}

func BenchmarkPythonHost(b *testing.B) {
	for b.Loop() {
		s := open(b, "python3 ../../../../examples/hosts/my_lock.py", 1)
		expect(b, s, 0)
	}
}
