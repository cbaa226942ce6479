package servers

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"sync"
	"time"

	"lockchaos/cluster/local"
	"lockchaos/explore/internal/search"
	"lockchaos/explore/internal/stepping"
)

// Jobs is the most schedules side by side, unless the user asks for more. Most of them only wait for a
// lease to end.
const Jobs = 96

// maxMemory limits the memory of all hosts and servers, even on a large machine.
const maxMemory = 2600 << 20

// firstLanes start before the size of a lane is known.
const firstLanes = 4

// serverMemory is about what an empty Redis does not share with others.
const serverMemory = 4 << 20

// maxUses is the number of schedules after which a lane is replaced, because hosts and servers keep
// something of each lock.
const maxUses = 500

// Pool is an search.Runner that keeps hosts and servers for later schedules.
type Pool struct {
	// Memory limits the bytes of all lanes; 0 for no limit. At least one lane always runs.
	Memory uint64

	ctx     context.Context
	machine *local.Machine
	subject stepping.Subject

	mu      sync.Mutex
	changed sync.Cond
	active  int // schedules that need a processor now
	urgent  int // repetitions of findings that wait for one
	crowd   crowd
	lease   time.Duration // of the lanes that are kept; 0 for the TTL of the subject
	free    []*lane
	lanes   int              // that are kept, or will be
	sizes   map[*lane]uint64 // of those that have run a schedule
	shares  bool             // one process can carry all hosts
}

type lane struct {
	*stepping.Lane
	stage *stage
}

// NewPool returns a pool without processes. Close it before the machine.
func NewPool(ctx context.Context, m *local.Machine, s stepping.Subject) *Pool {
	p := &Pool{ctx: ctx, machine: m, subject: s, sizes: map[*lane]uint64{}}
	p.changed.L = &p.mu
	return p
}

// LimitMemory gives Memory its usual value.
func (p *Pool) LimitMemory() { p.Memory = min(cmp.Or(freeMemory()/2, maxMemory), maxMemory) }

// Run runs a schedule. One with a trace gets new processes.
func (p *Pool) Run(ctx context.Context, job search.Job) (*search.Outcome, error) {
	o, err := p.run(ctx, job)
	job.Silent = errors.Is(err, stepping.ErrFlood)
	if job.Silent {
		return p.run(ctx, job)
	}
	return o, err
}

func (p *Pool) run(ctx context.Context, job search.Job) (*search.Outcome, error) {
	fresh := job.Trace || job.DisturbsStart() || job.Lease > p.keptLease()
	l, shares := p.enter(fresh)
	defer p.idle(true)
	defer func() { p.leave(l, fresh) }()
	if err := context.Cause(ctx); err != nil {
		return nil, err
	}
	if !fresh {
		job.Lease = p.keptLease()
	}
	subject := p.subject
	subject.TTL = cmp.Or(job.Lease, subject.TTL)
	if l != nil && l.stage.subject.TTL != subject.TTL {
		p.discard(l)
		l = nil
	}
	if l == nil {
		stage, err := newStage(p.ctx, p.machine, subject, p.idle)
		if err != nil {
			return nil, err
		}
		l = &lane{stepping.NewLane(subject, stage), stage}
		l.Reuse, stage.shares = !fresh, shares && !fresh
	}
	cold := l.stage.schedules == 0 // its first steps load code, so their time says nothing about the machine
	began := time.Now()
	result, err := l.play(ctx, job)
	reusable := err == nil && l.Reuse && result.Clean && l.stage.schedules < maxUses
	reusable = p.learn(l, reusable, err == nil && result.Busy && !cold, began)
	p.stretch(job.LongestLease)
	if !reusable {
		p.discard(l)
		l = nil
	}
	if err != nil {
		return nil, err
	}
	return search.Judge(job, result)
}

// learn notes what a schedule has shown about the hosts and the machine. It reports whether the lane is
// kept: processes grow, so a reusable one may no longer fit.
func (p *Pool) learn(l *lane, reusable, busy bool, began time.Time) (kept bool) {
	size := l.stage.memory() + uint64(p.subject.Servers())*serverMemory
	p.mu.Lock()
	defer p.mu.Unlock()
	p.shares = p.shares || l.stage.can.Clients
	p.crowd.learn(busy, began, time.Now())
	p.sizes[l] = size
	return reusable && p.fits(p.lanes-1)
}

// discard ends the processes of a lane.
func (p *Pool) discard(l *lane) {
	l.stage.Close()
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.sizes, l)
}

func (p *Pool) keptLease() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.lease
}

// stretch doubles the lease of all further schedules, up to longest, if the crowd is stuck.
func (p *Pool) stretch(longest time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	doubled := 2 * cmp.Or(p.lease, p.subject.TTL)
	if p.crowd.stuck() && doubled <= longest {
		p.lease = doubled
		p.crowd.restart(time.Now())
	}
}

// fits reports whether the memory has room for a number of lanes. Until one is measured, it has room for few.
func (p *Pool) fits(lanes int) bool {
	if p.Memory == 0 || len(p.sizes) == 0 {
		return p.Memory == 0 || lanes <= firstLanes
	}
	var sum uint64
	for _, size := range p.sizes {
		sum += size
	}
	return lanes <= 1 || sum/uint64(len(p.sizes))*uint64(lanes) <= p.Memory
}

// play runs a schedule, after the default one if the job asks for warm processes.
func (l *lane) play(ctx context.Context, job search.Job) (*stepping.Result, error) {
	if job.Warm {
		l.Reuse = true
		r, err := l.Run(ctx, stepping.Job{Schedule: stepping.Schedule{Situation: stepping.Contention}})
		l.Reuse = false
		if err != nil {
			return nil, err
		}
		if !r.Clean {
			r.Doubt = cmp.Or(r.Doubt, "the default schedule did not end")
			return r, nil
		}
	}
	return l.Run(ctx, job.Job)
}

// enter waits for a free processor, because a crowded machine ends leases by itself. It returns a used
// lane, or nil for a new one. A fresh lane serves only one schedule.
func (p *Pool) enter(fresh bool) (l *lane, shares bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if fresh {
		p.urgent++
		defer func() { p.urgent--; p.changed.Broadcast() }()
	}
	for p.active >= runtime.GOMAXPROCS(0) || !fresh && !p.hasRoom() {
		p.changed.Wait()
	}
	p.active++
	p.crowd.running++
	switch last := len(p.free) - 1; {
	case fresh:
	case last >= 0: // the latest is the warmest
		l, p.free = p.free[last], p.free[:last]
	default:
		p.lanes++
	}
	return l, p.shares
}

// hasRoom reports whether one more schedule may run in a lane that is kept.
func (p *Pool) hasRoom() bool {
	hasLane := len(p.free) > 0 || p.fits(p.lanes+1)
	return hasLane && p.urgent == 0 && p.crowd.hasRoom()
}

// leave keeps the lane of a schedule for another one. l is nil if the lane has been closed.
func (p *Pool) leave(l *lane, fresh bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.crowd.running--
	if l != nil {
		p.free = append(p.free, l)
	} else if !fresh {
		p.lanes--
	}
}

func (p *Pool) idle(now bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if now {
		p.active--
		p.changed.Broadcast()
	} else {
		p.active++
	}
}

// Close ends all processes. No schedule may be running.
func (p *Pool) Close() {
	var wg sync.WaitGroup
	for _, l := range p.free {
		wg.Go(l.stage.Close)
	}
	wg.Wait()
}
