package app

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/text/lazy"
)

// A lane is a lab with the starting state. Rounds in different lanes run side by side, each on its own
// private servers.

const (
	maxLanes = 4
	// slowRound is the duration of a round from which further lanes save more time than their start takes.
	slowRound = 2 * time.Second
)

// addLanes opens further lanes, unless the rounds may share anything. first is a serial round whose
// system calls were seen. A lane that cannot be opened only costs time.
func (c *contest) addLanes(ctx context.Context, first *round) {
	s := first.lab.servers
	sharesServers := len(s.Redis)+len(s.Listen)+len(s.Through)+len(s.Postgres)+len(s.ListenPostgres) > 0 || c.serverCount() == 1
	if sharesServers || c.Reset != "" || !first.keptToItself() || first.End.Ended.Sub(first.began) < slowRound {
		return
	}
	for len(c.lanes) < min(runtime.GOMAXPROCS(0), maxLanes) {
		lab, err := Open(ctx, first.lab.machine, s)
		if err != nil {
			return
		}
		c.closers = append(c.closers, lab.Close)
		lane, err := c.lanes[0].copyTo(ctx, lab)
		if err != nil {
			return
		}
		c.lanes = append(c.lanes, lane)
	}
}

// task plays one round in a lane.
type task func(lane *snapshot) (*round, error)

// together plays rounds side by side, as far as there are lanes. If one fails, the command may share
// something after all. All rounds then run again, one at a time.
func (c *contest) together(tasks ...task) ([]*round, error) {
	rounds := make([]*round, len(tasks))
	if len(tasks) > 1 && len(tasks) <= len(c.lanes) {
		err := concurrent.Each(c.lanes[:len(tasks)], func(lane *snapshot) (err error) {
			i := slices.Index(c.lanes, lane)
			rounds[i], err = tasks[i](lane)
			return err
		})
		if err == nil && !slices.ContainsFunc(rounds, (*round).wentAstray) {
			return rounds, nil
		}
		c.lanes = c.lanes[:1]
	}
	for i, play := range tasks {
		var err error
		if rounds[i], err = play(c.lanes[0]); err != nil {
			return nil, err
		}
	}
	return rounds, nil
}

// wentAstray reports whether the first copy has missed its stop, or a copy has run out of time.
func (r *round) wentAstray() bool {
	return r.gate.target != nil || r.gate.breakAt != nil && !r.Stopped || r.results[0].stopped+r.results[1].stopped > 0
}

// unfit matches the parts of a dump that another private server must not get: the login of the first
// server, and the database template0, which private servers lack.
var unfit = lazy.Compile(`(?m)^(?:CREATE ROLE postgres;|ALTER ROLE postgres WITH .*|(CREATE DATABASE .*) TEMPLATE = template0)`)

// copyTo gives the private servers of another lab the same starting state.
func (s *snapshot) copyTo(ctx context.Context, lab *Lab) (*snapshot, error) {
	if err := s.restore(ctx); err != nil {
		return nil, err
	}
	if from := s.lab.database; from != nil {
		if lab.database == nil {
			return nil, lab.PostgresError
		}
		dump, err := from.tool(ctx, nil, "pg_dumpall", "--exclude-database="+snapshotPrefix+"*")
		if err != nil {
			return nil, err
		}
		script := append([]byte("DROP DATABASE app;\n"), unfit.ReplaceAll(dump, []byte("$1"))...)
		if _, err := lab.database.tool(ctx, script, "psql", "--no-psqlrc", "--set=ON_ERROR_STOP=1", "template1"); err != nil {
			return nil, err
		}
		lab.database.writers.Store(from.knownWriters())
	}
	lane, err := lab.prepare(ctx, Command{}, Start{})
	if err != nil {
		return nil, err
	}
	for _, k := range s.keys {
		k.server = lab.redis[0]
		lane.keys = append(lane.keys, k)
	}
	return lane, nil
}

// tool runs a client program of the private PostgreSQL, and returns its output.
func (db *databaseFront) tool(ctx context.Context, input []byte, name string, args ...string) ([]byte, error) {
	dir := ""
	if err := db.in(ctx, "template1", func(conn *pgx.Conn) error {
		return conn.QueryRow(ctx, "SELECT setting FROM pg_config WHERE name = 'BINDIR'").Scan(&dir)
	}); err != nil {
		return nil, err
	}
	runtime.LockOSThread() // the child ends with the thread that has started it
	defer runtime.UnlockOSThread()
	cmd := exec.CommandContext(ctx, filepath.Join(dir, name), args...)
	cmd.Env = append(db.environment(os.Environ()), "PGHOST="+db.url.Hostname(), "PGPORT="+db.url.Port())
	cmd.Stdin, cmd.SysProcAttr = bytes.NewReader(input), subprocess.Attributes()
	return cmd.Output()
}
