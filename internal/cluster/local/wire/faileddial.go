package wire

import (
	"context"
	"net"
)

// dialOrFailLater reports a failed dial only when the connection is used. The pool of go-redis counts failed dials,
// and after too many it dials only once a second. A restarted server would then wait that long for its observer.
func (p Login) dialOrFailLater(ctx context.Context, addr string) (net.Conn, error) {
	c, err := p.Dial(ctx, "", addr)
	if err != nil {
		unused, _ := net.Pipe()
		return failedDial{unused, err}, nil
	}
	return c, nil
}

type failedDial struct {
	net.Conn
	err error
}

func (c failedDial) Read([]byte) (int, error)  { return 0, c.err }
func (c failedDial) Write([]byte) (int, error) { return 0, c.err }
