package servers

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"lockchaos/internal/client/host"
	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/sys/affinity"
	"lockchaos/internal/sys/peer"
)

// answerLimit is the time limit for a server, which no deviation ever stops.
const answerLimit = 30 * time.Second

// conn is a stepping.Conn of two sockets. The one to the server is opened by the first command.
type conn struct {
	stage   *stage
	host    *client       // nil for our own connections
	outer   stepping.Conn // itself, or the sqlConn that it is a part of
	node    int
	greeted bool

	client, server         *net.TCPConn
	fromClient, fromServer *source
	serverFD               uintptr
	requests               resp.Stream
	marks                  marks
}

func (s *stage) accept(l *net.TCPListener, h *client, node int) {
	_ = l.SetDeadline(time.Now().Add(time.Second)) // the client may have left
	client, err := l.AcceptTCP()
	if cluster.IsShortage(err) {
		s.err = err
	}
	if err == nil {
		c := &conn{stage: s, host: h, node: node, client: client}
		c.outer = c
		take := c.take
		if s.subject.Server == stepping.Postgres {
			take = newSQLConn(c).take
		}
		c.fromClient, s.conns, h.stirred = s.watch(client, h, func() { c.readClient(take) }), append(s.conns, c), true
	}
}

func (c *conn) post(in stepping.Input) {
	in.Node, in.Conn, in.Source = c.node, c.outer, c.marks.source
	c.stage.post(c.host, in)
}

// readClient passes new bytes to take, which reports whether the connection can go on.
func (c *conn) readClient(take func([]byte) bool) {
	n, err := c.client.Read(c.stage.buf)
	c.host.stirred = true
	var goesOn bool
	if c.stage.marked {
		goesOn = c.marks.strip(c.stage.buf[:n], take)
	} else {
		goesOn = take(c.stage.buf[:n])
	}
	if err != nil || !goesOn {
		c.Break()
		c.post(stepping.Input{Closed: true})
	}
}

func (c *conn) take(sent []byte) bool {
	if !c.greeted && len(sent) > 0 && sent[0] == 0 { // PostgreSQL's first packet begins with its length
		c.stage.err = cmp.Or(c.stage.err, fmt.Errorf("%w: it seems to speak to PostgreSQL, but its server is Redis: add --nodes postgres", stepping.ErrHost))
	}
	c.requests.Each(sent, func(b []byte) (int, error) {
		words, length, err := resp.Command(b, nil)
		if length == 0 || len(words) == 0 {
			return length, err
		}
		var command []string
		for _, w := range words {
			command = append(command, string(w))
		}
		if err := c.checkLogin(command); err != nil {
			return 0, err
		}
		c.greeted = true
		c.post(stepping.Input{Command: command})
		return length, nil
	})
	return !c.requests.Lost()
}

// checkLogin refuses a stranger, whose commands must not become steps. It ends the search if the adapter
// sends more than a greeting before its first login.
func (c *conn) checkLogin(command []string) error {
	s := c.stage
	if c.greeted && s.hasLogin {
		return nil
	}
	if slices.Contains(command, s.cluster.Password()) {
		s.hasLogin = true
		return nil
	}
	if err := peer.Check(c.client); err != nil {
		return err
	}
	if !s.hasLogin && !slices.Contains([]string{"HELLO", "CLIENT"}, strings.ToUpper(command[0])) {
		s.err = cmp.Or(s.err, fmt.Errorf("%w: %w", stepping.ErrHost, host.ErrNoLogin))
	}
	return nil
}

func (c *conn) readServer() {
	n, err := c.server.Read(c.stage.buf)
	c.fromServer.closed = err != nil
	c.post(stepping.Input{Push: slices.Clone(c.stage.buf[:n]), Closed: err != nil})
}

// blocking lists the commands that a server may answer much later.
var blocking = []string{"BLPOP", "BRPOP", "BLMPOP", "BRPOPLPUSH", "BLMOVE", "BZPOPMIN", "BZPOPMAX", "BZMPOP", "XREAD", "XREADGROUP", "WAIT", "WAITAOF"}

