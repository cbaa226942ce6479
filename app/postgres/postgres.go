// Package postgres is a proxy for a PostgreSQL server. It reports each statement of its clients.
//
// It only forwards its released names to internal/pgwire, which has their documentation.
package postgres

import "lockchaos/internal/pgwire"

// The proxy, and what it reports.
type (
	Config    = pgwire.Config
	Proxy     = pgwire.Proxy
	Session   = pgwire.Session
	Reader    = pgwire.Reader
	Statement = pgwire.Statement
	Kind      = pgwire.Kind
	Outcome   = pgwire.Outcome
)

// The kinds of statements.
const (
	Read     = pgwire.Read
	Write    = pgwire.Write
	Lock     = pgwire.Lock
	Begin    = pgwire.Begin
	Commit   = pgwire.Commit
	Rollback = pgwire.Rollback
	Other    = pgwire.Other
)

// NoReply is the error of a statement whose connection ended before the reply.
const NoReply = pgwire.NoReply

// Open starts a proxy. The proxy connects to the server only when a client connects.
func Open(config Config) (*Proxy, error) { return pgwire.Open(config) }

// MessageSize returns the size of the first message in b, or 0 if it is not complete.
func MessageSize(b []byte) (int, error) { return pgwire.MessageSize(b) }
