package deployment_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
	shell "lockchaos/internal/text/program"
	"lockchaos/workloads/workload"
)

// This file gives one client its faults: those of hammer, and stalls around the timeouts of the snippets.

// part is one of those two sets of faults.
type part struct {
	name string
	// play runs the faults for the text of a lock. only has the labels of some trials, or is nil.
	play func(ctx context.Context, batch runner.Batch, c client, lock string, only []string) error
}

var parts = []*part{{"stalls", playStalls}, {"faults", playHammer}}

// lab plays each part once for each client, and keeps the runs in a folder. A later test with that folder judges them again.
type lab struct {
	*installer
	ctx    context.Context
	batch  runner.Batch
	places chan struct{} // one for each run
	once   sync.Map      // the function that plays a part, by its folder
}

func newLab(t *testing.T) *lab {
	dir := resultsDir(t)
	atOnce := max(1, testtier.Snippets.Count(t, "AT_ONCE", 8*runtime.NumCPU()))
	runtime.GOMAXPROCS(atOnce) // otherwise the timers of a run wait while the checker judges other runs
	t.Cleanup(runtime.SetDefaultGOMAXPROCS)
	machine, err := local.Open(t.Context())
	must(t, err)
	t.Cleanup(func() { _ = machine.Close() })
	l := &lab{installer: newInstaller(dir), ctx: t.Context(), places: make(chan struct{}, atOnce)}
	l.batch = runner.Batch{World: runner.WorldOf(machine.Up), WorldName: scenario.Local, Dir: dir, Throttle: runner.NewThrottle(runtime.NumCPU()/2, atOnce)}
	return l
}

// observe returns what a part has shown about a client. only is as in part, and run counts the earlier calls with these
// arguments. A fault that a busy machine has disturbed is played again, whatever its result was.
func (l *lab) observe(p *part, c client, layout scenario.Layout, only []string, run int) (*observed, error) {
	digest, err := c.digest()
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(l.batch.Dir, p.name, strings.Join([]string{c.name(), c.version, string(layout), c.Name, digest}, "-"))
	if only != nil {
		dir += "-" + digestOf(only)
	}
	if run > 0 {
		dir += fmt.Sprint("-", run)
	}
	once, _ := l.once.LoadOrStore(dir, sync.OnceValues(func() (*observed, error) {
		if err := l.play(p, c, layout, filepath.Join(dir, "first"), only); err != nil {
			return nil, err
		}
		o, err := observeRuns(dir, c)
		if err != nil || o.disturbed() == nil {
			return o, err
		}
		if err := l.play(p, c, layout, filepath.Join(dir, "disturbed"), o.disturbed()); err != nil {
			return nil, err
		}
		return observeRuns(dir, c)
	}))
	return once.(func() (*observed, error))()
}

