package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster/sim/draws"
)

// errKilled makes the library of a killed process end quickly, and keeps it from sending more
// messages. A real killed process would never see an error.
var errKilled = fmt.Errorf("%w: signal: killed", host.ErrEnded)

// process is a simulated host process that can be stopped and killed. Since it runs real code, it
// can stop only at certain points, which are called gates: before and after each operation, and at
// each command to a node.
type process struct {
	c      *Cluster
	name   string
	server *host.Server
	timers *draws.Stream
	clock  hostClock
	ctx    context.Context // ends with the process
	cancel context.CancelFunc

	// These fields are guarded by the cluster's mutex.
	stopped, ended bool
	resumed        sync.Cond
	conns          []*conn
}

var _ host.Host = (*process)(nil)

func (c *Cluster) newProcess(name string) *process {
	p := &process{c: c, name: name, timers: c.timers[name]}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.resumed.L = &c.mu
	return p
}

// gate lets a running process pass, and holds a stopped one. When the process resumes, all waiting
// goroutines wake at the same instant. They continue one after another, in the order of their
// numbers. The cluster's mutex is held.
func (p *process) gate(order *draws.Stream, number int64) error {
	for p.stopped && !p.ended {
		p.resumed.Wait()
		p.c.unlocked(func() { order.InOrder(number) })
	}
	if p.ended {
		return errKilled
	}
	return nil
}

// pass is like gate, but locks the cluster's mutex itself.
func (p *process) pass(order *draws.Stream, number int64) error {
	p.c.mu.Lock()
	defer p.c.mu.Unlock()
	return p.gate(order, number)
}

// Do handles one request. If ctx ends first, the library continues, as in a real process.
func (p *process) Do(ctx context.Context, r host.Request) (host.Reply, error) {
	if err := ctx.Err(); err != nil {
		return host.Reply{}, p.failed(err)
	}
	if r.Op == host.OpCheck && p.runs() { // it takes no time, so it needs no goroutine
		return delivered(r, p.server.Handle(p.ctx, r)), nil
	}
	order, replies := p.c.gates[p.name], make(chan host.Reply, 1)
	go func() {
		if p.pass(order, r.ID) != nil {
			return
		}
		reply := p.server.Handle(p.ctx, r)
		answered := p.clock.now()
		if p.pass(order, r.ID) == nil {
			// The process may have been stopped after the reply. The lease continued to run during that
			// time, so less of it is left.
			reply.ValidityMS = max(0, reply.ValidityMS-float64(p.clock.now().Sub(answered))/float64(time.Millisecond))
			replies <- reply
		}
	}()
	select {
	case reply := <-replies:
		return delivered(r, reply), nil
	case <-p.Done():
	case <-ctx.Done():
	}
	order.InOrder(-r.ID) // the goroutine above may use r.ID at this instant
	return host.Reply{}, p.failed(cmp.Or(ctx.Err(), errKilled))
}

func delivered(r host.Request, reply host.Reply) host.Reply {
	if r.OnReply != nil {
		r.OnReply(reply)
	}
	return reply
}

func (p *process) runs() bool {
	p.c.mu.Lock()
	defer p.c.mu.Unlock()
	return !p.stopped && !p.ended
}

func (p *process) failed(err error) error { return fmt.Errorf("worker %s: %w", p.name, err) }

func (p *process) Done() <-chan struct{} { return p.ctx.Done() }

// Err returns the reason why the process has ended.
func (p *process) Err() error { return p.failed(errKilled) }

// Close ends the process.
func (p *process) Close(context.Context) error {
	p.c.mu.Lock()
	defer p.c.mu.Unlock()
	p.end()
	return nil
}

// end closes the connections of the process, and wakes its goroutines. The cluster's mutex is held.
func (p *process) end() {
	p.ended = true
	p.cancel()
	p.resumed.Broadcast()
	for _, k := range p.conns {
		k.close()
	}
}

// forwardEvents passes on the events of a process while it runs. After its end, the library may
// still report events, but a real process could not send them.
func (p *process) forwardEvents(events func(host.Event)) func(host.Event) {
	return func(e host.Event) {
		if events != nil && p.ctx.Err() == nil {
			events(e)
		}
	}
}

// yield lets other goroutines that woke at this instant continue first.
func (p *process) yield() { p.c.unlocked(func() { time.Sleep(p.timers.Align(2 * draws.Span)) }) }

func (p *process) pause() (string, error) {
	if p.stopped {
		return "", errors.New("the process is already stopped")
	}
	p.stopped = true
	return "simulated process state T", nil
}

func (p *process) unpause() (string, error) {
	p.stopped = false
	for _, k := range p.conns {
		k.stream.flush()
	}
	p.resumed.Broadcast()
	p.yield()
	return "simulated process state R", nil
}

func (p *process) kill() (string, error) {
	p.end()
	p.yield()
	return "simulated process killed", nil
}
