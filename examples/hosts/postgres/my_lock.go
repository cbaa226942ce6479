//go:build ignore

// This program is a lock in a row of PostgreSQL, with a lease. To test your own, let open call it.
// For WithLock(ctx, name, work), see hostkit_block.go.
package main

import (
	"crypto/rand"
	"database/sql"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
)

const (
	table = `CREATE TABLE IF NOT EXISTS locks (name text PRIMARY KEY, owner text NOT NULL, until timestamptz NOT NULL)`
	// All times come from the server, so the clocks and zones of the clients do not matter.
	acquire = `INSERT INTO locks VALUES ($1, $2, clock_timestamp() + $3 * interval '1 ms')
ON CONFLICT (name) DO UPDATE SET owner = excluded.owner, until = excluded.until WHERE locks.until <= clock_timestamp()`
	extend  = `UPDATE locks SET until = clock_timestamp() + $3 * interval '1 ms' WHERE name = $1 AND owner = $2 AND until > clock_timestamp()`
	release = `DELETE FROM locks WHERE name = $1 AND owner = $2`
)

// lease is one owner's claim to a row. Its methods return ErrNo if the lock is busy or lost.
type lease struct {
	db          *sql.DB
	name, owner string
	ttl         time.Duration
}

func (l lease) acquire() error { return l.begin(acquire) }

func (l lease) extend() error { return l.begin(extend) }

func (l lease) release() error { return l.changeRow(release, l.name, l.owner) }

// begin starts the time of the lease. It counts from the request, because the reply may come late.
func (l lease) begin(statement string) error {
	asked := time.Now()
	if err := l.changeRow(statement, l.name, l.owner, l.ttl.Milliseconds()); err != nil {
		return err
	}
	if time.Since(asked) >= l.ttl {
		return ErrTooLate
	}
	return nil
}

func (l lease) changeRow(statement string, values ...any) error {
	result, err := l.db.Exec(statement, values...)
	if err != nil {
		return err
	}
	rows, err := result.RowsAffected()
	if err == nil && rows == 0 {
		return ErrNo
	}
	return err
}

// open connects the lock to chaos.
func open(init Init) (Acquire, error) {
	db, err := sql.Open("pgx", init.PostgresURL())
	if err != nil {
		return nil, err
	}
	if _, err := db.Exec(table); err != nil {
		return nil, err
	}
	return func(name string, ask Ask) (*Grant, error) {
		l := lease{db: db, name: name, owner: rand.Text(), ttl: ask.TTL}
		if err := l.acquire(); err != nil {
			return nil, err
		}
		return &Grant{Extend: l.extend, Release: l.release}, nil
	}, nil
}

func main() { Serve(nil, open) }
