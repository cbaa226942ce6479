package pgwire

import (
	"errors"
	"io"
	"net"
	"time"

	"lockchaos/internal/sys/halfclose"
)

// Breaker is a Session that can break its connection before a reply.
type Breaker interface {
	// Break is called after each statement has reported its success. If it returns a function, the client gets no
	// further reply. The server still executes all that the client has sent, such as the Sync that commits the
	// statement. Then the proxy ends the session on the server, calls the function, and closes the connection.
	Break() (executed func())
}

var errBroken = errors.New("the session breaks the connection")

// askBreaker withholds all further replies if the session says so.
func (c *conn) askBreaker() {
	if b, ok := c.session.(Breaker); ok && c.executed == nil {
		if c.executed = b.Break(); c.executed != nil {
			c.toClient.Reset(io.Discard)
		}
	}
}

// replyUntilBroken is like reply. It returns errBroken when the server has nothing left to do on a broken connection.
func (c *conn) replyUntilBroken(kind byte, body []byte) error {
	const copyIn = 'G' // the server waits for data that the client will never send
	err := c.reply(kind, body)
	if c.executed == nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil || len(c.awaited) == 0 || kind == copyIn {
		return errBroken
	}
	return nil
}

// endBroken waits until the server has ended a broken session. So its locks are gone before the client tries again.
func (c *conn) endBroken(server net.Conn) {
	if c.executed == nil {
		return
	}
	_ = server.SetReadDeadline(time.Now().Add(5 * time.Second)) // the server may be gone at each step
	_ = halfclose.Write(server)
	_, _ = io.Copy(io.Discard, server)
	c.executed()
}
