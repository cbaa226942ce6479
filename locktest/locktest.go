// Package locktest tests a distributed lock in go test. Hosts use the lock while they are paused,
// cut off and killed, and while its server restarts or its clock jumps. All this happens in virtual
// time, on simulated Redis servers, so it takes seconds, and a failure repeats exactly.
//
//	func TestMyLock(t *testing.T) {
//		locktest.Run(t, locktest.Redis(1), func(c *redis.Client, key string, ttl time.Duration) locktest.Lock {
//			return mylock.New(c, key, ttl)
//		})
//	}
//
// A lock passes if it behaves like a correct lock. No lock can prevent every overlap: after a
// pause, two hosts can work at the same time. Only the resource can prevent that, so it is no
// failure of the lock.
package locktest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/engine/scenario/suites"
	"lockchaos/internal/report"
	"lockchaos/internal/report/page"
	"lockchaos/internal/sys/standstill"
	"lockchaos/workloads/workload"
)

// Lock is a lock that one host takes once.
type Lock interface {
	// Acquire tries to take the lock, and does not wait for it. An error means that this host does
	// not have it.
	Acquire(ctx context.Context) error
	// Release returns an error if the lock was lost before.
	Release(ctx context.Context) error
}

// Extender is a Lock that can be extended by a full TTL. Schedules with a watchdog run only for an
// Extender.
type Extender interface {
	Extend(ctx context.Context) error
}

// Watchdog is a Lock that extends its lease in the background. The test then holds it for longer than a
// TTL, and checks that it is still held.
type Watchdog interface {
	// Lost returns a channel that is closed when the holder must stop. It is called after the acquire.
	// The library must close the channel before the lease ends, even while a renewal hangs.
	Lost() <-chan struct{}
}

// Fencer is a Lock with fencing tokens. Each grant must have a higher token than the one before.
type Fencer interface {
	// Token is called after the acquire.
	Token() int64
}

// Open returns a new Lock. It is called for each acquire.
type Open func(c *redis.Client, key string, ttl time.Duration) Lock

// OpenNodes is like Open, with a client for each server, as a Redlock needs.
type OpenNodes func(clients []*redis.Client, key string, ttl time.Duration) Lock

func (open Open) nodes(clients []*redis.Client, key string, ttl time.Duration) Lock {
	return open(clients[0], key, ttl)
}

// Service is the service that keeps the lock.
type Service struct {
	nodes int
	can   Abilities
}

// Redis is a number of independent servers: 1, 3 or 5.
func Redis(servers int) Service { return Service{nodes: servers} }

func (s Service) alone(t *testing.T) Service {
	t.Helper()
	if s.nodes != 1 {
		t.Fatalf("locktest.Redis(%d): expected 1, or use RunNodes or ExploreNodes", s.nodes)
	}
	return s
}

// Seeds is the number of random schedules.
const Seeds = 200

var onServers = flag.Bool("locktest.servers", false, "test locks on real redis-servers, not in virtual time")

// hostVariable is an environment variable with the names of a lock and of its test. If it is set, this
// process is a host of this lock.
const hostVariable = "LOCKCHAOS_LOCKTEST"

// keyVariable gives such a host the key that the test has found.
const keyVariable = "LOCKCHAOS_LOCKTEST_KEY"

// tested holds the tests that have called Run. A host finds its lock by the name of the test.
var tested sync.Map

// Run tests a lock: first under known faults, each in a subtest, and then under random ones.
func Run(t *testing.T, s Service, open Open) {
	t.Helper()
	RunNodes(t, s.alone(t), open.nodes)
}

