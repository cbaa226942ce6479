// Package postgres adds the clients of the lock systems on PostgreSQL: advisory locks, as programs
// use them with pgx.
package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"lockchaos/internal/client/locks"
)

func init() {
	locks.Clients["postgres"] = func(c locks.Settings) (locks.Locker, error) { return &locker{Settings: c, conns: 1}, nil }
	locks.Clients["postgres-transaction"] = func(c locks.Settings) (locks.Locker, error) {
		return &locker{Settings: c, conns: 1, transaction: true}, nil
	}
	locks.Clients["postgres-pool"] = func(c locks.Settings) (locks.Locker, error) { return &locker{Settings: c, conns: 2}, nil }
}

// locker uses its connections in turn.
type locker struct {
	locks.Settings
	conns       int
	transaction bool // the lock belongs to a transaction, not to a session

	mu   sync.Mutex // held during each call, because a connection of pgx serves only one thread at a time
	open []*pgx.Conn
	next int
}

// conn returns the next connection. A connection that is closed is replaced.
func (l *locker) conn(ctx context.Context) (*pgx.Conn, error) {
	l.next = (l.next + 1) % l.conns
	if len(l.open) < l.conns {
		l.open = append(l.open, nil)
		l.next = len(l.open) - 1
	}
	if c := l.open[l.next]; c != nil && !c.IsClosed() {
		return c, nil
	}
	c, err := l.connect(ctx)
	l.open[l.next] = c
	return c, err
}

// connect opens a connection to the first server that accepts writes.
func (l *locker) connect(ctx context.Context) (*pgx.Conn, error) {
	url := fmt.Sprintf("postgres://postgres:%s@%s/template1?sslmode=disable", l.Password, strings.Join(l.Nodes, ","))
	if len(l.Nodes) > 1 {
		url += "&target_session_attrs=read-write"
	}
	if seconds := int(l.Options.KeepAlive.D().Seconds()); seconds > 0 {
		// tcp_user_timeout also covers a reply that was never acknowledged.
		url += fmt.Sprintf("&tcp_keepalives_idle=1&tcp_keepalives_interval=1&tcp_keepalives_count=%d&tcp_user_timeout=%d", seconds-1, 1000*seconds)
	}
	config, err := pgx.ParseConfig(url)
	if err != nil {
		return nil, err
	}
	config.ConnectTimeout = l.Options.RequestTimeout.D() // for each server
	if len(l.Nodes) > 1 {                                // without a limit, a silent primary would hide its successor
		config.ConnectTimeout = cmp.Or(config.ConnectTimeout, 2*time.Second)
	}
	return pgx.ConnectConfig(ctx, config)
}

// query runs a query about the lock. It returns whether the lock was taken or released, and the id
// of the server process.
func (l *locker) query(ctx context.Context, c *pgx.Conn, function string) (ok bool, process int, err error) {
	err = c.QueryRow(ctx, "SELECT "+function+"(hashtextextended($1, 0)), pg_backend_pid()", l.Name).Scan(&ok, &process)
	return ok, process, err
}

// Acquire tries once.
func (l *locker) Acquire(ctx context.Context) (*locks.Grant, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	c, err := l.conn(ctx)
	if err != nil {
		return nil, locks.Unavailable(err)
	}
	ctx, cancel := l.Options.ForRequest(ctx)
	defer cancel()
	take := "pg_try_advisory_lock"
	if l.transaction {
		take = "pg_try_advisory_xact_lock"
		if _, err := c.Exec(ctx, "BEGIN"); err != nil {
			return nil, locks.Unavailable(err)
		}
	}
	ok, process, err := l.query(ctx, c, take)
	if (err != nil || !ok) && l.transaction {
		_, _ = c.Exec(ctx, "ROLLBACK") // if this fails, the connection is broken, which also ends the transaction
	}
	switch {
	case err != nil:
		return nil, locks.Unavailable(err)
	case !ok:
		return nil, &locks.Error{Kind: locks.ErrRefused, Definite: true}
	}
	extend := func(ctx context.Context) (time.Time, error) { // there is no lease: the lock lasts as long as its connection
		l.mu.Lock()
		defer l.mu.Unlock()
		ctx, cancel := l.Options.ForRequest(ctx)
		defer cancel()
		if err := c.Ping(ctx); err != nil {
			return time.Time{}, &locks.Error{Kind: locks.ErrLost, Cause: err}
		}
		return time.Time{}, nil
	}
	g := locks.NewGrant(time.Time{}, extend, func(ctx context.Context) error { return l.release(ctx, c) })
	g.Owner = fmt.Sprint(process)
	return g, nil
}

func (l *locker) release(ctx context.Context, c *pgx.Conn) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	ctx, cancel := l.Options.ForRequest(ctx)
	defer cancel()
	if l.transaction {
		_, err := c.Exec(ctx, "COMMIT")
		return locks.Unavailable(err)
	}
	if l.conns > 1 { // a pool may return another connection, which does not hold the lock
		var err error
		if c, err = l.conn(ctx); err != nil {
			return locks.Unavailable(err)
		}
	}
	ok, _, err := l.query(ctx, c, "pg_advisory_unlock")
	switch {
	case err != nil:
		return locks.Unavailable(err)
	case !ok:
		return &locks.Error{Kind: locks.ErrLost, Definite: true, Cause: errors.New("this connection does not hold the lock")}
	}
	return nil
}
