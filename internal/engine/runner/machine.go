package runner

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// gauge measures continuously how long this process waits for a processor. On a busy machine, the times
// of a scenario are made longer, see stretch.
type gauge struct {
	mu     sync.Mutex
	recent []time.Duration // the waits in the latest intervals
	first  chan struct{}   // closed after the first interval
}

// The gauge measures intervals of gaugeTicks ticks, and adds up the waits in each interval. The watch of a
// run has the same number of ticks in one lease. So the waits in an interval show how long a run would
// wait in one lease.
const (
	gaugeTick      = 5 * time.Millisecond
	gaugeTicks     = 20
	gaugeIntervals = 20 // together at least two seconds
)

// measure starts a gauge that lasts as long as the context.
func measure(ctx context.Context) *gauge {
	g := &gauge{first: make(chan struct{})}
	go func() {
		g.interval() // measure one interval even if the context has ended, because stretch may wait for it
		for ctx.Err() == nil {
			g.interval()
		}
	}()
	return g
}

func (g *gauge) interval() {
	var late time.Duration
	for range gaugeTicks {
		start := time.Now()
		time.Sleep(gaugeTick)
		late += time.Since(start) - gaugeTick
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.recent = append(g.recent[max(0, len(g.recent)+1-gaugeIntervals):], late)
	if len(g.recent) == 1 {
		close(g.first)
	}
}

// stretch returns the factor by which the times of a scenario must be multiplied on this machine,
// at its current load. Each further try of a disturbed run gets a larger factor.
//
// The factor is 1 on a quiet machine and in the simulation, which has no gauge. It is also 1 for an
// external host: a host that takes longer than its lease must not get a longer lease.
func (g *gauge) stretch(s *scenario.Scenario, try int) int {
	if g == nil || s.Lock.System == locks.External {
		return 1
	}
	<-g.first
	g.mu.Lock()
	defer g.mu.Unlock()
	return min(stretchFor(g.recent, s.Lock.TTL.D())*max(try, 1), tolerance.MaxStretch)
}

func stretchFor(recent []time.Duration, ttl time.Duration) int {
	late := slices.Sorted(slices.Values(recent))[len(recent)/2]
	return int(min(max(1, (tolerance.LeasePerWait*late+ttl-1)/ttl), tolerance.MaxStretch))
}

// watch records as stall events how long the harness, the hosts and the nodes of a run wait for a
// processor. It reads these waits from the system, so a host that blocks by itself causes no stall.
type watch struct {
	rec      *history.Recorder
	cluster  any // reports the waits of its processes if it is a cluster.Scheduling
	tick     time.Duration
	minStall time.Duration // waits are recorded when their sum exceeds this time

	harness      time.Duration // waits that are not recorded yet
	hosts, nodes map[string]*wait

	ticket   *Ticket
	late     time.Duration // the waits of the harness since the last report to the ticket
	reported time.Time

	wallAhead func() time.Duration // how far the wall clock has moved against the monotonic clock
	ahead     time.Duration        // its last result
}

// wait holds the total time that one process has waited for a processor, at two moments.
type wait struct {
	seen     time.Duration // at the last read
	recorded time.Duration // at the last stall event, or at the first read if there was none
}

// ticksPerRead is the number of ticks between two reads of the waits of the processes.
const ticksPerRead = 4

func newWatch(rec *history.Recorder, c any, ttl time.Duration, ticket *Ticket) *watch {
	return &watch{
		rec: rec, cluster: c, tick: min(max(ttl/20, time.Millisecond), 50*time.Millisecond), minStall: tolerance.Of(tolerance.Run{TTL: ttl}).LeastStall,
		hosts: map[string]*wait{}, nodes: map[string]*wait{}, wallAhead: wallClock(), ticket: ticket, reported: time.Now(),
	}
}

// run watches until the context ends. It returns an error if the machine has too few files, memory
// or ports, or if a server dies without a fault. The run then proves nothing, and a shortage event says so.
func (w *watch) run(ctx context.Context) error {
	err := w.loop(ctx)
	if c, ok := w.cluster.(interface {
		ClockSteps() map[string]time.Duration
	}); ok {
		for node, step := range c.ClockSteps() {
			w.noteStep(node, step)
		}
	}
	if err != nil {
		w.rec.Add(history.Event{Kind: history.Shortage, Text: err.Error()})
	}
	return err
}

func (w *watch) loop(ctx context.Context) error {
	if err := w.check(); err != nil { // the first call only sets the baseline
		return err
	}
	timer := time.NewTimer(w.tick)
	defer timer.Stop()
	for n := 1; ; n++ {
		start := time.Now()
		timer.Reset(w.tick)
		over := false
		select {
		case <-timer.C:
		case <-ctx.Done():
			over = true
		}
		if late := time.Since(start) - w.tick; late > 0 {
			w.harness, w.late = w.harness+late, w.late+late
		}
		if w.harness > w.minStall {
			w.rec.Add(history.Event{Kind: history.Stall, Value: int64(w.harness)})
			w.harness = 0
		}
		if over || n%ticksPerRead == 0 {
			if err := w.check(); err != nil || over {
				return err
			}
		}
	}
}

// check checks the clock, that the machine has files left and that no server has died. It then reads how long the processes waited.
// This is normally fast. If it takes longer than a tick, the harness itself had to wait.
func (w *watch) check() error {
	start := time.Now()
	ahead := w.wallAhead()
	w.noteStep("this machine", ahead-w.ahead)
	w.ahead = ahead
	if err := canOpenFile(); err != nil {
		return err
	}
	if c, ok := w.cluster.(interface{ DeadServer() error }); ok {
		if err := c.DeadServer(); err != nil {
			return err
		}
	}
	ofProcesses, err := w.readWaits()
	if took := time.Since(start); took > w.tick {
		w.harness, w.late = w.harness+took, w.late+took
	}
	w.ticket.report(w.late+ofProcesses, time.Since(w.reported))
	w.late, w.reported = 0, time.Now()
	return err
}

// wallClock returns a function for watch.wallAhead. It takes the median of three readings, because a thread can lose
// its processor between the two clocks of one reading.
func wallClock() func() time.Duration {
	start := time.Now()
	read := func() time.Duration {
		var all [3]time.Duration
		for i := range all {
			now := time.Now()
			all[i] = now.Round(0).Sub(start.Round(0)) - now.Sub(start)
		}
		slices.Sort(all[:])
		return all[1]
	}
	first := read()
	return func() time.Duration { return read() - first }
}

// noteStep records a step of a clock, for example by NTP. Leases then end at the wrong time, so the run proves nothing.
func (w *watch) noteStep(of string, step time.Duration) {
	if step.Abs() > tolerance.ClockStep {
		w.rec.Add(history.Event{Kind: history.Shortage, Text: fmt.Sprintf("the clock of %s jumped by %s, and no fault of chaos did that", of, step.Round(time.Millisecond))})
	}
}

// canOpenFile checks that one more file can be opened. If not, links cannot accept connections.
func canOpenFile() error {
	f, err := os.Open(os.DevNull)
	if err != nil {
		return fmt.Errorf("chaos cannot open any more files: %w", err)
	}
	return f.Close()
}

// readWaits reads how long each process has waited so far, and records new stalls. It returns the new waits of the slowest
// host and the slowest node together.
func (w *watch) readWaits() (time.Duration, error) {
	c, ok := w.cluster.(cluster.Scheduling)
	if !ok {
		return 0, nil
	}
	waits, err := c.Waited()
	if err != nil {
		return 0, fmt.Errorf("watch the machine: %w", err)
	}
	var ofHost, ofNode time.Duration
	for name, d := range waits.Hosts {
		ofHost = max(ofHost, w.note(w.hosts, name, d, history.Event{Kind: history.Stall, Host: name}))
	}
	for name, d := range waits.Nodes {
		ofNode = max(ofNode, w.note(w.nodes, name, d, history.Event{Kind: history.Stall, Node: name}))
	}
	return ofHost + ofNode, nil
}

// note adds the stall event e if a process has waited long enough since its last stall event. It returns the wait since the
// last read.
func (w *watch) note(of map[string]*wait, name string, d time.Duration, e history.Event) (waited time.Duration) {
	p := of[name]
	if p == nil || d < p.seen { // this is a new process
		of[name] = &wait{d, d}
		return 0
	}
	waited, p.seen = d-p.seen, d
	if d-p.recorded > w.minStall {
		e.Value = int64(d - p.recorded)
		w.rec.Add(e)
		p.recorded = d
	}
	return waited
}
