package process

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
)

// Server is a server with one process and one port. The port and the log outlive the process.
type Server struct {
	Name  string
	Log   string
	Mark  string // see Environment
	Spawn *Spawner
	// Command returns the command that starts the server in the foreground, on this port of
	// 127.0.0.1. The server must set SO_REUSEADDR, as most do.
	Command func(port int) *exec.Cmd
	// Ready waits until a new process can serve hosts, usually with Await. Mu is held.
	Ready func(context.Context, *Server) error
	// Busy matches the log of a start that has failed because the previous server is still ending. Such a start is
	// repeated. Busy may be nil.
	Busy *regexp.Regexp
	// Reserve is ReservePort, except in tests.
	Reserve func(number int) (*Port, error)

	Mu   sync.Mutex // allows only one control call at a time; do not hold it while a paused server may block you
	Port *Port
	Proc *Process // nil before the first start
}

// Open starts the server for the first time, on a free port.
func (s *Server) Open(ctx context.Context) error {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	var err error
	for range PortAttempts {
		if s.Port, err = s.Reserve(0); err != nil {
			return fmt.Errorf("node %s: %w", s.Name, err)
		}
		if err = s.start(ctx); !errors.Is(err, ErrPortTaken) {
			break
		}
		s.Port.Free()
		s.Port = nil
	}
	return err
}

// errBusy means that the log of a start matches Server.Busy.
var errBusy = errors.New("the previous server still uses its files")

// start starts the server and waits until it answers.
func (s *Server) start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, ReadyTimeout)
	defer cancel()
	return Poll(ctx, func() (bool, error) {
		err := s.startOnce(ctx)
		if errors.Is(err, errBusy) && ctx.Err() == nil {
			return false, nil
		}
		return err == nil, err
	})
}

func (s *Server) startOnce(ctx context.Context) error {
	out, from, err := OpenLog(s.Log)
	if err != nil {
		return fmt.Errorf("node %s: cannot open its log: %w", s.Name, err)
	}
	defer out.Close() // the child has its own file descriptor
	cmd := s.Command(s.Port.Number)
	cmd.Stdout, cmd.Stderr, cmd.Env = out, out, append(cmd.Environ(), MarkName+"="+s.Mark)
	p, err := s.Spawn.Spawn(filepath.Base(cmd.Path)+" "+s.Name, cmd)
	if err != nil {
		return err
	}
	s.Proc = p
	if err = s.Ready(ctx, s); err == nil {
		return nil
	}
	err = errors.Join(err, s.Proc.End())
	log := LogSince(s.Log, from)
	if strings.Contains(strings.ToLower(log), "address already in use") {
		err = fmt.Errorf("%w: %s", ErrPortTaken, s.Port.Addr())
	} else if s.Busy != nil && s.Busy.MatchString(log) {
		err = errBusy
	}
	return fmt.Errorf("node %s is not ready: %w; the last lines of %s:\n%s", s.Name, err, s.Log, LastLines(log, 10))
}

// Await calls probe until it succeeds. It gives up if the process ends, or if probe returns
// ErrPortTaken.
func (s *Server) Await(ctx context.Context, probe func(ctx context.Context, from, addr string) error) error {
	var last error
	err := Poll(ctx, func() (bool, error) {
		if end := s.Proc.Exit(); end != "" {
			return false, fmt.Errorf("%w (%s)", ErrEnded, end)
		}
		last = probe(ctx, "", s.Port.Addr())
		return last == nil || errors.Is(last, ErrPortTaken), nil
	})
	return errors.Join(err, last)
}

// Control calls f. Only one control call of a server runs at a time.
func (s *Server) Control(f func() (string, error)) (string, error) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	if s.Port == nil || s.Proc == nil {
		return "", fmt.Errorf("node %s: the cluster is closed", s.Name)
	}
	return f()
}

func (s *Server) Addr() (string, error) {
	return s.Control(func() (string, error) { return s.Port.Addr(), nil })
}

func (s *Server) LogFile() string { return s.Log }

// PIDs returns the id of the server's process. It returns none while the server is being started or stopped.
func (s *Server) PIDs() []int {
	if !s.Mu.TryLock() {
		return nil
	}
	defer s.Mu.Unlock()
	if s.Proc == nil {
		return nil
	}
	return []int{s.Proc.Pid}
}

// Pause stops the server with SIGSTOP.
func (s *Server) Pause(ctx context.Context) (string, error) {
	return s.Control(func() (string, error) { return s.Proc.Pause(ctx) })
}

// Resume resumes the server with SIGCONT.
func (s *Server) Resume(ctx context.Context) (string, error) {
	return s.Control(func() (string, error) { return s.Proc.Resume(ctx) })
}

// Crash kills the server with SIGKILL. Its port stays reserved and refuses connections.
func (s *Server) Crash(ctx context.Context) (string, error) {
	return s.Control(func() (string, error) {
		proof, err := s.Proc.Crash(ctx)
		if err != nil {
			return "", err
		}
		return s.ProveRefusal(ctx, proof)
	})
}

// ProveRefusal adds to the proof of a kill that the port refuses connections. Mu must be held.
func (s *Server) ProveRefusal(ctx context.Context, killed string) (string, error) {
	c, err := (&net.Dialer{}).DialContext(ctx, "tcp4", s.Port.Addr())
	if err == nil {
		_ = c.Close()
	}
	if !errors.Is(err, syscall.ECONNREFUSED) {
		return "", fmt.Errorf("node %s was killed, but %s still accepts connections: %v", s.Name, s.Port.Addr(), err)
	}
	return killed + ", connect refused", nil
}

// Restart starts a server that has ended, on its old port.
func (s *Server) Restart(ctx context.Context) (string, error) {
	return s.Control(func() (string, error) {
		old := s.Proc.Pid
		if s.Proc.Exit() == "" {
			return "", fmt.Errorf("node %s is already running (pid %d): crash it first", s.Name, old)
		}
		if err := s.start(ctx); err != nil {
			return "", err
		}
		return fmt.Sprintf("pid %d → %d, ready", old, s.Proc.Pid), nil
	})
}

// Died returns how the server has ended although this program did not end it, or "". It does not wait for a
// control call.
func (s *Server) Died() string {
	if !s.Mu.TryLock() {
		return ""
	}
	defer s.Mu.Unlock()
	if s.Proc == nil || s.Proc.Exit() == "" || s.Proc.told { // told no longer changes after the exit
		return ""
	}
	return s.Proc.Exit()
}

// Close kills the server and frees its port.
func (s *Server) Close() error {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	var err error
	if s.Proc != nil {
		err = s.Proc.End()
	}
	if s.Port != nil {
		s.Port.Free()
		s.Port = nil
	}
	return err
}
