package servers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"time"

	"golang.org/x/sys/unix"

	"lockchaos/internal/cluster/local"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/sys/affinity"
	"lockchaos/internal/sys/vclock"
)

// virtualStage is a stage whose hosts and servers share a virtual clock. Time passes only in Wait and Pace.
type virtualStage struct {
	*stage
	clock   *vclock.Clock
	core    affinity.Core
	release func() bool // stops the context from closing the clock
	exact   bool        // see setExact
	flooded bool        // see maxBurst
	// impatient lets a schedule go on while a host computes, see patience. hurried is set once that has happened.
	impatient, hurried bool
}

var (
	_ stepping.Skewed  = (*virtualStage)(nil)
	_ stepping.Jumping = (*virtualStage)(nil)
	_ stepping.Thrifty = (*virtualStage)(nil)
)

func newVirtualStage(ctx context.Context, m *local.Machine, subject stepping.Subject, core affinity.Core) (*virtualStage, error) {
	if err := vclock.Probe(); err != nil {
		return nil, err
	}
	clock, err := vclock.New()
	if err != nil {
		return nil, err
	}
	_ = clock.Pin(core) // each later call returns its error
	c, err := m.UpOnClock(ctx, specOf(subject), clock)
	if err != nil {
		trouble := clock.Settle()
		clock.Close()
		return nil, cmp.Or(trouble, fmt.Errorf("start the servers: %w", err))
	}
	s := &virtualStage{stage: stageOn(ctx, subject, c), clock: clock, release: context.AfterFunc(ctx, clock.Close)}
	s.core, s.pinned, s.passTime = core, true, clock.Pass
	s.configure()
	return s, nil
}

func (s *virtualStage) moveTo(core affinity.Core) {
	if s.core != core {
		s.core = core
		s.record(s.clock.Pin(core))
	}
}

// With cheap timers, those of a thread end at most timersInLease times in each lease. A waiter that only polls,
// and a server that looks for expired keys, do so pollsInLease times.
const timersInLease, pollsInLease = 30, 10

func (s *virtualStage) OnlyPolls(only bool) {
	switch {
	case s.exact:
		s.clock.Thin(0)
	case only:
		s.clock.Thin(s.subject.TTL / pollsInLease)
	default:
		s.clock.Thin(s.subject.TTL / timersInLease)
	}
}

func (s *virtualStage) Thin(gap time.Duration) { s.clock.Thin(gap) }

// setExact chooses between exact timers and cheap ones.
func (s *virtualStage) setExact(exact bool) {
	if s.exact != exact {
		s.exact = exact
		s.configure()
	}
}

func (s *virtualStage) configure() {
	const usualHz = 10
	hz := usualHz
	if !s.exact {
		hz = min(max(int(pollsInLease*time.Second/s.subject.TTL), 1), usualHz)
	}
	s.OnlyPolls(false)
	if s.subject.Server == stepping.Postgres {
		return
	}
	// A server would drop an observer, which never answers. It would connect again in real time, which is too late.
	for _, name := range stepping.NodeNames[:s.subject.Servers()] {
		_, errTimeout := s.cluster.Command(s.ctx, name, "CONFIG", "SET", "repl-timeout", math.MaxInt32)
		_, errHz := s.cluster.Command(s.ctx, name, "CONFIG", "SET", "hz", hz)
		s.err = cmp.Or(s.err, errTimeout, errHz)
	}
}

func (s *virtualStage) Skew(host int, ahead time.Duration) error {
	if s.shares {
		return errors.New("the workers share one process, and so one wall clock")
	}
	if s.hosts[host] == nil { // its process has ended
		return nil
	}
	return s.clock.Skew(s.hosts[host].Pid, ahead)
}

func (s *virtualStage) Jump(by time.Duration) error {
	err := s.clock.Skew(int(s.operator.pid), by) // all processes of PostgreSQL share its clock
	for _, p := range s.processes {
		err = cmp.Or(err, s.clock.Skew(p.Pid, by))
	}
	return err
}

func (s *virtualStage) Now() time.Time { return s.clock.Now() }

