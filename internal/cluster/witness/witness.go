// Package witness observes how each command of a client changes a key of a Redis server. It needs
// no more rights than the client. It reads the key in the same transaction, right before and right
// after the command:
//
//	client ─► DEL lock ─► witness ─► MULTI, look, DEL lock, look, EXEC ─► server
//	client ◄─ :1       ◄─ witness ◄─ the replies to all of these       ◄─
//
// The client gets only the reply to its own command.
//
// A command that blocks, or that follows a WATCH, cannot run in a transaction. Its looks are sent
// together with it, so other clients rarely get in between.
package witness

import (
	"net"
	"sync"

	"lockchaos/internal/sys/halfclose"
)

// Order says what happens to one command of the client. The zero value passes it on.
type Order struct {
	// Keys are the keys to look at. The looks run in the same transaction as the command, right
	// before and right after it.
	Keys []string
	// FieldTTLs makes the looks also read the TTLs of hash fields. See HasFieldTTLs.
	FieldTTLs bool
	// Send replaces the client's command.
	Send []string
	// Done gets the looks and the server's reply, and returns the client's reply. If Done fails,
	// the connection ends. If the server did not run the client's own transaction, Done gets the
	// reply to EXEC, but only for commands without Keys.
	Done func(before, after []Look, reply []byte) ([]byte, error)
	// Then is a command that runs after the client's command. Its reply is dropped.
	Then []string
	// Around is a look of the caller's own. It replaces Keys and Done.
	Around *Around
}

// Around is a command that runs right before and right after the client's command.
type Around struct {
	Command []string
	// Done is like Order.Done, but gets the two replies to Command. They are nil if the server did not
	// run the client's transaction.
	Done func(before, after, reply []byte) ([]byte, error)
}

func (o *Order) wrapped() bool { return len(o.Keys) > 0 || o.Around != nil }

// conn is a connection to a server that wraps the commands.
type conn struct {
	net.Conn
	requests requests // used only by Write
	replies  replies  // used only by Read

	mu     sync.Mutex
	queued []expected // expected replies that Write has added, and that Read has not taken over yet
}

// expected describes replies to commands of the client. Only one of plain, combine and mode is set.
type expected struct {
	plain int // number of commands whose replies the client gets unchanged
	// combine makes the client's reply from count replies.
	count   int
	combine func(replies [][]byte) ([]byte, error)
	// mode is a command after which the server sends messages by itself. The server confirms a
	// subscription once for each of count channels, or for all channels if count is 0.
	mode string
}

// New returns a connection that a client can use like a direct connection to the server. decide
// says what happens to each command, and may wait. Before the call, the server must have answered
// all earlier commands on its connection.
func New(server net.Conn, decide func(command [][]byte) Order) net.Conn {
	return &conn{Conn: server, requests: requests{decide: decide}}
}

// CloseWrite ends the client's side of the connection.
func (c *conn) CloseWrite() error { return halfclose.Write(c.Conn) }

// Write sends the commands of the client, wrapped if decide says so.
func (c *conn) Write(b []byte) (int, error) {
	out := c.requests.rewrite(b)
	if len(c.requests.expected) > 0 {
		c.mu.Lock()
		c.queued = append(c.queued, c.requests.expected...)
		c.mu.Unlock()
		c.requests.expected = c.requests.expected[:0]
	}
	if len(out) > 0 {
		if _, err := c.Conn.Write(out); err != nil {
			return 0, err
		}
	}
	return len(b), nil
}

// Read returns only the replies to the client's own commands.
func (c *conn) Read(p []byte) (int, error) {
	r := &c.replies
	for {
		if len(r.ready) > 0 {
			n := copy(p, r.ready)
			r.ready = r.ready[n:]
			return n, nil
		}
		if r.err != nil {
			return 0, r.err
		}
		n, err := c.Conn.Read(p)
		r.err = err
		if n, err = r.take(p[:n], c.next); err != nil {
			r.err = err
		}
		if n > 0 {
			return n, nil
		}
	}
}

// next returns the descriptions of the replies that follow. The list is empty if the server sends a
// message by itself.
func (c *conn) next() []expected {
	c.mu.Lock()
	defer c.mu.Unlock()
	list := c.queued
	c.queued = nil
	return list
}
