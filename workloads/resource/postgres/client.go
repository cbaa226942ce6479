package postgres

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sys/unix"

	"lockchaos/internal/protocol/pglogin"
)

// client is a small pool of connections from one host to a server. It does not use the pool of pgx,
// which tests connections and connects in the background: links would count that traffic, too.
// client sends only the given statements, and each only once.
type client struct {
	addr, password string

	mu     sync.Mutex
	idle   []*pgx.Conn
	open   map[tracked]bool
	closed bool
}

// maxIdle is enough for a host, which does one thing at a time.
const maxIdle = 2

// errNotSent is wrapped by an error that occurred before the statement was sent.
var errNotSent = errors.New("not sent")

func newClient(addr, password string) *client {
	return &client{addr: addr, password: password, open: map[tracked]bool{}}
}

// with runs a function with a connection. Nobody else uses the connection at that time.
func (c *client) with(ctx context.Context, do func(*pgx.Conn) error) error {
	conn, err := c.get(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", errNotSent, err)
	}
	defer c.put(conn)
	return do(conn)
}

// get returns an idle connection that the server has not closed, or opens a new one.
func (c *client) get(ctx context.Context) (*pgx.Conn, error) {
	for {
		conn := c.pop()
		if conn == nil {
			return c.connect(ctx)
		}
		if quiet(conn.PgConn().Conn().(tracked)) {
			return conn, nil
		}
		_ = conn.PgConn().Conn().Close()
	}
}

// quiet reports whether a connection is open and has no unread data, such as the last message of a
// server. It costs one system call, while the check of pgx waits for a millisecond. It uses
// Control, because Read would wait for other readers: after a slow write, pgx reads in the
// background until something arrives.
func quiet(conn tracked) bool {
	raw, err := conn.SyscallConn()
	if err != nil {
		return false
	}
	var b [1]byte
	var got error
	err = raw.Control(func(fd uintptr) {
		_, _, got = unix.Recvfrom(int(fd), b[:], unix.MSG_PEEK|unix.MSG_DONTWAIT)
	})
	return err == nil && errors.Is(got, unix.EAGAIN)
}

func (c *client) pop() *pgx.Conn {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.idle) == 0 {
		return nil
	}
	conn := c.idle[len(c.idle)-1]
	c.idle = c.idle[:len(c.idle)-1]
	return conn
}

func (c *client) put(conn *pgx.Conn) {
	if conn.IsClosed() { // an error has closed the connection
		return
	}
	c.mu.Lock()
	keep := !c.closed && len(c.idle) < maxIdle
	if keep {
		c.idle = append(c.idle, conn)
	}
	c.mu.Unlock()
	if !keep {
		_ = conn.PgConn().Conn().Close()
	}
}

func (c *client) connect(ctx context.Context) (*pgx.Conn, error) {
	cfg, err := pgx.ParseConfig(pglogin.URL(c.addr, c.password) + "&target_session_attrs=any")
	if err != nil {
		return nil, err
	}
	cfg.RuntimeParams = map[string]string{"application_name": "chaos"} // ignore settings from the environment
	// Send a statement and its values in one message, without preparing it first.
	cfg.DefaultQueryExecMode = pgx.QueryExecModeExec
	cfg.ConnectTimeout = 0 // the context already has a timeout
	cfg.DialFunc = c.dialOnce()
	return pgx.ConnectConfig(ctx, cfg)
}

// errNoCancel refuses the second connection that pgx needs to cancel a statement.
var errNoCancel = errors.New("a second connection to cancel the statement is not allowed")

// dialOnce returns a dial function that connects only once. When a context ends, pgx would open a
// second connection to cancel the statement. But the statement of a host that has given up should
// still take effect when it arrives.
func (c *client) dialOnce() func(ctx context.Context, network, addr string) (net.Conn, error) {
	var once sync.Mutex
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		if !once.TryLock() {
			return nil, errNoCancel
		}
		var d net.Dialer
		conn, err := d.DialContext(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.closed {
			_ = conn.Close()
			return nil, net.ErrClosed
		}
		t := tracked{conn.(*net.TCPConn), c}
		c.open[t] = true
		return t, nil
	}
}

// tracked is a connection that removes itself from client.open when it is closed.
type tracked struct {
	*net.TCPConn
	client *client
}

func (t tracked) Close() error {
	t.client.mu.Lock()
	delete(t.client.open, t)
	t.client.mu.Unlock()
	return t.TCPConn.Close()
}

// close closes all connections, also those in use.
func (c *client) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed, c.idle = true, nil
	for conn := range c.open {
		_ = conn.TCPConn.Close()
	}
	clear(c.open)
}
