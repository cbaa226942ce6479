package outside

import (
	"bufio"
	"context"
	"errors"
	"net"
	"os"
	"time"

	"lockchaos/internal/cluster/local/links"
)

// client is the near end of a connection that does not carry bytes yet.
type client struct {
	net.Conn
	in     *bufio.Reader
	giveUp context.CancelFunc
}

// await calls ask, which waits for the server. It has no time limit while the client is connected, because a reset
// would rescue a client that hangs for ever. A client that has left may still want its commands delivered, so the limit
// begins then.
func (c *client) await(ask func()) {
	left := make(chan *time.Timer)
	go func() {
		var limit *time.Timer
		if _, err := c.in.Peek(c.in.Size()); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
			limit = time.AfterFunc(links.DialTimeout, c.giveUp)
		}
		left <- limit
	}()
	ask()
	_ = c.SetReadDeadline(time.Now()) // only a closed connection fails, and that ends Peek, too
	if limit := <-left; limit != nil {
		limit.Stop()
	}
	_ = c.SetReadDeadline(time.Time{})
}

// unread returns the bytes that the client has sent ahead.
func (c *client) unread() []byte {
	rest, _ := c.in.Peek(c.in.Buffered())
	return rest
}
