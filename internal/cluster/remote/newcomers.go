package remote

import (
	"context"
	"net"
	"net/http"
	"slices"
	"sync"
)

// maxNewcomers is the maximum number of open connections that have not sent the token yet.
const maxNewcomers = 512

// newcomers are the open connections that have not sent the token yet, the oldest first. If there
// are too many, the oldest is closed. Otherwise a client without the token could use up all file
// descriptors of the process, and lock out the runner.
type newcomers struct {
	mu    sync.Mutex
	conns []net.Conn
}

type connKey struct{}

// connContext is called for each new connection.
func (s *newcomers) connContext(ctx context.Context, c net.Conn) context.Context {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conns = append(s.conns, c)
	if len(s.conns) > maxNewcomers {
		_ = s.conns[0].Close() // the goroutine that serves the connection notices that it was closed
		s.conns = slices.Delete(s.conns, 0, 1)
	}
	return context.WithValue(ctx, connKey{}, c)
}

// connState is called when the state of a connection changes.
func (s *newcomers) connState(c net.Conn, state http.ConnState) {
	if state == http.StateClosed {
		s.forget(c)
	}
}

// connOf returns the connection of a request.
func connOf(r *http.Request) net.Conn { return r.Context().Value(connKey{}).(net.Conn) }

func (s *newcomers) forget(c net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.Index(s.conns, c); i >= 0 {
		s.conns = slices.Delete(s.conns, i, i+1)
	}
}
