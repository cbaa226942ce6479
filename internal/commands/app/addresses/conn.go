package addresses

import (
	"bytes"
	"net"

	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/sys/halfclose"
)

// Filter returns a connection to a server in which rewrite has seen each whole reply.
func Filter(server net.Conn, rewrite func(reply []byte) []byte) net.Conn {
	return &conn{Conn: server, rewrite: rewrite}
}

type conn struct {
	net.Conn
	rewrite func([]byte) []byte
	stream  resp.Replies
	partial []byte
	ready   bytes.Buffer
}

func (c *conn) Read(p []byte) (int, error) {
	for c.ready.Len() == 0 {
		n, err := c.Conn.Read(p)
		if n == 0 {
			return 0, err
		}
		for b := p[:n]; len(b) > 0; {
			n, end, err := c.stream.Next(b)
			if err != nil {
				return 0, err
			}
			c.partial, b = append(c.partial, b[:n]...), b[n:]
			if end {
				c.ready.Write(c.rewrite(c.partial))
				c.partial = c.partial[:0]
			}
		}
	}
	return c.ready.Read(p)
}

// CloseWrite passes on the end of the client's commands.
func (c *conn) CloseWrite() error { return halfclose.Write(c.Conn) }
