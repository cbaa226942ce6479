package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/history"
)

const (
	actionLimit    = 15 * time.Second // for the start or the end of a fault
	waitLimit      = 10 * time.Second // for a step that an Order holds back
	cancelledLimit = time.Second      // for ending a fault after the run was cancelled
)

// firstOrderPart is the lowest part number for pace (see cluster.Pacer) of a host that has waited for
// an Order or for the end of a fault. All other steps of the host have lower numbers, so they continue
// first.
const firstOrderPart = 1 << 62

// Log receives the events of a schedule.
type Log interface {
	Add(history.Event) history.Event
}

// Schedule starts and ends the faults of one run. Reach and the timers drive it.
type Schedule struct {
	log    Log
	ctx    context.Context
	faults []*scheduledFault
	orders []Order
	// atPoints has the faults that begin or end at a step of a host. Random faults are many, and have only times.
	atPoints []*scheduledFault
	// ofDatabase has the faults that hit a write.
	ofDatabase []*scheduledFault

	controls  Controls
	lockKey   string
	lockNodes []string

	pace func(host string, part int64) // orders goroutines that wake at the same instant; see cluster.Pacer

	mu      sync.Mutex
	counts  map[Point]int     // how often each point was reached; Nth is 0 in the keys
	passed  map[Point]int     // for orders: like counts, but increased after the faults at that point have acted
	changed chan struct{}     // closed and replaced when passed changes
	turns   []*scheduledFault // the faults that wait for a holder and have not ended; see claim
	began   time.Time
	working map[string]*scheduledFault // by host: the fault whose key work delays its next step
	// stretched is closed and replaced when a fault has waited for the next holder, and stretches that hold.
	stretched chan struct{}
	asked     map[string]time.Time // by host: the start of its last acquire
	timers    sync.WaitGroup
	stop      context.CancelFunc

	recovery     time.Duration // see WaitLonger
	waitsForWork bool
	// lastWork is the latest work, and rivalWork the latest of another host.
	lastWork, rivalWork piece
	inARow              int // the pieces of the last host since rivalWork
}

// scheduledFault is one fault and its state.
type scheduledFault struct {
	id    string
	part  int64 // the part number of the fault for pace
	spec  Spec
	fault Fault
	kind  Kind

	// acting is held during an action of the fault. It is not a mutex: an action takes time, and in
	// the simulation time stands still while a goroutine waits for a mutex.
	acting chan struct{}
	state  state
	failed bool        // its start has returned an error
	isDue  atomic.Bool // it waits for a write, see awaitWrite

	// For a fault that waits for a holder: how many have reached its point, and whether one has got it.
	holders   int
	passed    int // holders without all nodes, if the fault has the key on_all
	claimed   bool
	hasWorker bool          // a holder has got the time of its key work
	met       chan struct{} // closed when it is claimed
	metAt     time.Time
	holder    string

	// begun is set when the start has finished. The fault cannot end before that. untilCount is how
	// often the Until point had been reached by then.
	begun      bool
	untilCount int
	started    chan struct{}
	ended      chan struct{} // closed when the fault has ended, even with an error

	begunAt, endedAt time.Time
	outlived         chan struct{} // closed when the time of the key linger begins
	workers          []string      // the hosts that have worked since its start
}

type state int

const (
	waiting state = iota
	active
	finished
)

// NewSchedule plans the faults. Call Fill for the specs first. The time of "at" triggers counts
// from Run.
func NewSchedule(log Log, c Controls, specs []Spec, orders []Order) (*Schedule, error) {
	s := &Schedule{log: log, controls: c, orders: orders, counts: map[Point]int{}, passed: map[Point]int{}, changed: make(chan struct{}), pace: func(string, int64) {}}
	s.stretched = make(chan struct{})
	s.working, s.asked = map[string]*scheduledFault{}, map[string]time.Time{}
	if p, ok := c.(cluster.Pacer); ok {
		s.pace = p.Pace
	}
	all := newActiveEffects()
	for i, spec := range specs {
		kind, ok := Of(spec)
		if !ok {
			return nil, fmt.Errorf("unknown fault %q", spec.Kind)
		}
		spec.For = cmp.Or(spec.For, spec.Down) // the fault ends when the server starts again
		id := fmt.Sprintf("f%d", i+1)
		spec.owner = &effectOwner{fmt.Sprintf("%s (%s)", id, spec.Kind), all}
		s.faults = append(s.faults, &scheduledFault{
			id: id, spec: spec, kind: kind, acting: make(chan struct{}, 1),
			met: make(chan struct{}), started: make(chan struct{}), ended: make(chan struct{}), outlived: make(chan struct{}),
		})
		s.faults[i].part = int64(i)
		if isPoint(&spec.From) || isPoint(&spec.Until) || spec.AwaitWrite > 0 || spec.Work > 0 {
			s.atPoints = append(s.atPoints, s.faults[i])
		}
		if kind.Database {
			s.ofDatabase = append(s.ofDatabase, s.faults[i])
		}
		if !spec.isAimed() { // otherwise aim creates the fault when it starts
			s.faults[i].fault = kind.make(c, spec, id)
		}
	}
	s.turns = inTurns(s.faults)
	return s, nil
}

