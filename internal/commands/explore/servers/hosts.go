package servers

import (
	"errors"
	"fmt"
	"net"
	"slices"

	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/commands/explore/stepping"
)

// process carries the client of one host, or those of all hosts of a stage. A runtime such as the JVM then
// starts only once, and the death of a host costs no new start.
type process struct {
	*local.PipedHost
	lines   *host.Lines
	output  *source
	threads threads
	stirred bool // it has sent or received something since it was last seen asleep
	// listeners stay open until the process ends, or a dead client could reach the next user of its port.
	listeners []*net.TCPListener
}

// client is a live host.
type client struct {
	*process
	index int
	name  string // for host.Request.Client; empty in a process of its own
}

func (s *stage) Launch(index int) (nodes []string, password string, err error) {
	h := &client{index: index}
	s.launches++
	if s.shares {
		h.name = fmt.Sprint(stepping.HostNames[index], "-", s.launches)
	}
	if !s.shares || len(s.processes) == 0 {
		if err := s.spawn(stepping.HostNames[index]); err != nil {
			return nil, "", err
		}
	}
	h.process, s.hosts[index] = s.processes[len(s.processes)-1], h
	for node := range s.subject.Servers() {
		l, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			return nil, "", err
		}
		h.listeners, nodes = append(h.listeners, l), append(nodes, l.Addr().String())
		s.watch(l, h, func() { s.accept(l, h, node) })
	}
	return nodes, s.cluster.Password(), nil
}

func (s *stage) spawn(name string) error {
	spec := cluster.HostSpec{Name: name, Command: s.subject.Command}
	switch {
	case s.west:
		spec.Env, s.west = []string{"TZ=Etc/GMT+2"}, false
	case s.subject.Server == stepping.Postgres:
		spec.Env = []string{"TZ=UTC"}
	}
	piped, err := s.cluster.LaunchPiped(spec)
	if err != nil {
		return err
	}
	p := &process{PipedHost: piped}
	p.lines = host.NewLines(func(e host.Event) { s.postAll(p, stepping.Input{Event: &e}) }) // its grant tells the host
	p.output = s.watch(p.Out, nil, func() { s.readOutput(p) })
	s.processes = append(s.processes, p)
	return nil
}

func (s *stage) readOutput(p *process) {
	n, err := p.Out.Read(s.buf)
	p.stirred = true
	if err != nil {
		err = host.ErrEnded
	} else {
		err = p.lines.Feed(s.buf[:n])
	}
	if err != nil {
		s.postAll(p, stepping.Input{Ended: p.Explain(err)})
		s.end(p)
	}
}

func (s *stage) post(h *client, in stepping.Input) {
	in.Host = h.index
	s.inputs = append(s.inputs, in)
}

func (s *stage) postAll(p *process, in stepping.Input) {
	for _, h := range s.hosts {
		if h != nil && h.process == p {
			s.post(h, in)
		}
	}
}

func (s *stage) Kill(index int) {
	h := s.hosts[index]
	switch {
	case h == nil: // its process has ended
	case s.shares:
		s.cutOff(h)
		s.launches++
		s.send(h, host.Request{ID: ownIDs + s.launches, Op: host.OpClose})
	default:
		s.end(h.process)
	}
}

var _ stepping.Logging = (*stage)(nil)

func (s *stage) NewInLog(index int) string {
	if h := s.hosts[index]; h != nil {
		return h.NewInLog()
	}
	return ""
}

// cutOff breaks the connections of a host, and accepts no new ones.
func (s *stage) cutOff(h *client) {
	s.hosts[h.index] = nil
	for _, src := range s.sources {
		src.closed = src.closed || src.owner == h
	}
	for _, c := range s.conns {
		if c.host == h {
			c.Break()
		}
	}
}

// end kills a process with all its hosts.
func (s *stage) end(p *process) {
	p.output.closed = true
	s.err = errors.Join(s.err, p.End())
	p.threads.close()
	for _, h := range s.hosts {
		if h != nil && h.process == p {
			s.cutOff(h)
		}
	}
	for _, l := range p.listeners {
		_ = l.Close()
	}
	s.processes = slices.DeleteFunc(s.processes, func(o *process) bool { return o == p })
}

// ownIDs begins the IDs of init and close in a shared process, which gets many of both.
const ownIDs = 1 << 51

func (s *stage) Ask(index int, r host.Request) {
	h := s.hosts[index]
	if h == nil { // an input has reported its end
		return
	}
	if r.Op == host.OpInit {
		s.marked = r.Init.Sources
	}
	if r.Op == host.OpInit && s.shares {
		r.ID = ownIDs + s.launches
	}
	r.OnReply = func(reply host.Reply) {
		if s.hosts[index] != h {
			return
		}
		if r.Op == host.OpInit && s.passTime == nil { // the virtual clock watches the threads itself
			h.threads.find(h.Pid)
		}
		if reply.Can != nil {
			s.can = *reply.Can
		}
		s.post(h, stepping.Input{Reply: &reply})
	}
	s.send(h, r)
}

func (s *stage) send(h *client, r host.Request) {
	r.Client = h.name
	if r.Init != nil {
		r.Init.IsAdapter = h.IsAdapter()
	}
	line, err := h.lines.Encode(r)
	s.err, h.stirred = errors.Join(s.err, err), true
	_, _ = h.In.Write(line) // the end of its output reports a host that has ended
}
