// Package redisserver runs the Redis servers and Sentinels of a run. It starts them, kills them,
// slows them down, limits their memory, and cuts their files as a power loss would.
package redisserver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"lockchaos/cluster"
	"lockchaos/cluster/local/clock"
	"lockchaos/cluster/local/process"
	"lockchaos/cluster/local/wire"
)

// ErrNoRedis means that redis-server is not installed.
var ErrNoRedis = errors.New("redis-server is not installed: install it (apt-get install redis-server, on macOS brew install redis), " +
	"set its path in " + Variable + ", or use --on sim, which needs no server")

// Variable names the environment variable with the path of redis-server. It has priority over PATH.
const Variable = "LOCKCHAOS_REDIS_SERVER"

// Find returns the path of redis-server.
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
		return "", fmt.Errorf("%w (%w)", ErrNoRedis, err)
	}
	return found, nil
}

// Node is one redis-server with its port, its directory and its log, which
// outlive the process.
type Node struct {
	Name      string
	Redis     string // the executable
	Dir       string
	Log       string
	Persist   string
	Mark      string // see process.Environment
	Spawn     *process.Spawner
	Reserve   func(int) (*process.Port, error)
	Peering   Peering
	Prefix    string // the prefix of all keys of the run
	Login     wire.Login
	Databases int

	Mu    sync.Mutex // allows only one control call at a time; not held during a query, because the server may be stopped
	Port  *process.Port
	Proc  *process.Process // nil before the first start
	RunID string
	// Settable means that the clock may be set. If there is a Clock, libfaketime sets it. Otherwise
	// the TTLs are shifted instead.
	Settable  bool
	Clock     *clock.Clock
	ClockLock chan struct{} // a semaphore, held while the clock is set

	Synced Synced    // set by SyncNode
	Slow   *Slowness // nil if the node is not slowed down
}

// Open starts the node for the first time, on a port that is free.
func (n *Node) Open(ctx context.Context) error {
	if err := os.MkdirAll(n.Dir, 0o700); err != nil {
		return fmt.Errorf("node %s: cannot make its directory: %w", n.Name, err)
	}
	n.Mu.Lock()
	defer n.Mu.Unlock()
	var err error
	for range process.PortAttempts {
		if n.Port, err = n.Reserve(0); err != nil {
			return fmt.Errorf("node %s: %w", n.Name, err)
		}
		if err = n.configure(); err != nil {
			return err
		}
		if err = n.Start(ctx); err == nil || !errors.Is(err, process.ErrPortTaken) {
			break
		}
		n.Port.Free()
	}
	return err
}

// Start starts the server on the node's port and waits until it answers. Mu must be held.
func (n *Node) Start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, process.ReadyTimeout)
	defer cancel()
	out, from, err := process.OpenLog(n.Log)
	if err != nil {
		return fmt.Errorf("node %s: cannot open its log: %w", n.Name, err)
	}
	defer out.Close() // the child has its own file descriptor
	cmd := exec.Command(n.Redis, n.args()...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.Env = n.Dir, out, out, process.Environment(n.Mark)
	if n.Clock != nil {
		if cmd.Env, err = n.Clock.Prepare(cmd.Env); err != nil {
			return fmt.Errorf("node %s: cannot prepare its clock: %w", n.Name, err)
		}
	}
	p, err := n.Spawn.Spawn("redis-server "+n.Name, cmd)
	if err != nil {
		return err
	}
	n.Proc = p
	if n.Clock != nil {
		defer clock.RemoveShared(p.Pid)
	}
	err = n.awaitReady(ctx)
	if err == nil && n.Clock != nil {
		err = n.Clock.Calibrate(ctx, n.Login, n.Port.Addr())
	}
	if err == nil {
		err = n.tune(ctx)
	}
	if err != nil {
		n.Proc.Kill()
		log := process.LogSince(n.Log, from)
		if strings.Contains(log, "Address already in use") && !errors.Is(err, process.ErrPortTaken) {
			err = fmt.Errorf("%w: %s", process.ErrPortTaken, n.Port.Addr())
		}
		return fmt.Errorf("node %s: redis-server is not ready: %w; the last lines of %s:\n%s",
			n.Name, err, n.Log, process.LastLines(log))
	}
	return nil
}

func (n *Node) args() []string {
	if n.Peering.Role == cluster.RoleSentinel {
		return []string{n.configFile(), "--sentinel"}
	}
	// With PersistEverySec, fsyncs are off until Sync turns them on, because they matter only for a
	// power cut. While an fsync takes long, Redis delays its writes to the file. On a busy disk,
	// SIGKILL would then lose acknowledged writes.
	aof, fsync := "yes", n.Persist
	switch n.Persist {
	case cluster.PersistNone:
		aof, fsync = "no", "no"
	case cluster.PersistEverySec:
		fsync = "no"
	}
	return append(append([]string{n.configFile()}, n.peerArgs()...),
		"--bind", "127.0.0.1", "--port", strconv.Itoa(n.Port.Number), "--protected-mode", "yes",
		"--dir", n.Dir, "--save", "", "--appendonly", aof, "--appendfsync", fsync,
		"--databases", strconv.Itoa(n.Databases), "--daemonize", "no", "--loglevel", "notice", "--logfile", "",
		// For DEBUG SLEEP: see Slowness.
		"--enable-debug-command", "local",
		// A process title would overwrite the environment, which contains the Mark.
		"--set-proc-title", "no",
	)
}