// Fill sets the default targets of link faults: all hosts and all lock nodes. It also stores the
// hosts and nodes of the run in each Spec. The nodes in peers have links to the other nodes.
func Fill(specs []Spec, hosts, peers, nodes []string) []Spec {
	filled := make([]Spec, len(specs))
	for i, s := range specs {
		s.members = members{hosts: hosts, nodes: nodes, peers: peers}
		if k, ok := Find(s.Kind); ok && k.Link() {
			if len(s.Hosts) == 0 {
				s.Hosts = hosts
			}
			if len(s.Nodes) == 0 {
				s.Nodes = nodes
			}
		}
		filled[i] = s
	}
	return filled
}

// Run starts the timers of the faults. Close stops them.
func (s *Schedule) Run(ctx context.Context) {
	s.ctx, s.stop = context.WithCancel(ctx)
	s.began = time.Now()
	for _, f := range s.faults {
		s.timers.Go(func() { s.runTimers(f) })
	}
}

// runTimers starts and ends one fault at the times in its Spec. It also ends a fault whose Until
// point does not come in time.
func (s *Schedule) runTimers(f *scheduledFault) {
	if f.spec.From.Timed {
		if !s.sleep(f.spec.From.At, f.ended) || !s.paceFault(f) {
			return
		}
		s.awaitWrite(f)
		s.start(f)
	}
	if f.spec.After > 0 {
		s.startLater(f)
	}
	select {
	case <-f.started:
	case <-f.ended:
		return
	case <-s.ctx.Done():
		return
	}
	if f.kind.Database {
		s.awaitHeldReply(f)
		return
	}
	limit, missed := f.spec.Most.D(), true
	switch {
	case f.spec.Settle && !f.heals():
		limit, missed = 0, false
	case f.spec.For > 0 && f.spec.Until.Timed:
		limit, missed = min(f.spec.For.D(), f.spec.Until.At-time.Since(s.began)), false
	case f.spec.For > 0:
		limit, missed = f.spec.For.D(), false
	case f.spec.Until.Timed:
		if end := f.spec.Until.At - time.Since(s.began); end <= limit {
			limit, missed = end, false
		}
	}
	if s.awaitEnd(f, limit) && s.paceFault(f) {
		s.heal(f, missed)
	} else if f.kind.Link() && errors.Is(s.ctx.Err(), context.Canceled) {
		s.heal(f, false) // a write on such a link ignores its context, and the run waits for it before Close
	}
}

// paceFault sets the order of faults that are due at the same instant. It returns false if the run
// has ended.
func (s *Schedule) paceFault(f *scheduledFault) bool {
	s.pace("", f.part)
	return s.ctx.Err() == nil
}

// sleep waits for a time. It returns false if the run or the fault ended first.
func (s *Schedule) sleep(d time.Duration, over <-chan struct{}) bool {
	select {
	case <-time.After(d):
		return true
	case <-over:
		return false
	case <-s.ctx.Done():
		return false
	}
}

// Reach reports to the schedule that a host has reached a point. Before a step, the host first
// waits for the orders of this step. Reach returns when all faults that this point triggers have
// acted.
func (s *Schedule) Reach(ctx context.Context, host string, do history.Do, before bool) error {
	p := Point{Host: host, Do: do, Before: before}
	s.mu.Lock()
	s.counts[p]++
	n := s.counts[p]
	s.mu.Unlock()
	if before {
		if err := s.awaitOrders(ctx, p, n); err != nil {
			return err
		}
		if err := s.awaitWork(ctx, p); err != nil {
			return err
		}
	}
	s.healAtHolder(p)
	s.meetNextHolder(p)
	for _, f := range s.claim(p) {
		if f.spec.After == 0 {
			s.start(f)
		}
	}
	for _, f := range s.atPoints {
		if hits(&f.spec.From, p, n) || f.awaits(p) {
			s.start(f)
		}
		if !waitsFor(&f.spec.Until, p) {
			continue
		}
		if since, begun := s.countSinceStart(f, n); begun && hits(&f.spec.Until, p, since) {
			s.heal(f, false)
		}
	}
	if !before {
		s.notePassed(p)
		return nil
	}
	if do == history.Read || do == history.Write {
		if err := s.awaitResume(ctx, host); err != nil {
			return err
		}
	}
	s.aimAtWrite(ctx, p)
	return nil
}