// RunNodes is like Run, for a lock on several servers. It leaves out the known faults that suit only one.
func RunNodes(t *testing.T, s Service, open OpenNodes) {
	t.Helper()
	name, machine := prepare(t, s, open)
	if name == "" {
		return
	}
	b := batchOn(machine)
	suite, err := scenario.FindSuite(suites.Lock, suites.Files)
	if err != nil {
		t.Fatal(err)
	}
	known, err := suite.Select(scenario.NewCatalogue(scenarios.Files))
	if err != nil {
		t.Fatal(err)
	}
	_, extends := open(make([]*redis.Client, s.nodes), "", 0).(Extender)
	for _, one := range known.Scenarios {
		with, err := one.WithLock(name)
		if err != nil || one.Lock.Watchdog && !extends || !one.RunsOn(b.WorldName) {
			continue
		}
		var broken error
		t.Run(path.Base(one.Name), func(t *testing.T) { broken = runSchedule(t, b, with, 1) })
		if errors.Is(broken, standstill.Err) { // each further one would take many seconds
			t.FailNow()
		}
	}
	if *onServers { // on real servers, a seed does not repeat a run
		return
	}
	random, err := scenario.Parse([]byte(strings.ReplaceAll(hammer, "NAME", name)), "random.yaml")
	if err != nil {
		t.Fatal(err)
	}
	t.Run("random", func(t *testing.T) {
		for seed := int64(1); seed <= Seeds && !t.Failed(); seed++ {
			got := runner.RunSeed(bubble(t), runner.Simulated, random, workload.None, seed)
			if got.Error != "" {
				t.Fatal(got.Error)
			}
			i := slices.IndexFunc(got.Findings, func(f runner.SeedFinding) bool { return f.Library })
			if i >= 0 {
				_ = runSchedule(t, b, random, seed)
				shrink(t, random, seed, got.Findings[i].Kind)
			}
		}
	})
}

// batchOn returns a batch for real servers, or for the simulation if machine is nil.
func batchOn(machine *local.Machine) runner.Batch {
	b := runner.Batch{World: runner.Simulated, WorldName: scenario.Simulation, Guards: []string{workload.None}, Trials: 1, Jobs: 1, Progress: runner.NoProgress{}}
	if machine != nil {
		b.World, b.WorldName = runner.WorldOf(machine.Up), scenario.Local
	}
	return b
}

// prepare registers the lock of a test, and opens the machine if the test uses real servers. In a host, it
// serves the lock, or returns no name if another test has it.
func prepare(t *testing.T, s Service, open OpenNodes) (name string, machine *local.Machine) {
	t.Helper()
	if s.nodes != 1 && s.nodes != 3 && s.nodes != 5 {
		t.Fatalf("locktest.Redis(%d): expected 1, 3 or 5", s.nodes)
	}
	if err := s.can.Validate(); err != nil {
		t.Fatalf("locktest.Abilities: %v", err)
	}
	if _, again := tested.LoadOrStore(t, true); again {
		t.Fatal("locktest.Run or Explore was called twice in one test: give each lock a subtest with t.Run")
	}
	if name, test, isHost := strings.Cut(os.Getenv(hostVariable), " "); isHost {
		if test != t.Name() { // a subtest has the lock of this host
			return "", nil
		}
		s.can.Key = os.Getenv(keyVariable)
		register(name, s, open)
		if err := host.Main(t.Context()); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
		os.Exit(0)
	}
	t.Logf("testing with go-redis %s; lockchaos may have raised this version in your go.mod", redis.Version())
	if *onServers {
		var err error
		if machine, err = local.Open(t.Context()); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = machine.Close() })
	}
	offer := func(name string) string {
		name = register(name, s, open)
		if machine != nil {
			machine.Command = []string{"env", hostVariable + "=" + name + " " + t.Name(), keyVariable + "=" + s.can.Key, os.Args[0], "-test.run", testPattern(t)}
		}
		return name
	}
	name = scenario.Word(t.Name())
	s.can.Key = findKey(t, batchOn(machine), offer(name+"-alone"), s.can)
	return offer(name), machine
}

// Serve runs a program as a host of this lock, for chaos run --lock ./program. It returns when chaos
// has ended the host.
func Serve(open Open) error { return ServeWith(Abilities{}, open) }

// ServeWith is like Serve, for a lock with abilities.
func ServeWith(can Abilities, open Open) error {
	register(locks.External, Redis(1).With(can), open.nodes)
	return host.Main(context.Background())
}

func register(name string, s Service, open OpenNodes) string {
	return locks.Add(locks.System{
		Name: name, About: "a lock under test", Nodes: s.nodes, Careless: true, Can: s.can,
		New: locks.Constructor(func(c locks.Config) (locks.Locker, error) { return &locker{c, open}, nil }),
	})
}

// hammer is a scenario whose faults are drawn from the seed.
const hammer = `name: NAME/random
about: random faults for three seconds
lock: {system: NAME, ttl: 300ms}
hosts: 3
workload: {rounds: 1, work: 5ms, rest: 5ms}
guards: [none]
hammer:
  for: 3s
  weights: {pause-host: 3, pause-node: 1, partition: 2, hold: 3, delay: 2, reset: 1, read-only: 1}
needs: {after: {grants: 1}}
expect: {none: {outcome: any, other_lock: true}}
`

