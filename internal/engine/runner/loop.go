package runner

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/sys/concurrent"
)

// Loop is a measurement of a lock library: hosts acquire and release as fast as they can.
type Loop struct {
	Hosts int `json:"hosts"`
	// Latency is added to each direction of each link. Without it, the hosts use no links.
	Latency time.Duration `json:"latency"`

	// Median and P99 are the times of the acquires that were granted.
	Median time.Duration `json:"p50"`
	P99    time.Duration `json:"p99"`
	Rate   float64       `json:"grants_a_second"`
}

// addressed is a cluster whose nodes a lock library in this process can reach.
type addressed interface {
	InitOf(name string, init host.Init, direct bool) (host.Init, error)
}

// Loops measures each loop for a time, on real servers and without a history. A built-in library runs
// in this process, because a step through a host's pipe costs more than a call of the library.
func (r Run) Loops(ctx context.Context, w World, each time.Duration, loops []Loop) ([]Loop, error) {
	if rs, ok := w.(Reserver); ok {
		own, free, err := rs.Reserve(ctx, r.Spec())
		if err != nil {
			return nil, err
		}
		defer free()
		w = own
	}
	ctx, cancel := context.WithTimeoutCause(ctx, 2*upLimit, fmt.Errorf("the loops did not end within %s", 2*upLimit))
	defer cancel()
	c, err := w.Up(ctx, r.Spec())
	if err != nil {
		return nil, fmt.Errorf("start the servers: %w", err)
	}
	defer c.Close()
	l := &looper{activeRun: &activeRun{Run: r, cluster: c}, each: each}
	loops = slices.Clone(loops)
	for i := range loops {
		l.key = cluster.Key(c, fmt.Sprintf("loop%d", i)) // an earlier loop may have left its lock behind
		if err := l.measure(ctx, &loops[i]); err != nil {
			return nil, err
		}
	}
	return loops, nil
}

type looper struct {
	*activeRun
	each time.Duration
	key  string
	ops  atomic.Int64
}

// caller sends a request to a lock library.
type caller func(context.Context, host.Request) (host.Reply, error)

// slowLinks returns the links that get the latency of a loop. They include the links from replicas to masters,
// because WAIT needs a round trip there.
func (l *looper) slowLinks(loop *Loop) (all []cluster.Link) {
	if loop.Latency == 0 {
		return nil
	}
	for _, name := range l.Scenario.HostNames()[:loop.Hosts] {
		for _, node := range l.Scenario.NodeNames() {
			all = append(all, l.cluster.Link(name, node))
		}
	}
	replicas := slices.DeleteFunc(l.Scenario.NodeSpecs(), func(n cluster.NodeSpec) bool { return n.Role != cluster.RoleReplica })
	data := l.Scenario.DataNodes()
	for _, replica := range replicas {
		for _, master := range data[:len(data)-len(replicas)] {
			all = append(all, l.cluster.Link(replica.Name, master))
		}
	}
	return all
}

func (l *looper) measure(ctx context.Context, loop *Loop) error {
	for _, link := range l.slowLinks(loop) {
		if err := link.Delay(ctx, l.key, loop.Latency, 0); err != nil {
			return err
		}
		defer link.Undelay(ctx, l.key)
	}
	var callers []caller
	for _, name := range l.Scenario.HostNames()[:loop.Hosts] {
		call, end, err := l.open(ctx, name, loop.Latency == 0)
		if err != nil {
			return err
		}
		defer end()
		if _, _, err := l.once(ctx, call); err != nil { // the first round opens connections and loads scripts
			return err
		}
		callers = append(callers, call)
	}
	var mu sync.Mutex
	var all []time.Duration
	start := time.Now()
	err := concurrent.Each(callers, func(call caller) error {
		for enough := false; !enough && ctx.Err() == nil; {
			took, granted, err := l.once(ctx, call)
			if err != nil {
				return err
			}
			mu.Lock()
			if granted {
				all = append(all, took)
			}
			enough = time.Since(start) > l.each && len(all) > 0 || time.Since(start) > settleLimit
			mu.Unlock()
			if !granted { // a random wait lets one of the hosts win a majority
				time.Sleep(rand.N(time.Duration(loop.Hosts) * (time.Millisecond + 2*loop.Latency)))
			}
		}
		return context.Cause(ctx)
	})
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return fmt.Errorf("none of %d workers got the lock within %s", loop.Hosts, settleLimit)
	}
	loop.Rate = float64(len(all)) / time.Since(start).Seconds()
	slices.Sort(all)
	loop.Median, loop.P99 = checker.Quantile(all, 50), checker.Quantile(all, 99)
	return nil
}

// once tries to acquire, and releases a grant. took is the time of the acquire.
func (l *looper) once(ctx context.Context, call caller) (took time.Duration, granted bool, err error) {
	id, start := l.ops.Add(2), time.Now()
	reply, err := call(ctx, host.Request{ID: id, Op: host.OpAcquire, Lock: l.key})
	if took = time.Since(start); err != nil || !reply.OK {
		return took, false, err
	}
	_, err = call(ctx, host.Request{ID: id + 1, Op: host.OpRelease, Lock: l.key, Grant: id})
	return took, true, err
}

func (l *looper) open(ctx context.Context, name string, direct bool) (call caller, end func(), err error) {
	if l.Scenario.Lock.System == locks.External {
		h, err := l.cluster.StartHost(ctx, name, l.init(), func(host.Event) {})
		if err != nil {
			return nil, nil, l.hostError(err, true)
		}
		return h.Do, func() {
			ctx, cancel := context.WithTimeout(ctx, closeLimit)
			defer cancel()
			_ = h.Close(ctx) // the cluster kills a host that does not end by itself
		}, nil
	}
	c, ok := l.cluster.(addressed)
	if !ok {
		return nil, nil, errors.New("a loop needs real servers")
	}
	init, err := c.InitOf(name, l.init(), direct)
	if err != nil {
		return nil, nil, err
	}
	s := host.NewServer(host.Dial, func(host.Event) {})
	if reply := s.Handle(ctx, host.Request{Op: host.OpInit, Init: &init}); !reply.OK {
		return nil, nil, reply.Error
	}
	return func(ctx context.Context, r host.Request) (host.Reply, error) { return s.Handle(ctx, r), nil }, s.Disconnect, nil
}