func (l *lab) play(p *part, c client, layout scenario.Layout, dir string, only []string) error {
	done := filepath.Join(dir, "done")
	if _, err := os.Stat(done); err == nil {
		return nil
	}
	start, err := l.command(l.ctx, c)
	if err = errors.Join(err, os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	l.places <- struct{}{}
	defer func() { <-l.places }()
	batch := l.batch
	batch.Dir = dir
	if err := p.play(l.ctx, batch, c, fmt.Sprintf("nodes=%s %s", layout, shell.Line(start)), only); err != nil {
		return fmt.Errorf("%s: %w", dir, err)
	}
	return os.WriteFile(done, nil, 0o600)
}

// hammerLease is long enough for a busy machine, and so short that most faults of hammer share their servers.
const hammerLease = 3 * time.Second

// playHammer names each fault of the catalogue. hammer leaves out those that do not apply.
func playHammer(ctx context.Context, in runner.Batch, _ client, lock string, only []string) error {
	o := experiment.For(experiment.Hammer)
	o.Locks.Value, o.Guards.Value, o.Faults.Value = []string{lock}, []string{workload.None}, only
	o.TTL.Value, o.Workers.Value, o.Work.Value, o.Rest.Value = hammerLease, 2, "100ms", 300*time.Millisecond
	if only == nil {
		for _, f := range catalogue.All() {
			o.Faults.Value = append(o.Faults.Value, f.Name)
		}
	}
	plan, err := hammer.New(o, hammer.Caller{})
	if err != nil {
		return err
	}
	batch, _ := plan.Batch()
	batch.World, batch.Dir, batch.Throttle, batch.Jobs = in.World, in.Dir, in.Throttle, 1
	_, err = plan.Run(ctx, batch, io.Discard, 0)
	return err
}

// stallLease is the default of Redisson.
const stallLease = 30 * time.Second

// stalls has a length below, between and above the timeouts of the snippets.
var stalls = []time.Duration{700 * time.Millisecond, 1700 * time.Millisecond, 2700 * time.Millisecond, 4500 * time.Millisecond, 8 * time.Second, 15 * time.Second}

// timeouts finds the seconds of each time in a snippet.
var timeouts = regexp.MustCompile(`(?:ofSeconds\(|timeout=)(\d+)|\b(\d+)000\b|(?:(\d+) \* )?time\.Second`)

// stallsOf returns the shortest and the longest stall, and the nearest two around each timeout of a snippet. A library with a
// watchdog has further timers, so it gets all.
func stallsOf(c client) ([]time.Duration, error) {
	if c.hasWatchdog() || c.Code == "" {
		return stalls, nil
	}
	all := []time.Duration{stalls[0], stalls[len(stalls)-1]}
	for _, found := range timeouts.FindAllStringSubmatch(c.Code, -1) {
		n, _ := strconv.Atoi(cmp.Or(found[1], found[2], found[3], "1")) // the pattern has only digits
		i, _ := slices.BinarySearch(stalls, time.Duration(n)*time.Second)
		if i == 0 || i == len(stalls) {
			return nil, fmt.Errorf("%s, %s: the matrix needs a stall that is shorter than %d s, and a longer one", c.of, c.Name, n)
		}
		all = append(all, stalls[i-1], stalls[i])
	}
	slices.Sort(all)
	return slices.Compact(all), nil
}

// acrossRenewal begins the label of a stall that starts just before the first renewal of a hold.
const acrossRenewal = "renewal-"

func (c client) renewsAfter() time.Duration { return stallLease / time.Duration(cmp.Or(c.renewals, 3)) }

func (c client) stallsAfter() time.Duration { return c.renewsAfter() - 400*time.Millisecond }

// stallFaults returns the trials, for a server that no replica replaces.
func stallFaults(c client, layout scenario.Layout, lengths []time.Duration) (all []faults.Spec) {
	const long = 8 * time.Second
	servers := []string{faults.Holder}
	if layout == layouts[deployment.LostMinority] { // fewer would delay no call
		servers = []string{scenario.RoleMajority}
	}
	add := func(label string, step faults.Point, length time.Duration) *faults.Spec {
		all = append(all, faults.Spec{Kind: "pause-node", Nodes: servers, Row: label, From: faults.On(step), For: locks.Duration(length), Strikes: true})
		return &all[len(all)-1]
	}
	for _, length := range lengths {
		s := add(fmt.Sprint(acrossRenewal, length.Milliseconds(), "ms"), faults.Point{Host: faults.Holder, Do: history.Read, Nth: 1}, length)
		s.After = locks.Duration(c.stallsAfter())
		s.Work = locks.Duration(stallLease + 2*time.Second)
		if c.hasWatchdog() { // its last renewal may wait in the socket, and run when the stall ends
			s.Work += s.After + s.For
		}
	}
	release := faults.Point{Host: faults.Holder, Do: history.Release, Before: true, Nth: 1}
	add("release", release, long).Watch = true
	release.Before = false // the next acquires then find the lock free
	add("acquire", release, long).Watch = true
	release.Before = true
	s := add("dropped-packets", release, deployment.WholeOutage)
	s.Kind, s.Silent, s.Watch, s.Optional = "partition", true, true, true
	if layout == scenario.LayoutSentinel {
		s.Nodes = []string{faults.Machine}
	}
	return all
}

func playStalls(ctx context.Context, batch runner.Batch, c client, lock string, only []string) error {
	columns, err := deployment.Parse([]string{lock}, experiment.Servers{TTL: experiment.Given(stallLease), DownAfter: experiment.Given(2 * deployment.WholeOutage)})
	if err != nil {
		return err
	}
	lengths, err := stallsOf(c)
	if err != nil {
		return err
	}
	s := columns[0].Scenario()
	s.Name, s.Hosts, s.Guards, s.Control = "snippet/stalls", 2, []string{workload.None}, scenario.NoControl
	s.Lock.Watchdog, s.Expect = !c.hasWatchdog(), map[string]scenario.Expect{workload.None: {Outcome: scenario.AnyOutcome}}
	if s.Lock.Layout == scenario.LayoutSentinel {
		s.FirstSentinels = []string{scenario.SentinelName(0)} // on the machine of the master
	}
	const patience = 4 * stallLease
	pause := scenario.Times{locks.Duration(700 * time.Millisecond)}
	s.Workload = scenario.Workload{
		Kind: "counter", Discipline: history.Trusting, Rounds: 1, Work: scenario.Times{locks.Duration(100 * time.Millisecond)},
		Rest: pause, Retry: pause, Rivals: true, Recover: locks.Duration(patience),
	}
	at := 3 * time.Second
	if c.hasWatchdog() { // Redisson has one timer for all holds, which starts anew only after such a rest
		at += c.renewsAfter()
		s.Workload.Rest = scenario.Times{locks.Duration(c.renewsAfter() + time.Second)}
	}
	for _, f := range stallFaults(c, s.Lock.Layout, lengths) {
		if only != nil && !slices.Contains(only, f.Row) {
			continue
		}
		f.Try, f.From, f.Most = len(s.Faults)+1, f.From.StartingAt(at), f.For+locks.Duration(faults.DefaultMost)
		s.Faults = append(s.Faults, f)
		at += max(f.Work, f.For).D() + 3*time.Second
	}
	s.Deadline = locks.Duration(at + time.Duration(len(s.Faults))*patience)
	saved, err := deployment.AsSaved(&s)
	if err != nil {
		return err
	}
	batch.Scenarios, batch.Trials, batch.Seed = []*scenario.Scenario{saved}, 1, experiment.DefaultSeed
	_, err = batch.RunRound(ctx, runner.Round{Keys: []results.Key{{Scenario: s.Name, Guard: workload.None, Trial: 1}}})
	return err
}
