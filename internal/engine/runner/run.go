// Package runner runs scenarios. A Run starts the servers and the workers, executes the workload and the faults, and
// writes the history. A Batch does many runs and saves their verdicts. A Sweep counts the results of many seeds of
// the simulation.
package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"lockchaos/faults"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/workloads"
	"lockchaos/workloads/resource"
)

// World starts clusters.
type World interface {
	Up(ctx context.Context, spec cluster.Spec) (Cluster, error)
}

// WorldOf returns a World. up starts a cluster in it.
func WorldOf[C Cluster](up func(context.Context, cluster.Spec) (C, error)) World {
	return starter[C](up)
}

type starter[C Cluster] func(context.Context, cluster.Spec) (C, error)

func (up starter[C]) Up(ctx context.Context, spec cluster.Spec) (Cluster, error) {
	c, err := up(ctx, spec)
	if err != nil {
		return nil, err // otherwise the interface would hold a nil pointer
	}
	return c, nil
}

// Simulated is the world of virtual time.
var Simulated = WorldOf(func(_ context.Context, spec cluster.Spec) (*sim.Cluster, error) {
	return sim.Up(spec, sim.DefaultLatency), nil
})

// Reserver is a world with a limited number of nodes. A run first waits for its nodes. This wait
// does not count for the time limits of the run.
type Reserver interface {
	// Reserve returns a world that keeps the nodes of a spec until free is called. ctx ends
	// only the wait: free nodes are reserved even if it has ended.
	Reserve(ctx context.Context, spec cluster.Spec) (own World, free func(), err error)
}

// Cluster is a cluster that faults can act on.
type Cluster interface {
	cluster.Cluster
	cluster.HostControl
	cluster.NodeControl
	cluster.ClockControl
	cluster.Commander
	cluster.Conditions
	cluster.Failovers
}

// Run is one run of a scenario, with one guard.
type Run struct {
	Name     string // for logs and temporary names
	World    string // local, sim or remote
	Scenario *scenario.Scenario
	Stretch  int // the factor by which the times were made longer; 0 means 1
	Guard    string
	Seed     int64
	// Dir is the working directory of an external host.
	Dir string
	// Logs is the directory for the logs of hosts and servers.
	Logs string
	// Keep, if set, receives the history as it is written.
	Keep *history.History
	// Ticket, if set, hears of the start of the run and of its stalls.
	Ticket *Ticket
	// Pilot, if set, replaces the rounds of the scenario.
	Pilot Pilot

	thin bool // see cluster.Spec
	told
	draft *draft // nil if the history is written at once

	endEarly <-chan struct{} // see Batch.EndEarly
}

// Time limits that a scenario does not set.
const (
	upLimit     = 60 * time.Second // on a busy machine, kube-apiserver can need 30 s
	settleLimit = 10 * time.Second
	closeLimit  = 2 * time.Second
)

func (r Run) do(ctx context.Context, w World, out io.Writer) error {
	spec := r.Spec()
	if rs, ok := w.(Reserver); ok {
		own, free, err := rs.Reserve(ctx, spec)
		if err != nil {
			return err
		}
		defer free()
		w = own
	}
	upCtx, cancel := context.WithTimeoutCause(ctx, upLimit, fmt.Errorf("the servers did not start within %s", upLimit))
	defer cancel()
	c, err := w.Up(upCtx, spec)
	if err != nil {
		return fmt.Errorf("start the servers: %w", err)
	}
	defer c.Close()
	resource, done, err := r.resource(upCtx, c)
	if err != nil {
		return err
	}
	defer done()
	rec, err := r.recorder(out, c)
	if err != nil {
		return err
	}
	rec.Threads = r.Scenario.HostNames()[:r.Scenario.Threads]
	live := &activeRun{Run: r, cluster: c, rec: rec, resource: resource}
	if r.isBlock {
		live.renewals = &renewals{ttl: r.Scenario.Lock.TTL.D(), idleSince: map[string]history.Event{}}
		rec.OnEvent = live.renewals.see
	} else if r.Scenario.Workload.FastForward && r.World == scenario.Simulation && r.Pilot == nil {
		live.refusals = newRefusals(r.Scenario)
		rec.OnEvent = live.refusals.see
	}
	err = live.run(ctx)
	if sim, ok := c.(interface{ Unsupported() error }); ok && sim.Unsupported() != nil {
		err = errors.Join(sim.Unsupported(), err)
		rec.Add(history.Event{Kind: history.Shortage, Text: sim.Unsupported().Error()})
	}
	return errors.Join(err, rec.Close())
}

