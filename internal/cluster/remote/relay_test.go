package remote

import (
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/sys/incoming"
)

// relay is an address that a test can move, as a managed service does.
type relay struct {
	addr string

	mu       sync.Mutex
	listener net.Listener
	to       string // "" accepts a connection, and never answers it
	conns    []*relayed
}

type relayed struct {
	net.Conn
	isFrozen atomic.Bool
}

func (c *relayed) Read(b []byte) (int, error) {
	for {
		if n, err := c.Conn.Read(b); err != nil || !c.isFrozen.Load() {
			return n, err
		}
	}
}

func newRelay(t *testing.T, to string) *relay {
	port, err := process.ReservePort(0)
	if err != nil {
		t.Fatal(err)
	}
	r := &relay{addr: port.Addr(), to: to}
	r.listen(t)
	t.Cleanup(func() {
		r.refuse()
		port.Free()
	})
	return r
}

func (r *relay) listen(t *testing.T) {
	listener, err := net.Listen("tcp", r.addr)
	if err != nil {
		t.Fatal(err)
	}
	r.listener = listener
	go func() {
		for near := range incoming.All(listener, nil) {
			r.join(&relayed{Conn: near})
		}
	}()
}

func (r *relay) join(near *relayed) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.conns = append(r.conns, near)
	if r.to == "" {
		return
	}
	server, err := net.Dial("tcp", r.to)
	if err != nil {
		near.Close()
		return
	}
	far := &relayed{Conn: server}
	r.conns = append(r.conns, far)
	for _, pair := range [][2]*relayed{{near, far}, {far, near}} {
		go func() {
			io.Copy(pair[0], pair[1])
			if !near.isFrozen.Load() {
				pair[0].Close()
			}
		}()
	}
}

// lead sends new connections to a server.
func (r *relay) lead(to string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.to = to
}

func (r *relay) each(do func(*relayed)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.conns {
		do(c)
	}
}

func (r *relay) drop()   { r.each(func(c *relayed) { c.Close() }) }
func (r *relay) freeze() { r.each(func(c *relayed) { c.isFrozen.Store(true) }) }

// refuse lasts until listen.
func (r *relay) refuse() {
	r.listener.Close()
	r.drop()
}
