//go:build ignore

// A correct leader election in a row of PostgreSQL. To test yours, change main at the end.
package main

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"sync/atomic"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
)

const (
	table = `CREATE TABLE IF NOT EXISTS leaders (name text PRIMARY KEY, leader text NOT NULL, epoch bigint NOT NULL, until timestamptz NOT NULL)`
	// Takes a free lease, or renews our own. Returns the epoch of the term, or no row if another candidate leads.
	claim = `INSERT INTO leaders VALUES ($1, $2, 1, now() + $3 * interval '1 ms')
ON CONFLICT (name) DO UPDATE
SET leader = excluded.leader, until = excluded.until, epoch = leaders.epoch + (leaders.until <= now())::int
WHERE leaders.leader = excluded.leader OR leaders.until <= now()
RETURNING epoch`
	// The row stays, so that the next epoch is higher.
	resign = `UPDATE leaders SET until = now() WHERE name = $1 AND leader = $2`
)

// Elector is one candidate.
type Elector struct {
	db       *sql.DB
	name, id string
	ttl      time.Duration
	term     atomic.Pointer[term] // nil for a follower
}

type term struct {
	epoch int64
	end   time.Time
}

// Epoch returns 0 for a follower. Send it with each effect, so that its store can refuse an earlier leader.
// The term ends by our own clock, even while a renewal hangs.
func (e *Elector) Epoch() int64 {
	t := e.term.Load()
	if t == nil || time.Now().After(t.end) {
		return 0
	}
	return t.epoch
}

// IsLeader does not ask the server.
func (e *Elector) IsLeader() bool { return e.Epoch() != 0 }

// Run campaigns until the context ends, and then resigns.
func (e *Elector) Run(ctx context.Context) {
	defer e.resign()
	for {
		e.claim()
		select {
		case <-ctx.Done():
			return
		case <-time.After(e.ttl / 3):
		}
	}
}

func (e *Elector) claim() {
	sent := time.Now() // the reply may come late
	// A stop does not cancel the claim, because it could then win after the resignation.
	ctx, cancel := context.WithTimeout(context.Background(), e.ttl)
	defer cancel()
	var epoch int64
	err := e.db.QueryRowContext(ctx, claim, e.name, e.id, e.ttl.Milliseconds()).Scan(&epoch)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		e.term.Store(nil)
	case err != nil:
		log.Printf("cannot claim the lease: %v", err)
	default:
		e.term.Store(&term{epoch: epoch, end: sent.Add(e.ttl)})
	}
}

func (e *Elector) resign() {
	e.term.Store(nil)
	ctx, cancel := context.WithTimeout(context.Background(), e.ttl)
	defer cancel()
	if _, err := e.db.ExecContext(ctx, resign, e.name, e.id); err != nil {
		log.Printf("cannot resign, so the lease must expire: %v", err)
	}
}

func main() {
	ServeElection(func(c Candidate) (Election, error) {
		db, err := sql.Open("pgx", c.PostgresURL())
		if err != nil {
			return Election{}, err
		}
		if _, err := db.Exec(table); err != nil {
			return Election{}, err
		}
		elector := &Elector{db: db, name: c.Name, id: c.ID, ttl: c.TTL()}
		return Election{Run: elector.Run, Leads: elector.IsLeader}, nil
	})
}