// recorder encodes no events of a simulated run if nobody reads them.
func (r Run) recorder(out io.Writer, c Cluster) (*history.Recorder, error) {
	if r.World == scenario.Simulation && r.Keep != nil && out == io.Discard {
		return history.NewMemory(r.Keep, r.header()), nil
	}
	header := r.header()
	if c, ok := c.(interface{ Unseen() bool }); ok && c.Unseen() {
		header.Unseen, header.Began = true, time.Now()
	}
	rec, err := history.NewRecorder(out, header)
	if err == nil && r.Keep != nil {
		rec.Keep(r.Keep)
	}
	return rec, err
}

// Spec returns the specification of the cluster that the run needs.
func (r Run) Spec() cluster.Spec {
	s := cluster.Spec{Name: r.Name, Seed: r.Seed, Thin: r.thin || r.Scenario.Workload.FastForward, Logs: r.Logs, Lock: r.lockName(), LockKey: cmp.Or(r.key, r.Scenario.Lock.Key), TTL: r.Scenario.Lock.TTL.D()}
	s.Nodes, s.FastForward = append(r.Scenario.NodeSpecs(), r.resourceNode()), r.Scenario.Workload.FastForward
	s.NotesWrites = r.Pilot != nil
	clocks, controlled := r.Scenario.Clocks(), r.Scenario.ControlledNodes()
	for i := range s.Nodes {
		s.Nodes[i].Clock = slices.Contains(clocks, s.Nodes[i].Name)
		s.Nodes[i].OwnServer = slices.Contains(controlled, s.Nodes[i].Name)
	}
	for i, h := range r.Scenario.HostNames() {
		s.Hosts = append(s.Hosts, cluster.HostSpec{Name: h, Command: r.Scenario.Lock.Command, Dir: r.Dir, Clock: r.setsClockOf(h), Sentinel: r.Scenario.FirstSentinel(i)})
	}
	return s
}

func (r Run) setsClockOf(host string) bool {
	return slices.ContainsFunc(r.Scenario.Faults, func(f faults.Spec) bool {
		kind, _ := faults.Of(f)
		return slices.Contains(kind.Effects, history.ShiftsHostClock) && mayHit(f, host)
	})
}

// mayHit reports whether a fault names a host, or a role that the host can have.
func mayHit(f faults.Spec, host string) bool {
	return slices.Contains(f.Hosts, host) || slices.Contains(f.Hosts, faults.Holder)
}

// lockName returns the name of the only lock of a run.
func (r Run) lockName() string { return r.Scenario.Workload.Kind }

func (r Run) header() history.Header {
	s := r.Scenario
	stretch := r.Stretch
	if stretch == 1 {
		stretch = 0 // the header leaves out a factor of 1
	}
	model := 0
	if r.World == scenario.Simulation {
		model = history.NewestModel
	}
	members := 0
	if service := s.Lock.Topology().Service; service != cluster.KindRedis && service != cluster.KindPostgres {
		members = len(s.NodeNames())
	}
	return history.Header{
		Model: model, Members: members, RandomFaults: s.RandomFaults,
		Run: r.Name, Scenario: s.Name, World: r.World, Seed: r.Seed,
		Stretch: stretch, System: s.Lock.System, TTL: s.Lock.TTL.D(), Quorum: s.Quorum(),
		Workload: s.Workload.Kind, Guard: r.Guard, Discipline: s.Workload.Discipline,
		Faults: s.Proofs(), Needs: s.Needs, NeedsEach: s.NeedsEach, Demand: s.Demand,
	}
}

// activeRun is a run that is under way.
type activeRun struct {
	Run
	cluster  Cluster
	rec      *history.Recorder
	resource resource.Resource
	schedule *faults.Schedule
	summary  *summarizer
	sessions []*session
	ends     sync.WaitGroup // goroutines that watch hosts
	closing  chan struct{}
	fence    *fence    // nil unless the guard checks tokens
	renewals *renewals // nil unless the runner counts the leases
	refusals *refusals // nil without the key fast_forward
}

