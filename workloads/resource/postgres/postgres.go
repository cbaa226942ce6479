// Package postgres is the resource that the lock protects, in a PostgreSQL database. It is not a
// part of package resource, so that the simulation is built without the PostgreSQL driver.
package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"lockchaos/internal/history"
	"lockchaos/workloads/resource"
	"lockchaos/workloads/workload"
)

// Resource is a resource in PostgreSQL. It returns the same answers and keeps the same ledger as a
// resource in Redis.
type Resource struct {
	form   string
	final  string
	hosts  map[string]*client
	direct *client
}

var _ resource.Resource = (*Resource)(nil)

// New creates the resource of a workload. hosts has the address of the link of each host. direct is
// the address of the server itself. The caller must call Close.
func New(ctx context.Context, w workload.Workload, form string, hosts map[string]string, direct, password string) (*Resource, error) {
	f, err := resource.Find(w, form, w.Postgres, "PostgreSQL")
	if err != nil {
		return nil, err
	}
	r := &Resource{form: form, final: "SELECT " + w.Postgres.Value, hosts: map[string]*client{}, direct: newClient(direct, password)}
	for name, addr := range hosts {
		r.hosts[name] = newClient(addr, password)
	}
	err = r.direct.with(ctx, func(conn *pgx.Conn) error {
		_, err := conn.PgConn().Exec(ctx, schema(w.Postgres, f)).ReadAll()
		return err
	})
	if err != nil {
		r.Close()
		return nil, fmt.Errorf("resource: create the tables: %w", err)
	}
	return r, nil
}

// Close ends all connections.
func (r *Resource) Close() {
	r.direct.close()
	for _, c := range r.hosts {
		c.close()
	}
}

// Read reads the value; a fence may refuse it.
func (r *Resource) Read(ctx context.Context, a resource.Attempt) workload.Answer {
	return r.do(ctx, history.Read, a)
}

// Write executes the write that the form defines.
func (r *Resource) Write(ctx context.Context, a resource.Attempt) workload.Answer {
	return r.do(ctx, history.Write, a)
}

func (r *Resource) do(ctx context.Context, do history.Do, a resource.Attempt) workload.Answer {
	c, ok := r.hosts[a.Host]
	if !ok {
		return workload.Answer{Result: history.Failed, Text: fmt.Sprintf("host %q has no link to the resource", a.Host)}
	}
	var status, value, version int64
	err := c.with(ctx, func(conn *pgx.Conn) error {
		// One statement is one transaction.
		return conn.QueryRow(ctx, `SELECT status, after, stored FROM attempt($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)`,
			string(do), a.Op, a.Host, a.Grant, []byte(cmp.Or(a.Owner, a.Host)), a.Token, a.Asked, a.Seen, a.TTL.Milliseconds(), cmp.Or(a.Job, a.Op)).
			Scan(&status, &value, &version)
	})
	if err != nil {
		return errorAnswer(err)
	}
	return resource.Answer(r.form, status, value, version)
}

// errorAnswer returns the answer for an operation that ended with an error. The result is Failed
// if the operation was never sent, or if the server answered ERROR and rolled back. In all other
// cases it is Unknown. For example, the server may have committed before it answered FATAL.
func errorAnswer(err error) workload.Answer {
	a := workload.Answer{Result: history.Unknown, Text: err.Error(), Err: err}
	var answer *pgconn.PgError
	switch {
	case errors.Is(err, errNotSent) || pgconn.SafeToRetry(err):
		a.Result = history.Failed
	case errors.As(err, &answer) && answer.SeverityUnlocalized == "ERROR":
		a.Result = history.Failed
	}
	return a
}

// Ledger returns all entries in the order in which they took effect. An entry gets its number while
// its transaction holds the lock on the row of the version.
func (r *Resource) Ledger(ctx context.Context) ([]resource.Entry, error) {
	var all []resource.Entry
	err := r.direct.with(ctx, func(conn *pgx.Conn) error {
		rows, err := conn.Query(ctx, `SELECT op, do_what, host, grant_op, token, passed, before, value FROM ledger ORDER BY number`)
		if err != nil {
			return err
		}
		all, err = pgx.CollectRows(rows, pgx.RowToStructByPos[resource.Entry])
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read the ledger: %w", err)
	}
	return all, nil
}

func (r *Resource) Final(ctx context.Context) (int64, error) {
	var n int64
	err := r.direct.with(ctx, func(conn *pgx.Conn) error {
		return conn.QueryRow(ctx, r.final).Scan(&n)
	})
	if err != nil {
		return 0, fmt.Errorf("read the value: %w", err)
	}
	return n, nil
}
