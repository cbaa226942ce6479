// Package postgres runs the PostgreSQL servers of a run. It starts them from a template, probes,
// stops, kills and restarts them, and removes what they leave behind.
package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/cluster/local/wallclock"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/protocol/pglogin"
)

// Node is one PostgreSQL server. Its port, its data directory and its log outlive the process.
type Node struct {
	name     string
	Dir      string
	Log      string
	login    wire.Login
	template *Template
	spawn    *process.Spawner
	standby  bool
	wall     wallclock.Clock

	mu   sync.Mutex // allows only one control call at a time
	Port *process.Port
	Proc *process.Process // the postmaster; nil before the first start
}

// Service is one PostgreSQL server. Each node begins with a copy of the template.
func Service(from *Template) service.Service {
	return service.Service{
		Kind: cluster.KindPostgres, Name: "PostgreSQL",
		For: "scenarios with resource: postgres, on real servers", Install: "apt-get install postgresql",
		Find: func() string {
			dir, err := Find()
			if err != nil {
				return ""
			}
			return filepath.Join(dir, "postgres")
		},
		New: func(g *service.Group, node string) (service.Server, error) {
			standby := g.Find(node).Role == cluster.RoleReplica
			return &Node{name: node, Dir: g.DirOf(node), Log: g.LogOf(node), login: g.Login, template: from, spawn: g.Spawn, standby: standby}, nil
		},
		Join: join, PerNode: true,
		Probe:   func(ctx context.Context, _ wire.Login, from, addr string) error { return AskForTLS(ctx, from, addr) },
		Observe: func(t service.Target) service.Observer { return &observer{Target: t} },
	}
}

// control calls f. Only one control call of a node runs at a time.
func (n *Node) control(f func() (string, error)) (string, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.Port == nil {
		return "", fmt.Errorf("node %s: the cluster is closed", n.name)
	}
	return f()
}

// Open starts the node for the first time, on a free port. The first node of a machine needs
// initdb, which takes a second. Each later node starts in about 150 ms, mostly for the copy of the
// template (BenchmarkPostgres).
func (n *Node) Open(ctx context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	t, err := n.template.Get(ctx)
	if err == nil {
		err = LetUserEnter(t.User, filepath.Dir(n.Dir))
	}
	if err == nil {
		err = t.Copy(n.Dir)
	}
	if err == nil && n.standby {
		signal := filepath.Join(n.Dir, "standby.signal")
		err = errors.Join(os.WriteFile(signal, nil, 0o600), chown(signal, t.User))
	}
	if err != nil {
		return fmt.Errorf("node %s: %w", n.name, err)
	}
	for range process.PortAttempts {
		if n.Port, err = process.ReservePort(0); err != nil {
			return fmt.Errorf("node %s: %w", n.name, err)
		}
		if err = n.start(ctx); err == nil || !errors.Is(err, process.ErrPortTaken) {
			break
		}
		n.Port.Free()
		n.Port = nil
	}
	if err == nil && !n.standby {
		err = n.changePassword(ctx)
	}
	return err
}

// changePassword replaces the password of the template, which all copies share.
func (n *Node) changePassword(ctx context.Context) error {
	conn, err := pgx.Connect(ctx, pglogin.URL(n.Port.Addr(), string(n.template.password)))
	if err == nil {
		_, err = conn.Exec(ctx, wire.SetPassword(n.login))
		err = errors.Join(err, conn.Close(ctx))
	}
	if err != nil {
		return fmt.Errorf("node %s: cannot set its password: %w", n.name, err)
	}
	return nil
}

// errBusy means that the previous server still uses the data directory.
var errBusy = errors.New("the data directory is in use")

// start starts the server on the node's port and waits until it is ready. mu must be held.
func (n *Node) start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, process.ReadyTimeout)
	defer cancel()
	return process.Poll(ctx, func() (bool, error) {
		err := n.startOnce(ctx)
		if errors.Is(err, errBusy) && ctx.Err() == nil {
			return false, nil
		}
		return err == nil, err
	})
}

func (n *Node) startOnce(ctx context.Context) error {
	out, from, err := process.OpenLog(n.Log)
	if err != nil {
		return fmt.Errorf("node %s: cannot open its log: %w", n.name, err)
	}
	defer out.Close() // the child has its own file descriptor
	args := append([]string{"-D", n.Dir, "-c", "listen_addresses=127.0.0.1", "-c", "port=" + strconv.Itoa(n.Port.Number)}, pgSettings...)
	cmd := n.template.Command("postgres", args...)
	cmd.Stdout, cmd.Stderr = out, out
	p, err := n.spawn.Spawn("postgres "+n.name, cmd)
	if err != nil {
		return err
	}
	n.Proc = p
	if err := n.awaitReady(ctx); err != nil {
		err = errors.Join(err, n.end())
		log := process.LogSince(n.Log, from)
		switch {
		case strings.Contains(log, "Address already in use"):
			err = fmt.Errorf("%w: %s", process.ErrPortTaken, n.Port.Addr())
		case strings.Contains(log, "pre-existing shared memory block") || strings.Contains(log, `lock file "postmaster.pid"`):
			err = fmt.Errorf("%w: %s", errBusy, n.Dir)
		}
		return fmt.Errorf("node %s: PostgreSQL is not ready: %w; the last lines of %s:\n%s", n.name, err, n.Log, process.LastLines(log))
	}
	return nil
}

// awaitReady waits until postmaster.pid says that this process is ready.
func (n *Node) awaitReady(ctx context.Context) error {
	return process.Poll(ctx, func() (bool, error) {
		if end := n.Proc.Exit(); end != "" {
			return false, fmt.Errorf("%w (%s)", process.ErrEnded, end)
		}
		f := ReadPostmaster(n.Dir)
		return f.pid == n.Proc.Pid && f.ready, nil
	})
}

// postmaster is the content of a server's file postmaster.pid.
type postmaster struct {
	pid   int
	key   int32 // the key of the shared memory, by which the server recognises its children
	Shmid int   // the id of the shared memory; -1 if there is none
	ready bool
}

// ReadPostmaster reads postmaster.pid in a data directory.
func ReadPostmaster(dir string) postmaster {
	f := postmaster{Shmid: -1}
	b, err := os.ReadFile(filepath.Join(dir, postmasterFile))
	if err != nil {
		return f
	}
	lines := strings.Split(string(b), "\n")
	f.pid, _ = strconv.Atoi(strings.TrimSpace(lines[0])) // the file is incomplete while the server writes it; the pid is 0 then
	if len(lines) > 6 {
		if w := strings.Fields(lines[6]); len(w) == 2 {
			key, kerr := strconv.ParseUint(w[0], 10, 64) // PostgreSQL prints a negative key as a large positive number
			id, ierr := strconv.Atoi(w[1])
			if kerr == nil && ierr == nil {
				f.key, f.Shmid = int32(key), id
			}
		}
	}
	f.ready = len(lines) > 7 && strings.TrimSpace(lines[7]) == "ready"
	return f
}

const postmasterFile = "postmaster.pid"
