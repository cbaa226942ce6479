package sim

import (
	"slices"
	"strings"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/sim/node"
	"lockchaos/internal/cluster/traffic"
	"lockchaos/internal/protocol/rediscmd"
)

// message is one command on its way to a node, and its reply on the way back. The cluster's mutex
// guards it.
//
//	client ─ request ─► link ─► node ─► reply ─► link ─► client
type message struct {
	link   *link
	stream *stream     // nil for probes, and for messages between nodes
	then   func(error) // called when a message without a stream has ended; may be nil
	args   []string
	size   int64 // an estimate, in bytes; a reply counts as much as its request
	reply  any

	request traffic.Request // set for a command of a host

	probe   bool      // sent by the harness, and not counted
	pushed  bool      // sent by a master to a replica, without a request
	arrived bool      // the request has reached the node
	over    bool      // the reply has reached the client, or the message has failed
	due     time.Time // when a slow server runs the message
	sent    int64     // number of the last event in the history before the message was sent
}

func newMessage(l *link, args ...string) *message {
	m := &message{link: l, args: args, size: int64(len("*1\r\n")), sent: l.c.lastEvent()}
	for _, a := range args {
		m.size += int64(len("$1\r\n\r\n") + len(a))
	}
	return m
}

func (m *message) is(command string) bool {
	return len(m.args[0]) == len(command) && strings.EqualFold(m.args[0], command)
}

// mayWrite reports whether a client has sent a command that CLIENT PAUSE WRITE delays.
func (m *message) mayWrite() bool {
	action := rediscmd.Parse(m.args).Action
	return m.stream != nil && (action.Writes() || action == rediscmd.Script)
}

// isOneOf reports whether a rule for these commands applies to the request.
func (m *message) isOneOf(commands []string) bool {
	return slices.ContainsFunc(commands, m.is) ||
		m.is("EVAL") && len(m.args) > 1 && slices.Contains(commands, cluster.OnlyCall([]byte(m.args[1])))
}

// arrive is called when the request has reached its node.
func (m *message) arrive() {
	switch m.arrived = true; {
	case m.stream == nil:
		m.link.c.execute(m)
	case m.stream.forgotten:
		m.stream.reject(m)
	default:
		m.stream.serve()
	}
}

// answer sends the reply.
func (m *message) answer() {
	if m.stream == nil {
		m.link.respond(m)
	} else if !m.stream.ended {
		m.stream.answer()
	}
}

// finish ends the message. Later calls do nothing.
func (m *message) finish(err error) {
	if m.over {
		return
	}
	switch m.over = true; {
	case m.stream != nil && err != nil:
		m.stream.fail(err)
	case m.stream != nil:
		m.stream.deliver()
	case m.then != nil:
		m.then(err)
	}
}

// failSoon ends the message with an error, at an instant of its own.
func (m *message) failSoon(err error) {
	d := m.link.timers.Between(1, time.Millisecond)
	if m.stream != nil || m.probe { // nodes ignore their lost messages, and an hour's cut loses thousands
		m.link.c.after(d, func() { m.finish(err) })
	}
}

// server is a node and the state of its process. A stopped process queues incoming messages, as the
// kernel does. A crashed process refuses connections.
type server struct {
	name  string
	node  *node.Node
	links []*link // all links to the node

	// for a node of a group, one of these is set
	replication *replication
	monitor     *monitor

	// These fields are guarded by the cluster's mutex.
	down      bool
	paused    bool
	draining  bool // CLIENT PAUSE WRITE: the writes of clients wait until CLIENT UNPAUSE, or until the process ends
	queue     []*message
	latency   time.Duration // the time for each command, if the server is slow
	busyUntil time.Time     // when a slow server has run all its commands
	crashes   int
	deferred  []func() // events that arrived while the server was stopped
}

// disconnect closes the connections of all clients. mu is held.
func (s *server) disconnect() {
	for _, l := range s.links {
		for len(l.streams) > 0 {
			l.streams[0].hangUp()
		}
	}
}
