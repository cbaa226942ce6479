package simulated

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"
	"testing/synctest"
	"time"

	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster/sim/node"
	noderesp "lockchaos/internal/cluster/sim/node/resp"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/protocol/resp"
)

var (
	errReset   = &net.OpError{Op: "read", Net: "simulated link", Err: errors.New("connection reset by peer")}
	errTimeout = &net.OpError{Op: "read", Net: "simulated link", Err: os.ErrDeadlineExceeded}
)

// conn is the client's half of a connection. The stage's mutex guards it.
type conn struct {
	stage   *stage
	process *process
	node    int
	session *node.Session

	changed  sync.Cond
	written  resp.Stream
	words    [][]byte
	received bytes.Buffer
	err      error
	deadline time.Time
	alarm    time.Time // when a timer will wake Read
}

func (s *stage) connect(p *process, node int) *conn {
	c := &conn{stage: s, process: p, node: node}
	c.changed.L = &s.mu
	c.session = s.nodes[node].Connect(func(message any) {
		s.post(p, stepping.Input{Node: node, Conn: link{c}, Push: noderesp.Append(nil, message)})
	})
	if p != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		p.conns = append(p.conns, c)
	}
	return c
}

func (c *conn) Write(b []byte) (int, error) {
	c.stage.mu.Lock()
	defer c.stage.mu.Unlock()
	if c.err != nil {
		return 0, c.err
	}
	c.written.Each(b, func(b []byte) (length int, err error) {
		c.words, length, err = resp.Command(b, c.words[:0])
		if length == 0 || len(c.words) == 0 {
			return length, err
		}
		command := make([]string, len(c.words))
		for i, w := range c.words {
			command[i] = string(w)
		}
		if reply := setupReply(command); reply != "" {
			c.received.WriteString(reply)
			c.changed.Broadcast()
		} else {
			c.stage.postLocked(c.process, stepping.Input{Node: c.node, Conn: link{c}, Command: command})
		}
		return length, nil
	})
	return len(b), nil
}

// setupReply answers a command that only sets up a client, or returns "". go-redis holds a mutex while it
// waits for these replies, and virtual time would stop if another goroutine needed it.
func setupReply(command []string) string {
	switch {
	case strings.EqualFold(command[0], "HELLO"):
		return "-ERR unknown command 'HELLO'\r\n"
	case strings.EqualFold(command[0], "CLIENT") && len(command) > 1 && strings.HasPrefix(strings.ToUpper(command[1]), "SET"):
		return "+OK\r\n"
	}
	return ""
}

func (c *conn) Read(b []byte) (int, error) {
	c.stage.mu.Lock()
	defer c.stage.mu.Unlock()
	for ; c.received.Len() == 0; c.changed.Wait() {
		switch now := time.Now(); {
		case c.process.ctx.Err() != nil:
			return 0, host.ErrEnded
		case c.err != nil:
			return 0, c.err
		case c.deadline.IsZero():
		case !now.Before(c.deadline):
			return 0, errTimeout
		case !c.alarm.After(now) || c.alarm.After(c.deadline):
			c.alarm = c.deadline
			c.stage.alarms = append(c.stage.alarms, time.AfterFunc(c.deadline.Sub(now), func() { c.change(func() {}) }))
		}
	}
	return c.received.Read(b)
}

// change calls f under the mutex, and wakes Read.
func (c *conn) change(f func()) {
	c.stage.mu.Lock()
	defer c.stage.mu.Unlock()
	f()
	c.changed.Broadcast()
}

func (c *conn) Close() error {
	c.change(func() {
		if c.err == nil {
			c.err = net.ErrClosed
			c.stage.postLocked(c.process, stepping.Input{Node: c.node, Conn: link{c}, Closed: true})
		}
	})
	return nil
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.change(func() { c.deadline = t })
	return nil
}

func (c *conn) SetDeadline(t time.Time) error    { return c.SetReadDeadline(t) }
func (c *conn) SetWriteDeadline(time.Time) error { return nil }
func (c *conn) LocalAddr() net.Addr              { return &net.TCPAddr{} }
func (c *conn) RemoteAddr() net.Addr             { return &net.TCPAddr{} }

// link is the scheduler's view of a conn.
type link struct{ c *conn }

// ErrUnsupported is wrapped by the error for a command that the simulated nodes lack.
var ErrUnsupported = errors.New("the simulation does not support")

func (l link) Run(command []string) ([]byte, error) {
	reply := l.c.session.Run(command...)
	if name := l.c.session.Unknown(); name != "" {
		return nil, fmt.Errorf("%w %s: use real servers (--on local, or -locktest.servers in go test)", ErrUnsupported, name)
	}
	l.c.stage.observe(l.c.node)
	return noderesp.Append(nil, reply), nil
}

func (l link) RunWithoutReplicas(command []string) ([]byte, error) {
	server := l.c.stage.nodes[l.c.node]
	server.SetFewReplicas(true)
	defer server.SetFewReplicas(false)
	return l.Run(command)
}

// Reply lets the host react at once, so that it sees the replies of several nodes in a fixed order.
func (l link) Reply(b []byte) {
	l.c.change(func() { l.c.received.Write(b) })
	synctest.Wait()
}

func (l link) Break() {
	l.c.change(func() { l.c.err = errReset })
	synctest.Wait()
}

func (l link) Close() {
	l.Break()
	l.c.session.Close()
}
