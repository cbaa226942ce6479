// Package pgwire finds the statements in the wire protocol of PostgreSQL. Proxy reports them while it forwards a
// connection, for chaos app. Reader only reads them, for chaos explore.
package pgwire

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"lockchaos/internal/sys/incoming"
)

// Config has the addresses of a Proxy, and the function that creates its sessions.
type Config struct {
	// Server names the server in messages.
	Server string
	// Settings say how to connect to the server.
	Settings *pgconn.Config
	// Admit refuses a client by returning an error. It may be nil.
	Admit func(client net.Conn) error
	// Database is told the database that each client asks for. It may be nil.
	Database func(name string)
	// Listen is the address for clients. If it is empty, a free port of 127.0.0.1 is chosen.
	Listen string
	// Connect is called for each new connection, before its login.
	Connect func(client net.Addr) Session
}

// Session receives the reports of one connection. Replies may arrive while the next statement is
// sent. So Send and the functions that it returns are called from two goroutines.
type Session interface {
	// Send is called before a statement goes to the server, and may delay it until ctx is done. It
	// must not wait for the outcome of an earlier statement, because a client may send several
	// statements at once. The statement goes to the server even if the client has gone meanwhile,
	// like a late packet.
	//
	// The returned function may be nil. It is called with the outcome before the client gets the
	// reply. It is called again, with an error, if the server does not commit the statement after
	// all. This happens if the commit or a later statement of the same pipeline fails.
	Send(ctx context.Context, s Statement) func(Outcome)
	// Lost is called if the proxy cannot understand the connection. From then on, it forwards
	// everything, but reports nothing.
	Lost(reason error)
	// Close is called last, when the connection has ended.
	Close()
}

// Outcome is the result of a statement.
type Outcome struct {
	// Rows is the number of changed rows, or of returned rows if the statement only reads.
	Rows int64
	// Error is empty if the statement succeeded. Errors of the server end with their SQLSTATE.
	Error string
	// InTransaction reports whether a transaction block is open after the statement.
	InTransaction bool
}

// NoReply is the error of a statement whose connection ended before the reply. The server may have
// run the statement or not.
const NoReply = "no reply: the connection ended"

// Proxy accepts clients on its own port.
type Proxy struct {
	config   Config
	listener net.Listener
	ctx      context.Context
	cancel   context.CancelFunc
	running  sync.WaitGroup

	mu   sync.Mutex
	open map[net.Conn]bool
}

// Open starts a proxy. The proxy connects to the server only when a client connects.
func Open(config Config) (*Proxy, error) {
	listener, err := net.Listen("tcp", cmp.Or(config.Listen, "127.0.0.1:0"))
	if err != nil {
		return nil, err
	}
	p := &Proxy{config: config, listener: listener, open: map[net.Conn]bool{}}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.running.Go(p.accept)
	return p, nil
}

// Addr returns the address for clients.
func (p *Proxy) Addr() string { return p.listener.Addr().String() }

// Close ends all connections, and waits until each session is closed.
func (p *Proxy) Close() error {
	p.mu.Lock()
	for c := range p.open {
		_ = c.Close() // the goroutine of the connection may close it too
	}
	// Cancel only now: this ends the delays of Send, and a delayed statement must not reach the server.
	p.cancel()
	p.mu.Unlock()
	err := p.listener.Close()
	p.running.Wait()
	return err
}

func (p *Proxy) accept() {
	for client := range incoming.All(p.listener, nil) {
		p.running.Go(func() {
			defer p.closeConn(client)
			if p.register(client) {
				p.serve(client)
			}
		})
	}
}

// register lets Close end a connection. It returns false if the proxy is closed already.
func (p *Proxy) register(c net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.open[c] = true
	return p.ctx.Err() == nil
}

func (p *Proxy) closeConn(c net.Conn) {
	p.mu.Lock()
	delete(p.open, c)
	p.mu.Unlock()
	_ = c.Close()
}

// Codes for special requests. They are in the place of the protocol version at the start of a
// connection.
const (
	cancelRequest = 80877102
	sslRequest    = 80877103
	gssEncRequest = 80877104
)

func (p *Proxy) serve(client net.Conn) {
	startup, code, err := readStartup(client)
	if err == nil && p.config.Admit != nil {
		err = p.config.Admit(client)
	}
	if err != nil {
		sendError(client, err)
		return
	}
	server, err := dial(p.ctx, p.config.Settings)
	if err != nil {
		sendError(client, fmt.Errorf("the proxy cannot connect to PostgreSQL at %s: %w", p.config.Server, err))
		return
	}
	defer p.closeConn(server)
	if !p.register(server) {
		return
	}
	if _, err := server.Write(startup); err != nil {
		sendError(client, fmt.Errorf("the proxy lost its connection to PostgreSQL at %s: %w", p.config.Server, err))
		return
	}
	if code == cancelRequest {
		_, _ = io.Copy(io.Discard, server) // the server closes the connection when it has handled the request
		return
	}
	if m := new(pgproto3.StartupMessage); p.config.Database != nil && m.Decode(startup[4:]) == nil {
		p.config.Database(cmp.Or(m.Parameters["database"], m.Parameters["user"]))
	}
	ctx, cancel := context.WithCancel(p.ctx)
	defer cancel()
	c := newConn(ctx, p.config.Connect(client.RemoteAddr()), client, server)
	defer c.session.Close()
	if code>>16 != 3 {
		c.stopFollowing(fmt.Errorf("unknown protocol version %d.%d", code>>16, code&0xffff))
	}
	var requests sync.WaitGroup
	requests.Go(func() {
		c.relay(c.toServer, c.fromClient, c.request)
		_ = server.(interface{ CloseWrite() error }).CloseWrite() // the server may be gone
	})
	c.relay(c.toClient, c.fromServer, c.replyUntilBroken)
	c.endBroken(server)
	cancel()
	_ = client.Close()
	_ = server.Close()
	requests.Wait()
	c.end()
}

// readStartup returns the startup packet of a client. If the client asks for encryption first,
// readStartup declines.
func readStartup(client net.Conn) (packet []byte, code uint32, err error) {
	for {
		packet = make([]byte, 8)
		if _, err := io.ReadFull(client, packet); err != nil {
			return nil, 0, err
		}
		size := binary.BigEndian.Uint32(packet)
		if size < 8 || size > 10_000 { // PostgreSQL has the same limits
			return nil, 0, errors.New("the proxy got no PostgreSQL startup packet: connect without TLS, for example with sslmode=disable")
		}
		packet = append(packet, make([]byte, size-8)...)
		if _, err := io.ReadFull(client, packet[8:]); err != nil {
			return nil, 0, err
		}
		code = binary.BigEndian.Uint32(packet[4:])
		if code != sslRequest && code != gssEncRequest {
			return packet, code, nil
		}
		if _, err := client.Write([]byte("N")); err != nil {
			return nil, 0, err
		}
	}
}

// sendError sends a client the reason why it gets no connection.
func sendError(client net.Conn, reason error) {
	message, err := (&pgproto3.ErrorResponse{
		Severity: "FATAL", SeverityUnlocalized: "FATAL", Code: "08001", Message: reason.Error(),
	}).Encode(nil)
	if err == nil {
		_, _ = client.Write(message) // the client may be gone
	}
}
