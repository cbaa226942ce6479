package links

import (
	"io"
	"net"
	"sync/atomic"
	"syscall"
)

// Dial connects a client in this process. The connection obeys all rules and toxics, but only its part from the link to
// the node is a socket. That halves the system calls of a request.
func (l *Link) Dial() (net.Conn, error) {
	near, far := net.Pipe()
	closed := new(atomic.Bool)
	if !l.AdmitTo(linkEnd{far, closed}, l.upstream) {
		return nil, net.ErrClosed
	}
	return clientEnd{near, closed}, nil
}

type linkEnd struct {
	net.Conn
	closed *atomic.Bool
}

func (e linkEnd) Close() error {
	e.closed.Store(true)
	return e.Conn.Close()
}

// clientEnd is a syscall.Conn, because go-redis asks only such a connection whether its other end has closed. Otherwise the
// first command after a fault would fail.
type clientEnd linkEnd

func (e clientEnd) SyscallConn() (syscall.RawConn, error) {
	if e.closed.Load() {
		return nil, io.EOF
	}
	return noSocket{}, nil
}

// noSocket has no descriptor, so it calls none of its arguments.
type noSocket struct{}

func (noSocket) Control(func(uintptr)) error    { return nil }
func (noSocket) Read(func(uintptr) bool) error  { return nil }
func (noSocket) Write(func(uintptr) bool) error { return nil }

// Abort closes a connection. A socket sends a reset.
func Abort(c net.Conn) {
	if socket, ok := c.(*net.TCPConn); ok {
		_ = socket.SetLinger(0) // the connection may be closed already
	}
	_ = c.Close()
}