// notePassed wakes the steps that wait for their order.
func (s *Schedule) notePassed(p Point) {
	if len(s.orders) == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.passed[p]++
	close(s.changed)
	s.changed = make(chan struct{})
}

// awaitResume waits while a fault stops the host. It is needed for reads and writes, because the
// runner does them on behalf of the host. Other steps are sent to the host, and wait there.
func (s *Schedule) awaitResume(ctx context.Context, host string) error {
	for i, f := range s.faults {
		stops := slices.Contains(f.kind.Effects, history.StopsHost) && isClosed(f.started) && !isClosed(f.ended)
		if !stops || !slices.Contains(f.spec.Hosts, host) { // the hosts are final only after the start
			continue
		}
		select {
		case <-f.ended:
			s.pace(host, firstOrderPart+int64(len(s.orders)+i))
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func hits(t *Trigger, p Point, n int) bool { return waitsFor(t, p) && t.Point.Nth == n }

// waitsFor reports whether a trigger waits for a point. It ignores the count of the point.
func waitsFor(t *Trigger, p Point) bool {
	q := &t.Point
	return isPoint(t) && q.Host == p.Host && q.Do == p.Do && q.Before == p.Before
}

func isPoint(t *Trigger) bool { return !t.Timed && !t.IsZero() }

// countSinceStart returns how often a point was reached after the start of the fault had finished.
// The parameter n is the number since the start of the run.
func (s *Schedule) countSinceStart(f *scheduledFault, n int) (nth int, begun bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return n - f.untilCount, f.begun
}

// awaitOrders holds a host back until its orders are fulfilled. If that takes too long, the order is
// recorded as missed, and the host continues.
func (s *Schedule) awaitOrders(ctx context.Context, p Point, n int) error {
	for i, o := range s.orders {
		step := o.Step
		step.Nth = 0
		if step != p || o.Step.Nth != n {
			continue
		}
		ok, err := s.awaitOrder(ctx, o)
		if err != nil {
			return err
		}
		s.pace(p.Host, firstOrderPart+int64(i))
		if !ok && o.Within == 0 {
			s.log.Add(history.Event{Kind: history.Fault, Host: p.Host, Fault: &history.FaultStep{
				ID: fmt.Sprintf("order%d", i+1), Name: history.Order, Step: history.FaultMissed,
				Proof: fmt.Sprintf("%q did not happen within %s", o.String(), o.limit()),
			}})
		}
	}
	return nil
}

func (s *Schedule) awaitOrder(ctx context.Context, o Order) (bool, error) {
	if o.After.Timed {
		return s.sleep(o.After.At-time.Since(s.began), nil), ctx.Err()
	}
	limit := time.After(o.limit())
	p := o.After.Point
	nth := p.Nth
	p.Nth = 0
	for {
		s.mu.Lock()
		n, changed := s.passed[p], s.changed
		s.mu.Unlock()
		if n >= nth {
			return true, nil
		}
		select {
		case <-changed:
		case <-limit:
			return false, nil
		case <-ctx.Done():
			return false, ctx.Err()
		}
	}
}

// Done reports whether all faults have ended. After WaitForWork, the work must also have resumed.
func (s *Schedule) Done() bool {
	for _, f := range s.faults {
		if !isClosed(f.ended) {
			return false
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.waitsForWork || s.hasResumed()
}

// CalmUntil reports whether no fault is active now, and none can start before a time of the run.
func (s *Schedule) CalmUntil(t time.Duration) bool {
	return !slices.ContainsFunc(s.faults, func(f *scheduledFault) bool { return f.spec.From.At <= t && !isClosed(f.ended) })
}

// Close ends the faults that are still active, and records the faults that never started.
func (s *Schedule) Close() {
	for _, f := range s.faults {
		s.healBlockers(f)
		s.heal(f, false)
	}
	s.stop()
	s.timers.Wait()
	for _, f := range s.faults {
		if f.state == waiting {
			s.log.Add(f.step(history.FaultMissed, fmt.Sprintf("its start %q never happened", f.spec.From)))
		}
	}
}

// healBlockers ends the other faults that keep servers from answering, if f needs answers from
// these servers. Otherwise f would wait for a fault that ends after it.
func (s *Schedule) healBlockers(f *scheduledFault) {
	if isClosed(f.ended) || !f.queriesServers() {
		return
	}
	s.mu.Lock()
	nodes := f.nodes()
	s.mu.Unlock()
	for _, o := range s.faults {
		if o != f && o.spec.owner.has(down, nodes) {
			s.heal(o, false)
		}
	}
}
