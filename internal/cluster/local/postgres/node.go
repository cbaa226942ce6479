// Package postgres runs the PostgreSQL servers of a run. It starts them from a template, probes,
// stops, kills and restarts them, and removes what they leave behind.
package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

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
	process.Server // its Proc is the postmaster
	Dir            string
	login          wire.Login
	template       *Template
	standby        bool
	wall           wallclock.Clock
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
			spec := g.Find(node)
			n := newNode(g, from, node, spec.Role == cluster.RoleReplica)
			if spec.Standby == "" {
				return n, nil
			}
			return &Replicated{n, newNode(g, from, node+".standby", true), spec.Standby == cluster.Synchronous}, nil
		},
		Join: join, PerNode: true,
		Probe:   func(ctx context.Context, _ wire.Login, from, addr string) error { return AskForTLS(ctx, from, addr) },
		Observe: func(t service.Target) service.Observer { return &observer{Target: t} },
	}
}

func newNode(g *service.Group, from *Template, name string, isStandby bool) *Node {
	n := &Node{Dir: g.DirOf(name), login: g.Login, template: from, standby: isStandby}
	n.Server = g.Process(name, n.command, nil)
	n.Ready, n.Busy = n.ready, busy
	return n
}

// Open starts the node for the first time, on a free port. The first node of a machine needs
// initdb, which takes a second. Each later node starts in about 150 ms, mostly for the copy of the
// template (BenchmarkPostgres).
func (n *Node) Open(ctx context.Context) error {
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
		return fmt.Errorf("node %s: %w", n.Name, err)
	}
	if err := n.Server.Open(ctx); err != nil || n.standby {
		return err
	}
	return n.changePassword(ctx)
}

// changePassword replaces the password of the template, which all copies share.
func (n *Node) changePassword(ctx context.Context) error {
	conn, err := pgx.Connect(ctx, pglogin.URL(n.Port.Addr(), string(n.template.password)))
	if err == nil {
		_, err = conn.Exec(ctx, wire.SetPassword(n.login))
		err = errors.Join(err, conn.Close(ctx))
	}
	if err != nil {
		return fmt.Errorf("node %s: cannot set its password: %w", n.Name, err)
	}
	return nil
}

// busy matches the log of a server whose predecessor still uses the data directory.
var busy = regexp.MustCompile(`pre-existing shared memory block|lock file "postmaster\.pid"`)

func (n *Node) command(port int) *exec.Cmd {
	return n.template.Command("postgres", append([]string{"-D", n.Dir, "-c", "listen_addresses=127.0.0.1", "-c", "port=" + strconv.Itoa(port)}, pgSettings...)...)
}

// ready waits until postmaster.pid says that this process is ready. Otherwise it ends the children, too.
func (n *Node) ready(ctx context.Context, _ *process.Server) error {
	err := n.Await(ctx, func(context.Context, string, string) error {
		if f := ReadPostmaster(n.Dir); f.pid != n.Proc.Pid || !f.ready {
			return errors.New(postmasterFile + " does not say so")
		}
		return nil
	})
	if err != nil {
		return errors.Join(err, n.end())
	}
	return nil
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
