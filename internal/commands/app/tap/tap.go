// Package tap listens to the connection between a client and Redis. It adds no command, and passes on
// each byte as it is. Only a caller's Rewrite changes a reply.
//
// If the tap cannot follow a connection, the traffic still passes, and the caller learns no replies.
package tap

import (
	"bytes"
	"net"
	"sync"

	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/sys/halfclose"
)

// Limit is the number of bytes that the tap keeps of one command or reply. A longer command passes
// unseen.
const Limit = 256 << 10

// Call is the caller's interest in one command. Each field may be nil.
type Call struct {
	// Ready returns when the server may get the command.
	Ready func()
	// Answered is called once, with the reply, or with nil if that stays unknown. The reply may be cut
	// off, and is valid only during the call. The client gets it when finish has returned.
	//
	// Replies that arrive together are all answered before the first finish, so that their waits overlap.
	Answered func(reply []byte) (finish func())
	// Rewrite returns the reply that the client gets. It is not called inside MULTI.
	Rewrite func(reply []byte) []byte
}

// Listener is called for each command. guarded means that the command is in a transaction after WATCH.
// words are valid only during the call.
type Listener func(words [][]byte, guarded bool) Call

type conn struct {
	net.Conn
	pairing  resp.Pairing
	commands commands // used only by Write
	replies  replies  // used only by Read

	mu    sync.Mutex
	calls []call // sent and not answered, the oldest first
	deaf  bool   // no further reply will be read
}

type call struct {
	Call
	number int64
	role   role
}

// role is the meaning of a command for a transaction.
type role int

const (
	ordinary role = iota
	begins
	executes
	discards
)

// New returns the connection that a client uses instead of server.
func New(server net.Conn, listen Listener) net.Conn {
	return &conn{Conn: server, commands: commands{listen: listen}}
}

// CloseWrite ends the client's side of the connection.
func (c *conn) CloseWrite() error { return halfclose.Write(c.Conn) }

// Close also answers the open calls with nil.
func (c *conn) Close() error {
	defer c.giveUp()
	return c.Conn.Close()
}

// expect stores a call until its reply comes.
func (c *conn) expect(k call) {
	c.mu.Lock()
	heard := k.number != 0 && !c.deaf
	if heard {
		c.calls = append(c.calls, k)
	}
	c.mu.Unlock()
	if !heard {
		abandon(k)
	}
}

// giveUp answers all open and future calls with nil.
func (c *conn) giveUp() {
	c.mu.Lock()
	calls := c.calls
	c.calls, c.deaf = nil, true
	c.mu.Unlock()
	abandon(calls...)
}

func abandon(calls ...call) {
	for _, k := range calls {
		if k.Answered != nil {
			k.Answered(nil)()
		}
	}
}

// head collects the start of a message that arrives in parts.
type head struct {
	kept []byte
	cut  bool
}

// add returns the message so far, as far as it fits into limit. A message in one part is not copied.
func (h *head) add(part []byte, end bool, limit int) []byte {
	if end && len(h.kept) == 0 && len(part) <= limit {
		return part
	}
	room := max(0, limit-len(h.kept))
	h.kept, h.cut = append(h.kept, part[:min(room, len(part))]...), h.cut || len(part) > room
	return h.kept
}

func is(word []byte, name string) bool {
	return len(word) == len(name) && bytes.EqualFold(word, []byte(name))
}
