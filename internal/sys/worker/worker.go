// Package worker runs simulations in child processes of this program.
//
// A simulation has little parallel work, so several processes with one thread are faster than one process
// with several. A panic or a deadlock also ends a Go program with exit code 2, which means an inconclusive
// run here. The parent tells the two apart.
package worker

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"sync"
	"syscall"

	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/sys/subprocess"
)

// Variable is set in the environment of a worker.
const Variable = "LOCKCHAOS_SIMULATION"

// crashFD is the file descriptor to which a worker writes its crash report.
const crashFD = 3

// Inside reports whether this process is a worker.
func Inside() bool { return os.Getenv(Variable) != "" }

// ReportCrashes lets the parent of a worker learn of its crash.
func ReportCrashes() error {
	file := os.NewFile(crashFD, "crash")
	if err := errors.Join(debug.SetCrashOutput(file, debug.CrashOptions{}), file.Close()); err != nil { // the runtime keeps a copy
		return fmt.Errorf("cannot watch for a crash: %w", err)
	}
	return nil
}

// Run runs this program with args as a worker, and returns its exit code. When ctx ends, the worker gets
// an interrupt. The error reports a crash.
func Run(ctx context.Context, args []string, out io.Writer) (exitCode int, err error) {
	return run(ctx, args, os.Stdin, out, os.Interrupt)
}

func run(ctx context.Context, args []string, in io.Reader, out io.Writer, stop os.Signal, env ...string) (int, error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	crashed, w, err := os.Pipe()
	if err != nil {
		return 0, err
	}
	defer crashed.Close()
	runtime.LockOSThread() // the kernel kills a child when the thread that started it ends
	defer runtime.UnlockOSThread()
	cmd := exec.Command(self, args...)
	cmd.Args[0] = os.Args[0] // the child suggests commands by this name
	cmd.Env = append(append(os.Environ(), Variable+"=1"), env...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = in, out, os.Stderr
	cmd.ExtraFiles = []*os.File{w}            // the first extra file gets the descriptor crashFD
	cmd.SysProcAttr = subprocess.Attributes() // the child gets Ctrl-C only from this process, so only once
	err = cmd.Start()
	if w.Close(); err != nil { // the child has its own copy
		return 0, err
	}
	defer context.AfterFunc(ctx, func() { _ = cmd.Process.Signal(stop) })()
	report, unread := io.ReadAll(crashed)
	err = cmd.Wait()
	switch ended, exited := errors.AsType[*exec.ExitError](err); {
	case bytes.Contains(report, []byte("out of memory")), bytes.Contains(report, []byte("cannot allocate memory")),
		bytes.Contains(report, []byte("runtime.sysMap(")): // the report may lack its first line
		return 0, errors.New("out of memory: the simulation needs more than its limit allows")
	case len(report) > 0:
		line, _, _ := bytes.Cut(report, []byte("\n"))
		return 0, fmt.Errorf("the simulation crashed: %s. This is a bug in chaos. Please report it with the command and the output above", bytes.TrimSpace(line))
	case exited && ended.ExitCode() >= 0:
		return ended.ExitCode(), nil
	case err != nil && ctx.Err() != nil: // the signal ended the child before it could handle it
		return 0, context.Cause(ctx)
	case exited && ended.Sys().(syscall.WaitStatus).Signal() == syscall.SIGKILL:
		return 0, errors.New("the simulation was killed. The kernel does that if the machine or the container runs out of memory")
	case err != nil || unread != nil:
		return 0, fmt.Errorf("the simulation ended: %w", errors.Join(err, unread))
	}
	return 0, nil
}

// Process is a worker with one thread, which reads and writes lines of JSON.
type Process struct {
	in, out *os.File
	lines   *json.Decoder
	kill    context.CancelFunc
	done    chan struct{}
	err     error // why it has ended
}

// Start starts this program with args. The end of ctx kills it.
func Start(ctx context.Context, args []string) (*Process, error) {
	childIn, in, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	out, childOut, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, childIn.Close(), in.Close())
	}
	p := &Process{in: in, out: out, lines: json.NewDecoder(out), done: make(chan struct{})}
	ctx, p.kill = context.WithCancel(ctx)
	go func() {
		code, err := run(ctx, args, childIn, childOut, os.Kill, "GOMAXPROCS=1")
		if p.err = err; code != 0 {
			p.err = fmt.Errorf("a process of the simulation ended with exit code %d", code)
		}
		close(p.done)
		_, _ = childIn.Close(), childOut.Close()
	}()
	return p, nil
}

// Ask writes a question, and reads the answer.
func (p *Process) Ask(question, answer any) error {
	unsent := json.NewEncoder(p.in).Encode(question)
	if unsent != nil {
		p.kill()
	}
	return errors.Join(p.read(answer), unsent)
}

// read returns io.EOF after a regular end of the process.
func (p *Process) read(into any) error {
	err := p.lines.Decode(into)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		if <-p.done; p.err != nil {
			return p.err
		}
	}
	return err
}

// Close kills the process, and waits for its end.
func (p *Process) Close() {
	p.kill()
	<-p.done
	_, _ = p.in.Close(), p.out.Close()
}

// Collect starts a Process for each list of arguments. It calls take with each line that they write, one
// at a time.
func Collect[T any](ctx context.Context, calls [][]string, take func(T)) error {
	var mu sync.Mutex
	return concurrent.Each(calls, func(args []string) error {
		p, err := Start(ctx, args)
		if err != nil {
			return err
		}
		defer p.Close()
		for {
			var line T
			if err := p.read(&line); err == io.EOF {
				return nil
			} else if err != nil {
				return err
			}
			mu.Lock()
			take(line)
			mu.Unlock()
		}
	})
}

// Call runs this program with args as an ordinary command, not as a worker, and returns its exit code. When ctx
// ends, the command gets an interrupt.
func Call(ctx context.Context, args []string, out io.Writer) (exitCode int, err error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	runtime.LockOSThread() // see run
	defer runtime.UnlockOSThread()
	cmd := exec.CommandContext(ctx, self, args...)
	cmd.Args[0] = os.Args[0]
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = out, os.Stderr, subprocess.Attributes()
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	err = cmd.Run()
	if cmd.ProcessState != nil && cmd.ProcessState.Exited() {
		return cmd.ProcessState.ExitCode(), nil
	}
	return 0, err
}