func (c *conn) Run(command []string) (reply []byte, err error) {
	s := c.stage
	defer func() {
		if err != nil {
			err = fmt.Errorf("node %s: %s: %w", s.serverAt(c.node), command[0], err)
		}
	}()
	mayBlock := slices.Contains(blocking, strings.ToUpper(command[0]))
	err = c.send(command...)
	switch {
	case err != nil:
	case mayBlock:
		err = s.nextTurn(c.node)
	default:
		reply, err = c.receive()
	}
	if c.host != nil && isClosed(err) { // for example after QUIT; the next round trip fails if the server has ended
		c.Break()
		c.post(stepping.Input{Closed: true})
		reply, mayBlock, err = []byte{}, false, nil
	}
	err = errors.Join(err, s.nextTurn(c.node), s.awaitReplica())
	var patience time.Duration
	if s.subject.Replica && !s.lags && strings.EqualFold(command[0], "WAIT") {
		patience = s.ackLimit()
	}
	if err == nil && mayBlock && readable(c.fromServer.fd, patience) {
		reply, err = c.receive()
	}
	local.HideObserver(reply)
	s.cluster.Drain()
	return reply, err
}

func (c *conn) RunWithoutReplicas(command []string) ([]byte, error) {
	need := func(replicas string) error {
		return c.stage.control(c.node).exchange("CONFIG", "SET", "min-replicas-to-write", replicas)
	}
	if err := need("99"); err != nil {
		return nil, err
	}
	reply, err := c.Run(command)
	return reply, errors.Join(err, need("0"))
}

func isClosed(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, unix.ECONNRESET) || errors.Is(err, unix.EPIPE)
}

// nextTurn waits for a round trip to a server. The server writes all replies, messages and changes of one
// turn of its loop before it reads again, so those of the last answered command have arrived then.
func (s *stage) nextTurn(node int) error { return s.control(node).exchange("PING") }

func (s *stage) control(node int) *conn {
	if s.controls[node] == nil {
		s.controls[node] = &conn{stage: s, node: node}
	}
	return s.controls[node]
}

// closeControl ends our own connection to a node whose server is about to end.
func (s *stage) closeControl(node int) {
	if c := s.controls[node]; c != nil {
		c.Close()
		s.controls[node] = nil
	}
}

// readable waits until a socket has bytes. After an error it reports false, so the caller reads them later.
func readable(fd int32, within time.Duration) bool {
	n, _ := unix.Poll([]unix.PollFd{{Fd: fd, Events: unix.POLLIN}}, int(within.Milliseconds()))
	return n > 0
}

func (c *conn) exchange(command ...string) error {
	err := c.send(command...)
	if err == nil {
		_, err = c.receive()
	}
	return err
}

func (c *conn) send(command ...string) error {
	if c.server == nil {
		if err := c.dial(); err != nil {
			return err
		}
	}
	_, err := c.server.Write(resp.Encode(command...))
	return err
}

func (c *conn) dial() error {
	addr, err := c.stage.cluster.NodeAddr(c.stage.serverAt(c.node))
	if err != nil {
		return err
	}
	server, err := net.DialTimeout("tcp4", addr, answerLimit)
	if err != nil {
		return err
	}
	c.server = server.(*net.TCPConn)
	c.serverFD = c.stage.descriptor(c.server)
	if c.host != nil {
		c.fromServer = c.stage.watch(c.server, c.host, c.readServer)
	}
	if c.host == nil {
		return c.exchange("AUTH", c.stage.cluster.Password())
	}
	return nil
}

// receive reads until it has one or more whole messages.
func (c *conn) receive() (all []byte, err error) {
	_ = c.server.SetReadDeadline(time.Now().Add(answerLimit)) // Read reports a closed connection
	defer c.server.SetReadDeadline(time.Time{})
	for messages := new(resp.Stream); err == nil && (all == nil || messages.Rest() > 0 && !messages.Lost()); {
		var n int
		if c.stage.pinned {
			affinity.Await(c.serverFD)
		}
		n, err = c.server.Read(c.stage.buf)
		all = append(all, c.stage.buf[:n]...)
		messages.Each(c.stage.buf[:n], resp.Reply)
	}
	return all, err
}

func (c *conn) Reply(b []byte) {
	c.host.stirred = true
	_ = c.client.SetWriteDeadline(time.Now().Add(answerLimit))
	_, _ = c.client.Write(b) // readClient reports a client that has left
}

func (c *conn) Break() {
	if c.client != nil {
		c.host.stirred = true
		abort(c.client, c.fromClient)
	}
}

func (c *conn) Close() {
	c.Break()
	if c.server != nil {
		abort(c.server, c.fromServer)
	}
	c.stage.conns = slices.DeleteFunc(c.stage.conns, func(o *conn) bool { return o == c })
}

// abort closes a socket with a reset, which also frees its port at once. It may be called twice.
func abort(socket *net.TCPConn, src *source) {
	if src != nil {
		src.closed = true
	}
	_, _ = socket.SetLinger(0), socket.Close()
}
