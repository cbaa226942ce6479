// Package postgres is a proxy for a PostgreSQL server. It reports each statement of its clients.
//
// It only keeps the names of earlier releases. internal/pgwire has the code, and documents each name.
package postgres

import (
	"context"
	"crypto/tls"
	"net"

	"github.com/jackc/pgx/v5/pgconn"

	"lockchaos/internal/pgwire"
)

// Kind is the effect of a statement, as far as its text shows.
type Kind string

// The kinds of statements.
const (
	Read     = Kind(pgwire.Read)
	Write    = Kind(pgwire.Write)
	Lock     = Kind(pgwire.Lock)
	Begin    = Kind(pgwire.Begin)
	Commit   = Kind(pgwire.Commit)
	Rollback = Kind(pgwire.Rollback)
	Other    = Kind(pgwire.Other)
)

// Statement is one SQL statement of a client.
type Statement struct {
	Text   string
	Values []string
	Kind   Kind
}

// Outcome is the result of a statement.
type Outcome pgwire.Outcome

// NoReply is the error of a statement whose connection ended before the reply.
const NoReply = pgwire.NoReply

// Session receives the reports of one connection.
type Session interface {
	Send(ctx context.Context, s Statement) func(Outcome)
	Lost(reason error)
	Close()
}

type adapter struct{ Session }

func (a adapter) Send(ctx context.Context, s pgwire.Statement) func(pgwire.Outcome) {
	if done := a.Session.Send(ctx, Statement{s.Text, s.Values, Kind(s.Kind)}); done != nil {
		return func(o pgwire.Outcome) { done(Outcome(o)) }
	}
	return nil
}

// Config has the addresses of a Proxy, and the function that creates its sessions.
type Config struct {
	Server   string
	TLS      *tls.Config
	PlainToo bool
	Settings *pgconn.Config
	Admit    func(client net.Conn) error
	Database func(name string)
	Listen   string
	Connect  func(client net.Addr) Session
}

// Proxy accepts clients on its own port.
type Proxy pgwire.Proxy

// Open starts a proxy. The proxy connects to the server only when a client connects.
func Open(c Config) (*Proxy, error) {
	p, err := pgwire.Open(pgwire.Config{
		Server: c.Server, TLS: c.TLS, PlainToo: c.PlainToo, Settings: c.Settings, Admit: c.Admit, Database: c.Database, Listen: c.Listen,
		Connect: func(client net.Addr) pgwire.Session { return adapter{c.Connect(client)} },
	})
	return (*Proxy)(p), err
}

// Addr returns the address for clients.
func (p *Proxy) Addr() string { return (*pgwire.Proxy)(p).Addr() }

// Close ends all connections, and waits until each session is closed.
func (p *Proxy) Close() error { return (*pgwire.Proxy)(p).Close() }

// Reader finds the statements in the messages of one client.
type Reader pgwire.Reader

// Read returns the statements that a whole message runs.
func (r *Reader) Read(message []byte) (all []Statement, err error) {
	found, err := (*pgwire.Reader)(r).Read(message)
	for _, s := range found {
		all = append(all, Statement{s.Text, s.Values, Kind(s.Kind)})
	}
	return all, err
}

// MessageSize returns the size of the first message in b, or 0 if it is not complete.
func MessageSize(b []byte) (int, error) { return pgwire.MessageSize(b) }
