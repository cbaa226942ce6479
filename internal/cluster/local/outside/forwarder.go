// Package outside connects to servers that this program did not start.
package outside

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"

	"lockchaos/internal/cluster/local/links"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/sys/halfclose"
	"lockchaos/internal/sys/incoming"
)

// Forwarder listens on an address of this machine and forwards connections to a server elsewhere.
// So links, probes and clients need not know how to reach the server.
type Forwarder struct {
	listener net.Listener
	Server   Server
	login    wire.Login
	// Witness wraps each connection to the server. It is nil if no witness watches the commands.
	Witness atomic.Pointer[func(near, far net.Conn) net.Conn]

	ctx    context.Context // ends when the forwarder is closed
	cancel context.CancelFunc
	wg     sync.WaitGroup
}

// Open opens a forwarder to a server. If the server requires no password, the forwarder requires
// the password of the run.
func Open(node string, server Server, as wire.Login) (*Forwarder, error) {
	at := cmp.Or(server.Listen, "127.0.0.1:0")
	ln, err := net.Listen("tcp", at)
	if err != nil && server.Listen != "" {
		return nil, fmt.Errorf("cannot listen on %s for connections to node %s: %w", at, node, err)
	}
	if err != nil {
		return nil, fmt.Errorf("node %s: cannot listen on a free port of 127.0.0.1 for connections to it: %w", node, err)
	}
	f := &Forwarder{listener: ln, Server: server, login: as}
	f.ctx, f.cancel = context.WithCancel(context.Background())
	f.wg.Go(f.serve)
	return f, nil
}

// Addr returns the address on which the forwarder listens.
func (f *Forwarder) Addr() string { return f.listener.Addr().String() }

func (f *Forwarder) serve() {
	for c := range incoming.All(f.listener, nil) {
		f.wg.Go(func() { f.forward(c) })
	}
}

// forward carries one connection. If the server cannot be reached, the client gets a reset.
func (f *Forwarder) forward(near net.Conn) {
	ctx, cancel := context.WithCancel(f.ctx)
	defer cancel()
	c := &client{Conn: near, in: bufio.NewReader(near), giveUp: cancel}
	far, err := f.connect(ctx, c)
	if err != nil {
		links.Abort(near)
		return
	}
	splice(ctx, near, far, c.unread())
}

// connect returns a connection to the server that is ready for the commands of a client.
func (f *Forwarder) connect(ctx context.Context, c *client) (far net.Conn, err error) {
	var server net.Conn
	c.await(func() { server, err = f.Server.Dial(ctx) })
	if err != nil {
		return nil, err
	}
	far = server
	if f.Server.Guard != nil {
		far = f.Server.Guard(c.RemoteAddr().String(), far)
	}
	if wrap := f.Witness.Load(); wrap != nil {
		far = (*wrap)(c.Conn, far)
	}
	if !f.Server.NoPassword {
		return far, nil
	}
	defer context.AfterFunc(ctx, func() { links.Abort(c.Conn); links.Abort(server) })()
	if err := f.admit(c, server, far); err != nil {
		_ = far.Close()
		return nil, err
	}
	return far, nil
}

// Splice copies bytes between two connections, in both directions. It passes on the end of a
// direction, and a reset. When both directions have ended, or ctx ends, it closes both connections.
func Splice(ctx context.Context, a, b net.Conn) { splice(ctx, a, b, nil) }

// splice first sends b the bytes that were already read from a.
func splice(ctx context.Context, a, b net.Conn, fromA []byte) {
	stop := context.AfterFunc(ctx, func() { links.Abort(a); links.Abort(b) })
	defer stop()
	var wg sync.WaitGroup
	carry := func(to, from net.Conn, first []byte) {
		_, err := bytes.NewReader(first).WriteTo(to)
		if err == nil {
			_, err = io.Copy(to, from)
		}
		if err != nil {
			links.Abort(a)
			links.Abort(b)
			return
		}
		_ = halfclose.Write(to)
	}
	wg.Go(func() { carry(a, b, nil) })
	wg.Go(func() { carry(b, a, fromA) })
	wg.Wait()
	_, _ = a.Close(), b.Close()
}

// Close ends all connections.
func (f *Forwarder) Close() {
	f.cancel()
	_ = f.listener.Close()
	f.wg.Wait()
}
