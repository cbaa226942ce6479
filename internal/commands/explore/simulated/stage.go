// Package simulated steps Go locks through schedules in virtual time, on simulated nodes.
package simulated

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster/record"
	"lockchaos/internal/cluster/sim/node"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
)

// key is the name of the lock for the hosts. No other word of a command contains it.
const key = "explored:lock"

// stage is a stepping.Stage inside one bubble of virtual time.
type stage struct {
	stored string // the key that the lock makes of its name
	nodes  []*server
	hosts  [stepping.MaxHosts]*process
	ended  []*process
	rec    *history.Recorder
	woken  chan struct{}
	spare  []stepping.Input
	quiet  bool // no host was woken since the last Wait

	mu     sync.Mutex // also guards the connections
	inputs []stepping.Input
	alarms []*time.Timer // for deadlines of connections
}

type server struct {
	*node.Node
	lock   record.Lock // the state that was recorded last
	starts int
}

type process struct {
	*host.Server
	index   int
	ctx     context.Context // ends with the process
	cancel  context.CancelFunc
	clients []*redis.Client
	conns   []*conn
}

func newStage(subject stepping.Subject) *stage {
	s := &stage{stored: strings.ReplaceAll(cmp.Or(subject.Key, "{lock}"), "{lock}", key), woken: make(chan struct{}, 1)}
	for range subject.Nodes {
		s.nodes = append(s.nodes, &server{Node: node.New(node.Options{}), lock: record.Lock{Key: s.stored}, starts: 1})
	}
	return s
}

// Pauses of the clients. They are the same for all nodes, so that the nodes stay interchangeable.
const (
	backoff    = 10 * time.Millisecond
	retryDelay = 50 * time.Millisecond
)

func (s *stage) Launch(index int) ([]string, string, error) {
	p := &process{index: index}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.Server = host.NewServer(func(addr, _ string, o locks.Options) *redis.Client {
		client := redis.NewClient(s.clientOptions(p, slices.Index(stepping.NodeNames, addr), o))
		p.clients = append(p.clients, client)
		return client
	}, func(e host.Event) { s.post(p, stepping.Input{Event: &e}) })
	values := 0
	p.Cold = true
	p.Draw.Delay = func(int) time.Duration { return retryDelay }
	p.Draw.Value = func() (string, error) {
		values++
		return fmt.Sprintf("%s-%016x", stepping.HostNames[index], values), nil
	}
	s.hosts[index] = p
	return stepping.NodeNames[:len(s.nodes)], "", nil
}

func (s *stage) clientOptions(p *process, node int, settings locks.Options) *redis.Options {
	o := host.Options("127.0.0.1:0", "", settings) // a name would cause a DNS query
	o.Protocol, o.DisableIdentity, o.PipelinePoolSize = 2, true, -1
	o.PoolSize = 64 // no command may wait for the pool, whose timers all bubbles share
	o.ReadBufferSize, o.WriteBufferSize = 256, 256
	o.MinRetryBackoff, o.MaxRetryBackoff = backoff, backoff
	o.Dialer = func(context.Context, string, string) (net.Conn, error) { return s.connect(p, node), nil }
	return o
}

func (s *stage) Kill(index int) {
	p := s.hosts[index]
	p.cancel()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range p.conns {
		c.changed.Broadcast()
	}
	s.inputs = slices.DeleteFunc(s.inputs, func(in stepping.Input) bool { return in.Host == index })
	s.ended = append(s.ended, p)
	s.hosts[index], s.quiet = nil, false
}

func (s *stage) Ask(index int, r host.Request) {
	p := s.hosts[index]
	s.quiet = false
	go func() {
		reply := p.Handle(p.ctx, r)
		s.post(p, stepping.Input{Reply: &reply})
	}()
}

func (s *stage) post(p *process, in stepping.Input) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.postLocked(p, in)
}

func (s *stage) postLocked(p *process, in stepping.Input) {
	if p.ctx.Err() != nil {
		return
	}
	in.Host = p.index
	s.inputs = append(s.inputs, in)
	select {
	case s.woken <- struct{}{}:
	default:
	}
}

func (s *stage) Wait(d time.Duration) ([]stepping.Input, error) {
	if !s.quiet {
		synctest.Wait()
	}
	if d > 0 && len(s.woken) == 0 {
		select {
		case <-s.woken:
		case <-time.After(d):
		}
		synctest.Wait()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.woken) > 0 {
		<-s.woken
	}
	s.inputs, s.spare, s.quiet = s.spare[:0], s.inputs, true
	slices.SortStableFunc(s.spare, func(a, b stepping.Input) int { return a.Host - b.Host }) // timers of one instant fire in any order
	return s.spare, nil
}

func (s *stage) Now() time.Time { return time.Now() }

// Pace takes a millisecond, so that each extend moves the end of the lease.
func (s *stage) Pace() {
	time.Sleep(time.Millisecond)
	s.quiet = false
}

func (s *stage) Dial(node int) stepping.Conn { return link{s.connect(nil, node)} }

var _ stepping.Listing = (*stage)(nil)

func (s *stage) Keys(node int) []string { return s.nodes[node].Keys() }

func (s *stage) Restart(nodes []int) error {
	for _, index := range nodes {
		n := s.nodes[index]
		n.Crash()
		n.Start()
		s.Pace()
		n.lock, n.starts = record.Lock{Key: s.stored}, n.starts+1
		s.put(index, record.Step{How: history.ChangeFound})
	}
	return nil
}

func (s *stage) Record(rec *history.Recorder) (string, error) {
	s.rec = rec
	for i := range s.nodes {
		s.put(i, record.Step{How: history.ChangeFound})
	}
	return key, nil
}

func (s *stage) EndRecord() { s.rec = nil }

// observe records how the last command has changed the lock at a node.
func (s *stage) observe(index int) {
	n, found := s.nodes[index], record.Lock{Key: s.stored}
	found.Owner, found.Until, found.Held = n.Peek(s.stored)
	if s.rec != nil && found != n.lock {
		for _, step := range n.lock.Observe(found, n.Now().UnixMilli()) {
			s.put(index, step)
		}
	}
}

func (s *stage) put(index int, step record.Step) {
	n := s.nodes[index]
	change := &history.Change{How: step.How, Start: n.starts}
	if _, now := s.rec.Last(); n.lock.Until != 0 && step.How != history.ChangeExpire {
		change.Until = now + time.UnixMilli(n.lock.Until+1).Sub(n.Now())
	}
	s.rec.Add(history.Event{Kind: history.Record, Node: stepping.NodeNames[index], Lock: stepping.LockName, Owner: step.Owner, Change: change})
}

// Close gives the goroutines of the hosts virtual time to end, because a bubble must not end before them.
func (s *stage) Close() {
	for i, p := range s.hosts {
		if p != nil {
			s.Kill(i)
		}
	}
	synctest.Wait()
	for _, t := range s.alarms {
		t.Stop()
	}
	for _, p := range s.ended {
		for _, c := range p.clients {
			_ = c.Close() // fails only if the lock has closed the client
		}
	}
	time.Sleep(time.Minute)
}
