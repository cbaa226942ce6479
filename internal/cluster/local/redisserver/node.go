// Package redisserver runs the Redis servers and Sentinels of a run. It starts them, kills them,
// slows them down, limits their memory, and cuts their files as a power loss would.
package redisserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/clock"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/redisserver/observer"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/protocol/resp"
)

// Service is Redis: independent servers, or a master with replicas and Sentinels.
var Service = service.Service{
	Kind: cluster.KindRedis, Name: "Redis",
	For: "all runs on real servers, also for Sentinels; valkey-server works, too", Install: "apt-get install redis-server",
	Find: func() string { path, _ := Find(); return path },
	New:  newNode, Probe: probe, Commands: true, Join: join, Observe: observe, PerNode: true,
}

func probe(ctx context.Context, login wire.Login, from, addr string) error {
	return login.Ping(ctx, from, addr)
}

func observe(t service.Target) service.Observer {
	if n, ok := t.Find(t.Node).Server.(*Node); ok && n.Clock != nil {
		return observer.New(t, n.Clock.Now)
	}
	return observer.New(t, time.Now)
}

// ErrNoRedis means that redis-server is not installed.
var ErrNoRedis = errors.New("redis-server is not installed: install it (make deps in a clone of lockchaos, on macOS brew install redis), " +
	"set its path in " + Variable + ", or use --on sim, which needs no server")

// Variable names the environment variable with the path of redis-server. It has priority over PATH.
const Variable = "LOCKCHAOS_REDIS_SERVER"

// Find returns the path of redis-server, or else of valkey-server.
func Find() (string, error) {
	if path := os.Getenv(Variable); path != "" {
		found, err := exec.LookPath(path)
		if err != nil {
			return "", &process.SettingError{Err: fmt.Errorf("%w (%s is set to %q: %w)", ErrNoRedis, Variable, path, err)}
		}
		return found, nil
	}
	found, err := exec.LookPath("redis-server")
	if err != nil {
		if valkey, err := exec.LookPath("valkey-server"); err == nil {
			return valkey, nil
		}
		return "", ErrNoRedis
	}
	return found, nil
}

// Node is one redis-server. With cluster.PersistNone, it restarts without its data.
type Node struct {
	process.Server
	group   *service.Group
	spec    *service.Node
	program string
	dir     string
	persist string
	tlsArgs []string // see closeBus

	Clock     *clock.Clock  // nil without libfaketime; a jump then shifts the TTLs
	clockLock chan struct{} // a semaphore, held while the clock is set

	// Mu guards these fields.
	runID  string    // empty before the first start
	Synced Synced    // set by Sync
	slow   *Slowness // nil if the node is not slowed down
}

var (
	_ service.Disk  = (*Node)(nil)
	_ service.Clock = (*Node)(nil)
	_ service.Speed = (*Node)(nil)
)

func newNode(g *service.Group, name string) (service.Server, error) {
	program, err := Find()
	if err != nil {
		return nil, err
	}
	if g.Find(name).Announced.IsValid() && before7(program) {
		return nil, ErrNoPeers
	}
	n := &Node{group: g, spec: g.Find(name), program: program, dir: g.DirOf(name), clockLock: make(chan struct{}, 1)}
	n.persist = cmp.Or(n.spec.Persistence, cluster.PersistNone)
	n.Server = g.Process(name, n.command, nil)
	n.Ready = n.ready
	if err := n.closeBus(); err != nil {
		return nil, err
	}
	if n.spec.Clock && g.Clocks.Lib != "" {
		n.Clock = clock.New(g.Clocks, filepath.Join(n.dir, clock.File))
	}
	return n, os.MkdirAll(n.dir, 0o700)
}

func (n *Node) command(int) *exec.Cmd {
	cmd := exec.Command(n.program, n.args()...)
	cmd.Dir = n.dir
	if n.runID == "" && cmd.Err == nil {
		cmd.Err = n.configure()
	}
	if n.Clock != nil && cmd.Err == nil {
		cmd.Env, cmd.Err = n.Clock.Prepare(os.Environ())
	}
	return cmd
}

