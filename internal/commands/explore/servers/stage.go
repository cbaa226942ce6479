// Package servers steps any host through schedules on real servers, in real time or on a virtual clock.
//
// One goroutine polls all pipes and sockets of a stage. So when the threads of a host sleep and nothing is
// readable, no message is on its way.
package servers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/sys/concurrent"
)

// stage is a stepping.Stage of child processes.
type stage struct {
	ctx     context.Context
	subject stepping.Subject
	cluster *local.Cluster

	can            history.Abilities // of the last host that has answered init
	shares         bool              // one process carries all hosts
	pinned         bool              // it runs on one core with its hosts and servers
	hosts          [stepping.MaxHosts]*client
	processes      []*process
	launches       int64
	controls       [stepping.MaxNodes]*conn
	conns          []*conn
	sources        []*source
	inputs         []stepping.Input
	buf            []byte
	err            error
	closing        bool
	hasLogin       bool       // a host has sent the password
	west           bool       // see West
	operator       *session   // of PostgreSQL; nil before its first use
	pooled         []*session // see sqlConn.Pool
	schedules      int
	ownKeys        []string                  // see removeFixedKeys
	marked         bool                      // the hosts name the sender of each command, see marks
	functions      map[string]string         // see kindOfFunction
	lags, tookOver bool                      // see Lag and TakeOver
	resyncs        bool                      // the replica waits for its first copy
	passTime       func(time.Duration) error // nil in real time
}

// source is a file that is polled.
type source struct {
	fd     int32
	owner  *client // nil for the output of a process
	read   func()
	closed bool
}

func newStage(ctx context.Context, m *local.Machine, s stepping.Subject) (*stage, error) {
	c, err := m.Up(ctx, specOf(s))
	if err != nil {
		return nil, fmt.Errorf("start the servers: %w", err)
	}
	return stageOn(ctx, s, c), nil
}

func stageOn(ctx context.Context, s stepping.Subject, c *local.Cluster) *stage {
	return &stage{ctx: ctx, subject: s, cluster: c, buf: make([]byte, 64<<10), functions: map[string]string{}}
}

func specOf(s stepping.Subject) cluster.Spec {
	spec := cluster.Spec{Name: s.Name, Lock: stepping.LockName, LockKey: s.Key, TTL: s.TTL}
	if s.ByGrants { // a record of its key would put our misreading into the traces
		spec.LockKey = "lockchaos-unobserved:{lock}"
	}
	for _, name := range stepping.NodeNames[:s.Nodes] {
		spec.Nodes = append(spec.Nodes, cluster.NodeSpec{Name: name, Kind: s.Server})
	}
	if s.Replica {
		spec.Nodes = append(spec.Nodes, cluster.NodeSpec{Name: stepping.NodeNames[1], Role: cluster.RoleReplica})
	}
	return spec
}

func (s *stage) watch(file syscall.Conn, owner *client, read func()) *source {
	src := &source{fd: int32(s.descriptor(file)), owner: owner, read: read}
	s.sources = append(s.sources, src)
	return src
}

func (s *stage) descriptor(file syscall.Conn) (fd uintptr) {
	raw, err := file.SyscallConn()
	if err == nil {
		err = raw.Control(func(open uintptr) { fd = open })
	}
	s.err = errors.Join(s.err, err)
	return fd
}

func (s *stage) Now() time.Time { return time.Now() }

func (s *stage) Wait(d time.Duration) ([]stepping.Input, error) {
	s.inputs = s.inputs[:0]
	end := time.Now().Add(d)
	for s.settle(); len(s.inputs) == 0 && s.err == nil && time.Now().Before(end) && s.ctx.Err() == nil; s.settle() {
		s.poll(min(time.Until(end), time.Second))
	}
	return s.inputs, s.err
}

// settle reads until every host has reacted to all that it got. It gives up on a host that never sleeps:
// the schedule then counts the time as a stall.
func (s *stage) settle() {
	limit := tolerance.Of(tolerance.Run{TTL: s.subject.TTL}).Busy
	for began, busy := time.Now(), 0; s.err == nil && time.Since(began) < limit; {
		awake := false
		for _, p := range s.processes {
			if p.stirred {
				p.stirred = !p.threads.asleep()
				awake = awake || p.stirred
			}
		}
		switch {
		case !awake:
			if !s.poll(0) {
				return
			}
		case len(s.inputs) > 0 && busy < 3: // it has spoken, and is about to sleep
			busy++
			yield()
		default:
			s.poll(time.Millisecond)
		}
	}
}

// poll waits up to d for readable files, reads them, and reports whether there were any.
func (s *stage) poll(d time.Duration) bool {
	s.sources = slices.DeleteFunc(s.sources, func(src *source) bool { return src.closed })
	fds := make([]unix.PollFd, len(s.sources))
	for i, src := range s.sources {
		fds[i] = unix.PollFd{Fd: src.fd, Events: unix.POLLIN}
	}
	n, err := unix.Poll(fds, int((max(d, 0) + time.Millisecond - 1).Milliseconds()))
	if !errors.Is(err, unix.EINTR) {
		s.err = errors.Join(s.err, err)
	}
	for i, fd := range fds {
		if src := s.sources[i]; fd.Revents != 0 && !src.closed {
			src.read()
		}
	}
	return n != 0
}

func (s *stage) Pace() {}

func (s *stage) Dial(node int) stepping.Conn { return &conn{stage: s, node: node} }

// Restart restarts the nodes side by side, because leases go on meanwhile.
func (s *stage) Restart(nodes []int) error {
	for _, node := range nodes {
		s.closeControl(node)
	}
	return concurrent.Each(nodes, func(node int) error {
		_, err := s.cluster.CrashNode(s.ctx, stepping.NodeNames[node])
		if err == nil {
			_, err = s.cluster.StartNode(s.ctx, stepping.NodeNames[node])
		}
		return err
	})
}

func (s *stage) Record(rec *history.Recorder) (string, error) {
	s.schedules++
	for _, p := range s.processes {
		p.NewInLog() // those lines belong to its start, or to an earlier schedule
	}
	if s.subject.Key == "" && !s.subject.ByGrants {
		s.cluster.SetLockKey(s.can.Key)
	}
	prefix := fmt.Sprintf("schedule-%d-", s.schedules)
	if s.subject.Server == stepping.Postgres {
		return prefix + stepping.LockName, s.cleanDatabase()
	}
	if s.subject.SameName {
		return sameName, errors.Join(s.removeFixedKeys(), s.cluster.RecordPrefixed(s.ctx, rec, ""))
	}
	return prefix + stepping.LockName, s.cluster.RecordPrefixed(s.ctx, rec, prefix)
}

func (s *stage) EndRecord() { s.cluster.EndRecord() }

func (s *stage) West() { s.west = true }

func (s *stage) Close() {
	s.closing = true
	for _, x := range append(s.pooled, s.operator) {
		if x != nil {
			x.end()
		}
	}
	for len(s.processes) > 0 {
		s.end(s.processes[0])
	}
	for _, c := range slices.Concat(s.conns, s.controls[:]) {
		if c != nil {
			cmp.Or[stepping.Conn](c.outer, c).Close()
		}
	}
	_ = s.cluster.Close() // the machine ends what remains
}
