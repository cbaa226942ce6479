package servers

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/testkit/testtier"
)

const myLock, habits = "python3 ../../../../examples/hosts/my_lock.py", "python3 testdata/habits.py "

var contention = stepping.Schedule{Situation: stepping.Contention}

func openVirtual(t *testing.T, lock string, ttl time.Duration) search.Search {
	s := openWith(t, lock, stepping.Subject{Clock: stepping.VirtualClock, TTL: ttl})
	s.Callers = false
	return s
}

// runVirtual runs a schedule once, which must be enough on the virtual clock.
func runVirtual(t *testing.T, s search.Search, job stepping.Job) *search.Outcome {
	t.Helper()
	o, err := s.Runner.Run(t.Context(), search.Job{Job: job})
	if err != nil {
		t.Fatal(err)
	}
	if o.RealTime != "" || o.Doubt != "" || o.Diverged {
		t.Fatalf("%s: real time %q, doubt %q, diverged %t", job.Describe(), o.RealTime, o.Doubt, o.Diverged)
	}
	return o
}

func traced(t *testing.T, s search.Search, schedule stepping.Schedule) []history.Event {
	t.Helper()
	o := runVirtual(t, s, stepping.Job{Schedule: schedule, Trace: true})
	h, err := history.ReadAll(bytes.NewReader(o.History), "the history")
	if err != nil || o.Faults != nil {
		t.Fatal(o.Faults, err)
	}
	return h.Events
}

func causesOf(o *search.Outcome) (names []string) {
	for _, c := range o.Faults {
		names = append(names, c.Name)
	}
	return names
}

// Both clocks offer the same deviations, and find the same causes after one of each kind in the release.
func TestClocksAgree(t *testing.T) {
	testtier.In(t, testtier.Long)
	const release = 2
	for lock, faulty := range map[string]bool{myLock: false, python + "mistakes.py LookThenDelete": true, "single-bare-del": true} {
		t.Run(lock[strings.LastIndex(lock, "/")+1:], func(t *testing.T) {
			t.Parallel()
			virtual, real := openVirtual(t, lock, 0), openWith(t, lock, inRealTime())
			root := runVirtual(t, virtual, stepping.Job{Schedule: contention})
			last := map[stepping.Kind]stepping.Schedule{}
			for _, d := range root.Next {
				if d.Host == 0 && d.Act == release && !d.Kind.Skews() {
					last[d.Kind] = contention.With(d)
				}
			}
			type pair struct {
				schedule stepping.Schedule
				virtual  *search.Outcome
			}
			pairs := []pair{{contention, root}}
			for _, schedule := range last {
				pairs = append(pairs, pair{schedule, runVirtual(t, virtual, stepping.Job{Schedule: schedule})})
			}
			err := concurrent.Each(pairs, func(p pair) error {
				o, err := real.Conclude(t.Context(), search.Job{Job: stepping.Job{Schedule: p.schedule}})
				if err != nil {
					return err
				}
				sameOffers := p.virtual != root || slices.Equal(o.Next, withoutSkew(root.Next))
				if !sameOffers || !slices.Equal(causesOf(o), causesOf(p.virtual)) {
					return fmt.Errorf("%s:\nreal    %+v\nvirtual %+v", p.schedule.Describe(), o, p.virtual)
				}
				return nil
			})
			found := slices.ContainsFunc(pairs, func(p pair) bool { return p.virtual.Faults != nil })
			if err != nil || found != faulty || len(last) < 10 {
				t.Errorf("%d kinds, found a bug: %t, %v", len(last), found, err)
			}
		})
	}
}

// The lease of a dead holder ends after one virtual minute, and new processes repeat each time.
func TestHistoryHasVirtualTimes(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	s, deadHolder := openVirtual(t, myLock, time.Minute), stepping.Schedule{Situation: "dead-holder"}
	events := traced(t, s, deadHolder)
	timeOf := func(how string) time.Duration {
		return events[slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Record && e.Change.How == how })].T
	}
	const cycle = 100 * time.Millisecond // of the timer in which Redis removes keys
	if lasted := timeOf(history.ChangeExpire) - timeOf(history.ChangeSet); lasted <= time.Minute || lasted > time.Minute+cycle {
		t.Errorf("the lease lasted for %s", lasted)
	}
	if again := traced(t, s, deadHolder); !slices.EqualFunc(events, again, func(a, b history.Event) bool { return a.Kind == b.Kind && a.T == b.T }) {
		t.Errorf("two runs differ:\n%v\n%v", events, again)
	}
}

