package links

import (
	"bytes"
	"sync/atomic"
)

// logins follows whether the client of a link logs in to Redis.
type logins struct{ refused, accepted atomic.Bool }

// see takes bytes from the node. Before a login, Redis answers only with errors.
func (l *logins) see(b []byte) {
	switch {
	case len(b) == 0 || l.accepted.Load():
	case b[0] != '-':
		l.accepted.Store(true)
	case bytes.HasPrefix(b, []byte("-NOAUTH")):
		l.refused.Store(true)
	}
}

// LacksLogin reports whether the node has asked for a password, and has served no connection of the link yet.
func (l *Link) LacksLogin() bool { return l.logins.refused.Load() && !l.logins.accepted.Load() }