func (s *virtualStage) Launch(index int) (nodes []string, password string, err error) {
	s.Pace() // hosts that take their random seed from the clock must get different ones
	nodes, password, err = s.stage.Launch(index)
	if err != nil {
		return nil, "", err
	}
	all := s.hosts[index].listeners
	for _, l := range all[len(all)-len(nodes):] {
		err = cmp.Or(err, s.clock.Serves(l.Addr().(*net.TCPAddr).Port))
	}
	return nodes, password, err
}

// maxBurst limits the reads and the inputs of one Wait. A host that sends in a loop sleeps whenever its socket
// is full, so the clock does not see it spin. The first such burst ends a schedule if it repeats one command.
const maxBurst = 10_000

func (s *virtualStage) Wait(d time.Duration) ([]stepping.Input, error) {
	s.inputs = s.inputs[:0]
	end := s.Now().Add(d)
	reads := 0
	for s.awaitHosts(); s.err == nil; {
		switch burst := max(reads, len(s.inputs)) > maxBurst; {
		case burst && s.flooded:
			s.err = errors.New("a worker sends without a pause, so time cannot pass")
		case burst:
			s.flooded = true
			return s.inputs, nil
		case s.poll(0):
			reads++
			s.acknowledge()
			s.awaitHosts()
		case len(s.inputs) > 0 || !s.Now().Before(end):
			return s.inputs, nil
		default:
			s.record(s.clock.Advance(end))
		}
	}
	return nil, s.err
}

// awaitHosts waits until the hosts have reacted to all that they got.
func (s *virtualStage) awaitHosts() {
	stirred := false
	for _, p := range s.processes {
		stirred = stirred || p.stirred
		p.stirred = false
	}
	if stirred {
		s.record(s.clock.Settle())
	}
}

// Pace takes a millisecond. So each extend moves the end of the lease, and time passes for a host that asks
// again without a pause.
func (s *virtualStage) Pace() {
	end := s.Now().Add(time.Millisecond)
	for s.err == nil && !s.hurried && s.Now().Before(end) {
		s.record(s.clock.Advance(end))
	}
}

// The stage reads commands when all hosts sleep, but a host that floods its server never sleeps. So an impatient
// stage also reads them once a host has computed for the time patience. That schedule counts only if it shows a flood.
const patience = time.Second

func (s *virtualStage) Record(rec *history.Recorder) (string, error) {
	if s.impatient {
		s.clock.SetPatience(patience)
	}
	s.record(s.clock.ForgetTimers()) // the load of the machine decides which schedule ran before
	return s.stage.Record(rec)
}

func (s *virtualStage) EndRecord() {
	s.clock.SetPatience(0) // a host may need longer for its start
	s.OnlyPolls(false)
	s.stage.EndRecord()
}

// record takes the result of the clock, and adds the changes of this instant to the history.
func (s *virtualStage) record(err error) {
	if errors.Is(err, vclock.ErrBusy) {
		s.hurried = true
		time.Sleep(time.Millisecond) // the host shares this core
		return
	}
	s.err = cmp.Or(s.err, err)
	s.cluster.Drain()
}

// acknowledge sends the delayed acknowledgements of TCP, whose timers run in real time. A host without
// TCP_NODELAY holds its next bytes back until then.
func (s *virtualStage) acknowledge() {
	const quickAck = 12 // TCP_QUICKACK, which package unix has only on Linux
	for _, c := range s.conns {
		if !c.fromClient.closed {
			_ = unix.SetsockoptInt(int(c.fromClient.fd), unix.IPPROTO_TCP, quickAck, 1) // readClient reports a client that has left
		}
	}
}

func (s *virtualStage) Restart(nodes []int) error {
	err := s.stage.Restart(nodes)
	if err == nil {
		s.configure()
	}
	return err
}

func (s *virtualStage) TakeOver() error {
	err := s.stage.TakeOver()
	if err == nil {
		s.configure()
	}
	return err
}

func (s *virtualStage) Close() {
	s.release()
	if s.subject.Server == stepping.Postgres { // the cluster would pause it first, which the tracer does not allow
		s.clock.Close()
	}
	s.stage.Close()
	s.clock.Close()
}
