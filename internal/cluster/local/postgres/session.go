package postgres

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/protocol/pglogin"
)

// This file talks to a server as its operator would, without a link.

// ownName is the application_name of the sessions of this program.
const ownName = "lockchaos"

func connect(ctx context.Context, addr string, login wire.Login) (*pgx.Conn, error) {
	return pgx.Connect(ctx, pglogin.URL(addr, string(login))+"&application_name="+ownName)
}

// query reads one value, in a new session.
func (n *Node) query(ctx context.Context, sql string, into any) error {
	addr, err := n.Addr()
	if err != nil {
		return err
	}
	conn, err := connect(ctx, addr, n.login)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	return conn.QueryRow(ctx, sql).Scan(into)
}

// await repeats a query until it returns true.
func (n *Node) await(ctx context.Context, sql string) error {
	var last error
	err := process.PollEvery(ctx, 10*time.Millisecond, func() (ok bool, _ error) {
		last = n.query(ctx, sql, &ok)
		return ok, nil
	})
	return errors.Join(err, last)
}

// configure adds a setting, and lets a running server read it.
func (n *Node) configure(setting string) error {
	_, err := n.Control(func() (string, error) {
		file, err := os.OpenFile(filepath.Join(n.Dir, "postgresql.auto.conf"), os.O_APPEND|os.O_WRONLY, 0)
		if err != nil {
			return "", err
		}
		_, err = file.WriteString(setting + "\n")
		err = errors.Join(err, file.Close())
		if n.Proc.Exit() == "" {
			err = errors.Join(err, syscall.Kill(n.Proc.Pid, syscall.SIGHUP))
		}
		return "", err
	})
	return err
}

func (n *Node) hasEnded() bool {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	return n.Proc.Exit() != ""
}

// Sync implements service.Disk.
func (n *Node) Sync(context.Context) (string, error) {
	return "advisory locks are never written to disk", nil
}

// CutPower implements service.Disk.
func (n *Node) CutPower(ctx context.Context) (string, error) {
	proof, err := n.Crash(ctx)
	return proof + ", nothing was cut: advisory locks are never written to disk", err
}

// JumpClock implements service.Clock.
func (n *Node) JumpClock(ctx context.Context, by time.Duration) (string, error) {
	return n.wall.Jump(ctx, n, by)
}

// SetClockRate implements service.Clock.
func (n *Node) SetClockRate(context.Context, float64) (string, error) {
	return "", errors.ErrUnsupported
}

// Family implements wallclock.Server.
func (n *Node) Family() ([]int, error) {
	pids, err := process.ChildrenOf(n.Proc.Pid)
	return append(pids, n.Proc.Pid), err
}

// Time implements wallclock.Server.
func (n *Node) Time(ctx context.Context) (shown time.Time, step time.Duration, err error) {
	err = n.query(ctx, "SELECT clock_timestamp()", &shown)
	return shown, time.Microsecond, err
}