// bubble returns a function that runs its argument in virtual time. Goroutines of the lock may remain
// after the run, because a killed host cannot end them. They stay blocked.
func bubble(t *testing.T) func(func()) {
	return func(f func()) {
		defer func() {
			r := recover()
			if err, isError := r.(error); isError && errors.Is(err, standstill.Err) {
				panic(fmt.Errorf("%w. Change that place in your lock, or test it on real servers with -locktest.servers", err))
			}
			if r != nil && !strings.Contains(fmt.Sprint(r), "main bubble goroutine has exited") {
				panic(r)
			}
		}()
		vtime.Bubble(t, f)
	}
}

// testPattern returns the pattern that selects just this test.
func testPattern(t *testing.T) string { return "^" + strings.ReplaceAll(t.Name(), "/", "$/^") + "$" }

// resultsFolder is for the runs of a test. A user cannot write into the folder of another one.
func resultsFolder(test string) string {
	return filepath.Join(os.TempDir(), fmt.Sprint("locktest-", os.Getuid()), test)
}

// maxFindings is the maximum number of findings in the message of a failure. The page of the run
// shows all findings.
const maxFindings = 3

// runSchedule runs one schedule. If the lock does not behave like a correct lock, the test fails,
// and the run is kept with its timeline. An error of the run also fails the test.
func runSchedule(t *testing.T, b runner.Batch, s *scenario.Scenario, seed int64) error {
	t.Helper()
	root := resultsFolder(strings.ReplaceAll(t.Name(), "/", "-"))
	dir, err := results.NewBatch(root, time.Now())
	if err != nil {
		t.Error(err)
		return err
	}
	b.Scenarios, b.Seed, b.Dir = []*scenario.Scenario{s}, seed, dir
	if b.WorldName == scenario.Simulation {
		b.Around = bubble(t)
	}
	all, err := b.Run(t.Context())
	if err != nil {
		t.Error(err)
		return err
	}
	for _, a := range all {
		if a.AsExpected {
			continue
		}
		t.Errorf("%s: %s", s.Name, s.About)
		if a.Error != "" {
			t.Error(a.Error)
			continue
		}
		for _, d := range a.Differences {
			t.Error(d.Text)
		}
		for _, f := range a.Verdict.Findings[:min(len(a.Verdict.Findings), maxFindings)] {
			t.Logf("%s, blame: %s: %s", f.ID, f.Blame, f.Words)
		}
		t.Logf("timeline: %s", writePage(t, a.Dir))
		t.Logf("repeat:   go test -run '%s'", testPattern(t))
	}
	if !t.Failed() {
		_ = os.RemoveAll(dir)
		_ = os.Remove(root) // fails if the directory has the results of other failures
	}
	return nil
}

// maxShrinks is the maximum number of runs that look for a smaller schedule.
const maxShrinks = 500

// shrink prints the smallest schedule that still reproduces a finding.
func shrink(t *testing.T, s *scenario.Scenario, seed int64, kind string) {
	drawn, err := s.Drawn(seed)
	if err != nil {
		t.Fatal(err)
	}
	k := &runner.Shrinker{
		Bubble: bubble(t), World: runner.Simulated, Guard: workload.None, Seed: seed, Seeds: 1, Kind: kind, Budget: maxShrinks,
		Tried: func(int, *scenario.Scenario) {},
	}
	if err := k.Shrink(t.Context(), drawn); err != nil {
		t.Fatal(err)
	}
	if found := k.Found(); found.Scenario != nil {
		small, err := found.File()
		if err != nil {
			t.Fatal(err)
		}
		_, faults, _ := strings.Cut(string(small.Source), "\nfaults:\n")
		faults, _, _ = strings.Cut(faults, "\nexpect:")
		t.Logf("the smallest schedule that reproduces %s, with %d workers:\n%s", kind, small.Hosts, faults)
	}
}

// writePage writes the page of a run, and returns its path.
func writePage(t *testing.T, dir string) string {
	saved, err := results.OpenRun(dir)
	if err != nil {
		t.Fatal(err)
	}
	write := func(w io.Writer) error { return page.Write(w, report.NewDigest([]*results.Saved{saved}), dir) }
	if err := results.SaveWritten(dir, page.File, write); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, page.File)
}
