//go:build ignore

// This program is a lock in a row of PostgreSQL, with a lease. To test your own, replace the table and the statements.
package main

import (
	"crypto/rand"
	"database/sql"
	"fmt"
	"strings"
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

func main() { Serve(nil, open) }

func open(init Init) (Acquire, error) {
	url := fmt.Sprintf("postgres://postgres:%s@%s/template1?sslmode=disable&target_session_attrs=read-write", init.Password, strings.Join(init.Nodes, ","))
	db, err := sql.Open("pgx", url)
	if err != nil {
		return nil, err
	}
	_, err = db.Exec(table)
	return func(name string, ask Ask) (*Grant, error) {
		owner := rand.Text()
		lease := func(statement string) error {
			end := time.Now().Add(ask.TTL)
			err := changeRow(db, statement, name, owner, ask.TTL.Milliseconds())
			if err == nil && !time.Now().Before(end) { // the reply has come after the lease
				return ErrTooLate
			}
			return err
		}
		if err := lease(acquire); err != nil {
			return nil, err
		}
		return &Grant{Extend: func() error { return lease(extend) }, Release: func() error { return changeRow(db, release, name, owner) }}, nil
	}, err
}

func changeRow(db *sql.DB, statement string, values ...any) error {
	result, err := db.Exec(statement, values...)
	if err != nil {
		return err
	}
	if rows, err := result.RowsAffected(); rows == 1 || err != nil {
		return err
	}
	return ErrNo
}
