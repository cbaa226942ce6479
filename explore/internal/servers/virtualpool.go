package servers

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"sync/atomic"

	"lockchaos/cluster/local"
	"lockchaos/explore/internal/search"
	"lockchaos/explore/internal/stepping"
	"lockchaos/internal/vclock"
)

var probe = sync.OnceValue(vclock.Probe)

// CheckClock says why a subject cannot have its clock at all.
func CheckClock(s stepping.Subject) error {
	switch {
	case s.Clock != stepping.VirtualClock:
		return nil
	case s.Replica:
		return errors.New("the virtual clock cannot run a replica")
	}
	return probe()
}

// VirtualPool is a search.Runner with one lane for each core. Each lane has its own virtual clock. A
// schedule that fails there runs again in real time, with the same lease and settings.
type VirtualPool struct {
	*Pool // runs the schedules in real time

	subject stepping.Subject
	kept    chan *virtualLane // the lanes that are free; nil stands for one that has not started
	fresh   chan *virtualLane // always nil: these lanes serve one schedule, which need not wait behind all others
	shares  atomic.Bool       // one process can carry all hosts
	unfit   atomic.Pointer[error]
}

// maxLaunches limits the starts and ends of clients in one lane. A closed client may leave a thread behind,
// and the clock must look at each thread.
const maxLaunches = 100

type virtualLane struct {
	lane
	virtual *virtualStage
}

// NewVirtualPool returns a pool without processes. Close it before the machine.
func NewVirtualPool(ctx context.Context, m *local.Machine, s stepping.Subject) *VirtualPool {
	cores := runtime.GOMAXPROCS(0)
	p := &VirtualPool{subject: s, kept: make(chan *virtualLane, cores), fresh: make(chan *virtualLane, cores)}
	for range cores {
		p.kept <- nil
		p.fresh <- nil
	}
	if err := CheckClock(s); err != nil {
		p.unfit.Store(&err)
	}
	s.Clock = ""
	p.Pool = NewPool(ctx, m, s)
	return p
}

// Run runs a schedule. One with a trace gets new processes.
func (p *VirtualPool) Run(ctx context.Context, job search.Job) (*search.Outcome, error) {
	result, trouble := p.play(ctx, job)
	if errors.Is(trouble, stepping.ErrFlood) {
		job.Silent = true
		result, trouble = p.play(ctx, job)
	}
	if trouble == nil {
		return search.Judge(job, result)
	}
	if err := context.Cause(ctx); err != nil {
		return nil, err
	}
	if job.Situation == stepping.Contention && len(job.Deviations) == 0 { // all other schedules would fail too
		p.unfit.Store(&trouble)
	}
	o, err := p.Pool.Run(ctx, job)
	if err == nil {
		o.RealTime = trouble.Error()
	}
	return o, err
}

// play runs a schedule on the virtual clock. The clock may be the reason of any error, even of a silent host.
func (p *VirtualPool) play(ctx context.Context, job search.Job) (*stepping.Result, error) {
	if why := p.unfit.Load(); why != nil {
		return nil, *why
	}
	free, reuse := p.kept, true
	if job.Trace || job.DisturbsStart() {
		free, reuse = p.fresh, false
	}
	l := <-free
	defer func() { free <- l }()
	if err := context.Cause(ctx); err != nil {
		return nil, err
	}
	if l == nil {
		stage, err := newVirtualStage(p.ctx, p.machine, p.subject)
		if err != nil {
			return nil, err
		}
		l = &virtualLane{lane{stepping.NewLane(p.subject, stage), stage.stage}, stage}
		l.Reuse, stage.shares = reuse, reuse && p.shares.Load()
	}
	job.NewClients = job.NewClients || l.stage.shares // they are cheap there, and a used client can hide a bug
	result, err := l.play(ctx, job)
	if l.stage.can.Clients {
		p.shares.Store(true)
	}
	worn := l.stage.schedules >= maxUses || l.stage.launches >= maxLaunches
	if reusable := err == nil && l.Reuse && result.Clean && !worn; !reusable {
		l.virtual.Close()
		l = nil
	}
	return result, err
}

// Close ends all processes. No schedule may be running.
func (p *VirtualPool) Close() {
	for len(p.kept) > 0 {
		if l := <-p.kept; l != nil {
			l.virtual.Close()
		}
	}
	p.Pool.Close()
}