func TestServerThatSleepsAtItsStart(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Python)
	server := filepath.Join(t.TempDir(), "redis-server")
	if err := os.WriteFile(server, []byte("#!/bin/sh\nsleep 0.1\nexec redis-server \"$@\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("LOCKCHAOS_REDIS_SERVER", server)
	runVirtual(t, openVirtual(t, myLock, 0), stepping.Job{Schedule: contention})
}

func TestTimersOfTCPDelayNothing(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	events := traced(t, openVirtual(t, habits+"Nagle", 0), contention)
	if took := events[len(events)-1].T; took > 30*time.Millisecond { // each step takes a virtual millisecond
		t.Errorf("the schedule took %s", took)
	}
}

// The semaphore takes its deadlines from the hosts. With the argument fixed, it takes them from the server.
func TestSkew(t *testing.T) {
	testtier.In(t, testtier.Long)
	for lock, says := range map[string]string{"skew.py": "the clock of a client is 10 s ", "skew.py fixed": "Found no bug in 14 test cases"} {
		t.Run(lock, func(t *testing.T) {
			t.Parallel()
			s := openVirtual(t, python+lock, 10*time.Second)
			s.Only = []string{stepping.Contention, string(stepping.ClockAhead), string(stepping.ClockBehind)}
			r, err := s.Run(t.Context())
			if answer := fmt.Sprint(r.Answer(), r.Notes(), r.Bugs()); err != nil || len(r.Faults()) > 1 || !strings.Contains(answer, says) {
				t.Error(answer, err)
			}
		})
	}
}

func TestTroubleMeansRealTime(t *testing.T) {
	testtier.In(t, testtier.Long)
	for habit, inRealTime := range map[string]int{"TimerAfterError": 1, "TimerAtStart": 2} {
		t.Run(habit, func(t *testing.T) {
			t.Parallel()
			s := openVirtual(t, habits+habit, 5*time.Second) // long enough for a busy machine, and no schedule waits for it
			s.Only = []string{stepping.Contention, "lost-reply"}
			s.Allow = func(d stepping.Deviation) bool { return d.Host == 0 && d.Act == 2 }
			r, err := s.Run(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			answer := fmt.Sprint(r.Answer(), r.Notes())
			if r.ExitCode() != results.ExitExpected || r.RealTime != inRealTime || !strings.Contains(answer, "SO_RCVTIMEO") {
				t.Error(answer)
			}
			if !strings.Contains(answer, "in new processes, after this error: ") {
				t.Error("the answer hides a repeat:", answer)
			}
			batch, runs, err := r.Save(t.TempDir(), func(string) string { return "" })
			if err != nil {
				t.Fatal(batch, err)
			}
			saved, _ := results.OpenRun(runs[0].Dir)
			if subject, _, err := search.ScheduleOf(saved); err != nil || subject.InRealTime() != (habit == "TimerAtStart") {
				t.Errorf("the default schedule was saved with the clock %q: %v", subject.Clock, err)
			}
		})
	}
}

// A JVM starts slowly, so a stuck lock must not cost a new process.
func TestStuckLockKeepsItsProcess(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	s := openVirtual(t, "python3 testdata/endless.py", 0)
	pool := NewPool(t.Context(), s.Runner.(logged).machine, s.Subject, 1)
	defer pool.Close()
	s.Runner = pool
	runVirtual(t, s, stepping.Job{Schedule: contention, Trace: true})
	if o := runVirtual(t, s, stepping.Job{Schedule: stepping.Schedule{Situation: "dead-holder"}}); o.Faults == nil {
		t.Fatal("the lock of the dead holder has ended")
	}
	runVirtual(t, s, stepping.Job{Schedule: contention})
	at := <-pool.places
	pool.places <- at
	if n := at.kept.stage.schedules; n != 2 {
		t.Errorf("the processes have run %d schedules", n)
	}
}

// A holder that has lost its lease works on without a call. That is no hang.
func TestLongWorkAfterALoss(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	s := openVirtual(t, "python3 testdata/fixed_lease.py", 0)
	if o := runVirtual(t, s, stepping.Job{Schedule: stepping.Schedule{Situation: "long-hold"}}); o.Faults != nil {
		t.Error(causesOf(o))
	}
}

// The host never sleeps again, but its commands show why.
func TestLoopThatQueuesCommandsNeedsNoRealTime(t *testing.T) {
	testtier.In(t, testtier.Long)
	s := openVirtual(t, python+"runaway.py queues", 0)
	root := stepping.Schedule{Situation: stepping.Contention}
	next := runVirtual(t, s, stepping.Job{Schedule: root}).Next
	refusal := next[slices.IndexFunc(next, func(d stepping.Deviation) bool { return d.Kind == stepping.OutOfMemory })]
	o := runVirtual(t, s, stepping.Job{Schedule: root.With(refusal)})
	if len(o.Faults) != 1 || o.Faults[0].Breaches[0].Name != "call-floods-server" {
		t.Errorf("got %+v", o.Faults)
	}
}
