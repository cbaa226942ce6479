// Package relay forwards the connections to any TCP service, and lets its user delay each message of
// a client. It reads HTTP/1. In other protocols, a message is what a client sends between two replies.
package relay

import (
	"bufio"
	"context"
	"errors"
	"net"
	"os"
	"regexp"
	"sync"
	"sync/atomic"
	"time"

	"lockchaos/internal/cluster/local/outside"
	"lockchaos/internal/sys/concurrent"
)

// Hook is called before a message goes to the service, and may wait. It gets either an HTTP request,
// or the first bytes of another message. done is called when the service has answered, or the
// connection has ended. If done returns true for a reply, the connection breaks, and the client gets no part of it.
type Hook func(ctx context.Context, request *Request, start []byte) (done Done)

// Done is the result of a Hook.
type Done func(hasReply bool) (breaks bool)

// Relay listens on a port of this machine.
type Relay struct {
	service  string // host:port
	secure   bool   // HTTP requests go on with TLS
	listener net.Listener
	greets   atomic.Bool // the service speaks first
	cancel   context.CancelFunc
	running  sync.WaitGroup
}

// Open starts a relay on a free port of host. It calls connect for each new client.
func Open(ctx context.Context, host, service string, secure bool, connect func(client net.Addr) Hook) (*Relay, error) {
	l, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		return nil, err
	}
	r := &Relay{service: service, secure: secure, listener: l}
	ctx, r.cancel = context.WithCancel(ctx)
	r.running.Go(func() {
		for ctx.Err() == nil {
			client, err := l.Accept()
			if err != nil {
				_ = concurrent.Sleep(ctx, 10*time.Millisecond) // too many open files, or the relay is closed
				continue
			}
			r.running.Go(func() {
				defer client.Close()
				defer context.AfterFunc(ctx, func() { _ = client.Close() })()
				r.serve(ctx, client, connect(client.RemoteAddr()))
			})
		}
	})
	return r, nil
}

// Addr returns the address for clients.
func (r *Relay) Addr() string { return r.listener.Addr().String() }

// Close ends all connections.
func (r *Relay) Close() {
	r.cancel()
	_ = r.listener.Close()
	r.running.Wait()
}

// firstWord is how long a client has to speak before the service is asked for a greeting. An idle
// connection would block an HTTP server that has one thread.
const firstWord = 50 * time.Millisecond

var httpStart = regexp.MustCompile(`^(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) (/|http)`)

func (r *Relay) serve(ctx context.Context, client net.Conn, hook Hook) {
	near := &peeked{Conn: client, in: bufio.NewReader(client)}
	if !r.greets.Load() && near.speaks(firstWord) && near.isHTTP() {
		r.serveHTTP(ctx, near, hook)
		return
	}
	server, err := (&net.Dialer{}).DialContext(ctx, "tcp", r.service)
	if err != nil {
		return
	}
	defer server.Close()
	far := &peeked{Conn: server, in: bufio.NewReader(server)}
	for !r.greets.Load() && !near.speaks(firstWord/10) && !far.speaks(firstWord/10) {
	}
	if far.in.Buffered() > 0 {
		r.greets.Store(true)
	} else if near.isHTTP() {
		_ = server.Close()
		r.serveHTTP(ctx, near, hook)
		return
	}
	m := &messages{peeked: far, begin: func(start []byte) Done { return hook(ctx, nil, start) }}
	defer m.end(false)
	outside.Splice(ctx, near, m)
}

// peeked is a connection whose first bytes can be examined.
type peeked struct {
	net.Conn
	in *bufio.Reader
}

func (c *peeked) Read(b []byte) (int, error) { return c.in.Read(b) }

func (c *peeked) CloseWrite() error { return c.Conn.(*net.TCPConn).CloseWrite() }

// speaks reports whether data or the end of the connection comes within a time.
func (c *peeked) speaks(within time.Duration) bool {
	_ = c.SetReadDeadline(time.Now().Add(within)) // Peek also fails on a closed connection
	defer c.SetReadDeadline(time.Time{})
	_, err := c.in.Peek(1)
	return !errors.Is(err, os.ErrDeadlineExceeded)
}

func (c *peeked) isHTTP() bool {
	start, _ := c.in.Peek(c.in.Buffered()) // these bytes are in the buffer
	return httpStart.Match(start)
}

// messages is a connection to a service that reports the start and the end of each message.
type messages struct {
	*peeked
	begin func(start []byte) Done
	done  atomic.Pointer[Done] // nil between two messages
}

func (m *messages) Write(b []byte) (int, error) {
	if m.done.Load() == nil {
		m.done.Store(new(m.begin(b)))
	}
	return m.peeked.Write(b)
}

var errBroken = errors.New("the hook breaks the connection")

func (m *messages) Read(b []byte) (int, error) {
	n, err := m.peeked.Read(b)
	if m.end(n > 0) {
		return 0, errBroken
	}
	return n, err
}

func (m *messages) end(hasReply bool) (breaks bool) {
	done := m.done.Swap(nil)
	return done != nil && (*done)(hasReply)
}