func (l *activeRun) run(ctx context.Context) error {
	var peers []string
	if sys := l.Scenario.Lock.Topology(); sys.Replicas > 0 || sys.Elects {
		peers = l.Scenario.NodeNames()
	}
	specs := faults.Fill(l.Scenario.PlacedFaults(), l.Scenario.HostNames(), peers, l.Scenario.NodeNames())
	l.summary = newSummarizer(l)
	schedule, err := faults.NewSchedule(l.summary, l.cluster, specs, l.Scenario.Order)
	if err != nil {
		return err
	}
	key := strings.ReplaceAll(cmp.Or(l.key, "{lock}"), "{lock}", cluster.Key(l.cluster, l.lockName()))
	schedule.WaitLonger(l.Scenario.Nodes.Recovery())
	schedule.LockIn(key, l.Scenario.DataNodes())
	l.schedule, l.closing = schedule, make(chan struct{})
	l.cluster.OnSwitch(func(sentinel, master string) {
		l.rec.Add(history.Event{Kind: history.Master, Node: master, Text: sentinel})
	})
	if err := l.cluster.Record(ctx, l.rec); err != nil {
		return fmt.Errorf("record the changes of the lock at its servers: %w", err)
	}
	if err := l.startHosts(ctx); err != nil {
		return err
	}
	l.Ticket.start()
	err = errors.Join(l.work(ctx), context.Cause(ctx), l.rec.Err())
	if err == nil {
		err = l.recordResource(ctx)
	}
	l.closeHosts()
	err = errors.Join(l.failure(), err)
	if err == nil {
		l.rec.Add(history.Event{Kind: history.End})
	}
	return err
}

// work runs the workload on every host. It ends early at the deadline, if nobody gets the lock any
// more, or if the history cannot be written.
func (l *activeRun) work(ctx context.Context) error {
	w, err := workloads.Find(l.Scenario.Workload.Kind)
	if err != nil {
		return err
	}
	settings := l.Scenario.Workload.Settings()
	ctx, cancel := context.WithTimeout(ctx, l.Scenario.Deadline.D())
	defer cancel()
	giveUp := func() {
		l.summary.final()
		cancel()
	}
	defer time.AfterFunc(l.Scenario.Deadline.D()-time.Millisecond, func() { l.summary.final() }).Stop()
	stuck := l.endIfStuck(giveUp)
	l.followWork(w)
	recovers := l.Scenario.Workload.Recover > 0
	if recovers {
		if err := l.prepareRecovery(ctx); err != nil {
			return err
		}
	}
	go func() {
		select {
		case <-l.rec.Failed():
			cancel()
		case <-l.endEarly:
			l.rec.Add(history.Event{Kind: history.Note, Code: history.CodeEndedEarly})
			cancel()
		case <-ctx.Done():
		}
	}()
	l.schedule.Run(ctx)
	watched := make(chan error, 1)
	if l.World == scenario.Simulation { // a simulated run does not depend on the machine
		watched <- nil
	} else {
		go func() {
			err := newWatch(l.rec, l.cluster, l.Scenario.Lock.TTL.D(), l.Ticket).run(ctx)
			if err != nil {
				cancel()
			}
			watched <- err
		}()
	}
	supervised, endSupervision := context.WithCancel(ctx)
	var supervisor, wg sync.WaitGroup
	late := ""
	if recovers {
		supervisor.Go(func() {
			if late = l.superviseRecovery(supervised); late != "" {
				giveUp()
			}
		})
	}
	if server, isWatched := l.cluster.(watchedServer); isWatched && !recovers {
		supervisor.Go(func() {
			if late = l.superviseServer(supervised, server); late != "" {
				giveUp()
			}
		})
	}
	began, ends := time.Now(), &jobEnds{byKey: map[int64]time.Time{}}
	for i, s := range l.sessions {
		settings := settings
		settings.Host, settings.Hosts = i+1, len(l.sessions)
		if l.Scenario.Workload.Rivals {
			settings.Resting = func(ctx context.Context, length time.Duration) error {
				return l.schedule.Rest(ctx, s.name, s.granted, length)
			}
		}
		w := w
		if l.replacesHosts() { // the section has the memory of the host
			w.Host = sync.OnceValue(w.Host)
		}
		if l.Pilot != nil && len(settings.Work) > 0 {
			ends.watch(s, slices.Min(settings.Work))
		}
		wg.Go(func() {
			s.pace(0)
			for again := true; again; again = l.restarted(ctx, s) {
				more := l.inTempo(ctx, i, began, l.anotherRound(began))
				if l.Pilot != nil {
					more = s.follow(ctx, began, ends, l.Pilot(i))
				}
				if err := w.Run(ctx, s, settings, s.jobs.prolong(more)); err != nil {
					s.fail(err)
				}
			}
		})
	}
	wg.Wait()
	endSupervision()
	supervisor.Wait()
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		late = fmt.Sprintf("the workload did not finish within %s", l.Scenario.Deadline)
	} else if stuck.Load() {
		late = fmt.Sprintf("nobody got the lock for %s", l.stuckAfter())
		if len(l.Scenario.Faults) > 0 {
			late += " after the last fault"
		}
	}
	l.schedule.Close()
	for _, s := range l.sessions {
		s.stopWatchdogs()
	}
	l.summary.noteClient()
	if late != "" {
		l.rec.Add(history.Event{Kind: history.Fault, Fault: &history.FaultStep{
			ID: history.Deadline, Name: history.Deadline, Step: history.FaultError, Proof: late, Traffic: l.summary.final(),
		}})
	}
	cancel()
	return <-watched
}