func (n *Node) args() []string {
	if n.spec.Role == cluster.RoleSentinel {
		return []string{n.configFile(), "--sentinel"}
	}
	files := []string{"--save", "", "--appendonly", "yes", "--appendfsync", n.persist}
	switch n.persist {
	case cluster.PersistNone:
		files = []string{"--save", "", "--appendonly", "no", "--appendfsync", "no"}
	case cluster.PersistSnapshots:
		files = nil // the defaults of the server
	}
	var debug []string // for DEBUG SLEEP: see Slowness; older servers always allow it
	if !before7(n.program) {
		debug = []string{"--enable-debug-command", "local"}
	}
	return append(slices.Concat([]string{n.configFile()}, n.peerArgs(), n.shardArgs(), n.tlsArgs, debug, files),
		"--bind", "127.0.0.1", "--port", strconv.Itoa(n.Port.Number), "--protected-mode", "yes",
		"--dir", n.dir,
		"--databases", strconv.Itoa(max(1, n.spec.Databases)), "--daemonize", "no", "--loglevel", "notice", "--logfile", "",
		// A process title would overwrite the environment, which contains the Mark.
		"--set-proc-title", "no",
	)
}

// ready waits until the server answers. Then it sets up the clock and the timers.
func (n *Node) ready(ctx context.Context, _ *process.Server) error {
	err := n.Await(ctx, n.identify)
	if n.Clock != nil {
		defer clock.RemoveShared(n.Proc.Pid)
		go n.endHungForks(n.Proc)
	}
	if err == nil && n.Clock != nil {
		err = n.Clock.Calibrate(ctx, n.group.Login, n.Port.Addr())
	}
	if err != nil {
		return err
	}
	return n.tune(ctx)
}

// identify reads the run id. It checks the process id, because another server might listen on the
// port.
func (n *Node) identify(ctx context.Context, _, addr string) error {
	c, err := wire.Connect(ctx, n.group.Login, addr)
	if err != nil {
		return err
	}
	defer c.Close()
	text, err := c.Client.Info(ctx, "server").Result()
	if err := cmp.Or(err, c.Client.Ping(ctx).Err()); err != nil { // PING fails while the server loads its files, and INFO does not
		return err
	}
	info := resp.Info(text)
	if info["process_id"] != strconv.Itoa(n.Proc.Pid) {
		return fmt.Errorf("%w: another server answers at %s (pid %s)", process.ErrPortTaken, addr, info["process_id"])
	}
	n.runID = info["run_id"]
	return nil
}

// RunID returns the run id that a node got at its last start, or "" if it is no Redis server.
func RunID(of *service.Node) (id string) {
	if of.Forwarder != nil {
		return of.Forwarder.Server.RunID()
	}
	if n, ok := of.Server.(*Node); ok {
		id, _ = n.Control(func() (string, error) { return n.runID, nil })
	}
	return id
}

func (n *Node) Close() error {
	defer n.endSlowness()
	defer n.swapSynced(Synced{}).close()
	return n.Server.Close()
}

// Restart proves the new start with the run id.
func (n *Node) Restart(ctx context.Context) (string, error) {
	old := RunID(n.spec)
	if _, err := n.Server.Restart(ctx); err != nil {
		return "", err
	}
	return n.Control(func() (string, error) {
		if n.runID == old {
			return "", fmt.Errorf("node %s: after the start its run id is still %s", n.Name, old)
		}
		return fmt.Sprintf("run id %.8s… → %.8s… (pid %d)", old, n.runID, n.Proc.Pid), nil
	})
}

// Empty removes the append-only files and the snapshot of a crashed node. A replica has a snapshot from its last
// full sync, also without persistence.
func (n *Node) Empty() (string, error) {
	return n.Control(func() (string, error) {
		var err error
		for _, name := range []string{"appendonlydir", "appendonly.aof", "dump.rdb"} {
			err = errors.Join(err, os.RemoveAll(filepath.Join(n.dir, name)))
		}
		return "its data files were removed", err
	})
}

// halted reports whether the process of the node is stopped, as after a pause.
func (n *Node) halted() bool {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	st, err := process.StatOf(n.Proc.Pid)
	return err == nil && st.State == "T"
}
