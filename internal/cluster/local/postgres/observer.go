package postgres

import (
	"context"
	"fmt"
	"strconv"

	"github.com/jackc/pgx/v5"

	"lockchaos/internal/cluster/local/polling"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/history"
)

// observer records an advisory lock by polling, because PostgreSQL does not report its changes.
type observer struct {
	polling.Loop
	service.Target

	conn  *pgx.Conn
	start int  // the number of the server's start
	seen  bool // a query succeeded on conn
	owner int  // pid of the backend that has the lock, or 0
	after int64
}

// Open begins the record with the current owner of the lock.
func (o *observer) Open(ctx context.Context) error {
	if err := o.look(ctx); err != nil {
		return fmt.Errorf("node %s: %w", o.Node, err)
	}
	o.Start(o.look)
	return nil
}

func (o *observer) Close() {
	o.Loop.Close()
	if o.conn != nil {
		ctx, cancel := context.WithTimeout(context.Background(), polling.LookLimit)
		defer cancel()
		_ = o.conn.Close(ctx)
	}
}

func (o *observer) look(ctx context.Context) error {
	before, _ := o.Rec.Last()
	if o.conn == nil || o.conn.IsClosed() {
		conn, err := connect(ctx, o.Addr, o.Login)
		if err != nil {
			return err
		}
		o.conn, o.seen, o.start = conn, false, o.start+1
	}
	var owner int
	var lives bool
	err := o.conn.QueryRow(ctx, `SELECT coalesce((SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND granted LIMIT 1), 0),
		EXISTS (SELECT FROM pg_stat_activity WHERE pid = $1)`, o.owner).Scan(&owner, &lives)
	if err != nil {
		return err
	}
	defer func() { o.owner, o.seen, o.after = owner, true, before }()
	switch {
	case !o.seen:
		o.record(history.ChangeFound, owner)
	case owner == o.owner:
	default:
		if o.owner != 0 && lives {
			o.record(history.ChangeDelete, o.owner)
		} else if o.owner != 0 {
			o.record(history.ChangeExpire, o.owner)
		}
		if owner != 0 {
			o.record(history.ChangeSet, owner)
		}
	}
	return nil
}

func (o *observer) record(how string, pid int) {
	owner := ""
	if pid != 0 {
		owner = strconv.Itoa(pid)
	}
	o.Record(owner, "", history.Change{How: how, After: o.after, Session: true, Start: o.start})
}
