package record

import (
	"strconv"

	"lockchaos/internal/protocol/rediscmd"
)

// ExcludeHosts waits until the server has answered the hosts' commands about the lock. It gets no
// others until admit is called.
func (s *Server) ExcludeHosts() (admit func()) {
	c := s.Connect("", "")
	s.turn.take(c)
	return c.Pass
}

// Expect says that MIGRATE may bring the present lock of another server. Nobody may feed that server
// meanwhile.
func (s *Server) Expect(from *Server) { s.expected.Store(new(from.lock)) }

// arrives reports whether a command of the stream brings the expected lock, and applies it.
func (s *Server) arrives(command []string) bool {
	l := s.expected.Load()
	if l == nil || !l.Held || len(command) < 3 || command[1] != s.Key || rediscmd.Named(command[0]).Action != rediscmd.Restore {
		return false
	}
	until, _ := strconv.ParseInt(command[2], 10, 64) // the server has made this time absolute
	s.lock = *l
	s.lock.expireAt(until, l.expiries.field)
	s.expected.Store(nil)
	return true
}