// stuckAfter returns how long a run continues although nobody gets the lock. An order of the
// scenario can hold back the holder for 10 s. With a TTL of 1 s, the run continues longer than
// that.
func (l *activeRun) stuckAfter() time.Duration {
	return max(12*l.Scenario.Lock.TTL.D(), 5*time.Second) + l.Scenario.Nodes.Recovery()
}

// endIfStuck makes the sessions call end if nobody gets the lock any more, and then sets the result to
// true. A simulated run continues until the deadline, because that costs no time.
func (l *activeRun) endIfStuck(end func()) *atomic.Bool {
	stuck := new(atomic.Bool)
	if l.World == scenario.Simulation || l.Scenario.Workload.Patient || l.Scenario.Workload.Recover > 0 {
		return stuck
	}
	// A call can hang until long after the last fault, so the wait begins with the first try that then fails.
	var failsSince atomic.Pointer[time.Time]
	for _, s := range l.sessions {
		s.progress = func(made bool) {
			now := time.Now()
			if made || !l.schedule.Done() {
				failsSince.Store(nil)
			} else if since := failsSince.Load(); since == nil {
				failsSince.Store(&now)
			} else if now.Sub(*since) > l.stuckAfter() {
				stuck.Store(true)
				end()
			}
		}
	}
	return stuck
}

// anotherRound returns a function that reports whether a host must do another round. After the
// rounds of the scenario, the host continues until every fault is over, and then does one more
// round. So the history also shows the state after the faults.
func (l *activeRun) anotherRound(began time.Time) func(done int) bool {
	rounds := l.Scenario.Workload.Rounds
	wasOver := len(l.Scenario.Faults) == 0 && !l.Scenario.Workload.Patient
	end := began.Add(l.Scenario.Workload.For.D())
	return func(done int) bool {
		if !l.schedule.Done() || time.Now().Before(end) {
			return true
		}
		if !wasOver {
			wasOver = true
			rounds = max(rounds, done+1)
		}
		return done < rounds
	}
}

// recordResource records the ledger and the final value of the resource.
func (l *activeRun) recordResource(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, settleLimit, fmt.Errorf("the resource did not answer within %s", settleLimit))
	defer cancel()
	entries, err := l.resource.Ledger(ctx)
	if err != nil {
		return err
	}
	for _, e := range entries {
		result := history.Refused
		if e.OK {
			result = history.OK
		}
		l.rec.Add(history.Event{
			Kind: history.Ledger, Do: e.Do, Host: e.Host, Lock: l.lockName(), Op: e.Op, Grant: e.Grant,
			Token: e.Token, Result: result, Before: e.Before, Value: e.Value,
		})
	}
	final, err := l.resource.Final(ctx)
	if err != nil {
		return err
	}
	l.rec.Add(history.Event{Kind: history.Final, Lock: l.lockName(), Value: final})
	return nil
}