// awaitReady waits until the server answers. It checks the process id, because another server might
// listen on the port.
func (n *Node) awaitReady(ctx context.Context) error {
	var last error
	err := process.Poll(ctx, func() (bool, error) {
		if end := n.Proc.Exit(); end != "" {
			return false, fmt.Errorf("%w (%s)", process.ErrEnded, end)
		}
		var info map[string]string
		if info, last = n.info(ctx); last != nil {
			return false, nil
		}
		if info["process_id"] != strconv.Itoa(n.Proc.Pid) {
			return false, fmt.Errorf("%w: another server answers at %s (pid %s)", process.ErrPortTaken, n.Port.Addr(), info["process_id"])
		}
		n.RunID = info["run_id"]
		return true, nil
	})
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("no answer in time: %w", errors.Join(err, last))
	}
	return err
}

// info returns the section "server" of INFO. It fails while the node loads its files.
func (n *Node) info(ctx context.Context) (map[string]string, error) {
	info, err := n.section(ctx, "server")
	if err != nil {
		return nil, err
	}
	if _, err := n.Login.Ask(ctx, n.Port.Addr(), "PING"); err != nil { // PING fails while the server loads its files, and INFO does not
		return nil, err
	}
	return info, nil
}

// section returns one section of INFO.
func (n *Node) section(ctx context.Context, name string) (map[string]string, error) {
	return n.Login.Info(ctx, n.Port.Addr(), name)
}

// Close kills the server and frees its port.
func (n *Node) Close() error {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	var err error
	if n.Slow != nil {
		n.Slow.End()
		n.Slow = nil
	}
	if n.Proc != nil {
		err = n.Proc.End()
	}
	if n.Port != nil {
		n.Port.Free()
		n.Port = nil
	}
	return err
}

// Control calls f. Only one control call of a node runs at a time.
func (n *Node) Control(f func() (string, error)) (string, error) {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	if n.Port == nil {
		return "", fmt.Errorf("node %s: the cluster is closed", n.Name)
	}
	return f()
}

func (n *Node) Addr() (string, error) {
	return n.Control(func() (string, error) { return n.Port.Addr(), nil })
}

func (n *Node) LogFile() string { return n.Log }

// Pause stops the server with SIGSTOP.
func (n *Node) Pause(ctx context.Context) (string, error) {
	return n.Control(func() (string, error) { return n.Proc.Pause(ctx) })
}

// Resume resumes the server with SIGCONT.
func (n *Node) Resume(ctx context.Context) (string, error) {
	return n.Control(func() (string, error) { return n.Proc.Resume(ctx) })
}

// Crash kills the server with SIGKILL. Its port stays reserved and refuses connections.
func (n *Node) Crash(ctx context.Context) (string, error) {
	return n.Control(func() (string, error) {
		proof, err := n.Proc.Crash(ctx)
		if err != nil {
			return "", err
		}
		_, err = n.Login.Ask(ctx, n.Port.Addr(), "PING")
		if !errors.Is(err, syscall.ECONNREFUSED) {
			return "", fmt.Errorf("node %s was killed, but %s still accepts connections: %v", n.Name, n.Port.Addr(), err)
		}
		return proof + ", connect refused", nil
	})
}

// Restart starts a server that has ended, on its old port and with its files.
func (n *Node) Restart(ctx context.Context) (string, error) {
	return n.Control(func() (string, error) {
		if n.Proc.Exit() == "" {
			return "", fmt.Errorf("node %s is already running (pid %d): crash it first", n.Name, n.Proc.Pid)
		}
		old := n.RunID
		if err := n.Start(ctx); err != nil {
			return "", err
		}
		if n.RunID == old {
			return "", fmt.Errorf("node %s: after the start its run id is still %s", n.Name, old)
		}
		return fmt.Sprintf("run id %.8s… → %.8s… (pid %d)", old, n.RunID, n.Proc.Pid), nil
	})
}

// Halted reports whether the process of the node is stopped, as after a pause.
func (n *Node) Halted() bool {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	st, err := process.StatOf(n.Proc.Pid)
	return err == nil && st.State == "T"
}

// PID returns the node's process id. It is 0 while the node is down, being started, or being
// stopped.
func (n *Node) PID() int {
	if !n.Mu.TryLock() {
		return 0
	}
	defer n.Mu.Unlock()
	if n.Proc == nil {
		return 0
	}
	return n.Proc.Pid
}
