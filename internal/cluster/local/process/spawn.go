// Package process starts, stops and kills the child processes of a run. It lists them in a journal,
// so that a later run can kill the children of a dead harness.
package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"lockchaos/internal/sys/subprocess"
)

// ErrEnded means that the process has already ended.
var ErrEnded = errors.New("the process has ended")

// Spawner starts children that die with the harness.
//
// Linux sends the parent-death signal when the thread that forked ends, not when the process does.
// Go may end threads at any time. So all children are started from one goroutine that is locked to
// its thread. Close ends that goroutine, and with it every child that still runs.
type Spawner struct {
	jobs   chan func()
	once   *sync.Once
	closed chan struct{}
	note   func(p *Process) error // adds a child to the journal
	start  func(*exec.Cmd) error
}

// NewSpawner returns a Spawner. It calls note for each new child.
func NewSpawner(note func(*Process) error) *Spawner {
	s := &Spawner{jobs: make(chan func()), once: new(sync.Once), closed: make(chan struct{}), note: note, start: (*exec.Cmd).Start}
	go s.run()
	return s
}

// With returns a Spawner that calls start in place of Cmd.Start. The two share their thread, so Close ends both.
func (s *Spawner) With(start func(*exec.Cmd) error) *Spawner {
	other := *s
	other.start = start
	return &other
}

func (s *Spawner) run() {
	runtime.LockOSThread() // never unlocked: the thread ends with the goroutine
	for {
		select {
		case job := <-s.jobs:
			job()
		case <-s.closed:
			return
		}
	}
}

func (s *Spawner) fork(what string, cmd *exec.Cmd) (*Process, error) {
	attr := subprocess.Attributes()
	if given := cmd.SysProcAttr; given != nil {
		attr.Credential = given.Credential
	}
	cmd.SysProcAttr = attr
	if err := s.start(cmd); err != nil {
		return nil, fmt.Errorf("cannot start %s (%s): %w", what, cmd.Path, err)
	}
	p := &Process{What: what, Pid: cmd.Process.Pid, Cmd: cmd, Done: make(chan struct{})}
	// The process still exists, at least as a zombie, because the method reap runs later.
	st, err := StatOf(p.Pid)
	p.Start = st.Start
	if err == nil {
		err = s.note(p)
	}
	go p.reap()
	if err != nil {
		p.Kill()
		return nil, fmt.Errorf("cannot write %s into the journal of child processes: %w", what, err)
	}
	return p, nil
}

// Spawn starts a child as the leader of its own process group.
func (s *Spawner) Spawn(what string, cmd *exec.Cmd) (p *Process, err error) {
	done := make(chan struct{})
	job := func() {
		defer close(done)
		p, err = s.fork(what, cmd)
	}
	select {
	case s.jobs <- job:
		<-done
		return p, err
	case <-s.closed:
		return nil, fmt.Errorf("cannot start %s: the machine is closed", what)
	}
}

// Close ends all children that still run.
func (s *Spawner) Close() { s.once.Do(func() { close(s.closed) }) }

// Process is a child. When it ends, the remaining processes of its group are killed.
type Process struct {
	What  string
	Pid   int // also the id of the group
	Start uint64
	Cmd   *exec.Cmd

	Mu     sync.Mutex // held while the process is reaped: after that, its pid may belong to another process
	Reaped bool
	told   bool // this program has told the process to end
	Done   chan struct{}
}

func (p *Process) reap() {
	awaitEnd(p.Pid) // without reaping, so that no other process can get its pid or its group yet
	p.Mu.Lock()
	_ = syscall.Kill(-p.Pid, syscall.SIGKILL) // usually the group is already empty
	_ = p.Cmd.Wait()                          // ProcessState has the error
	p.Reaped = true
	p.Mu.Unlock()
	close(p.Done)
}

// Exit returns how the process ended, for example "signal: killed", or "" while it runs.
func (p *Process) Exit() string {
	select {
	case <-p.Done:
	default:
		return ""
	}
	if p.Cmd.ProcessState == nil {
		return "unknown end"
	}
	return p.Cmd.ProcessState.String()
}

// signal sends a signal to the whole group.
func (p *Process) signal(sig syscall.Signal) error {
	p.Mu.Lock()
	defer p.Mu.Unlock()
	if p.Reaped {
		return fmt.Errorf("%s: %w", p.What, ErrEnded)
	}
	p.told = p.told || sig != syscall.SIGSTOP && sig != syscall.SIGCONT
	if err := syscall.Kill(-p.Pid, sig); err != nil {
		return fmt.Errorf("%s: cannot send %s to process group %d: %w", p.What, unix.SignalName(sig), p.Pid, err)
	}
	return nil
}

// Kill sends SIGKILL, which reaches stopped processes too. It does not wait.
func (p *Process) Kill() { _ = p.signal(syscall.SIGKILL) } // an error means that the process has ended

// Environment returns the environment for children: that of the harness, and the variable MarkName.
// Its value is the work directory of the harness, so that a sweep can find the children.
func Environment(mark string) []string { return append(os.Environ(), MarkName+"="+mark) }

// MarkName is the environment variable that contains the work directory of a child's harness.
const MarkName = "LOCKCHAOS_WORKDIR"

// Version returns the first line that a program prints for --version.
func Version(ctx context.Context, path string) (string, error) {
	out, err := exec.CommandContext(ctx, path, "--version").Output()
	if err != nil {
		return "", fmt.Errorf("cannot ask %s for its version: %w", path, err)
	}
	line, _, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	return line, nil
}
